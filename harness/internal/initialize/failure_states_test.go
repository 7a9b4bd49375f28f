package initialize

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/scenario"
)

// newSession returns a session that has one program, and runs nothing.
func newSession(t *testing.T, path string, flags project.Flags) *session {
	t.Helper()
	dir, err := project.OpenDir(path)
	if err != nil {
		t.Fatal(err)
	}
	flags.Programs = []project.Program{{Name: "worker", Command: "true"}}
	system, err := project.Open(dir, flags)
	if err != nil {
		t.Fatal(err)
	}
	return &session{system: system}
}

func TestAFailureStateMayBeTheJobsPurpose(t *testing.T) {
	for _, row := range []struct {
		job, body, state, flag string
		continues              bool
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
	} {
		var flags project.Flags
		flags.Jobs, _ = project.ParseJobs([]string{"sms: " + cmp.Or(row.job, "curl"), "other: curl"})
		flags.Failures = strings.FieldsFunc(row.flag, func(r rune) bool { return r == ',' })
		s := newSession(t, t.TempDir(), flags)
		job := s.newJob("sms", s.system.Jobs.Entries[0].Value)
		job.Run = history.History{
			Workers:    []history.Worker{{Program: scenario.ProgramOfJob("sms")}},
			Operations: []*history.Operation{{Sent: &history.Sent{Body: row.body}}},
			Effects: []history.Effect{{
				Kind: history.RowEffect, Object: "texts", ID: "1",
				Before: map[string]any{"state": "sent"}, After: map[string]any{"state": row.state, "output": "x"},
			}},
		}
		err := s.checkOutcome(job)
		if (err == nil) != row.continues || err != nil && !strings.Contains(err.Error(), "--expect-failure 'sms: ") {
			t.Errorf("%+v: got the error %v", row, err)
		}
	}
}

func TestOnlyTheJobsOwnRowMayBeginAsFailed(t *testing.T) {
	job := draft.Job{SQL: [2]string{"insert into payments (status) values ('failed')"}}
	for each, want := range map[failure]bool{
		{name: "payments.status", state: "failed", isInitial: true}:  true,
		{name: "payments.status", state: "failed"}:                   false,
		{name: "payments.status", state: "error", isInitial: true}:   false,
		{name: "reminders.status", state: "failed", isInitial: true}: false,
	} {
		if got := each.isInsertedBy(job); got != want {
			t.Errorf("%#v: got %v, want %v", each, got, want)
		}
	}
}

func TestFailures(t *testing.T) {
	sets := func(status string) history.Effect {
		return history.Effect{
			Kind: history.RowEffect, Object: "orders", ID: "1",
			Before: map[string]any{"status": "due"}, After: map[string]any{"status": status},
		}
	}
	inserts := func(column, value string) history.Effect {
		return history.Effect{Kind: history.RowEffect, Object: "orders", ID: "1", After: map[string]any{column: value}}
	}
	hash := history.Effect{Kind: history.KeyEffect, Object: "job:7", After: map[string]any{"state": "failed"}}
	adds := func(key string) history.Effect {
		return history.Effect{Kind: history.KeyEffect, Object: key, After: []any{"17"}}
	}
	for _, c := range []struct {
		effect history.Effect
		want   string
	}{
		{sets("FAILED"), "sets orders.status to FAILED"}, {sets("cancelled"), ""},
		{inserts("paymentStatus", "failed"), "sets orders.paymentStatus to failed"}, {inserts("status", "paid"), ""},
		{inserts("notify_on", "failure"), ""}, {inserts("title", "Dead Souls"), ""},
		{hash, "sets job:#[state].value to failed"},
		{adds("bull:mail:failed"), "puts the job into bull:mail:failed"}, {adds("error_log"), ""},
	} {
		run := history.History{Effects: []history.Effect{c.effect}}
		if got := fmt.Sprint(failuresIn(run)); got != "["+c.want+"]" {
			t.Errorf("%v: got %q, want %q", c.effect, got, c.want)
		}
	}
}
