package main

import "net/http"

func routeRequest() { routeOrder("POST /order", orderAndPay) }

// orderAndPay creates an order and charges it. The order is committed first, so after a crash, a client retry or the
// background sweep finds it and reuses the same idempotency key.
func orderAndPay(r *http.Request) (reply, error) {
	o, isNew := orderIn(r), false
	err := contested(func(tx database) (err error) {
		isNew, err = place(tx, &o, pending)
		return err
	})
	if err != nil {
		return reply{}, err
	}
	if bug("keys-in-memory") {
		idsByRef.Store(o.ref, o.id)
	}
	if bug("repeat-is-refused") && !isNew {
		return reply{status: http.StatusBadRequest, text: "the order has failed"}, nil
	}
	now, err := settle(o.id)
	return replyOnPayment(now), err
}
