package step

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Run runs a program until it ends. It fails if the exit status is not in Exit, or a string of Prints is missing. Under
// `expect`, that program is a check.
type Run struct {
	At      yaml.Position        `key:"-"`
	Program yaml.Text            `key:"program,required" doc:"A program of the system."`
	As      scenario.Names       `key:"as" doc:"The worker's name, or several. Default: the program's name."`
	Args    yaml.Map[yaml.Value] `key:"args" doc:"Arguments of the program."`
	Prints  scenario.Strings     `key:"prints" doc:"Substrings that the program must print."`
	Exit    ExitStatuses         `key:"exit" doc:"The expected exit status, or a list of those allowed. Default: 0."`
	Client

	isCheck bool // it stands under `expect`
}

// Traits returns the step's properties.
func (*Run) Traits() scenario.Traits {
	return scenario.NeedsProgress | scenario.GivesWork | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Run) Doc() string {
	return "Run a program until it exits. Under expect, it is a check: a search runs it at the horizon, while the workers still run."
}

// hasProgram reports whether one of the steps is a Run.
func hasProgram(steps []scenario.Step) bool {
	return slices.ContainsFunc(steps, func(s scenario.Step) bool { return s.Kind == "run" })
}

// Plan marks the workers as ended.
func (s *Run) Plan(p *scenario.Plan) {
	p.MarkStarted(s.At, s.Program, s.As, s.Args, false)
	workers := s.As.Or(s.Program)
	s.Exit.plan(p, s.At, workers)
	s.plan(p)
	if len(s.Prints) > 0 {
		p.ExpectOutput(workers)
		p.CountCheck(true)
	}
	s.isCheck = slices.ContainsFunc(p.Scenario.Expect, func(each scenario.Step) bool { return each.Action == s })
	if s.isCheck {
		p.CountCheck(false)
	}
}

// Do runs the program, once for each worker.
func (s *Run) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.isCheck { // a second attempt would hide its failure
		s.Retry = new(false)
	}
	s.configure(fx, s.As.Or(s.Program))
	started, err := fx.Launch(ctx, s.Program.Value, s.As.Or(s.Program).Values(), s.Args, false)
	if err != nil {
		return nil, err
	}
	for _, worker := range started { // each may end while the step waits for another
		expectExit(worker, s.Exit)
	}
	var entries []report.Entry
	for _, worker := range started {
		failures, err := checkExit(ctx, fx, worker, s.Exit, s.At)
		if err != nil {
			return entries, err
		}
		if s.isCheck {
			failures = []report.Entry{checkEntry(verdictOf(worker, len(failures) == 0), s.At, worker.LastLines())}
		}
		entries = append(entries, failures...)
		for _, text := range s.Prints {
			entries = append(entries, checkEntry(checkPrinted(worker, text), s.At, worker.LastLines()))
		}
	}
	return entries, nil
}

// directories matches the directories of the paths in a text, which differ between machines.
var directories = regexp.MustCompile(`\B/[^\s"']+/`)

// verdictOf returns the line of a program that is a check. Its value includes the end of its output, or one known failure would
// cover all its assertions. It leaves out the frames of a stack trace, whose numbers change with every edit.
func verdictOf(worker *fixture.Worker, hasPassed bool) check.Line {
	line := check.Line{Verdict: check.Pass, Title: worker.Name, Expected: worker.Expected, Actual: worker.Ending().String()}
	if !hasPassed {
		line.Verdict = check.Fail
		output := strings.Join(items.Without(worker.Describe(false).LastLines, process.IsStackFrame), "; ")
		line.Value = line.Actual + ": " + directories.ReplaceAllString(output, "")
	}
	return line
}
