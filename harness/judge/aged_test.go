package judge

import (
	"maps"
	"testing"

	"lostreply/harness/judge/core"
)

func TestChecksLeaveOutWhatOneSetupMayHaveMadeUp(t *testing.T) {
	t.Parallel()
	row := core.State{"customer": "cus_01JF3K8Z", "amount": "10000.00", "status": "captured"}
	for oneSetup, want := range map[bool]core.State{false: row, true: {"amount": "10000.00", "status": "captured"}} {
		got := Learn(
			Experiments{OneSetup: oneSetup},
		).wholeFields(&core.Fact{Group: "main.orders", States: []core.State{row}})
		if !maps.Equal(got, want) {
			t.Errorf("with OneSetup %t, a check has %v, want %v", oneSetup, got, want)
		}
	}
}
