package verdict

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// Confirmation records how reliably a finding reproduced when its failing run was executed again.
type Confirmation struct {
	// Tries counts the runs, including the original, and Shown counts those that had the anomaly. Both are 0 until
	// confirmation is complete.
	Shown, Tries int

	replacement *Outcome // supersedes the original run, which then stays unconfirmed
}

// confirmAll groups outcomes into findings, and checks that one run of each reproduces. A rerun may pass or reveal a
// different cause. In that case the outcome is replaced and the grouping starts over, until it is stable. The second
// result is the updated outcomes.
func (d *decider) confirmAll(all []Outcome) ([]Finding, []Outcome) {
	judged := map[string]bool{}
	for _, o := range all {
		judged[o.Fault.Key] = true
	}
	for {
		found, isSettled := d.findingsOf(all), true
		for i, f := range found {
			if d.awaitsSimplerFault(f, judged) || d.cache.results["test of "+f.Run.id()].missing != nil {
				continue
			}
			confirm := func() Confirmation { return d.confirm(f.Reproduction) }
			switch c, isFinal := cached(d, "repeats of "+f.Run.id(), confirm); {
			case !isFinal:
			case c.replacement != nil:
				d.replace(all, f.Run, *c.replacement)
				isSettled = false
			default:
				found[i].Confirmation = c
			}
		}
		if isSettled {
			return found, all
		}
	}
}

// awaitsSimplerFault reports whether the rerun that confirms f should wait for a pending fault that is scheduled
// earlier and is simpler to explain, as a crash is compared with a race. That fault may expose the same bug, and become
// its example in the report. judged contains the keys of the faults that have an outcome.
func (d *decider) awaitsSimplerFault(f Finding, judged map[string]bool) bool {
	own := slices.IndexFunc(d.Faults, func(each Fault) bool { return each.Key == f.Run.Fault.Key })
	return slices.ContainsFunc(d.Faults[:own], func(other Fault) bool {
		_, hasRun := d.Runs[other.Key]
		isWaiting := !judged[other.Key] && !hasRun && other.Kind != ""
		return isWaiting && other.Order < f.Run.Fault.Order
	})
}

// replace overwrites the entry for run in all with instead, the result of rerunning it. If instead is inconclusive and
// run shows several bugs, only the one that did not reproduce is dropped.
func (d *decider) replace(all []Outcome, run, instead Outcome) {
	switch at := slices.IndexFunc(all, func(o Outcome) bool { return o.Key == run.Key && o.Inconclusive == "" }); {
	case at < 0: // already replaced on behalf of another finding
	case instead.Inconclusive != "" && len(all[at].Attributions) > 1:
		isInDoubt := func(b Attribution) bool { return b.Cause == run.Cause }
		all[at].Attributions = items.Without(all[at].Attributions, isInDoubt)
		d.unconfirmed = append(d.unconfirmed, InconclusiveResult{run.Fault.Title, instead.Inconclusive})
	default:
		all[at] = instead
	}
}

// maxTries is the total number of runs spent on a result that may be nondeterministic.
const maxTries = 5

// confirm evaluates the confirmation runs of a failing run, and requests the next one if needed. Only the headline
// anomaly has to reproduce.
func (d *decider) confirm(repro Reproduction) Confirmation {
	o, anomaly, c := repro.Run, repro.Anomaly, Confirmation{Shown: 1, Tries: 1}
	if o.wasLong() { // already a 32-day confirmation run, and a finding gets only one
		return c
	}
	for ; c.needsAnotherRun(anomaly); c.Tries++ {
		again := o
		again.Key = fmt.Sprintf("repeat %d for %s %s (%t) of %s",
			c.Tries, anomaly.Subject, anomaly.Kind, IsUnfinished(anomaly), o.Key)
		again.Observation, _ = d.run(RunRequest{Key: again.Key, Confirm: &repro})
		second := d.judgeConfirmation(o, again, anomaly)
		switch {
		case d.missing != nil && d.NoLongRuns && d.missing.IsLong():
			d.missing = nil
			return d.withoutLongRun(o)
		case d.missing != nil:
			return Confirmation{}
		case d.supersedes(second, o, anomaly):
			return Confirmation{replacement: new(d.withMoreTime(second, anomaly))}
		case second.shows(anomaly):
			c.Shown++
		}
	}
	if anomaly.IsWording() && c.Shown < c.Tries { // the text may vary randomly, even without a fault
		c.replacement = d.asQuestions(o, oracle.AboutChance, func(each oracle.Anomaly) bool {
			return each.IsWording() && each.Subject == anomaly.Subject && !each.IsDeclared
		})
	}
	if c.Shown == 1 && c.replacement == nil {
		const doubt = "1 of %d runs ended with %s (%s). It may depend on timing"
		o.Inconclusive = fmt.Sprintf(doubt, c.Tries, anomaly.Headline(), anomaly.Text())
		c.replacement = &o
	}
	return c
}

// needsAnotherRun reports whether another confirmation run is needed. One successful reproduction is normally enough. A
// flaky anomaly, or one that only changes the text of a call, gets up to maxTries runs.
func (c Confirmation) needsAnotherRun(anomaly oracle.Anomaly) bool {
	isAlwaysShown := c.Shown == c.Tries
	switch {
	case c.Tries == 1:
		return true
	case c.Tries >= maxTries:
		return false
	case anomaly.IsWording():
		return isAlwaysShown // a single run with the usual text shows that the text varies
	}
	return !isAlwaysShown // measure how often a flaky anomaly occurs
}

// wasLong reports whether the run was allowed up to 32 virtual days instead of one.
func (o Outcome) wasLong() bool { return o.HadMoreTime && !o.Fault.OutlivesLease }

// supersedes reports whether a confirmation run replaces the first run because extra time changed the result. Given
// more time, a worker may finish its work, reveal why it cannot, or renew its lease during a slow call.
func (d *decider) supersedes(repeat, first Outcome, anomaly oracle.Anomaly) bool {
	if first.HadMoreTime || repeat.Inconclusive != "" || repeat.NotTested != first.NotTested {
		return false
	}
	if first.Fault.OutlivesLease && !repeat.shows(anomaly) {
		return true
	}
	endsDifferently := !repeat.shows(anomaly) || !repeat.hasCause(first.Cause)
	return IsUnfinished(anomaly) && endsDifferently && d.differsByTime(repeat, first)
}

// withMoreTime marks repeat as a rerun that got more virtual time, and so replaces the original failing run. It adds a
// note for the user if the extra time resolved the anomaly.
func (d *decider) withMoreTime(repeat Outcome, anomaly oracle.Anomaly) Outcome {
	repeat.HadMoreTime = true
	if IsUnfinished(anomaly) && len(repeat.Findings()) == 0 {
		repeat.Note = d.noteOnDelay(repeat)
	}
	return repeat
}

// asQuestions returns a copy of o in which the matching anomalies are downgraded to questions, or nil if none matches.
func (d *decider) asQuestions(o Outcome, topic oracle.Topic, matches func(oracle.Anomaly) bool) *Outcome {
	if !slices.ContainsFunc(o.Anomalies, matches) {
		return nil
	}
	o.Anomalies, o.Attributions = slices.Clone(o.Anomalies), nil
	for i, each := range o.Anomalies {
		if matches(each) {
			o.Anomalies[i] = each.AsQuestion(topic)
		}
	}
	if len(o.Findings()) > 0 {
		o.Attributions = d.attribute(o, o.Findings())
	}
	return &o
}

// withoutLongRun handles work that is unfinished after one virtual day, when --time leaves no room for the 32-day rerun
// that would show whether it is lost. The work is reported as a question for the user instead of as a bug.
func (d *decider) withoutLongRun(o Outcome) Confirmation {
	if o.HadMoreTime { // already the confirmation run of a slow call
		return Confirmation{Shown: 1, Tries: 1}
	}
	isUnfinished := func(each oracle.Anomaly) bool { return !each.IsQuestion() && IsUnfinished(each) }
	return Confirmation{replacement: d.asQuestions(o, oracle.AboutTime, isUnfinished)}
}

// shows reports whether the run has a definite anomaly with the same kind and subject as d.
func (o Outcome) shows(d oracle.Anomaly) bool {
	return slices.ContainsFunc(o.Findings(), func(other oracle.Anomaly) bool {
		return other.Kind == d.Kind && other.Subject == d.Subject
	})
}

// IsUnfinished reports whether an anomaly is missing or stuck work, which the program might still complete later.
func IsUnfinished(d oracle.Anomaly) bool {
	mayStillCome := d.Shape == oracle.General || d.Shape == oracle.Failed
	return d.Kind == oracle.Stuck || d.Kind == oracle.Lost && mayStillCome
}

// judgeConfirmation evaluates a confirmation run. A run that lasted longer than the baseline may differ only through
// scheduled work, such as a weekly report. In that case it is compared with a fault-free run of equal length.
func (d *decider) judgeConfirmation(first, again Outcome, anomaly oracle.Anomaly) Outcome {
	kept := again
	kept.History = withoutCleanup(again.History, anomaly)
	kept = d.judged(kept, 0)
	isAbout := func(o Outcome) bool {
		return slices.ContainsFunc(o.Open(), func(other oracle.Anomaly) bool {
			return other.Subject == anomaly.Subject
		})
	}
	hadMoreTime := IsUnfinished(anomaly) || first.HadMoreTime
	if !hadMoreTime || kept.shows(anomaly) || len(kept.Open()) == 0 {
		return kept
	}
	aged := d.judged(again, again.Lasted())
	cameLate := len(kept.History.Effects) < len(again.History.Effects)
	isGoneWithTime := isAbout(kept) && !isAbout(aged) && aged.Inconclusive == ""
	if IsUnfinished(anomaly) && !cameLate && isGoneWithTime {
		// The work was not completed. A cleanup only removed the evidence, for example by deleting all old jobs.
		return first
	}
	return aged
}

// withoutCleanup returns h without the deletions, after the first day, from the table in which d reports a missing row.
// Otherwise a row that is written late and purged after 30 days would still appear lost.
func withoutCleanup(h history.History, d oracle.Anomaly) history.History {
	if d.Kind == oracle.Lost && d.Field == compare.Whole {
		h.Effects = items.Filter(h.Effects, func(e history.Effect) bool {
			deletesRow := e.Kind == history.RowEffect && e.After == nil && oracle.GroupOf(e) == d.Subject
			return !deletesRow || d.Expectation.Count == 0 || !e.Committed.After(h.Start.Add(endOfDay(h)))
		})
	}
	return h
}

// noteOnDelay returns the note that tells the user that work was delayed but eventually completed.
func (d *decider) noteOnDelay(o Outcome) string {
	changes := planner.ChangesOf(o.History, d.Job.Heartbeats)
	if len(changes) > 0 && changes[len(changes)-1].Reply.Time > endOfDay(o.History) {
		return fmt.Sprintf("after some faults, work on the %s ends only a day or more later", d.Calibration.Noun)
	}
	const format = "after some faults, the %s looked unfinished at first, but the worker resumed it later"
	return fmt.Sprintf(format, d.Calibration.Noun)
}

// endOfDay returns the offset from the start of h by which a run of normal length, one virtual day, has ended.
func endOfDay(h history.History) time.Duration { return h.Skipped(math.MaxInt) + 24*time.Hour }

// Lasted returns the virtual time from the start of the run to its last reply, truncated to whole hours.
func (o Observation) Lasted() (age time.Duration) {
	for _, op := range o.History.Operations {
		age = max(age, op.Reply.Time)
	}
	return age.Truncate(time.Hour)
}

// differsByTime reports whether two runs with the same fault ended differently only because longer had more time.
//
// For example, both leave an order in the state `paying`, and in longer a sweep completes it after a week. The runs
// must have made the same kinds of changes up to the first clock jump of the settle step, and longer must have made
// further changes or timed out. Runs that diverge earlier differ by chance.
func (d *decider) differsByTime(longer, shorter Outcome) bool {
	split := func(h history.History) (before map[string]bool, continues bool) {
		firstJump := step.FirstQuiet
		for _, each := range h.Steps {
			if each.Kind == "settle" {
				firstJump = each.Time + step.FirstQuiet
			}
		}
		before = map[string]bool{}
		for _, each := range planner.ChangesOf(h, d.Job.Heartbeats) {
			if each.Reply.Time < firstJump {
				before[each.Shape] = true
			} else {
				continues = true
			}
		}
		return before, continues
	}
	before, continues := split(longer.History)
	expected, _ := split(shorter.History)
	return (continues || longer.TimedOut && !shorter.TimedOut) && maps.Equal(before, expected)
}
