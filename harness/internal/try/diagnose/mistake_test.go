package diagnose

import (
	"slices"
	"testing"

	"lostreply/harness/internal/items"
)

// If mistakes lost to each other in a circle, none of them would be named.
func TestPrecedenceHasNoCircle(t *testing.T) {
	t.Parallel()
	for left := All; len(left) > 0; {
		losers := items.Filter(left, func(m Mistake) bool { return slices.ContainsFunc(left, m.losesTo) })
		if len(losers) == len(left) {
			t.Fatalf("each of %d mistakes loses to another of them, such as %s", len(left), left[0].Name)
		}
		left = losers
	}
}
