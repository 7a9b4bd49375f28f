package try

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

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
	judge.Verdict
	key string // under which the run is saved
	// harms are the findings that the user has not accepted, and accepted has the names of the others.
	harms    []judge.Difference
	cause    cause
	accepted []string

	isJudged    bool
	hadMoreTime bool // it replaces a run that has left work unfinished
}

// tryAll runs every fault, and returns the outcomes in order. After an interruption, it returns those that are finished.
func (r *reporter) tryAll(ctx context.Context, all []planned) ([]*outcome, error) {
	r.Planned = len(all)
	if r.isRepeat { // the try may have been interrupted
		all = slices.DeleteFunc(all, func(p planned) bool { return !r.saved.has(p.key()) })
	}
	r.Progress(0, len(all))
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(r.limits.Parallel + 1) // so that the runs begin in order. The further one is being judged
	var withoutFault []*outcome
	outcomes, tally := make([]*outcome, len(all)), tally{planned: len(all), suspected: map[cause]bool{}}
	if r.Shard <= 1 {
		group.Go(func() (err error) {
			withoutFault, err = r.tryWithoutFault(groupCtx)
			return err
		})
	}
	for i, p := range all {
		group.Go(func() error {
			if groupCtx.Err() != nil {
				return nil
			}
			run, err := r.saved.remember(p.key(), func() (*observation, error) {
				return r.runValue(groupCtx, func(s *script) { p.write(s, string(p.phase)) }, nil)
			})
			if err != nil {
				return err
			}
			o := r.judge(p, p.key(), run)
			if o.Doubt == "" || ctx.Err() == nil { // the judge may have lacked an experiment
				r.findHarms(o)
				outcomes[i] = o
				tally.add(r, o)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil && ctx.Err() == nil {
		return nil, err
	}
	return slices.DeleteFunc(append(withoutFault, outcomes...), func(o *outcome) bool { return o == nil }), nil
}

// tally tells the user how the faults end, while they are tried.
type tally struct {
	mutex         sync.Mutex
	done, planned int
	suspected     map[cause]bool
	doubts        []string
}

func (t *tally) add(r *reporter, o *outcome) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if o.Doubt == "" {
		t.done++
	} else {
		t.planned--
	}
	r.Progress(t.done, t.planned)
	switch {
	case r.isRepeat:
	case o.Doubt != "" && !slices.Contains(t.doubts, o.Doubt):
		t.doubts = append(t.doubts, o.Doubt)
		r.say("no verdict for %s (%s): %s", o.where(), o.name, o.Doubt)
	case len(o.harms) > 0 && !t.suspected[o.cause]:
		t.suspected[o.cause] = true
		r.Suspect(r.job.prefix(", ") + r.system.conceal(strings.ToLower(leading(o.harms).Headline())+": "+leading(o.harms).Text))
	}
}

// judge asks the judge about a run, unless that proves nothing.
func (t *trial) judge(p planned, key string, r *observation) *outcome {
	o := &outcome{planned: p, observation: r, key: key}
	o.Doubt, _, _ = strings.Cut(r.problem(), "\n")
	if o.NotTested = t.whyImpossible(o); o.NotTested != "" {
		o.Doubt = ""
	}
	if o.Doubt != "" || o.NotTested != "" {
		return o
	}
	o.Verdict, o.isJudged = t.baseline.Judge(t.runOf(p, r)), true
	if len(o.Findings) > 0 {
		o.Doubt = t.guessedReply(r.History, o.Findings[0])
	} else if p.Operation != nil && t.secondFailed(o) {
		o.NotTested = cannotStartSecond
	}
	return o
}

// whyImpossible says what is not tested, if a run has proved nothing because its fault can't happen to these programs.
func (t *trial) whyImpossible(o *outcome) string {
	isHeld := slices.ContainsFunc(o.Entries, func(e report.Entry) bool { return e.Kind == report.Held })
	stoppedAt := ""
	if steps := o.History.Steps; len(steps) > 0 {
		stoppedAt = steps[len(steps)-1].Kind
	}
	switch {
	case o.Doubt == "" && (o.name == overlap || o.name == earlyWebhook):
		if !t.wasOwnRequest(o.History) {
			return labelOf(o.request.next.Operation) + " before its turn, as it depends on what came before"
		}
	case o.Doubt == "" || o.Operation == nil:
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
	second := history.WorkerID{Worker: secondOf(o.origin), Incarnation: 1}
	return slices.ContainsFunc(o.History.Workers, func(w history.Worker) bool { return w.WorkerID == second && w.Crashed() }) &&
		!o.History.Of(second).Any(func(op *history.Operation) bool {
			return isChange(op) && (op.Access == history.Changes || len(op.Writes) > 0) && !t.heartbeats[judge.ShapeOf(op)]
		})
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

// guessedReply looks for a read with which the worker may ask a service whether the work is already done. The fake had
// to guess the reply, and the worker may have acted on the guess. A read counts if the baseline does not have it, or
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
