package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// outcome is a run with a fault, and its verdict.
type outcome struct {
	planned
	*observation
	differences []judge.Difference
	doubt       string // why the run proves nothing; empty if it does
	notTested   string
	remark      string // for the page only
	hadMoreTime bool   // it replaces a run that has left work unfinished
	norm        *judge.Norm
}

// tryAll runs every fault. It reports them in order, so that the output is the same each time.
func (r *reporter) tryAll(ctx context.Context, all []planned) error {
	r.Planned = len(all)
	r.Progress(0, len(all))
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.NumCPU() + 1) // and the one that reports. More runs would only delay the first finding
	var done atomic.Int64
	outcomes := make([]chan *outcome, len(all))
	for i := range outcomes {
		outcomes[i] = make(chan *outcome, 1)
	}
	group.Go(func() error {
		if err := r.tryPairs(groupCtx); err != nil {
			return err
		}
		for _, next := range outcomes {
			o := <-next
			if o == nil {
				continue
			}
			if err := r.add(groupCtx, o); err != nil {
				return err
			}
		}
		return nil
	})
	for i, p := range all {
		group.Go(func() error {
			defer close(outcomes[i])
			if groupCtx.Err() != nil {
				return nil
			}
			defer func() { r.Progress(int(done.Add(1)), len(all)) }() // a finding keeps later ones from being reported
			run, err := r.runValue(groupCtx, func(s *script) { p.write(s, string(p.phase)) }, nil)
			if errors.As(err, new(NeedsInput)) { // the worker calls something after the fault that can have no fake
				outcomes[i] <- &outcome{planned: p, doubt: err.Error()}
				return nil
			}
			if err == nil {
				outcomes[i] <- r.judge(groupCtx, p, run)
			}
			return err
		})
	}
	if err := group.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}

// judge asks the judge about a run, unless that proves nothing.
func (t *trial) judge(ctx context.Context, p planned, r *observation) *outcome {
	o := &outcome{planned: p, observation: r, norm: t.norm}
	if o.doubt, _, _ = strings.Cut(r.problem(), "\n"); o.doubt != "" {
		if o.notTested = t.whyImpossible(o); o.notTested != "" {
			o.doubt = ""
		}
		return o
	}
	switch p.name {
	case noFault.name:
		if refusals(o.History) > 2*refusals(t.clean()) {
			o.notTested = "whether two jobs get an effect each, as the second is refused"
			return o
		}
		o.differences = t.judgePair(ctx, o)
		return o
	case race, reordered, overlap, earlyWebhook:
		t.judgeOrder(ctx, o)
	case outOfOrder:
		o.differences = o.norm.JudgeOrder(o.History, history.History{})
		excuseStaleEvent(o.differences, "message")
	default:
		if p.name == lateCommit || p.name == secondWorker && t.job.once {
			o.norm = t.norm.Against(t.twoJobs.History)
		} else if p.place == atStartUp {
			o.norm = t.norm.Against(t.norm.Start)
		}
		o.differences = o.norm.Judge(r.History, history.History{})
		if slices.ContainsFunc(o.differences, func(d judge.Difference) bool { return d.Unsure }) && p.place != atStartUp {
			o.differences = o.norm.Judge(r.History, t.refused(ctx, t.callNear(p)))
		}
	}
	t.setAside(o)
	if o.hasFinding() {
		o.doubt = cmp.Or(o.doubt, t.guessedReply(r.History, o.differences[0]))
	}
	return o
}

func (o *outcome) hasFinding() bool {
	return len(o.differences) > 0 && o.differences[0].Kind != judge.Note
}

// whyImpossible says what is not tested, if a run has proved nothing because its fault can't happen to these programs.
func (t *trial) whyImpossible(o *outcome) string {
	isHeld := slices.ContainsFunc(o.Entries, func(e report.Entry) bool { return e.Kind == report.Held })
	stoppedAt := ""
	if steps := o.History.Steps; len(steps) > 0 {
		stoppedAt = steps[len(steps)-1].Kind
	}
	switch {
	case o.name == lateCommit && len(o.History.Workers) == 0: // the second job waits for a lock of the first
		return "two jobs that commit in reverse order, which can't be added"
	case o.name == race && isHeld && stoppedAt == "sql":
		return "a race with a second job, which can't be added while the first is done"
	case stoppedAt == "broker" && strings.Contains(o.problem(), step.NoSuchMessages):
		return o.name + " at " + o.To + ", " + step.NoSuchMessages
	case o.routine && !isHeld:
		return "faults at " + o.event + ", which comes only in some runs"
	case isHeld && stoppedAt == "start" && o.History.Steps[len(o.History.Steps)-2].Kind != "kill" && t.secondFailed(o):
		return cannotStartSecond
	}
	return ""
}

const cannotStartSecond = "a second worker, which can't start beside the first"

// secondFailed reports whether the second worker has ended with an error before it has changed anything.
func (t *trial) secondFailed(o *outcome) bool {
	second := history.WorkerID{Worker: secondOf(o.Worker), Incarnation: 1}
	return slices.ContainsFunc(o.History.Workers, func(w history.Worker) bool { return w.WorkerID == second && w.Crashed() }) &&
		!o.History.Of(second).Any(func(op *history.Operation) bool {
			return isChange(op) && (op.Access == history.Changes || len(op.Writes) > 0) && !t.heartbeats[judge.ShapeOf(op)]
		})
}

// judgeOrder judges a run in which jobs or requests overlap, or are swapped. What differs from the usual order may be
// right for the other one, so that is run too.
func (t *trial) judgeOrder(ctx context.Context, o *outcome) {
	if o.name == race {
		o.norm = t.norm.Against(t.twoJobs.History)
	} else if succeeded, own := t.wasSentEarly(o.History, o.point); !own || !succeeded && o.name == reordered {
		o.notTested = labelOf(o.request.next.Operation) + " before its turn, as it depends on what came before"
		return
	}
	o.differences = o.norm.JudgeOrder(o.History, history.History{})
	if o.name == reordered {
		excuseStaleEvent(o.differences, "webhook")
	}
	if !o.hasFinding() || o.name == reordered || o.name == earlyWebhook { // a webhook must give the same result at any time
		return
	}
	var other history.History
	if o.name == race {
		other = t.reference(ctx, "jobs 2, 1", func(s *script) { s.openInTurn(2, 1) }, nil)
		if !t.job.takesOneAtATime && !t.job.requests {
			o.norm = t.norm.Against(t.reference(ctx, "jobs 1, 2", func(s *script) { s.openInTurn(1, 2) }, nil))
		}
	} else {
		first := t.requestPoint(o.request)
		other = t.reference(ctx, fmt.Sprint("swapped ", first.Sending), func(s *script) {
			s.holdAt(first, string(history.Request))
			sendNext(s, first)
		}, nil)
	}
	if o.differences = o.norm.JudgeOrder(o.History, other); len(other.Operations) == 0 {
		o.doubt = "the run in the other order had no result"
	}
}

// excuseStaleEvent makes notes of the differences if all ends as usual, and only something without an amount is missing,
// such as a line of a history. A program may skip an event that is older than what it has.
func excuseStaleEvent(all []judge.Difference, noun string) {
	if slices.ContainsFunc(all, func(d judge.Difference) bool {
		return d.Kind != judge.Note && (d.Kind != judge.Lost || d.Money || d.Field != "")
	}) {
		return
	}
	for i, d := range all {
		if d.Kind == judge.Lost {
			all[i].Kind, all[i].Text = judge.Note, "a "+noun+" that comes after a newer one may be skipped: "+d.Text
		}
	}
}

// refusals counts the requests of the job that were refused.
func refusals(h history.History) int {
	return len(slices.DeleteFunc(h.Sendings(func(history.WorkerID) bool { return true }), func(s history.Sending) bool {
		return s[0].Sending == 0 || s.Outcome() != history.Refused
	}))
}

// setAside removes the differences that a fault can't show, or makes them notes.
func (t *trial) setAside(o *outcome) {
	noSecond := t.secondFailed(o)
	if noSecond {
		o.notTested = cannotStartSecond
	}
	if o.name == slow && o.gaveUpWaiting() && t.triesToo(silence, o.planned) { // which has the better advice
		o.differences, o.remark = nil, "not judged: the worker stops waiting, so this is the fault "+silence
	}
	o.differences = slices.DeleteFunc(o.differences, func(d judge.Difference) bool {
		if d.Kind == judge.Stuck && t.date.IsZero() {
			o.notTested = fmt.Sprintf("work that is unfinished after a few seconds, as the clock is real (%s)", d.Text)
			return true
		}
		// In another order, two jobs may rightly give other values, or two batches.
		return o.name == lateCommit && d.Kind != judge.Lost && d.Kind != judge.Stuck ||
			d.Kind == judge.WontStart && d.Subject == secondOf(o.Worker) && noSecond
	})
	for i, d := range o.differences {
		if o.request != nil && !o.request.repeatable && d.Kind == judge.Twice && d.Call == nil && !d.Money {
			o.differences[i].Kind = judge.Note
			o.differences[i].Text = fmt.Sprintf("%s is sent again after an error, and leaves %s", labelOf(o.request.Operation), d.Text)
		}
	}
	slices.SortStableFunc(o.differences, judge.Compare)
}

// heldFor returns the operation that a run has held and released, and the step that has released it.
func (o *outcome) heldFor() (*history.Operation, history.Step) {
	step := o.History.Steps[slices.IndexFunc(o.History.Steps, func(s history.Step) bool { return s.Kind == "release" })]
	events := o.History.Events()
	return events[slices.IndexFunc(events, func(e history.Event) bool { return e.Sequence == step.Event })].Operation, step
}

// gaveUpWaiting reports whether a worker has ended, or has repeated a call, while the reply to that was held.
func (o *outcome) gaveUpWaiting() bool {
	call, release := o.heldFor()
	return o.History.Of(call.WorkerID).Any(func(op *history.Operation) bool {
		at := max(op.Request.Sequence, op.Reply.Sequence)
		return at > call.Reply.Sequence && at <= release.After && (op.Kind == history.Exit || op.Label() == call.Label())
	})
}

// callNear returns the call at a point, or else the first call of the job.
func (t *trial) callNear(p planned) string {
	if p.place == atCall {
		return p.event
	}
	at := slices.IndexFunc(t.clean().Operations, isServiceChange)
	return t.clean().Operations[at].Names[0]
}

// guessedReply looks for a read with which the worker may ask a service whether the work is already done. The fake had
// to guess the reply, and the worker may have acted on the guess. A read counts if the clean run does not have it, or
// if it is about the call that went wrong. The result is advice for the user; empty if there is no such read.
func (t *trial) guessedReply(h history.History, d judge.Difference) string {
	for _, read := range h.Operations {
		if read.Call == nil || read.Call.Kind != history.ReadCall || read.To == scenario.MailName || t.Scenario != nil ||
			read.Call.Recalled || t.system.answerTo(read.Command) != "" {
			continue
		}
		isUsual := t.clean().Any(func(op *history.Operation) bool { return op.To == read.To && labelOf(op) == labelOf(read) })
		if !isUsual || d.Call != nil && d.Call.To == read.To && isAbout(read, d.Call) {
			return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
				"reply, add --answer '%[2]s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
				"and ${count} is how often it was done", read.Server, t.system.label(read))
		}
	}
	return ""
}
