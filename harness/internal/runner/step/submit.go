package step

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Submit is the step that submits a job of the system. It stands for a step [SQL], a step [Run], or both.
type Submit struct {
	At   yaml.Position `key:"-"`
	Job  yaml.Text     `key:"job,required" doc:"A job of the system. Its predecessors need steps of their own."`
	N    int           `key:"n" min:"1" doc:"The job's number, for ${n}. Default: 1."`
	As   yaml.Text     `key:"as" doc:"The name of the worker that runs its command. Default: the job's name, with the number from 2 on, as in pay-2."`
	Exit ExitStatuses  `key:"exit" doc:"The exit status of its command, or a list of those allowed. Default: 0."`
	Client
}

// Traits returns the step's properties.
func (*Submit) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Submit) Doc() string {
	return "Submit a job: execute its SQL, and run its command until it exits."
}

// Expand returns the steps that submit the job.
func (s *Submit) Expand(system *scenario.System, own scenario.Step) (steps []scenario.Step) {
	job, _ := yaml.Get(system.Jobs, s.Job.Value)
	n := max(s.N, 1)
	if job.SQL != "" {
		statements := &SQL{At: s.At, Database: job.Database, Run: job.Statements(n)}
		steps = append(steps, scenario.Step{At: own.At, Kind: "sql", Action: statements})
	}
	if job.Command.Value != "" {
		run := &Run{At: s.At, Program: yaml.Text{At: s.Job.At, Value: scenario.ProgramOfJob(s.Job.Value)}}
		run.Exit, run.Client = s.Exit, s.Client
		worker := s.Job.Value
		if slices.Contains(yaml.Names(system.Programs), worker) {
			worker = run.Program.Value
		}
		if n > 1 {
			worker = fmt.Sprint(worker, "-", n)
		}
		run.As = scenario.Names{{At: s.At, Value: cmp.Or(s.As.Value, worker)}}
		if program, _ := yaml.Get(system.Programs, run.Program.Value); len(program.Args.Entries) > 0 {
			yaml.Set(&run.Args, "n", yaml.Value{Data: int64(n)})
		}
		steps = append(steps, scenario.Step{At: own.At, Kind: "run", Action: run})
	}
	if len(steps) == 0 {
		return []scenario.Step{own}
	}
	return steps
}

// Plan reports why the step was not expanded.
func (s *Submit) Plan(p *scenario.Plan) {
	if names := yaml.Names(p.System.Jobs); !slices.Contains(names, s.Job.Value) {
		p.Problemf(s.Job.At, "%s", yaml.Unknown("job", s.Job.Value, names))
	} else {
		p.Problemf(s.At, "job %s can't be submitted here: use sql or run", s.Job.Value)
	}
}

// Do fails, because the loader replaces the step.
func (*Submit) Do(context.Context, *fixture.Fixture) ([]report.Entry, error) {
	return nil, errors.New("submit was not expanded")
}
