package entity

import (
	"strings"

	"lostreply/harness/history"
)

// Matches reports whether text matches pattern, in which * matches any text.
func Matches(pattern, text string) bool {
	before, after, hasStar := strings.Cut(pattern, "*")
	rest, begins := strings.CutPrefix(text, before)
	for i := 0; begins && hasStar && i <= len(rest); i++ {
		if Matches(after, rest[i:]) {
			return true
		}
	}
	return pattern == text
}

// Selection selects entities by their group and their final values.
type Selection struct {
	// Group is the group, such as main.orders.
	Group string
	// With contains the required field values. An empty value requires an empty field, and * matches any text.
	With State
	// Expired also selects rows that were purged for their age, using their last values.
	Expired bool
}

// In returns the selected entities that still exist.
func (s Selection) In(all []*Entity) (matching []*Entity) {
	for _, f := range all {
		if f.Group == s.Group && s.Expired && f.HasExpired() {
			f = f.With(f.States[:len(f.States)-1]...)
		}
		if f.Group == s.Group && f.Final() != nil && f.Final().matches(s.With) {
			matching = append(matching, f)
		}
	}
	return matching
}

// Sum returns the total of a field over the selected entities.
func (s Selection) Sum(all []*Entity, field string) string {
	total := 0.0
	for _, f := range s.In(all) {
		value, _ := history.Number(f.Final()[field])
		total += value
	}
	return NumberText(total)
}

// matches reports whether each field in patterns has a matching value: see Matches.
func (s State) matches(patterns State) bool {
	for name, pattern := range patterns {
		if !Matches(pattern, s[name]) {
			return false
		}
	}
	return true
}
