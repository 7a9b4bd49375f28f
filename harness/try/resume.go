package try

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/verdict"
)

// This file takes what the last try has shown, if nothing has changed since.

// stamp says what a try's runs depend on.
type stamp struct {
	Project prepare.Stamp
	// These are checksums: of the commands with the day, and of system.yaml without what the user accepts.
	Commands, System string
	Ended            time.Time
}

// commandsOf returns stamp.Commands. All runs of a try must have the same date, or the judge would take that for a difference.
func commandsOf(o Options, today time.Time) string {
	return project.Checksum(
		fmt.Sprint(
			yaml.Print(yaml.Encode(o.Given)),
			o.Programs,
			o.Setup,
			o.Selected,
			o.skips(plan.Stripe),
			today.UTC().Format(time.DateOnly),
		),
	)
}

// systemIn returns the system.yaml that a try has written into a folder, and stamp.System. It returns nil if there is none.
func systemIn(folder string) (*scenario.System, string) {
	system, err := project.Earlier(folder)
	if system == nil || err != nil {
		return nil, ""
	}
	bare := *system
	bare.Accept = yaml.Map[scenario.Acceptance]{}
	return system, project.Checksum(yaml.Print(yaml.Encode(bare)))
}

// justNow is how long a try's result stands for the tests of its known bugs. No baseline runs then, to show a change outside the project.
const justNow = 5 * time.Minute

// MarkShown sets Scenario.WasShown for the tests whose accepted finding a try has just shown. A test that the user has changed may
// check more, and so does the case that guards against a wrong fix. Those run.
func MarkShown(ctx context.Context, shared *prepare.Shared, tests []*scenario.Scenario) {
	shown := map[*scenario.System][]string{}
	for _, s := range tests {
		if !s.IsAccepted() || s.IsGuard() || !project.IsAsWritten(s.File) {
			continue
		}
		if _, isKnown := shown[s.System]; !isKnown {
			shown[s.System] = justShown(ctx, shared, s.System)
		}
		s.WasShown = slices.Contains(shown[s.System], s.Finding.Name)
	}
}

func justShown(ctx context.Context, shared *prepare.Shared, system *scenario.System) (names []string) {
	last, err := LastIn(system.Folder)
	if _, now := systemIn(
		system.Folder,
	); err != nil || now != last.stamp().System ||
		realtime.Since(last.stamp().Ended) > justNow ||
		!shared.Holds(ctx, last.stamp().Project, system) {
		return nil
	}
	for _, s := range last.saved {
		names = append(names, s.index.Accepted...)
	}
	return names
}

func (l *Last) stamp() stamp { return l.saved[0].index.Stamp }

// errDiffers means that the saved experiments are of no use.
var errDiffers = errors.New("the job does not end as in the last try, so all experiments run again")

// resume takes the experiments of the last try. What the stamp can't see may have changed, such as an installed library. So each
// baseline runs, and so does the run with two jobs, which is a test too.
func (s *session) resume(last *Last) (learning, error) {
	jobs, err := last.jobs(s.runner)
	if err != nil {
		return nil, err
	}
	kept := make([]verdict.Facts, len(jobs))
	for i, old := range last.saved {
		if kept[i], err = old.facts(); err != nil {
			return nil, err
		}
	}
	if err := removeSaved(s.options.Folder); err != nil {
		return nil, err
	}
	for i := range jobs {
		if err := s.giveFolder(jobs[i].runner, i); err != nil {
			return nil, err
		}
		jobs[i].lessons.Doubts, jobs[i].isLearning = last.saved[i].index.Doubts, true
		for key, run := range kept[i].Runs {
			if strings.HasPrefix(key, verdict.ExperimentPrefix) && !run.IsWarm() && run.Complete && run.Problem == "" {
				_, _ = jobs[i].saved.remember(
					key,
					func() (verdict.Observation, error) { return run, nil },
				) // saved.close has the error
			}
		}
	}
	return func(ctx context.Context, publish func([]learnt)) error {
		s.options.Stage("running the job without a fault")
		own := len(s.options.JobNames())
		for _, part := range [][]learnt{jobs[:own], jobs[own:]} { // Stripe's jobs need not hold up the faults of the user's
			group, during := errgroup.WithContext(ctx)
			for i := range part {
				e := part[i].lessons.Experiments
				group.Go(func() error { return part[i].checkBaseline(during) })
				group.Go(func() error { return part[i].checkTwoJobs(during, e) })
			}
			if err := group.Wait(); err != nil {
				return err
			}
			if len(part) > 0 && part[0].runner == jobs[0].runner {
				s.options.Say(
					"the other runs without a fault come from the last try, as the project has not changed (--fresh makes them again)",
				)
				publish(handedOver(jobs[:own]))
			} else if len(part) > 0 {
				publish(handedOver(jobs))
			}
		}
		return nil
	}, nil
}

// checkBaseline runs the job again. It returns errDiffers unless that has the same points and the same end.
func (t *learnt) checkBaseline(ctx context.Context) error {
	e := t.lessons.Experiments
	again, err := t.repeatBaseline(ctx, e)
	if err != nil {
		return err
	}
	e.Known = t.system.Knowledge(e.Baseline)
	old := plan.New(t.job, t.system.Loaded, e)
	e.Baseline = again
	if !slices.Equal(
		slices.Sorted(slices.Values(old.Outline())),
		slices.Sorted(slices.Values(plan.New(t.job, t.system.Loaded, e).Outline())),
	) {
		return errDiffers
	}
	t.say("it %s", describeWork(old.Points))
	t.lessons.touched = t.touchedPoints(ctx, old)
	return nil
}

// repeatBaseline returns a new run without a fault, or errDiffers if that does not end like the baseline of some experiments.
func (t *runner) repeatBaseline(ctx context.Context, e judge.Experiments) (history.History, error) {
	before := t.system.Loaded()
	r, err := t.runValue(ctx, func(s *plan.Script) { s.Open(1) }, nil)
	if err != nil && !errors.As(err, new(project.NeedsInput)) {
		return history.History{}, err
	}
	e.Known = t.system.Knowledge(e.Baseline)
	if err != nil || r.Problem != "" || t.isLearning && !t.job.IsStripes() && t.system.Loaded() != before ||
		!judge.Learn(e).EndsLikeBaseline(r.History, false) {
		return history.History{}, errDiffers
	}
	return r.History, nil
}

// guardNewRuns sets runner.mayRun for a try that is judged again. Its new runs are compared with the old baseline. That is wrong if
// the code has changed since, or if the setup has drawn other ids.
func (t learnt) guardNewRuns(ctx context.Context) {
	t.mayRun = sync.OnceValue(func() error {
		_, err := t.repeatBaseline(ctx, t.lessons.Experiments)
		if errors.Is(err, errDiffers) {
			return project.NeedsInputf(
				"the verdict needs more runs, but the job no longer ends as in the last try: run `try` again. Your answers are saved",
			)
		}
		return err
	})
}

// checkTwoJobs is checkBaseline for the run with two jobs, if there is one.
func (t *runner) checkTwoJobs(ctx context.Context, e judge.Experiments) error {
	if len(e.Two.Workers) == 0 {
		return nil
	}
	r, err := t.runValue(ctx, (*plan.Script).OpenTwo, nil)
	if err != nil && !errors.As(err, new(project.NeedsInput)) {
		return err
	}
	if e.Known = t.system.Knowledge(
		e.Baseline,
	); err != nil || r.Problem != "" ||
		!judge.Learn(e).EndsLikeBaseline(r.History, true) {
		return errDiffers
	}
	return nil
}
