package search

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
)

// This file lets a known failure follow the code. A point is named after what it does, so a further column may rename it.
// A known fault has moved if the plan lacks its point, and the same row of the fault table fails in the same way at a point
// that no entry has, in the same program and at the same table, key or service. That is the only guess that may excuse a
// failure, so each old fault excuses only one new one.

// olderName returns the form in which files used to name the trial's fault.
func (t *Trial) olderName() string { return t.Kind + ": " + t.Text }

// hasOlderName reports whether a fault of a known entry is the trial's olderName, with the kind as it was named then.
func (t *Trial) hasOlderName(fault string) bool {
	kind, text, _ := strings.Cut(fault, ": ")
	return faultkind.Renamed(kind) == t.Kind && text == t.Text
}

// point returns the trial's point as a known entry names it.
func (t *Trial) point() string { return known.Entry{Fault: t.Name}.Point() }

// followKnown compares the known entries with a whole plan. It renames those in the older form, and sets the Predecessors of
// the trials. Until matchMoves, each predecessor excuses a failure, so that --fail-fast does not stop at it.
func (s *State) followKnown(all []*Trial) {
	s.OlderNames = map[string]string{}
	for _, e := range s.Known {
		if at := slices.IndexFunc(all, func(t *Trial) bool { return t.hasOlderName(e.Fault) }); at >= 0 {
			s.OlderNames[e.Fault] = all[at].Name
		}
	}
	s.Known = known.Changes{Rename: s.OlderNames}.Renamed(s.Known, s.Case)
	isKnown := map[string]bool{}
	for _, e := range s.Known {
		isKnown[e.Point()] = true
	}
	isPlanned := map[string]bool{}
	for _, t := range all {
		isPlanned[t.point()] = true
	}
	for _, e := range items.Without(s.Known, func(e known.Entry) bool { return isPlanned[e.Point()] }) {
		for _, t := range all {
			if !isKnown[t.point()] && t.maySucceed(e) && !slices.Contains(t.Predecessors, e.Fault) {
				t.Predecessors = append(t.Predecessors, e.Fault)
				t.MovedFrom = t.Predecessors
			}
		}
	}
}

// maySucceed reports whether an entry's fault differs from the trial's only in its point, and that is in the same program and at
// the same data.
func (t *Trial) maySucceed(e known.Entry) bool {
	atOwnPoint := strings.Replace(e.Fault, ": "+e.Point(), ": "+t.point(), 1)
	if atOwnPoint != t.Name && !t.hasOlderName(atOwnPoint) {
		return false
	}
	program, label, _ := strings.Cut(e.Point(), ", at ")
	if !strings.HasPrefix(t.Site, program+", at ") {
		return false
	}
	isNamed := func(data string) bool {
		words := " " + label + " "
		return strings.Contains(words, " "+data+" ") || strings.Contains(words, " "+data+".")
	}
	return slices.ContainsFunc(t.Data, isNamed)
}

// matchMoves leaves each known fault in the MovedFrom of at most one trial, which has failed as it did. It excuses as many
// trials as it can, with the augmenting paths of a bipartite matching.
func (s *State) matchMoves() {
	successors := map[string]*Trial{}
	var match func(t *Trial, isTried map[string]bool) bool
	match = func(t *Trial, isTried map[string]bool) bool {
		// Any matching excuses the same number of trials. The notes read best if a commit follows a commit, in order.
		isLikely := func(old string) bool { return successors[old] == nil && verbOf(old) == verbOf(t.Name) }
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

// verbOf returns the first word of the point in a fault's name, such as "commit".
func verbOf(fault string) string {
	_, label, _ := strings.Cut(fault, ", at ")
	verb, _, _ := strings.Cut(label, " ")
	return verb
}

// renames returns known.Changes.Rename. A partial search renames no move: once its new point had an entry, the other faults
// could not follow.
func (s *State) renames() map[string]string {
	all := map[string]string{}
	maps.Copy(all, s.OlderNames)
	if !s.isComplete() {
		return all
	}
	for _, t := range s.Trials {
		for _, old := range t.MovedFrom {
			all[old] = t.Name
		}
	}
	return all
}

// moved returns a note for each point to which known faults have moved.
func (s *State) moved() (notes []string) {
	for _, t := range s.Trials {
		for _, old := range t.MovedFrom {
			note := fmt.Sprintf("known faults have moved from `%s` to `%s`: after a whole search, `accept` renames them",
				known.Entry{Fault: old}.Point(), t.point())
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}
