package search

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/known"
)

// This file groups the failures of a search by their value, and judges the known entries.

// A check's line lists its first groups, and tells the story of fewer.
const maxGroups, maxStories = 10, 3

// group is the failures of one line of a check that have the same value, and the same known entry or none.
type group struct {
	Failure // that of the first trial
	known   *known.Entry
	trials  []*Trial
	// rank is the number of earlier groups of the line that are not known.
	rank int
}

func (g *group) hasStory() bool { return g.known == nil && g.rank < maxStories }

// groups returns the groups of failures in the order of their first trials. The baseline counts as the first trial.
func (s *State) groups() (all []*group) {
	type key struct {
		line  LineID
		value string
		known *known.Entry
	}
	byKey, ranks := map[key]*group{}, map[LineID]int{}
	for _, t := range append([]*Trial{&s.Baseline}, s.Trials...) {
		for _, f := range t.Failures {
			own := key{line: f.Line, value: f.Value}
			if entries := s.entriesFor(t, f); len(entries) > 0 {
				own.known = entries[0]
			}
			if byKey[own] == nil {
				byKey[own] = &group{Failure: f, known: own.known, rank: ranks[f.Line]}
				all = append(all, byKey[own])
				if own.known == nil {
					ranks[f.Line]++
				}
			}
			byKey[own].trials = append(byKey[own].trials, t)
		}
	}
	return all
}

// shown returns the trials whose stories the result tells, in the order in which it tells them.
func (s *State) shown() (trials []*Trial) {
	groups := s.groups()
	slices.SortStableFunc(groups, func(a, b *group) int { return a.Line.Check - b.Line.Check })
	for _, g := range groups {
		if g.hasStory() && !slices.Contains(trials, g.trials[0]) {
			trials = append(trials, g.trials[0])
		}
	}
	inconclusive := s.with(report.FaultInconclusive)
	return append(trials, inconclusive[:min(1, len(inconclusive))]...)
}

// judgedEntries returns the entries of the baseline, in which the line of each failed check is replaced by its groups.
func (s *State) judgedEntries() (entries []report.Entry) {
	ids, groups := s.lineIDs(s.Header.Entries), s.groups()
	lines := slices.Clone(s.Header.Entries)
	for _, g := range groups {
		if !slices.Contains(ids, g.Line) { // another part of `any`
			ids, lines = append(ids, g.Line), append(lines, g.Entry)
			lines[len(lines)-1].At = s.Checks[g.Line.Check].At
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return s.positionOf(a) - s.positionOf(b) })
	for i, id := range ids {
		own := items.Filter(groups, func(g *group) bool { return g.Line == id })
		if len(own) == 0 {
			entries = append(entries, lines[i])
		}
		for _, g := range own {
			if g.known != nil || g.rank < maxGroups {
				entries = append(entries, s.entryOf(g, known.TitleAmong(lines, lines[i])))
			} else if g.rank == maxGroups {
				text := fmt.Sprintf("%s fails with further values, which -v lists", id.Title)
				entries = append(entries, report.Entry{Kind: report.Note, Text: text})
			}
		}
	}
	return entries
}

// positionOf sorts known groups after the others, in the order of their entries, so that evidence does not depend on
// which fault meets them first.
func (s *State) positionOf(g *group) int {
	for i := range s.Checks[g.Line.Check].Entries {
		if g.known == &s.Checks[g.Line.Check].Entries[i] {
			return i + 1
		}
	}
	return 0
}

// entryOf returns the line of a group. title is for the proposed entry: see known.Check.Proposal.
func (s *State) entryOf(g *group, title string) report.Entry {
	c, entry := s.Checks[g.Line.Check], g.Entry
	entry.At = c.At
	faults := items.Without(g.trials, func(t *Trial) bool { return t == &s.Baseline })
	var points []string
	if len(faults) == len(g.trials) {
		entry.Cause = s.causeOf(faults, g.hasStory())
		entry.Cause.Value, points = g.Value, entry.Cause.Points
	}
	if g.known != nil {
		return report.Entry{Kind: report.Check, At: c.At, Line: g.known.SetAside(entry.Line), Cause: entry.Cause}
	}
	entry.Proposal = c.Proposal(title, g.Value, points)
	if g.Line.Check >= s.FirstImplied {
		entry.Proposal = known.ProposalForImplied(s.Implied[g.Line.Title], g.Value, points)
	}
	return entry
}

// causeOf describes the faults under which an entry does not pass.
func (s *State) causeOf(trials []*Trial, withStory bool) *report.Cause {
	first := trials[0]
	cause := &report.Cause{
		ID: first.ID, Kind: first.Kind, Text: first.Text, Count: len(trials), Story: []string{},
		IsPartial: !s.isComplete(),
	}
	if withStory && first.Explanation != nil {
		cause.Story, cause.Notes = append(cause.Story, first.Explanation.Story...), first.Explanation.Notes
	}
	if !slices.ContainsFunc(trials, func(t *Trial) bool { return t.AddedInstance == "" }) {
		cause.Notes = append(slices.Clip(cause.Notes), oneInstanceAdvice(first.AddedInstance))
	}
	for _, t := range trials {
		if !slices.Contains(cause.Kinds, t.Kind) {
			cause.Kinds = append(cause.Kinds, t.Kind)
		}
		if !slices.Contains(cause.Points, t.Names[0]) {
			cause.Points = append(cause.Points, t.Names[0])
		}
	}
	return cause
}

// isComplete reports whether every fault of the scenario has run.
func (s *State) isComplete() bool {
	return s.Shard.Count == 0 && !s.IsNarrowed && len(s.with(report.FaultNotRun)) == 0 && s.passesWithoutFault()
}

// unmetEntries returns a failure for each known entry that a complete search has not met, and a note for each point of
// the others.
func (s *State) unmetEntries() (entries []report.Entry) {
	if !s.isComplete() || len(s.MustFail.Titles) > 0 { // a variant's bugs may hide the known one
		return nil
	}
	metAt := map[*known.Entry][]string{}
	for _, t := range append([]*Trial{&s.Baseline}, s.Trials...) {
		for _, f := range t.Failures {
			for _, e := range s.entriesFor(t, f) {
				metAt[e] = append(metAt[e], known.WithAnyPoint(t.Names)...)
			}
		}
	}
	untested := append(s.with(report.FaultInconclusive, report.FaultNotInjected), s.Excluded...)
	for index, c := range s.Checks {
		for i, e := range c.Entries {
			names, isMet := metAt[&c.Entries[i]]
			unmet := items.Without(e.Points, func(name string) bool { return slices.Contains(names, name) })
			isUntested := func(t *Trial) bool { return e.HasFault(t.Kind, t.Names) }
			note := report.Entry{Kind: report.Note, At: e.At}
			switch {
			case e.IsFlaky || isMet && len(unmet) == 0:
			case isMet:
				note.Text = fmt.Sprintf("%s: the known failure no longer occurs at %s", e.At, strings.Join(unmet, ", "))
				entries = append(entries, note)
			case slices.ContainsFunc(untested, isUntested):
				note.Text = e.At + ": the known failure may be fixed, but its faults were not all tested"
				entries = append(entries, note)
			default:
				entries = append(entries, s.unmet(index, e))
			}
		}
	}
	return entries
}

// unmet returns the failure for an entry of a check that covers nothing. It calls the bug fixed only if its value is
// gone, or if other entries cover that.
func (s *State) unmet(index int, e known.Entry) report.Entry {
	entry := e.Fixed()
	for _, g := range s.groups() {
		if g.Line.Check == index && g.known == nil && e.HasValue(g.Line.Title, g.Value) {
			entry.Line = check.Line{
				Verdict: check.Fail, Title: "this matches no failure: correct or remove " + e.Lines,
				Why: fmt.Sprintf("the check still fails with %s, but not at %s", e.Was,
					cmp.Or(strings.Join(e.Points, ", "), "the run without a fault, which an entry without `at` is for")),
			}
		}
	}
	return entry
}
