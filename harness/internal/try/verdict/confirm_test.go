package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
)

func TestOnlyALateCleanupOfAMissingRowIsLeftOut(t *testing.T) {
	t.Parallel()
	missing := oracle.Anomaly{Kind: oracle.Lost, Subject: "main.calls", Expectation: oracle.Expectation{Count: 1}}
	for name, c := range map[string]struct {
		anomaly   oracle.Anomaly
		table     string
		age       time.Duration
		isLeftOut bool
	}{
		"after 30 days":        {missing, "calls", 720 * time.Hour, true},
		"on the first day":     {missing, "calls", time.Hour, false},
		"another table":        {missing, "jobs", 720 * time.Hour, false},
		"a job that was stuck": {oracle.Anomaly{Kind: oracle.Stuck, Subject: "main.jobs"}, "jobs", 720 * time.Hour, false},
	} {
		h := history.History{Start: time.Unix(1e9, 0)}
		h.Effects = []history.Effect{
			{Place: "main", Kind: history.RowEffect, Object: c.table, Before: "row", Committed: h.Start.Add(c.age)},
		}
		if got := len(withoutCleanup(h, c.anomaly).Effects) == 0; got != c.isLeftOut {
			t.Errorf("%s: the deletion is left out: %v, want %v", name, got, c.isLeftOut)
		}
	}
}

func TestConfirmation(t *testing.T) {
	for name, c := range map[string]struct {
		first        Observation
		reruns       runList
		want         Status
		shown, tries int
	}{
		"one reproduction confirms":    {chargedTwice, runList{chargedTwice}, Failed, 2, 2},
		"a flaky bug gets five runs":   {chargedTwice, runList{correct, chargedTwice, correct, correct}, Failed, 2, 5},
		"never reproduced":             {chargedTwice, slices.Repeat(runList{correct}, 4), Inconclusive, 0, 0},
		"another anomaly is no proof":  {chargedTwice, slices.Repeat(runList{neverDone}, 4), Inconclusive, 0, 0},
		"broken reruns clear nothing":  {neverDone, slices.Repeat(runList{broken}, 4), Inconclusive, 0, 0},
		"work stays unfinished":        {neverDone, runList{neverDone}, Failed, 2, 2},
		"work finishes with more time": {neverDone, runList{doneLate}, Passed, 0, 0},
		"work finishes by luck":        {neverDone, slices.Repeat(runList{correct}, 4), Inconclusive, 0, 0},
		"late work is a duplicate": {
			neverDone, runList{shopRun(crash, waitWeek, charge, charge, markPaid)}, Failed, 1, 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := finalVerdict(t, shopInput(c.first), c.reruns...)
			wantStatus(t, v, c.want)
			for _, f := range v.Findings() {
				if f.Shown != c.shown || f.Tries != c.tries {
					t.Errorf("reproduced in %d of %d runs, want %d of %d", f.Shown, f.Tries, c.shown, c.tries)
				}
			}
		})
	}
}

func TestUnfinishedWorkIsAQuestionWithoutALongRun(t *testing.T) {
	in := shopInput(neverDone)
	in.NoLongRuns = true
	v := finalVerdict(t, in)
	wantStatus(t, v, Unsure)
	if !v.Questions()[0].NeedsTime() {
		t.Error("the question does not ask for more time")
	}
}

func TestConfirmationWaitsForASimplerFault(t *testing.T) {
	in := shopInput(correct, chargedTwice)
	delete(in.Runs, "a")
	if got := Decide(in, nil).RunRequests(); len(got) != 1 || got[0].Key != "a" {
		t.Errorf("got %d run requests, want only the simpler fault", len(got))
	}
}

func TestAnUnconfirmedFindingIsNeitherAFindingNorAPass(t *testing.T) {
	v := Decide(shopInput(chargedTwice), nil).Final()
	reasons := strings.Join(v.InconclusiveReasons(), "\n")
	if len(v.Findings()) > 0 || v.Status() != Unfinished || !strings.Contains(reasons, "unconfirmed") {
		t.Errorf("%d findings, status %s, reasons %q", len(v.Findings()), v.Status(), reasons)
	}
	wantStatus(t, finalVerdict(t, shopInput(chargedTwice), chargedTwice).Final(), Failed)
}
