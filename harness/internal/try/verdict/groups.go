package verdict

import (
	"cmp"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/plan"
)

// Finding is one bug, with all runs that exposed it.
type Finding struct {
	// Reproduction describes Runs[0], the run that demonstrates the bug best.
	Reproduction
	Runs []Outcome
	// Subjects lists the affected calls, tables and keys, such as "stripe.pay".
	Subjects []string
	Confirmation
}

// Points returns the normalized statements and calls (history.Operation.Shape) that the diagnosis points to in any run
// of the finding. Without a diagnosis, it returns the injection points. COMMITs are omitted because they all look
// alike.
func (f Finding) Points() (shapes []string) {
	for _, o := range f.Runs {
		for _, op := range o.History.Operations {
			showsIt := slices.Contains(o.Diagnosis.Operations, op.ID) || o.Diagnosis.Mistake == "" && op.ID == o.Held
			if showsIt && o.Cause == f.Run.Cause && op.Object != "" {
				shapes = append(shapes, op.Shape())
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(shapes)))
}

// Extent has what decides whether one finding includes another.
type Extent struct {
	Cause Cause
	// Subjects lists the affected calls and tables, and Triggers the classes of the faults, such as "crash".
	Subjects, Triggers []string
}

// Extent returns the extent of the finding.
func (f Finding) Extent() Extent {
	e := Extent{Subjects: f.Subjects}
	for _, o := range slices.Backward(f.Runs) {
		e.Cause = o.Cause
		e.Triggers = append(e.Triggers, o.Fault.Family.Trigger())
	}
	e.Triggers = slices.Compact(slices.Sorted(slices.Values(e.Triggers)))
	return e
}

// Anomalies returns one anomaly for each class of difference in the finding's runs, the most severe first. It includes
// consequences of other anomalies and would-be questions, so that merging runs hides nothing.
func (f Finding) Anomalies() (all []oracle.Anomaly) {
	var candidates []oracle.Anomaly
	for _, o := range f.Runs {
		candidates = append(candidates, o.Caused...)
		for _, h := range o.Anomalies {
			if h.Rule == "" && (h.IsConsequence || h.IsQuestion()) {
				candidates = append(candidates, h)
			}
		}
	}
	slices.SortStableFunc(candidates, oracle.Compare)
	isListed := map[string]bool{}
	for _, h := range candidates {
		if key := h.Class.String() + h.AnswerKey(); !isListed[key] {
			all, isListed[key] = append(all, h), true
		}
	}
	return all
}

// Reproduction contains what is needed to build a scenario that repeats a run and checks for its anomaly.
type Reproduction struct {
	Name string
	Run  Outcome
	// Anomaly is the zero value if the run passed.
	Anomaly oracle.Anomaly
	// Checks let a confirmation run stop as soon as the expected work is done. They do not affect the verdict.
	Checks []oracle.Expectation
}

func (d *decider) reproductionOf(o Outcome, anomaly oracle.Anomaly) Reproduction {
	repro, _ := cached(d, "test of "+o.id(), func() Reproduction {
		checks := d.model.Expectations(o.OracleRun(), anomaly)
		for _, other := range o.Caused { // check every duplicated record, since a fix may cover only one
			e := other.Expectation
			isDoubledRecord := other.Kind == oracle.Twice && other.Call == nil && e.Group != ""
			hasItsGroup := func(check oracle.Expectation) bool { return check.Group == e.Group }
			if isDoubledRecord && !slices.ContainsFunc(checks, hasItsGroup) {
				checks = append(checks, e)
			}
		}
		return Reproduction{
			Name:    d.nameOf(o.Cause, anomaly),
			Run:     o,
			Anomaly: anomaly,
			Checks:  checks,
		}
	})
	return repro
}

// findingsOf groups the failing runs by cause. In each finding, the run with the most severe anomaly comes first.
func (d *decider) findingsOf(all []Outcome) (found []Finding) {
	for _, o := range items.Filter(all, func(o Outcome) bool { return o.Inconclusive == "" }) {
		for _, o.Attribution = range o.Attributions {
			joined := Finding{Runs: []Outcome{o}}
			for _, anomaly := range o.Caused {
				joined.Subjects = append(joined.Subjects, anomaly.Subject)
			}
			found = slices.DeleteFunc(found, func(f Finding) bool {
				isSame := IsSameFinding(f.Runs[0].Cause, o.Cause, f.Subjects, joined.Subjects) &&
					!spanPrograms(f.Runs, joined.Runs)
				if isSame {
					joined.Runs = append(f.Runs, joined.Runs...)
					joined.Subjects = append(f.Subjects, joined.Subjects...)
				}
				return isSame
			})
			found = append(found, joined)
		}
	}
	for _, f := range found {
		slices.SortStableFunc(f.Runs, func(a, b Outcome) int {
			return cmp.Or(oracle.Compare(a.Caused[0], b.Caused[0]), a.Fault.Order-b.Fault.Order)
		})
	}
	for i := len(found) - 1; i >= 0; i-- {
		f := found[i]
		if at := slices.IndexFunc(found, f.isIncludedIn); at >= 0 {
			found[at].Runs = append(found[at].Runs, f.Runs...)
			found = slices.Delete(found, i, i+1)
		}
	}
	for i, f := range found {
		found[i].Reproduction = d.reproductionOf(f.Runs[0], f.Runs[0].Caused[0])
	}
	return found
}

// nameApart appends a suffix to findings that have the same name: the program if that differs, and "race" if only one
// of them is a race.
func (d *decider) nameApart(found []Finding) {
	before := slices.Clone(found)
	for i, f := range before {
		namesakes := items.Filter(before, func(other Finding) bool { return other.Name == f.Name })
		own, name := f.Run.Cause, f.Name
		if slices.ContainsFunc(namesakes, func(other Finding) bool { return own.IsInOtherProgram(other.Run.Cause) }) {
			name += "-in-" + plan.NameFrom(own.Program, "-")
		}
		if own.IsRace && slices.ContainsFunc(namesakes, func(other Finding) bool { return !other.Run.Cause.IsRace }) {
			name += "-race"
		}
		found[i].Name = d.unacceptedName(name)
	}
}

// isIncludedIn reports whether f should be merged into other. The runs of both must be sorted by severity.
func (f Finding) isIncludedIn(other Finding) bool {
	own, theirs := f.Runs[0], other.Runs[0]
	if !Includes(other.Extent(), f.Extent()) || spanPrograms(f.Runs, other.Runs) {
		return false
	}
	return own.Fault.Pair != "" || oracle.Compare(theirs.Caused[0], own.Caused[0]) <= 0
}

// Includes reports whether the finding second is redundant given the finding first.
//
// The second must affect nothing more, and have a diagnosis that the first one's fix also resolves. Without a
// diagnosis, it must follow the same classes of faults, so that a bug does not hide behind another just because no
// pattern matches it. If it survives that fix, the next `try` reports it. Callers must still report a second that is
// more severe.
func Includes(first, second Extent) bool {
	a, b := first.Cause, second.Cause
	if a.Route != b.Route || a.IsInOtherProgram(b) {
		return false
	}
	onlyFirstHasMistake := a.Mistake != "" && b.Mistake == ""
	if a.IsInterleaving { // one lock fixes the race, whichever job was paused
		return onlyFirstHasMistake
	}
	isFixed := diagnose.AlsoFixes(a.Mistake, b.Mistake) || b.IsRace && diagnose.FixesRaces(a.Mistake) ||
		onlyFirstHasMistake && containsAll(first.Triggers, second.Triggers)
	bothOrNeitherDuplicate := (a.Kind == oracle.Twice) == (b.Kind == oracle.Twice)
	isDiagnosedWrongValue := b.Kind == oracle.Wrong && b.Mistake != ""
	hasRelatedAnomaly := bothOrNeitherDuplicate || isDiagnosedWrongValue
	return isFixed && hasRelatedAnomaly && containsAll(first.Subjects, second.Subjects)
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(each string) bool { return !slices.Contains(all, each) })
}

// spanPrograms reports whether two lists of runs blame different programs. It compares all pairs, so that a run that
// blames no program cannot link two findings.
func spanPrograms(one, other []Outcome) bool {
	return slices.ContainsFunc(one, func(a Outcome) bool {
		return slices.ContainsFunc(other, func(b Outcome) bool { return a.Cause.IsInOtherProgram(b.Cause) })
	})
}

// Reproduces reports whether the example run of f still has its anomaly when evaluated with a different input.
func Reproduces(input Input, cache *Cache, f Finding) bool {
	return newDecider(input, cache).judged(f.Run, 0).shows(f.Anomaly)
}
