package baseline

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file determines which database receives the job.

// findDatabase returns the first database that accepts the job's SQL in a rolled-back transaction. It defaults to the
// first database.
func findDatabase(ctx context.Context, j plan.Job, fx *fixture.Fixture) string {
	names := yaml.Names(fx.System().Databases)
	for i := 0; i < len(names) && len(names) > 1; i++ {
		trying := &step.SQL{Database: text(names[i]), Session: "trying", Run: "begin; " + j.SQL[0] + "; rollback"}
		if _, err := trying.Do(ctx, fx); err == nil {
			return names[i]
		}
	}
	return names[0]
}

// tablesOfFiles returns all tables of embedded databases, such as SQLite. Their queries bypass the proxy, so any of
// them may be polled.
func tablesOfFiles(ctx context.Context, fx *fixture.Fixture) (tables []poll, err error) {
	for _, each := range fx.System().Stores() {
		if each.Kind.Embedded {
			names, tablesErr := fx.Stores.Get(text(each.Name)).(store.Sampler).Tables(ctx)
			for _, name := range names {
				tables = append(tables, poll{store: each.Name, object: name, empty: true})
			}
			err = errors.Join(err, tablesErr)
		}
	}
	return tables, err
}

// findPolled filters candidate jobs down to the embedded-database tables that the workers poll. It inserts a row into
// each table, and checks which rows the workers update or delete.
func (c *calibrator) findPolled(ctx context.Context, jobs []plan.Job) ([]plan.Job, error) {
	c.options.Stage("running with a row in each table")
	var added runs.Cut
	fill := runs.Probe(func(ctx context.Context, fx *fixture.Fixture) error {
		for _, each := range jobs {
			// Generate the row again, because an earlier insert may already have created the rows that it references.
			row, err := fx.Stores.Get(text(each.Database)).(store.Sampler).Sample(ctx, each.Guessed, 1)
			if err == nil && row != "" {
				_, err = (&step.SQL{Database: text(each.Database), Run: row}).Do(ctx, fx)
			}
			if err != nil && !errors.As(err, new(fixture.Inconclusive)) { // a table may reject the generated row
				return err
			}
		}
		return nil
	})
	r, err := c.run(ctx, func(s *plan.Script) {
		s.Steps = append(s.Steps, fill.Step(), added.Probe())
		s.Open()
	}, func(s *scenario.Scenario) { s.DiscoveryOnly = true })
	if err != nil {
		return nil, err
	}
	before, after := added.Split(r.History)
	isOfAddedRow := func(e history.Effect) bool {
		return slices.ContainsFunc(before.Effects, func(row history.Effect) bool {
			return row.Place == e.Place && row.Object == e.Object && row.ID == e.ID
		})
	}
	jobs = items.Filter(jobs, func(j plan.Job) bool {
		return slices.ContainsFunc(after.Effects, func(e history.Effect) bool {
			return e.Place == j.Database && e.Object == j.Guessed && isOfAddedRow(e)
		})
	})
	// Prefer jobs that insert more rows. A referenced row, such as an account, may have changed only as a side effect.
	slices.SortStableFunc(jobs, func(a, b plan.Job) int {
		return strings.Count(b.SQL[0], "; ") - strings.Count(a.SQL[0], "; ")
	})
	return jobs[:min(len(jobs), maxGuesses)], nil
}

// askForRow returns a NeedsInput error that asks for a --job, and lists the tables of the embedded databases.
func askForRow(jobs []plan.Job) error {
	var tables []string
	for _, each := range jobs {
		tables = append(tables, each.Guessed)
	}
	return project.NeedsInputf(
		"lostreply can't see the queries to an embedded database, and your worker processed none of the rows "+
			"that it generated. Say how to add a job to one of the tables (%s):\n  --job \"insert into …\"",
		history.Truncate(strings.Join(tables, ", "), maxTableList),
	)
}

const maxTableList = 400

// embeddedStoreGaps returns the "Not tested" entries for the embedded databases that the baseline run used.
func (c *calibrator) embeddedStoreGaps(baseline *runs.Observation) (lines []string) {
	for _, each := range c.system.Loaded().Stores() {
		writes := baseline.History.Where(func(op *history.Operation) bool { return op.Observed && op.To == each.Name })
		file := filepath.Base(c.system.Loaded().FileOf(each))
		if writes.Any((*history.Operation).BypassesBreakpoints) {
			lines = append(lines, "faults at the writes to "+file+", as lostreply did not see all their commits")
		} else if len(writes.Operations) > 0 {
			lines = append(lines, "races, errors and power loss at the commits to "+file+", which get only crashes")
		}
	}
	return lines
}

// inDoubleQuotes quotes SQL as a shell argument.
func inDoubleQuotes(sql string) string {
	return `"` + strings.NewReplacer(`"`, `\"`, "`", "\\`", "$", `\$`).Replace(sql) + `"`
}
