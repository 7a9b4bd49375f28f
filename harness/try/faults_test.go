package try

import (
	"slices"
	"testing"

	"lostreply/harness/history"
)

func TestShardsTryEachFaultOnceInWhateverOrderTheySawTheEvents(t *testing.T) {
	t.Parallel()
	var all []planned
	for _, f := range faults[:4] {
		for _, event := range []string{"update jobs", "insert orders"} {
			all = append(all, planned{fault: f, point: point{Operation: &history.Operation{}, event: event}})
		}
	}
	tried := 0
	for shard := 1; shard <= 2; shard++ {
		slices.Reverse(all)
		part := Options{Shard: shard, Shards: 2}.inShard(all)
		if tried += len(part); len(part) != len(all)/2 {
			t.Errorf("shard %d has %d of %d faults", shard, len(part), len(all))
		}
	}
	if tried != len(all) {
		t.Errorf("the shards try %d of %d faults", tried, len(all))
	}
}
