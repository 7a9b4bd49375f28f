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
	"lostreply/harness/fault"
	"lostreply/harness/proxy/postgres/sqltext"
	"lostreply/harness/report"
)

// giveTime does the attacks again that have left work undone, and lets time pass: a lease or a delay may have to end
// first. Attacks that leave the same state to a new worker have the same future, so only the first of them is done.
func (t *trial) giveTime(ctx context.Context, all []*outcome) error {
	undone := map[string][]*outcome{} // by what they have left
	for _, each := range all {
		if each.isUndone() {
			state := t.stateOf(each)
			undone[state] = append(undone[state], each)
		}
	}
	if len(undone) > 0 {
		t.Progress(len(all), len(all), "retrying with more time where work was left undone")
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(atOnce * runtime.NumCPU())
	for _, alike := range undone {
		group.Go(func() error {
			then := alike[0].then
			then.later = true
			o, err := t.attempt(ctx, alike[0].attack, then)
			if err != nil {
				return err
			}
			if o == nil {
				o = &outcome{verdict: verdict{kind: inconclusive, doubt: "it was interrupted before the retry with more time"}}
			}
			if key, failed := t.setAside(&o.run); o.isUndone() && key != "" && !failed {
				o.verdict = verdict{kind: inconclusive, doubt: "the job waits in the Redis key " + key + ". lostreply can't move " +
					"your worker's own clock: shorten its retry delay or lease to under a minute for this test"}
			}
			for _, each := range alike {
				own := each.attack
				*each = *o
				each.attack = own
			}
			return nil
		})
	}
	return group.Wait()
}

// stateOf is what an attack has left of all that is expected.
func (t *trial) stateOf(o *outcome) string {
	aside, _ := t.setAside(&o.run)
	state := fmt.Sprint(o.twins, o.overtakes, o.then, aside)
	if !o.kills && o.then.restarts == 0 { // the worker keeps running, and remembers what happened
		state += fmt.Sprint(o.place, o.act.name)
	}
	for _, each := range t.normal.expected {
		if each.call != "" {
			state += fmt.Sprint(" ", o.run.effects(each.call))
		} else {
			state += " " + check.Text(each.view.values(&o.run))
		}
	}
	return state
}

// longestTimer is how long a program may take to look for work that others have left, as libraries do by a timer. It
// runs by the program's own clock, which nobody can move.
const longestTimer = 150 * time.Second

// mayStillWork tells whether a worker may still do by a timer what is undone. Nobody can see a timer from outside
// before it fires. So the answer is yes while any worker runs, unless the workers have looked at all unfinished work
// since the clock was moved, and have changed nothing.
func (t *trial) mayStillWork(r *run) bool {
	runs := func(w report.Worker) bool { return w.Ending == "" }
	if !slices.ContainsFunc(r.result.Workers, runs) {
		return false
	}
	return len(r.sent) == 0 || r.changedLater() || slices.ContainsFunc(t.normal.expected, func(e expectation) bool {
		return e.call == "" && !same(e.left, e.view.values(r)) && !r.lookedAtAll(e.view)
	})
}

// lookedAtAll tells whether workers have looked for the rows of a view since time has passed, by each point in time
// that these rows have. Some libraries keep the times in other tables, where they note which workers live. What workers
// look for in Redis is not known.
func (r *run) lookedAtAll(v view) bool {
	return v.command == "" && r.lookedBy(v.table, "") && !slices.ContainsFunc(r.columns, func(c column) bool {
		return (c.table == v.table || records.MatchString(c.table)) && r.hasTimes(c) && !r.lookedBy(c.table, c.name)
	})
}

// changedLater tells whether a worker has changed something since time has passed: it may be in the middle of the work.
func (r *run) changedLater() bool {
	asked := map[string]fault.Event{}
	return slices.ContainsFunc(r.result.History, func(e fault.Event) bool {
		key := e.Worker + " " + e.Label
		if e.Phase == fault.Request {
			asked[key] = e
			return false
		}
		return e.Sequence > r.moved && e.Kind == fault.Query && !e.Idle && e.NotSaved == "" && changes(asked[key])
	})
}

// times are what programs write as points in time, besides PostgreSQL's own types: ISO 8601, and numbers since 1970.
var times = regexp.MustCompile(`^\W?(\d{4}-\d\d-\d\d[T ]\d\d:\d\d|1\d{9}(\d{3}){0,3}(\.\d*)?\W?$)`)

// hasTimes tells whether a column has a point in time in any row.
func (r *run) hasTimes(c column) bool {
	return slices.ContainsFunc(valuesOf(r.tables[c.table], c.name), func(value any) bool {
		return value != nil && (c.category == "D" || times.MatchString(check.Text(value)))
	})
}

// lookedBy tells whether a worker has looked for rows of a table since time has passed: by this column, unless it is
// empty.
func (r *run) lookedBy(table, column string) bool {
	schema, name, is := strings.Cut(table, ".")
	if !is {
		schema, name = "public", table
	}
	named := regexp.MustCompile(`(^|[^.\w"])"?(` + regexp.QuoteMeta(strings.Trim(schema, `"`)) + `"?\."?)?` +
		regexp.QuoteMeta(strings.Trim(name, `"`)) + `\b`)
	return slices.ContainsFunc(r.sent, func(statement string) bool {
		return named.MatchString(statement) && (column == "" || sqltext.FindsRowsByColumn(statement, strings.Trim(column, `"`)))
	})
}
