package main

import (
	"errors"
	"net/http"
	"time"

	"github.com/gomodule/redigo/redis"
	"github.com/jackc/pgx/v5"
)

// waitSeconds is how long a worker waits for a message in one command.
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

// accept saves an order and its message in one transaction.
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
		every(2*time.Second, consumeAndConfirm)
	} else if way("working-list") {
		every(5*time.Second, relayOnce)
		every(2*time.Second, consumeWithList)
		every(2*time.Minute, requeue)
	}
}

// handleMessage returns nil if its order needs nothing more.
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

// relayUntilDone sends each message every two minutes, until a worker has deleted it. So Redis may lose any.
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

// idIn reads the reply to a command that may have waited in vain.
func idIn(reply any, failure error) (id int, found bool, err error) {
	if id, err = redis.Int(reply, failure); errors.Is(err, redis.ErrNil) {
		return 0, false, nil
	}
	return id, err == nil, err
}

// relayOnce commits that a message is gone only when Redis has it.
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

// consumeWithList keeps a message in a second list until its work is done.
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

// requeue gives the oldest message that was taken another attempt. If its worker is still at it, the second one
// waits for the order's lock, and then finds nothing to do.
func requeue() error {
	if bug("never-requeued") {
		return nil
	}
	_, err := command("LMOVE", spell("working"), spell("jobs"), "RIGHT", "LEFT")
	return err
}
