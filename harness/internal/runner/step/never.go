package step

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file implements the key `never` of a check or an invariant: a query over the run that must return no rows.

// planNever validates the two queries of a property.
func planNever(p *scenario.Plan, never, of yaml.Text) {
	if of.Value == "" {
		p.Problemf(never.At, "a misspelt name would also return no rows: add `of`, with a table or a query that has "+
			"rows in some run, such as: of: select * from changes where name = 'orders'")
	}
	for _, text := range []yaml.Text{never, of} {
		query := property.Query(scenario.WithSampleCaptures(text.Value))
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

// queriedRun collects the history of the run, and those of its facts and changes that some queries read.
func queriedRun(ctx context.Context, fx *fixture.Fixture, fresh bool, queries ...property.Query) (property.Run, error) {
	run := property.Run{History: fx.History(), Faults: fx.Scenario().InjectedFaults(), Facts: map[string]check.Table{}}
	run.History.Start, run.History.Steps = fx.Time.Start, fx.Steps
	if fx.Scenario().IsRunOfSearch { // its user has written no breakpoint, and so expects no swap
		run.OwnNames = map[string]string{}
		for _, w := range fx.Workers() {
			run.OwnNames[w.Name] = w.OwnName
		}
	}
	for _, name := range yaml.Names(fx.System().Facts) {
		if !slices.ContainsFunc(queries, func(q property.Query) bool { return q.Mentions(name) }) {
			continue
		}
		table, err := fx.Fact(ctx, name, fresh)
		if err != nil {
			return property.Run{}, err
		}
		if fx.FactColumns == nil {
			fx.FactColumns = map[string][]string{}
		}
		fx.FactColumns[name] = table.Columns
		run.Facts[name] = withColumns(table, fx.Scenario().FactColumns[name])
	}
	if !slices.ContainsFunc(queries, property.Query.ReadsChanges) {
		return run, nil
	}
	for _, store := range fx.System().Stores() {
		effects, err := fx.Stores.Effects(ctx, store.Name)
		if err != nil {
			reason := fmt.Sprintf("the changes in %s are not known: %v", store.Name, err)
			return property.Run{}, fixture.Inconclusive{Reason: reason}
		}
		run.History.Effects = append(run.History.Effects, effects...)
	}
	return run, nil
}

// evaluateNever returns the rows that violate a property, and the line that reports them.
func evaluateNever(
	ctx context.Context, fx *fixture.Fixture, title string, never, of yaml.Text, fresh bool,
) (check.Table, check.Line, error) {
	violations, required := property.Query(never.Value), property.Query(of.Value)
	run, err := queriedRun(ctx, fx, fresh, violations, required)
	if err != nil {
		return check.Table{}, check.Line{}, err
	}
	limited, cancel := realtime.WithDeadline(ctx, fx.Scenario().StepTimeout())
	defer cancel()
	table, err := run.Violations(limited, violations)
	vacuous := ""
	if err == nil && len(table.Rows) == 0 {
		vacuous, err = whyVacuous(limited, fx, run, violations, required)
	}
	if err != nil {
		line := check.Line{Title: title, Expected: "no rows", Actual: "unknown", Why: err.Error()}
		if limited.Err() != nil {
			line.Why, line.IsFinal = "the query did not end within the scenario's deadline: does it recurse over a cycle?", true
		}
		return table, line, nil
	}
	for _, row := range table.Rows { // the listing shortens long values, after which a secret is not recognized
		for i, value := range row {
			if text, isText := value.(string); isText {
				row[i] = fx.Scenario().Secrets().Redact(text)
			}
		}
	}
	line := check.CompareViolations(title, table)
	line.Vacuous, line.IsOfResponses = vacuous, len(table.Rows) > 0 && run.FailsInResponses(limited, violations)
	return table, line, nil
}

// withColumns returns a table with NULL in those of some columns that it lacks. After a fault, a hash may lack a field, and
// SQLite would take its name for a column of the enclosing query.
func withColumns(table check.Table, columns []string) check.Table {
	missing := items.Without(columns, func(name string) bool { return slices.Contains(table.Columns, name) })
	table.Columns, table.Rows = slices.Concat(table.Columns, missing), slices.Clone(table.Rows)
	for i, row := range table.Rows {
		table.Rows[i] = slices.Concat(row, make([]any, len(missing)))
	}
	return table
}

// whyVacuous says why a query without rows proves nothing in this run, or returns "". That is an error, unless a fault
// may have prevented the work, or other runs of a search may show more.
func whyVacuous(ctx context.Context, fx *fixture.Fixture, run property.Run, never, of property.Query) (string, error) {
	hasFault := fx.Scenario().Injects() || fx.IsProbed
	applies, err := run.HasRows(ctx, of)
	switch {
	case err != nil && !hasFault:
		return "", fmt.Errorf("of: %w", err)
	case applies && hasFault:
		return "", nil
	case applies:
		return "", run.ValidateValues(never)
	}
	why := fmt.Sprintf("`%s` has no rows", strings.TrimSpace(string(of)))
	if hasFault || fx.Scenario().IsRunOfSearch {
		return why, nil
	}
	return "", errors.New(why + ", so the check proves nothing")
}
