package story

import (
	"testing"

	"lostreply/harness/history"
)

func TestACommitPrecedesTheLockThatItFrees(t *testing.T) {
	for sent, want := range map[int]string{1: "commit", 3: "lock"} {
		lock := Line{What: "lock", after: 3, op: &history.Operation{Access: history.Locks, Request: history.Message{Sequence: sent}}}
		lock.isQuery = true
		commit := &history.Operation{Names: []string{history.CommitName}, Request: history.Message{Sequence: 2}}
		lines := []Line{lock, {What: "commit", Database: true, Done: "saved", after: 4, op: commit}}
		if putCommitsBeforeWaiters(lines, nil); lines[0].What != want {
			t.Errorf("with the lock as event %d, the %s comes first", sent, lines[0].What)
		}
	}
}
