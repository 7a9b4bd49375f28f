package search

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario/yaml"
)

// Result merges the outcomes of a search's runs into one result, which has no history.
func (s *State) Result() report.Result {
	result := s.Header
	if result.Skipped != "" {
		return result
	}
	result.Entries, result.Known = s.judgedEntries(), s.changes()
	result.Search = &report.Search{
		Horizon: s.Horizon, Faults: s.faults(s.Trials), LeftOut: s.leftOut(), Omitted: s.Omitted,
		IsQuick: s.IsQuick, Quick: s.Quick, Total: s.Total + s.Pairs,
	}
	count := fmt.Sprintf("none injected, as the steps must pass without a fault first; that run lasts %s",
		yaml.DurationText(s.Horizon))
	notes := s.Notes
	if s.passesWithoutFault() {
		count = s.count()
		notes = slices.Concat(
			s.moved(), s.unguarded(), s.otherOutcomes(), s.missed(), s.spareServices(), s.failingCommands(), s.Notes,
		)
		if s.IsQuick {
			count = result.Search.Size() + "; " + count
		}
		result.Entries = s.withCoverage(result.Entries)
		result.Entries = slices.Concat(result.Entries, s.reportStale(), s.reportDropped(), s.inconclusive(), s.Problems, s.gaps())
	}
	if len(s.with(report.FaultFailed)) == 0 { // a shard that has passed has listed them, whatever the others have found
		result.Entries = append(result.Entries, s.Unchecked...)
	}
	if len(s.with(report.FaultNotRun)) > 0 { // the other checks may fail under a fault that did not run
		if len(s.with(report.FaultFailed)) > 0 {
			notes = append([]string{"for the remaining faults, run it again with --continue (--fail-fast would stop it again)"}, notes...)
		}
		var held []string
		for _, entry := range items.Filter(result.Entries, isPassed) {
			held = append(held, entry.Line.Title)
		}
		if result.Entries = items.Without(result.Entries, isPassed); len(held) > 0 && len(s.injected()) > 0 {
			notes = append([]string{report.HeldSoFar + strings.Join(held, "; ")}, notes...)
		}
	}
	if slices.ContainsFunc(s.groups(), func(g *group) bool { return g.known == nil }) {
		start := s.Start.UTC().Format("Monday, 2006-01-02 15:04 MST")
		notes = append(slices.Clip(notes), "each run starts on "+start+": the key `clock` changes that")
	}
	result.Entries = append(result.Entries, report.Entry{Kind: report.Faults, Text: count})
	for _, note := range notes {
		result.Entries = append(result.Entries, report.Entry{Kind: report.Note, Text: note})
	}
	if s.isPartialControl() && len(s.Problems) == 0 {
		result.Entries, result.Skipped = nil, "only a whole search shows whether its checks fail as the variant says"
	} else {
		s.MustFail.Invert(&result)
	}
	result.Judge()
	return result
}

// isPartialControl reports whether the search is a part of a negative control, and so is skipped.
func (s *State) isPartialControl() bool {
	return len(s.MustFail.Titles) > 0 && (s.Shard.Count > 0 || s.IsNarrowed)
}

// withCoverage notes in how many runs each check has applied, unless that is all. If a complete search has no such run,
// the check's line becomes inconclusive.
func (s *State) withCoverage(entries []report.Entry) []report.Entry {
	runs := append(s.with(report.FaultPassed, report.FaultKnown, report.FaultFailed), &s.Baseline)
	for i, id := range s.lineIDs(s.Header.Entries) {
		own, applied, why := s.Header.Entries[i], 0, ""
		for _, t := range runs {
			if at := slices.IndexFunc(t.Vacuous, func(v Vacuity) bool { return v.Line == id }); at >= 0 {
				why = t.Vacuous[at].Why
			} else if t == &s.Baseline || s.hasEvaluated(t, id) {
				applied++
			}
		}
		at := slices.IndexFunc(entries, func(e report.Entry) bool {
			return isPassed(e) && e.At == own.At && e.Line.Title == id.Title
		})
		switch {
		case why == "" || at < 0:
		case applied == 0 && s.isComplete():
			entries[at].Line.Verdict, entries[at].Line.Why = check.Inconclusive, why+" in any run, so the check proves nothing"
		default:
			text := fmt.Sprintf("%s: applied in %d of %d runs; in the others, %s", id.Title, applied, len(runs), why)
			entries = append(entries, report.Entry{Kind: report.Note, Text: text})
		}
	}
	return entries
}

// hasEvaluated reports whether the run of a fault has a line of the run without one. It lacks the checks among the steps,
// and those of an outcome of `any` that it has not reached.
func (s *State) hasEvaluated(t *Trial, id LineID) bool {
	isItsOutcome := func(name string) bool { return strings.HasPrefix(id.Title, name+": ") }
	hasFailed := slices.ContainsFunc(t.Failures, func(f Failure) bool { return f.Line == id })
	if slices.ContainsFunc(s.Baseline.Alternatives, isItsOutcome) {
		return hasFailed || slices.ContainsFunc(t.Alternatives, isItsOutcome)
	}
	return id.Check >= s.FirstExpected
}

// unguarded returns a note if a quick search would show none of the faults of a failure, and so would not guard its fix.
func (s *State) unguarded() (notes []string) {
	wider := s.Selection
	if wider.Only = slices.Clone(wider.Only); len(wider.Only) == 0 {
		wider.Only = []string{faultkind.Transient}
	}
	isGuarded := true
	for _, failure := range s.failures() {
		if slices.ContainsFunc(failure.trials, func(t *Trial) bool { return t.IsQuick }) || len(s.MustFail.Titles) > 0 {
			continue
		}
		single := slices.IndexFunc(failure.trials, func(t *Trial) bool {
			_, isPair := t.Name.After()
			return !isPair
		})
		if single < 0 {
			notes = append(notes, "--quick would miss a failure that takes two faults. To guard its fix in pull requests, "+
				"keep it as a scenario: lostreply show --scenario --fault "+failure.example.ID)
			continue
		}
		isGuarded = false
		for _, name := range []string{faultkind.Transient, failure.trials[single].Kind} {
			if !slices.Contains(wider.Only, name) {
				wider.Only = append(wider.Only, name)
			}
		}
	}
	if isGuarded {
		return notes
	}
	return append(notes,
		"--quick would miss a failure. To guard its fix in pull requests, name its kind beside transient: "+wider.String())
}

// otherOutcomes counts the passed runs that have ended with another outcome of `any` than the run without a fault,
// since the result has only the lines of that one.
func (s *State) otherOutcomes() (notes []string) {
	seen := slices.Clone(s.Baseline.Alternatives)
	passed := s.with(report.FaultPassed)
	for _, t := range passed {
		for _, name := range t.Alternatives {
			if !slices.Contains(seen, name) {
				alike := items.Filter(passed, func(other *Trial) bool { return slices.Contains(other.Alternatives, name) })
				seen = append(seen, name)
				notes = append(notes, fmt.Sprintf("outcome %q: %d such as %s", name, len(alike), t.Text))
			}
		}
	}
	return notes
}

// leftOut lists the planned faults that are not among the trials. Another shard, or the search before --continue, may
// have added one that this plan did not select.
func (s *State) leftOut() []report.SearchedFault {
	isTrial := map[string]bool{}
	for _, t := range s.Trials {
		isTrial[t.ID] = true
	}
	var faults []report.SearchedFault
	for i, f := range s.faults(slices.Concat(s.Excluded, s.Unselected)) {
		switch {
		case isTrial[f.ID]:
			continue
		case i < len(s.Excluded):
			f.Why = "by at or not_at"
		case s.IsQuick && !f.IsQuick:
			f.Why = "by --quick"
		default:
			f.Why = "by --only, --skip or --shard"
		}
		f.Outcome = report.FaultLeftOut
		faults = append(faults, f)
	}
	return faults
}

// faults lists the fault of each trial with its outcome.
func (s *State) faults(trials []*Trial) []report.SearchedFault {
	faults := []report.SearchedFault{}
	for _, t := range trials {
		fault := report.SearchedFault{
			ID: t.ID, Kind: t.Kind, Point: t.Names[0], Target: t.Target, Text: t.Text, Site: t.Site,
			Outcome: s.outcomeOf(t), Why: t.reason(), IsQuick: t.IsQuick, Took: t.Took, Data: t.Data, Turn: t.Turn,
			IsRestored: t.IsRestored,
		}
		for _, f := range t.Failures {
			failed := report.FailedCheck{Title: f.Line.Title, Value: f.Value.Text}
			failed.IsKnown = len(s.entriesFor(t, f)) > 0
			fault.Failed = append(fault.Failed, failed)
		}
		faults = append(faults, fault)
	}
	return faults
}

// inconclusive returns an entry for the first run that is inconclusive, if there is one.
func (s *State) inconclusive() []report.Entry {
	trials := s.with(report.FaultInconclusive)
	if len(trials) == 0 {
		return nil
	}
	problem := trials[0].Problem
	entry := report.Entry{
		Kind: report.Inconclusive, At: problem.At, Text: trials[0].reason(), Context: problem.Context,
		Cause: s.causeOf(trials, trials[0], true),
	}
	if problem.Kind == report.Check {
		entry.Context = check.Explain(problem.Line)
	}
	return []report.Entry{entry}
}

// gaps returns an inconclusive entry for each way in which the search has tested less than it says.
func (s *State) gaps() (entries []report.Entry) {
	add := func(text string, context ...string) {
		entries = append(entries, report.Entry{Kind: report.Inconclusive, At: s.At, Text: text, Context: context})
	}
	if len(s.with(report.FaultNotRun)) > 0 {
		if len(s.with(report.FaultFailed)) == 0 || len(s.MustFail.Titles) > 0 { // those failures will count as passes
			add("the search was cut short", "to resume it, run the same command with --continue")
		}
		return entries
	}
	if entries = s.notInjected(); s.Shard.Count > 0 || len(s.Trials) == 0 && len(s.Problems) > 0 {
		return entries
	}
	trials := s.Trials
	for _, kind := range faultkind.All() {
		hasKind := func(t *Trial) bool { return t.Kind == kind }
		own := items.Filter(trials, hasKind)
		switch {
		case len(own) == 0 && (!slices.Contains(s.Selection.Only, kind) || s.IsNarrowed):
		case len(own) == 0 && slices.ContainsFunc(s.Excluded, hasKind):
			add("at and not_at exclude every fault of the kind "+kind, "remove the kind from faults, or include one of its points")
		case len(own) == 0 && len(s.SinglePrograms) > 0 && plan.NeedsSecondWorker(kind):
			add("the kind "+kind+" needs a second instance, which one_instance rules out for "+strings.Join(s.SinglePrograms, ", "),
				"remove it from faults")
		case len(own) == 0:
			add("the run has no injection point for the kind "+kind,
				"remove it from faults, or add the steps that it needs: see docs/reference/FAULTS.md")
		case s.isUntested(kind):
			add("every fault of the kind "+kind+" is impossible, so it was not tested", "remove it from faults, or add steps")
		}
	}
	for _, family := range items.Filter(faultkind.Families(), s.lacksFamily) {
		add("no fault of the family "+family+" was injected",
			"remove it from faults, or add the steps that it needs: see docs/reference/FAULTS.md")
	}
	for _, race := range s.Races {
		holdsSide := func(t *Trial) bool { return t.Race == race }
		if !s.IsNarrowed && !slices.ContainsFunc(slices.Concat(trials, s.Excluded), holdsSide) {
			add("no side of concurrently was held, so the race was not tested",
				"if their work comes more than 2m after them, set the scenario's `quiet` to wait longer")
			entries[len(entries)-1].At = race
		}
	}
	if len(trials) > 0 && len(s.with(report.FaultImpossible)) == len(trials) && len(s.Races) == 0 {
		add("every fault is impossible, so none was injected")
	}
	if len(trials) == 0 && s.Total > 0 && s.IsQuick {
		add("none of the faults is a quick one, so none was injected", "run it without --quick, or name a kind under faults")
	} else if len(trials) == 0 && len(entries)+len(s.Problems) == 0 {
		add("the run has no injection point, so no fault was injected",
			"lostreply saw no write and no call of your programs. `lostreply show` prints what they did")
	}
	return entries
}

// lacksFamily reports whether the scenario names a family of which a whole search has no fault.
func (s *State) lacksFamily(family string) bool {
	isOfFamily := func(t *Trial) bool { return faultkind.Selects(family, t.Kind) }
	return slices.Contains(s.Selection.Only, family) && !s.IsNarrowed && !slices.ContainsFunc(s.Trials, isOfFamily)
}

// isUntested reports whether a kind that a scenario must name has had no effect in a search that has run all its faults.
func (s *State) isUntested(kind string) bool {
	hasKind := func(t *Trial) bool { return t.Kind == kind && t.Outcome != report.FaultImpossible }
	return !faultkind.IsTransient(kind) && !s.IsNarrowed && !slices.ContainsFunc(s.Trials, hasKind)
}

// injected returns the trials whose fault has had its effect.
func (s *State) injected() []*Trial {
	return s.with(report.FaultPassed, report.FaultKnown, report.FaultFailed, report.FaultInconclusive)
}

// count returns the line that counts the faults.
func (s *State) count() string {
	injected := s.injected()
	kinds := map[string]bool{}
	for _, t := range injected {
		kinds[t.Kind] = true
	}
	text := fmt.Sprintf("%d injected, of %d kinds", len(injected), len(kinds))
	switch len(kinds) {
	case 0:
		text = "none injected"
	case 1:
		text = fmt.Sprintf("%d injected, of the kind %s", len(injected), injected[0].Kind)
	}
	for _, outcome := range []report.FaultOutcome{
		report.FaultFailed, report.FaultKnown, report.FaultInconclusive, report.FaultImpossible,
		report.FaultNotInjected, report.FaultNotRun,
	} {
		if count := len(s.with(outcome)); count > 0 {
			text += fmt.Sprintf("; %d %s", count, outcome)
		}
	}
	if text += "; each run lasts " + yaml.DurationText(s.Horizon) + " in clock steps"; s.SkipsTime {
		text += ", plus the time that its steps skip"
	}
	return text
}

// missed returns notes on the faults that have not been tested, although the search may pass.
func (s *State) missed() (notes []string) {
	if s.Shard.Count > 0 {
		notes = append(notes, fmt.Sprintf("this is shard %d of %d: only `join` judges the whole search", s.Shard.Index, s.Shard.Count))
	}
	untested, seen := s.with(report.FaultImpossible), map[string]bool{}
	if len(s.with(report.FaultNotRun)) > 0 { // otherwise they have an entry: see State.notInjected
		untested = append(untested, s.with(report.FaultNotInjected)...)
	}
	for _, t := range untested {
		alike := items.Filter(untested, func(other *Trial) bool { return other.reason() == t.reason() })
		if !seen[t.reason()] {
			notes = append(notes, fmt.Sprintf("%s: %d such as %s (%s)", t.Outcome, len(alike), t.Text, t.reason()))
		}
		seen[t.reason()] = true
	}
	return notes
}

// failingCommands returns a note for each command that a fault has kept from succeeding, since no check need show that.
func (s *State) failingCommands() (notes []string) {
	var seen []string
	for _, t := range s.Trials {
		for _, name := range t.FailingCommands {
			if !slices.Contains(seen, name) {
				seen = append(seen, name)
				notes = append(notes, fmt.Sprintf("after the fault %s, %s fails at each restart, and any further steps "+
					"run without it. Only your checks judge that", t.ID, name))
			}
		}
	}
	return notes
}

// spareServices returns a note for each built-in service that only a fault has led to.
func (s *State) spareServices() (notes []string) {
	var names []string
	for _, t := range s.Trials {
		names = append(names, t.SpareServices...)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		notes = append(notes, fmt.Sprintf("only a fault leads to calls to %[1]s, which got the built-in fake. "+
			"To check them, put `%[1]s: {}` under services in system.yaml", name))
	}
	return notes
}
