package diagnose

import (
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
)

// One helper charges an order and an hourly rent. The order's charge loses its reply, and the run may last for one rent
// more than the baseline.
func TestATimersCallIsNoRetry(t *testing.T) {
	t.Parallel()
	charge := func(id int, key string) *change {
		op := &history.Operation{ID: id, Kind: history.ServiceCall, Call: &history.Call{Key: key}}
		return &change{Change: planner.Change{Operation: op, Shape: op.Shape()}, statements: []*history.Operation{op}}
	}
	order, lost, rent := charge(1, "order-1"), charge(1, "order-1"), charge(2, "rent-14")
	lost.Fault = "sever"
	heartbeats := planner.Heartbeats{Shapes: map[string]bool{rent.Shape: true}, JobValues: []string{"order-1"}}
	for key, want := range map[string]bool{"order-1": true, "rent-15": false} {
		r := analysis{Run: Run{Point: order.ID, Heartbeats: heartbeats}, target: lost.Operation}
		r.expected, r.changes = []*change{order, rent}, []*change{lost, rent, charge(3, key)}
		if got := r.hasRecovered(); got != want {
			t.Errorf("after a further charge with the key %s, it has recovered: %v, want %v", key, got, want)
		}
	}
}
