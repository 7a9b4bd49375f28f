package try

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/trytest"
	"lostreply/harness/internal/try/verdict"
)

func TestAFailedJobStopsOnlyItsDependentsAndPreventsAPass(t *testing.T) {
	for _, c := range []struct {
		failing    string
		affectsAll bool
		tested     string // empty if the session must stop
		status     verdict.Status
	}{
		{tested: "pay refund mail", status: verdict.Passed},
		{failing: "refund", tested: "pay mail", status: verdict.Inconclusive},
		{failing: "pay", tested: "mail", status: verdict.Inconclusive},
		{failing: "pay mail"},
		{failing: "pay", affectsAll: true},
	} {
		job := trytest.Job(t)
		s := &session{setting: job.Setting}
		options := &s.setting.Options
		options.Jobs, _ = project.ParseJobs([]string{"pay: a", "refund after pay: b", "mail: c"})
		calibrate := s.withSkippedJobs(func(_ context.Context, publish func([]baseline.Job)) error {
			for _, name := range options.InOrder() {
				if slices.Contains(strings.Fields(c.failing), name) {
					return project.NeedsInput{Reason: errors.New("it fails"), Job: name, AffectsAllJobs: c.affectsAll}
				}
			}
			publish([]baseline.Job{job})
			return nil
		})
		in := inject.Input{Options: *options, Executor: &trytest.FakeExecutor{}, Earlier: s.earlier}
		attempt := func() ([]inject.Result, error) { return inject.Run(t.Context(), in, calibrate) }
		results, err := skippingFailedJobs(s, attempt)
		switch tested := strings.Join(options.JobNames(), " "); {
		case (err != nil) != (c.tested == ""):
			t.Errorf("%+v: got the error %v", c, err)
		case err == nil && (tested != c.tested || results[0].Verdict.Status() != c.status):
			t.Errorf("%+v: tested %s, with the status %v", c, tested, results[0].Verdict.Status())
		}
	}
}
