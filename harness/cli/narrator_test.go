package cli

import (
	"strings"
	"testing"
	"time"
)

func TestALogIsNeverSilentForLong(t *testing.T) {
	var log strings.Builder
	var now time.Time
	n := &narrator{out: &log, errOut: &log, now: func() time.Time { return now }}
	pass := func(seconds int) {
		for range seconds {
			now = now.Add(time.Second)
			n.tick(false)
		}
	}
	n.setStage("running without a job")
	pass(20)
	n.say("it changes orders")
	pass(20)
	n.setTask("running the setup")
	pass(10)
	const want = ` 15 s  running without a job
 20 s  it changes orders
 35 s  running without a job
 50 s  running the setup
`
	if log.String() != want {
		t.Errorf("the log is:\n%s", &log)
	}
}
