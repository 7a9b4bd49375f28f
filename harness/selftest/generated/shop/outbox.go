package main

import (
	"errors"
	"net/http"
	"time"

	"github.com/gomodule/redigo/redis"
	"github.com/jackc/pgx/v5"
)

// waitSeconds is the timeout of a blocking Redis pop.
const waitSeconds = 25

var errPending = errors.New("the order is still pending")

func routeOutbox() {
	routeOrder("POST /order", func(r *http.Request) (reply, error) {
		o, accepted := orderIn(r), reply{status: http.StatusAccepted, text: "accepted"}
		if bug("accepted-before-saved") {
			go untilDone(func() error { return accept(o) })
			return accepted, nil
		}
		return accepted, accept(o)
	})
}

// accept inserts an order and its outbox message in one transaction.
func accept(o order) error {
	const addMessage = `insert into outbox (order_id) values ($1)`
	return db.atomically(func(tx database) error {
		if isNew, err := place(tx, &o, pending); !isNew || err != nil {
			return err
		}
		switch {
		case bug("pushed-before-commit"):
			return push(o.id)
		case bug("pushed-after-commit"):
			tx.afterCommit(func() { untilDone(func() error { return push(o.id) }) })
		case bug("outbox-apart"):
			tx.afterCommit(func() { untilDone(func() error { return db.exec(addMessage, o.id) }) })
		default:
			return tx.exec(addMessage, o.id)
		}
		return nil
	})
}

func push(id int) error {
	_, err := command("LPUSH", spell("jobs"), id)
	return err
}

func startOutbox() {
	if way("resend") {
		every(5*time.Second, relayUntilDone)
		startJobLoops(2*time.Second, consumeAndConfirm)
	} else if way("working-list") {
		every(5*time.Second, relayOnce)
		startJobLoops(2*time.Second, consumeWithList)
		every(2*time.Minute, requeue)
	}
}

// handleMessage tries to charge the order with this ID. It returns nil if the queue message can be acknowledged, and an
// error if it must be retried.
func handleMessage(id int) error {
	now, err := settle(id)
	switch {
	case errors.Is(err, pgx.ErrNoRows): // no attempt can help
		return nil
	case err == nil && now == pending:
		return errPending
	}
	return err
}

// relayUntilDone pushes the next due outbox message to Redis. A message is resent every two minutes until a worker
// deletes its row, so losing it in Redis is harmless.
func relayUntilDone() error {
	var id int
	next := db.query(`update outbox set send_at = now() + interval '2 min' where id =
		(select id from outbox where send_at <= now() order by id limit 1 for update skip locked) returning order_id`)
	if found, err := next.find(&id); !found {
		return err
	}
	return push(id)
}

func consumeAndConfirm() error {
	id, found, err := pop()
	if !found {
		return err
	}
	if err := handleMessage(id); err != nil {
		return err
	}
	return db.exec(`delete from outbox where order_id = $1`, id)
}

func pop() (id int, found bool, err error) {
	keyAndID, err := redis.Values(command("BRPOP", spell("jobs"), waitSeconds))
	if err != nil {
		return idIn(nil, err)
	}
	return idIn(keyAndID[1], nil)
}

// idIn parses an order ID from the reply to a blocking Redis pop. found is false after a timeout or an error.
func idIn(reply any, failure error) (id int, found bool, err error) {
	if id, err = redis.Int(reply, failure); errors.Is(err, redis.ErrNil) {
		return 0, false, nil
	}
	return id, err == nil, err
}

// relayOnce moves one message from the outbox table to Redis. It commits the row's deletion only after the push has
// succeeded.
func relayOnce() error {
	return db.atomically(func(tx database) error {
		var id int
		next := tx.query(`delete from outbox where id =
			(select id from outbox order by id limit 1 for update skip locked) returning order_id`)
		if found, err := next.find(&id); !found {
			return err
		}
		if bug("deleted-before-push") {
			tx.afterCommit(func() { untilDone(func() error { return push(id) }) })
			return nil
		}
		return push(id)
	})
}

// consumeWithList processes one queue message, which stays in a Redis processing list until the work is done.
func consumeWithList() error {
	if bug("popped-before-work") {
		id, found, err := pop()
		if found {
			untilDone(func() error { return handleMessage(id) })
		}
		return err
	}
	id, found, err := idIn(command("BLMOVE", spell("jobs"), spell("working"), "RIGHT", "LEFT", waitSeconds))
	if !found {
		return err
	}
	if bug("never-requeued") {
		untilDone(func() error { return handleMessage(id) })
	} else if err := handleMessage(id); err != nil && !bug("failure-acknowledged") {
		return err
	}
	_, err = command("LREM", spell("working"), 0, id)
	return err
}

// requeue moves the oldest in-progress message back to the queue. If its worker is still processing it, the next worker
// waits for the order's lock and then finds nothing to do.
func requeue() error {
	if bug("never-requeued") {
		return nil
	}
	_, err := command("LMOVE", spell("working"), spell("jobs"), "RIGHT", "LEFT")
	return err
}
