package search

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
)

func TestJudge(t *testing.T) {
	s := &State{Checks: []string{"step", "state", "responses", "usual"}}
	s.Known, s.Baseline.Failures = []known.Entry{{Check: "usual", Fault: known.WithoutFault}}, []Failure{{Check: "usual"}}
	line := func(at string, verdict check.Verdict) report.Entry {
		own := check.Line{Title: at, Verdict: verdict, IsOfResponses: at == "responses"}
		return report.Entry{Kind: report.Check, At: at, Line: own}
	}
	problem := func(causes ...error) report.Entry {
		return report.Entry{Kind: report.Inconclusive, Err: errors.Join(causes...)}
	}
	var (
		holds, fails, answers500 = line("state", check.Pass), line("state", check.Fail), line("responses", check.Fail)

		usual = line("usual", check.Fail) // known without a fault

		missed, trouble = problem(runner.ErrNotInjected), problem(errors.New("the disk is full"))

		timeout     = plan.Review{ShorterHold: time.Second, HasFailedRequest: true}
		lateTimeout = plan.Review{LeastHold: time.Second, HasFailedRequest: true}
		givenUp     = plan.Review{ShorterHold: time.Second}
	)
	type entries = []report.Entry
	for _, c := range []struct {
		name    string
		entries entries
		review  plan.Review
		want    string // the outcome, the failed checks, and "+" if a run with a shorter hold must follow
	}{
		{"all hold", entries{holds}, plan.Review{}, "passed"},
		{"both fail", entries{fails, answers500}, plan.Review{}, "failed state responses"},

		{"a timeout does not excuse the state", entries{fails}, timeout, "failed state +"},
		{"a timeout excuses only the responses", entries{fails, answers500}, timeout, "failed state +"},
		{"an excused run does not pass", entries{holds, answers500}, timeout, "not injected +"},
		{"nor does one in which a side gave up", entries{holds}, timeout, "not injected +"},
		{"a late timeout does not excuse the state", entries{fails}, lateTimeout, "failed state"},
		{"a late timeout excuses the responses", entries{answers500}, lateTimeout, "not injected +"},
		{"a late timeout that no check minds", entries{holds}, lateTimeout, "passed"},
		{"a timeout without a failed request excuses nothing", entries{answers500}, givenUp, "failed responses +"},
		{"a failed request without a timeout", entries{answers500}, plan.Review{HasFailedRequest: true}, "failed responses"},

		{"no rival", entries{holds}, plan.Review{Missed: "why"}, "not injected"},
		{"a failure counts without a rival", entries{fails}, plan.Review{Missed: "why"}, "failed state"},
		{"the rival is ruled out", entries{holds}, plan.Review{Impossible: "why"}, "impossible"},
		{"a failure is never impossible", entries{fails}, plan.Review{Impossible: "why", Unreachable: "why"}, "failed state"},

		{"a usual failure is kept", entries{usual}, plan.Review{}, "failed usual"},
		{"it does not stand in for a rival", entries{usual}, plan.Review{Missed: "why"}, "not injected"},
		{"nor for the responses", entries{usual, answers500}, timeout, "not injected +"},
		{"nor does it excuse another", entries{usual, fails}, plan.Review{Missed: "why"}, "failed usual state"},

		{"the point is missed", entries{missed}, plan.Review{}, "not injected"},
		{"the point is missed for a reason", entries{missed}, plan.Review{Unreachable: "why"}, "impossible"},
		{"there is nothing to act on", entries{problem(runner.ErrNotInjected, step.ErrNoConnections)}, plan.Review{}, "impossible"},
		{"nor any message", entries{problem(runner.ErrNotInjected, step.ErrNoSuchMessages)}, plan.Review{}, "impossible"},
		{"nor any key", entries{problem(runner.ErrNotInjected, step.ErrNoKeys)}, plan.Review{}, "impossible"},
		{"trouble may be why the point is missed", entries{missed, trouble}, plan.Review{Unreachable: "why"}, "inconclusive"},
		{"the held worker has left", entries{missed}, givenUp, "not injected +"},

		{"trouble may have caused a failure", entries{fails, trouble}, plan.Review{}, "inconclusive"},
		{"a timeout does not excuse trouble", entries{trouble}, timeout, "inconclusive"},
		{"a check can't be evaluated", entries{line("state", check.Inconclusive)}, plan.Review{Impossible: "why"}, "inconclusive"},
		{"a failure that is of no final check", entries{line("step", check.Fail), holds}, plan.Review{}, "inconclusive"},
	} {
		run := s.judge(c.entries, 1, c.review)
		got := []string{string(run.Outcome)}
		for _, f := range run.Failures {
			got = append(got, f.Line.Title)
		}
		if run.ShorterHold > 0 {
			got = append(got, "+")
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// A shard's file may be damaged or edited. Whatever IsValid accepts must be safe to judge.
func FuzzSavedState(f *testing.F) {
	s := stateOf([]string{"killed p [a]"}, "killed p [a]", "pause q [b]", "slow q not injected")
	s.Shard = Shard{1, 1}
	saved, err := json.Marshal(s)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(string(saved))
	for old, damaged := range map[string]string{
		`"Check":0`: `"Check":7`, `"Line":{"Check":0`: `"Line":{"Check":-1`, `"Names":["q"]`: `"Names":[]`,
		`"Trials":[`: `"Trials":[null,`, `"Excluded":null`: `"Excluded":[{}]`, `"Outcome":"failed"`: `"Outcome":"fine"`,
	} {
		text := strings.Replace(string(saved), old, damaged, 1)
		if read := new(State); json.Unmarshal([]byte(text), read) != nil || read.IsValid() {
			f.Errorf("%s is accepted, or is no JSON", damaged)
		}
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) {
		var read State
		if json.Unmarshal([]byte(text), &read) != nil || !read.IsValid() {
			return
		}
		read.Result()
		if merged, err := Merge([]*State{&read}); err == nil {
			merged.Result()
		}
	})
}

func TestWhatContinueKeeps(t *testing.T) {
	for outcome, want := range map[report.FaultOutcome]bool{
		report.FaultPassed: true, report.FaultFailed: true, report.FaultImpossible: true,
		report.FaultInconclusive: false, report.FaultNotInjected: false, report.FaultNotRun: false, "": false,
	} {
		if got := (Judgment{Outcome: outcome}).isFinal(); got != want {
			t.Errorf("%q: got %t, want %t", outcome, got, want)
		}
	}
}
