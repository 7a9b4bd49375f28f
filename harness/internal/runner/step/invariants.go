package step

import (
	"cmp"
	"context"
	"reflect"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

func (s *Check) planInvariants(p *scenario.Plan) {
	p.ValidateInvariants(s.Invariants)
	planNevers(p)
	if !reflect.DeepEqual(*s, Check{At: s.At, Within: s.Within, Invariants: s.Invariants}) {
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
		lines = append(lines, evaluateInvariant(ctx, fx, entry, s.fresh()))
	}
	return lines
}

func evaluateInvariant(
	ctx context.Context, fx *fixture.Fixture, entry yaml.Entry[scenario.Invariant], fresh bool,
) check.Line {
	i := entry.Value
	unknown := func(why string) check.Line {
		return check.Line{
			Verdict: check.Inconclusive, Title: entry.Name, Expected: "holds", Actual: "unknown",
			Why: fileAndLine(i.At) + ": " + why,
		}
	}
	table, lines, err := compareInvariant(ctx, fx, i, fresh)
	if err != nil {
		return unknown(cmp.Or(context.Cause(ctx), err).Error())
	}
	result := check.Line{Verdict: check.Pass, Title: entry.Name, Expected: "holds", Actual: "holds"}
	var values []string
	for _, line := range lines {
		switch line.Verdict {
		case check.Inconclusive:
			return unknown(cmp.Or(line.Why, line.Statement()))
		case check.Fail:
			result.Verdict, result.Actual = check.Fail, "violated"
			if i.HasComparison() {
				result.Difference, values = append(result.Difference, line.Statement()), append(values, line.Value)
			}
		}
	}
	if result.Verdict == check.Pass {
		result.Vacuous = lines[0].Vacuous
		return result
	}
	result.Difference = append(result.Difference, table.Listing(maxRows)...)
	if result.Value = strings.Join(values, "; "); len(values) == 0 {
		rows := check.CompareViolations("", table)
		result.Value, result.HasViolations = rows.Value, rows.HasViolations
	}
	return result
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
