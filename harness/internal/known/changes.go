package known

import (
	"cmp"
	"slices"
)

// Changes is what `accept` would do after one run of a scenario.
type Changes struct {
	// Add has the entries of the new failures. One has a Reason if a known failure has the same value and kind.
	Add []Addition `json:"add,omitempty"`
	// Remove has the entries whose fault no longer fails in that way, or no longer exists.
	Remove []Entry `json:"remove,omitempty"`
	// Rename has the new Entry.Fault by the old one, for a fault that has moved, or that a file spells differently.
	Rename map[string]string `json:"rename,omitempty"`
}

// Addition is the entry for one fault of a new failure. In a result, its Was is the value of one run. `accept` repeats that
// run, to mask what is generated.
type Addition struct {
	Entry
	// Failure is the number, from 1, with which the run has printed the failure. `accept NUMBER` selects by it.
	Failure int `json:"failure"`
	// IsUnordered is true if Was lists rows in no particular order.
	IsUnordered bool `json:"unordered,omitempty"`
	// LacksTimers is true if the run has had no exact timers, since another run had already failed like this.
	LacksTimers bool `json:"lacks_timers,omitempty"`
	// NeedsReason is true if its value is known only under other kinds of fault, whose reason may not apply.
	NeedsReason bool `json:"needs_reason,omitempty"`
	// IsRefused is true if the failure has not come again in the repeats. No Choice selects it then.
	IsRefused bool `json:"-"`
}

// Value returns Was as the value of a run.
func (a Addition) Value() Value { return Value{Text: a.Was, IsUnordered: a.IsUnordered, Day: a.Day} }

// Choice is what the user has said to accept.
type Choice struct {
	// Failures has the numbers of the failures. Empty means all.
	Failures []int
	Reason   string
	// IsFlaky marks the faults as flaky, and keeps the values that they had.
	IsFlaky bool
}

// Selects reports whether an addition is among the chosen ones.
func (c Choice) Selects(a Addition) bool {
	if a.IsRefused {
		return false
	}
	return len(c.Failures) == 0 || slices.Contains(c.Failures, a.Failure)
}

// Split returns the chosen additions that need a repeat, and the changes without them. One that an entry covers already
// needs none, and takes the value of that entry.
func (c Changes) Split(entries []Entry, choice Choice) (pending []Addition, rest Changes) {
	rest.Remove, rest.Rename = c.Remove, c.Rename
	for _, a := range c.Add {
		covers := func(e Entry) bool { return e.hasSubjectOf(a.Entry) && a.Value().Matches(e) }
		if at := slices.IndexFunc(entries, covers); at >= 0 {
			a.Was, a.Day = entries[at].Was, entries[at].Day
		} else if choice.Selects(a) {
			pending = append(pending, a)
			continue
		}
		rest.Add = append(rest.Add, a)
	}
	return pending, rest
}

func (e Entry) hasSubjectOf(other Entry) bool {
	return e.Case == other.Case && e.Check == other.Check && e.Fault == other.Fault
}

func (e Entry) isSame(other Entry) bool {
	return e.hasSubjectOf(other) && e.Was == other.Was && e.Day == other.Day
}

// Renamed returns a copy of the entries, in which those of one case have the new names of their faults.
func (c Changes) Renamed(entries []Entry, matrixCase string) []Entry {
	entries = slices.Clone(entries)
	for i, e := range entries {
		if e.Case == matrixCase {
			entries[i].Fault = cmp.Or(c.Rename[e.Fault], e.Fault)
		}
	}
	return entries
}

// Apply returns the Renamed entries after the other changes. It is idempotent. An entry keeps its reason, unless the choice
// has one and names that failure.
func (c Changes) Apply(entries []Entry, choice Choice) []Entry {
	entries = slices.Clone(entries)
	var flaky, postponed []Entry
	for _, a := range c.Add {
		if !choice.Selects(a) {
			postponed = append(postponed, a.Entry)
			continue
		}
		if at := slices.IndexFunc(entries, a.isSame); at < 0 {
			a.Reason = cmp.Or(choice.Reason, a.Reason)
			entries = append(entries, a.Entry)
		} else if choice.Reason != "" && (len(choice.Failures) > 0 || entries[at].Reason == "") {
			entries[at].Reason = choice.Reason
		}
		if a.IsFlaky || choice.IsFlaky {
			flaky = append(flaky, a.Entry)
		}
	}
	if choice.IsFlaky && len(choice.Failures) == 0 {
		flaky = append(flaky, c.Remove...)
	}
	for i := range entries {
		entries[i].IsFlaky = entries[i].IsFlaky || slices.ContainsFunc(flaky, entries[i].hasSubjectOf)
	}
	kept := slices.Concat(flaky, postponed) // the old value may still turn out to be flaky
	return slices.DeleteFunc(entries, func(e Entry) bool {
		return slices.ContainsFunc(c.Remove, e.isSame) && !slices.ContainsFunc(kept, e.hasSubjectOf)
	})
}

// Missing returns the entries for which others has none with the same case, check, fault and value. Reasons and lines
// don't count.
func Missing(entries, others []Entry) []Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return slices.ContainsFunc(others, e.isSame) })
}
