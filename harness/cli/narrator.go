package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/realtime"
)

// narrator prints the progress of `try`. On a terminal it updates a status line; otherwise it logs the status after
// maxSilence without output.
type narrator struct {
	out, errOut io.Writer // with --json, both are standard error, because standard output has the result
	now         func() time.Time

	mutex                 sync.Mutex
	started, lastLine     time.Time
	stage, task, waitsFor string // a non-empty task replaces the rest of the status
	faults                config.Progress
	announced             []render.Finding
	// The pace is measured from the end of calibration to the latest fault. That excludes the faults that a previous
	// session has cached.
	paceFrom, paceTo milestone
}

// milestone is the number of faults that were done at a given time.
type milestone struct {
	at   time.Time
	done int
}

// minPaceSample is the number of faults that an estimate needs. One that is confirmed takes several times as long as
// one that passes.
const minPaceSample = 10

// maxSilence is the longest time without output when stderr is not a terminal.
const maxSilence = 15 * time.Second

func newNarrator(asJSON bool) *narrator {
	n := &narrator{out: os.Stdout, errOut: os.Stderr, now: realtime.Now, stage: "starting"}
	if n.started, n.lastLine = n.now(), n.now(); asJSON {
		n.out = os.Stderr
	}
	return n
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
	if atTerminal {
		progress.show(n.stamped(n.status()))
	} else if n.now().Sub(n.lastLine) >= maxSilence {
		n.lastLine = n.now()
		fmt.Fprintln(n.errOut, story.Cut(n.stamped(n.status()), render.Width))
	}
}

// status returns the status line, most important part first, since a narrow terminal truncates it. The caller holds the
// mutex.
func (n *narrator) status() string {
	if n.task != "" {
		return n.task
	}
	text := n.stage
	if f := n.faults; f.Planned > 0 && f.IsCalibrating {
		text = fmt.Sprintf("%d of %d+ faults done", f.Done, f.Planned)
	} else if f.Done < f.Planned {
		text = fmt.Sprintf("%d of %d faults done", f.Done, f.Planned)
	}
	if left := n.timeLeft(); left != "" {
		text += ", " + left
	}
	if n.waitsFor != "" {
		text += ", waiting for " + n.waitsFor
	}
	return text
}

// timeLeft describes the time until all faults are done or --time expires, whichever is first. It returns "" if neither
// is known. The caller holds the mutex.
func (n *narrator) timeLeft() string {
	var estimate time.Duration
	if sample := n.paceTo.done - n.paceFrom.done; sample >= minPaceSample {
		each := n.paceTo.at.Sub(n.paceFrom.at) / time.Duration(sample)
		estimate = each * time.Duration(n.faults.Planned-n.faults.Done)
	}
	hasLimit, limit := !n.faults.Deadline.IsZero(), n.faults.Deadline.Sub(n.now())
	switch {
	case hasLimit && limit <= 0:
		return "--time ran out, finishing up"
	case hasLimit && (estimate <= 0 || estimate > limit):
		return fmt.Sprintf("--time ends in %s", limit.Round(time.Second))
	case estimate >= time.Minute:
		return fmt.Sprintf("about %.0f min left", estimate.Minutes())
	case estimate > 0:
		return "under a minute left"
	}
	return ""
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

func (n *narrator) setWait(what string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.waitsFor = what
}

func (n *narrator) progress(p config.Progress) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	p.Done = max(p.Done, n.faults.Done) // a fault is reopened when its verdict needs another run
	if reached := (milestone{n.now(), p.Done}); n.faults.Planned == 0 || n.faults.IsCalibrating {
		n.paceFrom, n.paceTo = reached, reached
	} else if p.Done > n.faults.Done {
		n.paceTo = reached
	}
	n.faults = p
}

// print writes text above the status line.
func (n *narrator) print(to io.Writer, text string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.lastLine = n.now()
	progress.above(func() { fmt.Fprintln(to, text) })
}

func (n *narrator) say(text string) {
	n.print(n.out, strings.Join(render.Wrap(n.stamped(""), text), "\n"))
}

func (n *narrator) show(text string) { n.print(n.out, text) }

func (n *narrator) log(text string) { n.print(n.errOut, text) }

// unfinished announces a provisional finding: incomplete work that may still finish in a longer run.
func (n *narrator) unfinished(f render.Finding) { n.announce(f, render.Unfinished+": "+f.Title()) }

// found announces a finding in one line while injection continues. The final report has the details.
func (n *narrator) found(f render.Finding) { n.announce(f, "found "+f.Announcement()) }

func (n *narrator) announce(f render.Finding, text string) {
	n.log(story.Cut(n.stamped(text), render.Width))
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.announced = append(n.announced, f)
}

// followUp explains each announced finding that the final report lacks. Call it after the session has ended.
func (n *narrator) followUp(final render.Report) {
	seen := map[string]bool{}
	for _, f := range n.announced {
		if text := final.FollowUp(f); text != "" && !seen[text] {
			seen[text] = true
			n.log(strings.Join(render.Wrap(n.stamped(""), text), "\n"))
		}
	}
}
