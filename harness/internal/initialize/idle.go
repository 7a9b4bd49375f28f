package initialize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file observes the programs without a job.

// portsByProgram has the ports of each program that listens on any.
type portsByProgram map[string][]uint16

func portsIn(fx *fixture.Fixture) portsByProgram {
	ports := portsByProgram{}
	for _, worker := range fx.Workers() {
		if len(worker.Ports()) > 0 {
			ports[worker.Program] = worker.Ports()
		}
	}
	return ports
}

func (p portsByProgram) all() (ports []string) {
	for _, program := range items.Keys(p) {
		for _, port := range p[program] {
			ports = append(ports, fmt.Sprint(port))
		}
	}
	return ports
}

// String returns a text such as "80 and 443".
func (p portsByProgram) String() string { return strings.Join(p.all(), " and ") }

// servers returns the programs that listen on a port.
func (s *session) servers() []string {
	return items.Filter(s.system.Programs, func(name string) bool { return s.ports[name] != nil })
}

// programs returns the programs in start order: servers come first, so that their clients can connect.
func (s *session) programs() []string {
	return append(s.servers(), items.Filter(s.system.Programs, func(name string) bool { return s.ports[name] == nil })...)
}

// startSteps returns the steps that start the programs, and wait until they are quiescent.
func (s *session) startSteps() (steps []scenario.Step) {
	for _, name := range s.programs() {
		steps = append(steps, scenario.Step{Kind: "start", Action: &step.Start{Program: text(name)}})
	}
	return append(steps, scenario.Step{Kind: "wait", Action: &step.Wait{Rest: true, Quiet: step.FirstQuiet}})
}

// settleStep returns the step that lets a day pass, as at the end of a search's run.
func (s *session) settleStep() scenario.Step {
	settle := &step.Settle{IsIdle: true}
	for _, name := range s.programs() {
		settle.Worker = append(settle.Worker, text(name))
	}
	return scenario.Step{Kind: "settle", Action: settle}
}

// observeStart finds out what the programs need to start, and on which ports they listen.
func (s *session) observeStart(ctx context.Context) error {
	err := s.runStart(ctx)
	if len(s.ports) > 0 && len(s.system.Programs) > 1 {
		// A program may have failed only because the others' addresses were not routed yet.
		wasExternal, changeErr := s.system.AddAddresses(s.ports)
		if changeErr != nil {
			return changeErr
		}
		if wasExternal || err != nil {
			err = s.runStart(ctx)
		}
	}
	// It may also lack REDIS_URL. If the ports are unknown, the setup has failed, which has been retried with Redis.
	if errors.As(err, new(project.NeedsInput)) && s.ports != nil && s.system.AddRedis() {
		err = s.runStart(ctx)
	}
	hasCommand := func(job yaml.Entry[scenario.Job]) bool { return job.Value.Command.Value != "" }
	if err != nil || !slices.ContainsFunc(s.system.Jobs.Entries, hasCommand) {
		return err
	}
	return s.system.AddServers(s.servers())
}

// runStart only starts the programs, and lets them write their startup caches. It sets s.ports, unless the setup fails.
func (s *session) runStart(ctx context.Context) error {
	var ports portsByProgram
	var haveStarted bool
	begin := probeStep(func(_ context.Context, fx *fixture.Fixture) error {
		fx.WritesStartupCaches, ports, haveStarted = true, portsByProgram{}, false
		return nil
	})
	end := probeStep(func(ctx context.Context, fx *fixture.Fixture) error {
		if ports, haveStarted = portsIn(fx), !hasCrashed(fx, anyWorker); haveStarted {
			fx.SaveStartupCaches(ctx)
		}
		return errSeenEnough
	})
	steps := slices.Concat([]scenario.Step{begin}, s.startSteps(), []scenario.Step{end})
	r, err := s.run(ctx, "starting the programs", runSpec{steps: fixed(steps...)})
	if err != nil {
		return err
	}
	s.ports = ports
	if err := s.system.AddIgnored(r.unfaked); err != nil || haveStarted && r.problem == "" {
		return err // a program that has written its cache has ended by a signal
	}
	return s.checkRun(r, draft.Job{})
}

// idleRun describes what the programs do without a job, on their first start and after a restart.
type idleRun struct {
	start, restart history.History
	// databases has, by the name of each job with SQL, the database that accepts it.
	databases map[string]string
	// If no job is defined, guesses has one for each table that may be polled, most likely first, and embeddedGuesses
	// one for each table of an embedded database.
	guesses, embeddedGuesses []guess
}

// exits reports whether all programs exit on their own, as cron programs do.
func (i idleRun) exits() bool {
	return !slices.ContainsFunc(i.start.Workers, func(w history.Worker) bool { return w.Incarnation == 1 && !w.Succeeded() })
}

// observeIdle starts the programs, lets a virtual day pass, and does both again. It sets s.idle.
func (s *session) observeIdle(ctx context.Context) error {
	var idle idleRun
	var middle cut
	var ports portsByProgram
	started := probeStep(func(_ context.Context, fx *fixture.Fixture) error {
		if ports = portsIn(fx); hasCrashed(fx, anyWorker) {
			return errSeenEnough
		}
		return nil
	})
	inspect := probeStep(func(ctx context.Context, fx *fixture.Fixture) (err error) {
		if idle.databases = databasesOfJobs(ctx, fx, s.system.Jobs); len(s.system.Jobs.Entries) == 0 {
			idle.guesses, idle.embeddedGuesses, err = guessJobs(ctx, fx, middle)
		}
		return err
	})
	r, err := s.run(ctx, "running without a job", runSpec{notesPolls: true, steps: fixed(slices.Concat(
		s.startSteps(), []scenario.Step{started, s.settleStep(), middle.step()},
		s.startSteps(), []scenario.Step{s.settleStep(), inspect},
	)...)})
	if err != nil {
		return err
	}
	if err := cmp.Or(s.checkRun(r, draft.Job{}), s.system.AddIgnored(r.unfaked), s.removeRandomPorts(ports)); err != nil {
		return err
	}
	idle.start, idle.restart = middle.split(r.History)
	s.idle = idle
	close(s.isIdleKnown)
	return nil
}

// removeRandomPorts removes the ports from the system on which a program did not listen after another start.
func (s *session) removeRandomPorts(again portsByProgram) (err error) {
	for name, ports := range s.ports {
		for _, port := range ports {
			if !slices.Contains(again[name], port) {
				err = errors.Join(err, s.system.RemovePort(name, port))
			}
		}
	}
	return err
}

// databasesOfJobs returns, for each job with SQL, the first database that accepts it in a transaction that is rolled
// back.
func databasesOfJobs(ctx context.Context, fx *fixture.Fixture, jobs yaml.Map[scenario.Job]) map[string]string {
	found, names := map[string]string{}, yaml.Names(fx.System().Databases)
	for _, job := range jobs.Entries {
		for i := 0; i < len(names) && len(names) > 1 && job.Value.SQL != "" && found[job.Name] == ""; i++ {
			// A statement that fails leaves its transaction open, so each needs a session of its own.
			attempt := &step.SQL{
				Database: text(names[i]), Session: "of " + job.Name, Run: "begin; " + job.Value.Statements(1) + "; rollback",
			}
			if _, err := attempt.Do(ctx, fx); err == nil {
				found[job.Name] = names[i]
			}
		}
	}
	return found
}
