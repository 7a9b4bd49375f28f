package verdict

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/judge"
	"lostreply/harness/try/mistake"
)

// Finding is a mistake, with the runs that have shown it.
type Finding struct {
	// Test is that of the run that tells it best, which is the first of Runs.
	Test
	Runs []Outcome
	// Subjects are all that they harm.
	Subjects []string
	Confirmation
}

// Points returns the shapes of the statements and calls that show its mistake, in any of its runs. If no mistake is
// named, they are those that were held. It has no COMMIT, as all of those look alike.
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

// Test is what a scenario needs to make a run again, and to check for its harm.
type Test struct {
	Name string
	Run  Outcome
	// Harm is the zero value if the run has shown nothing.
	Harm judge.Harm
	// AfterSecondJob are the Checks if a second job follows.
	Checks, AfterSecondJob []judge.Expectation
}

func (d *decider) testOf(o Outcome, harm judge.Harm) Test {
	test, _ := cached(d, "test of "+o.id(), func() Test {
		checks := d.model.Expectations(o.TestRun(), harm)
		for _, other := range o.Caused { // a fix may protect only one of the things that are done twice
			e := other.Expectation
			isDoubledRecord := other.Kind == judge.Twice && other.Call == nil && e.Group != ""
			hasItsGroup := func(check judge.Expectation) bool { return check.Group == e.Group }
			if isDoubledRecord && !slices.ContainsFunc(checks, hasItsGroup) {
				checks = append(checks, e)
			}
		}
		return Test{
			Name:           d.nameOf(o.Cause, harm),
			Run:            o,
			Harm:           harm,
			Checks:         checks,
			AfterSecondJob: d.model.SecondJob(checks),
		}
	})
	return test
}

// findingsOf groups the runs that have done harm by their cause. The run with the worst harm tells it.
func (d *decider) findingsOf(all []Outcome) (found []Finding) {
	for _, o := range slices.DeleteFunc(slices.Clone(all), func(o Outcome) bool { return o.Doubt != "" }) {
		for _, o.Blame = range o.Blames {
			joined := Finding{Runs: []Outcome{o}}
			for _, harm := range o.Caused {
				joined.Subjects = append(joined.Subjects, harm.Subject)
			}
			found = slices.DeleteFunc(found, func(f Finding) bool {
				isSame := IsShared(f.Runs[0].Cause, o.Cause, f.Subjects, joined.Subjects)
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
			return cmp.Or(judge.Compare(a.Caused[0], b.Caused[0]), a.Fault.Order-b.Fault.Order)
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
		found[i].Test = d.testOf(f.Runs[0], f.Runs[0].Caused[0])
	}
	return found
}

// isIncludedIn reports whether a finding is told as a part of another one. The runs of both must be sorted.
func (f Finding) isIncludedIn(other Finding) bool {
	own, theirs := f.Runs[0], other.Runs[0]
	if !Includes(theirs.Cause, own.Cause, other.Subjects, f.Subjects) {
		return false
	}
	return own.Fault.Pair != "" || judge.Compare(theirs.Caused[0], own.Caused[0]) <= 0
}

// Includes reports whether a second finding would only repeat a first one. It harms nothing else, and it either shows
// no mistake, or one that the first Fix removes. If it stays after that Fix, the next try reports it. A second one
// whose harm is worse is told all the same.
func Includes(first, second Cause, subjects, others []string) bool {
	if first.Route != second.Route {
		return false
	}
	onlyFirstHasMistake := first.Mistake != "" && second.Mistake == ""
	if first.isMeeting() { // whichever is held, they need one lock
		return onlyFirstHasMistake
	}
	isMended := onlyFirstHasMistake || mistake.Mends(first.Mistake, second.Mistake)
	bothOrNeitherRepeat := (first.Kind == judge.Twice) == (second.Kind == judge.Twice)
	hasFittingKind := second.Kind == judge.Wrong || bothOrNeitherRepeat
	harmsMore := slices.ContainsFunc(others, func(each string) bool { return !slices.Contains(subjects, each) })
	return isMended && hasFittingKind && !harmsMore
}

// Question is a mistake of which only the user can say whether it does harm.
type Question struct {
	// Name is that of the finding which it would be.
	Name  string
	Cause Cause
	// Subjects has a difference for each name that needs a role. The first is the one that Run tells.
	Subjects []judge.Harm
	Run      Outcome
	// Faults counts those that raise it.
	Faults int
}

// Asks reports whether one of the question's subjects has the name of a difference.
func (q Question) Asks(d judge.Harm) bool {
	return slices.ContainsFunc(q.Subjects, func(subject judge.Harm) bool { return subject.Name == d.Name })
}

// questionsOf groups the questions by their cause, and asks about each name once. The questions of a run with a finding
// are told with that finding, as they may only follow from it.
func (d *decider) questionsOf(all []Outcome) (asked []Question) {
	all = slices.DeleteFunc(slices.Clone(all), func(o Outcome) bool { return o.Doubt != "" || len(o.Findings()) > 0 })
	slices.SortStableFunc(all, func(a, b Outcome) int { return a.Fault.Order - b.Fault.Order })
	// What is likely harmless comes last, so that it does not give its headline to a question about a balance.
	for _, isHarmless := range []bool{false, true} {
		for _, o := range all {
			asked = d.ask(asked, o, slices.DeleteFunc(o.Questions(), func(each judge.Harm) bool {
				return judge.Answers(each)[1].Likely != isHarmless
			}))
		}
	}
	for i, q := range asked {
		for _, o := range all {
			if o.Counts() && slices.ContainsFunc(o.Questions(), q.Asks) {
				asked[i].Faults++
			}
		}
	}
	return asked
}

// isToldBy reports whether a yes would only lead to a finding that is there already.
func (q Question) isToldBy(f Finding) bool {
	isUnnamed := f.Run.Cause == Cause{Route: q.Cause.Route, Kind: q.Subjects[0].Kind}
	return (q.Name == f.Name || isUnnamed) && !slices.ContainsFunc(q.Subjects, func(asked judge.Harm) bool {
		return !slices.ContainsFunc(f.Run.Findings(), func(found judge.Harm) bool { return found.Name == asked.Name })
	})
}

// ask adds some questions of a run to those that are asked.
func (d *decider) ask(asked []Question, o Outcome, open []judge.Harm) []Question {
	open = slices.DeleteFunc(open, func(each judge.Harm) bool {
		return slices.ContainsFunc(asked, func(q Question) bool { return q.Asks(each) })
	})
	if len(open) == 0 {
		return asked
	}
	first := Leading(open)
	blame := func() Blame { return d.blamesOf(o, []judge.Harm{first})[0] }
	o.Blame, _ = cached(d, fmt.Sprint("cause of ", o.Key, first.Name), blame)
	q := Question{Name: d.nameOf(o.Cause, first), Cause: o.Cause, Subjects: []judge.Harm{first}, Run: o}
	at := slices.IndexFunc(asked, func(other Question) bool {
		return other.Cause == q.Cause || other.Name == q.Name || other.Run.Key == o.Key
	})
	if at < 0 {
		at, asked = len(asked), append(asked, q)
	}
	for _, each := range open {
		if !asked[at].Asks(each) {
			asked[at].Subjects = append(asked[at].Subjects, each)
		}
	}
	return asked
}
