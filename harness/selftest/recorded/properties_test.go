package recorded

import (
	"encoding/json"
	"html"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
)

// Answering one question removes no other difference from any run, and a "yes" shows in a finding.
func TestAnAnswerRemovesNothingElse(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Input, before verdict.Verdict) {
		for _, q := range before.Questions() {
			for _, isBug := range []bool{true, false} {
				expectOnlyAnswered(t, all, before, q, isBug)
			}
		}
	})
}

func expectOnlyAnswered(t testing.TB, all verdict.Input, before verdict.Verdict, q verdict.Question, isBug bool) {
	roles := compare.Roles{}
	maps.Copy(roles, all.Calibration.Known.Declared)
	all.Calibration.Known.Declared, all.Runs = roles, maps.Clone(all.Runs)
	after := answer(all, []verdict.Question{q}, isBug)
	outcomes := map[string]verdict.Outcome{}
	for _, o := range after.Outcomes() {
		outcomes[o.Key] = o
	}
	for _, old := range before.Outcomes() {
		now, isJudged := outcomes[old.Key] // otherwise it waits for a run that is not recorded, and does not pass
		for _, h := range old.Open() {
			remains := slices.ContainsFunc(now.Anomalies, func(other oracle.Anomaly) bool {
				return other.Rule == "" && other.Class == h.Class
			})
			if isJudged && !remains && !(h.IsQuestion() && q.Asks(h)) {
				t.Errorf("the answer %v removes %q (%s) after: %s", roles, h.Class, h.Text(), old.Fault.Title)
			}
		}
	}
	expectAllNamed(t, after)
}

// Each result that differs in some run is named in a finding, and no finding has the mistakes of two programs.
func TestEachHarmedResultIsNamed(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, _ verdict.Input, v verdict.Verdict) { expectAllNamed(t, v) })
}

func expectAllNamed(t testing.TB, v verdict.Verdict) {
	isNamed := map[string]bool{}
	for _, f := range v.Findings() {
		for _, h := range f.Anomalies() {
			isNamed[h.AnswerKey()] = true
		}
		for _, o := range f.Runs {
			if o.Cause.IsInOtherProgram(f.Run.Cause) {
				t.Errorf("%s has mistakes of %s and of %s", f.Name, f.Run.Cause.Program, o.Cause.Program)
			}
		}
	}
	for name, fault := range harmedResults(v) {
		if !isNamed[name] {
			t.Errorf("no finding names %q, which differs after: %s", name, fault)
		}
	}
}

// harmedResults returns a fault for each result that differs in a run with a finding.
func harmedResults(v verdict.Verdict) map[string]string {
	faults := map[string]string{}
	for _, o := range v.Outcomes() {
		for _, h := range o.Anomalies {
			if len(o.Proven()) > 0 && h.Rule == "" && !h.IsQuestion() {
				faults[h.AnswerKey()] = o.Fault.Title
			}
		}
	}
	return faults
}

// expectAllReported checks that no harmed result gets lost on its way into the JSON and the page of several jobs.
func expectAllReported(t *testing.T, verdicts []verdict.Verdict, report render.Report) {
	t.Helper()
	var decoded render.Report
	encoded, err := json.Marshal(report)
	if err == nil {
		err = json.Unmarshal(encoded, &decoded)
	}
	page, pageErr := os.ReadFile(report.PageFile)
	if err != nil || pageErr != nil {
		t.Fatal(err, pageErr)
	}
	text, isReported := html.UnescapeString(string(page)), map[string]bool{}
	for _, f := range decoded.Findings {
		for _, d := range f.Differences {
			isReported[d.Name] = isReported[d.Name] || d.IsHeadline || strings.Contains(text, d.Text)
		}
	}
	for _, v := range verdicts {
		for name, fault := range harmedResults(v) {
			if !isReported[name] {
				t.Errorf("the JSON or the page lacks %q, which differs after: %s", name, fault)
			}
		}
	}
}
