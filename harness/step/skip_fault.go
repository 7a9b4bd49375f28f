package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/fixture"
	"lostreply/harness/scenario"
)

// pretended names a kind of step that this test build skips, while it reports the step as done. It is empty in normal
// builds. To make a test build: `go build -ldflags "-X lostreply/harness/step.pretended=kill"`. A scenario that passes
// with it does not notice whether its fault happened.
var pretended string

// pretend only releases the events that the step would have acted on.
func pretend(ctx context.Context, on *fixture.Fixture, action scenario.Action) error {
	switch step := action.(type) {
	case *Kill, *Stop:
		worker, err := on.Worker(step.(Targeted).TargetWorker())
		if err != nil {
			return err
		}
		return worker.ReleaseAll(ctx)
	case Acting:
		if breakpoint := step.Held(); breakpoint != nil {
			return on.Act(ctx, breakpoint, fault.Release())
		}
	}
	return nil
}
