package try

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
)

// learnStripesJobs adds Stripe's jobs that follow the user's, and change something: see plan.StripesJobsAfter. It returns all jobs. The first
// gets the note about the events that change nothing.
func (s *session) learnStripesJobs(ctx context.Context, jobs []learnt, publish func([]learnt)) ([]learnt, error) {
	all, events := slices.Clone(jobs), map[string]bool{}
	note := func(pl *plan.Plan) {
		for kind, changes := range pl.Events() {
			events[kind] = events[kind] || changes
		}
	}
	for i, job := range jobs {
		note(plan.New(job.job, job.system.Loaded, job.lessons.Experiments))
		followers := plan.StripesJobsAfter(job.job, job.lessons.Experiments.Baseline)
		if len(followers) > 0 && (job.options.skips(plan.Stripe) || job.date.IsZero()) {
			why := map[bool]string{false: "--only or --skip leave out", true: "need the virtual clock"}[job.date.IsZero()]
			all[i].lessons.Remarks.NotTested = append(all[i].lessons.Remarks.NotTested, "Stripe's own jobs, which "+why)
			continue
		}
		if len(followers) > 0 {
			publish(handedOver(all))
		}
		learners, baselines, err := job.runFollowers(ctx, followers)
		if err != nil {
			return nil, err
		}
		group, during := errgroup.WithContext(ctx)
		var added []*learnt
		for at, t := range learners {
			if before := slices.IndexFunc(
				followers,
				func(j plan.Job) bool { return j.Name == t.job.Predecessor() },
			); before >= 0 {
				t.before = baselines[before].History
			}
			next := &learnt{t.runner, lessons{Experiments: t.experimentsOf(job.lessons.idle, baselines[at])}, complete}
			next.lessons.FirstRun.Took = baselines[at].took
			pl := plan.New(t.job, t.system.Loaded, next.lessons.Experiments)
			if t.rejectsFollower(baselines[at], &all[i].lessons) {
				continue
			} else if note(pl); !pl.HasWork() {
				continue
			}
			t.say("it %s", describeWork(pl.Points))
			err := s.giveFolder(t.runner, len(all)+len(added))
			added = append(added, next)
			group.Go(func() error {
				if err != nil {
					return err
				}
				return t.ofJob(t.finish(during, &next.lessons))
			})
		}
		if err := group.Wait(); err != nil {
			return nil, err
		}
		for _, each := range added {
			all = append(all, *each)
		}
	}
	all[0].lessons.Remarks.Notes = append(all[0].lessons.Remarks.Notes, noteOnEvents(events))
	return all, nil
}

// runFollowers runs each of Stripe's jobs without a fault.
func (job learnt) runFollowers(
	ctx context.Context,
	followers []plan.Job,
) (learners []*learner, baselines []*observation, _ error) {
	baselines = make([]*observation, len(followers))
	group, during := errgroup.WithContext(ctx)
	group.SetLimit(job.meter.parallel())
	for i, each := range followers {
		t := &learner{before: job.lessons.Experiments.Baseline, runner: new(*job.runner)}
		t.job, t.isLearning = each, false
		learners = append(learners, t)
		job.options.Stage("running Stripe's own jobs without a fault")
		group.Go(func() (err error) {
			if baselines[i], err = t.runValue(
				during,
				func(s *plan.Script) { s.Open(1) },
				nil,
			); errors.As(
				err,
				new(project.NeedsInput),
			) {
				baselines[i], err = &observation{}, nil
				baselines[i].Problem = "it leads to a call that can have no fake"
			}
			return err
		})
	}
	return learners, baselines, group.Wait()
}

// rejectsFollower reports whether the baseline of one of Stripe's jobs is no use, and tells the user's job why. That is no reason to stop: the
// user has not asked for it, and can't change it.
func (t *learner) rejectsFollower(r *observation, user *lessons) bool {
	h := r.History
	why, _, _ := strings.Cut(r.Problem, "\n")
	if len(h.Steps) > 0 && h.Steps[len(h.Steps)-1].Kind == history.StripeStep &&
		r.Problem != "" { // as when the job has cancelled, or refunded
		user.Remarks.NotTested = append(user.Remarks.NotTested, t.job.Name+" ("+why+")")
		return true
	}
	for _, op := range undelivered(h) {
		if why == "" && (op.Status == 0 || op.Status >= http.StatusInternalServerError) {
			why = fmt.Sprintf(
				"your program fails at each delivery of %s, although there was no fault. If the event lacks a field, see docs/STRIPE.md",
				op.Webhook.Type,
			)
			t.say("%s%s", why, t.printed(h, func(w history.Worker) bool { return len(w.ErrorLines()) > 0 }))
		} else if why == "" {
			user.Remarks.NotTested = append(
				user.Remarks.NotTested,
				fmt.Sprintf("the webhook %s, which gets %d even without a fault", op.Webhook.Type, op.Status),
			)
		}
	}
	if why != "" {
		user.Doubts = append(user.Doubts, t.job.Name+": "+why)
	}
	return why != ""
}

// noteOnEvents names the types of events for which the programs have changed nothing. It is empty if there are none.
func noteOnEvents(events map[string]bool) string {
	unused := slices.DeleteFunc(sortedKeys(events), func(kind string) bool { return events[kind] })
	switch {
	case len(unused) == 0:
		return ""
	case len(unused) == len(events):
		return "no event of Stripe has changed anything in your programs. They got " + strings.Join(unused, ", ")
	}
	return "these events of Stripe have changed nothing in your programs: " + strings.Join(unused, ", ")
}
