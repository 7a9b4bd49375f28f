package search

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// This file selects among the planned faults: by the scenario's `at` and `not_at`, by --quick, --only and --skip, and by
// shard.

// pattern is a word with which a user selects faults. In it, * stands for any text.
type pattern struct {
	text  string
	match func(string) bool
	// kind is set for a word of the form KIND at POINT.
	kind string
	// selectsKinds is true if the word is a kind or a group of kinds, and so no point.
	selectsKinds bool
}

// flagPatternsOf returns the patterns of --only or --skip, which take kinds as well as points.
func flagPatternsOf(words []string) []pattern {
	all := patternsOf(words)
	for i, p := range all {
		all[i].selectsKinds = slices.Contains(append(faultkind.Groups(), faultkind.All()...), p.text)
	}
	return all
}

func patternsOf(words []string) (all []pattern) {
	for _, word := range words {
		kind, name, hasKind := strings.Cut(word, scenario.KindAtPoint)
		if !hasKind || !slices.Contains(faultkind.All(), kind) {
			kind, name = "", word
		}
		expression := strings.ReplaceAll(regexp.QuoteMeta(pointName(name)), `\*`, ".*")
		expression = strings.ReplaceAll(expression, `"`, `"?`) // a name may be copied from SQL: "public"."orders"
		all = append(all, pattern{text: word, match: regexp.MustCompile("^" + expression + "$").MatchString, kind: kind})
	}
	return all
}

// pointName returns the name of an injection point as lostreply prints it, given what a user has typed.
func pointName(typed string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(typed, "->", " → ")), " ")
}

func (p pattern) isKind() bool { return p.selectsKinds }

// names reports whether the pattern is the fault's kind, ID or name, or the name or the program of its point.
func (p pattern) names(f plan.Planned) bool {
	if p.isKind() {
		return faultkind.Selects(p.text, f.Kind)
	}
	if !p.allows(f) {
		return false
	}
	if strings.HasPrefix(p.text, string(f.FaultID)+": ") { // without the space, it may be a key such as rate-limit:*
		return slices.ContainsFunc(f.FaultNamesFor(p.text), func(name string) bool { return p.match(pointName(name)) })
	}
	isItsProgram := f.Place.Program != "" && p.match(f.Place.Program)
	return p.text == f.ID() || isItsProgram || slices.ContainsFunc(f.Place.NamesFor(p.text), p.match)
}

func (p pattern) touches(f plan.Planned) bool {
	return p.names(f) || p.allows(f) && p.matchesSomeData(f)
}

// matchesData reports whether the pattern is a spelling of one of the tables, keys or services of a fault.
func (p pattern) matchesData(f plan.Planned, data string) bool {
	return slices.ContainsFunc(f.Place.SpellingsOf(data, p.text), p.match)
}

func (p pattern) matchesSomeData(f plan.Planned) bool {
	return slices.ContainsFunc(f.Place.Data, func(data string) bool { return p.matchesData(f, data) })
}

// allows reports whether the pattern is for points, and not limited to another kind than that of the fault.
func (p pattern) allows(f plan.Planned) bool {
	return !p.isKind() && (p.kind == "" || p.kind == f.Kind)
}

// filter is a pair of lists that select and exclude faults.
type filter struct {
	only, skip []pattern
	// onlyKey and skipKey are what the user calls the lists.
	onlyKey, skipKey string
}

// selects reports whether a fault has one of the listed kinds, and is at one of the listed places.
func (l filter) selects(f plan.Planned) bool {
	touches := func(p pattern) bool { return p.touches(f) }
	kinds, places := items.Filter(l.only, pattern.isKind), items.Without(l.only, pattern.isKind)
	return (len(kinds) == 0 || slices.ContainsFunc(kinds, touches)) &&
		(len(places) == 0 || slices.ContainsFunc(places, touches))
}

// skips reports whether a fault is excluded. A commit that also writes another table than the skipped ones is not.
func (l filter) skips(f plan.Planned) bool {
	isNeeded := func(data string) bool {
		return !slices.ContainsFunc(l.skip, func(p pattern) bool { return p.allows(f) && p.matchesData(f, data) })
	}
	hasOnlySkippedData := len(f.Place.Data) > 0 && !slices.ContainsFunc(f.Place.Data, isNeeded)
	return hasOnlySkippedData || slices.ContainsFunc(l.skip, func(p pattern) bool {
		// The pattern *orders also matches the name "commit of orders".
		isOfSomeData := !p.isKind() && p.matchesSomeData(f)
		return p.names(f) && !isOfSomeData
	})
}

// apply returns the faults that the filter keeps, and notes that say what it has excluded.
func (l filter) apply(all []plan.Planned) (kept []plan.Planned, notes []string) {
	selected := items.Filter(all, l.selects)
	for _, each := range []struct {
		key      string
		excluded []plan.Planned
	}{{l.onlyKey, items.Without(all, l.selects)}, {l.skipKey, items.Filter(selected, l.skips)}} {
		if len(each.excluded) > 0 {
			notes = append(notes, fmt.Sprintf("excluded by %s: %d of %d faults%s",
				each.key, len(each.excluded), len(all), wholly(each.excluded, all)))
		}
	}
	for _, word := range unmatched(l.skip, all) {
		notes = append(notes, fmt.Sprintf("%s %s matches no fault", l.skipKey, word))
	}
	return items.Without(selected, l.skips), notes
}

// unmatched returns the patterns that match none of the faults.
func unmatched(patterns []pattern, all []plan.Planned) (words []string) {
	for _, p := range patterns {
		if !slices.ContainsFunc(all, p.touches) {
			words = append(words, p.text)
		}
	}
	return words
}

// wholly returns a clause with the first points of which all faults are excluded or, if there are none, such kinds.
func wholly(excluded, all []plan.Planned) string {
	const shown = 5
	for _, by := range []struct {
		words  string
		nameOf func(plan.Planned) string
	}{
		{", such as all at ", func(f plan.Planned) string { return "`" + f.Place.Names[0] + "`" }},
		{", such as all of the kinds ", func(f plan.Planned) string { return f.Kind }},
	} {
		left := map[string]int{}
		for _, f := range all {
			left[by.nameOf(f)]++
		}
		var names []string
		for _, f := range excluded {
			if left[by.nameOf(f)]--; left[by.nameOf(f)] == 0 {
				names = append(names, by.nameOf(f))
			}
		}
		if len(names) > 0 {
			return by.words + strings.Join(names[:min(shown, len(names))], ", ")
		}
	}
	return ""
}

// flags returns the filter of the command line.
func (o Options) flags() filter {
	return filter{flagPatternsOf(o.Only), flagPatternsOf(o.Skip), "--only", "--skip"}
}

// maySelect reports whether the filter may keep a fault of a kind.
func (l filter) maySelect(kind string) bool {
	isOwn := func(p pattern) bool { return faultkind.Selects(p.text, kind) }
	kinds := items.Filter(l.only, pattern.isKind)
	return !slices.ContainsFunc(l.skip, isOwn) && (len(kinds) == 0 || slices.ContainsFunc(kinds, isOwn))
}

// NothingSelected is why a search is skipped if Options select none of its faults.
const NothingSelected = "--only and --skip select none of its faults: --dry-run lists them. " +
	"A fault's ID changes with the steps"

// ownFilter returns the filter of the scenario.
func (x *search) ownFilter() filter {
	return filter{patternsOf(x.scenario.Faults.Points.Values()), patternsOf(x.scenario.Faults.NotAt.Values()), "at", "not_at"}
}

// selectFrom returns the faults that this search injects, and notes in the state what it leaves out.
func (x *search) selectFrom(all []plan.Planned, trials map[string]*Trial) []plan.Planned {
	own, state := x.ownFilter(), x.state
	for _, word := range unmatched(own.only, all) {
		state.Problems = append(state.Problems, report.Entry{
			Kind: report.Inconclusive, At: state.At, Text: "no injection point is at " + word,
			Context: []string{"`lostreply run --dry-run` without `at` lists the points"},
		})
	}
	wanted, notes := own.apply(all)
	notes = append(notes, x.notesOnAbsentKinds(all)...)
	if len(wanted) == 0 && len(all) > 0 && len(state.Problems) == 0 {
		state.Problems = []report.Entry{
			{Kind: report.Inconclusive, At: state.At, Text: "at and not_at exclude every fault"},
		}
	}
	quick := items.Filter(wanted, func(f plan.Planned) bool { return trials[f.ID()].IsQuick })
	if state.Quick, state.Total = len(quick), len(wanted); state.IsQuick {
		wanted = quick
	}
	flags := x.options.flags()
	kept, further := flags.apply(wanted)
	for _, word := range unmatched(flags.only, wanted) {
		further = append(further, fmt.Sprintf("--only %s matches no fault", word))
	}
	state.IsNarrowed = len(kept) < len(wanted) || !flags.maySelect(faultkind.Race) && len(state.Races) > 0
	if x.options.Fault != "" {
		kept = items.Filter(kept, func(f plan.Planned) bool { return f.ID() == x.options.Fault })
		further = nil
	}
	if len(kept) == 0 && len(wanted) > 0 {
		state.Header.Skipped = NothingSelected
	}
	for _, note := range slices.Concat(notes, further) {
		state.Notes = append(state.Notes, x.secrets.Redact(note))
	}
	for _, f := range kept {
		state.Groups = append(state.Groups, f.Group())
	}
	kept = items.Filter(kept, x.options.Shard.has)
	isKept := map[string]bool{}
	for _, f := range kept {
		isKept[f.ID()] = true
	}
	for _, f := range all {
		if !own.selects(f) || own.skips(f) {
			state.Excluded = append(state.Excluded, trials[f.ID()])
		} else if !isKept[f.ID()] {
			state.Unselected = append(state.Unselected, trials[f.ID()])
		}
	}
	return kept
}

// notesOnAbsentKinds lists the selected kinds for which the plan has no fault. Those that the scenario names make the
// search inconclusive, which only a dry run needs to be told.
func (x *search) notesOnAbsentKinds(all []plan.Planned) (notes []string) {
	faults := x.scenario.Faults
	absent := items.Filter(faultkind.All(), func(kind string) bool {
		isPlanned := slices.ContainsFunc(all, func(f plan.Planned) bool { return f.Kind == kind })
		return faults.Selects(kind) && x.options.flags().maySelect(kind) && !isPlanned
	})
	if unnamed := items.Without(absent, faults.Names); len(unnamed) > 0 {
		notes = append(notes, "no injection point for the kinds "+strings.Join(unnamed, ", "))
	}
	if named := items.Filter(absent, faults.Names); len(named) > 0 && x.options.DryRun {
		notes = append(notes, "the search will be inconclusive, as it has no injection point for "+strings.Join(named, ", "))
	}
	return notes
}

// has reports whether a fault belongs to the shard. The shards plan separately, so that must not depend on the other
// faults.
func (s Shard) has(f plan.Planned) bool {
	return s.Count == 0 || int(crc32.ChecksumIEEE([]byte(f.Group()))%uint32(s.Count)) == s.Index-1
}
