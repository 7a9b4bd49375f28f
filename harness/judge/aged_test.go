package judge

import (
	"maps"
	"testing"
)

func TestChecksLeaveOutWhatOneSetupMayHaveMadeUp(t *testing.T) {
	t.Parallel()
	row := State{"customer": "cus_01JF3K8Z", "amount": "10000.00", "status": "captured"}
	for oneSetup, want := range map[bool]State{false: row, true: {"amount": "10000.00", "status": "captured"}} {
		got := Learn(Experiments{OneSetup: oneSetup}).wholeFields(&Record{Group: "main.orders", states: []State{row}})
		if !maps.Equal(got, want) {
			t.Errorf("with OneSetup %t, a check has %v, want %v", oneSetup, got, want)
		}
	}
}
