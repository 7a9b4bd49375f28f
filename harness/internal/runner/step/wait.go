package step

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Wait is the step that waits until workers exit, print a line or become quiescent, or until a request gets its
// response.
type Wait struct {
	At     yaml.Position  `key:"-"`
	Worker scenario.Names `key:"worker" doc:"The worker, or several. With rest, the default is all."`
	Reply  yaml.Text      `key:"reply" doc:"Wait for the reply to this named send."`
	Line   string         `key:"line" doc:"Wait until the worker prints this text. With a nonzero exit, also wait until it exits."`
	Exit   ExitStatuses   `key:"exit" doc:"The expected exit status, or a list of those allowed. Default: 0."`
	Rest   bool           `key:"rest" doc:"Wait until the run is quiescent: nothing is pending, or there was no new effect for the quiet period."`
	Quiet  time.Duration  `key:"quiet" min:"1" doc:"With rest: the quiet period. Default: the scenario's."`

	// FinalChecks are the steps for which a search waits here: see AwaitDeadlines.
	FinalChecks []scenario.Step `key:"-"`

	send  *Send
	grace time.Duration
}

// Traits returns the step's properties.
func (*Wait) Traits() scenario.Traits {
	return scenario.Passive | scenario.AwaitsWorker | scenario.NeedsProgress | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Wait) Doc() string {
	return "Wait until a worker exits, prints a line or is quiescent, or for a response."
}

// extraTime returns the grace period of a terminated worker. The step must wait that long to see whether the worker
// ended by itself or was killed.
func (s *Wait) extraTime() time.Duration { return s.grace }

func (s *Wait) hasOwnDeadline() bool { return s.Rest }

// WaitsForEnd reports whether the step waits until the workers end.
func (s *Wait) WaitsForEnd() bool {
	return (s.Line == "" || s.Exit.AllowsError()) && !s.Rest
}

// Plan checks that what the step waits for can still come.
func (s *Wait) Plan(p *scenario.Plan) {
	switch {
	case s.Reply.Value != "" && len(s.Worker) > 0:
		p.Problemf(s.At, "worker and reply can't be combined: keep one")
	case s.Reply.Value == "" && len(s.Worker) == 0 && !s.Rest && p.Decoded:
		p.Problemf(s.At, "say what to wait for: worker, reply or rest")
	case s.Quiet > 0 && !s.Rest:
		p.Problemf(s.At, "quiet is for rest: add rest: true")
	}
	if s.Reply.Value != "" {
		if s.Line != "" || s.Rest || s.Exit.AllowsError() {
			p.Problemf(s.At, "line, rest and exit are for workers: leave them out")
		}
		s.send = awaitedRequest(p, s.Reply)
		return
	}
	if s.Rest && (s.Line != "" || s.Exit.AllowsError()) {
		p.Problemf(s.At, "rest can't be combined with line or exit: leave them out")
	}
	s.Exit.plan(p, s.At, s.Worker)
	for _, name := range s.Worker {
		p.MustNotBeScheduled(name)
		worker := p.RunnableWorker(name)
		if worker == nil {
			continue
		}
		worker.Alive = !s.WaitsForEnd()
		s.grace = max(s.grace, worker.Grace)
		if s.Line != "" {
			worker.Printed = append(worker.Printed, s.Line)
		}
	}
	if s.Line != "" {
		p.ExpectOutput(s.Worker)
	}
}

// Do waits for the response, for quiescence, or for each worker in turn.
func (s *Wait) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.send != nil {
		sent := fx.SentRequest(s.Reply.Value)
		if sent == nil {
			return nil, fixture.Inconclusive{Reason: "the request " + s.Reply.Value + " was not sent"}
		}
		return s.send.checkReply(ctx, fx, sent)
	}
	if s.Rest {
		return s.rest(ctx, fx)
	}
	var entries []report.Entry
	for _, name := range s.Worker {
		worker, err := fx.Worker(name.Value)
		if err != nil {
			return entries, err
		}
		if s.WaitsForEnd() {
			var failures []report.Entry
			failures, err = checkExit(ctx, fx, worker, s.Exit, s.At)
			entries = append(entries, failures...)
		}
		if err == nil && s.Line != "" {
			err = awaitLine(ctx, fx, worker, s.Line)
		}
		if err != nil {
			return entries, err
		}
	}
	return entries, nil
}

// rest waits until all the workers have nothing more to do. A worker that ends with an error meanwhile is a failure.
func (s *Wait) rest(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	workers, err := workersNamed(fx, s.Worker)
	if err != nil {
		return nil, err
	}
	if len(workers) == 0 {
		workers = slices.DeleteFunc(fx.Workers(), (*fixture.Worker).HasEnded)
	}
	AwaitDeadlines(ctx, fx, s.FinalChecks)
	err = fx.AwaitQuiescence(ctx, workers, s.Quiet)
	var entries []report.Entry
	for _, worker := range workers {
		if worker.HasEnded() && !worker.MayFail() && !worker.IsClient() { // a client may be refused
			if line := compareEnding(worker, check.Ending{}); line.Verdict != check.Pass {
				entries = append(entries, checkEntry(line, s.At, worker.LastLines()))
				worker.ExitReported = true
			}
		}
	}
	return entries, err
}

// awaitLine waits until a worker prints a text. If the worker is restarted after an injected fault, a later start may
// print it.
func awaitLine(ctx context.Context, fx *fixture.Fixture, worker *fixture.Worker, text string) error {
	for {
		err := worker.AwaitLine(ctx, text)
		if err == nil {
			return nil
		}
		next, restartErr := fx.Supervisor.AwaitRestart(ctx, worker.Name)
		if restartErr != nil || next == worker {
			return fixture.Inconclusive{Reason: fmt.Sprintf("worker %s did not print %q: %v", worker.Name, text, err)}
		}
		worker = next
	}
}

// checkExit waits for a worker's end, and returns an entry if the exit status is not the expected one. If the worker is
// restarted after an injected fault, it waits for the last start.
func checkExit(
	ctx context.Context, fx *fixture.Fixture, worker *fixture.Worker, allowed ExitStatuses, at yaml.Position,
) ([]report.Entry, error) {
	for previous := (*fixture.Worker)(nil); worker != previous; {
		previous = worker
		expectExit(worker, allowed)
		err := awaitExit(ctx, fx, worker)
		if err == nil && fx.Supervisor.HasBegun() {
			worker, err = fx.Supervisor.AwaitRestart(ctx, worker.Name)
		}
		if err != nil {
			return nil, err
		}
	}
	line := compareEnding(worker, check.Ending{Exit: allowed.orZero()[0]})
	if line.Verdict == check.Pass || slices.Contains(worker.Allowed, worker.Ending().String()) {
		return nil, nil
	}
	return []report.Entry{checkEntry(line, at, worker.LastLines())}, nil
}

// expectExit tells the supervisor which endings of a worker are no failure.
func expectExit(worker *fixture.Worker, allowed ExitStatuses) {
	worker.Expected, worker.Allowed = check.Ending{Exit: allowed.orZero()[0]}.String(), nil
	for _, status := range allowed.orZero()[1:] {
		worker.Allowed = append(worker.Allowed, check.Ending{Exit: status}.String())
	}
}

// awaitExit waits until a worker ends, with any status.
func awaitExit(ctx context.Context, fx *fixture.Fixture, worker *fixture.Worker) error {
	if err := fx.AwaitExit(ctx, worker); err != nil {
		reason := fmt.Sprintf("worker %s did not end: %v", worker.Name, err)
		if left := worker.Leftovers(); len(left) > 0 {
			reason += "; its first process did, but its children are still running: " +
				strings.Join(left, " | ")
		}
		if worker.OnlyRequestsRemain() {
			reason += "; its processes did, but its requests have not finished"
		}
		return fixture.Inconclusive{Reason: reason, Hints: worker.LastActivity()}
	}
	return nil
}

// compareEnding compares how a worker ended with what is wanted. A wrapper such as npm can end by a signal while the
// program that it started continues, so the line then explains that.
func compareEnding(worker *fixture.Worker, wanted check.Ending) check.Line {
	line := check.CompareEnding(worker.Name, wanted, ending(worker))
	if line.Verdict == check.Pass || !worker.HasEnded() {
		return line
	}
	if ended := worker.Ending(); ended.Wrapper && ended.Signal != "" && ended.Signal != "KILL" {
		line.Why = fmt.Sprintf("the signal ended %s itself. To see how its child program ended, start that program "+
			"directly in command", worker.Command[0])
	}
	return line
}

// ending returns how a worker ended, or nil while it runs.
func ending(worker *fixture.Worker) *check.Ending {
	if !worker.HasEnded() {
		return nil
	}
	ended := worker.Ending()
	return &check.Ending{Exit: ended.Exit, Signal: ended.Signal}
}
