package step

import (
	"context"

	"lostreply/harness/fault"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
)

// skippedFault names a kind of step that does nothing in this build. It is empty except in the build that
// TestEveryScenarioSeesItsFault makes, to find scenarios that pass even without their fault.
var skippedFault string

// skipFault releases the events that the fault would have hit.
func skipFault(ctx context.Context, fx *run.Fixture, action scenario.Action) error {
	switch step := action.(type) {
	case *Kill, *Stop:
		worker, err := fx.Worker(step.(WithWorker).TargetWorker())
		if err != nil {
			return err
		}
		return worker.ReleaseAll(ctx)
	case WithHeldEvent:
		if breakpoint := step.Held(); breakpoint != nil {
			return fx.Faults.Apply(ctx, breakpoint, fault.Release())
		}
	}
	return nil
}
