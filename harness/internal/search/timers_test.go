package search

import (
	"testing"

	"lostreply/harness/internal/known"
)

func TestOnlyANewFailureWithExactTimersSparesOthers(t *testing.T) {
	for name, row := range map[string]struct {
		known       []string
		earlier     string
		lacksTimers bool
		want        bool
	}{
		"the same value":                    {earlier: "killed p [2]", want: true},
		"another value":                     {earlier: "killed p [3]"},
		"a pass":                            {earlier: "killed p passed"},
		"a run that was spared itself":      {earlier: "killed p [2]", lacksTimers: true},
		"a known failure, which is not red": {known: []string{"killed p [2]"}, earlier: "killed p [2]"},
	} {
		s := stateOf(row.known, row.earlier)
		s.Trials[0].LacksTimers = row.lacksTimers
		if got := s.isConfirmed("orders", known.Value{Text: "[2]"}); got != row.want {
			t.Errorf("%s: confirmed is %v", name, got)
		}
		if s.isConfirmed("charges", known.Value{Text: "[2]"}) {
			t.Errorf("%s: it confirms another check", name)
		}
	}
}

func TestARunWithoutExactTimersMakesNoEntryStale(t *testing.T) {
	s := stateOf([]string{"killed p [late]"}, "killed p [early]")
	if len(s.staleEntries()) != 1 {
		t.Error("the entry stays, although its fault has another value")
	}
	s.Trials[0].LacksTimers = true
	if stale := s.staleEntries(); len(stale) > 0 {
		t.Errorf("%v is stale", stale)
	}
}

func TestContinueGivesTimersOnceTheConfirmingFailureIsAccepted(t *testing.T) {
	for entry, want := range map[string]bool{"killed q [2]": true, "killed q [3]": false} {
		s := stateOf([]string{entry}, "killed p [2]")
		s.Trials[0].LacksTimers = true
		if got := s.needsTimersNow(s.Trials[0]); got != want {
			t.Errorf("with the entry %s, it runs again: %v", entry, got)
		}
	}
}
