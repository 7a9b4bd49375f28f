// Command outbox runs one role of the outbox and inbox pipeline: it accepts contracts, publishes their messages,
// consumes deliveries, or does maintenance.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"lostreply/examples/systems/outbox"
	"lostreply/examples/systems/program"
)

// The nonzero exit codes.
const (
	exitError    = 1
	exitUsage    = 2
	exitConflict = 3
)

const usage = `usage: outbox ROLE [FLAGS]

  accept    write a contract and its message, in one transaction
  publish   send unsent messages
  consume   book deliveries
  conflict  deliver a payload under a message id by hand, and see whether it conflicts
  verify    count what the three databases hold, and compare it
  redrive   send dead letters again
  purge     forget messages that were processed long ago

outbox ROLE --help prints the flags of a role.

Environment:
  SENDER_URL    the database of contracts and unsent messages (schema/sender.sql)
  QUEUE_URL     the database that is the transport (schema/queue.sql)
  RECEIVER_URL  the database of inbox and ledger (schema/receiver.sql)

Exit: 0 done, 1 an error, or a message was put off or buried, 2 usage, 3 a payload conflict.
`

func main() {
	program.Commands{
		"accept": accept, "publish": publish, "consume": consume, "conflict": conflict, "verify": verify,
		"redrive": redrive, "purge": purge,
	}.Main(usage, tell)
}

// tell prints an error and returns its exit status.
func tell(err error) int {
	complain(err)
	switch {
	case errors.Is(err, outbox.ErrConflict):
		return exitConflict
	case errors.Is(err, program.ErrUsage), errors.Is(err, outbox.ErrInvalid),
		errors.Is(err, outbox.ErrSettings):
		return exitUsage
	}
	return exitError
}

func complain(err error) { fmt.Fprintf(os.Stderr, "outbox: %v\n", err) }

// openAll returns a session for each variable, and a function that closes them all.
func openAll(variables ...string) ([]*program.Session, func(context.Context), error) {
	sessions := make([]*program.Session, 0, len(variables))
	for _, variable := range variables {
		session, err := program.SessionOf(variable)
		if err != nil {
			return nil, nil, err
		}
		sessions = append(sessions, session)
	}
	return sessions, func(ctx context.Context) {
		for _, session := range sessions {
			_ = session.Close(ctx)
		}
	}, nil
}
