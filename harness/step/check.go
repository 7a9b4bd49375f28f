package step

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Check compares a value with an expectation. It gives one `ok` or `FAIL` line, or one for each named column.
type Check struct {
	At      yaml.Position `key:"-"`
	Title   string        `key:"title" doc:"What the output calls it. Default: the subject's name."`
	As      string        `key:"as" doc:"A name for unchanged_since and changed_since."`
	Within  time.Duration `key:"within" doc:"Retry for this long, until it passes."`
	Of      yaml.Text     `key:"of" doc:"A fact that must have rows. Otherwise nothing was proved."`
	Exposes string        `key:"exposes" doc:"In a negative control: the damage that this check expects, such as a second charge."`
	scenario.Subject
	scenario.Comparison
}

// Doc is the step's line in the reference.
func (*Check) Doc() string {
	return "Compare a fact, a journal, a worker's exit or a file with what is expected."
}

func (s *Check) extraTime() time.Duration { return s.Within }

// Plan checks the comparison, and tells the plan that the scenario has a check.
func (s *Check) Plan(p *scenario.Plan) {
	p.CountCheck(s.Line != nil)
	if s.Exposes != "" {
		p.MarkExposed()
	}
	if s.Ended != nil && s.Ended.Exit != nil {
		p.ExpectExit(s.At, *s.Ended.Exit, s.Worker)
	}
	p.ValidateComparison(s.At, &s.Subject, &s.Comparison)
	s.lint(p)
	if s.Of.Value != "" {
		p.ValidateFact(s.Of)
	}
	if s.As != "" {
		p.NameCheck(s.At, s.As)
	}
	if s.UnchangedSince.Value != "" && s.Within > 0 {
		p.Problemf(s.At, "unchanged_since holds at once or never: leave within out")
	}
}

// Do compares once, or repeatedly until the comparison holds or Within has passed.
func (s *Check) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	compare := evaluate
	if s.Within > 0 {
		compare = evaluateWithRetry
	}
	lines, err := compare(ctx, fx, s)
	if err != nil {
		return nil, err
	}
	entries := make([]report.Entry, 0, len(lines))
	for _, line := range lines {
		entries = append(entries, checkEntry(line, s.At, lastLinesOf(fx, s.Worker)))
	}
	failed := slices.IndexFunc(lines, func(line check.Line) bool { return line.Verdict != check.Pass })
	if failed >= 0 && fx.ShowsFacts() {
		entries[failed].Facts = allFacts(ctx, fx, s.fresh())
	}
	return entries, nil
}

// fresh returns true if the check reads the database as it is now. The checks under `expect` share one snapshot, but a
// check that retries would never see a change there.
func (s *Check) fresh() bool { return s.Within > 0 }

// evaluateWithRetry evaluates until the check passes or its time runs out. If the time runs out during a read, the
// previous result counts.
func evaluateWithRetry(ctx context.Context, fx *run.Fixture, step *Check) (latest []check.Line, err error) {
	bounded, cancel := clock.WithDeadline(ctx, step.Within)
	defer cancel()
	_ = clock.Until(bounded, func(ctx context.Context) (bool, error) {
		// Look for ended workers before evaluate. Otherwise a worker could act and end between the two, unseen.
		lastAttempt := haveEnded(fx, step.Worker)
		lines, evalErr := evaluate(ctx, fx, step)
		if evalErr != nil && ctx.Err() != nil && latest != nil {
			return true, nil
		}
		latest, err = lines, evalErr
		return lastAttempt || err != nil || allPass(latest), nil
	})
	return latest, err
}

func allPass(lines []check.Line) bool {
	return !slices.ContainsFunc(lines, func(line check.Line) bool { return line.Verdict != check.Pass })
}

func lastLinesOf(fx *run.Fixture, names scenario.Names) []string {
	var lines []string
	for _, name := range names {
		if worker, err := fx.Worker(name.Value); err == nil {
			lines = append(lines, worker.LastLines()...)
		}
	}
	return lines
}

// evaluate reads the subject once, and compares it.
func evaluate(ctx context.Context, fx *run.Fixture, step *Check) ([]check.Line, error) {
	if len(step.Worker) > 0 {
		return evaluateWorkers(fx, step)
	}
	table, err := readSubject(ctx, fx, &step.Subject, step.fresh())
	if err != nil {
		return nil, err
	}
	if step.As != "" {
		fx.Remember(step.As, table)
	}
	comparison, err := comparisonOf(fx, step.Field, &step.Comparison)
	if err != nil {
		return nil, err
	}
	expectation := check.Expectation{Comparison: comparison, Title: step.Title, Exposes: step.Exposes}
	if step.Of.Value != "" {
		existing, err := fx.Fact(ctx, step.Of.Value, step.fresh())
		if err != nil {
			return nil, err
		}
		expectation.Requires = &check.RequiredRows{Name: step.Of.Value, Table: existing}
	}
	return check.Compare(subjectName(&step.Subject), table, expectation), nil
}

func subjectName(subject *scenario.Subject) string {
	switch {
	case subject.Fact.Value != "":
		return subject.Fact.Value
	case subject.Journal.Value != "":
		return subject.Journal.Value
	case subject.File.Value != "":
		return subject.File.Value
	default:
		return strings.Join(subject.Worker.Values(), ", ")
	}
}

// readSubject reads a fact, a journal or a file as a table.
func readSubject(ctx context.Context, fx *run.Fixture, subject *scenario.Subject, fresh bool) (check.Table, error) {
	switch {
	case subject.Fact.Value != "":
		return fx.Fact(ctx, subject.Fact.Value, fresh)
	case subject.Journal.Value != "":
		return fakes.Journal(fx.History().Calls(subject.Journal.Value)), nil
	default:
		table, err := fx.File(subject.File.Value)
		if errors.Is(err, fs.ErrNotExist) {
			table.Missing = "no worker wrote the file " + subject.File.Value // its name may be misspelt
			return table, nil
		}
		return table, err
	}
}
