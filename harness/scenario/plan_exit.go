package scenario

import (
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// ExpectedExit is an error status that a step expects a worker to end with.
type ExpectedExit struct {
	At     yaml.Position // of the step
	Status int           // not 0
}

// ExpectExit notes the exit status that workers must end with. If it is not 0, it proves that the scenario's
// variant was in effect, because the normal program ends with 0.
func (p *Plan) ExpectExit(at yaml.Position, status int, workers Names) {
	if status == 0 {
		return
	}
	p.result.expectsError = true
	for _, name := range workers {
		if worker := p.workers[name.Value]; worker != nil && worker.expectedExit == nil {
			worker.expectedExit = &ExpectedExit{At: at, Status: status}
		}
	}
}

// ExpectOutput notes that a step expects workers to print a text. If one ends with an error, the text shows why.
func (p *Plan) ExpectOutput(workers Names) {
	for _, name := range workers {
		if worker := p.workers[name.Value]; worker != nil {
			worker.explained = true
		}
	}
}

// UnexplainedExit returns the error status that steps expect of this incarnation of a worker, if nothing shows why it
// fails. It might fail only because it can't start. The result found is false if no error status is expected. It is
// also false if a step expects the worker to print a text, or holds one of its queries or calls.
func (s *Scenario) UnexplainedExit(id history.WorkerID) (expected ExpectedExit, found bool) {
	worker := s.planned.worker(id)
	if worker.expectedExit == nil || worker.explained {
		return ExpectedExit{}, false
	}
	return *worker.expectedExit, true
}
