// Command dispatcher creates and delivers notifications, and lets an operator resolve unknown outcomes.
package main

import (
	"errors"
	"fmt"
	"os"

	"lostreply/dispatcher"
	"lostreply/examples/systems/program"
)

// The nonzero exit codes.
const (
	exitError = 1
	exitUsage = 2
)

const usage = `usage: dispatcher COMMAND [FLAGS]

  create   write a notification and its delivery tasks, one for each channel the user has enabled
  work     claim due tasks, call their channels, write the outcomes
  resolve  settle a task that is parked for review

dispatcher COMMAND --help prints the flags of a command.

Environment:
  DATABASE_URL    the PostgreSQL database, which has the tables of schema.sql
  PUSH_URL, SMS_URL  where these two channels are. A channel without URL is not served.
  CHANNELS        contracts of other channels, as JSON. SMS would be:
                  [{"channel": "sms", "mode": "QUERYABLE", "url": "http://sms.example",
                    "before_acceptance": [503, 400], "sees_at_once": true}]
                  mode: IDEMPOTENT, QUERYABLE or NEITHER. before_acceptance: the statuses that the
                  channel promises to return only before it accepts; "retry_after": true honours that
                  header. "settle_seconds": 30, in place of sees_at_once, is how long a query may lag.
  WORKER_NAME     the worker's name, where --name does not give it

Exit: 0 done, 1 error, 2 usage.
`

func main() {
	program.Commands{"create": create, "work": work, "resolve": resolve}.Main(usage, tell)
}

// tell prints an error and returns its exit status.
func tell(err error) int {
	complain(err)
	if errors.Is(err, program.ErrUsage) || errors.Is(err, dispatcher.ErrInvalid) ||
		errors.Is(err, dispatcher.ErrSettings) || errors.Is(err, dispatcher.ErrContract) {
		return exitUsage
	}
	return exitError
}

func complain(err error) { fmt.Fprintf(os.Stderr, "dispatcher: %v\n", err) }
