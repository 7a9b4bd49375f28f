package baseline

import (
	"context"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// checkInvariants returns an error if an invariant can't be evaluated on a baseline run. For each invariant that no job
// affects, it logs a warning and returns a "Not tested" entry.
func (in Input) checkInvariants(ctx context.Context, jobs []Job) (notTested []string, _ error) {
	system := in.Setting.System
	for i, job := range jobs {
		baseline := &jobs[i].Calibration.Data.Baseline
		hasProblem := func(result history.Invariant) bool { return result.Problem != "" }
		// The invariant may read a store that was only discovered with a later job, so evaluate it again.
		if len(jobs) > 1 && slices.ContainsFunc(baseline.Invariants, hasProblem) {
			again, err := in.Executor.Run(ctx, job.Setting, oneJob, nil)
			if err != nil {
				return nil, err
			}
			baseline.Invariants = again.History.Invariants
		}
		if err := system.CheckInvariants(*baseline); err != nil {
			return nil, err
		}
	}
	for _, name := range yaml.Names(system.Loaded().Invariants) {
		if !slices.ContainsFunc(jobs, func(j Job) bool { return j.Calibration.Data.Exercises(name) }) {
			in.Setting.Options.Log(fmt.Sprintf("no job changes anything that the invariant %q reads", name))
			notTested = append(notTested, fmt.Sprintf("the invariant %q, as no job changes what it reads", name))
		}
	}
	return notTested, nil
}
