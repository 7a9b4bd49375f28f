package plan

import (
	"slices"
	"testing"
)

// The IDs of planned faults derive from those of their rows, and a search drops a fault whose ID it has seen.
func TestEachRowHasItsOwnIDAndSteps(t *testing.T) {
	for i, f := range Faults {
		if slices.ContainsFunc(Faults[:i], func(other Fault) bool { return other.FaultID == f.FaultID }) {
			t.Errorf("two rows have the ID %s", f.FaultID)
		}
		if f.end.write == nil {
			t.Errorf("%s has no action under end", f.FaultID)
		}
	}
}
