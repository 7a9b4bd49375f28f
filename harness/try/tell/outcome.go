package tell

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/try/plan"
)

// Outcome is a run with a fault, and its verdict.
type Outcome struct {
	plan.Planned
	report.Result
	judge.Verdict
	Run      judge.TestRun // as the judge has seen it
	TimedOut bool          // a worker has stopped waiting for a reply that never came
	Key      string        // under which the run is saved
	// Harms are the findings that the user has not accepted, and Accepted has the names of the others.
	Harms    []judge.Difference
	Cause    Cause
	Accepted []string

	IsJudged    bool
	HadMoreTime bool // it replaces a run that has left work unfinished
}

// HeldFor returns the operation that a run has held and released, and the step that has released it.
func (o *Outcome) HeldFor() (*history.Operation, history.Step) {
	step := o.History.Steps[slices.IndexFunc(o.History.Steps, func(s history.Step) bool { return s.Kind == "release" })]
	events := o.History.Events()
	return events[slices.IndexFunc(events, func(e history.Event) bool { return e.Sequence == step.Event })].Operation, step
}

// gaveUpWaiting reports whether a worker has ended, or has repeated a call, while the reply to that was held.
func (o *Outcome) gaveUpWaiting() bool {
	call, release := o.HeldFor()
	return o.History.Of(call.WorkerID).Any(func(op *history.Operation) bool {
		at := max(op.Request.Sequence, op.Reply.Sequence)
		return at > call.Reply.Sequence && at <= release.After && (op.Kind == history.Exit || op.Label() == call.Label())
	})
}

// Suspicion is a cause with the runs that have shown it. It becomes a finding when one of them repeats.
type Suspicion struct {
	Cause
	subjects []string   // that they harm
	Runs     []*Outcome // the one that tells it best is the first
	// IsRepeated is false if there was no time to repeat the first run. FailsACheck says that its test has then failed.
	IsRepeated, FailsACheck bool
	// Shown is in how many of the tries the first run has shown it, if that is not all.
	Shown, Tries int
}

// FindHarms sets the findings of a run that the user has not accepted, and their cause.
func (r *Teller) FindHarms(o *Outcome) {
	o.Harms = nil
	for harms := o.Findings; len(harms) > 0 && o.Doubt == ""; {
		o.Cause = r.causeOf(o, harms)
		d := Leading(harms)
		name := r.NameOf(o.Cause, d)
		reason, isAccepted := r.System.Loaded().Accept.Get(name)
		if !isAccepted {
			o.Harms = harms
			return
		}
		o.Notes = append(o.Notes, fmt.Sprintf("you accept %s (%s): %s", name, d.Text, reason))
		o.Accepted = append(o.Accepted, name)
		// What differs in the stores follows from it. Another call or amount is a harm of its own.
		harms = slices.DeleteFunc(slices.Clone(harms), func(other judge.Difference) bool {
			return other.Subject == d.Subject || other.Call == nil && !other.Money
		})
	}
}

// NameOf is the name of a finding, and of its scenario. It is the same in the next try.
func (r *Teller) NameOf(c Cause, d judge.Difference) string {
	subject := d.Subject
	if place, object, _ := strings.Cut(subject, "."); d.Call == nil && object != "" {
		if _, isStore := r.System.Loaded().StoreOf(text(place)); isStore {
			column, _, _ := strings.Cut(d.Field, ".")
			subject = object + "-" + strings.TrimPrefix(column, "value")
		}
	}
	return plan.NameFrom(r.System.Conceal(c.Route+subject)+"-"+d.Kind.String()+c.Mistake.suffix(d.Kind), "-")
}

// Suspicions groups the runs that have done harm by their cause. The run with the worst harm tells it. Among equals, that
// is the first without a rival, whose story is simpler.
func Suspicions(all []*Outcome) (found []*Suspicion) {
	for _, o := range all {
		if len(o.Harms) == 0 {
			continue
		}
		joined := &Suspicion{Cause: o.Cause, Runs: []*Outcome{o}}
		for _, d := range o.Harms {
			joined.subjects = append(joined.subjects, d.Subject)
		}
		found = slices.DeleteFunc(found, func(s *Suspicion) bool {
			isSame := isShared(s.Cause, o.Cause, s.subjects, joined.subjects)
			if isSame {
				joined.Runs, joined.subjects = append(s.Runs, joined.Runs...), append(s.subjects, joined.subjects...)
			}
			return isSame
		})
		found = append(found, joined)
	}
	for _, s := range found {
		slices.SortStableFunc(s.Runs, func(a, b *Outcome) int {
			return cmp.Or(judge.Compare(Leading(a.Harms), Leading(b.Harms)), a.order()-b.order())
		})
	}
	return found
}

// order is the place of a run among those with equal harm.
func (o *Outcome) order() int {
	const last = 1 << 20
	switch {
	case o.IsRival() && (o.NeedsClock || o.FaultName == plan.Race):
		return 2*last + o.Rank
	case o.IsRival():
		return last + o.Rank
	}
	return o.Rank
}

// Shows reports whether a run has a finding like d.
func (o *Outcome) Shows(d judge.Difference) bool {
	return slices.ContainsFunc(o.Findings, func(other judge.Difference) bool {
		return other.Kind == d.Kind && other.Subject == d.Subject
	})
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

// Announce adds a finding to the report. It calls save with the name of its test and a comment, and that returns the file.
func (r *Teller) Announce(s *Suspicion, save func(name, comment string) (string, error)) (err error) {
	o := s.Runs[0]
	d := Leading(o.Harms)
	hide, name, advice := r.System.Conceal, r.NameOf(s.Cause, d), r.explain(o, d)
	f := Finding{
		Job: r.Job.Prefix(""), Name: name, Headline: d.Headline(), Summary: hide(d.Text), Why: hide(advice.why), Fix: hide(advice.fix),
		Story: story.Text(r.storyOf(o, o.Harms)),
		cause: s.Cause, subjects: s.subjects, difference: d, rank: o.order(),
		drawn: report.TrialFinding{Run: r.drawRun(o, o.Harms, true)},
	}
	harms := slices.Clone(o.Harms)
	for _, each := range s.Runs {
		harms = append(harms, each.Harms...)
		if each.FaultName != plan.NoFault.FaultName {
			f.Faults++
		}
		if books := r.Model.Books(each.Run, Leading(each.Harms)); f.Books == "" && books != "" {
			f.Books = hide(map[bool]string{false: "after another fault, "}[each == o] + books)
		}
	}
	slices.SortStableFunc(harms, judge.Compare)
	// Of the rest, it is not known whether it matters. But it ends with the same fix.
	told := map[string]bool{d.Table + d.Subject: true}
	for _, each := range slices.Concat(harms, o.Questions) {
		r.harmed = append(r.harmed, each.Table)
		if !told[each.Table+each.Subject] {
			f.Also = append(f.Also, hide(describeHarm(each)))
		}
		told[each.Table+each.Subject] = true
	}
	switch {
	case !s.IsRepeated:
		f.Repeats = "It was not run again, as try was interrupted"
	case s.Tries > 0:
		f.Repeats = fmt.Sprintf("It has shown in only %d of %d runs, so its test may pass by chance", s.Shown, s.Tries)
	case !s.FailsACheck:
		r.NotTested = append(r.NotTested, name+" by its saved scenario, whose checks don't show it")
	}
	comment := fmt.Sprintf("# %s: %s. %s.\n# To accept it instead, add to system.yaml:  accept: {%s: YOUR REASON}\n",
		f.Headline, f.Summary, cmp.Or(f.Repeats, "This test fails whenever the worker has this bug"), name)
	f.File, err = save(name, comment)
	r.Findings = append(r.Findings, f)
	return err
}

// IsUnfinished reports whether more time could still make a difference go away.
func IsUnfinished(d judge.Difference) bool {
	return d.Kind == judge.Stuck || d.Kind == judge.Lost && (d.Shape == judge.General || d.Shape == judge.Failed)
}

func text(value string) yaml.Text { return yaml.Text{Value: value} }
