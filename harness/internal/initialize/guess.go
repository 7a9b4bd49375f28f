package initialize

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
)

// This file infers a job if none is defined: a new row in a polled table, or else the work that the programs do when
// they start.

// guess is a possible job: a new row in a table.
type guess struct {
	database, table, noun string
	sql                   [2]string // as in draft.Job
}

// inferJob returns the first guess that the programs process, with its run.
func (s *session) inferJob(ctx context.Context, job draft.Job) (draft.Job, error) {
	idle, periodic := s.idle, s.idle.restart.Heartbeats()
	hasWork := idle.start.Any(func(op *history.Operation) bool { return isWork(op) && !periodic[op.Shape()] })
	polled, err := s.findPolled(ctx, idle.embeddedGuesses)
	if err != nil {
		return job, err
	}
	var problem, noRow error
	if len(polled) == 0 && len(idle.embeddedGuesses) > 0 {
		noRow = askForRow(idle.embeddedGuesses)
	}
	for _, each := range slices.Concat(polled, idle.guesses) {
		if idle.exits() && hasWork {
			s.notTested("new rows in table " + each.table + " (--job 'insert …' adds one)")
			break
		}
		if flag := libraryJob(each.table); flag != "" {
			const format = "your worker looks for work in %s. Give it something to do:\n  --job %s"
			return job, project.NeedsInputf(format, each.table, flag)
		}
		s.logf("your worker looks for work in table %s, so lostreply adds a row", each.table)
		guessed := job
		guessed.Database, guessed.Guessed, guessed.Noun, guessed.SQL = each.database, each.table, each.noun, each.sql
		guessed, err := s.findMode(ctx, guessed)
		if !errors.As(err, new(ignoredJob)) {
			return guessed, err
		}
		problem = cmp.Or(problem, err)
	}
	if idle.exits() {
		job.Noun, job.Once = "run", !hasWork || slices.ContainsFunc(idle.restart.Effects, isCallEffect)
		if job.Once { // what each start does is the job itself, and no background activity
			s.idle = idleRun{}
		}
	} else if onlyPolls := problem != nil && !idle.start.Any((*history.Operation).HasChangedService); !hasWork || onlyPolls {
		return job, cmp.Or(problem, s.askForJob())
	}
	job, err = s.findMode(ctx, job)
	if errors.As(err, new(ignoredJob)) { // the start does no work either, so the earlier error is more useful
		return job, cmp.Or(problem, noRow, err)
	}
	if noRow != nil {
		s.notTested("new rows in an embedded database (--job 'insert …' adds one)")
	}
	return job, err
}

func isCallEffect(e history.Effect) bool { return e.Kind == history.CallEffect }

// askForJob returns a NeedsInput error that suggests a --job or --answer flag, based on where the idle workers look for
// work.
func (s *session) askForJob() error {
	requests := s.requestAdvice()
	for _, op := range s.idle.restart.Operations {
		switch {
		case op.Kind == history.ServiceCall && op.Access == history.Reads && len(op.Names) > 0:
			return project.NeedsInputf("your worker looks for work with %s at %s, but the fake has none. "+
				"Stub a response that contains a job:\n  --answer '%[1]s={\"…\": […]}'%[3]s",
				op.Label(), op.Server, requests)
		case op.Kind == history.Query && !op.Transactional:
			return project.NeedsInputf(
				"your worker looks for work in %s. Give a command that adds a job:  --job 'COMMAND'%s",
				op.Server,
				requests,
			)
		}
	}
	if len(s.idle.embeddedGuesses) > 0 && requests == "" {
		return askForRow(s.idle.embeddedGuesses)
	}
	if requests != "" {
		return project.NeedsInputf("your worker does nothing without a job.%s", requests)
	}
	return project.NeedsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// askForRow returns a NeedsInput error that asks for a --job, and lists the tables of the embedded databases.
func askForRow(guesses []guess) error {
	var tables []string
	for _, each := range guesses {
		tables = append(tables, each.table)
	}
	return project.NeedsInputf(
		"lostreply can't see the queries to an embedded database, and your worker processed none of the rows "+
			"that it generated. Say how to add a job to one of the tables (%s):\n  --job \"insert into …\"",
		history.Truncate(strings.Join(tables, ", "), maxTableList),
	)
}

const maxTableList = 400

const (
	maxGuesses = 3 // how many polled tables are tried
	// maxCronReads is roughly how often a cron program is started in one virtual day.
	maxCronReads = 10
)

// guessJobs returns the guesses of idleRun. Call it at the end of that run, whose restart follows middle.
func guessJobs(ctx context.Context, fx *fixture.Fixture, middle cut) (guesses, embedded []guess, _ error) {
	h := fx.History()
	h.Start, h.RealTime = fx.Time.Start, fx.Time.IsReal()
	h.Effects = slices.Concat(h.Effects, fx.Stores.AllEffects(ctx))
	_, restart := middle.split(h.WithKnownReads())
	guesses, err := guessRows(ctx, fx, pollsOf(restart))
	if err != nil {
		return nil, nil, err
	}
	tables, err := tablesOfFiles(ctx, fx)
	if err == nil {
		embedded, err = guessRows(ctx, fx, tables)
	}
	return guesses[:min(len(guesses), maxGuesses)], embedded, err
}

// guessRows returns a guess for each polled table for which its store can generate a row.
func guessRows(ctx context.Context, fx *fixture.Fixture, polls []poll) (guesses []guess, err error) {
	for _, each := range polls {
		sampler, canSample := fx.Stores.Get(text(each.store)).(store.Sampler)
		// A cron program reads many tables. Only one whose query returns no rows can be its job table.
		if !canSample || !each.empty && each.count <= maxCronReads {
			continue
		}
		g := guess{database: each.store, table: strings.TrimPrefix(each.object, "public."), noun: rowNoun(each.object)}
		for i := range g.sql {
			if g.sql[i], err = sampler.Sample(ctx, each.object, i+1); err != nil {
				return nil, err
			}
		}
		if g.sql[0] != "" {
			guesses = append(guesses, g)
		}
	}
	return guesses, nil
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

// findPolled returns the guesses for those tables of embedded databases that the programs poll. It inserts a row into
// each table, and observes which rows they update or delete.
func (s *session) findPolled(ctx context.Context, guesses []guess) ([]guess, error) {
	if len(guesses) == 0 {
		return nil, nil
	}
	var added cut
	fill := probeStep(func(ctx context.Context, fx *fixture.Fixture) error {
		for _, each := range guesses {
			// Generate the row again, because an earlier insert may already have created the rows that it references.
			row, err := fx.Stores.Get(text(each.database)).(store.Sampler).Sample(ctx, each.table, 1)
			if err == nil && row != "" {
				_, err = (&step.SQL{Database: text(each.database), Run: row}).Do(ctx, fx)
			}
			if err != nil && !errors.As(err, new(fixture.Inconclusive)) { // a table may reject the generated row
				return err
			}
		}
		return nil
	})
	steps := slices.Concat([]scenario.Step{fill, added.step()}, s.startSteps())
	steps = append(steps, s.settleStep())
	r, err := s.run(ctx, "running with a row in each table", runSpec{steps: fixed(steps...)})
	if err != nil {
		return nil, err
	}
	before, after := added.split(r.History)
	isOfAddedRow := func(e history.Effect) bool {
		return slices.ContainsFunc(before.Effects, func(row history.Effect) bool {
			return row.Place == e.Place && row.Object == e.Object && row.ID == e.ID
		})
	}
	polled := items.Filter(guesses, func(g guess) bool {
		return slices.ContainsFunc(after.Effects, func(e history.Effect) bool {
			return e.Place == g.database && e.Object == g.table && isOfAddedRow(e)
		})
	})
	// Prefer guesses that insert more rows. A referenced row, such as an account, may have changed only as a side effect.
	slices.SortStableFunc(polled, func(a, b guess) int {
		return strings.Count(b.sql[0], "; ") - strings.Count(a.sql[0], "; ")
	})
	return polled[:min(len(polled), maxGuesses)], nil
}

// poll aggregates the idle workers' queries on one table or key, which may be where they look for work.
type poll struct {
	store, object string
	empty         bool // a query returned no rows
	count         int
	first, last   time.Duration
}

func (p poll) isRepeated() bool { return p.last-p.first > step.FirstQuiet }

// pollsOf returns the tables and keys that idle workers query: those with empty results first, then by frequency. Reads
// at startup count only if no query is repeated, as with a worker that waits for NOTIFY.
func pollsOf(restart history.History) []poll {
	var polls []poll
	for _, op := range restart.Operations {
		hasSucceeded := op.Kind == history.Query && op.Replied() && op.Reply.ErrorCode == ""
		changes := !op.Reply.Idle && op.MayChange()
		if !hasSucceeded || changes {
			continue
		}
		for _, command := range op.Commands() {
			for _, object := range append([]string{command.Object}, op.Writes...) {
				at := slices.IndexFunc(polls, func(p poll) bool { return p.object == object && p.store == op.To })
				if at < 0 {
					at, polls = len(polls), append(polls, poll{store: op.To, object: object, first: op.Request.Time})
				}
				if (op.Reply.Idle || len(op.Writes) > 0) && !polls[at].empty {
					polls[at].empty, polls[at].count = true, 0
				}
				polls[at].count++
				polls[at].last = op.Request.Time
			}
		}
	}
	polls = slices.DeleteFunc(polls, func(p poll) bool { return p.object == "" })
	if slices.ContainsFunc(polls, poll.isRepeated) {
		polls = slices.DeleteFunc(polls, func(p poll) bool { return !p.isRepeated() })
	}
	slices.SortStableFunc(polls, func(a, b poll) int { return b.count - a.count })
	isEmpty := func(p poll) bool { return p.empty }
	return append(items.Filter(polls, isEmpty), items.Without(polls, isEmpty)...)
}

// libraryJobs maps the table prefix of a job queue library to a suggested --job. A generated row would not name a task
// that the worker knows.
var libraryJobs = map[string]string{
	"graphile_worker": `"select graphile_worker.add_job('TASK', '{}')"`,
	"pgboss":          `"insert into pgboss.job (name, data) values ('QUEUE', '{}')"`,
	"river_":          `'./enqueue.sh', a program of yours that inserts a job`,
	"gue_jobs":        `'./enqueue.sh', a program of yours that inserts a job`,
}

// libraryJob returns the suggested --job for a queue library's table, or "" for any other table.
func libraryJob(table string) string {
	for prefix, flag := range libraryJobs {
		if strings.HasPrefix(table, prefix) {
			return flag
		}
	}
	return ""
}

// rowNoun returns the noun for a table's rows: "order" for "Order" or "public.orders".
func rowNoun(table string) string {
	return strings.ToLower(strings.TrimSuffix(table[strings.LastIndex(table, ".")+1:], "s"))
}
