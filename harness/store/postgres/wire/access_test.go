package wire

import (
	"testing"

	"lostreply/harness/fault"
)

// A part has the highest access level of its statements.
func TestAccessOfAPart(t *testing.T) {
	t.Parallel()
	reader := newAnalyzer(nil, nil)
	for text, want := range map[string]fault.Access{
		"select 1; select 2":       fault.Reads,
		"begin; select 1":          fault.Reads,
		"select 1; update a set b": fault.Changes,
		"select 1; lock a":         fault.Unknown,
		"lock a; select 1":         fault.Unknown,
	} {
		own := part{batches: []*batch{reader.analyze(text)}}
		if got := own.access(); got != want {
			t.Errorf("%s: access %d, want %d", text, got, want)
		}
	}
	unseen := part{batches: []*batch{{unknown: true}}}
	if got := unseen.access(); got != fault.Unknown {
		t.Errorf("a text that nobody knows: access %d, want Unknown", got)
	}
}
