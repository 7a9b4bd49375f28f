package baseline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

// This file implements the idle run, which observes the programs without a job.

// idleBehavior describes what the workers do without a job, on their first start and after a restart.
type idleBehavior struct {
	start, restart  history.History
	listening       []string            // the programs that listen on a port
	ports           []string            // the ports that they listen on
	addresses       map[string][]uint16 // fixed ports by program; set only with several programs
	guesses         []plan.Job          // candidate jobs for the polled tables, most likely first
	embeddedGuesses []plan.Job          // candidate jobs for embedded databases: see findPolled
	startCost       time.Duration
	lacksCache      bool // see fixture.Fixture.LacksStartupCache
	ignored         int  // number of addresses to which connections were refused
}

// exits reports whether all workers exit on their own, as cron programs do.
func (i idleBehavior) exits() bool { return plan.AllExit(i.start) }

// unusedServers returns the programs that listen on a port but receive no request in h.
func (i idleBehavior) unusedServers(h history.History) []string {
	return items.Filter(i.listening, func(program string) bool {
		return !h.Any(func(op *history.Operation) bool { return op.Kind == history.PeerCall && op.To == program })
	})
}

// requestAdvice returns a hint with an example --job, starting with a newline. It is empty if no program listens on a
// port.
func (i idleBehavior) requestAdvice() string {
	if len(i.ports) == 0 {
		return ""
	}
	const format = "\nYour server listens on port %s. Give the request that matters, or a script that logs in and " +
		"sends it:\n  --job 'curl -fsS http://localhost:%s/PATH -d order=${n}'"
	return fmt.Sprintf(format, strings.Join(i.ports, " and "), i.ports[0])
}

// learnIdle observes the programs without a job. That costs two starts and a virtual day, so it reuses earlier if that
// is not nil, unless it must find out which database accepts the job's SQL.
func (c *calibrator) learnIdle(ctx context.Context, earlier *idleBehavior) (idleBehavior, error) {
	if earlier != nil && (!c.job.HasSQL() || c.hasOneSQLDatabase()) {
		idleRun := *earlier
		idleRun.ignored = len(c.system.Loaded().Ignore)
		return idleRun, nil
	}
	idleRun, err := c.runIdle(ctx)
	main, _ := c.system.Loaded().StoreOf(text(c.job.Database))
	if c.job.HasSQL() && main.Kind != nil && !main.Kind.SQL {
		return idleBehavior{}, project.NeedsInputf(
			"%s does not accept SQL. Give a command that adds a job:  --job 'COMMAND'",
			main.Kind.Name,
		)
	}
	if len(idleRun.addresses) > 0 {
		c.orderWorkers(idleRun.listening)
		wasExternal, changeErr := c.system.AddAddresses(idleRun.addresses)
		if changeErr != nil {
			return idleBehavior{}, changeErr
		}
		if wasExternal || err != nil {
			idleRun, err = c.runIdle(ctx)
		}
	}
	// A program may have failed for lack of REDIS_URL, so retry with Redis. A failed setup has already been retried
	// that way.
	hasStarted := len(idleRun.start.Workers)+len(idleRun.restart.Workers) > 0
	if errors.As(err, new(project.NeedsInput)) && hasStarted && c.system.AddRedis() {
		idleRun, err = c.runIdle(ctx)
	}
	if err == nil && idleRun.lacksCache {
		_, err = c.runStartup(ctx)
	}
	return idleRun, err
}

// hasOneSQLDatabase reports whether the job's default database is the only one, and accepts SQL.
func (c *calibrator) hasOneSQLDatabase() bool {
	main, _ := c.system.Loaded().StoreOf(text(c.job.Database))
	return len(c.system.Loaded().Databases.Entries) == 1 && main.Kind != nil && main.Kind.SQL
}

const (
	maxGuesses = 3 // maximum number of polled tables to try as the job table
	// maxCronReads is roughly how often the harness starts a cron program in one virtual day.
	maxCronReads = 10
)

// runIdle starts the workers without a job, lets a virtual day pass, and then restarts them.
func (c *calibrator) runIdle(ctx context.Context) (idleRun idleBehavior, err error) {
	c.options.Stage("running without a job")
	var middle runs.Cut
	listeners := runs.Probe(func(_ context.Context, fx *fixture.Fixture) error {
		c.noteStart(fx, &idleRun)
		// A program may have crashed only because its peers' addresses are not routed yet. Finish the run to learn
		// them.
		if len(idleRun.addresses) > 0 && c.job.Servers == nil {
			return nil
		}
		return endIfCrashed(fx, func(history.Worker) bool { return true })
	})
	sameAgain := runs.Probe(func(_ context.Context, fx *fixture.Fixture) error { // drops ephemeral ports
		for name, ports := range idleRun.addresses {
			if worker, err := fx.Worker(name); err == nil && !worker.HasEnded() {
				isGone := func(port uint16) bool { return !slices.Contains(worker.Ports(), port) }
				idleRun.addresses[name] = slices.DeleteFunc(ports, isGone)
			}
		}
		return nil
	})
	guess := runs.Probe(func(ctx context.Context, fx *fixture.Fixture) (err error) {
		if h := fx.History(); !c.job.IsAdded() {
			h.Start, h.RealTime = fx.Time.Start, c.date.IsZero()
			h.Effects = slices.Concat(h.Effects, fx.Stores.AllEffects(ctx))
			_, restart := middle.Split(h.WithKnownReads())
			idleRun.guesses, err = c.guessJobs(ctx, fx, pollsOf(restart), maxGuesses)
			tables, tablesErr := tablesOfFiles(ctx, fx)
			if err = cmp.Or(err, tablesErr); err == nil {
				idleRun.embeddedGuesses, err = c.guessJobs(ctx, fx, tables, len(tables))
			}
		} else if c.job.HasSQL() {
			c.job.Database = findDatabase(ctx, c.job, fx)
		}
		return err
	})
	r, err := c.run(ctx, func(s *plan.Script) {
		s.Open()
		s.AwaitQuiescence()
		s.Steps = append(s.Steps, listeners.Step())
		s.Settle()
		s.Steps = append(s.Steps, middle.Probe())
		for _, worker := range c.job.Workers {
			s.Add("start", worker)
		}
		if len(c.options.Workers) > 1 {
			s.AwaitQuiescence()
			s.Steps = append(s.Steps, sameAgain.Step())
		}
	}, func(s *scenario.Scenario) { s.DiscoveryOnly, s.Steps = true, append(s.Steps, guess.Step()) })
	if err != nil {
		return idleBehavior{}, err
	}
	idleRun.start, idleRun.restart = middle.Split(r.History)
	idleRun.ignored = len(c.system.Loaded().Ignore)
	if err := c.checkRun(r); err != nil {
		return idleRun, project.NeedsInput{Reason: err, AffectsAllJobs: true}
	}
	return idleRun, nil
}

// noteStart records the programs' startup CPU time and listening ports.
func (c *calibrator) noteStart(fx *fixture.Fixture, idleRun *idleBehavior) {
	idleRun.listening, idleRun.ports, idleRun.addresses = nil, nil, map[string][]uint16{}
	idleRun.lacksCache, idleRun.startCost = fx.LacksStartupCache(), fx.Usage().CPU
	for _, worker := range fx.Workers() {
		if len(worker.Ports()) > 0 {
			idleRun.listening = append(idleRun.listening, worker.Program)
		}
		if len(worker.Ports()) > 0 && len(c.options.Workers) > 1 {
			idleRun.addresses[worker.Program] = worker.Ports()
		}
		for _, port := range worker.Ports() {
			idleRun.ports = append(idleRun.ports, fmt.Sprint(port))
		}
	}
}

// endIfCrashed returns runs.ErrDecided, which ends the run early, if a worker selected by matters has crashed.
func endIfCrashed(fx *fixture.Fixture, matters func(history.Worker) bool) error {
	for _, each := range fx.Workers() {
		if w := each.Describe(false); w.Crashed() && matters(w) {
			return runs.ErrDecided
		}
	}
	return nil
}

// runStartup only starts the programs, and lets them write their startup caches. It returns what noteStart
// observed, or nil if a program failed to start.
func (c *calibrator) runStartup(ctx context.Context) (startup *idleBehavior, _ error) {
	c.options.Stage("starting the programs")
	_, err := c.run(ctx, func(s *plan.Script) {
		startup = nil // the run starts over whenever a fake is added
		s.Steps = append(s.Steps, runs.Probe(func(_ context.Context, fx *fixture.Fixture) error {
			fx.WritesStartupCaches = true
			return nil
		}).Step())
		s.StartWorkers()
		s.AwaitQuiescence()
		s.Steps = append(s.Steps, runs.Probe(func(ctx context.Context, fx *fixture.Fixture) error {
			if err := endIfCrashed(fx, anyWorker); err != nil {
				return err
			}
			startup = &idleBehavior{}
			c.noteStart(fx, startup)
			fx.SaveStartupCaches(ctx)
			return runs.ErrDecided
		}).Step())
	}, nil)
	return startup, err
}

// guessJobs generates up to limit candidate jobs, each an INSERT into a polled table.
func (c *calibrator) guessJobs(
	ctx context.Context,
	fx *fixture.Fixture,
	polls []poll,
	limit int,
) (guesses []plan.Job, err error) {
	for _, each := range polls {
		sampler, ok := fx.Stores.Get(text(each.store)).(store.Sampler)
		guess := c.job
		guess.Database = each.store
		guess.Guessed, guess.Noun = strings.TrimPrefix(each.object, "public."), rowNoun(each.object)
		for i := 0; ok && i < len(guess.SQL) && err == nil; i++ {
			guess.SQL[i], err = sampler.Sample(ctx, each.object, i+1)
		}
		// A cron program reads many tables. Only one whose query returns no rows can be its job table.
		mayHaveJobs := each.empty || each.count > maxCronReads
		if mayHaveJobs && guess.IsAdded() && len(guesses) < limit {
			guesses = append(guesses, guess)
		}
	}
	return guesses, err
}
