package compare

import (
	"slices"

	"lostreply/harness/internal/items"
)

var baselineDuplicate = Rule{
	Name: "baseline-duplicate",
	Text: "A job that makes an identical call twice without any fault gets a separate question or finding for " +
		"that. Other runs may then make the call only once, unless you have answered that both calls are " +
		"intended.",
	Example: "The baseline sends the same email twice. After a fault, one email passes, and zero are reported as " +
		"LOST.",
	Broken: "trust/batch-holds-its-first-message",
	tolerates: func(c *Comparison, d Difference) bool {
		if d.Got != nil || !c.HasDuplicate(d.Want.Group) {
			return false
		}
		group := d.Want.Group
		distinct := func(e *FinalState, calls []*Entity) int { return len(c.WithoutDuplicates(e, calls)) }
		if d.Check == batch {
			return distinct(c.FinalState, c.Groups[group]) >= 2*distinct(c.BaselineState, c.BaselineState.Groups[group])
		}
		equalIn := func(e *FinalState) []*Entity {
			return items.Filter(e.Groups[group], func(f *Entity) bool { return c.Equal(d.Want, f) })
		}
		got, wanted, perJob := equalIn(c.FinalState), equalIn(c.Expected), len(equalIn(c.BaselineState))
		hasOnePerJob := perJob == 0 || len(got)*perJob >= len(wanted) // two jobs may make identical calls
		needed := distinct(c.Expected, wanted)
		return needed < len(wanted) && distinct(c.FinalState, got) >= needed && hasOnePerJob
	},
}

func (m *Model) learnDuplicates() {
	m.duplicated = map[string]bool{}
	for _, d := range m.CheckTwice(Run{FinalState: m.BaselineState}).Differences {
		m.duplicated[d.Got.Group] = m.duplicated[d.Got.Group] || d.Rule == ""
	}
}

// HasDuplicate reports whether the baseline makes an identical call of this group twice, and the user has not declared
// that intentional.
func (m *Model) HasDuplicate(group string) bool { return m.duplicated[group] }

// WithoutDuplicates returns entities, which belong to e, with identical calls reduced to the first one. It only affects
// kinds of calls that the program duplicates even without a fault: see [Model.HasDuplicate].
func (m *Model) WithoutDuplicates(e *FinalState, entities []*Entity) (kept []*Entity) {
	for _, f := range entities {
		isOriginal := func(other *Entity) bool { return other.Group == f.Group && e.hasSameContent(f, other) }
		if !m.HasDuplicate(f.Group) || !slices.ContainsFunc(kept, isOriginal) {
			kept = append(kept, f)
		}
	}
	return kept
}
