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

// This file finds out how to submit a job, so that the programs process it.

// newJob returns a job as far as its definition says.
func (s *session) newJob(name string, definition scenario.Job) draft.Job {
	job := draft.Job{
		Name: name, Noun: "job", SQL: [2]string{definition.Statements(1), definition.Statements(2)},
		Database: definition.Database.Value, Command: definition.Command.Value, Works: definition.Works,
		Programs: s.programs(), Servers: s.servers(),
	}
	job.Requests = job.Works || job.Command != "" && len(job.Servers) > 0
	return job
}

// observeJob returns the job with its run, and with what that run has shown about it.
func (s *session) observeJob(ctx context.Context, job draft.Job) (_ draft.Job, err error) {
	if !job.IsAdded() || job.HasSQL() && !s.system.HasOneSQLDatabase() {
		if err := await(ctx, s.isIdleKnown); err != nil {
			return job, err
		}
		job.Database = cmp.Or(job.Database, s.idle.databases[job.Name])
	}
	if names := yaml.Names(s.system.Loaded().Databases); job.Database == "" && len(names) > 0 {
		job.Database = names[0]
	}
	if main, _ := s.system.Loaded().StoreOf(text(job.Database)); job.HasSQL() && main.Kind != nil && !main.Kind.SQL {
		const format = "%s does not accept SQL. Give a command that adds a job:  --job 'COMMAND'"
		return job, project.NeedsInputf(format, main.Kind.Name)
	}
	if job.IsAdded() {
		job, err = s.findMode(ctx, job)
	} else {
		job, err = s.inferJob(ctx, job)
	}
	if err != nil {
		return job, err
	}
	if err := errors.Join(s.checkPayments(job), s.checkOutcome(job)); err != nil {
		return job, err
	}
	s.noteUnusedServers(job)
	s.noteUnknownObjects(job.Run)
	s.logf("%sit %s", prefixOf(job.Name), s.describeWork(s.changesOf(job)))
	return job, nil
}

// findMode runs a job. If that fails or the job is ignored, it tries other modes: the job's command as a client of the
// running programs, the command as a program under test, and a clock that does not skip the first minutes.
func (s *session) findMode(ctx context.Context, job draft.Job) (draft.Job, error) {
	r, err := s.runJob(ctx, job)
	if err != nil {
		return job, err
	}
	job.Run = r.History
	if hasFailed(job) && !job.Requests {
		job.Requests = true
		return s.findMode(ctx, job)
	}
	if err := s.checkCommand(job, r); err != nil {
		return job, err
	}
	if err := await(ctx, s.isIdleKnown); err != nil {
		return job, err
	}
	err = s.checkJob(job, r)
	isIgnored, hasOthers := errors.As(err, new(ignoredJob)), len(s.system.Jobs.Entries) > 1
	isGivenByUser := job.IsAdded() && job.Guessed == ""
	canWaitLonger := !job.IsSlow && !r.RealTime && !s.idle.exits()
	mayBeSlow := isGivenByUser && canWaitLonger
	switch {
	case (isIgnored || err == nil && hasOthers) && commandDoesWork(job, hasOthers):
		s.logf("%sits command does the work itself, so faults are injected into that command", prefixOf(job.Name))
		job.Works, job.Requests = true, true
		return s.findMode(ctx, job)
	case isIgnored && mayBeSlow:
		job.IsSlow = true // a timer may need many ticks, or a cron entry its exact minute
		if slow, slowErr := s.findMode(ctx, job); slowErr == nil {
			s.logf("%syour programs miss the job if the clock skips the first minutes, so each run takes longer",
				prefixOf(job.Name))
			return slow, nil
		}
	}
	return job, err
}

// runJob executes the steps of a job's draft. It ends the run early if the job's command fails.
func (s *session) runJob(ctx context.Context, job draft.Job) (*run, error) {
	if job.Requests {
		if err := s.system.AddClient(job.Name); err != nil {
			return nil, err
		}
	}
	endIfFailed := probeStep(func(ctx context.Context, fx *fixture.Fixture) error {
		if !hasCrashed(fx, commandOf(job)) {
			return nil
		}
		return cmp.Or(fx.AwaitLatePorts(ctx), errSeenEnough) // it may only have come before its server was ready
	})
	stage := strings.TrimSpace("running the job " + strings.TrimSuffix(prefixOf(job.Name), ": "))
	return s.run(ctx, stage, runSpec{steps: func() ([]scenario.Step, error) {
		for _, each := range append(slices.Clone(job.After), job) { // an earlier attempt may have added a database
			if err := s.system.NoteJob(each.Name, each.Works, each.Database); err != nil {
				return nil, err
			}
		}
		steps := job.Steps(s.system.Loaded())
		return slices.Insert(steps, len(steps)-1, endIfFailed), nil
	}})
}

// commandOf returns a function that recognizes the workers which only submit a job, and are not under test.
func commandOf(job draft.Job) func(history.Worker) bool {
	return func(w history.Worker) bool { return !job.Works && w.Program == scenario.ProgramOfJob(job.Name) }
}

// programsOf is the opposite of commandOf.
func programsOf(job draft.Job) func(history.Worker) bool {
	return func(w history.Worker) bool { return !commandOf(job)(w) }
}

// hasFailed reports whether the command that submits a job has exited with an error.
func hasFailed(job draft.Job) bool {
	return slices.ContainsFunc(job.Run.Workers, func(w history.Worker) bool { return commandOf(job)(w) && w.Crashed() })
}

// commandDoesWork reports whether a job's command does the work itself instead of submitting it: it sends no request to
// the programs, and makes a mutating call to a service. With other jobs, a read-modify-write of a table also counts.
func commandDoesWork(job draft.Job, hasOthers bool) bool {
	own := job.Run.Where(func(op *history.Operation) bool {
		return job.Run.ProgramOf(op.Worker) == scenario.ProgramOfJob(job.Name)
	})
	if job.Works || own.Any(func(op *history.Operation) bool { return op.Kind == history.PeerCall }) {
		return false
	}
	followsRead := func(write *history.Operation) bool {
		changesRow := isWork(write) && (write.Verb == "update" || write.Verb == "delete")
		return changesRow && own.Any(func(read *history.Operation) bool {
			return read.ID < write.ID && !read.MayChange() && read.Mentions(write.Object)
		})
	}
	return own.Any((*history.Operation).HasChangedService) || hasOthers && own.Any(followsRead)
}

// submitsSecond reports whether steps submit the second instance of a job, and no job other than its predecessors.
func submitsSecond(steps []scenario.Step, job draft.Job) (found bool) {
	chain := append(slices.Clone(job.After), job)
	for _, each := range steps {
		isOwn := true
		switch action := each.Action.(type) {
		case *step.SQL:
			isOwn = slices.ContainsFunc(chain, func(j draft.Job) bool { return slices.Contains(j.SQL[:], action.Run) })
			found = found || action.Run == job.SQL[1] && action.Run != job.SQL[0]
		case *step.Run:
			runs := func(j draft.Job) bool { return action.Program.Value == scenario.ProgramOfJob(j.Name) }
			n, _ := yaml.Get(action.Args, "n")
			isOwn = slices.ContainsFunc(chain, runs) || slices.Contains(job.Programs, action.Program.Value)
			found = found || runs(job) && n.Data == int64(2)
		}
		if !isOwn {
			return false
		}
	}
	return found
}

// noteUnusedServers notes the programs that listen on a port, if the only job sends them no request.
func (s *session) noteUnusedServers(job draft.Job) {
	unused := items.Without(job.Servers, func(program string) bool {
		return job.Run.Any(func(op *history.Operation) bool { return op.Kind == history.PeerCall && op.To == program })
	})
	switch {
	case len(unused) == 0 || len(s.system.Jobs.Entries) > 1:
	case len(job.Programs) > 1:
		s.notTested("requests to " + strings.Join(unused, " and ") + " (--job 'curl http://localhost:PORT/…' sends one)")
	case !job.Requests:
		const format = "requests to port %s (--job 'curl http://localhost:%s/…' sends one)"
		s.notTested(fmt.Sprintf(format, s.ports, s.ports.all()[0]))
	}
}

// prefixOf returns what precedes a job's values in --job, and the messages about it.
func prefixOf(name string) string {
	if name == scenario.UnnamedJob {
		return ""
	}
	return name + ": "
}

// inJob adds the name of a job to a NeedsInput error, and to the flags that it suggests.
func inJob(name string, err error) error {
	if !errors.As(err, new(project.NeedsInput)) || prefixOf(name) == "" {
		return err
	}
	return project.NeedsInputf("job %s: %s", name, strings.ReplaceAll(err.Error(), "--job '", "--job '"+prefixOf(name)))
}
