package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"lostreply/harness/realtime"
)

// narrator prints the progress of `init`. On a terminal it updates a status line; otherwise it logs the status after
// maxSilence without output.
type narrator struct {
	out, errOut io.Writer
	now         func() time.Time

	mutex             sync.Mutex
	started, lastLine time.Time
	stage, task       string // a task, such as the setup, takes precedence
}

// maxSilence is the longest time without output when stderr is not a terminal.
const maxSilence = 15 * time.Second

func newNarrator() *narrator {
	now := realtime.Now()
	return &narrator{out: os.Stdout, errOut: os.Stderr, now: realtime.Now, started: now, lastLine: now, stage: "starting"}
}

// startTicker refreshes the status every second until the returned function is called. That function is idempotent.
func (n *narrator) startTicker(ctx context.Context) (stopTicker func()) {
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx)) // after Ctrl-C, the runs take a moment to end
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for ctx.Err() == nil {
			n.tick(progress.width() > 0)
			second, cancel := realtime.WithDeadline(ctx, time.Second)
			<-second.Done()
			cancel()
		}
		progress.show("")
	})
	return func() { stop(); ticking.Wait() }
}

func (n *narrator) tick(atTerminal bool) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	status := n.stamped(cmp.Or(n.task, n.stage))
	if atTerminal {
		progress.show(status)
	} else if n.now().Sub(n.lastLine) >= maxSilence {
		n.lastLine = n.now()
		fmt.Fprintln(n.errOut, status)
	}
}

func (n *narrator) stamped(text string) string {
	return fmt.Sprintf("%3.0f s  %s", n.now().Sub(n.started).Seconds(), text)
}

func (n *narrator) setStage(name string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.stage = name
}

func (n *narrator) setTask(line string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.task = line
}

// print writes text above the status line.
func (n *narrator) print(to io.Writer, text string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.lastLine = n.now()
	progress.above(func() { fmt.Fprintln(to, text) })
}

func (n *narrator) say(text string) {
	n.print(n.out, n.stamped(strings.ReplaceAll(text, "\n", "\n       ")))
}

func (n *narrator) log(text string) { n.print(n.errOut, text) }
