package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Failure is what Explain must know about a run that has failed a check. Its histories must be without secrets: see
// history.History.Final.
type Failure struct {
	Run history.History
	// Baseline is the run without a fault. It is nil if that is the run to explain.
	Baseline *history.History
	// Redact masks the secrets that appear only once a log line has been decoded.
	Redact func(string) string
	// Step names the step of the scenario in which the fault came. It may be empty.
	Step string
	// Since names the mark that ends the preparation of the test. The story begins there. It may be empty.
	Since string
	// Reads reports whether a failed check reads a column of a changed row. The empty column stands for the existence of
	// the row, or for the value of a key.
	Reads func(e history.Effect, column string) bool
	// Counts reports whether a failed check counts or reads a call to a service, or a request to a program.
	Counts func(*history.Operation) bool
	// AllChanges is the command that prints every change of what the checks read. If it is empty, the story has them all.
	AllChanges string
}

// Explanation is the story of a failure.
type Explanation struct {
	Lines []Line
	// IsUnfinished is true if the run has made fewer of the checked changes and calls than the baseline.
	IsUnfinished bool
}

// Explain tells how a failing run differs from the baseline. It only chooses lines, and decides no verdict.
//
// Both runs become detailed timelines (detail.go). Their lines are compared as multisets, without generated IDs, times
// and the order of threads (difference.go). That gives each line a rank, by which as many are kept as fit on a screen
// (selection.go).
func Explain(f Failure) Explanation {
	tables := history.TableNamesIn(f.Run, *cmp.Or(f.Baseline, &history.History{}))
	f.Run = withMessages(tables.Renamed(f.Run), f.Redact)
	if f.Baseline != nil {
		f.Baseline = new(withMessages(tables.Renamed(*f.Baseline), f.Redact))
	}
	d := compare(f)
	d.rankLines()
	lines, omitted := d.selected()
	lines = withTimes(d.withResponses(lines), f.Run.ClockSteps)
	name(lines)
	if d.isUnfinished {
		lines = append(lines, d.standstill(lines)...)
	}
	lines = slices.Concat(lines, d.missingLines(), omitted)
	if f.Step != "" {
		lines = slices.Insert(lines, 0, Line{What: "the fault comes in or after " + f.Step})
	}
	for i := range lines {
		lines[i].isChosen = true
	}
	return Explanation{Lines: lines, IsUnfinished: d.isUnfinished}
}

// withResponses joins each request with its response, if no line lies between them.
func (d *difference) withResponses(all []Line) (lines []Line) {
	for _, l := range all {
		last := len(lines) - 1
		followsRequest := last >= 0 && lines[last].op == l.op && !lines[last].Fault
		if l.status != "" && followsRequest && l.time-lines[last].time < time.Second {
			lines[last].What += ", and " + l.What
			lines[last].isNew = lines[last].isNew || l.isNew
			continue
		}
		if l.isAction() && l.op.IsInput() && l.status == "" { // it was compared with its response
			isAlike := func(usual Line) bool { return usual.isRetry && usual.op.Shape() == l.op.Shape() }
			l.isNew = l.isRetry && !slices.ContainsFunc(d.baseline, isAlike)
		}
		lines = append(lines, l)
	}
	return lines
}

// withTimes adds a line wherever a second or more passes.
func withTimes(all []Line, steps history.ClockSteps) (lines []Line) {
	for i, l := range all {
		previous := all[max(0, i-1)].time
		if passed := (l.time - previous).Round(time.Second / 10); passed >= time.Second {
			lines = append(lines, timeLine(passed, steps.Longest(previous, l.time)))
		}
		lines = append(lines, l)
	}
	return lines
}

// standstill returns the line that says how long the checked data has stayed as it is, if that is a minute or more.
func (d *difference) standstill(shown []Line) []Line {
	h := d.Run
	last := time.Duration(0)
	if h.RealTime || len(h.Steps) == 0 {
		return nil
	}
	for _, l := range items.Filter(d.lines, func(l Line) bool { return l.isCheckedEffect() || l.Fault }) {
		last = l.time
	}
	still := h.Steps[len(h.Steps)-1].Time - last // the checks come last
	unit := time.Minute
	if still < time.Minute {
		return nil
	} else if still >= 2*time.Hour {
		unit = time.Hour
	}
	text := "the work makes no further progress for " + durationText(still.Round(unit))
	if restarted := restartedAfter(shown, h); len(restarted) == 1 {
		text = restarted[0] + " is restarted, and " + text
	} else if len(restarted) > 1 {
		text = strings.Join(restarted, " and ") + " are restarted, and " + text
	}
	return []Line{{What: "… " + text}}
}

// restartedAfter returns the workers of the lines that ended after their last line, and were started again. A later
// step may also reuse the name of a worker that hangs.
func restartedAfter(lines []Line, h history.History) (names []string) {
	latest := map[string]int{}
	for _, l := range lines {
		latest[l.Worker] = max(latest[l.Worker], l.Incarnation)
	}
	for _, w := range h.Workers {
		previous := history.WorkerID{Worker: w.Worker, Incarnation: latest[w.Worker]}
		hadEnded := func(op *history.Operation) bool {
			return op.WorkerID == previous && op.Kind == history.Exit && op.Reply.Sequence <= w.After
		}
		if previous.Incarnation == 1 && w.Incarnation == 2 && h.Any(hadEnded) {
			names = append(names, w.Worker)
		}
	}
	return names
}

// name tells the actors apart: the sides of a race, and which of several workers was restarted.
func name(lines []Line) {
	workers := map[string]bool{}
	for _, l := range lines {
		workers[l.Worker] = true
	}
	delete(workers, "")
	for i, l := range lines {
		if l.Incarnation > 1 && len(workers) > 1 {
			lines[i].name = Restarted + " " + l.Worker
		}
		if l.Side != "" {
			lines[i].name = fmt.Sprintf("%s [%s]", lines[i].Who(), l.Side)
		}
	}
}
