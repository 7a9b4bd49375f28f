package step

import (
	"lostreply/harness/fixture"
	"lostreply/harness/yaml"
)

// Target is the worker that a step does something to.
type Target struct {
	At     yaml.Position `key:"-"`
	Worker yaml.Text     `key:"worker,required" doc:"The worker."`
}

// TargetWorker returns the worker's name.
func (t *Target) TargetWorker() string { return t.Worker.Value }

// Early is a key of the steps that need no breakpoint.
type Early struct {
	Early bool `key:"early" doc:"Allow this before the worker has done anything."`
}

// activeWorker returns the worker. Unless Early is set, a worker that has done nothing yet is an error: the step would
// prove nothing.
func (e Early) activeWorker(fx *fixture.Fixture, name yaml.Text) (*fixture.Worker, error) {
	worker, err := fx.Worker(name.Value)
	if err == nil && !e.Early {
		err = worker.RequireActivity()
	}
	return worker, err
}
