package search

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file reports the faults that were not injected, with the line that leaves them out.

// Selection is the scenario's key `faults`: see scenario.Search.
type Selection struct {
	Only, Skip, Since, At, NotAt, Every, Keys []string
	Lasting                                   time.Duration
}

func selectionOf(s *scenario.Search) Selection {
	return Selection{
		Only: s.Only.Values(), Skip: s.Skip.Values(), Since: strings.Fields(s.Since.Value),
		At: s.Points.Values(), NotAt: s.NotAt.Values(), Every: s.Every.Values(), Keys: s.Keys.Values(), Lasting: s.Lasting,
	}
}

// String returns the key as one line of YAML.
func (s Selection) String() string {
	var keys []string
	for _, each := range []struct {
		key   string
		words []string
	}{{"only", s.Only}, {"skip", s.Skip}, {"at", s.At}, {"not_at", s.NotAt}, {"every", s.Every}, {"keys", s.Keys}} {
		if len(each.words) > 0 {
			var words []string
			for _, word := range each.words {
				words = append(words, inFlow(word))
			}
			keys = append(keys, each.key+": ["+strings.Join(words, ", ")+"]")
		}
	}
	if len(s.Since) > 0 {
		keys = append(keys, "since: "+inFlow(strings.Join(s.Since, " ")))
	}
	if s.Lasting > 0 {
		keys = append(keys, "lasting: "+yaml.DurationText(s.Lasting))
	}
	return "faults: {" + strings.Join(keys, ", ") + "}"
}

// plain matches a string that needs no quotes in YAML's flow style.
var plain = regexp.MustCompile(`^[\pL/_]([\pL\pN/_.@+*→ -]|:[\pL\pN*])*$`)

// inFlow returns a text as a YAML scalar that is valid within braces.
func inFlow(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return strconv.Quote(text)
}

// notInjected returns an inconclusive entry if some faults were not injected.
func (s *State) notInjected() []report.Entry {
	const shown = 5
	missed := s.with(report.FaultNotInjected)
	if len(missed) == 0 {
		return nil
	}
	var context []string
	for _, t := range missed[:min(shown, len(missed))] {
		why, _, _ := strings.Cut(t.reason(), ";")
		context = append(context, fmt.Sprintf("%s: %s   (fault %s)", t.Text, why, t.ID))
	}
	if len(missed) > shown {
		context = append(context, fmt.Sprintf("and %d more, which -v lists", len(missed)-shown))
	}
	if at := slices.IndexFunc(missed, func(t *Trial) bool { return t.AddedInstance != "" }); at >= 0 {
		context = slices.Concat(context, missed[at].Problem.Context, []string{oneInstanceAdvice(missed[at].AddedInstance)})
	}
	if narrower, isLeft := s.selectionWithout(missed); isLeft {
		context = append(context, "to search without them, write:", "  "+narrower.String())
	}
	text := fmt.Sprintf("%d of %d faults could not be injected in %d attempts", len(missed), len(s.Trials), plan.MaxAttempts)
	return []report.Entry{{Kind: report.Inconclusive, At: s.At, Text: text, Context: context}}
}

// selectionWithout returns the selection that leaves out the missed faults, and as few others as possible. It returns
// false if no conclusive search would be left.
func (s *State) selectionWithout(missed []*Trial) (Selection, bool) {
	narrower := s.Selection
	injected := s.injected()
	with := func(words []string, word string) []string {
		if slices.Contains(words, word) {
			return words
		}
		return append(slices.Clip(words), word)
	}
	for _, t := range missed {
		isKindTested := slices.ContainsFunc(injected, func(other *Trial) bool { return other.Kind == t.Kind })
		isPointTested := slices.ContainsFunc(injected, func(other *Trial) bool { return other.Names[0] == t.Names[0] })
		switch {
		case !s.isComplete() || isKindTested && isPointTested:
			narrower.NotAt = with(narrower.NotAt, t.Kind+scenario.KindAtPoint+t.Names[0])
		case isKindTested:
			narrower.NotAt = with(narrower.NotAt, t.Names[0])
		case t.Kind == faultkind.Race:
			return narrower, false
		case slices.Contains(s.Selection.Only, t.Kind):
			narrower.Only = items.Without(narrower.Only, func(kind string) bool { return kind == t.Kind })
		default:
			narrower.Skip = with(narrower.Skip, t.Kind)
		}
	}
	return narrower, len(injected) > 0 || !s.isComplete()
}
