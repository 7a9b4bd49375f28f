package render

import (
	"sync/atomic"
	"testing"
)

func TestOnlyWhatIsShownIsLocated(t *testing.T) {
	for shards, want := range map[int]int32{0: 1, 2: 2} {
		var located atomic.Int32
		part := Part{Details: []findingDetail{{Subjects: []string{"orders"}}}}
		part.Report.Findings = []Finding{{addLines: func() { located.Add(1) }}}
		Output{Shards: shards}.addLines([]Part{part, part})
		if got := located.Load(); got != want {
			t.Errorf("with %d shards, %d of two equal findings were located, want %d", shards, got, want)
		}
	}
}
