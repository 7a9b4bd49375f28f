package try

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
)

// Some workers never come to rest: they write or call something new all the time. Then --until says when the work is
// done.

// allDone is the fact that reads --until. Each of its rows must be true.
const allDone, isTrue = "all_done", "true"

// untilTimeout is how long --until may take to become true: several times `took`, the work's time without a fault.
// Work that is unfinished by then needs the clock to move, or never finishes.
func untilTimeout(took time.Duration) time.Duration {
	const step, factor = 10 * time.Second, 3
	return (factor * took).Truncate(step) + step
}

const (
	// restlessAfter is how long a worker may repeat the same things without coming to rest, before try says so.
	restlessAfter = 12 * time.Second
	// restlessAfterWithUntil replaces restlessAfter with --until, when the worker is known never to rest.
	restlessAfterWithUntil = 5 * time.Second
)

// untilRest returns a step that waits until the workers are at rest, or until --until is true. If the step gives up on
// a worker that never rests, it stores in `restless` what the worker repeats, such as "update heartbeat".
func (t *trial) untilRest(names scenario.Names, work job, restless *atomic.Pointer[string]) *step.Wait {
	wait := &step.Wait{Worker: names, Rest: true, Recording: true, StopAtUnknownCall: true}
	wait.Restless = &run.Restless{After: restlessAfter, GiveUp: func(repeated string, polled bool) bool {
		if polled || t.Until != "" {
			restless.Store(&repeated)
			return true
		}
		t.restlessNotice.Do(func() {
			t.say("your worker repeats `%s`: waiting up to %.0f s for it to end or to look for work.\n"+
				"       If it never does, give a query that is true once the work is done:  --until 'select …'",
				repeated, stepTimeout.Seconds())
		})
		return false
	}}
	switch {
	case t.Until == "":
	case work.isEmpty():
		wait.Restless.After = restlessAfterWithUntil
	default:
		matches := isTrue
		wait.Until = &step.Await{Within: stepTimeout}
		wait.Until.Fact, wait.Until.Matches = yaml.Text{Value: allDone}, &matches
	}
	return wait
}

// readUntil runs the query of --until, and sets r.whyNotDone.
func (r *observation) readUntil(ctx context.Context, on *run.Fixture, until string) {
	if until == "" {
		return
	}
	rows, err := on.Stores.Rows(ctx, until)
	if err != nil {
		r.whyNotDone = err.Error()
	} else {
		r.whyNotDone = whyNotTrue(rows.Rows)
	}
}

// whyNotTrue returns "" if there are rows, and each is the single value true.
func whyNotTrue(rows [][]any) string {
	if len(rows) == 0 {
		return "it has no rows"
	}
	for _, row := range rows {
		switch {
		case slices.Equal(row, []any{false}):
			return "it is false"
		case !slices.Equal(row, []any{true}):
			return fmt.Sprintf("it returns %v, not true or false", row)
		}
	}
	return ""
}

// checkUntil asks the user for --until if a worker does not come to rest. It rejects an --until whose query is not true
// after the work.
func (t *trial) checkUntil(r *observation, work job) error {
	switch {
	case t.Until != "" && !work.isEmpty() && r.whyNotDone != "":
		return needsInputf("--until is not true when your worker has done its work: %s", r.whyNotDone)
	case t.Until == "" && r.restless != "":
		return needsInputf("your worker never comes to rest: it repeats `%s`, each time with new data.\n"+
			"Give a query that is true once its work is done:\n  --until %s", r.restless, t.untilExample(r))
	}
	return nil
}

// untilExample is an example of --until, for the table that the workers poll.
func (t *trial) untilExample(r *observation) string {
	for _, table := range append([]string{t.jobTable}, r.polledTables()...) {
		at := slices.IndexFunc(r.columns, func(c column) bool { return c.table == table && c.isStatus() })
		switch {
		case at < 0:
		case r.columns[at].category == "B":
			return fmt.Sprintf(`"select %s from %s"`, r.columns[at].name, table)
		default:
			return fmt.Sprintf(`"select %s = 'done' from %s"`, r.columns[at].name, table)
		}
	}
	return "'select …'"
}
