package plan

import (
	"slices"
	"testing"
)

// Each cell of the product is a row's, or has a reason.
func TestEachCellIsAFaultOrSaysWhyNot(t *testing.T) {
	for harm := range harms {
		for rival := range rivals {
			for _, moment := range []moment{before, after, middle} {
				for _, duration := range []duration{once, lasting} {
					for _, c := range (cell{operations, moment, harm, duration, rival}).split() {
						hasRow := slices.ContainsFunc(Faults, func(f Fault) bool {
							own := f.cell
							own.at = c.at
							return own == c && f.cell.is(c.at) && f.At&c.at != 0
						})
						if why := c.whyNone(); hasRow == (why != "") {
							t.Errorf("%+v at %s: has a row: %t; its reason: %q", c, c.at, hasRow, why)
						}
					}
				}
			}
		}
	}
}

func TestWhichFaultMayFollowAnother(t *testing.T) {
	for _, c := range []struct {
		first, second FaultID
		want          bool
	}{
		{"transient-error", "crash-after-call", true},
		{"crash-after-call", "transient-error", true},
		{"crash-after-call", "reset-after-call", false}, // both force a repeat
		{"call-fails-briefly", "crash-after-call", true},
		{"call-fails-briefly", "call-throttled", false}, // both last
		{"call-fails-briefly", "pause-after-call", false},
		{"second-worker-at-call", "second-worker-at-write", false},
		{"transient-error", "permanent-error", false},
		{"transient-error", "side-during-side", false},
	} {
		first, _ := RowOf(c.first)
		second, _ := RowOf(c.second)
		if got := first.allows(second); got != c.want {
			t.Errorf("%s after %s: got %t", c.second, c.first, got)
		}
	}
}
