package generated

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/items"
)

// Summary formats a table of totals, which lists the seeds with wrong outcomes.
func Summary(scores []Score) string {
	correct := items.Filter(scores, func(s Score) bool { return s.Program.Bug == "" })
	broken := items.Filter(scores, func(s Score) bool { return s.Program.Bug != "" })
	var took time.Duration
	for _, s := range scores {
		took += s.Took
	}
	return rows("correct programs", correct, FalseFailure) + rows("broken programs", broken, Missed) +
		fmt.Sprintf("%d of %d verdicts are right. Their times add up to %s.\n",
			len(with(Right, scores)), len(scores), took.Round(time.Second))
}

// AreRight reports whether every score has the outcome Right.
func AreRight(scores []Score) bool { return len(with(Right, scores)) == len(scores) }

// rows counts the scores by outcome. wrong is the wrong verdict that these programs can get.
func rows(title string, scores []Score, wrong Outcome) string {
	if len(scores) == 0 {
		return ""
	}
	text := fmt.Sprintf("%-16s %3d\n", title, len(scores))
	for _, outcome := range []Outcome{Right, wrong, NoVerdict} {
		var seeds []int
		for _, s := range with(outcome, scores) {
			seeds = append(seeds, s.Program.Seed)
		}
		slices.Sort(seeds)
		text += fmt.Sprintf("  %-14s %3d", strings.ToLower(string(outcome)), len(seeds))
		if outcome != Right && len(seeds) > 0 {
			text += fmt.Sprint("  seeds ", seeds)
		}
		text += "\n"
	}
	return text
}

func with(outcome Outcome, scores []Score) []Score {
	return items.Filter(scores, func(s Score) bool { return s.Outcome() == outcome })
}
