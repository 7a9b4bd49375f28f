package retest

import (
	"errors"
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/trytest"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

const duplicateCharge = "stripe.pay: more"

// fakeSession returns a session in which every crash leads to the given run.
func fakeSession(t *testing.T, afterCrash verdict.Observation) (*session, *trytest.FakeExecutor) {
	calibrated := trytest.Job(t)
	fake := &trytest.FakeExecutor{After: map[string]verdict.Observation{"killed": afterCrash}}
	return &session{system: calibrated.Setting.System, jobs: newJobs([]baseline.Job{calibrated}, fake)}, fake
}

// addTest adds a saved test for one kind of fault and one anomaly to the session.
func addTest(s *session, kind, anomaly string) *scenario.Scenario {
	test := &scenario.Scenario{
		System:  s.system.Loaded(),
		Finding: &scenario.Finding{Faults: []string{kind}, Anomalies: []string{anomaly}},
	}
	s.saved = append(s.saved, test)
	return test
}

func evaluateTest(t *testing.T, s *session, test *scenario.Scenario) (report.Result, error) {
	run := &testRun{test: test, session: s, job: s.jobs[0], result: report.Result{Reproduction: &report.Reproduction{}}}
	run.progress = func(int, int) {}
	err := run.evaluate(t.Context())
	s.background.Wait()
	run.result.Judge()
	return run.result, err
}

func wantVerdict(t *testing.T, s *session, test *scenario.Scenario, want check.Verdict) report.Result {
	t.Helper()
	result, err := evaluateTest(t, s, test)
	if err != nil || result.Verdict != want {
		t.Fatalf("verdict = %v, error = %v, want %v; entries: %+v", result.Verdict, err, want, result.Entries)
	}
	return result
}

func TestVerdictOfASavedTest(t *testing.T) {
	for name, c := range map[string]struct {
		kind       string
		afterCrash verdict.Observation
		want       check.Verdict
	}{
		"the bug is fixed":                {"killed", trytest.Charging(1), check.Pass},
		"the bug is still there":          {"killed", trytest.Charging(2), check.Fail},
		"the fix loses the job":           {"killed", trytest.Charging(0), check.Fail},
		"the fix raises another question": {"killed", trytest.Charging(1, "attempts"), check.Pass},
		"a run is inconclusive":           {"killed", verdict.Observation{Problem: "stopped"}, check.Inconclusive},
		"only another fault fails":        {"lost-reply", trytest.Charging(2), check.Pass},
		"the fault cannot be injected":    {"race", trytest.Charging(1), check.Inconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := fakeSession(t, c.afterCrash)
			wantVerdict(t, s, addTest(s, c.kind, duplicateCharge), c.want)
		})
	}
}

func TestTheBaselineMustKeepItsResults(t *testing.T) {
	for call, want := range map[string]check.Verdict{"stripe.pay": check.Pass, "smtp.send": check.Fail} {
		s, _ := fakeSession(t, trytest.Charging(1))
		test := addTest(s, "killed", duplicateCharge)
		yaml.Set(&test.Finding.Baseline, call, 1)
		wantVerdict(t, s, test, want)
	}
}

func TestAFindingAboutAnotherSubjectFailsUnlessItIsListed(t *testing.T) {
	for listed, want := range map[string]check.Verdict{duplicateCharge: check.Pass, "stripe.pay: fewer": check.Fail} {
		s, fake := fakeSession(t, trytest.Charging(2))
		fake.After["lost-reply"] = trytest.Charging(2)
		addTest(s, "lost-reply", listed)
		wantVerdict(t, s, addTest(s, "killed", "smtp.send: more"), want)
	}
	s, _ := fakeSession(t, trytest.Charging(2))
	addTest(s, "lost-reply", duplicateCharge) // it passes, so nothing else would report the charge
	wantVerdict(t, s, addTest(s, "killed", "smtp.send: more"), check.Fail)
	known, _ := compare.ParseException(duplicateCharge)
	s.jobs[0].accepted = []compare.Exception{known}
	wantVerdict(t, s, addTest(s, "killed", "smtp.send: more"), check.Pass)
	s, _ = fakeSession(t, trytest.Charging(5)) // only a second charge is accepted
	s.jobs[0].accepted = []compare.Exception{known}
	wantVerdict(t, s, addTest(s, "killed", "smtp.send: more"), check.Fail)
}

func TestItsOwnSubjectIsNeverLeftToAnotherTest(t *testing.T) {
	s, _ := fakeSession(t, trytest.Charging(0))
	addTest(s, "killed", "stripe.pay: fewer")
	wantVerdict(t, s, addTest(s, "killed", duplicateCharge), check.Fail)
}

func TestAQuestionAboutItsOwnSubjectIsInconclusive(t *testing.T) {
	s, _ := fakeSession(t, trytest.Charging(1, "attempts"))
	wantVerdict(t, s, addTest(s, "killed", "attempts: fewer"), check.Inconclusive)
}

func TestAnAcceptedBugIsAKnownFailure(t *testing.T) {
	s, _ := fakeSession(t, trytest.Charging(2))
	j, test := s.jobs[0], addTest(s, "killed", duplicateCharge)
	in := j.input
	in.Runs = map[string]verdict.Observation{}
	for _, p := range j.plan.Applicable() {
		if p.Name == "killed" {
			in.Faults, in.Runs[p.Key()] = append(in.Faults, verdict.FaultOf(j.plan, p)), trytest.Charging(2)
		}
	}
	j.input.Known = verdict.Decide(in, nil).Accepting(func(string) bool { return true }, true)
	if wantVerdict(t, s, test, check.Pass).Known == "" {
		t.Error("the result does not name the accepted bug")
	}
}

func TestTestsShareTheirRuns(t *testing.T) {
	s, fake := fakeSession(t, trytest.Charging(1))
	wantVerdict(t, s, addTest(s, "killed", duplicateCharge), check.Pass)
	before := len(fake.Executed())
	wantVerdict(t, s, addTest(s, "killed", "smtp.send: more"), check.Pass)
	if extra := len(fake.Executed()) - before; extra > 0 {
		t.Errorf("the second test executed %d runs, want 0", extra)
	}
}

func TestAnUnfixedBugCostsOneRun(t *testing.T) {
	s, fake := fakeSession(t, trytest.Charging(2))
	test := addTest(s, "killed", duplicateCharge)
	for _, p := range s.jobs[0].plan.Applicable() {
		if p.Name == "killed" {
			test.Finding.First = strings.TrimSpace(p.Key())
		}
	}
	wantVerdict(t, s, test, check.Fail)
	if got := fake.Executed(); len(got) != 1 || strings.TrimSpace(got[0].Key) != test.Finding.First {
		t.Errorf("executed %d runs, starting with %q; want only %q", len(got), got[0].Key, test.Finding.First)
	}
}

func TestTheRunThatExposedTheBugMustBeTested(t *testing.T) {
	const lostCharge = "stripe.pay:batch: fewer"
	for name, c := range map[string]struct {
		key, kind, anomaly string
		isImpossible       bool
		inconclusive       int
	}{
		"it hit a poll instead":                   {"first\n", "killed", duplicateCharge, false, 1},
		"the fix rules it out":                    {"first\n", "killed", duplicateCharge, true, 0},
		"another fault hit a poll instead":        {"second\n", "killed", duplicateCharge, false, 0},
		"the job that lost its charge is refused": {"first\n", "", lostCharge, false, 1},
		"the job that oversold is refused":        {"first\n", "", "in-stock: violated", false, 0},
	} {
		s, _ := fakeSession(t, trytest.Charging(1))
		run := &testRun{test: addTest(s, c.kind, c.anomaly), session: s, job: s.jobs[0]}
		run.test.Finding.First = "first"
		run.addUntested(verdict.Outcome{Fault: verdict.Fault{Key: c.key, Kind: c.kind}, IsImpossible: c.isImpossible})
		if got := report.Count(run.result).Inconclusive; got != c.inconclusive {
			t.Errorf("%s: %d inconclusive entries, want %d", name, got, c.inconclusive)
		}
	}
}

func TestAnExecutorErrorIsReturned(t *testing.T) {
	s, fake := fakeSession(t, trytest.Charging(1))
	failure := errors.New("disk full")
	fake.Before = func(verdict.RunRequest) error { return failure }
	if _, err := evaluateTest(t, s, addTest(s, "killed", duplicateCharge)); !errors.Is(err, failure) {
		t.Errorf("error = %v, want %v", err, failure)
	}
}
