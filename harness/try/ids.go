package try

import (
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
)

// learnWithIDs calls learn, which makes the experiments of all jobs. If they show ids in paths, it calls learn once more:
// each history must name the calls as system.yaml does.
func learnWithIDs(trials []*trial, learn func() error) error {
	if err := learn(); err != nil {
		return err
	}
	system := trials[0].system
	guessed := system.Loaded()
	for _, t := range trials {
		if err := system.LearnIDs(t.Model.Baseline, t.Model.Two, t.Model.Later); err != nil {
			return err
		}
	}
	if system.Loaded() == guessed {
		return nil
	}
	trials[0].Say("the experiments have shown an id in the path of a call, so they start over")
	if err := removeSaved(trials[0].Folder); err != nil {
		return err
	}
	for _, t := range trials {
		job, _ := t.JobNamed(t.Job.Name) // open has checked it
		*t.Plan, *t.Report = plan.Plan{Loaded: system.Loaded, Job: job}, tell.Report{}
		t.setLimits(firstDeadline)
	}
	return learn()
}
