package tell

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/verdict"
)

// outcome is a judged run, with all that the plan knows about its fault.
type outcome struct {
	plan.Planned
	verdict.Outcome
}

func (r *teller) outcomeOf(o verdict.Outcome) *outcome { return &outcome{r.WithKey(o.Fault.Key), o} }

// describeHarm says what else a cause leads to.
func describeHarm(d judge.Harm) string {
	switch {
	case d.Topic != 0:
		return d.Text + " (which may not matter)"
	case d.Call != nil && d.Field == "" && !strings.Contains(d.Text, d.Call.Server):
		return fmt.Sprintf("%s: %s at %s", strings.ToLower(d.Headline()), d.Text, d.Call.Server)
	}
	return strings.ToLower(d.Headline()) + ": " + d.Text
}

// Advice names the mistake of a finding or a question. It is empty if the operations show none.
type Advice struct {
	// Mistake is a name that `lostreply explain` takes, such as lost-update.
	Mistake string `json:"mistake,omitempty"`
	Why     string `json:"why,omitempty"`
	Fix     string `json:"fix,omitempty"`
}

func (r *teller) adviceOf(o *outcome) Advice {
	return Advice{o.Diagnosis.Mistake, r.System.Conceal(o.Diagnosis.Why), r.System.Conceal(o.Diagnosis.Fix)}
}

// Lines returns the Why and the Fix, each with its heading. Lostreply is the command that starts it.
func (a Advice) Lines(lostreply string) [][2]string {
	if a.Mistake == "" {
		return nil
	}
	return [][2]string{{"Why", a.Why}, {"Fix", a.Fix + ". More: " + lostreply + " explain " + a.Mistake}}
}

// finding words a finding whose test is in a file.
func (r *teller) finding(found verdict.Finding, file string) Finding {
	o, d, harms := r.outcomeOf(found.Run), found.Harm, slices.Clone(found.Run.Caused)
	hide, at := r.System.Conceal, r.locatedStory(o, harms, r.suspectsOf(o, d))
	f := Finding{
		Job: r.Job.Prefix(""), Name: found.Name, Headline: d.Headline(), Summary: hide(d.Text), Advice: r.adviceOf(o),
		Story: at.story, Where: at.Where, Repeats: repeatsOf(found), File: file,
		cause: o.Cause, subjects: found.Subjects, points: found.Points(), difference: d, rank: found.Run.Fault.Order,
		drawn: report.TrialFinding{Run: r.drawRun(o, harms, true)},
	}
	f.drawn.Run.Source = at.excerpt
	if o.Pair != "" {
		f.Job = plan.PairText(o.Pair)
	}
	for _, each := range o.Serial {
		if order := r.Describe(
			each.Order,
		) + ": "; each.Text != "" && order != ": " &&
			!slices.ContainsFunc(f.Serial, func(line string) bool { return strings.HasPrefix(line, order) }) {
			f.Serial = append(f.Serial, order+hide(each.Text))
		}
	}
	var questions []judge.Harm
	faults := map[string]bool{}
	for i, each := range found.Runs {
		harms, questions = append(harms, each.Caused...), append(questions, each.Questions()...)
		if each.Fault.Kind != "" {
			faults[each.Fault.Key] = true
		}
		if books := r.Model.Books(each.TestRun(), each.Caused[0]); f.Books == "" && books != "" {
			f.Books = hide(map[bool]string{true: "after another fault, "}[i > 0] + books)
		}
	}
	f.Faults = len(faults)
	slices.SortStableFunc(harms, judge.Compare)
	told := map[string]bool{d.Table + d.Subject: true}
	for _, each := range slices.Concat(harms, questions) {
		if !told[each.Table+each.Subject] {
			f.Also = append(f.Also, hide(describeHarm(each)))
		}
		told[each.Table+each.Subject] = true
	}
	return f
}

// repeatsOf returns Finding.Repeats.
func repeatsOf(f verdict.Finding) string {
	switch {
	case f.Tries == 0 && verdict.IsUnfinished(f.Harm) && !f.Run.HadMoreTime:
		return "It was " + Unfinished + ", and got no more time, as try was interrupted"
	case f.Tries == 0:
		return "It was not run again, as try was interrupted"
	case f.Shown < f.Tries:
		return fmt.Sprintf("It has shown in only %d of %d runs, so its test may pass by chance", f.Shown, f.Tries)
	}
	return ""
}

// Comment returns the first lines of a finding's test. They may have secrets.
func Comment(f verdict.Finding) string {
	return fmt.Sprintf(
		"# %s: %s. %s.\n# To accept it instead:  lostreply accept %s\n",
		f.Harm.Headline(),
		f.Harm.Text,
		cmp.Or(repeatsOf(f), "This test fails whenever the worker has this bug"),
		f.Name,
	)
}
