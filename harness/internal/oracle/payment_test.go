package oracle

import (
	"slices"
	"testing"

	"lostreply/harness/internal/oracle/compare"
)

func TestWhatADeclinedCardMustNotBuy(t *testing.T) {
	t.Parallel()
	const tracked, session, purge = `orders 1 {"is_tracked": "yes"};`, `sessions 5 {"a": "b"};`, "later; sessions 5 gone"
	for name, c := range map[string]struct {
		before, after string
		roles         compare.Roles
	}{
		"an answer covers only its column": {"", tracked, compare.Roles{"orders.is_tracked:unpaid": compare.Ignore}},
		"a purged session is no purchase":  {session, purge, nil},
	} {
		script := func(call string) string { return due + c.before + call + paid + c.after }
		model := trial{baseline: script(charge), charging: "stripe.charge", roles: c.roles}.learn(t)
		run := historyOf(t, "2026-05-05", script(refusal))
		for _, op := range run.Operations {
			if op.Call != nil {
				op.Call.Declined = true
			}
		}
		var got []string
		for _, each := range model.Judge(JudgedRun{History: run, RunKind: Decline}).Findings() {
			got = append(got, each.Name)
		}
		if !slices.Equal(got, []string{"orders.status:unpaid"}) {
			t.Errorf("%s: the findings are %q, want only the status", name, got)
		}
	}
}
