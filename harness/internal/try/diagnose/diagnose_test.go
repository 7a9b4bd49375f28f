package diagnose_test

import (
	"slices"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/render"
)

// testCase tests one pattern with two runs that differ in one respect. The positive run must be diagnosed as mistake.
// In the near miss, which unless describes, the diagnosis must be then, or none.
type testCase struct {
	mistake, unless, then string
	build                 func(f *fixture, positive bool)
}

var allCases = slices.Concat(duplicateCases, raceCases, lossCases, paymentCases)

// forEachRun diagnoses both runs of each case, with the given noise.
func forEachRun(t *testing.T, with noise) {
	for _, c := range allCases {
		t.Run(c.mistake+"/unless "+c.unless, func(t *testing.T) {
			if c.mistake == c.then {
				t.Fatal("the near miss must change the diagnosis")
			}
			for _, positive := range []bool{true, false} {
				f := newFixture(with)
				c.build(f, positive)
				d := f.diagnose()
				// Rendering panics if the diagnosis lacks an operation that its text refers to.
				why, _ := render.Why(d, "order")
				fix := render.Fix(d, "order")
				if want := either(positive, c.mistake, c.then); d.Mistake != want || strings.Contains(why+fix, "$") {
					t.Errorf("%s: got %q, want %q\nWhy: %s\nFix: %s",
						either(positive, "positive case", "near miss"), d.Mistake, want, why, fix)
				}
				for _, op := range []*history.Operation{d.Subject, d.Other} {
					if op != nil && !slices.Contains(f.run.History.Operations, op) {
						t.Errorf("the Why mentions %s, which is not an operation of the run", op.Label())
					}
				}
			}
		})
	}
}

func TestDiagnose(t *testing.T) {
	t.Parallel()
	forEachRun(t, noise{})
}

func TestAnUnrelatedColumnChangesNoDiagnosis(t *testing.T) {
	t.Parallel()
	forEachRun(t, noise{hasColumn: true})
}

func TestAnAuditRowChangesNoDiagnosis(t *testing.T) {
	t.Parallel()
	forEachRun(
		t,
		noise{between: func(f *fixture, w *historytest.Worker) { w.Insert("noise", len(f.History().Operations), nil) }},
	)
}

func TestAPollChangesNoDiagnosis(t *testing.T) {
	t.Parallel()
	forEachRun(t, noise{between: func(_ *fixture, w *historytest.Worker) { w.SelectNone("noise") }, isPeriodic: true})
}

func TestEveryMistakeHasACase(t *testing.T) {
	t.Parallel()
	for _, m := range diagnose.All {
		if !slices.ContainsFunc(allCases, func(c testCase) bool { return c.mistake == m.Name }) {
			t.Errorf("the mistake %s has no test case", m.Name)
		}
	}
}

func TestLostUpdateListsTheOverwritingWriteFirst(t *testing.T) {
	t.Parallel()
	f := newFixture(noise{})
	f.anomaly = inColumn(oracle.Wrong, "products", "stock")
	f.run.RunKind = oracle.Race
	write := update("products", "stock", "39", 39)
	f.do(readStock)                // operation 1
	f.interleave(readStock, write) // 2 is held during 3 and 4
	f.do(write)                    // 5
	d := f.diagnose()
	if want := []int{5, 1, 4}; !slices.Equal(d.Operations, want) || d.Column != "products.stock" {
		t.Errorf("got operations %v on %q, want %v on products.stock", d.Operations, d.Column, want)
	}
}
