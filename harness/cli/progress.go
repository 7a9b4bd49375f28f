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
	"lostreply/harness/internal/search"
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
	// searches has the progress of each running search by the scenario's name.
	searches map[string]search.Progress
	// logged is when a log last got a line about a search, or when the first search began.
	logged time.Time
	// onFailure gets a result that has failed without a fault while a search runs. Results are printed in order, so it
	// may have to wait for that search. It may be nil.
	onFailure func(report.Result)
}

// logInterval is the least time between two lines about a search in a log, where no line can change in place.
const logInterval = 30 * time.Second

// updateSearch is called when a search begins, and whenever it has made a further run.
func (o *overview) updateSearch(s *scenario.Scenario, now search.Progress) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	isFirst := o.searches == nil
	if isFirst {
		o.searches, o.logged = map[string]search.Progress{}, realtime.Now()
	}
	before := o.searches[s.Name()]
	o.searches[s.Name()] = now
	progress.show(o.String())
	hasNews := before.Total == 0 && now.Total > 0 || before.Failed == 0 && now.Failed > 0
	isDue := isFirst && isSearch(s) || hasNews && now.Left >= logInterval || realtime.Since(o.logged) >= logInterval
	if progress.width() == 0 && isDue {
		o.logged = realtime.Now()
		logToStderr("running " + s.Name() + ": " + describeProgress(now))
	}
}

// describeProgress returns a text such as "12 of 63 faults, 2 failed, about 3m left".
func describeProgress(p search.Progress) string {
	if p.Total == 0 {
		return "without a fault"
	}
	text := fmt.Sprintf("%d of %d faults", p.Done, p.Total)
	if p.Failed > 0 {
		text += fmt.Sprintf(", %d failed", p.Failed)
	}
	switch {
	case p.Left > 0 && p.IsFirstGuess:
		text += ", " + report.RoughDuration(p.Left) + " left at a first guess"
	case p.Left > 0:
		text += ", about " + report.RoughDuration(p.Left) + " left"
	}
	return text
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
	failsWithoutFault := result != nil && result.Verdict == check.Fail && !result.HasSearched()
	if failsWithoutFault && o.onFailure != nil && slices.ContainsFunc(o.running, o.isSearch) {
		o.onFailure(*result)
	}
	hasVerdict := result != nil && result.Skipped == "" && !result.IsStopped
	if hasVerdict && result.Verdict != check.Pass && o.failure == "" {
		o.failure = s.Name() + ", " + report.FirstFailure(*result)
	}
	progress.show(o.String())
}

func (o *overview) isSearch(name string) bool {
	_, hasProgress := o.searches[name]
	return hasProgress
}

// String is the overview on one line. The running scenarios come last: a narrow terminal cuts them off.
func (o *overview) String() string {
	line := fmt.Sprintf("%d of %d done", o.ended, o.total)
	if o.failure != "" {
		line += "   first failure: " + o.failure
	}
	running := slices.Clone(o.running)
	for i, name := range running {
		if now, isSearch := o.searches[name]; isSearch {
			running[i] += " (" + describeProgress(now) + ")"
		}
	}
	if len(running) > 0 {
		line += "   running " + strings.Join(running, ", ")
	}
	return line
}
