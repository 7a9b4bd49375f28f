package classify

import (
	"fmt"
	"testing"

	"lostreply/harness/history"
)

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
		if got := fmt.Sprint(Failures(run, history.History{}, nil)); got != "["+c.want+"]" {
			t.Errorf("%v: got %q, want %q", c.effect, got, c.want)
		}
		if got := Failures(run, run, nil); len(got) > 0 {
			t.Errorf("%v happens without a job too, but: %s", c.effect, got)
		}
	}
}
