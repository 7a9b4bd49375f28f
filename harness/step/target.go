package step

import (
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Target is the worker that a step does something to.
type Target struct {
	At     yaml.Position `key:"-"`
	Worker yaml.Text     `key:"worker,required" doc:"The worker."`
}

// TargetWorker returns the worker's name.
func (t *Target) TargetWorker() string { return t.Worker.Value }

// Early is the key `early` of kill, stop, signal and terminate. These steps need no breakpoint, so they could hit a
// worker that has done nothing yet.
type Early struct {
	Early bool `key:"early" doc:"Allow this before the worker has done anything."`
}

// activeWorker returns the worker. Unless Early is set, a worker that has done nothing yet is an error: the step would
// prove nothing.
func (e Early) activeWorker(fx *run.Fixture, name yaml.Text) (*run.Worker, error) {
	worker, err := fx.Worker(name.Value)
	if err == nil && !e.Early {
		err = worker.RequireActivity()
	}
	return worker, err
}

func workersNamed(fx *run.Fixture, names scenario.Names) ([]*run.Worker, error) {
	workers := make([]*run.Worker, len(names))
	for i, name := range names {
		var err error
		if workers[i], err = fx.Worker(name.Value); err != nil {
			return nil, err
		}
	}
	return workers, nil
}
