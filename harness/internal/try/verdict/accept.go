package verdict

import (
	"cmp"
	"maps"
	"slices"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
)

// Acceptance is one entry under `accept` in system.yaml: a known bug that must not fail the verdict.
type Acceptance struct {
	// After maps a class of fault, such as "crash at stripe", to the differences that are tolerated after it, in the
	// syntax of compare.ParseException.
	After map[string][]string
}

// trigger returns the class of the run's fault and the store, service or program where it was injected, such as "crash
// at stripe" or "error at main". It is a key under `accept` in system.yaml, and names no SQL statement so that it
// survives a refactoring.
func (o Outcome) trigger() string {
	if o.Fault.Kind == "" {
		return "no fault"
	}
	return o.Fault.Family.Trigger() + " at " + cmp.Or(o.Fault.To, "the job")
}

// Exceptions returns the exceptions that the job's `accept` entries make, sorted by entry.
func (in Input) Exceptions() (all []compare.Exception) {
	for _, name := range slices.Sorted(maps.Keys(in.Known)) {
		for fault, texts := range in.Known[name].After {
			for _, text := range texts {
				e, _ := compare.ParseException(text) // an invalid one covers nothing
				e.Class, e.Fault, e.Entry = e.Masked(in.Conceal), fault, name
				all = append(all, e)
			}
		}
	}
	return all
}

// acceptedAfter returns the exceptions that apply after the fault of o.
func (d *decider) acceptedAfter(o Outcome) []compare.Exception {
	return slices.DeleteFunc(d.Exceptions(), func(e compare.Exception) bool { return e.Fault != o.trigger() })
}

// Accepted is an anomaly that an `accept` entry in system.yaml covers, with the name of that entry.
type Accepted struct {
	Name    string
	Anomaly oracle.Anomaly
}

// Accepting returns the entries that `lostreply accept` writes for the findings and questions whose names match. An
// entry lists every difference that the finding caused in any run, including consequences. Questions raised by a
// finding's runs are included only if isAll is true, meaning that the user accepts everything.
func (v Verdict) Accepting(matches func(name string) bool, isAll bool) map[string]Acceptance {
	all := map[string]Acceptance{}
	add := func(name string, o Outcome, covers func(oracle.Anomaly) bool) {
		for _, h := range o.Anomalies {
			if h.Rule != "" || !covers(h) && !h.IsConsequence {
				continue
			}
			if all[name].After == nil {
				all[name] = Acceptance{map[string][]string{}}
			}
			after := all[name].After
			after[o.trigger()] = slices.Compact(
				slices.Sorted(slices.Values(append(after[o.trigger()], h.Exception().String()))),
			)
		}
	}
	for _, f := range slices.DeleteFunc(v.Findings(), func(f Finding) bool { return !matches(f.Name) }) {
		for _, o := range f.Runs {
			add(f.Name, o, func(h oracle.Anomaly) bool {
				isSame := func(caused oracle.Anomaly) bool { return caused.Exception() == h.Exception() }
				return isAll && h.IsQuestion() || slices.ContainsFunc(o.Caused, isSame)
			})
		}
		for _, q := range v.allQuestions { // also accept the questions that were suppressed in favor of this finding
			if q.isCoveredBy(f) {
				v.acceptQuestion(q, func(o Outcome) { add(f.Name, o, q.Asks) })
			}
		}
	}
	for _, q := range slices.DeleteFunc(v.Questions(), func(q Question) bool { return !matches(q.Name) }) {
		v.acceptQuestion(q, func(o Outcome) { add(q.Name, o, q.Asks) })
	}
	return all
}

func (v Verdict) acceptQuestion(q Question, add func(Outcome)) {
	for _, o := range v.outcomes {
		if o.Inconclusive == "" && (len(o.Findings()) == 0 || len(q.Run.Attributions) > 0) &&
			slices.ContainsFunc(o.Questions(), q.Asks) {
			add(o)
		}
	}
}
