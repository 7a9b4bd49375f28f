package baseline

import (
	"context"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/try/runs"
)

// Baselines performs the idle run and each job's baseline run, for --dry-run. It leaves the last session's cache
// intact. It returns a NeedsInput error if a job fails.
func Baselines(ctx context.Context, in Input) ([]Job, error) {
	jobs, _, err := in.runBaselines(ctx)
	if err != nil {
		return nil, err
	}
	for i := range jobs {
		jobs[i].Stage = Complete
	}
	_, err = in.checkInvariants(ctx, jobs)
	return jobs, err
}

// DryRun is the serializable part of a dry run that saves work in the next session.
type DryRun struct {
	// These fields describe the idle run: see idleBehavior.
	Start, Restart   history.History
	Listening, Ports []string
	StartCost        time.Duration
	// Baselines maps each job's name to its baseline run. The next session only compares them with its own. If it
	// calibrated on them, the effect of a library upgraded in between would be learned as legitimate variation.
	Baselines map[string]history.History
}

// DryRunOf extracts the reusable part from the result of [Baselines]. It returns nil without --job, because a job can
// only be inferred while the idle run's stores exist.
func DryRunOf(jobs []Job) *DryRun {
	if len(jobs[0].Setting.Options.Jobs.Entries) == 0 {
		return nil
	}
	idle := jobs[0].Calibration.idle
	d := &DryRun{
		Start: idle.start, Restart: idle.restart, Listening: idle.listening, Ports: idle.ports,
		StartCost: idle.startCost, Baselines: map[string]history.History{},
	}
	for _, job := range jobs {
		d.Baselines[job.Setting.Job.Name] = job.Calibration.Data.Baseline
	}
	return d
}

// idle returns what the programs did without a job during the dry run, or nil if d is nil.
func (d *DryRun) idle() *idleBehavior {
	if d == nil {
		return nil
	}
	return &idleBehavior{
		start: d.Start, restart: d.Restart, listening: d.Listening, ports: d.Ports, startCost: d.StartCost,
	}
}

// check returns ErrDiffers if a calibrated job ended differently in the dry run. Something outside the project has then
// changed, and the idle run may be stale too. d may be nil.
func (d *DryRun) check(job Job) error {
	if d == nil {
		return nil
	}
	then := &runs.Observation{}
	then.History = d.Baselines[job.Setting.Job.Name]
	return job.checkFinalState(then, nil, false)
}
