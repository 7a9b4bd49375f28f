package planner

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/scenario"
)

// Package scenario can't import the fault table, so it has its own list of the kinds.
func TestAScenarioCanNameEachKindOfASearch(t *testing.T) {
	var kinds []string
	for _, f := range Faults {
		if f.IsOfSearch() {
			kinds = append(kinds, f.Name)
		}
	}
	slices.Sort(kinds)
	if difference := cmp.Diff(slices.Compact(kinds), scenario.FaultKinds()); difference != "" {
		t.Errorf("-in the fault table +in scenario.TransientKinds and NamedKinds:\n%s", difference)
	}
}

func TestEachRowIsInOneRound(t *testing.T) {
	t.Parallel()
	for _, f := range Faults {
		if _, index := f.Position(); index < 0 {
			t.Errorf("add %s to a round", f.FaultID)
		}
	}
	if listed := len(slices.Concat(rounds[:]...)); listed != len(Faults) {
		t.Errorf("the rounds list %d rows, want %d", listed, len(Faults))
	}
}
