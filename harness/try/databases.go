package try

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/store"
)

// This file finds out which databases the programs use, and into which of them a job goes.

// mainDatabase is the first database. It begins as a guess, which gives way to another kind if nobody uses it.
const mainDatabase = "main"

// addStore adds a store of a kind that a run has called.
func (s *system) addStore(call run.RefusedConnection) {
	kind := call.Store.Name
	database, place := scenario.Database{Server: scenario.ServerOf(kind)}, scenario.Place{Database: call.Database}
	switch {
	case !scenario.IsDatabase(kind):
		s.described.AddStore(kind)
	case !s.described.Stores().Have(kind):
		s.addDatabase(strings.ToLower(kind), database)
	case call.Database != "" && !slices.ContainsFunc(s.described.Stores(), func(each scenario.Store) bool {
		return slices.Contains(each.Places, place)
	}):
		s.isMainUsed, database.Places = true, scenario.Places{place}
		s.addDatabase(call.Database, database)
	}
}

// addDatabase adds a database. If it has a server, the setup runs for it too.
func (s *system) addDatabase(name string, database scenario.Database) {
	main, _ := s.described.Databases.Get(mainDatabase)
	if !s.isMainUsed && !s.hasLearnt {
		name, s.isMainUsed = mainDatabase, true
	} else {
		name = s.nameFor(scenario.Place{Host: nameFrom(name, "_")})
	}
	if name == mainDatabase || database.File == "" {
		database.Setup = main.Setup
	}
	s.described.Databases.Set(name, database)
}

// noteUse notes whether a run shows that the main database is the right one: it has tables, or gets queries.
func (s *system) noteUse(r *observation) {
	s.isMainUsed = s.isMainUsed || r.hasTables ||
		r.History.Any(func(op *history.Operation) bool { return op.To == mainDatabase })
}

// hasTables reports whether the setup has made tables in the main database. After an error, it may have.
func hasTables(ctx context.Context, fx *run.Fixture) bool {
	tables, err := fx.Stores.Get(text(mainDatabase)).(store.Sampler).Tables(ctx)
	return err != nil || len(tables) > 0
}

// addFiles adds the embedded databases that a run has opened. One with a random name is temporary, and no later run
// would have it. So a file counts when a second run has it too. addFiles reports whether that is in doubt for one.
func (s *system) addFiles(r *observation) (inDoubt bool, _ error) {
	err := s.change(func() error {
		for _, file := range r.files {
			path, err := relativeTo(s.folder.path, file.Path)
			if inProject, _ := relativeTo(".", file.Path); !filepath.IsLocal(inProject) {
				path = file.Path
			}
			switch {
			case err != nil:
				return err
			case slices.ContainsFunc(s.described.Stores(), func(each scenario.Store) bool { return each.File == path }):
			case file.BySetup || slices.Contains(s.filesSeen, path):
				name, _, _ := strings.Cut(strings.TrimLeft(filepath.Base(path), "."), ".")
				s.addDatabase(name, scenario.Database{Server: scenario.ServerOf(file.Kind.Name), File: path})
			default:
				s.filesSeen, inDoubt = append(s.filesSeen, path), true
			}
		}
		return nil
	})
	return inDoubt, err
}

// findDatabase returns the first database that takes the SQL of a job, or else the first of all. It changes none.
func (j job) findDatabase(ctx context.Context, fx *run.Fixture) string {
	names := fx.System().Databases.Names()
	for i := 0; i < len(names) && len(names) > 1; i++ {
		trying := &step.SQL{Database: text(names[i]), Session: "trying", Run: "begin; " + j.sql[0] + "; rollback"}
		if _, err := trying.Do(ctx, fx); err == nil {
			return names[i]
		}
	}
	return names[0]
}

// tablesOfFiles returns the tables of the embedded databases. Which of them the workers poll can't be seen.
func tablesOfFiles(ctx context.Context, fx *run.Fixture) (tables []poll, err error) {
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

// findPolled returns the jobs for those tables of embedded databases in which the workers look for work. It finds them by
// an experiment: each table gets a row, and the workers change or remove some.
func (t learner) findPolled(ctx context.Context, jobs []job) ([]job, error) {
	t.Stage("running with a row in each table")
	var added cut
	fill := probe(func(ctx context.Context, fx *run.Fixture) error {
		for _, each := range jobs {
			// An earlier row may have brought the rows that this one refers to.
			row, err := fx.Stores.Get(text(each.database)).(store.Sampler).Sample(ctx, each.guessed, 1)
			if err == nil && row != "" {
				_, err = (&step.SQL{Database: text(each.database), Run: row}).Do(ctx, fx)
			}
			if err != nil && !errors.As(err, new(run.Inconclusive)) { // a table may refuse what is made up
				return err
			}
		}
		return nil
	})
	r, err := t.runValue(ctx, func(s *script) {
		s.steps = append(s.steps, fill.step(), added.probe())
		s.open()
	}, func(s *scenario.Scenario) { s.DiscoveryOnly = true })
	if err != nil {
		return nil, err
	}
	before, after := added.split(r.History)
	jobs = slices.DeleteFunc(slices.Clone(jobs), func(j job) bool {
		return !slices.ContainsFunc(after.Effects, func(e history.Effect) bool {
			return e.Place == j.database && e.Object == j.guessed &&
				slices.ContainsFunc(before.Effects, func(row history.Effect) bool {
					return row.Place == e.Place && row.Object == e.Object && row.ID == e.ID
				})
		})
	})
	// A job that needs other rows comes first: the workers may change those for its sake, as they do an account.
	slices.SortStableFunc(jobs, func(a, b job) int { return strings.Count(b.sql[0], "; ") - strings.Count(a.sql[0], "; ") })
	return jobs[:min(len(jobs), maxGuesses)], nil
}

// askForRow asks for a job if the workers may poll an embedded database.
func askForRow(jobs []job) error {
	var tables []string
	for _, each := range jobs {
		tables = append(tables, each.guessed)
	}
	return needsInputf("lostreply can't see the queries to a database without a server, and your worker has taken no row "+
		"that it made up. Say how to add a job to one of the tables (%s):\n  --job \"insert into …\"",
		history.Truncate(strings.Join(tables, ", "), maxTableList))
}

const maxTableList = 400

// unseen says what is not tested because a run has embedded databases.
func (t learner) unseen(clean *observation) (lines []string) {
	for _, each := range t.system.loaded().Stores() {
		if clean.History.Any(func(op *history.Operation) bool { return op.Observed && op.To == each.Name }) {
			lines = append(lines, fmt.Sprintf("faults at the writes to %s, as they don't pass through lostreply",
				filepath.Base(t.system.loaded().FileOf(each))))
		}
	}
	for _, file := range clean.files {
		if t.Scenario != nil { // otherwise it is temporary: see addFiles
			lines = append(lines, fmt.Sprintf("the rows in %s (add it to databases in system.yaml)", file.Path))
		}
	}
	return lines
}

// inDoubleQuotes returns SQL as an argument for a shell.
func inDoubleQuotes(sql string) string {
	return `"` + strings.NewReplacer(`"`, `\"`, "`", "\\`", "$", `\$`).Replace(sql) + `"`
}
