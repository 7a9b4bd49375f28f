package tell

import (
	"slices"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/try/plan"
)

func TestShardsTryEachFaultOnceInWhateverOrderTheySawTheEvents(t *testing.T) {
	t.Parallel()
	var all []plan.Planned
	for _, f := range plan.Faults[:4] {
		for _, event := range []string{"update jobs", "insert orders"} {
			all = append(all, plan.Planned{Fault: f, Point: plan.Point{Operation: &history.Operation{}, Event: event}})
		}
	}
	tried := 0
	for shard := 1; shard <= 2; shard++ {
		slices.Reverse(all)
		part := Output{Shard: shard, Shards: 2}.InShard(all)
		if tried += len(part); len(part) != len(all)/2 {
			t.Errorf("shard %d has %d of %d faults", shard, len(part), len(all))
		}
	}
	if tried != len(all) {
		t.Errorf("the shards try %d of %d faults", tried, len(all))
	}
}
