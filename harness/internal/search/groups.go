package search

import (
	"fmt"
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
)

// This file groups the failures of a search, so that one bug looks like one. Similar values of one check form a group, and
// groups that have the same faults form a failure, which gets one number and one story. It decides no verdict.

const (
	// maxGroups is how many values a result lists for one line of a check.
	maxGroups = 10
	// maxStories is how many failures get their story.
	maxStories = 5
)

// group is the failures of one line of a check that have values of one shape, and are all new or known for one reason.
type group struct {
	Failure // that of the first member
	shape   string
	known   *known.Entry
	members []member
	// rank is the number of earlier groups of the line that are not known.
	rank int
}

// member is a failure in the run of a trial.
type member struct {
	Failure
	trial *Trial
}

func (g *group) trials() (trials []*Trial) {
	for _, each := range g.members {
		trials = append(trials, each.trial)
	}
	return slices.Compact(trials)
}

// groups returns the groups of failures in the order of their first trials. The baseline counts as the first trial.
func (s *State) groups() (all []*group) {
	type key struct {
		line          LineID
		shape, reason string
		isKnown       bool
	}
	byKey, ranks := map[key]*group{}, map[LineID]int{}
	for _, t := range append([]*Trial{&s.Baseline}, s.Trials...) {
		for _, f := range t.Failures {
			g, value := &group{Failure: f, rank: ranks[f.Line]}, f.Value
			own := key{line: f.Line}
			if len(s.entriesFor(t, f)) > 0 {
				g.known = s.entriesFor(t, f)[0]
				own.isKnown, own.reason = true, g.known.Reason
				value.Text, value.Day = g.known.Was, g.known.Day
			}
			g.shape = value.Shape(s.Start)
			if own.shape = g.shape; byKey[own] == nil {
				byKey[own], all = g, append(all, g)
				if !own.isKnown {
					ranks[f.Line]++
				}
			}
			byKey[own].members = append(byKey[own].members, member{f, t})
		}
	}
	return all
}

// distinctFailure is the new groups that have the same faults, and so probably one cause.
type distinctFailure struct {
	number int // from 1
	groups []*group
	trials []*Trial
	// example is the trial whose run the result shows.
	example  *Trial
	hasStory bool
}

// failures returns the distinct failures in the order of their first trials.
func (s *State) failures() (all []*distinctFailure) {
	for _, g := range items.Filter(s.groups(), func(g *group) bool { return g.known == nil }) {
		trials := g.trials()
		at := slices.IndexFunc(all, func(f *distinctFailure) bool { return slices.Equal(f.trials, trials) })
		if at < 0 {
			at, all = len(all), append(all, &distinctFailure{number: len(all) + 1, trials: trials, example: trials[0]})
		}
		all[at].groups = append(all[at].groups, g)
	}
	chooseStories(all)
	return all
}

// chooseStories gives the stories to different points first. One cause often leaves different values under the faults
// at one point, and must not take the story of another cause.
func chooseStories(all []*distinctFailure) {
	var told []string
	isUntold := func(t *Trial) bool { return len(t.Names) > 0 && !slices.Contains(told, t.Names[0]) }
	stories := 0
	for _, f := range all {
		if at := slices.IndexFunc(f.trials, isUntold); at >= 0 && stories < maxStories && f.isListed() {
			f.example, f.hasStory, told = f.trials[at], true, append(told, f.trials[at].Names[0])
			stories++
		}
	}
	for _, f := range all {
		if !f.hasStory && stories < maxStories && f.isListed() {
			f.hasStory = true
			stories++
		}
	}
}

// explained returns the example, or another trial if only that has a story: each shard chooses its own examples.
func (f *distinctFailure) explained() *Trial {
	at := slices.IndexFunc(f.trials, func(t *Trial) bool { return t.Explanation != nil })
	if lacksStory := f.hasStory && f.example.Explanation == nil; lacksStory && at >= 0 {
		return f.trials[at]
	}
	return f.example
}

func (f *distinctFailure) isListed() bool {
	return slices.ContainsFunc(f.groups, func(g *group) bool { return g.rank < maxGroups })
}

// shown returns the trials whose stories the result tells, in the order in which it tells them.
func (s *State) shown() (trials []*Trial) {
	for _, f := range s.failures() {
		if f.hasStory && !slices.Contains(trials, f.example) {
			trials = append(trials, f.example)
		}
	}
	inconclusive := s.with(report.FaultInconclusive)
	return append(trials, inconclusive[:min(1, len(inconclusive))]...)
}

// judgedEntries returns the entries of the baseline without the checks that have failed, then the known failures, and
// then the new ones. A check that has only known failures under some faults also counts as passed, as it holds otherwise.
func (s *State) judgedEntries() (entries []report.Entry) {
	groups := s.groups()
	for i, id := range s.lineIDs(s.Header.Entries) {
		doesNotHold := func(g *group) bool { return g.Line == id && (g.known == nil || g.members[0].trial == &s.Baseline) }
		if !slices.ContainsFunc(groups, doesNotHold) {
			entries = append(entries, s.Header.Entries[i])
		}
	}
	// The file's order keeps evidence from depending on which fault meets a known failure first.
	accepted := items.Filter(groups, func(g *group) bool { return g.known != nil })
	slices.SortStableFunc(accepted, func(a, b *group) int { return a.known.Line - b.known.Line })
	for _, g := range accepted {
		entry := s.entryOf(g, g.members[0].trial, false)
		entries = append(entries, report.Entry{
			Kind: report.Check, At: entry.At, Line: setAside(entry.Line, g.known), Cause: entry.Cause,
		})
	}
	for _, failure := range s.failures() {
		for _, g := range failure.groups {
			if g.rank < maxGroups {
				entry := s.entryOf(g, failure.explained(), failure.hasStory)
				entry.Failure, entry.Hint = failure.number, s.hintFor(g)
				entries = append(entries, entry)
			} else if g.rank == maxGroups {
				text := fmt.Sprintf("%s fails with further values, which -v lists", g.Line.Title)
				entries = append(entries, report.Entry{Kind: report.Note, Text: text})
			}
		}
	}
	return entries
}

// entryOf returns the line of a group, as the run of one of its trials has it.
func (s *State) entryOf(g *group, example *Trial, withStory bool) report.Entry {
	entry := g.members[slices.IndexFunc(g.members, func(m member) bool { return m.trial == example })].Entry
	entry.At = s.Checks[g.Line.Check]
	if trials := g.trials(); trials[0] != &s.Baseline {
		entry.Cause = s.causeOf(trials, example, withStory)
		entry.Cause.Value = g.shape
	}
	return entry
}

// causeOf describes the faults under which an entry does not pass. The entry is from the run of example.
func (s *State) causeOf(trials []*Trial, example *Trial, withStory bool) *report.Cause {
	cause := &report.Cause{
		ID: example.ID, Kind: example.Kind, Text: example.Text, Count: len(trials), Story: []string{},
		IsPartial: !s.isComplete() || s.IsQuick,
	}
	if withStory && example.Explanation != nil {
		cause.Story, cause.Notes = append(cause.Story, example.Explanation.Story...), example.Explanation.Notes
		cause.Recording = example.Explanation.Recording
	}
	if advice := adviceFor(trials, example); advice != "" {
		cause.Notes = append(slices.Clip(cause.Notes), advice)
	}
	for _, t := range trials {
		cause.IDs = append(cause.IDs, t.ID)
		if !slices.Contains(cause.Kinds, t.Kind) {
			cause.Kinds = append(cause.Kinds, t.Kind)
		}
		if !slices.Contains(cause.Points, t.Names[0]) {
			cause.Points = append(cause.Points, t.Names[0])
		}
	}
	return cause
}

// isComplete reports whether every fault of the scenario has run, or with --quick every quick one.
func (s *State) isComplete() bool {
	return s.Shard.Count == 0 && !s.IsNarrowed && len(s.with(report.FaultNotRun)) == 0 && s.passesWithoutFault()
}
