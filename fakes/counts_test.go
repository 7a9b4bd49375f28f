package fakes_test

import (
	"slices"
	"testing"

	"lostreply/fakes"
	"lostreply/harness/scenario"
)

func TestTheLoaderKnowsEachTotal(t *testing.T) {
	var counted []string
	for _, total := range fakes.Journal(nil).Counts {
		counted = append(counted, total.Name)
	}
	if known := scenario.JournalCounts(); !slices.Equal(counted, known) {
		t.Errorf("a journal counts %v, and the loader knows %v", counted, known)
	}
}
