package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// progress is a line on standard error that shows the progress of a run.
var progress progressLine

// progressLine is a line that changes in place. It appears only at a terminal.
type progressLine struct {
	mutex sync.Mutex
	text  string
}

// show replaces the text of the line. An empty string removes the line.
func (p *progressLine) show(text string) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.text = text
	p.draw(text)
}

// above clears the progress line, calls print, and redraws the line below the new output.
func (p *progressLine) above(print func()) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.draw("")
	print()
	p.draw(p.text)
}

// width returns the terminal's width, or 0 if stderr is not a terminal or CI is set.
func (p *progressLine) width() int {
	width, _, err := term.GetSize(int(os.Stderr.Fd()))
	if err != nil || os.Getenv("CI") != "" {
		return 0
	}
	return width
}

func (p *progressLine) draw(text string) {
	width := p.width()
	if width == 0 {
		return
	}
	if runes := []rune(text); len(runes) >= width { // a line that wraps can't be replaced
		text = string(runes[:max(width-2, 0)]) + "…"
	}
	fmt.Fprint(os.Stderr, "\r\x1b[K", text)
}

// overview shows the progress of many scenarios: how many are done, which ones run, and the first failure.
type overview struct {
	mutex        sync.Mutex
	total, ended int
	running      []string
	failure      string
	// searches has the progress of each running search, such as "12 of 63 faults", by the scenario's name.
	searches map[string]string
	// logged is when a log last got a line about a search, or when the first search began.
	logged time.Time
}

// logInterval is the least time between two lines about a search in a log, where no line can change in place.
const logInterval = 30 * time.Second

// updateSearch is called whenever a search or a saved test has made a further run.
func (o *overview) updateSearch(s *scenario.Scenario, done, total int) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.searches == nil {
		o.searches, o.logged = map[string]string{}, realtime.Now()
	}
	if o.searches[s.Name()] = fmt.Sprintf("%d of %d faults", done, total); total == 0 {
		o.searches[s.Name()] = "runs without a fault"
	}
	progress.show(o.String())
	if progress.width() == 0 && realtime.Since(o.logged) >= logInterval {
		o.logged = realtime.Now()
		logToStderr("running " + s.Name() + ": " + o.searches[s.Name()])
	}
}

// update is called with a nil result when a scenario starts, and with its result when it ends.
func (o *overview) update(s *scenario.Scenario, result *report.Result) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if result == nil {
		o.running = append(o.running, s.Name())
	} else {
		o.ended++
		at := slices.Index(o.running, s.Name())
		o.running = slices.Delete(o.running, at, at+1)
	}
	if result != nil && o.failure == "" && result.Skipped == "" && result.Verdict != check.Pass {
		o.failure = s.Name() + ", " + report.FirstFailure(*result)
	}
	progress.show(o.String())
}

// String is the overview on one line. The running scenarios come last: a narrow terminal cuts them off.
func (o *overview) String() string {
	line := fmt.Sprintf("%d of %d done", o.ended, o.total)
	if o.failure != "" {
		line += "   first failure: " + o.failure
	}
	running := slices.Clone(o.running)
	for i, name := range running {
		if faults := o.searches[name]; faults != "" {
			running[i] += " (" + faults + ")"
		}
	}
	if len(running) > 0 {
		line += "   running " + strings.Join(running, ", ")
	}
	return line
}
