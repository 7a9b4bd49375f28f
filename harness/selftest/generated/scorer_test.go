package generated

import (
	"os"
	"strings"
	"testing"
)

func TestSavedResultsAreNotMixed(t *testing.T) {
	p := Draw(7)
	changed := p
	changed.Bug = "another"
	for name, c := range map[string]struct {
		isFresh, isQuick, hasOtherTests bool
		sum                             string
		program                         Program
		remedy                          string // empty if it may go on
	}{
		"the same":         {sum: "old", program: p},
		"not searched yet": {sum: "new", program: p.Correct()},
		"another binary":   {sum: "new", program: p, remedy: "add --lostreply"},
		"another program":  {sum: "old", program: changed, remedy: "add --fresh"},
		"surroundings":     {sum: "old", program: p.Surround(All), remedy: "other surroundings"},
		"other scenarios":  {hasOtherTests: true, sum: "old", program: p, remedy: "add --fresh"},
		"other faults":     {isQuick: true, sum: "old", program: p, remedy: "another folder"},
		"starting over":    {isFresh: true, sum: "new", program: changed},
	} {
		s := &Scorer{options: Options{Out: t.TempDir(), Fresh: c.isFresh, Quick: c.isQuick}, lostreplySum: c.sum}
		if err := os.Mkdir(s.path(p.Name()), 0o755); err != nil {
			t.Fatal(err)
		}
		old := saved{Score: Score{Program: p}, Tests: testsOf(t, p), Lostreply: "old"}
		if c.hasOtherTests {
			old.Tests["one-order.yaml"] += "  - check: {fact: orders, count: 1}\n"
		}
		if err := old.write(s.path(p.Name(), resultFile)); err != nil {
			t.Fatal(err)
		}
		err := s.checkSaved(c.program)
		if (err == nil) != (c.remedy == "") || err != nil && !strings.Contains(err.Error(), c.remedy) {
			t.Errorf("%s: got %v, want the remedy %q", name, err, c.remedy)
		}
	}
}
