package known

import (
	"cmp"
	"slices"
)

// Changes is what `accept` would do after one run of a scenario.
type Changes struct {
	// Add has the entries of the new failures. One has a Reason if a known failure has the same value.
	Add []Addition `json:"add,omitempty"`
	// Remove has the entries whose fault no longer fails in that way, or no longer exists.
	Remove []Entry `json:"remove,omitempty"`
}

// Addition is the entry that `accept` would write for one fault of a new failure.
type Addition struct {
	Entry
	// Failure is the number, from 1, with which the run has printed the failure. `accept NUMBER` selects by it.
	Failure int `json:"failure"`
}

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
	return len(c.Failures) == 0 || slices.Contains(c.Failures, a.Failure)
}

func (e Entry) hasSubjectOf(other Entry) bool {
	return e.Case == other.Case && e.Check == other.Check && e.Fault == other.Fault
}

func (e Entry) isSame(other Entry) bool { return e.hasSubjectOf(other) && e.Was == other.Was }

// Apply returns the entries after the changes. It is idempotent. An entry keeps its reason, unless the choice has one
// and names that failure.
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

// Missing counts the entries for which others has none with the same case, check, fault and value. Reasons and lines
// don't count.
func Missing(entries, others []Entry) (count int) {
	for _, e := range entries {
		if !slices.ContainsFunc(others, e.isSame) {
			count++
		}
	}
	return count
}
