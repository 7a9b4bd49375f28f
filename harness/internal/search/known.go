package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
)

// This file compares the failures of a scenario with its known ones, and says what `accept` would change.

// fault returns the form in which known.Entry names the trial.
func (t *Trial) fault() string {
	if t.Kind == "" {
		return known.WithoutFault
	}
	return t.Name.String()
}

// owns reports whether an entry is about the trial's fault, perhaps under the name that it had before it moved. A pair
// goes by its second fault, since a change of the code may let another one show that work first.
func (t *Trial) owns(e known.Entry) bool {
	_, isPair := t.Name.After()
	hasSameSecond := isPair && known.ParseFault(e.Fault).Second() == t.Name.Second()
	return e.Fault == t.fault() || hasSameSecond || slices.Contains(t.MovedFrom, e.Fault)
}

// entriesFor returns the known entries that cover a failure of a trial or of the baseline. What still fails without any
// fault is known under every fault.
func (s *State) entriesFor(t *Trial, f Failure) (covering []*known.Entry) {
	for i, e := range s.Known {
		if (t.owns(e) || s.isOfBaseline(e)) && f.is(e) {
			covering = append(covering, &s.Known[i])
		}
	}
	return covering
}

// isOfBaseline reports whether an entry accepts a failure that the run without a fault still has.
func (s *State) isOfBaseline(e known.Entry) bool {
	return e.Fault == known.WithoutFault && s.Baseline.has(e)
}

// failsThroughFault reports whether a run has a failure that is not known without any fault. Only such a failure shows
// that its fault has had an effect.
func (s *State) failsThroughFault(run Judgment) bool {
	usual := items.Filter(s.Known, s.isOfBaseline)
	return slices.ContainsFunc(run.Failures, func(f Failure) bool { return !slices.ContainsFunc(usual, f.is) })
}

// holdsUnderFault reports whether a run has passed, apart from the failures that are known without a fault.
func (s *State) holdsUnderFault(run Judgment) bool {
	return run.Outcome == report.FaultPassed || run.Outcome == report.FaultFailed && !s.failsThroughFault(run)
}

// is reports whether a failure has the check and the value of an entry.
func (f Failure) is(e known.Entry) bool { return f.Check == e.Check && f.Value.Matches(e) }

// hasNewFailure reports whether a run of a trial has a failure that is not known.
func (s *State) hasNewFailure(t *Trial, run Judgment) bool {
	return slices.ContainsFunc(run.Failures, func(f Failure) bool { return len(s.entriesFor(t, f)) == 0 })
}

// changes returns what `accept` would do, or nil if it can't take this result.
func (s *State) changes() *known.Changes {
	if !s.CanAccept {
		return nil
	}
	changes := &known.Changes{Rename: s.renames()}
	changes.Remove = changes.Renamed(known.Changes{Rename: s.Redated}.Renamed(s.staleEntries(), s.Case), s.Case)
	for _, failure := range s.failures() {
		for _, g := range failure.groups {
			for _, each := range g.members {
				entry := known.Entry{
					Case: s.Case, Check: each.Check, Was: each.Value.Text, Fault: each.trial.fault(),
					Day: cmp.Or(each.Value.Day, s.Header.Day.Of(each.trial.fault())),
				}
				alike := s.entriesLike(each.Failure)
				ofKind := items.Filter(alike, func(e known.Entry) bool { return kindOf(e) == each.trial.Kind })
				if len(ofKind) > 0 {
					entry.Reason = ofKind[0].Reason
				}
				changes.Add = append(changes.Add, known.Addition{
					Entry: entry, Failure: failure.number, NeedsReason: len(alike) > 0 && len(ofKind) == 0,
					IsUnordered: each.Value.IsUnordered, LacksTimers: each.trial.LacksTimers,
				})
			}
		}
	}
	return changes
}

// entriesLike returns the entries of any fault that have the check and the value of a failure.
func (s *State) entriesLike(f Failure) []known.Entry { return items.Filter(s.Known, f.is) }

// hintFor says what is new about a new group whose value is known.
func (s *State) hintFor(g *group) string {
	alike := s.entriesLike(g.Failure)
	if len(alike) == 0 {
		return ""
	}
	hasKnownKind := func(t *Trial) bool {
		return slices.ContainsFunc(alike, func(e known.Entry) bool { return kindOf(e) == t.Kind })
	}
	now := "at a further point"
	if ofNewKind := items.Without(g.trials(), hasKnownKind); len(ofNewKind) > 0 {
		now = describeFault(known.Entry{Fault: ofNewKind[0].fault()})
	}
	return fmt.Sprintf("this value is known (%s) %s; now also %s. Accept it only if this is the same bug, and no worse",
		cmp.Or(alike[0].Reason, "no reason given"), describeFault(alike[0]), now)
}

// describeFault returns the fault of an entry without its point, such as `under crash (crash before the commit)`.
func describeFault(e known.Entry) string {
	if e.Fault == known.WithoutFault {
		return e.Fault
	}
	id := known.ParseFault(e.Fault).Row
	if row, exists := plan.RowOf(plan.FaultID(id)); exists {
		return fmt.Sprintf("under %s (%s)", row.Kind, row.Description)
	}
	return "under " + id
}

// staleEntries returns the known entries whose fault has run without that failure, or does not exist.
func (s *State) staleEntries() []known.Entry {
	// The points after a named fault, and those of a reversed race, are missing if its own run has no verdict.
	hasWholePlan := s.isComplete() && len(s.Trials) > 0 && len(s.Problems) == 0 &&
		len(s.with(report.FaultInconclusive, report.FaultNotInjected)) == 0
	trials := append([]*Trial{&s.Baseline}, s.Trials...)
	return items.Filter(s.Known, func(e known.Entry) bool {
		owners := items.Filter(trials, func(t *Trial) bool { return t.owns(e) })
		if _, isPair := known.ParseFault(e.Fault).After(); len(owners) == 0 {
			return hasWholePlan && !(isPair && s.IsQuick) // another first fault may lead to it now
		}
		// Without exact timers, a run may not have got as far as that failure.
		mayHaveIt := func(t *Trial) bool { return !t.isFinal() || t.LacksTimers || t.has(e) }
		return !slices.ContainsFunc(owners, mayHaveIt) && !e.IsFlaky
	})
}

// reportStale returns a line for each known failure that has stale entries. It is a failure if the bug is fixed: the
// search is complete, none of its faults is left, and the check has no new failure that may be the same bug.
func (s *State) reportStale() (lines []report.Entry) {
	if s.IsVariant { // a variant's code may lack the bug, or hide it
		return nil
	}
	shapeOf := func(e known.Entry) string { return known.Value{Text: e.Was, Day: e.Day}.Shape(s.Start) }
	stale := items.Without(s.staleEntries(), s.isDropped) // see reportDropped
	for i, e := range stale {
		isOfSameFailure := func(other known.Entry) bool {
			return other.Check == e.Check && other.Reason == e.Reason && shapeOf(other) == shapeOf(e)
		}
		if slices.ContainsFunc(stale[:i], isOfSameFailure) {
			continue
		}
		own, all := items.Filter(stale, isOfSameFailure), items.Filter(s.Known, isOfSameFailure)
		failsAnew := slices.ContainsFunc(s.groups(), func(g *group) bool { return g.known == nil && g.Check == e.Check })
		mayRemain := slices.ContainsFunc(own, func(e known.Entry) bool { return e.IsFlaky || s.mayHaveLeftQuickSet(e) })
		name := strings.TrimSuffix(fmt.Sprintf("%s was %s (%s)", e.Check, check.Shorten(e.Was), e.Reason), " ()")
		line := report.Entry{Kind: report.Note, At: fmt.Sprintf("%s:%d", s.KnownFile, e.Line)}
		if s.isComplete() && len(own) == len(all) && !failsAnew && !mayRemain {
			line.Kind, line.IsAboutFile = report.Check, true
			line.Line = check.Line{
				Verdict: check.Fail, Title: "this is fixed: " + name,
				Why: "it no longer fails, so it must not stay known: run `accept` to remove it",
			}
		} else {
			line.Text = fmt.Sprintf("%s: %d of its %d known faults no longer fail like that or are not injected, such as %s. "+
				"`accept` removes them",
				name, len(own), len(all), e.Fault)
		}
		lines = append(lines, line)
	}
	return lines
}

// mayHaveLeftQuickSet reports whether the bug of an entry whose fault is gone may now be under a fault that --quick leaves out.
func (s *State) mayHaveLeftQuickSet(e known.Entry) bool {
	owns := func(t *Trial) bool { return t.owns(e) }
	hasKind := func(t *Trial) bool { return t.Kind == kindOf(e) }
	return s.IsQuick && !slices.ContainsFunc(s.Trials, owns) && slices.ContainsFunc(s.Unselected, hasKind)
}

// kindOf returns the kind of an entry's fault, or the name of its row if the fault table has none such.
func kindOf(e known.Entry) string {
	id := known.ParseFault(e.Fault).Row
	if row, exists := plan.RowOf(plan.FaultID(id)); exists {
		return row.Kind
	}
	return id
}

// markKnownAsQuick adds the known faults to a quick search, given a whole plan. If the point of one is gone, it adds the faults
// to which that may have moved. More would turn a pull request red with failures that it has not caused.
func (s *State) markKnownAsQuick(all []*Trial) {
	for _, old := range s.knownFaults() {
		isGone := isGone(old, all)
		for _, t := range all {
			t.IsQuick = t.IsQuick || t.Name == old || isGone && t.isNear(old)
		}
	}
}

// setAside returns a failed line as a known failure, which counts as a pass.
func setAside(line check.Line, e *known.Entry) check.Line {
	line.Verdict, line.Known, line.Actual = check.Pass, cmp.Or(e.Reason, "no reason given"), check.Shorten(e.Was)
	line.Why, line.Columns, line.Difference = "", nil, nil
	return line
}
