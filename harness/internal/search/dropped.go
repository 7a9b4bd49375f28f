package search

import (
	"fmt"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
)

// This file finds the known faults that the scenario's own filters leave out. That can happen without an edit of the scenario:
// `at: [update emails]` drops a write once it has moved into a transaction. Its bug is then neither fixed nor guarded.

// whatDrops returns the keys of the scenario that leave out a known fault, or "" if none does.
func (s *State) whatDrops(e known.Entry) string {
	owns := func(t *Trial) bool { return t.owns(e) }
	switch {
	case slices.Contains(s.UnselectedKinds, kindOf(e)):
		return "`only` or `skip`"
	case slices.ContainsFunc(s.Trials, owns), slices.ContainsFunc(s.Unselected, owns):
		return ""
	case slices.ContainsFunc(s.Excluded, owns):
		return "`at` or `not_at`"
	}
	if first, follows := known.ParseFault(e.Fault).After(); follows { // without the first fault, the plan lacks the second
		return s.whatDrops(known.Entry{Fault: first.String()})
	}
	return ""
}

func (s *State) isDropped(e known.Entry) bool { return s.whatDrops(e) != "" }

// reportDropped returns a note for each known fault that the scenario leaves out. Even a partial search has the whole plan,
// and so can tell.
func (s *State) reportDropped() (notes []report.Entry) {
	var seen []string
	for _, e := range items.Filter(s.Known, s.isDropped) {
		if slices.Contains(seen, e.Fault) {
			continue
		}
		seen = append(seen, e.Fault)
		where := ""
		if at := slices.IndexFunc(s.Excluded, func(t *Trial) bool { return slices.Contains(t.MovedFrom, e.Fault) }); at >= 0 {
			where = fmt.Sprintf(", which may now be at `%s`", s.Excluded[at].Name.Place)
		}
		notes = append(notes, report.Entry{
			Kind: report.Note, At: fmt.Sprintf("%s:%d", s.KnownFile, e.Line),
			Text: fmt.Sprintf("%s leaves out the known fault `%s`%s: select it again, or `accept` removes it",
				s.whatDrops(e), e.Fault, where),
		})
	}
	return notes
}
