package try

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/report"
)

// kind is what went wrong. Reports list the kinds in this order.
type kind int

const (
	noProblem    kind = iota
	twice             // something was done too often
	lost              // something will never be done, or its result was thrown away
	stuck             // the work is never finished
	hangs             // the worker does nothing more, and does not end as it does without a fault
	wontStart         // the worker crashes at every start
	inconclusive      // the runs do not show whether anything is wrong
)

// verdict is what is wrong after a fault.
type verdict struct {
	kind    kind
	subject string // the call or fact that shows it
	summary string // 1 order, 2 charges
	reason  string // why it is inconclusive
}

// hasWorkLeft reports whether more time could still turn the verdict into noProblem.
func (v verdict) hasWorkLeft() bool { return v.kind == lost || v.kind == stuck }

// cause is the same for runs of one fault that go wrong in the same way.
func (v verdict) cause() string { return fmt.Sprint(v.kind, " ", v.subject) }

// outcome is a run with a fault, and its verdict.
type outcome struct {
	plannedFault
	then        followUp
	observation observation
	verdict
	baseline baseline // the same run without the fault
	broken   []string // workers that ended with an error because of the fault
}

// judge returns the verdict of a fault. Each rule overrides those above it. beforeAdvance holds the baseline's
// expectations before time has passed.
func (t *trial) judge(o *outcome, beforeAdvance []expectation) verdict {
	v := t.compare(&o.observation, o.event, o.baseline.expected)
	// When the clock moves, the baseline's workers may clean up finished jobs. After a fault, the job may finish too
	// late for that cleanup. So the state from before the clock moved is correct, too.
	if t.compare(&o.observation, o.event, beforeAdvance).kind == noProblem {
		v = verdict{}
	}
	if why := o.observation.whyUnfinished(); why != "" {
		v = inconclusiveBecause(why)
	}
	if o.doesHang() {
		v = verdict{kind: hangs, summary: fmt.Sprintf("the %s hangs and never exits", o.worker)}
	}
	if len(o.broken) > 0 && v.kind != twice && o.reached() {
		v = verdict{kind: wontStart, summary: "every later start fails with an error"}
	}
	if v.kind != noProblem && v.kind != inconclusive {
		if why := t.guessedReply(&o.observation, v.subject); why != "" {
			v = inconclusiveBecause(why)
		}
	}
	return v
}

// compare says how a run differs from what is expected. It looks for a call that was made too often, then for a fact
// that differs, and then for a missing call. `faulted` names the event that got the fault.
func (t *trial) compare(r *observation, faulted string, expected []expectation) verdict {
	var missing expectation
	faultedTookEffect := false
	for _, each := range expected {
		if each.call == "" {
			continue
		}
		if effects := r.effects(each.call); effects > each.wantEffects {
			got := counted(effects, t.callNoun(each.call))
			return verdict{kind: twice, subject: each.call, summary: t.callSummary(each, got)}
		} else if effects < each.wantEffects {
			missing = each
		} else if each.call == faulted {
			faultedTookEffect = true
		}
	}
	// A worker may mark a job as failed only if the service has not done it.
	mayGiveUp := missing.call != "" && !faultedTookEffect
	key, failed := t.parkedJobKey(r)
	if failed && mayGiveUp { // the job was not done, and the worker says so
		return verdict{}
	}
	for _, each := range expected {
		if each.call != "" || same(each.wantValues, each.fact.values(r)) {
			continue
		}
		v := verdict{subject: each.fact.name}
		if each.fact.column == "" {
			v.kind, v.summary = t.compareCount(r, each)
		} else {
			v.kind, v.summary = t.compareColumn(r, each, mayGiveUp)
		}
		if failed && v.hasWorkLeft() {
			v.kind, v.summary = lost, t.effectSummary(r)+", and the job is in "+key
		}
		return v
	}
	if missing.call != "" {
		got, to := "no "+t.callNoun(missing.call), ""
		if call, _ := t.loadedSystem().Call(missing.call); len(call.Says) == 0 { // the noun is just "call"
			to = " to " + t.loadedSystem().ServiceName(serviceOf(missing.call))
		}
		if missing.wantEffects > 1 {
			got = counted(r.effects(missing.call), t.callNoun(missing.call))
		}
		return verdict{kind: lost, subject: missing.call, summary: t.callSummary(missing, got+to)}
	}
	return verdict{}
}

// callSummary returns a text such as "1 order, 2 charges". If several calls are expected, the number of jobs is
// unknown, so the text is like "4 charges, and not 3".
func (t *trial) callSummary(e expectation, got string) string {
	if e.wantEffects > 1 {
		return fmt.Sprintf("%s, and not %d", got, e.wantEffects)
	}
	return t.oneJob() + ", " + got
}

// compareCount judges a wrong number of rows, tables or items.
func (t *trial) compareCount(r *observation, e expectation) (kind, string) {
	f := e.fact
	before, got, want := countOf(f.values(&t.beforeJobRun)), countOf(f.values(r)), countOf(e.wantValues)
	noun := "row"
	if f.command != "" {
		noun = "item"
	}
	summary := fmt.Sprintf("%s in %s, and not %d", counted(got, noun), f.table, want)
	switch {
	case got < want && t.job.sendsRequest && !t.calledAny(r): // the client got an error or no reply: it can retry
		return noProblem, ""
	case got < want && f.table == "":
		return lost, fmt.Sprintf("%s, and not %d", counted(got, "table"), want)
	case got < want:
		return lost, summary
	case f.table == "":
		return noProblem, ""
	case before > want: // the worker removes a row or item when its work is done
		return stuck, fmt.Sprintf("%s not removed from %s", counted(got-want, noun), f.table)
	}
	return twice, summary
}

// failedStatus matches values that mean that a program will not retry.
var failedStatus = regexp.MustCompile(`(?i)fail|error|dead|cancel|abandon|reject|discard`)

// compareColumn judges wrong values in a column.
func (t *trial) compareColumn(r *observation, e expectation, mayGiveUp bool) (kind, string) {
	f, got := e.fact, e.fact.values(r)
	text := check.Text(got)
	if wrong := without(got, e.wantValues); len(wrong) == 1 {
		text = check.Text(wrong[0])
	}
	switch {
	case overshot(f.values(&t.beforeJobRun), e.wantValues, got):
		return twice, fmt.Sprintf("%s of %s is %s, and not %s", f.column, f.table, text, check.Text(e.wantValues[0]))
	case failedStatus.MatchString(text) && mayGiveUp: // nothing was done, and the worker says so
		return noProblem, ""
	case failedStatus.MatchString(text):
		return lost, fmt.Sprintf("%s, and the %s says %s", t.effectSummary(r), strings.TrimSuffix(f.table, "s"), text)
	case f.table == t.jobTable:
		return stuck, fmt.Sprintf("%s stays %s", t.oneJob(), text)
	}
	return stuck, fmt.Sprintf("%s of %s stays %s", f.column, f.table, text)
}

// overshot reports whether a number, such as a balance, has changed in the right direction, but too far: from 100 to
// 80, and not to 90.
func overshot(before, want, got []any) bool {
	var numbers [3]float64
	for i, values := range [][]any{before, want, got} {
		if len(values) != 1 {
			return false
		}
		var err error
		if numbers[i], err = strconv.ParseFloat(check.Text(values[0]), 64); err != nil {
			return false
		}
	}
	wantedChange, excess := numbers[1]-numbers[0], numbers[2]-numbers[1]
	return wantedChange*excess > 0
}

// doesHang reports whether the worker, which normally exits, keeps running and has changed nothing since the fault. It
// may still have polled, reconnected, or been refused.
func (o *outcome) doesHang() bool {
	if !slices.Contains(o.baseline.ended, o.worker) || o.kills || o.twoWorkers || o.lateCommit || !o.reached() {
		return false
	}
	for _, worker := range o.observation.result.History.Workers {
		if worker.Worker == o.worker && (!worker.StillRunning() || worker.Incarnation > 1) {
			return false
		}
	}
	return !slices.ContainsFunc(o.eventsAfter(o.observation.result.History.Events()), func(e history.Event) bool {
		if e.Phase == history.Request || e.Kind == history.Exit { // lostreply ended it, after the checks
			return false
		}
		return e.Kind == history.ServiceCall || e.MayChange()
	})
}

// reached reports whether the fault took place.
func (o *outcome) reached() bool {
	return o.lateCommit || slices.ContainsFunc(o.observation.result.Entries, func(e report.Entry) bool {
		return e.Kind == report.Held
	})
}

// calledAny reports whether a run made any expected call.
func (t *trial) calledAny(r *observation) bool {
	return slices.ContainsFunc(t.baseline.expected, func(e expectation) bool {
		return e.call != "" && r.effects(e.call) > 0
	})
}

// effectSummary describes what reached a service, such as 1 charge.
func (t *trial) effectSummary(r *observation) string {
	for _, each := range t.baseline.expected {
		if each.call != "" {
			return counted(r.effects(each.call), t.callNoun(each.call)) + " arrived"
		}
	}
	return "it was done"
}
