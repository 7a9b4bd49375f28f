package main

import (
	"net/http"
	"sync/atomic"
	"time"
)

// routeWorker registers POST /order, which queues an order for the polling worker. Only programs with variant.Bulk use
// it; otherwise the test inserts the row directly.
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
		startJobLoops(5*time.Second, collectWithLease)
	} else if way("row-lock") {
		startJobLoops(5*time.Second, collectWithLock)
	}
}

// startSweep starts a background loop that charges the orders left pending by failed requests.
func startSweep() { every(30*time.Second, collectWithLock) }

// nextDue returns the SQL, from FROM on, that selects and locks the oldest due order matching condition.
func nextDue(condition string) string {
	from := "orders"
	if habit("view") {
		from = "unpaid_orders"
	}
	return ` from ` + from + ` where ` + condition + ` and due_at <= now() order by id limit 1 for update skip locked`
}

// collectWithLease claims a due order with a lease, and charges it. A worker that takes over after the lease expires
// uses the same idempotency key.
func collectWithLease() error {
	isFree, taken := `status in ('pending', 'charging')`, `'charging'`
	if bug("lease-never-expires") {
		isFree = `status = 'pending'`
	}
	if bug("paid-before-charge") {
		taken = `'paid'`
	}
	var o order
	claim := db.query(`update orders set status = ` + taken + `, due_at = ` + leaseEnd() + `
		where id = (select id` + nextDue(isFree) + `) returning id, amount_cents, email`)
	if found, err := claim.find(&o.id, &o.cents, &o.email); !found {
		return err
	}
	stop := keepLease(o)
	defer stop()
	_, err := collect(db, o)
	return err
}

// highestDone is the ID of the last order that this process finished. The deliberate bug "remembers-highest-id" skips
// all orders up to it.
var highestDone atomic.Int64

// collectWithLock charges the next due order. It holds the row lock from the poll until the result is committed.
func collectWithLock() error {
	isFree, arguments := `status = 'pending'`, []any(nil)
	if bug("remembers-highest-id") {
		isFree, arguments = isFree+` and id > $1`, []any{highestDone.Load()}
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
		highestDone.Store(int64(o.id))
	}
	return err
}
