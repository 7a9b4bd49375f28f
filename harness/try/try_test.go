package try

import (
	"slices"
	"testing"
)

func TestShardsTryEachAttackOnceInWhateverOrderTheySawTheEvents(t *testing.T) {
	t.Parallel()
	places := []place{{event: "update jobs", nth: 1}, {event: "insert orders", nth: 1}}
	tried := map[string]int{}
	for shard := 1; shard <= 2; shard++ {
		slices.Reverse(places)
		for _, each := range (Options{Shard: shard, Shards: 2}).inShard(attacks(places)) {
			tried[each.String()]++
		}
	}
	for _, each := range attacks(places) {
		if times := tried[each.String()]; times != 1 {
			t.Errorf("%s: tried %d times", each, times)
		}
	}
}
