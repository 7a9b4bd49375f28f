package main

import (
	"net/http"
	"time"
)

// routeWorker is needed only with bulk. Otherwise the job adds its row by SQL.
func routeWorker() {
	routeOrder("POST /order", func(r *http.Request) (reply, error) {
		o := orderIn(r)
		return reply{status: http.StatusAccepted, text: "accepted"}, db.exec(
			`insert into orders (ref, email, amount_cents) values ($1, $2, $3) on conflict (ref) do nothing`,
			o.ref, o.email, o.cents)
	})
}

func startWorker() {
	if way("lease") {
		every(5*time.Second, collectWithLease)
	} else if way("row-lock") {
		every(5*time.Second, collectWithLock)
	}
}

// startSweep finishes the orders whose request has failed, and whose client has given up.
func startSweep() { every(30*time.Second, collectWithLock) }

// nextDue returns the end of a query that locks the oldest due order with a condition.
func nextDue(condition string) string {
	from := "orders"
	if habit("view") {
		from = "unpaid_orders"
	}
	return ` from ` + from + ` where ` + condition + ` and due_at <= now() order by id limit 1 for update skip locked`
}

// collectWithLease takes an order for two minutes. Whoever takes it after that sends the same key.
func collectWithLease() error {
	isFree, taken := `status in ('pending', 'charging')`, `'charging'`
	if bug("lease-never-expires") {
		isFree = `status = 'pending'`
	}
	if bug("paid-before-charge") {
		taken = `'paid'`
	}
	var o order
	claim := db.query(`update orders set status = ` + taken + `, due_at = now() + interval '2 min'
		where id = (select id` + nextDue(isFree) + `) returning id, amount_cents, email`)
	if found, err := claim.find(&o.id, &o.cents, &o.email); !found {
		return err
	}
	_, err := collect(db, o)
	return err
}

// highestDone is the highest id that this process has finished.
var highestDone int

// collectWithLock holds an order's lock from the poll until its payment is saved.
func collectWithLock() error {
	isFree, arguments := `status = 'pending'`, []any(nil)
	if bug("remembers-highest-id") {
		isFree, arguments = isFree+` and id > $1`, []any{highestDone}
	}
	var o order
	now := pending
	err := db.atomically(func(tx database) error {
		next := tx.query(`select id, amount_cents, email`+nextDue(isFree), arguments...)
		found, err := next.find(&o.id, &o.cents, &o.email)
		if found {
			now, err = collect(tx, o)
		}
		return err
	})
	if err == nil && now != pending {
		highestDone = o.id
	}
	return err
}
