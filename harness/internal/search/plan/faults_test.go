package plan

import (
	"maps"
	"testing"

	"lostreply/harness/internal/planner"
)

func TestEachRowOfASearchHasSteps(t *testing.T) {
	unused := maps.Clone(refinements)
	for _, f := range planner.Faults {
		if f.IsOfSearch() && !f.HasActions() && refinements[f.FaultID].inject == nil {
			t.Errorf("%s needs actions in the table, or inject in its refinement", f.FaultID)
		}
		delete(unused, f.FaultID)
	}
	for id := range unused {
		t.Errorf("the refinement %s has no row", id)
	}
}
