package step

import (
	"context"
	"fmt"

	"lostreply/harness/check"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file implements the key `never` of a check or an invariant: a query over the run that must return no rows.

// planNever validates the two queries of a property.
func planNever(p *scenario.Plan, never, of yaml.Text) {
	if of.Value == "" {
		p.Problemf(never.At, "a misspelt name would also return no rows: add `of`, with a table or a query that has "+
			"rows in the run without a fault, such as: of: select * from changes where name = 'orders'")
	}
	for _, text := range []yaml.Text{never, of} {
		query := property.Query(text.Value)
		if text.Value == "" {
			continue
		}
		if err := query.Validate(p.System); err != nil {
			p.Problemf(text.At, "%v", err)
		}
		if query.ReadsChanges() {
			p.NeedsEffects()
		}
	}
}

// evaluateNever returns the rows that violate a property, and the line that reports them.
func evaluateNever(
	ctx context.Context, fx *fixture.Fixture, title string, never, of yaml.Text, fresh bool,
) (check.Table, check.Line, error) {
	run := property.Run{History: fx.History(), Fault: fx.Scenario().Fault, Facts: map[string]check.Table{}}
	run.History.Start = fx.Time.Start
	violations, required := property.Query(never.Value), property.Query(of.Value)
	for _, name := range yaml.Names(fx.System().Facts) {
		if violations.Mentions(name) || required.Mentions(name) {
			table, err := fx.Fact(ctx, name, fresh)
			if err != nil {
				return check.Table{}, check.Line{}, err
			}
			run.Facts[name] = table
		}
	}
	if violations.ReadsChanges() || required.ReadsChanges() {
		for _, store := range fx.System().Stores() {
			effects, err := fx.Stores.Effects(ctx, store.Name)
			if err != nil {
				reason := fmt.Sprintf("the changes in %s are not known: %v", store.Name, err)
				return check.Table{}, check.Line{}, fixture.Inconclusive{Reason: reason}
			}
			run.History.Effects = append(run.History.Effects, effects...)
		}
	}
	if fx.Scenario().Fault.Kind != "" { // a fault may rightly prevent the work
		required = ""
	}
	table, err := run.Violations(ctx, violations, required)
	if err != nil {
		return table, check.Line{Title: title, Expected: "no rows", Actual: "unknown", Why: err.Error()}, nil
	}
	for _, row := range table.Rows { // the listing shortens long values, after which a secret is not recognized
		for i, value := range row {
			if text, isText := value.(string); isText {
				row[i] = fx.Scenario().Secrets().Redact(text)
			}
		}
	}
	return table, check.CompareViolations(title, table), nil
}
