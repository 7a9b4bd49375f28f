package try

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/store/postgres/sqltext"
)

// expireLeases reruns the faults that left work undone, and lets time pass: a lease or a delay may have to expire
// first. Faults that leave the same state behind end the same way, so only the first of them is rerun.
func (t *trial) expireLeases(ctx context.Context, all []*outcome) error {
	undone := map[string][]*outcome{} // by final state
	for _, each := range all {
		if each.hasWorkLeft() {
			state := t.stateOf(each)
			undone[state] = append(undone[state], each)
		}
	}
	if len(undone) > 0 {
		t.Progress(len(all), len(all), "retrying with more time where work was left undone")
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runsPerCPU * runtime.NumCPU())
	for _, sameState := range undone {
		group.Go(func() error {
			then := sameState[0].then
			then.advanceClock = true
			o, err := t.attempt(ctx, sameState[0].plannedFault, then)
			if err != nil {
				return err
			}
			if o == nil {
				o = &outcome{verdict: inconclusiveBecause("it was interrupted before the retry with more time")}
			}
			if key, failed := t.parkedJobKey(&o.observation); o.hasWorkLeft() && key != "" && !failed {
				o.verdict = inconclusiveBecause("the job waits in the Redis key " + key + ". lostreply can't move " +
					"your worker's own clock: shorten its retry delay or lease to under a minute for this test")
			}
			for _, each := range sameState {
				original := each.plannedFault
				*each = *o
				each.plannedFault = original
			}
			return nil
		})
	}
	return group.Wait()
}

// stateOf returns a key for the state of all expected calls and facts after a fault.
func (t *trial) stateOf(o *outcome) string {
	parkedIn, _ := t.parkedJobKey(&o.observation)
	state := fmt.Sprint(o.twoWorkers, o.lateCommit, o.then, parkedIn)
	if !o.kills && o.then.restarts == 0 { // the worker keeps running, and remembers what happened
		state += fmt.Sprint(o.point, o.faultType.name)
	}
	for _, each := range t.baseline.expected {
		if each.call != "" {
			state += fmt.Sprint(" ", o.observation.effects(each.call))
		} else {
			state += " " + check.Text(each.fact.values(&o.observation))
		}
	}
	return state
}

// longestTimer is how long to wait for a library's timer to pick up abandoned work. The timer uses the program's own
// clock, which lostreply can't move.
const longestTimer = 150 * time.Second

// mayStillWork reports whether a worker's timer may still finish the work. A timer is invisible until it fires. So the
// result is false in only two cases. Either no worker runs. Or, since the clock moved, the workers have queried all
// unfinished work and changed nothing.
func (t *trial) mayStillWork(r *observation) bool {
	if !slices.ContainsFunc(r.result.History.Workers, history.Worker.StillRunning) {
		return false
	}
	return len(r.statements) == 0 || r.changedSinceAdvance() ||
		slices.ContainsFunc(t.baseline.expected, func(e expectation) bool {
			return e.call == "" && !same(e.wantValues, e.fact.values(r)) && !r.queriedAllTimestamps(e.fact)
		})
}

// queriedAllTimestamps reports whether, since the clock moved, workers have filtered a fact's table by each of its
// timestamp columns. If so, they have had the chance to see an expired lease. The columns of bookkeeping tables count
// too, because some libraries track live workers there. The result is false for Redis, where filters are unknown.
func (r *observation) queriedAllTimestamps(f fact) bool {
	return f.command == "" && r.queriedBy(f.table, "") && !slices.ContainsFunc(r.columns, func(c column) bool {
		return (c.table == f.table || bookkeepingTable(c.table)) &&
			r.hasTimestamps(c) && !r.queriedBy(c.table, c.name)
	})
}

// changedSinceAdvance reports whether a worker has changed something since the clock moved: it may be in the middle of
// the work.
func (r *observation) changedSinceAdvance() bool {
	return slices.ContainsFunc(r.result.History.Replies(), func(e history.Event) bool {
		return e.Sequence > r.advancedAt && e.Kind == history.Query && !e.Idle && !e.FailedOrAwaitsSync() && e.MayChange()
	})
}

// timestampText matches timestamps that don't use PostgreSQL's own types: ISO 8601 and Unix time.
var timestampText = regexp.MustCompile(`^\W?(\d{4}-\d\d-\d\d[T ]\d\d:\d\d|1\d{9}(\d{3}){0,3}(\.\d*)?\W?$)`)

// hasTimestamps reports whether a column has a timestamp in any row.
func (r *observation) hasTimestamps(c column) bool {
	return slices.ContainsFunc(valuesOf(r.tables[c.table], c.name), func(value any) bool {
		return value != nil && (c.category == "D" || timestampText.MatchString(check.Text(value)))
	})
}

// queriedBy reports whether a worker has queried a table since the clock moved. If column is set, the query must filter
// by it.
func (r *observation) queriedBy(table, column string) bool {
	schema, name, hasSchema := strings.Cut(table, ".")
	if !hasSchema {
		schema, name = "public", table
	}
	tablePattern := regexp.MustCompile(`(^|[^.\w"])"?(` + regexp.QuoteMeta(strings.Trim(schema, `"`)) + `"?\."?)?` +
		regexp.QuoteMeta(strings.Trim(name, `"`)) + `\b`)
	return slices.ContainsFunc(r.statements, func(statement string) bool {
		return tablePattern.MatchString(statement) &&
			(column == "" || sqltext.FindsRowsByColumn(statement, strings.Trim(column, `"`)))
	})
}
