package baseline

import (
	"cmp"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/scenario"
)

func TestAFailureStateMayBeTheJobsPurpose(t *testing.T) {
	options := config.Options{Log: func(string) {}}
	options.Folder, options.Flags.Programs = t.TempDir(), []project.Program{{Name: "worker", Command: "true"}}
	for _, row := range []struct {
		job, body, table, state, flag string
		continues                     bool
	}{
		{body: "id=1&status=failed", state: "FAILED", continues: true},
		{body: `{"type": "sms.failed"}`, state: "delivery_failed", continues: true},
		{job: "insert into reports values ('failed')", state: "failed", continues: true},
		{state: "failed", flag: "sms: texts.state=failed", continues: true},
		{state: "failed", flag: "other: texts.state=failed"},
		{body: "status=failed", state: "error"},
		{body: "status=delivery+failed", state: "Delivery failed", continues: true},
		{body: `{"subject": "Payment failed"}`, state: "failed"},
		{body: "subject=Your%20payment%20failed", state: "failed"},
		{body: `{"error": null}`, state: "error"},
		{body: "failure_url=x", state: "failure"},
		{job: "curl --show-error localhost/retry-error", state: "error"},
		{job: "insert into reports (error) values (null)", state: "error"},
		{body: "status=failed", table: "pgboss.job", state: "failed"},
	} {
		flags := options
		flags.Flags.Jobs, _ = project.ParseJobs([]string{"sms: " + cmp.Or(row.job, "curl"), "other: curl"})
		flags.Flags.Failures = strings.FieldsFunc(row.flag, func(r rune) bool { return r == ',' })
		system, err := config.Open(&flags)
		if err != nil {
			t.Fatal(err)
		}
		c := &calibrator{options: flags, system: system, job: system.JobNamed("sms")}
		err = c.checkOutcome(history.History{
			Workers:    []history.Worker{{Program: scenario.ProgramOfJob("sms")}},
			Operations: []*history.Operation{{Sent: &history.Sent{Body: row.body}}},
			Effects: []history.Effect{{
				Kind: history.RowEffect, Object: cmp.Or(row.table, "texts"), ID: "1",
				Before: map[string]any{"state": "sent"}, After: map[string]any{"state": row.state, "output": "x"},
			}},
		}, idleBehavior{})
		if (err == nil) != row.continues || err != nil && !strings.Contains(err.Error(), "--expect-failure 'sms: ") {
			t.Errorf("%+v: got the error %v", row, err)
		}
	}
}

func TestOnlyTheJobsOwnRowMayBeginAsFailed(t *testing.T) {
	c := &calibrator{
		job: plan.NewJob("remind", scenario.Job{SQL: "insert into payments (status) values ('failed')"}, nil),
	}
	for failure, want := range map[classify.Failure]bool{
		{Name: "payments.status", State: "failed", IsInitial: true}:  true,
		{Name: "payments.status", State: "failed"}:                   false,
		{Name: "payments.status", State: "error", IsInitial: true}:   false,
		{Name: "reminders.status", State: "failed", IsInitial: true}: false,
	} {
		if got := c.isInsertedByJob(failure); got != want {
			t.Errorf("%#v: got %v, want %v", failure, got, want)
		}
	}
}
