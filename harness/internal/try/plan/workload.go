package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// workload implements planner.Workload for one job.
type workload struct{ script *Script }

func (w workload) Open() { w.script.Open(1) }

// InsertFirst inserts the step after any prerequisite jobs, so that it does not affect their calls.
func (w workload) InsertFirst(kind string, action scenario.Action) {
	s, at := w.script, 0
	if s.Job.HasPredecessor() {
		at = slices.IndexFunc(s.Steps, func(each scenario.Step) bool { return each.Kind == history.MarkStep })
	}
	s.Steps = slices.Insert(s.Steps, at, scenario.Step{Kind: kind, Action: action})
}

func (w workload) Settle(settle *step.Settle) { w.script.settle(settle) }

func (w workload) Workers() []*step.Start { return w.script.Job.Workers }

func (w workload) ClientOf(planner.Point) yaml.Text { return text(JobProgram) }

func (w workload) Disconnect(client yaml.Text) { w.Dismiss(client.Value) }

func (w workload) Dismiss(client string) {
	w.script.Add("kill", &step.Kill{Target: step.Target{Worker: text(client)}})
}

// Restart leaves a server to the settle step. If it fails to start, a start step would abort the run, whereas settle
// continues to a verdict.
func (w workload) Restart(worker string) {
	if s := w.script; !s.Job.Requests {
		s.Add("start", new(s.startOf(worker)))
	}
}

func (w workload) RunCronJobs() {
	s := w.script
	for _, worker := range s.Job.exiting {
		s.Add("wait", &step.Wait{Worker: scenario.Names{text(worker)}})
		s.Add("start", new(s.startOf(worker)))
	}
}

func (w workload) SecondOf(worker string) scenario.Names {
	return scenario.Names{text(SecondOf(worker))}
}

func (w workload) StartSecond(worker string) {
	s := w.script
	second := s.startOf(worker)
	second.As = w.SecondOf(worker)
	s.Add("start", &second)
	if s.Job.Once { // the second instance's run is itself a job, and must finish
		s.extra = second.As
	}
}
