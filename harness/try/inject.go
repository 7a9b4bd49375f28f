package try

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
)

// outcome is a run with a fault, and its verdict.
type outcome struct {
	planned
	*observation
	differences []judge.Difference
	doubt       string // why the run proves nothing; empty if it does
	notTested   string
	hadMoreTime bool // it replaces a run that has left work unfinished
}

// tryAll runs every fault. It reports them in order, so that the output is the same each time.
func (r *reporter) tryAll(ctx context.Context, all []planned) error {
	r.Planned = len(all)
	if err := r.tryPairs(ctx); err != nil {
		return err
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.NumCPU() + 1 + 1) // one more than can run, and the one that reports
	outcomes := make([]chan *outcome, len(all))
	for i := range outcomes {
		outcomes[i] = make(chan *outcome, 1)
	}
	group.Go(func() error {
		for _, next := range outcomes {
			o := <-next
			if o == nil {
				continue
			}
			if err := r.add(groupCtx, o); err != nil {
				return err
			}
			r.Progress(r.Tried, len(all), "last tried: "+r.system.conceal(o.planned.String()))
		}
		return nil
	})
	for i, p := range all {
		group.Go(func() error {
			defer close(outcomes[i])
			if groupCtx.Err() != nil {
				return nil
			}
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

// normFor returns the norm for the runs with a fault.
func (t *trial) normFor(p planned) *judge.Norm {
	if p.name == lateCommit || p.name == secondWorker && t.job.once {
		return t.norm.Against(t.twoJobs.History)
	}
	return t.norm
}

// judge asks the judge about a run, unless that proves nothing.
func (t *trial) judge(ctx context.Context, p planned, r *observation) *outcome {
	o := &outcome{planned: p, observation: r}
	if o.doubt, _, _ = strings.Cut(r.problem(), "\n"); o.doubt != "" {
		if p.name == lateCommit && len(r.History.Workers) == 0 { // the second job waits for a lock of the first
			o.doubt, o.notTested = "", "two jobs that commit in reverse order, which can't be added"
		}
		if p.routine && !slices.ContainsFunc(r.Entries, func(e report.Entry) bool { return e.Kind == report.Held }) {
			o.doubt, o.notTested = "", "faults at "+p.event+", which comes only in some runs"
		}
		return o
	}
	if p.name == noFault.name {
		o.differences = t.judgePair(ctx, o)
		return o
	}
	o.differences = t.normFor(p).Judge(r.History, history.History{})
	if slices.ContainsFunc(o.differences, func(d judge.Difference) bool { return d.Unsure }) {
		o.differences = t.normFor(p).Judge(r.History, t.refused(ctx, t.callNear(p)))
	}
	o.differences = slices.DeleteFunc(o.differences, func(d judge.Difference) bool {
		if d.Kind == judge.Stuck && t.date.IsZero() {
			o.notTested = fmt.Sprintf("work that is unfinished after a few seconds, as the clock is real (%s)", d.Text)
			return true
		}
		// In another order, two jobs may rightly give other values, or two batches.
		return p.name == lateCommit && d.Kind != judge.Lost && d.Kind != judge.Stuck
	})
	for _, worker := range r.History.Workers {
		if p.name == secondWorker && worker.Worker == secondOf(p.Worker) && worker.Crashed() &&
			!r.History.Of(worker.WorkerID).Any(func(op *history.Operation) bool { return op.Kind != history.Exit }) {
			o.notTested = "a second worker, which can't start beside the first"
		}
	}
	if len(o.differences) > 0 && o.differences[0].Kind != judge.Note {
		o.doubt = t.guessedReply(r.History, o.differences[0])
	}
	return o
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
			read.Call.Recalled || t.Answers[labelOf(read)] != "" {
			continue
		}
		isUsual := t.clean().Any(func(op *history.Operation) bool { return op.To == read.To && labelOf(op) == labelOf(read) })
		if !isUsual || d.Call != nil && d.Call.To == read.To && isAbout(read, d.Call) {
			return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
				"reply, add --answer '%[2]s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
				"and ${count} is how often it was done", read.Server, labelOf(read))
		}
	}
	return ""
}
