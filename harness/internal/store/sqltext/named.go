package sqltext

import (
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// NamedEvent is an entry of `events` in system.yaml. A statement matches it if it meets every non-empty condition. If
// all conditions are empty, nothing matches.
type NamedEvent struct {
	Name string
	// Contains must be a substring of the statement. Matching ignores white space and case, because users can't see how
	// a library formats its SQL.
	Contains string
	// Label is the Statement's label or its command. Upper and lower case make no difference.
	Label string
	// Params are the values that $1, $2, ... must have, by their numbers. They can be text, decimal integers, and UUIDs
	// in any spelling.
	Params map[int]string
}

// Matches reports whether a statement meets the event's conditions, apart from Params.
func (e NamedEvent) Matches(statement Statement) bool {
	if e.Contains == "" && e.Label == "" && len(e.Params) == 0 {
		return false
	}
	label := collapseSpace(e.Label)
	if label != "" && !statement.hasLabel(label) {
		return false
	}
	return e.Contains == "" ||
		strings.Contains(strings.ToLower(collapseSpace(statement.Text)), strings.ToLower(collapseSpace(e.Contains)))
}

// hasLabel reports whether a text is the statement's command or its label, with or without the default schema.
func (s Statement) hasLabel(label string) bool {
	labels := []string{s.Command, s.Label()}
	if table := history.WithoutDefaultSchema(s.Object); table != "" {
		labels = append(labels, s.Verb+" "+table, s.Verb+" "+history.DefaultSchema+"."+table)
	}
	return slices.ContainsFunc(labels, func(own string) bool { return strings.EqualFold(label, own) })
}

func collapseSpace(text string) string { return strings.Join(strings.Fields(text), " ") }

// Normalized returns a statement's text in the form in which it is compared with `ignore` in system.yaml.
func Normalized(text string) string {
	return strings.ToLower(strings.TrimRight(collapseSpace(text), "; "))
}

// NamedEvents returns the SQL patterns that a scenario can refer to in a database: the `events` entries of system.yaml,
// and statement labels used directly, such as "update orders".
func NamedEvents(s *scenario.Scenario, database string) (events []NamedEvent) {
	for _, entry := range s.System.Events.Entries {
		if s.System.DatabaseOf(entry.Value.Database) != database {
			continue
		}
		params := map[int]string{}
		for _, param := range entry.Value.Params.Entries {
			number, _ := strconv.Atoi(param.Name) // the loader has checked it
			params[number] = param.Value.Source
		}
		events = append(events,
			NamedEvent{Name: entry.Name, Contains: entry.Value.Contains, Label: entry.Value.Label, Params: params})
	}
	for _, event := range s.Labels() {
		if place, label := s.System.SplitEvent(event); place == "" || place == database {
			events = append(events, NamedEvent{Name: event, Label: label})
		}
	}
	return events
}
