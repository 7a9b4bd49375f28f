package verdict

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/try/plan"
)

// Invariants are evaluated independently of the comparison with the baseline, so no role, question or "not tested"
// result can hide a violation. Each violated invariant becomes one finding that contains all violating runs.

// addViolations adds a finding for each violated invariant, and marks v inconclusive for each that could not be
// evaluated. It inspects d.used, so it must be called after all other steps that read runs.
func (d *decider) addViolations(v *Verdict) {
	if len(d.Calibration.Baseline.Invariants) == 0 {
		return
	}
	for runs := d.runsWithJob(v.outcomes); len(runs) > 0; runs = runs[1:] {
		for _, result := range runs[0].History.Invariants {
			if result.Problem != "" {
				v.markInvariantInconclusive(runs[0], result.Name, "could not be evaluated: "+result.Problem)
			} else if result.Violations > 0 {
				runs = append(runs, d.addViolation(v, d.violating(runs[0], result))...)
			}
		}
	}
}

// breaksInvariant reports whether an invariant is violated, or can't be evaluated, in a completed run.
func (d *decider) breaksInvariant(w RunRequest) bool {
	return slices.ContainsFunc(d.Runs[w.Key].History.Invariants, func(result history.Invariant) bool {
		return result.Violations > 0 || result.Problem != ""
	})
}

func (v *Verdict) markInvariantInconclusive(o Outcome, name, why string) {
	v.inconclusive = append(v.inconclusive,
		InconclusiveResult{o.Fault.Title, fmt.Sprintf("the invariant %q %s", name, why)})
}

// addViolation adds a run to the finding for the invariant that it violates, unless the violation is accepted or
// resolves with more time. In the latter case it returns the longer run, whose late work may violate another invariant.
func (d *decider) addViolation(v *Verdict, o Outcome) (further []Outcome) {
	anomaly := o.Caused[0]
	if anomaly.AcceptedAs != "" {
		own := v.outcomeFor(o)
		own.Accepted = append(slices.Clone(own.Accepted), Accepted{anomaly.AcceptedAs, anomaly})
		return nil
	}
	at := slices.IndexFunc(v.findings, func(f Finding) bool { return f.Run.Cause == o.Cause })
	if at < 0 {
		test := Reproduction{Name: d.nameOfInvariant(anomaly.Name), Run: o, Anomaly: anomaly}
		key := fmt.Sprintf("invariant %q in %s", anomaly.Name, o.Key)
		c, isFinal := cached(d, key, func() Confirmation { return d.confirmViolation(key, test) })
		switch {
		case !isFinal:
		case c.replacement != nil:
			own := v.outcomeFor(o)
			own.Note = cmp.Or(own.Note, fmt.Sprintf("in some runs, %q holds only with more time", anomaly.Name))
			if o.HadMoreTime {
				return nil
			}
			return []Outcome{*c.replacement}
		case c.Shown == 1:
			why := fmt.Sprintf("was violated in 1 of %d runs. It may depend on timing", c.Tries)
			v.markInvariantInconclusive(o, anomaly.Name, why)
			return nil
		}
		at = len(v.findings)
		v.findings = append(v.findings, Finding{Reproduction: test, Subjects: []string{anomaly.Name}, Confirmation: c})
	}
	v.findings[at].Runs = append(v.findings[at].Runs, o)
	own := v.outcomeFor(o)
	own.Violations = append(slices.Clone(own.Violations), anomaly)
	return nil
}

// outcomeFor returns the verdict's outcome for the fault of a run. If there is none, it adds a placeholder that does
// not count as an injected fault.
func (v *Verdict) outcomeFor(run Outcome) *Outcome {
	at := slices.IndexFunc(v.outcomes, func(o Outcome) bool { return o.Fault.Key == run.Fault.Key })
	if at < 0 {
		at, v.outcomes = len(v.outcomes), append(v.outcomes, Outcome{Fault: Fault{Key: run.Fault.Key}, Key: run.Key})
	}
	return &v.outcomes[at]
}

// violating returns a copy of o whose only anomaly is the given invariant violation.
func (d *decider) violating(o Outcome, result history.Invariant) Outcome {
	accepted, baseline := d.acceptedAfter(o), d.Calibration.Baseline
	test := o.Fault.Judged.RunKind
	if d.Calibration.Two.Invariants != nil && (test == oracle.Race || test == oracle.NextJob) {
		baseline = d.Calibration.Two
	}
	if baseline.Invariant(result.Name).Violations >= result.Violations { // the fault added no violation
		accepted = append(accepted, d.acceptedAfter(Outcome{})...)
	}
	o.Anomalies = []oracle.Anomaly{d.Calibration.Violation(result, o.History, accepted)}
	o.Attribution = Attribution{Cause: Cause{Kind: oracle.Violated, Invariant: result.Name}, Caused: o.Anomalies}
	o.Attributions = []Attribution{o.Attribution}
	return o
}

// nameOfInvariant returns the finding name for an invariant. It appends a checksum if two invariants, such as "a > 0"
// and "a < 0", would otherwise get the same name.
func (d *decider) nameOfInvariant(name string) string {
	slug := plan.NameFrom(name, "-")
	collides := func(i history.Invariant) bool { return i.Name != name && plan.NameFrom(i.Name, "-") == slug }
	if slices.ContainsFunc(d.Calibration.Baseline.Invariants, collides) {
		slug += fmt.Sprintf("-%08x", crc32.ChecksumIEEE([]byte(name)))
	}
	return d.unacceptedName(plan.NameFrom(d.Job.Name+" invariant "+slug, "-"))
}

// confirmViolation evaluates the confirmation runs of a violation. Each continues for up to 32 virtual days while the
// invariant is violated.
func (d *decider) confirmViolation(key string, test Reproduction) Confirmation {
	first, c := test.Run, Confirmation{Shown: 1, Tries: 1}
	for ; c.needsAnotherRun(test.Anomaly); c.Tries++ {
		again := Outcome{Fault: first.Fault, RunOptions: first.RunOptions, HadMoreTime: true}
		again.Key = fmt.Sprintf("repeat %d for %s", c.Tries, key)
		if again.Observation, _ = d.run(RunRequest{Key: again.Key, Confirm: &test}); d.missing != nil {
			return Confirmation{}
		}
		result := again.History.Invariant(test.Anomaly.Name)
		// Only a run that violated the invariant and then recovered shows that time resolves the violation.
		hasWaited := result.Recovered || first.HadMoreTime && again.Lasted() > first.Lasted()
		switch {
		case !again.isUsable(first.Fault.Calibration) || result.Problem != "":
		case result.Violations > 0, hasWaited && d.Calibration.IsPurged(result, first.History, again.History):
			c.Shown++
		case c.Shown > 1:
		case hasWaited && d.differsByTime(again, first), first.Fault.OutlivesLease: // see supersedes
			return Confirmation{replacement: &again}
		}
	}
	return c
}

// isUsable reports whether the run's invariant results can be trusted. Normally the run must have no Problem. A
// calibration run (e != nil) only has to be complete: if it makes a fake reject a call, the unused scripted errors
// always count as a Problem.
func (o Observation) isUsable(e *oracle.CalibrationRun) bool {
	return o.Problem == "" || e != nil && o.Complete
}

// Until returns the minimum virtual duration of a run that reproduces an invariant violation. It is 0 unless the
// violation appeared only after the first day.
func (t Reproduction) Until() time.Duration {
	if !t.Run.wasLong() {
		return 0
	}
	return t.Run.History.Skipped(math.MaxInt) + 32*24*time.Hour
}

// runsWithJob returns the runs in which invariants must hold, the simplest to reproduce first. It omits runs in which
// lostreply advanced the database's id sequences: there, a job with a hard-coded id leaves dangling rows even if the
// program is correct.
func (d *decider) runsWithJob(outcomes []Outcome) []Outcome {
	e := d.Calibration
	refusal := &oracle.CalibrationRun{Refuse: classify.PaymentOf(d.model.Model)}
	runs := []Outcome{
		faultFree("baseline", plan.OneJob, nil, Observation{History: e.Baseline}),
		faultFree("two jobs", plan.TwoJobs, nil, Observation{History: e.Two}),
	}
	calibration := []Outcome{
		faultFree("later", plan.OneJob, &oracle.CalibrationRun{Later: true}, Observation{History: e.Later}),
		faultFree("refusal", plan.OneJob, refusal, Observation{History: e.Refusal}),
	}
	seen := map[string]bool{}
	for _, w := range d.used {
		o := Outcome{Key: w.Key, Observation: d.Runs[w.Key], RunOptions: w.RunOptions}
		switch at := slices.IndexFunc(d.Faults, func(f Fault) bool { return f.Key == w.Fault }); {
		case seen[w.Key] || !o.isUsable(w.Calibration):
		case w.Calibration != nil && !w.Calibration.Renumbered:
			calibration = append(calibration, faultFree(w.Key, plan.OneJob, w.Calibration, o.Observation))
		case w.Confirm != nil:
			o.Fault, o.RunOptions, o.HadMoreTime = w.Confirm.Run.Fault, w.Confirm.Run.RunOptions, w.IsLong()
			runs = append(runs, o)
		case at >= 0:
			o.Fault = d.Faults[at]
			runs = append(runs, o)
		}
		seen[w.Key] = true
	}
	return slices.DeleteFunc(append(runs, calibration...), func(run Outcome) bool {
		// Such a run is inconclusive already: the program may have acted on a response that a fake invented.
		isMisled := func(o Outcome) bool { return o.Key == run.Key && o.Inconclusive != "" && len(o.Guesses) > 0 }
		return run.Fault.Judged.RunKind == oracle.NoJob || slices.ContainsFunc(outcomes, isMisled)
	})
}

// faultFree wraps a baseline run, or the calibration run e, in an Outcome.
func faultFree(key string, p plan.Planned, e *oracle.CalibrationRun, seen Observation) Outcome {
	f := Fault{Key: p.Key(), Traits: p.Traits, Judged: oracle.JudgedRun{RunKind: p.RunKind}, Calibration: e}
	if f.Title = p.String(); e != nil {
		f.Title = "a variation of the baseline"
	}
	return Outcome{Fault: f, Key: key, Observation: seen, HadMoreTime: e != nil && e.Lasts > 0}
}

// Exposing returns the runs that expose the finding. If a baseline run already violates an invariant, only that run is
// returned, because the faults contributed nothing.
func (f Finding) Exposing() []Outcome {
	if f.Anomaly.Kind == oracle.Violated && f.Run.Fault.Kind == "" && f.Run.Fault.Calibration == nil {
		return f.Runs[:1]
	}
	return f.Runs
}
