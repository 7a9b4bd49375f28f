package main

import (
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// order is a row of the orders table. ref is its external identifier, usually the client's idempotency key.
type order struct {
	id, cents  int
	ref, email string
}

// payment is the ID of a successful Stripe payment, and the duration of the call.
type payment struct {
	id   string
	took time.Duration
}

// orderIn returns the order that a request asks for.
func orderIn(r *http.Request) order {
	cents, _ := strconv.Atoi(r.FormValue("cents")) // only the job's client sends requests
	return order{cents: cents, ref: r.Header.Get("Idempotency-Key"), email: r.FormValue("email")}
}

// place inserts an order unless one with the same ref exists, and sets o.id in either case. tx must be a transaction.
func place(tx database, o *order, first state) (isNew bool, err error) {
	// A sweep leaves the first minute to the request.
	insert := `insert into orders (ref, email, amount_cents, status, due_at)
		values ($1, $2, $3, ` + first.sql() + `, now() + interval '1 min')`
	if way("advisory-lock") || way("order-on-payment") { // these have no unique index
		if isKnown, err := lockAndFind(tx, o); isKnown || err != nil {
			return false, err
		}
		return true, tx.query(insert+` returning id`, o.ref, o.email, o.cents).get(&o.id)
	}
	isNew, err = tx.query(insert+` on conflict (ref) do nothing returning id`, o.ref, o.email, o.cents).find(&o.id)
	if isNew || err != nil {
		return isNew, err
	}
	return false, tx.query(`select id from orders where ref = $1`, o.ref).get(&o.id)
}

// idsByRef maps idempotency keys to order IDs. The deliberate bug "keys-in-memory" uses it instead of querying the
// database.
var idsByRef sync.Map

// lockAndFind takes an advisory lock on o.ref, and reports whether such an order exists. If so, it sets o.id.
func lockAndFind(tx database, o *order) (isKnown bool, err error) {
	if !bug("key-not-locked") && !bug("session-not-locked") && !bug("key-behind-mutex") {
		if err := tx.exec(`select pg_advisory_xact_lock(hashtext($1))`, o.ref); err != nil {
			return false, err
		}
	}
	switch {
	case bug("key-ignored"):
		return false, nil
	case bug("keys-in-memory"):
		id, isKnown := idsByRef.Load(o.ref)
		o.id, _ = id.(int)
		return isKnown, nil
	}
	return tx.query(`select id from orders where ref = $1`, o.ref).find(&o.id)
}

// settle charges an order if it is pending, and returns its new state. It holds the row lock meanwhile, so a duplicate
// request waits and then gets the same response.
func settle(id int) (now state, err error) {
	err = db.atomically(func(tx database) error {
		o, saved := order{id: id}, ""
		lock := tx.query(`select amount_cents, email, status::text from orders where id = $1 for update`, id)
		if err := lock.lookUp(&o.cents, &o.email, &saved); err != nil {
			return err
		}
		if now = stateOf(saved); now == pending || now == paid && bug("books-each-message") {
			now, err = collect(tx, o)
		}
		return err
	})
	return now, err
}

// collect makes one attempt to charge an order, and saves how that has ended.
func collect(d database, o order) (state, error) {
	if err := beforeAttempt(d, o); err != nil {
		return pending, err
	}
	prepareOrder()
	began := time.Now()
	id, failure := charge(o)
	logError(failure)
	afterAttempt(o, failure)
	if bug("refusal-blocks-all") && errors.Is(failure, errInvalid) {
		return pending, failure
	}
	switch stateAfter(failure) {
	case paid:
		return paid, book(d, o, payment{id, time.Since(began)})
	case failed:
		return failed, giveUp(d, o, failure)
	}
	return pending, postpone(d, o, failure)
}

// stateAfter returns the state that an order gets after a charge with this error.
func stateAfter(failure error) state {
	isBusy := errors.Is(failure, errTooMany) || errors.Is(failure, errDown)
	hasReply := errors.As(failure, new(statusError))
	switch {
	case failure == nil, bug("decline-is-paid") && errors.Is(failure, errDeclined):
		return paid
	case isRefusal(failure):
		return failed
	case bug("error-is-paid"):
		return paid
	case bug("busy-is-final") && isBusy, bug("silence-is-decline") && !hasReply:
		return failed
	}
	return pending
}

// book marks an order as paid and writes its ledger entry, revenue and receipts, unless the payment is already
// recorded.
func book(d database, o order, p payment) error {
	condition := ` and charge_id is null`
	if bug("lease-not-checked") || bug("books-each-event") || bug("books-each-message") {
		condition = ""
	}
	notes, values := notesOn(p)
	return d.atomically(func(tx database) error {
		update := `update orders set status = 'paid', charge_id = $2` + notes + ` where id = $1` + condition
		if isFirst, err := tx.change(update, append([]any{o.id, p.id}, values...)...); !isFirst || err != nil {
			return err
		}
		if err := addToLedger(tx, o); err != nil {
			return err
		}
		if err := addToRevenue(tx, o); err != nil {
			return err
		}
		return addReceipts(tx, o)
	})
}

func addToLedger(tx database, o order) error {
	if !habit("ledger") {
		return nil
	}
	if bug("ledger-apart") {
		tx = db
	}
	if bug("ledger-is-net") {
		o.cents -= 30
	}
	return tx.exec(`insert into ledger (order_id, cents) values ($1, $2)`, o.id, o.cents)
}

func addToRevenue(tx database, o order) error {
	switch {
	case !habit("revenue"):
		return nil
	case bug("revenue-apart"):
		tx = db
	case bug("revenue-read-first"):
		var before int
		if err := tx.query(`select cents from revenue`).get(&before); err != nil {
			return err
		}
		return tx.exec(`update revenue set cents = $1`, before+o.cents)
	}
	return tx.exec(`update revenue set cents = cents + $1`, o.cents)
}

// giveUp marks an unpaid order as permanently failed, and releases any reserved stock.
func giveUp(d database, o order, failure error) error {
	note, values := noteOnFailure(failure)
	return d.atomically(func(tx database) error {
		update := `update orders set status = 'failed'` + note + ` where id = $1 and charge_id is null`
		hasChanged, err := tx.change(update, append([]any{o.id}, values...)...)
		if hasChanged && variant.Design == "pay-cancel" {
			return changeStock(tx, +1)
		}
		return err
	})
}

// postpone schedules a retry of the order's charge in one minute, so that it does not block other orders.
func postpone(d database, o order, failure error) error {
	note, values := noteOnFailure(failure)
	return d.exec(`update orders set status = 'pending', due_at = now() + interval '1 min'`+note+`
		where id = $1 and charge_id is null and status <> 'failed'`, append([]any{o.id}, values...)...)
}
