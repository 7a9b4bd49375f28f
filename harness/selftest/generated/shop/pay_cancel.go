package main

import "net/http"

func routePayCancel() {
	routeOrder("POST /order", reserve)
	route("POST /pay", pay)
	route("POST /cancel", cancel)
}

// reserve creates an open order, and decrements the stock.
func reserve(r *http.Request) (reply, error) {
	o := orderIn(r)
	return ok("reserved"), db.atomically(func(tx database) error {
		if isNew, err := place(tx, &o, open); !isNew || err != nil {
			return err
		}
		return changeStock(tx, -1)
	})
}

func changeStock(tx database, by int) error {
	if !bug("stock-read-first") {
		return tx.exec(`update products set stock = stock + $1`, by)
	}
	var before int
	if err := tx.query(`select stock from products`).get(&before); err != nil {
		return err
	}
	return tx.exec(`update products set stock = $1`, before+by)
}

// pay charges an order. It commits the status pending first, so that the order can't be cancelled while the charge is
// in flight.
func pay(r *http.Request) (reply, error) {
	var m move
	err := contested(func(tx database) (err error) {
		m, err = leaveOpen(tx, r.FormValue("ref"), pending, !bug("pay-not-locked"))
		return err
	})
	if err != nil {
		return reply{}, err
	}
	now, err := settle(m.id)
	return replyOnPayment(now), err
}

func cancel(r *http.Request) (reply, error) {
	var m move
	err := contested(func(tx database) (err error) {
		if m, err = leaveOpen(tx, r.FormValue("ref"), cancelled, !bug("cancel-not-locked")); err != nil {
			return err
		}
		switch {
		case m.isMine && bug("stock-apart"):
			tx.afterCommit(func() { untilDone(func() error { return changeStock(db, +1) }) })
		case m.isMine, m.now == cancelled && bug("each-cancel-restocks"):
			return changeStock(tx, +1)
		}
		return nil
	})
	if m.now != cancelled {
		return reply{status: http.StatusConflict, text: "it is too late to cancel"}, err
	}
	return ok("cancelled"), err
}

// move is the result of an attempt to change an open order's status: see leaveOpen.
type move struct {
	id     int
	now    state
	isMine bool // this request has changed the state
}

// leaveOpen changes an order's status from open to the given one. If isGuarded is true, a lock or a conditional update
// ensures that only one of two concurrent requests succeeds.
func leaveOpen(tx database, ref string, to state, isGuarded bool) (m move, err error) {
	update := `update orders set status = ` + to.sql() + `, due_at = now() + interval '1 min' where ref = $1`
	read := `select id, status::text from orders where ref = $1`
	isGuarded = isGuarded && !bug("status-behind-mutex")
	if isGuarded && way("conditional-update") {
		if m.isMine, err = tx.query(update+` and status = 'open' returning id`, ref).find(&m.id); err != nil {
			return m, err
		}
		if m.isMine {
			m.now = to
			return m, nil
		}
	} else if isGuarded && way("locked-read") {
		read += ` for update`
	}
	var saved string
	if err := tx.query(read, ref).get(&m.id, &saved); err != nil {
		return m, err
	}
	if m.now = stateOf(saved); m.now != open {
		return m, nil
	}
	return move{id: m.id, now: to, isMine: true}, tx.exec(update, ref)
}
