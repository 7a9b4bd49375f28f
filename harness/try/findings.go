package try

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
)

// confirmAll returns the findings of the runs. It repeats one run for each cause. That may clear the run, or show another
// cause, so it goes on until each cause has a run that has repeated.
func (t *trial) confirmAll(ctx context.Context, all []*tell.Outcome) ([]*tell.Suspicion, error) {
	confirmed := map[*tell.Outcome]tell.Suspicion{}
	for {
		found := tell.Suspicions(all)
		open := slices.DeleteFunc(slices.Clone(found), func(s *tell.Suspicion) bool {
			known, isKnown := confirmed[s.Runs[0]]
			s.IsRepeated, s.FailsACheck, s.Shown, s.Tries = known.IsRepeated, known.FailsACheck, known.Shown, known.Tries
			return isKnown
		})
		if len(open) == 0 || ctx.Err() != nil {
			return found, nil
		}
		t.Stage("running each finding again")
		var group errgroup.Group
		for _, s := range open {
			group.Go(func() error { return t.confirm(ctx, s) })
		}
		if err := group.Wait(); err != nil && ctx.Err() == nil {
			return nil, err
		}
		for _, s := range open {
			if s.IsRepeated {
				confirmed[s.Runs[0]] = *s
			}
		}
	}
}

// maxTries is how often a run is made in all, if its first repeat ends otherwise.
const maxTries = 5

// confirm runs the scenario of a suspicion as it will be saved. If that fails in the same way, it sets s.IsRepeated. Otherwise
// it changes the run's outcome to the one that counts instead.
func (t *trial) confirm(ctx context.Context, s *tell.Suspicion) error {
	o := s.Runs[0]
	d := tell.Leading(o.Harms)
	name := t.teller.NameOf(s.Cause, d)
	printed := t.system.Print(t.test(o, d, name, false))
	shown, tries := 1, 1
	var failing *observation
	for tries < maxTries && (tries == 1 || shown < tries) {
		key := fmt.Sprint("repeat ", tries, ": ", printed)
		again, err := t.saved.remember(key, func() (*observation, error) {
			return t.run(ctx, func(system *scenario.System) (*scenario.Scenario, error) {
				return scenario.LoadText(step.All(), t.system.Folder.FileOf(name), []byte(printed), system)
			})
		})
		if err != nil {
			return err
		}
		second := t.judgeRepeat(o, d, key, again)
		if err := ctx.Err(); err != nil { // the judge may have lacked an experiment
			return err
		}
		tries++
		t.teller.FindHarms(second)
		// Unfinished work is repeated with more time, in which the worker may finish it, or show why it does not. A slow
		// call is repeated with time in which the worker may renew its lease.
		knowsBetter := o.FaultName == plan.Slow && !second.Shows(d) ||
			tell.IsUnfinished(d) && (!second.Shows(d) || second.Cause != o.Cause) && t.differsByTime(second, o)
		if knowsBetter && !o.HadMoreTime && second.Doubt == "" {
			*o = *second
			o.HadMoreTime = true
			if tell.IsUnfinished(d) && len(o.Findings) == 0 {
				o.Notes = append(o.Notes, t.noteOnDelay(o.History))
			}
			return nil
		}
		if second.Shows(d) {
			shown, failing = shown+1, again
		}
	}
	if failing == nil {
		o.Harms, o.Doubt = nil, fmt.Sprintf("1 of %d runs ended with %s (%s). It may depend on timing", tries, d.Headline(), d.Text)
		return nil
	}
	s.IsRepeated, s.FailsACheck = true, failing.failsACheck()
	if shown < tries {
		s.Shown, s.Tries = shown, tries
	}
	return nil
}

// judgeRepeat judges the repeat of a run with the harm d. If that has had more time than the baseline, what differs may
// only come with the time, such as a weekly report. So it is then compared with a baseline that had the same time.
func (t *trial) judgeRepeat(first *tell.Outcome, d judge.Difference, key string, again *observation) *tell.Outcome {
	kept := *again
	kept.History = withoutCleanup(again.History, d)
	usual := t.judge(first.Planned, key, &kept, 0)
	isAbout := func(o *tell.Outcome) bool {
		return slices.ContainsFunc(slices.Concat(o.Findings, o.Questions), func(other judge.Difference) bool {
			return other.Subject == d.Subject
		})
	}
	if !tell.IsUnfinished(d) && !first.HadMoreTime || usual.Shows(d) || len(usual.Findings)+len(usual.Questions) == 0 {
		return usual
	}
	aged := t.judge(first.Planned, key, again, endOf(again.History).Truncate(time.Hour))
	cameLate := len(kept.History.Effects) < len(again.History.Effects)
	if tell.IsUnfinished(d) && !cameLate && isAbout(usual) && !isAbout(aged) && aged.Doubt == "" {
		// Time has only wiped out the traces, as a sweep does that deletes old jobs whether they are done or not.
		return first
	}
	return aged
}

// withoutCleanup returns a run in which the rows that d misses are not deleted after its first day. A log that is written
// late, and cleaned up after 30 days, would otherwise seem to be lost in the repeat too.
func withoutCleanup(h history.History, d judge.Difference) history.History {
	if d.Kind == judge.Lost && d.Field == "" {
		h.Effects = slices.DeleteFunc(slices.Clone(h.Effects), func(e history.Effect) bool {
			return e.Kind == history.RowEffect && e.After == nil && judge.GroupOf(e) == d.Subject &&
				e.Committed.After(h.Start.Add(longestSettle)) && d.Expectation.Count > 0
		})
	}
	return h
}

// noteOnDelay says why a run that has looked unfinished is no finding.
func (t *trial) noteOnDelay(h history.History) string {
	changes := plan.ChangesOf(h, t.Heartbeats)
	if len(changes) > 0 && changes[len(changes)-1].Reply.Time > longestSettle {
		return fmt.Sprintf("after some faults, work on the %s ends only a day or more later", t.Job.Noun)
	}
	return fmt.Sprintf("after some faults, the %s looked unfinished at first, but the worker has taken it up with more time", t.Job.Noun)
}

// longestSettle is more than the step settle takes, unless it is thorough.
const longestSettle = 24 * time.Hour

// endOf returns the age of a run at its last event.
func endOf(h history.History) (end time.Duration) {
	for _, op := range h.Operations {
		end = max(end, op.Reply.Time)
	}
	return end
}

// differsByTime reports whether two runs with one fault have ended differently because the first got more time. They
// then have made the same changes until their clocks took different ways, and the first has gone on after that.
// Otherwise the cause is chance.
func (t *trial) differsByTime(longer, shorter *tell.Outcome) bool {
	split := func(h history.History) (before map[string]bool, goesOn bool) {
		parting := step.FirstStretch
		for _, each := range h.Steps {
			if each.Kind == "settle" {
				parting = each.Time + step.FirstStretch
			}
		}
		before = map[string]bool{}
		for _, each := range plan.ChangesOf(h, t.Heartbeats) {
			if each.Reply.Time < parting {
				before[each.Shape] = true
			} else {
				goesOn = true
			}
		}
		return before, goesOn
	}
	before, goesOn := split(longer.History)
	expected, _ := split(shorter.History)
	return (goesOn || longer.TimedOut && !shorter.TimedOut) && maps.Equal(before, expected)
}
