package step

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Invariants evaluates all invariants of the system, each within the deadline of a step.
func Invariants(ctx context.Context, fx *fixture.Fixture) (results []history.Invariant) {
	for _, entry := range fx.System().Invariants.Entries {
		limited, cancel := fx.Time.WithDeadline(ctx, fx.Scenario().StepTimeout())
		result, _ := evaluateInvariant(limited, fx, entry, false)
		results = append(results, result)
		cancel()
	}
	return results
}

func (s *Check) planInvariants(p *scenario.Plan) {
	p.ValidateInvariants(s.Invariants)
	planNevers(p)
	if !reflect.DeepEqual(*s, Check{At: s.At, Within: s.Within, Invariants: s.Invariants, Known: s.Known}) {
		p.Problemf(s.At, "each invariant has its own name and comparison: leave out all other keys but within and known")
	}
}

// planNevers validates the invariants that are queries over the run.
func planNevers(p *scenario.Plan) {
	for _, entry := range p.System.Invariants.Entries {
		if entry.Value.Never.Value != "" {
			planNever(p, entry.Value.Never, entry.Value.Of)
		}
	}
}

// checkInvariants returns a line for each invariant that a check selects.
func checkInvariants(ctx context.Context, fx *fixture.Fixture, s *Check) (lines []check.Line) {
	for _, entry := range fx.System().Invariants.Entries {
		if s.Invariants.Value != scenario.AllInvariants && s.Invariants.Value != entry.Name {
			continue
		}
		line := check.Line{Verdict: check.Pass, Title: entry.Name, Expected: "holds", Actual: "holds"}
		switch result, detail := evaluateInvariant(ctx, fx, entry, s.fresh()); {
		case result.Problem != "":
			line.Verdict, line.Actual = check.Inconclusive, "unknown"
			line.Why = fileAndLine(entry.Value.At) + ": " + result.Problem
		case result.Violations > 0:
			line.Verdict, line.Actual, line.Difference = check.Fail, "violated", result.Rows
			line.Value, line.HasViolations = detail.Value, detail.HasViolations
			fx.Violated = append(fx.Violated, entry.Name)
		default:
			line.Vacuous = detail.Vacuous
		}
		lines = append(lines, line)
	}
	return lines
}

// evaluateInvariant also returns a line with the value of a violation, or with why there can be none.
func evaluateInvariant(
	ctx context.Context, fx *fixture.Fixture, entry yaml.Entry[scenario.Invariant], fresh bool,
) (_ history.Invariant, detail check.Line) {
	i := entry.Value
	result := history.Invariant{Name: entry.Name, Definition: fx.System().DefinitionOf(i)}
	result.Place, result.Identifiers = sourceOf(fx.System(), i)
	table, lines, err := compareInvariant(ctx, fx, i, fresh)
	if err != nil {
		result.Problem = cmp.Or(context.Cause(ctx), err).Error()
		return result, detail
	}
	var values []string
	for _, line := range lines {
		switch line.Verdict {
		case check.Inconclusive:
			result.Problem = cmp.Or(line.Why, line.Statement())
		case check.Fail:
			result.Violations = max(1, len(table.Rows))
			if i.HasComparison() {
				result.Rows = append(result.Rows, line.Statement())
				values = append(values, line.Value)
			}
		}
	}
	if result.Violations > 0 {
		result.Rows = append(result.Rows, table.Listing(maxRows)...)
	}
	result.Recovered = allPass(lines) && slices.Contains(fx.Violated, entry.Name)
	if len(values) > 0 {
		return result, check.Line{Value: strings.Join(values, "; ")}
	}
	detail = check.CompareViolations("", table)
	detail.Vacuous = lines[0].Vacuous
	return result, detail
}

func compareInvariant(
	ctx context.Context, fx *fixture.Fixture, i scenario.Invariant, fresh bool,
) (table check.Table, _ []check.Line, err error) {
	if i.Never.Value != "" {
		table, line, err := evaluateNever(ctx, fx, "result", i.Never, i.Of, fresh)
		return table, []check.Line{line}, err
	}
	if fact, isQuery := fx.System().FactOf(i); isQuery {
		table, err = fx.Stores.Query(ctx, fact, fresh)
	} else {
		table, err = readSubject(ctx, fx, &i.Subject, fresh)
	}
	if err != nil {
		return table, nil, err
	}
	step := &Check{Of: i.Of, Subject: i.Subject, Comparison: i.Expected()}
	step.Title = cmp.Or(subjectName(&i.Subject), "result")
	lines, err := compareTable(ctx, fx, step, table, fresh)
	return table, lines, err
}

// sourceOf returns the store or service that an invariant reads, and the lower-case words of its query or subject, such
// as table names.
func sourceOf(system *scenario.System, i scenario.Invariant) (place string, identifiers []string) {
	place, text, _ := strings.Cut(cmp.Or(i.Journal.Value, i.Effects.Value), ".")
	if fact, isQuery := system.FactOf(i); isQuery {
		store, query := system.QueryOf(fact)
		place, text = store, strings.Join(query, " ")
	}
	return place, history.NamesIn(strings.ToLower(cmp.Or(text, i.File.Value, i.Never.Value)))
}
