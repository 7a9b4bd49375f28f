package generated

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestLinesAndSummary(t *testing.T) {
	broken := Program{Design: "worker", Way: "lease", Bug: "no-key"}
	surrounded := broken
	surrounded.Surroundings = list("retries", "poller")
	var scores []Score
	var got string
	for i, s := range []Score{
		{broken.Correct(), Result{Exit: 0, Faults: 30, NotInjected: 2}},
		{broken.Correct(), Result{Exit: 1, Faults: 4, Why: "a check"}},
		{broken.Correct(), Result{Exit: 3, Why: "no point"}},
		{broken, Result{Exit: 1, Faults: 4, Why: "a check"}},
		{broken, Result{Exit: 0, Faults: 30}},
		{surrounded, Result{Exit: 0, Faults: 30}},
		{broken, Result{Exit: 2, Why: "an invalid file"}},
	} {
		s.Program.Seed, s.Took = i+1, 20*time.Second
		scores = append(scores, s)
		got += s.String() + "\n"
	}
	const want = `  1-correct  right           20 s  worker/lease: 30 injected, 2 not
  2-correct  FALSE FAILURE   20 s  worker/lease: 4 injected; a check
  3-correct  NO VERDICT      20 s  worker/lease: 0 injected; no point
   4-broken  right           20 s  worker/lease no-key: 4 injected; a check
   5-broken  MISSED          20 s  worker/lease no-key: 30 injected
   6-broken  MISSED          20 s  worker/lease no-key [retries poller]: 30 injected
   7-broken  NO VERDICT      20 s  worker/lease no-key: 0 injected; an invalid file
correct programs   3
  right            1
  false failure    1  seeds [2]
  no verdict       1  seeds [3]
broken programs    4
  right            1
  missed           2  seeds [5 6]
  no verdict       1  seeds [7]
2 of 7 verdicts are right. Their times add up to 2m20s.
`
	if diff := cmp.Diff(want, got+Summary(scores)); diff != "" {
		t.Error(diff)
	}
	if AreRight(scores) || !AreRight(scores[:1]) {
		t.Error("of all the scores and the first, only the first is right")
	}
}
