package plan

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Script builds the list of steps for a run of a job. Create one with [NewScript].
type Script struct {
	planner.Script
	Job      Job
	Thorough bool           // passed to step.Settle
	Until    time.Duration  // passed to step.Settle
	extra    scenario.Names // additional workers that the settle step restarts if they exit

	// BeforeJob lists steps to run just before the job is submitted. AfterJob lists steps to run between the submission
	// and the start of the workers; it is ignored if the workers start first.
	BeforeJob, AfterJob []scenario.Step

	// ForTwo is true if a second job will be submitted. Its predecessors then also run at the start.
	ForTwo   bool
	prepared []int          // the numbers of the jobs whose predecessors have run
	commands scenario.Names // workers that run the command of a job with Job.Works

	// lead is a Stripe-initiated job that is interleaved with Job. Its actions run first, and the webhooks of the last
	// action are withheld until join.
	lead     *Job
	onEvents string // step.Repeat or step.Reverse to apply to the webhooks of Job.Acts, or empty

	twoAtOnce bool // two jobs are submitted before the workers start
}

// NewScript returns an empty script for a job.
func NewScript(job Job) *Script {
	s := &Script{Job: job}
	s.Workload = workload{s}
	return s
}

// StartWorkers appends a start step for each of the job's workers.
func (s *Script) StartWorkers() {
	for _, worker := range s.Job.Workers {
		s.Add("start", worker)
	}
}

// sender returns the step that starts the --job command for the nth job.
func (s *Script) sender(n int) *step.Start {
	start := &step.Start{Program: text(scenario.ProgramOfJob(s.Job.Name))}
	if start.Program.Value != JobProgram {
		start.As = scenario.Names{text(s.Job.worker())}
	}
	if n > 1 {
		start.As = scenario.Names{text(fmt.Sprint(s.Job.worker(), "-", n))}
	}
	if n > 1 && (Job{Command: s.Job.Command}).DiffersEachTime() {
		yaml.Set(&start.Args, "n", yaml.Value{Data: int64(n)})
	}
	return start
}

// Open appends the opening steps of a run, which start the workers and submit the jobs with the given numbers (from 1).
// Without arguments, it only starts the workers.
func (s *Script) Open(jobs ...int) {
	if s.Job.HasPredecessor() && len(jobs) > 0 {
		s.openChain(jobs)
	} else {
		s.open(jobs)
	}
	if s.Job.IsSlow && len(jobs) > 0 {
		s.Add("advance", &step.Advance{By: SlowJobTime})
	}
}

// SlowJobTime is how far the clock advances, with every timer firing, for a job that workers miss if the clock jumps
// (Job.IsSlow). An example is a job that cron picks up at an exact minute.
const SlowJobTime = 16 * time.Minute

// openChain appends the steps that start the workers, run the job's prerequisites to completion (such as order before
// pay), and submit the job instances with the given numbers.
func (s *Script) openChain(jobs []int) {
	numbers, chain := jobs, s.Job.After
	if s.ForTwo {
		numbers = []int{1, 2}
	}
	if chain[0].Requests {
		s.StartWorkers()
		s.Add("wait", &step.Wait{Rest: true, Quiet: planner.BriefWait})
		s.Steps = append(s.Steps, s.BeforeJob...)
	} else { // submit first, so that a worker with a long poll interval finds the job at startup
		s.Steps = append(s.Steps, s.BeforeJob...)
		for _, n := range numbers {
			s.with(chain[0], func() { s.addSQL(n); s.addSender(n, "run") })
		}
		s.StartWorkers()
		s.letFinish(chain[0])
		chain = chain[1:]
	}
	for _, n := range numbers {
		s.prepare(chain, n)
	}
	if s.lead != nil {
		s.addActs(*s.lead, true)
		s.AwaitQuiescence()
	}
	s.Mark(prepared)
	for i, n := range jobs {
		if i > 0 {
			s.AwaitQuiescence()
		}
		s.AddJob(n)
	}
}

// prepare runs each job in chain to completion, with the job number n.
func (s *Script) prepare(chain []Job, n int) {
	s.prepared = append(s.prepared, n)
	for _, before := range chain {
		s.with(before, func() { s.addSQL(n); s.addSender(n, "run") })
		s.addActs(before, false)
		s.letFinish(before)
	}
}

func (s *Script) letFinish(j Job) {
	if j.IsSlow {
		s.Add("advance", &step.Advance{By: SlowJobTime})
	}
	s.AwaitQuiescence()
}

// with calls add while s.Job is temporarily set to other.
func (s *Script) with(other Job, add func()) {
	own := s.Job
	s.Job = other
	if own.Database == "" { // the system has only one database
		s.Job.Database = ""
	}
	add()
	s.Job = own
}

func (s *Script) open(jobs []int) {
	if !s.Job.Requests {
		s.Steps = append(s.Steps, s.BeforeJob...)
	}
	for _, n := range jobs {
		s.addSQL(n)
		if !s.Job.Requests {
			s.addSender(n, "run")
		}
	}
	if !s.Job.Requests && s.Job.IsAdded() {
		s.Steps = append(s.Steps, s.AfterJob...)
	}
	s.StartWorkers()
	if s.Job.Requests && len(jobs) > 0 { // a ready server may still be opening ports or writing
		s.Add("wait", &step.Wait{Rest: true, Quiet: planner.BriefWait})
		s.Steps = append(s.Steps, s.BeforeJob...)
	}
	for i, n := range jobs {
		if i > 0 && s.Job.Requests {
			s.AwaitQuiescence()
		}
		if s.Job.Requests {
			s.addSender(n, "start")
		}
	}
}

func (s *Script) addSQL(n int) {
	if s.Job.SQL[n-1] != "" {
		s.runSQL("", s.Job.SQL[n-1])
	}
}

func (s *Script) runSQL(session, statements string) {
	s.Add("sql", &step.SQL{Database: text(s.Job.Database), Session: session, Run: statements})
}

// addSender appends a "run" or "start" step for the --job command of job n, if the job has a command.
func (s *Script) addSender(n int, kind string) {
	switch start := s.sender(n); {
	case s.Job.Command == "":
	case kind == "run":
		s.Add(kind, &step.Run{Program: start.Program, As: start.As, Args: start.Args})
	default:
		s.Add(kind, start)
		if s.Job.Works {
			s.commands = append(s.commands, start.As.Or(start.Program)...)
		}
	}
}

// AddJob appends the steps that submit job n, without waiting for its command to exit.
func (s *Script) AddJob(n int) {
	if !slices.Contains(s.prepared, n) {
		s.prepare(s.Job.After, n)
	}
	s.addSQL(n)
	s.addSender(n, "start")
	s.addActs(s.Job, false)
}

// OpenInTurn appends steps that run two instances of the job serially, for comparison with a race. The instance
// numbered first finishes before the one numbered second is processed.
func (s *Script) OpenInTurn(first, second int) {
	if s.Job.TakesOneAtATime {
		s.Open(first, second)
		return
	}
	s.Open(first)
	s.AwaitQuiescence()
	s.AddJob(second)
}

// OpenTwo appends the opening steps of a fault-free run with two jobs.
func (s *Script) OpenTwo() {
	if !s.Job.Once {
		s.Open(1, 2)
		return
	}
	s.Open(1)
	s.Settle()
	s.StartWorkers()
}

// holdAt appends the job's steps up to injection point p, and a breakpoint that holds the worker at the given phase.
func (s *Script) holdAt(p Point, phase string) {
	plain, whole := NewScript(s.Job), NewScript(s.Job)
	whole.ForTwo, whole.lead = s.ForTwo, s.lead
	plain.Open(1)
	whole.Open(1)
	if s.twoAtOnce {
		s.Open(1, 2)
	} else {
		before := p.before + len(whole.Steps) - len(plain.Steps)
		s.Steps, s.Later = append(s.Steps, whole.Steps[:before]...), whole.Steps[before:]
		s.prepared, s.commands = whole.prepared, whole.commands
	}
	if p.BeforeJob {
		s.Later, s.commands = nil, nil
	}
	s.awaitTimeOf(p)
	s.breakAt(p, phase)
}

// awaitTimeOf appends steps that advance the clock until p is due. If p is in a later execution of a cron-like program,
// they also start that program again.
func (s *Script) awaitTimeOf(p Point) {
	for i, length := range p.pauses {
		s.AwaitQuiescence()
		if i == len(p.pauses)-1 && p.Since == idled {
			s.Mark(idled)
		}
		s.Pause(length)
	}
	if p.Incarnation > 1 {
		s.Add("wait", &step.Wait{Worker: scenario.Names{text(p.Worker)}})
		s.Add("start", new(s.startOf(p.Worker)))
	}
}

func (s *Script) breakAt(p Point, phase string) {
	breakpoint := p.Breakpoint(history.Phase(phase), s.Job.Database != "")
	if p.Since == JobProgram {
		breakpoint.Since = text(s.Job.worker())
	}
	s.Add("breakpoint", breakpoint)
}

// startOf returns the script's start step for the named worker. That step must exist.
func (s *Script) startOf(worker string) step.Start {
	at := slices.IndexFunc(s.Steps, func(each scenario.Step) bool {
		return each.Kind == "start" && planner.NameOf(each.Action.(*step.Start)) == worker
	})
	return *s.Steps[at].Action.(*step.Start)
}

// dropLastRest removes a trailing wait step, which is redundant before a settle step.
func (s *Script) dropLastRest() {
	if last := len(s.Steps) - 1; s.Steps[last].Kind == "wait" {
		s.Steps = s.Steps[:last]
	}
}

// Settle appends the job's remaining steps, and a settle step that gives the workers a virtual day to recover.
func (s *Script) Settle() {
	s.settle(&step.Settle{Thorough: s.Thorough, Until: s.Until, Often: s.Job.IsInChain})
	s.extra, s.commands = nil, nil
}

func (s *Script) settle(settle *step.Settle) {
	s.AddAll(s.Later)
	s.Later = nil
	s.dropLastRest()
	for _, worker := range s.Job.Workers {
		settle.Worker = append(settle.Worker, text(planner.NameOf(worker)))
	}
	settle.Once, settle.Worker, settle.Jobs = s.Job.Once, append(settle.Worker, s.extra...), s.commands
	s.Add("settle", settle)
}

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }
