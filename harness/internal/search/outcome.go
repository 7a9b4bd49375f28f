package search

import (
	"cmp"
	"errors"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
)

// This file gives each run its outcome, and is the only one that does. trial.go decides which run of a fault counts.
// docs/DESIGN.md lists every way in which a run that did not pass can end in status 0.

// judge returns the outcome of a run, given its entries and what its history shows about its fault. Only the checks
// from the index firstCheck on can fail it.
func (s *State) judge(entries []report.Entry, firstCheck int, review plan.Review) Judgment {
	run, problems := s.collect(entries, firstCheck)
	isOfResponses := func(f Failure) bool { return f.Entry.Line.IsOfResponses }
	shorterHold := review.ShorterHold
	if slices.ContainsFunc(run.Failures, isOfResponses) {
		shorterHold = cmp.Or(shorterHold, review.LeastHold)
	}
	if shorterHold > 0 && review.HasFailedRequest { // the run with the shorter hold judges the responses
		run.Failures = items.Without(run.Failures, isOfResponses)
	}
	trouble := items.Without(problems, func(e report.Entry) bool { return errors.Is(e.Err, runner.ErrNotInjected) })
	switch {
	case len(trouble) > 0: // for example, a call without a fake is refused, which may have caused every failure
		return Judgment{Outcome: report.FaultInconclusive, Problem: trouble[0]}
	case len(problems) > 0:
		run = notInjected(problems[0], review)
	case s.failsThroughFault(run):
		run.Outcome = report.FaultFailed
	case shorterHold > 0:
		run = without(report.FaultNotInjected, "a side times out, however short the hold is")
	case review.Impossible != "":
		return without(report.FaultImpossible, review.Impossible)
	case review.Missed != "":
		return without(report.FaultNotInjected, review.Missed)
	case len(run.Failures) > 0:
		run.Outcome = report.FaultFailed
	default:
		run.Outcome = report.FaultPassed
	}
	run.ShorterHold = shorterHold
	return run
}

// collect returns what the checks of a run say, without an outcome, and the entries that keep it from having a verdict.
func (s *State) collect(entries []report.Entry, firstCheck int) (run Judgment, problems []report.Entry) {
	ids := s.lineIDs(entries)
	for i, id := range ids {
		entry := entries[i]
		if name := entry.Line.Outcome; name != "" && isPassed(entry) && !slices.Contains(run.Alternatives, name) {
			run.Alternatives = append(run.Alternatives, name)
		}
		switch {
		case isPassed(entry) && entry.Line.Vacuous != "":
			run.Vacuous = append(run.Vacuous, Vacuity{id, entry.Line.Vacuous})
		case isPassed(entry):
		case entry.Kind == report.Check && entry.Line.Verdict == check.Fail && id.Check >= firstCheck:
			value := known.ValueOf(entry.Line.Value, entry.Line.HasViolations, s.Start, s.Header.Day)
			run.Failures = append(run.Failures, Failure{Line: id, Check: s.nameOf(id, ids), Value: value, Entry: entry})
		case entry.Kind == report.Check, entry.Kind == report.Inconclusive:
			problems = append(problems, entry)
		}
	}
	return run, problems
}

// notInjected returns the outcome of a run in which a step of the fault could not be executed.
func notInjected(problem report.Entry, review plan.Review) Judgment {
	switch {
	case errors.Is(problem.Err, step.ErrNoSuchMessages), errors.Is(problem.Err, step.ErrNoConnections),
		errors.Is(problem.Err, step.ErrNoKeys):
		return Judgment{Outcome: report.FaultImpossible, Problem: problem}
	case review.Unreachable != "":
		return without(report.FaultImpossible, review.Unreachable)
	}
	return Judgment{Outcome: report.FaultNotInjected, Problem: problem}
}

// without returns the outcome of a fault that has had no effect.
func without(outcome report.FaultOutcome, why string) Judgment {
	return Judgment{Outcome: outcome, Problem: report.Entry{Kind: report.Note, Text: why}}
}

// outcomeOf judges the result of a run, which still has its secrets.
func (x *search) outcomeOf(result report.Result, firstCheck int, review plan.Review) Judgment {
	if result.Skipped != "" {
		return without(report.FaultNotInjected, result.Skipped)
	}
	return x.state.judge(x.concealed(result.Entries), firstCheck, review)
}
