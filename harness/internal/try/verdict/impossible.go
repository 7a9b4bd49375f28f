package verdict

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/plan"
)

// Faults are planned from fault-free runs, so a planned fault may turn out to be impossible. For example, a second
// worker cannot start because the first holds its port. This file recognizes such runs. They are listed as not tested,
// and do not make the verdict inconclusive.

// whyImpossible returns the "not tested" message if the run shows that its fault cannot occur, and "" otherwise.
func (d *decider) whyImpossible(o Outcome) string {
	if why := o.whyNoInterleaving(); why != "" {
		return why
	} else if o.Fault.HoldsInsert {
		return d.whyNoLateCommit(o)
	} else if o.Problem == "" {
		return d.whyNoOtherOrder(o)
	}
	return cmp.Or(o.whyNoSecondJob(), d.whyStopped(o))
}

// stoppedAt returns the kind of the last scenario step that the run started, such as "breakpoint".
func (o Outcome) stoppedAt() string {
	if len(o.History.Steps) == 0 {
		return ""
	}
	return o.History.Steps[len(o.History.Steps)-1].Kind
}

func (o Outcome) hasStep(kind string) bool {
	return slices.ContainsFunc(o.History.Steps, func(s history.Step) bool { return s.Kind == kind })
}

func (o Outcome) whyNoInterleaving() string {
	f, pair, hasMissedPoint := o.Fault, plan.PairText(o.Fault.Pair), o.stoppedAt() == "breakpoint"
	switch {
	case f.Judged.RunKind != oracle.Interleaving:
	case pair == "" && hasMissedPoint:
		return "a race of a request with the task at " + f.Event + ", which needs that request"
	case pair == "":
	case o.Problem == "" && !o.hasInterleaved():
		return pair + ", as " + f.Origin + " does only one thing at a time (give it a second thread or process)"
	case hasMissedPoint && o.WasHeld:
		return pair + " at " + f.Event + ", which it no longer reaches by then"
	case hasMissedPoint && o.History.Skipped(math.MaxInt) > 0:
		return pair + " at " + f.Event + ", which it no longer reaches at the end of the period"
	}
	return ""
}

// whyNoOtherOrder returns the "not tested" message if the run tried to reorder client requests that depend on each
// other.
func (d *decider) whyNoOtherOrder(o Outcome) string {
	hasNewRequest := o.History.Any(func(op *history.Operation) bool { return op.Sending > d.Job.Requests })
	if o.hasStep("send") && o.Fault.NextRequest != "" && hasNewRequest {
		return o.Fault.NextRequest + " out of order, as it depends on an earlier request"
	}
	first := o.hit()
	if !o.hasStep(history.PostponedFault) || first == nil {
		return ""
	}
	if !o.History.Any(func(op *history.Operation) bool { return op.Sending == first.Sending && op != first }) {
		return "two " + planner.LabelOf(first) + " in the other order, as the job needs the first response"
	}
	return ""
}

// whyNoLateCommit returns the "not tested" message if the run failed to commit two inserts in reverse order. The fault
// counts only if a worker found the second row before the first was committed.
func (d *decider) whyNoLateCommit(o Outcome) string {
	insert := operationIn(d.Calibration.Baseline, o.Fault.Operation)
	what := "two rows in " + insert.Object + " that commit in reverse order, as "
	if o.Problem != "" && o.stoppedAt() == "sql" {
		return what + "no insert can be made to wait there"
	}
	at := slices.IndexFunc(o.History.Steps, func(s history.Step) bool { return s.Kind == "sql" && s.Text == "commit" })
	if o.Problem != "" || at < 0 {
		return ""
	}
	holdEnds, polls := o.History.Steps[at].After, plan.PollsAfter(insert, d.Calibration)
	isOver := func(op *history.Operation) bool { return op.Replied() && op.Reply.Sequence <= holdEnds }
	isHeld := func(op *history.Operation) bool {
		return op.Shape() == insert.Shape() && op.Request.Sequence <= holdEnds && !isOver(op)
	}
	isFailedRequest := func(op *history.Operation) bool { return op.Sending > 0 && isOver(op) && op.Status >= 500 }
	findsSecond := func(op *history.Operation) bool { return isOver(op) && plan.FindsLike(op, polls) }
	switch {
	case o.History.Any(isFailedRequest):
		return what + "a request fails while the first one waits"
	case !o.History.Any(isHeld):
		return what + "the first one does not wait that long"
	case !o.History.Any(findsSecond):
		return what + "no worker takes the second while the first one waits"
	}
	return ""
}

// hasHeldBackground reports whether the breakpoint caught background work instead of the intended operation.
// Breakpoints match by name and count, so a timer's "update orders" can be mistaken for the job's.
func (d *decider) hasHeldBackground(o Outcome) bool {
	point, held := operationIn(d.Calibration.Baseline, o.Fault.Operation), operationIn(o.History, o.Held)
	if point == nil || held == nil || o.Fault.Judged.RunKind == oracle.Interleaving || point.Command != held.Command {
		return false
	}
	comesWithoutJob := func(op *history.Operation) bool {
		shape := op.Shape()
		return d.Calibration.Restart.Any(func(other *history.Operation) bool {
			return other.Command == op.Command && other.Shape() == shape
		})
	}
	return point.Shape() != held.Shape() && comesWithoutJob(held) && !comesWithoutJob(point)
}

// whyNoSecondJob returns the "not tested" message if a second job could not be submitted, for example because its
// insert waited for a lock of the first.
func (o Outcome) whyNoSecondJob() string {
	test, hasStarted := o.Fault.Judged.RunKind, len(o.History.Workers) > 0
	switch {
	case test == oracle.EqualAmounts && !hasStarted:
		return "two jobs with equal amounts, which can't be added"
	case test == oracle.Race && o.Fault.Event == "" && !hasStarted:
		return "two jobs that commit in reverse order, which can't be added"
	case o.Fault.Family == planner.Race && o.WasHeld && o.stoppedAt() == "sql":
		return "a race with a second job, which can't be added while the first is in progress"
	}
	return ""
}

// whyStopped returns the "not tested" message if the step at which the run stopped shows that the fault cannot occur.
func (d *decider) whyStopped(o Outcome) string {
	f, steps, stoppedAt := o.Fault, o.History.Steps, o.stoppedAt()
	withholdsWebhooks := f.Family == planner.DuplicateWork && f.Judged.RunKind == oracle.AnyOrder && o.hasStep("webhooks")
	missesTransaction := stoppedAt == "breakpoint" || stoppedAt == "webhooks" && f.NeedsClock
	startsSecond := o.WasHeld && stoppedAt == "start"
	switch {
	case stoppedAt == history.StripeStep && f.Judged.RunKind.IsAboutSubscription():
		return "the subscription's lifecycle (" + strings.Split(o.Problem, "\n")[0] + ")"
	case stoppedAt == "broker" && o.LackedMessages:
		return f.Kind + " at " + f.To + ", as " + step.ErrNoSuchMessages.Error()
	case withholdsWebhooks && missesTransaction:
		return "a late webhook between two transactions of a request, as no request does its work"
	case stoppedAt == "webhooks" && !o.WasHeld:
		return f.Kind + ", as the webhooks arrive only long after the job"
	case f.Routine && !o.WasHeld:
		return "faults at " + f.Event + ", which occurs only in some runs"
	case startsSecond && steps[len(steps)-2].Kind != "kill" && d.secondFailed(o):
		return cannotStartSecond
	}
	return ""
}
