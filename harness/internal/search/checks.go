package search

import (
	"fmt"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file finds the checks of a scenario.

// positionsOfChecks returns the different lines in which the checks among some steps begin.
func positionsOfChecks(steps []scenario.Step) (all []string) {
	for _, c := range step.ChecksIn(steps) {
		if at := positionOf(c.At); !slices.Contains(all, at) {
			all = append(all, at)
		}
	}
	return all
}

// positionsOfPrograms returns the lines of the programs that check a scenario.
func positionsOfPrograms(s *scenario.Scenario) (all []string) {
	for _, each := range s.Expect {
		if run, isRun := each.Action.(*step.Run); isRun {
			all = append(all, positionOf(run.At))
		}
	}
	return all
}

// expectations returns the steps under `expect`, and the checks that they leave out: one for each invariant, and those
// of the responses in a race.
func (x *search) expectations() []scenario.Step {
	s := x.scenario
	expect := slices.Clone(s.Expect)
	for _, invariant := range s.System.Invariants.Entries {
		if !slices.ContainsFunc(s.Expect, func(each scenario.Step) bool { return isCheckOf(invariant.Name, each) }) {
			c := &step.Check{At: invariant.At, Invariants: yaml.Text{Value: invariant.Name}}
			expect = append(expect, scenario.Step{At: invariant.At, Kind: "check", Action: c})
		}
	}
	for _, c := range plan.WorkloadOf(s).ResponseChecks() {
		if !slices.ContainsFunc(step.ChecksIn(s.Expect), func(own *step.Check) bool { return own.Title == c.Title }) {
			expect = append(expect, scenario.Step{At: c.At, Kind: "check", Action: c})
		}
	}
	return expect
}

// isCheckOf reports whether a step checks the named invariant.
func isCheckOf(invariant string, s scenario.Step) bool {
	c, isCheck := s.Action.(*step.Check)
	return isCheck && (c.Invariants.Value == scenario.AllInvariants || c.Invariants.Value == invariant)
}

// isOfAny reports whether an entry is the line of one of the checks among the steps.
func isOfAny(entry report.Entry, steps []scenario.Step) bool {
	return slices.ContainsFunc(step.ChecksIn(steps), func(c *step.Check) bool { return entry.At == positionOf(c.At) })
}

// positionOf returns a position in the form of report.Entry.At.
func positionOf(at yaml.Position) string {
	return fmt.Sprintf("%s:%d", at.File, at.Line)
}

// withoutStatuses returns the sides of a race without their `status`, which also judges the runs of the kind race.
func withoutStatuses(sides []scenario.Step) (plain []scenario.Step) {
	for _, side := range sides {
		side = side.Clone()
		if send, isSend := side.Action.(*step.Send); isSend {
			send.Status = nil
		}
		plain = append(plain, side)
	}
	return plain
}

// linesWithChecks returns the line numbers of the steps that state an expectation.
func linesWithChecks(steps []scenario.Step) (lines []string) {
	for _, each := range steps {
		expects := false
		switch action := each.Action.(type) {
		case *step.Check, *step.Any:
			expects = true
		case *step.Run:
			expects = len(action.Prints) > 0 || action.Exit.AllowsError()
		case *step.Wait:
			expects = action.Exit.AllowsError()
		case *step.Send:
			expects = len(action.Replies)+len(action.Status) > 0
		case *step.Concurrently:
			lines = append(lines, linesWithChecks(withoutStatuses(action.Sides))...)
		}
		if expects {
			lines = append(lines, fmt.Sprint(each.At.Line))
		}
	}
	return slices.Compact(lines)
}
