package baseline

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
)

// calibrateStripeJobs appends the Stripe-initiated jobs, such as renewals, that can follow the user's jobs and that
// cause a write. The first job gets a note listing the webhook events that had no effect. late names the jobs that were
// skipped because --time expired.
func (in Input) calibrateStripeJobs(
	ctx context.Context, jobs []Job, publish func([]Job),
) (_ []Job, late []string, _ error) {
	all, events := slices.Clone(jobs), stripeEvents{}
	for i, job := range jobs {
		s, user := job.Setting, &all[i].Calibration
		events.note(plan.New(s.Job, s.System.Loaded, job.Calibration.Data))
		followers := plan.StripeJobsAfter(s.Job, job.Calibration.Data)
		if len(followers) == 0 {
			continue
		}
		if why := whyNoFollowers(s); why != "" {
			user.Remarks.NotTested = append(user.Remarks.NotTested, "Stripe's own jobs, which "+why)
			continue
		}
		if !s.Options.HasTime() {
			for _, each := range followers {
				late = append(late, each.Name)
			}
			continue
		}
		publish(snapshot(all))
		added, err := in.calibrateFollowers(ctx, &all[i], followers, len(all), events)
		if err != nil {
			return nil, nil, err
		}
		all = append(all, added...)
	}
	all[0].Calibration.Remarks.Notes = append(all[0].Calibration.Remarks.Notes, noteOnEvents(events))
	return all, late, nil
}

// stripeEvents maps each delivered webhook event type to whether it caused a write.
type stripeEvents map[string]bool

func (events stripeEvents) note(pl *plan.Plan) {
	for kind, changes := range pl.HandledWebhooks() {
		events[kind] = events[kind] || changes
	}
}

// whyNoFollowers explains why Stripe-initiated jobs are not tested, as the end of a "which" clause. It is empty if they
// are tested.
func whyNoFollowers(s config.Setting) string {
	switch {
	case s.Date.IsZero():
		return "need the virtual clock"
	case s.Options.Skips(planner.Stripe):
		return "--only or --skip leave out"
	}
	return ""
}

// calibrateFollowers performs the fault-free runs of followers: the jobs that Stripe initiates after the user's job,
// such as a renewal. It returns the ones that cause a write. jobsBefore is the number of jobs already in the session.
func (in Input) calibrateFollowers(
	ctx context.Context, user *Job, followers []plan.Job, jobsBefore int, events stripeEvents,
) (jobs []Job, _ error) {
	calibrators, baselines, err := in.runFollowers(ctx, *user, followers)
	if err != nil {
		return nil, err
	}
	group, during := errgroup.WithContext(ctx)
	var added []*Job
	for at, c := range calibrators {
		isPredecessor := func(j plan.Job) bool { return j.Name == c.job.Predecessor() }
		if before := slices.IndexFunc(followers, isPredecessor); before >= 0 {
			c.before = baselines[before].History
		}
		next := &Job{Setting: c.setting(), Stage: Complete}
		next.Calibration.Data = c.dataOf(user.Calibration.idle, baselines[at])
		next.Calibration.FirstRun.Took = baselines[at].Took
		pl := plan.New(c.job, c.system.Loaded, next.Calibration.Data)
		if c.rejectsFollower(baselines[at], &user.Calibration) {
			continue
		}
		events.note(pl)
		if !pl.HasWork() {
			continue
		}
		c.logf("it %s", describeWork(pl.Points))
		err := next.makeCache(jobsBefore + len(added))
		added = append(added, next)
		group.Go(func() error {
			if err != nil {
				return err
			}
			return next.Setting.WrapError(c.finish(during, next))
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for _, each := range added {
		jobs = append(jobs, *each)
	}
	return jobs, nil
}

// runFollowers performs the baseline runs of Stripe-initiated jobs concurrently.
func (in Input) runFollowers(
	ctx context.Context, user Job, followers []plan.Job,
) (calibrators []*calibrator, baselines []*runs.Observation, _ error) {
	baselines = make([]*runs.Observation, len(followers))
	group, during := errgroup.WithContext(ctx)
	group.SetLimit(in.Executor.Measured().Parallel)
	for i, each := range followers {
		c := in.newCalibrator(user.Setting)
		c.job, c.isDiscovering, c.before = each, false, user.Calibration.Data.Baseline
		calibrators = append(calibrators, c)
		c.options.Stage("running Stripe-initiated jobs without a fault")
		group.Go(func() (err error) {
			baselines[i], err = c.executor.Run(during, c.setting().For(config.ForBaseline), oneJob, nil)
			if errors.As(err, new(project.NeedsInput)) {
				baselines[i], err = &runs.Observation{}, nil
				baselines[i].Problem = "it causes a call that can't be faked"
			}
			return err
		})
	}
	return calibrators, baselines, group.Wait()
}

// rejectsFollower reports whether the baseline run of a Stripe-initiated job is unusable, and records the reason in
// user. That does not abort the session, because the user neither requested the job nor can change it.
func (c *calibrator) rejectsFollower(r *runs.Observation, user *Calibration) bool {
	h := r.History
	why, _, _ := strings.Cut(r.Problem, "\n")
	endsAtStripe := len(h.Steps) > 0 && h.Steps[len(h.Steps)-1].Kind == history.StripeStep
	if endsAtStripe && r.Problem != "" { // for example, the user's job already cancelled or refunded
		user.Remarks.NotTested = append(user.Remarks.NotTested, c.job.Name+" ("+why+")")
		return true
	}
	for _, op := range undelivered(h) {
		if why != "" {
			break
		}
		if failsHandler(op) {
			why = fmt.Sprintf("your program fails at each delivery of %s, although there was no fault. "+
				"If the event lacks a field, see docs/guides/STRIPE.md", op.Webhook.Type)
			c.logf("%s%s", why, c.outputExcerpt(h, func(w history.Worker) bool { return len(w.ErrorLines()) > 0 }))
		} else {
			line := fmt.Sprintf("the webhook %s, which gets %d even without a fault", op.Webhook.Type, op.Status)
			user.Remarks.NotTested = append(user.Remarks.NotTested, line)
		}
	}
	if why != "" {
		user.Doubts = append(user.Doubts, c.job.Name+": "+why)
	}
	return why != ""
}

// noteOnEvents returns a note listing the webhook event types that caused no write, or "" if there are none.
func noteOnEvents(events stripeEvents) string {
	unused := slices.DeleteFunc(slices.Sorted(maps.Keys(events)), func(kind string) bool { return events[kind] })
	switch {
	case len(unused) == 0:
		return ""
	case len(unused) == len(events):
		return "no webhook changed anything in your programs. They received " + strings.Join(unused, ", ")
	}
	return "these webhooks changed nothing in your programs: " + strings.Join(unused, ", ")
}
