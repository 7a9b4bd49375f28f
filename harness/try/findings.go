package try

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// suspicion is a cause with the runs that have shown it. It becomes a finding when one of them repeats.
type suspicion struct {
	cause
	subjects []string   // that they harm
	runs     []*outcome // the one that tells it best is the first
	// again is the repeat of the first run. It is nil if there was no time for one.
	again *observation
	// shown is in how many of the tries the first run has shown it, if that is not all.
	shown, tries int
}

// findHarms sets the findings of a run that the user has not accepted, and their cause.
func (r *reporter) findHarms(o *outcome) {
	o.harms = nil
	for harms := o.Findings; len(harms) > 0 && o.Doubt == ""; {
		o.cause = r.causeOf(o, harms)
		d := leading(harms)
		name := r.nameOf(o.cause, d)
		reason, isAccepted := r.system.loaded().Accept.Get(name)
		if !isAccepted {
			o.harms = harms
			return
		}
		o.Notes = append(o.Notes, fmt.Sprintf("you accept %s (%s): %s", name, d.Text, reason))
		o.accepted = append(o.accepted, name)
		// What differs in the stores follows from it. Another call or amount is a harm of its own.
		harms = slices.DeleteFunc(slices.Clone(harms), func(other judge.Difference) bool {
			return other.Subject == d.Subject || other.Call == nil && !other.Money
		})
	}
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9]+`)

// nameFrom makes a name for a file or for YAML from any text. The separator replaces all but letters and digits.
func nameFrom(text, separator string) string {
	return strings.Trim(notInNames.ReplaceAllString(text, separator), separator)
}

// nameOf is the name of a finding, and of its scenario. It is the same in the next try.
func (r *reporter) nameOf(c cause, d judge.Difference) string {
	subject := d.Subject
	if place, object, _ := strings.Cut(subject, "."); d.Call == nil && object != "" {
		if _, isStore := r.system.loaded().StoreOf(text(place)); isStore {
			column, _, _ := strings.Cut(d.Field, ".")
			subject = object + "-" + strings.TrimPrefix(column, "value")
		}
	}
	return nameFrom(r.system.conceal(c.Route+subject)+"-"+d.Kind.String()+c.Mistake.suffix(d.Kind), "-")
}

// suspicions groups the runs that have done harm by their cause. The run with the worst harm tells it. Among equals, that
// is the first without a rival, whose story is simpler.
func suspicions(all []*outcome) (found []*suspicion) {
	for _, o := range all {
		if len(o.harms) == 0 {
			continue
		}
		joined := &suspicion{cause: o.cause, runs: []*outcome{o}}
		for _, d := range o.harms {
			joined.subjects = append(joined.subjects, d.Subject)
		}
		found = slices.DeleteFunc(found, func(s *suspicion) bool {
			isSame := isShared(s.cause, o.cause, s.subjects, joined.subjects)
			if isSame {
				joined.runs, joined.subjects = append(s.runs, joined.runs...), append(s.subjects, joined.subjects...)
			}
			return isSame
		})
		found = append(found, joined)
	}
	for _, s := range found {
		slices.SortStableFunc(s.runs, func(a, b *outcome) int {
			return cmp.Or(judge.Compare(leading(a.harms), leading(b.harms)), a.order()-b.order())
		})
	}
	return found
}

// order is the place of a run among those with equal harm.
func (o *outcome) order() int {
	const last = 1 << 20
	switch {
	case o.isRival() && (o.needsClock || o.name == race):
		return 2*last + o.rank
	case o.isRival():
		return last + o.rank
	}
	return o.rank
}

// confirmAll returns the findings of the runs. It repeats one run for each cause. That may clear the run, or show another
// cause, so it goes on until each cause has a run that has repeated.
func (r *reporter) confirmAll(ctx context.Context, all []*outcome) ([]*suspicion, error) {
	confirmed := map[*outcome]suspicion{}
	for {
		found := suspicions(all)
		open := slices.DeleteFunc(slices.Clone(found), func(s *suspicion) bool {
			known, isKnown := confirmed[s.runs[0]]
			s.again, s.shown, s.tries = known.again, known.shown, known.tries
			return isKnown
		})
		if len(open) == 0 || ctx.Err() != nil {
			return found, nil
		}
		r.Stage("running each finding again")
		var group errgroup.Group
		for _, s := range open {
			group.Go(func() error { return r.confirm(ctx, s) })
		}
		if err := group.Wait(); err != nil && ctx.Err() == nil {
			return nil, err
		}
		for _, s := range open {
			if s.again != nil {
				confirmed[s.runs[0]] = *s
			}
		}
	}
}

// maxTries is how often a run is made in all, if its first repeat ends otherwise.
const maxTries = 5

// confirm runs the scenario of a suspicion as it will be saved. If that fails in the same way, it sets s.again. Otherwise
// it changes the run's outcome to the one that counts instead.
func (r *reporter) confirm(ctx context.Context, s *suspicion) error {
	o := s.runs[0]
	d := leading(o.harms)
	name := r.nameOf(s.cause, d)
	printed := r.system.print(r.test(o, d, name, false))
	shown, tries := 1, 1
	var failing *observation
	for tries < maxTries && (tries == 1 || shown < tries) {
		key := fmt.Sprint("repeat ", tries, ": ", printed)
		again, err := r.saved.remember(key, func() (*observation, error) {
			return r.run(ctx, func(system *scenario.System) (*scenario.Scenario, error) {
				return scenario.LoadText(step.All(), r.folder.fileOf(name), []byte(printed), system)
			})
		})
		if err != nil {
			return err
		}
		second := r.judge(o.planned, key, again)
		if isUnfinished(d) && !second.shows(d) && len(second.Findings)+len(second.Questions) > 0 {
			again.lasted = endOf(again.History).Truncate(time.Hour) // what differs may only come with the time
			second = r.judge(o.planned, key, again)
		}
		if err := ctx.Err(); err != nil { // the judge may have lacked an experiment
			return err
		}
		tries++
		r.findHarms(second)
		// Unfinished work is repeated with more time, in which the worker may finish it, or show why it does not. A slow
		// call is repeated with time in which the worker may renew its lease.
		knowsBetter := o.name == slow && !second.shows(d) ||
			isUnfinished(d) && (!second.shows(d) || second.cause != o.cause) && r.differsByTime(second, o)
		if knowsBetter && !o.hadMoreTime && second.Doubt == "" {
			*o = *second
			o.hadMoreTime = true
			if changes := changesOf(o.History, r.heartbeats); len(o.Findings) == 0 && len(changes) > 0 &&
				changes[len(changes)-1].Reply.Time > longestSettle {
				o.Notes = append(o.Notes, fmt.Sprintf("after some faults, work on the %s ends only a day or more later", r.job.noun))
			}
			return nil
		}
		if second.shows(d) {
			shown, failing = shown+1, again
		}
	}
	if failing == nil {
		o.harms, o.Doubt = nil, fmt.Sprintf("1 of %d runs ended with %s (%s). It may depend on timing", tries, d.Headline(), d.Text)
		return nil
	}
	s.again = failing
	if shown < tries {
		s.shown, s.tries = shown, tries
	}
	return nil
}

// shows reports whether a run has a finding like d.
func (o *outcome) shows(d judge.Difference) bool {
	return slices.ContainsFunc(o.Findings, func(other judge.Difference) bool {
		return other.Kind == d.Kind && other.Subject == d.Subject
	})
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
func (t *trial) differsByTime(longer, shorter *outcome) bool {
	split := func(h history.History) (before map[string]bool, goesOn bool) {
		parting := step.FirstStretch
		for _, each := range h.Steps {
			if each.Kind == "settle" {
				parting = each.Time + step.FirstStretch
			}
		}
		before = map[string]bool{}
		for _, each := range changesOf(h, t.heartbeats) {
			if each.Reply.Time < parting {
				before[each.shape] = true
			} else {
				goesOn = true
			}
		}
		return before, goesOn
	}
	before, goesOn := split(longer.History)
	expected, _ := split(shorter.History)
	return (goesOn || longer.timedOut && !shorter.timedOut) && maps.Equal(before, expected)
}

// isUnfinished reports whether more time could still make a difference go away.
func isUnfinished(d judge.Difference) bool {
	return d.Kind == judge.Stuck || d.Kind == judge.Lost && (d.Shape == judge.Plain || d.Shape == judge.Failed)
}

// announce saves the scenario of a finding, and adds the finding to the report.
func (r *reporter) announce(s *suspicion) (err error) {
	o := s.runs[0]
	d := leading(o.harms)
	hide, name, advice := r.system.conceal, r.nameOf(s.cause, d), r.explain(o, d)
	f := Finding{
		Job: r.job.prefix(""), Name: name, Headline: d.Headline(), Summary: hide(d.Text), Why: hide(advice.why), Fix: hide(advice.fix),
		Story: story.Text(r.storyOf(o, o.harms)),
		cause: s.cause, subjects: s.subjects, difference: d, rank: o.order(),
		drawn: report.TrialFinding{Run: r.drawRun(o, o.harms, true)},
	}
	harms := slices.Clone(o.harms)
	for _, each := range s.runs {
		harms = append(harms, each.harms...)
		if each.name != noFault.name {
			f.Faults++
		}
		if books := r.baseline.Books(r.runOf(each.planned, each.observation), leading(each.harms)); f.Books == "" && books != "" {
			f.Books = hide(map[bool]string{false: "after another fault, "}[each == o] + books)
		}
	}
	slices.SortStableFunc(harms, judge.Compare)
	// Of the rest, it is not known whether it matters. But it ends with the same fix.
	told := map[string]bool{d.Table + d.Subject: true}
	for _, each := range slices.Concat(harms, o.Questions) {
		r.harmed[each.Table] = true
		if !told[each.Table+each.Subject] {
			f.Also = append(f.Also, hide(describeHarm(each)))
		}
		told[each.Table+each.Subject] = true
	}
	switch {
	case s.again == nil:
		f.Repeats = "It was not run again, as try was interrupted"
	case s.tries > 0:
		f.Repeats = fmt.Sprintf("It has shown in only %d of %d runs, so its test may pass by chance", s.shown, s.tries)
	case !s.again.failsACheck():
		r.NotTested = append(r.NotTested, name+" by its saved scenario, whose checks don't show it")
	}
	comment := fmt.Sprintf("# %s: %s. %s.\n# To accept it instead, add to system.yaml:  accept: {%s: YOUR REASON}\n",
		f.Headline, f.Summary, cmp.Or(f.Repeats, "This test fails whenever the worker has this bug"), name)
	f.File, err = r.folder.save(name, comment, func(name string) string { return r.system.print(r.test(o, d, name, true)) })
	r.Findings = append(r.Findings, f)
	return err
}

// describeHarm says what else a cause leads to.
func describeHarm(d judge.Difference) string {
	switch {
	case d.Topic != 0:
		return d.Text + " (which may not matter)"
	case d.Call != nil && d.Field == "" && !strings.Contains(d.Text, d.Call.Server):
		return fmt.Sprintf("%s: %s at %s", strings.ToLower(d.Headline()), d.Text, d.Call.Server)
	}
	return strings.ToLower(d.Headline()) + ": " + d.Text
}
