package recorded

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/try/verdict"
)

// score counts how the recorded programs end.
type score struct {
	found, onlyAsked, missed int // of the broken ones
	passed, asked, accused   int // of the correct ones
	unjudged                 int // try stops with advice, or the runs prove nothing
	withSelectedFaults       int // by --only, --skip or --max-faults
}

func (s *score) add(isBroken bool, status verdict.Status) {
	finding, question, pass := &s.accused, &s.asked, &s.passed
	if isBroken {
		finding, question, pass = &s.found, &s.onlyAsked, &s.missed
	}
	switch status {
	case verdict.Failed:
		*finding++
	case verdict.Unsure:
		*question++
	case verdict.Passed:
		*pass++
	default:
		s.unjudged++
	}
}

// ofBroken and ofCorrect are sentences of the benchmark's README.
func (s *score) ofBroken() string {
	return fmt.Sprintf("Of %d broken programs, it detects %d, only asks about %d, and misses %d.",
		s.found+s.onlyAsked+s.missed, s.found, s.onlyAsked, s.missed)
}

func (s *score) ofCorrect() string {
	return fmt.Sprintf("Of %d correct programs, it passes %d, asks about %d, and reports %d false positives.",
		s.passed+s.asked+s.accused, s.passed, s.asked, s.accused)
}

// TestScore counts the verdicts on the benchmark's recordings, and lists the known misses.
func TestScore(t *testing.T) {
	requireAll(t)
	t.Parallel()
	s, misses, cases := &score{}, "", allCases(t)
	for _, c := range cases {
		for _, each := range c.Misses() {
			misses += fmt.Sprintf("Known miss: %s, in %s: %s\n", c.Name(), strings.Join(each.Tests, ", "), each.Reason)
		}
		if slices.ContainsFunc(strings.Fields(c.Keys["try"]), selectsFaults) {
			s.withSelectedFaults++
		}
		for _, fixed := range c.Programs() {
			if !c.IsRecorded() {
				s.unjudged++
			} else {
				s.add(c.Finds(fixed) != Nothing, recordingOf(t, c, fixed).verdict.Status())
			}
		}
	}
	text := fmt.Sprintf("%d cases, of which %d get only selected faults. Few get `refused`.\n"+
		"%s\n%s\n%d get no verdict, as try stops with advice or their runs prove nothing.\n%s",
		len(cases), s.withSelectedFaults, s.ofBroken(), s.ofCorrect(), s.unjudged, misses)
	t.Log("\n" + text)
	expectGolden(t, "testdata/score.txt", text)

	readme, err := os.ReadFile("../testdata/bench/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, sentence := range []string{s.ofBroken(), s.ofCorrect()} {
		if !strings.Contains(strings.Join(strings.Fields(string(readme)), " "), sentence) {
			t.Errorf("the benchmark's README.md must say: %s", sentence)
		}
	}
}

func selectsFaults(argument string) bool {
	return slices.Contains([]string{"--only", "--skip", "--max-faults"}, argument)
}
