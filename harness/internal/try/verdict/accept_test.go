package verdict

import (
	"testing"

	"lostreply/harness/internal/planner"
)

// Both faults have the step kill, but only one of them ends a program under test.
func TestACrashDoesNotCoverAHangUp(t *testing.T) {
	want := map[string]string{"killed": "crash at main", "client-disconnect": "client-disconnect at main"}
	for _, row := range planner.Faults {
		o := Outcome{Fault: Fault{Kind: row.Name, Traits: row.Traits, To: "main"}}
		if got := o.trigger(); want[row.Name] != "" && got != want[row.Name] {
			t.Errorf("the fault %q is accepted as %q, want %q", row.Description, got, want[row.Name])
		}
	}
}

func acceptAll(run Observation) map[string]Acceptance {
	return Decide(shopInput(run), nil).Accepting(func(string) bool { return true }, true)
}

func TestAcceptCoversOnlyWhatWasSeen(t *testing.T) {
	twiceAndLogged := shopRun(charge, crash, logRetry, charge, markPaid)
	for name, c := range map[string]struct {
		accepted, run Observation
		family        planner.Family
		at            string
		want          Status
	}{
		"the same finding":         {chargedTwice, chargedTwice, planner.Crash, "bank", Passed},
		"the same question":        {extraRow, extraRow, planner.Crash, "bank", Passed},
		"another class of fault":   {chargedTwice, chargedTwice, planner.Error, "bank", Failed},
		"a fault elsewhere":        {chargedTwice, chargedTwice, planner.Crash, "main", Failed},
		"another anomaly":          {chargedTwice, neverDone, planner.Crash, "bank", Failed},
		"an additional difference": {chargedTwice, twiceAndLogged, planner.Crash, "bank", Unsure},
	} {
		t.Run(name, func(t *testing.T) {
			in := shopInput(c.run)
			in.Known, in.Faults[0].Family, in.Faults[0].To = acceptAll(c.accepted), c.family, c.at
			v := Decide(in, nil)
			wantStatus(t, v, c.want)
			if c.want == Passed && len(v.Accepted()) == 0 {
				t.Error("the verdict does not list the accepted entry")
			}
			for _, f := range v.Findings() {
				if _, isTaken := in.Known[f.Name]; isTaken {
					t.Errorf("the new finding reuses the accepted name %s", f.Name)
				}
			}
		})
	}
}

func TestAcceptSkipsOtherNames(t *testing.T) {
	v := Decide(shopInput(chargedTwice, neverDone, extraRow), nil)
	chosen := v.Findings()[0].Name
	got := v.Accepting(func(name string) bool { return name == chosen }, false)
	if len(got) != 1 || got[chosen].After["crash at bank"] == nil {
		t.Errorf("accepted %v, want only %s after a crash at bank", got, chosen)
	}
}
