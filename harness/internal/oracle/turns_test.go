package oracle

import (
	"fmt"
	"strings"
	"testing"
)

// invoices returns the script of consecutively numbered invoices for the given customers, and of one line for each.
func invoices(ofInvoices, ofLines string) (script string) {
	for i, customer := range strings.Fields(ofInvoices) {
		script += fmt.Sprintf(`invoices %d {"number": "INV-50%[1]d", "customer": %q};`, i+1, customer)
		script += fmt.Sprintf(`lines %d {"invoice": "INV-50%[1]d", "customer": %q};`, i+1, strings.Fields(ofLines)[i])
	}
	return script
}

func TestBatchesMayTakeTurnsButNotExchangeRows(t *testing.T) {
	t.Parallel()
	model := trial{
		baseline: invoices("ann ann", "ann ann"),
		two:      invoices("ann ann bob bob", "ann ann bob bob"),
		other:    invoices("bob bob ann ann", "bob bob ann ann"),
	}.learn(t)
	for lines, passes := range map[string]bool{"ann bob ann bob": true, "bob ann ann bob": false} {
		run := JudgedRun{RunKind: Race, History: historyOf(t, "2026-01-01", invoices("ann bob ann bob", lines))}
		if j := model.Judge(run); j.Passes != passes {
			t.Errorf("lines for %s: got %q, want passes=%t", lines, fates(j), passes)
		}
	}
}
