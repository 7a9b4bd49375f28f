package step

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Await waits until a comparison holds. If it never does, the scenario is inconclusive, and shows the last value.
type Await struct {
	At     yaml.Position `key:"-"`
	Within time.Duration `key:"within" doc:"The timeout. Default: 2h."`
	scenario.Subject
	scenario.Comparison
}

// Traits returns the step's properties.
func (*Await) Traits() scenario.Traits {
	return scenario.Passive | scenario.AwaitsWorker | scenario.NeedsProgress | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Await) Doc() string {
	return "Wait until a comparison holds. If it never does, the scenario is inconclusive."
}

// Plan checks the comparison.
func (s *Await) Plan(p *scenario.Plan) {
	p.ValidateComparison(s.At, &s.Subject, &s.Comparison)
}

func (s *Await) extraTime() time.Duration { return s.Within }

// Do compares repeatedly until the comparison holds.
func (s *Await) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	// Check.Within is set only so that the check reads the current state, not a snapshot: see Check.fresh.
	step := &Check{At: s.At, Within: fx.Scenario().StepTimeout(), Subject: s.Subject, Comparison: s.Comparison}
	var lines []check.Line
	err := fx.Time.Poll(ctx, s.Within, func(ctx context.Context) (bool, error) {
		// Look for ended workers before evaluate. Otherwise a worker could act and end between the two, unseen.
		endedErr := nothingCanChange(fx, s.Subject.Worker)
		latest, err := evaluate(ctx, fx, step)
		if err != nil {
			return false, err
		}
		lines = latest
		if allPass(lines) {
			return true, nil
		}
		return false, endedErr
	})
	if err == nil {
		return nil, nil
	}
	neverCame := errors.Is(err, timeline.ErrWaitExpired) || errors.Is(err, errAllEnded) ||
		errors.Is(err, errSubjectEnded)
	if !neverCame && ctx.Err() == nil {
		return nil, err
	}
	var hints []string
	for _, line := range lines {
		hints = append(hints, line.Statement())
		hints = append(hints, check.Explain(line)...)
	}
	hints = append(hints, linesOfRunning(fx)...)
	return nil, fixture.Inconclusive{Reason: fmt.Sprintf("await: %v", err), Hints: hints}
}

// These errors end a wait before its deadline, because nothing can change the result any more.
var (
	errAllEnded     = errors.New("every worker has ended, and the comparison does not hold")
	errSubjectEnded = errors.New("the awaited worker has ended, and the comparison does not hold")
)

// nothingCanChange returns an error if waiting is useless. Either the workers in `subjects` have ended, or all workers
// have ended and the databases' clock is frozen.
func nothingCanChange(fx *fixture.Fixture, subjects scenario.Names) error {
	if haveEnded(fx, subjects) {
		return errSubjectEnded
	}
	all := fx.Workers()
	runs := slices.ContainsFunc(all, func(w *fixture.Worker) bool { return !w.HasEnded() })
	if len(all) == 0 || runs || !fx.Scenario().ClockOf().IsFrozen() {
		return nil
	}
	return errAllEnded
}

// haveEnded reports whether all these workers have ended, so that their output is final. Without names, it is false.
func haveEnded(fx *fixture.Fixture, names scenario.Names) bool {
	for _, name := range names {
		if worker, err := fx.Worker(name.Value); err != nil || !worker.HasEnded() {
			return false
		}
	}
	return len(names) > 0
}

// linesOfRunning returns the last lines of the workers that still run.
func linesOfRunning(fx *fixture.Fixture) []string {
	var lines []string
	for _, worker := range fx.Workers() {
		if !worker.HasEnded() {
			lines = append(lines, worker.LastLines()...)
		}
	}
	return lines
}
