// Package step implements the steps of the scenario language. Each step has its own file, such as kill.go, with its
// YAML keys, validation, behaviour and reference documentation.
//
// Read step.go first, and then continue.go, a short step. fault.go has the keys that several steps share. To add a
// step, write its file and add a line to All.
package step

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Step is implemented by each kind of step: a struct whose fields are its YAML keys.
type Step interface {
	// Traits returns the properties by which the runner, searches and reports treat the step.
	Traits() scenario.Traits
	// Plan reports the step's errors before anything runs. It also tells the plan what the step needs.
	Plan(p *scenario.Plan)
	// Do runs the step, and returns what it adds to the report. If the system fails a check, Do returns an entry, not
	// an error. If the step proves nothing, the error is fixture.Inconclusive. Any other error is a problem of
	// lostreply. The context ends with the step's deadline.
	Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error)
}

// Optional interfaces through which a step describes itself in the history.
type (
	// WithStoryText is a step that provides details for reports, such as its SQL: see history.Step.Text.
	WithStoryText interface{ StoryText() string }
	// WithWorker is a step that does something to one worker.
	WithWorker interface{ TargetWorker() string }
	// WithHeldEvent is a step that can apply to a held event. Held returns nil if the step applies to none, as when it
	// cuts an unused connection.
	WithHeldEvent interface{ Held() *scenario.Breakpoint }
)

// All returns the kinds of steps that a scenario file may have, sorted by name. The others in this package are only made by a
// search, so they have no keys and no Doc.
func All() []yaml.Kind {
	all := slices.Concat(ForWorkloads(), ForFaults())
	slices.SortFunc(all, func(a, b yaml.Kind) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// ForWorkloads returns the steps that give the programs work and check it, in the order of the reference. A search needs no
// others.
func ForWorkloads() []yaml.Kind {
	return []yaml.Kind{
		kind[Start]("start"),
		kind[Submit]("submit"),
		kind[Send]("send"),
		kind[Run]("run"),
		kind[SQL]("sql"),
		kind[Stripe](history.StripeStep),
		kind[Concurrently]("concurrently"),
		kind[Advance]("advance"),
		kind[Wait]("wait"),
		kind[Await]("await"),
		kind[Mark](history.MarkStep),
		kind[Capture]("capture"),
		kind[Check]("check"),
		kind[Any]("any"),
		kind[Note]("note"),
	}
}

// ForFaults returns the steps with which a user places a fault by hand.
func ForFaults() []yaml.Kind {
	return []yaml.Kind{
		kind[Blackhole]("blackhole"),
		kind[Breakpoint]("breakpoint"),
		kind[Broker]("broker"),
		kind[Continue]("continue"),
		kind[Database]("database"),
		kind[Decline]("decline"),
		kind[Delay]("delay"),
		kind[Evict]("evict"),
		kind[Fail]("fail"),
		kind[Kill]("kill"),
		kind[Lag]("lag"),
		kind[Outage]("outage"),
		kind[Refuse]("refuse"),
		kind[Release]("release"),
		kind[Resend]("resend"),
		kind[Schedule]("schedule"),
		kind[Settle]("settle"),
		kind[Sever]("sever"),
		kind[Signal]("signal"),
		kind[Stop]("stop"),
		kind[Takeover]("takeover"),
		kind[Terminate]("terminate"),
		kind[Webhooks]("webhooks"),
	}
}

func kind[T any, S interface {
	*T
	Step
	// Doc returns the step's description for the language reference.
	Doc() string
}](name string) yaml.Kind {
	return yaml.Kind{Name: name, Doc: S(new(T)).Doc(), New: func() any { return S(new(T)) }}
}

// withExtraTime is a step that may take longer than the scenario's deadline.
type withExtraTime interface{ extraTime() time.Duration }

// withOwnDeadline is a step that may advance the clock a long way. The deadline then limits only how long the clock may
// stall.
type withOwnDeadline interface{ hasOwnDeadline() bool }

// Do runs one step of a scenario within its deadline. See Step for the errors.
func Do(ctx context.Context, fx *fixture.Fixture, step scenario.Step) ([]report.Entry, error) {
	limit := fx.Scenario().StepTimeout()
	if action, ok := step.Action.(withExtraTime); ok {
		limit += action.extraTime()
	}
	if action, ok := step.Action.(withOwnDeadline); !ok || !action.hasOwnDeadline() {
		var cancel context.CancelFunc
		ctx, cancel = fx.Time.WithDeadline(ctx, limit)
		defer cancel()
	}
	if step.Kind == skippedFault {
		return nil, skipFault(ctx, fx, step.Action)
	}
	switch step.Action.(type) {
	case *Check, *Any: // see evaluate
		return step.Action.(Step).Do(ctx, fx)
	}
	action, err := withCaptures(fx, step.Action)
	forgetCaptures(fx, step.Action)
	run, isRun := step.Action.(*Run)
	if err != nil && isRun && run.isCheck && fx.Supervisor.HasBegun() {
		return []report.Entry{checkEntry(withoutValue(fx, run.As.Or(run.Program)[0].Value, err), run.At, nil)}, nil
	}
	if err != nil {
		return nil, err
	}
	return action.(Step).Do(ctx, fx)
}

// fileAndLine returns a step's file and line, as reports show them.
func fileAndLine(position yaml.Position) string {
	return fmt.Sprintf("%s:%d", position.File, position.Line)
}

// checkEntry returns the report's entry for the result of a check. It shows the hints only if the check did not pass.
func checkEntry(line check.Line, at yaml.Position, hints []string) report.Entry {
	entry := report.Entry{Kind: report.Check, Line: line, At: fileAndLine(at)}
	if line.Verdict != check.Pass {
		entry.Context = hints
	}
	return entry
}
