package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
)

// outcome combines the oracle's result for a run with the planned fault that was injected.
type outcome struct {
	plan.Planned
	verdict.Outcome
}

func (r *renderer) outcomeOf(o verdict.Outcome) *outcome { return &outcome{r.WithKey(o.Fault.Key), o} }

// describeAnomaly formats an anomaly for a finding's list, as in "done twice: wallets.cents is 40 instead of 70".
func describeAnomaly(d oracle.Anomaly) string {
	if d.Topic != 0 {
		return d.Text() + " (which may not matter)"
	}
	return strings.ToLower(d.Headline()) + ": " + d.Text()
}

// Advice is a diagnosis as text: the mistake, why it causes the anomaly, and how to fix it. It is empty if the run has
// no diagnosis.
type Advice struct {
	// Mistake is a name that `lostreply explain` accepts, such as lost-update.
	Mistake string `json:"mistake,omitempty"`
	Why     string `json:"why,omitempty"`
	Fix     string `json:"fix,omitempty"`
}

// adviceOf renders the diagnosis of a run, with secrets masked. It omits the explanation (Why) if that names a table or
// service which appears neither in headline nor in lines, the printed timeline.
func (r *renderer) adviceOf(o *outcome, headline string, lines []string) Advice {
	hide := r.System.Conceal
	a := Advice{Mistake: o.Diagnosis.Mistake, Fix: hide(Fix(o.Diagnosis, r.Model.Noun))}
	why, mentions := Why(o.Diagnosis, r.Model.Noun)
	for i, name := range mentions {
		mentions[i] = hide(name)
	}
	if showsAll(append([]string{headline}, lines...), mentions) {
		a.Why = hide(why)
	}
	return a
}

// adviceLines returns the finding's non-empty Why, Fix and Note lines as {heading, text} pairs.
func (f Finding) adviceLines() [][2]string {
	all := [][2]string{{"Why", f.Why}, {"Fix", f.Fix}, {"Note", f.Caveat}}
	return slices.DeleteFunc(all, func(line [2]string) bool { return line[1] == "" })
}

// stateLines describes the expected and actual final state as {heading, text} pairs: the Want, End and Also lines. It
// returns up to most pairs, but always includes the differences that the user has declared important.
func (f Finding) stateLines(most int) (lines [][2]string) {
	heading := "Want"
	for _, each := range f.Serial {
		lines = append(lines, [2]string{heading, "as after " + each})
		heading = "or"
	}
	if f.Imbalance != "" {
		lines = append(lines, [2]string{"End", f.Imbalance})
	}
	var declared [][2]string
	for _, each := range f.Differences {
		if each.IsDeclared && !each.IsHeadline {
			declared = append(declared, [2]string{"Also", each.Text})
			f.Also = items.Filter(f.Also, func(text string) bool { return text != each.Text })
		}
	}
	most -= len(declared)
	const usualOthers = 2 // f.Also is sorted, most severe first
	others := slices.Clone(f.Also[:max(0, min(len(f.Also), usualOthers, most-len(lines)))])
	if last, more := len(others)-1, len(f.Differences)-1-len(declared)-len(others); last >= 0 && more > 0 {
		count := fmt.Sprintf("; %d more in the report", more)
		others[last] = story.Cut(others[last], Width-len("   Also  ")-len(count)) + count
	}
	for _, each := range others {
		lines = append(lines, [2]string{"Also", each})
	}
	return append(lines[:max(0, min(len(lines), most))], declared...)
}

// finding renders a finding. file is the path of its saved test, or empty if it has none yet.
func (r *renderer) finding(found verdict.Finding, file string) Finding {
	o, d, anomalies := r.outcomeOf(found.Run), found.Anomaly, slices.Clone(found.Run.Caused)
	hide, at := r.System.Conceal, r.locatedStory(o, anomalies, r.suspectsOf(o, d))
	f := Finding{
		Job: r.Job.Prefix(""), Name: found.Name, Headline: d.Headline(), Summary: hide(d.Text()),
		Advice: r.adviceOf(o, hide(d.Text()), at.story), Fault: hide(o.Outcome.Fault.Title),
		Story: at.story, Where: at.Where, Caveat: caveatOf(found), File: file,
		cause: o.Cause, subjects: found.Subjects, points: found.Points(), anomaly: d, rank: found.Run.Fault.Order,
		drawn: report.TrialFinding{Run: r.drawRun(o, anomalies, true)}, sightings: sightingsOf(r.Job.Name, found),
	}
	f.harmsStoredMoney = slices.ContainsFunc(found.Anomalies(), func(each oracle.Anomaly) bool {
		return each.IsStoredMoney && !each.IsQuestion()
	})
	f.drawn.Run.Source, f.triggers = at.excerpt, found.Extent().Triggers
	f.site, f.jobs = hide(o.Site()), []string{plan.NameFrom(cmp.Or(f.Job, plan.Unnamed), "-")}
	if pair := found.Run.Fault.Pair; pair != "" {
		f.Job, f.jobs = plan.PairText(pair), plan.JobsOfPair(pair)
	}
	if d.Kind == oracle.Violated {
		return r.withViolation(f, found)
	}
	isListed := map[string]bool{}
	for _, each := range o.Serial {
		order := r.DescribeOrder(each.Order)
		if len(each.Details) > 0 && order != "" && !isListed[order] {
			isListed[order] = true
			f.Serial = append(f.Serial, order+": "+hide(each.Text()))
		}
	}
	faults := map[string]bool{}
	for i, each := range found.Runs {
		if each.Fault.Kind != "" {
			faults[each.Fault.Key] = true
		}
		if books := r.Model.Discrepancy(each.OracleRun(), each.Caused[0]); f.Imbalance == "" && books != "" {
			if f.Imbalance = hide(books); i > 0 {
				f.Imbalance = "after another fault, " + f.Imbalance
			}
		}
	}
	f.Faults = len(faults)
	f.Differences, f.Also = differencesOf(found, hide)
	return f
}

// differencesOf returns all of a finding's differences from the expected state, and the significant ones to print as
// "Also" lines, at most one per table or call. hide masks secrets.
func differencesOf(found verdict.Finding, hide func(string) string) (all []Difference, also []string) {
	isListed := map[string]bool{found.Anomaly.Table + found.Anomaly.Subject: true}
	for _, each := range found.Anomalies() {
		text := hide(describeAnomaly(each))
		if !slices.ContainsFunc(found.Run.Anomalies, func(own oracle.Anomaly) bool { return own.SameDetail(each) }) {
			text = "after another fault, " + text // it may contradict the story
		}
		all = append(all, Difference{
			Name:       hide(each.AnswerKey()),
			Text:       text,
			IsHeadline: each.AnswerKey() == found.Anomaly.AnswerKey(),
			IsDeclared: each.IsDeclared && !each.IsQuestion(),
		})
		isMinor := each.IsQuestion() && (each.Stake != classify.Money || each.Call != nil)
		if !each.IsConsequence && !isMinor && !isListed[each.Table+each.Subject] {
			also, isListed[each.Table+each.Subject] = append(also, text), true
		}
	}
	return all, also
}

// caveatOf returns a warning if the confirmation runs did not always reproduce f, or else "".
func caveatOf(f verdict.Finding) string {
	if f.Shown == f.Tries {
		return ""
	}
	return fmt.Sprintf("It reproduced in only %d of %d runs, so its test may pass by chance", f.Shown, f.Tries)
}
