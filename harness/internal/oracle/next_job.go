package oracle

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// judgeNextJob judges a run in which a second job follows a fault. It must end like two sequential jobs. If the first
// job was rejected, refunded or parked, there is no fault-free equivalent, so the second job is checked on its own.
func (b *Model) judgeNextJob(run JudgedRun, checked compare.Run) Judgement {
	if slices.ContainsFunc(run.History.Steps, func(s history.Step) bool { return s.Kind == "reject" }) {
		return b.checkSecondJob(run, checked)
	}
	j := b.judgeByOutcomes(run, checked.FinalState)
	needsOwnCheck := j.toleratesMissingWork
	if !j.Passes {
		needsOwnCheck = b.hasGivenFirstJobUp(run.History)
	}
	if needsOwnCheck {
		return b.checkSecondJob(run, checked)
	}
	return j
}

// hasGivenFirstJobUp reports whether the first job may validly have ended unpaid: its charge was refunded, its client
// got a rejection such as 402, or its buyer never paid.
func (b *Model) hasGivenFirstJobUp(h history.History) bool {
	next := h.Marked(history.NextMark).After
	first := h.Where(func(op *history.Operation) bool { return op.Request.Sequence <= next })
	requests := b.requestsOf(first)
	isUnpaid := b.purchase() != nil && !first.Any(isByBuyer)
	return b.refundedPayment(h) != nil || b.mayEndAsRefused(requests) || isUnpaid
}

// checkSecondJob judges a run whose first job failed permanently. The second job must get the same results as when it
// runs alone, and the first must not be marked as done.
func (b *Model) checkSecondJob(run JudgedRun, checked compare.Run) Judgement {
	alone := b.finalStateOf(CalibrationRun{Jobs: []int{2}})
	if !hasResult(alone.History) {
		return Judgement{Inconclusive: noCalibration}
	}
	return b.judgementOf(run, b.CheckRefusal(checked, alone, b.two), (*comparison).explain)
}

// classifyNext classifies a missing effect or wrong amount of the job that follows a failed one.
func (c *comparison) classifyNext(e *entry) classify.Severity {
	f, name := e.d.Want, e.d.Field
	e.Name = f.Name(name)
	if !e.incomplete {
		wanted, value := f.Delta(name), e.d.Got.Delta(name)
		e.Money, e.Expectation = true, c.counting(c.All, f.Group, compare.State{name: e.d.Got.Final()[name]})
		e.Expectation.Count--
		e.Detail = wrongNextAmount{job: c.Noun, name: f.Name(name), got: value, want: wanted}
		return c.severityOf(f, name)
	}
	var missing Detail = missingEffect{of: typeOf(f)}
	with := compare.State{}
	if name != compare.Whole {
		with[name], missing = f.Final()[name], unchanged{f.Name(name)}
	}
	e.Expectation = c.counting(c.All, f.Group, with)
	e.Expectation.Count, e.Expectation.OrMore = e.Expectation.Count+1, true
	if f.Final() == nil {
		missing, e.Expectation = notRemoved{typeOf(f)}, Expectation{}
	}
	e.Kind, e.Shape, e.Detail = Stuck, Blocks, blockedJob{c.Noun, missing}
	return c.severityOf(f, name)
}

// classifyRejected classifies a state that marks a job as done although its call got a permanent error.
func (c *comparison) classifyRejected(e *entry) classify.Severity {
	f, name := e.d.Want, e.d.Field
	isRejected := func(op *history.Operation) bool { return op.Call != nil && op.Call.Rejected }
	call := c.History.Where(isRejected).Operations[0]
	own := c.BaselineState.Own()
	refused := firstOf(own, func(other *compare.Entity) bool { return call.Has(other.Group) })
	e.Kind, e.Shape, e.Money = Lost, Unpaid, c.HasAmounts(refused.Group)
	value := excerptOf(c.LastValue(f, name))
	e.Detail = ignoredError{call.Server, fieldValue{f.Name(name), value}}
	if name == compare.Whole {
		e.Detail = ignoredError{call.Server, exists{typeOf(f)}}
		e.Expectation = c.counting(c.Expected.All, f.Group, nil)
	} else if c.IsGenerated(f.Group, name) {
		e.Expectation = c.counting(c.All, f.Group, compare.State{name: ""})
		e.Expectation.Count++
	} else {
		e.Expectation = c.counting(c.All, f.Group, compare.State{name: f.Final()[name]})
		e.Expectation.Count--
	}
	// If the job makes other calls, this one may be just a notification. The program may also record failures
	// elsewhere.
	isMainCall := e.Money || len(items.Filter(own, func(f *compare.Entity) bool { return f.Call != nil })) == 1
	if isMainCall && c.IsState(f.Group, name) && !c.notesRefusal() {
		return c.severityOfEntity(refused)
	}
	return c.byAnswer(e)
}

// notesRefusal reports whether the run wrote or sent anything that two successful jobs do not, such as an error log.
func (c *comparison) notesRefusal() bool {
	return slices.ContainsFunc(
		c.Compare(compare.Run{FinalState: c.FinalState}, c.two).Differences,
		func(d compare.Difference) bool {
			isNewGroup := d.Want == nil && len(c.two.Groups[d.Got.Group]) == 0
			isNewValue := d.Field != compare.Whole && d.Link == nil && d.Want.Final()[d.Field] == ""
			return isNewGroup || isNewValue
		},
	)
}
