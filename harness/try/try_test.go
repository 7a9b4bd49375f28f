package try

import (
	"slices"
	"testing"
)

func TestShardsTryEachFaultOnceInWhateverOrderTheySawTheEvents(t *testing.T) {
	t.Parallel()
	points := []point{{event: "update jobs", nth: 1}, {event: "insert orders", nth: 1}}
	tried := map[string]int{}
	for shard := 1; shard <= 2; shard++ {
		slices.Reverse(points)
		for _, each := range (Options{Shard: shard, Shards: 2}).inShard(planFaults(points)) {
			tried[each.String()]++
		}
	}
	for _, each := range planFaults(points) {
		if times := tried[each.String()]; times != 1 {
			t.Errorf("%s: tried %d times", each, times)
		}
	}
}
