package verdict

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/try/plan"
)

// Both faults have the step kill, but only one of them ends a program under test.
func TestACrashDoesNotCoverAHangUp(t *testing.T) {
	for kind, want := range map[string]string{plan.Killed: "crash at main", plan.HangUp: "hang-up at main"} {
		o := Outcome{Fault: Fault{Kind: kind, To: "main"}}
		o.History.Steps = []history.Step{{Kind: "kill"}}
		if got := o.Trigger(); got != want {
			t.Errorf("%s is accepted as %q, want %q", kind, got, want)
		}
	}
}
