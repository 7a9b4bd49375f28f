package picture

import (
	"slices"
	"strings"

	"lostreply/harness/report/story"
)

// Matches reports whether two runs had the same lines and the same failed checks. The order of the lines doesn't
// matter: it varies if several workers run at once.
func (p Picture) Matches(other Picture) bool {
	return len(p.Lines) == len(other.Lines) && !slices.Contains(missingFrom(other.Lines, p.Lines), true) &&
		slices.Equal(p.Failed, other.Failed)
}

// missingFrom reports, for each element of `lines`, whether `other` lacks it. Repeats count: if `lines` has two equal
// charges and `other` has one, the second charge is missing.
func missingFrom(other, lines []story.Line) []bool {
	unmatched := map[string]int{}
	for _, line := range other {
		unmatched[signature(line)]++
	}
	missing := make([]bool, len(lines))
	for i, line := range lines {
		unmatched[signature(line)]--
		missing[i] = unmatched[signature(line)] < 0
	}
	return missing
}

// signature is the text by which lines of two runs are compared.
func signature(l story.Line) string {
	// A story shortens a long idempotency key to "…2fde". Such a key is usually random, so it must not count as a change.
	if strings.HasPrefix(l.Key, "…") {
		l.Key = "…"
	}
	return l.Who() + " " + l.To + " " + l.Request() + " " + l.Outcome()
}
