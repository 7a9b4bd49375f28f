package search

import (
	"fmt"
	"maps"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
)

// This file lets a known failure follow the code. A point is named after what it does, so a further column may rename it.
// A known fault has moved if the plan lacks its point, and the same row of the fault table fails in the same way at a point
// that no entry has, in the same program and at the same table, key or service. That is the only guess that may excuse a
// failure, so each old fault excuses only one new one.

// names returns all spellings of the trial's name.
func (t *Trial) names() []known.Fault { return append([]known.Fault{t.Name}, t.OtherNames...) }

// isAt reports whether a known fault is at the trial's point.
func (t *Trial) isAt(old known.Fault) bool {
	return slices.ContainsFunc(t.names(), func(own known.Fault) bool {
		return own.Program == old.Program && own.Place == old.Place
	})
}

// isNear reports whether a known fault has the trial's row and program, and is at one of its tables, keys or services.
func (t *Trial) isNear(old known.Fault) bool {
	return old.Row == t.Name.Row && old.Program == t.Name.Program && old.IsAtAny(t.AllData)
}

// maySucceed reports whether a known fault differs from the trial's only in its place, and that is near.
func (t *Trial) maySucceed(old known.Fault) bool {
	hasVariation := func(own known.Fault) bool { return own.Variation == old.Variation }
	return old.Program != "" && t.isNear(old) && slices.ContainsFunc(t.names(), hasVariation)
}

// knownFaults returns the different faults of the known entries.
func (s *State) knownFaults() (all []known.Fault) {
	for _, e := range s.Known {
		if fault := known.ParseFault(e.Fault); e.Fault != known.WithoutFault && !slices.Contains(all, fault) {
			all = append(all, fault)
		}
	}
	return all
}

// isGone reports whether a whole plan lacks the point of a known fault.
func isGone(old known.Fault, all []*Trial) bool {
	return !slices.ContainsFunc(all, func(t *Trial) bool { return t.isAt(old) })
}

// followKnown compares the known entries with a whole plan. It gives them the names of their trials, and sets the Predecessors
// of the trials. Until matchMoves, each predecessor excuses a failure, so that --fail-fast does not stop at it.
func (s *State) followKnown(all []*Trial) {
	s.followDates(all)
	s.Respelled = map[string]string{}
	for _, old := range s.knownFaults() {
		isPlanned := slices.ContainsFunc(all, func(t *Trial) bool { return t.Name == old })
		at := slices.IndexFunc(all, func(t *Trial) bool { return slices.Contains(t.OtherNames, old) })
		if !isPlanned && at >= 0 {
			s.Respelled[old.String()] = all[at].fault()
		}
	}
	s.Known = known.Changes{Rename: s.Respelled}.Renamed(s.Known, s.Case)
	faults := s.knownFaults()
	for _, old := range items.Filter(faults, func(old known.Fault) bool { return isGone(old, all) }) {
		for _, t := range all {
			if t.maySucceed(old) && !slices.ContainsFunc(faults, t.isAt) {
				t.Predecessors = append(t.Predecessors, old.String())
				t.MovedFrom = t.Predecessors
			}
		}
	}
}

// followDates gives a known fault with a date in its name the name that it has on the day of this search.
func (s *State) followDates(all []*Trial) {
	s.Known, s.Redated = slices.Clone(s.Known), map[string]string{}
	isPlanned := func(fault string) bool {
		return slices.ContainsFunc(all, func(t *Trial) bool { return t.fault() == fault })
	}
	for i, e := range s.Known {
		if now := e.FaultOn(s.Header.Day); s.Header.Day != "" && !isPlanned(e.Fault) && isPlanned(now) {
			s.Known[i].Fault, s.Redated[now] = now, e.Fault
		}
	}
}

// matchMoves leaves each known fault in the MovedFrom of at most one trial, which has failed as it did. It excuses as many
// trials as it can, with the augmenting paths of a bipartite matching.
func (s *State) matchMoves() {
	successors := map[string]*Trial{}
	var match func(t *Trial, isTried map[string]bool) bool
	match = func(t *Trial, isTried map[string]bool) bool {
		// Any matching excuses the same number of trials. The notes read best if a commit follows a commit, in order.
		isLikely := func(old string) bool { return successors[old] == nil && known.ParseFault(old).Verb() == t.Name.Verb() }
		for _, old := range append(items.Filter(t.Predecessors, isLikely), t.Predecessors...) {
			failsAlike := func(e known.Entry) bool { return e.Fault == old && t.has(e) }
			if isTried[old] || !slices.ContainsFunc(s.Known, failsAlike) {
				continue
			}
			isTried[old] = true
			if successors[old] == nil || match(successors[old], isTried) {
				successors[old] = t
				return true
			}
		}
		return false
	}
	for _, t := range s.Trials {
		t.MovedFrom = nil
		match(t, map[string]bool{})
	}
	for old, t := range successors {
		t.MovedFrom = []string{old}
	}
}

// renames returns known.Changes.Rename. A partial search renames no move: once its new point had an entry, the other faults
// could not follow.
func (s *State) renames() map[string]string {
	all := map[string]string{}
	maps.Copy(all, s.Respelled)
	if !s.isComplete() {
		return all
	}
	for _, t := range s.Trials {
		for _, old := range t.MovedFrom {
			all[old] = t.fault()
		}
	}
	return all
}

// moved returns a note for each point to which known faults have moved.
func (s *State) moved() (notes []string) {
	for _, t := range s.Trials {
		for _, old := range t.MovedFrom {
			note := fmt.Sprintf("known faults have moved from `%s` to `%s`: after a whole search, `accept` renames them",
				known.ParseFault(old).Point(), t.Name.Point())
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
