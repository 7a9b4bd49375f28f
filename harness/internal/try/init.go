package try

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/try/draft"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/scenario"
)

// Initialized lists the paths of the files that [Init] has written, and of those that existed. Unchecked lists the
// written scenarios that have no check yet.
type Initialized struct{ Written, Kept, Unchecked []string }

// Init runs each job once without faults, and writes system.yaml and a searching scenario for each job. It keeps every
// file that exists. It returns a NeedsInput error if a job fails, or if system.yaml lacks what the scenarios need.
func Init(ctx context.Context, shared *prepare.Shared, options Options) (files Initialized, _ error) {
	s, jobs, err := dryRun(ctx, shared, options)
	if err != nil {
		return files, err
	}
	system := s.setting.System
	if s.hasCreatedSystem {
		files.Written = append(files.Written, system.Dir.SystemFile())
	} else {
		files.Kept = append(files.Kept, system.Dir.SystemFile())
	}
	if system.MissingLines() != "" {
		return files, project.NeedsInputf(
			"a scenario needs those lines in %s. Add them, and run `init` without arguments",
			scenario.SystemFile,
		)
	}
	uses := map[string]int{}
	for _, job := range jobs {
		runs := job.Calibration.Data
		drafted := draft.Job{
			Job: job.Setting.Job, System: system.Loaded(), Parameterize: system.Parameterize,
			Run: runs.Baseline, Submitted: runs.Added, Start: runs.Start, Restart: runs.Restart,
		}
		name := drafted.ScenarioName()
		if uses[name]++; uses[name] > 1 { // as for pay_a and pay-a
			name = fmt.Sprint(name, "-", uses[name])
		}
		text, hasCheck := draft.Scenario(drafted, name)
		switch err := system.Dir.CreateScenario(name, text); {
		case errors.Is(err, fs.ErrExist):
			files.Kept = append(files.Kept, system.Dir.FileOf(name))
		case err != nil:
			return files, err
		default:
			if files.Written = append(files.Written, system.Dir.FileOf(name)); !hasCheck {
				files.Unchecked = append(files.Unchecked, system.Dir.FileOf(name))
			}
		}
	}
	return files, nil
}
