//go:build long

package generated

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"lostreply/harness/internal/testinput"
)

// The smallest program needs nothing but lostreply, and has few faults.
func TestSmallestProgramLive(t *testing.T) {
	for _, dir := range []string{"cmd", "fakes", "harness"} {
		if err := testinput.Track(filepath.Join("../../..", dir)); err != nil {
			t.Fatal(err)
		}
	}
	broken := Program{Seed: 1, Design: "worker", Way: "row-lock", Bug: "no-key"}
	broken.Words = broken.spellings()
	programs, out := []Program{broken.Correct(), broken}, t.TempDir()
	scorer, err := Open(t.Context(), Options{Out: out}, programs)
	if err != nil {
		t.Fatal(err)
	}
	defer scorer.Close()
	for _, p := range programs {
		score, err := scorer.Score(t.Context(), p)
		if err != nil {
			t.Fatal(err)
		}
		t.Log(score)
		isExplained := p.Bug == "" || strings.Contains(score.Why, `is charged once if it is paid`)
		if score.Outcome() != Right || score.Faults == 0 || !isExplained {
			output, _ := os.ReadFile(filepath.Join(out, p.Name(), "out", "report.txt"))
			t.Errorf("%s is not right:\n%s", p.Name(), output)
		}
	}
}
