package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Failure is what Explain must know about a run that has failed a check.
type Failure struct {
	// Since is the number of events that only prepare the test. The story begins after them.
	Since int
	// Checked holds the changes to the data that the checks read, as RelevantEffects returns them. IsEvidence is true
	// if a failed check reads them.
	Checked    []history.Effect
	IsEvidence bool
	// Routine holds the IDs of the operations that get no line, such as heartbeats.
	Routine map[int]bool
	// IsUnfinished is true if the run has done less work than the baseline.
	IsUnfinished bool
	// Baseline is the run without a fault. Errors that it has too explain nothing.
	Baseline history.History
}

// maxPinned is how many lines of a story Text keeps at most, beyond its usual limit.
const maxPinned = 24

// changesOfFunction precedes the name of an SQL function, in place of the tables that it may write.
const changesOfFunction = "the changes of "

// isOpaque reports whether no table of a transaction is known. It may not even have written one.
func (c changes) isOpaque() bool {
	return !slices.ContainsFunc(c.tables, func(table string) bool {
		return table != unknownTables && !strings.HasPrefix(table, changesOfFunction)
	})
}

// Explain returns the timeline of a failing run of a search. Text then never omits the fault, the reads and writes of
// a race, failed statements, responses, logged exceptions, the last change of each checked row, or that work is stuck.
// h must be without secrets: see history.History.Final.
func Explain(h history.History, f Failure) []Line {
	h = h.WithKnownReads()
	h.Effects = f.Checked
	sides := sidesOf(h)
	shown := racingOperations(h, sides)
	for _, op := range failedStatements(h, f.Baseline, sides) {
		shown[op.ID] = true
	}
	h = h.Edit(func(op *history.Operation) {
		op.Shown = shown[op.ID]
		if callsFunction := op.Verb == "select" && op.MayChange() && op.Object != ""; callsFunction && op.Writes == nil {
			op.Writes = []string{changesOfFunction + op.Object + "()"}
		}
		if f.Routine[op.ID] && !op.Shown && op.Fault == "" {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	t := newBuilder(h)
	t.explains, t.since, t.sides, t.logged = true, f.Since, sides, loggedErrors(h, f)
	lines := t.build(h)
	rank(lines, h, f)
	if f.IsUnfinished {
		lines = withStandstill(lines, h)
	}
	for len(lines) > 0 && lines[len(lines)-1].TimePasses {
		lines = lines[:len(lines)-1]
	}
	name(lines)
	return lines
}

// failedStatements returns the first failure of each statement on each side, unless the baseline has it too. An
// injected error is told as the fault.
func failedStatements(h, baseline history.History, sides map[int]string) []*history.Operation {
	usual, seen := map[string]bool{}, map[string]bool{}
	for _, op := range baseline.Operations {
		usual[op.Label()+op.Reply.ErrorCode] = true
	}
	return items.Filter(h.Operations, func(op *history.Operation) bool {
		failure := op.Label() + op.Reply.ErrorCode
		if op.Kind != history.Query || op.Reply.ErrorCode == "" || op.Fault != "" || usual[failure] {
			return false
		}
		isFirst := !seen[failure+sides[op.ID]]
		seen[failure+sides[op.ID]] = true
		return isFirst
	})
}

// loggedError is a line of a program's output. It was read after a number of events.
type loggedError struct {
	history.WorkerID
	after int
	text  string
}

// exceptionLine matches the line of a stack trace that has the exception's type and message.
var exceptionLine = regexp.MustCompile(`^(Caused by: )?[\w.:$]*(Error|Exception)\b`)

// loggedErrors returns the first few distinct errors that the programs have logged, but not in the baseline. Of a
// program that logged exceptions, it returns only those. If there are none and work is unfinished, it returns the
// program's reaction to the fault.
func loggedErrors(h history.History, f Failure) (logged []loggedError) {
	const most = 3
	seen := map[string]bool{}
	for _, w := range f.Baseline.Workers {
		for _, text := range w.ErrorLines() {
			seen[history.WithoutIDs(text)] = true
		}
	}
	for _, w := range h.Workers {
		var own []loggedError
		for i, after := range w.OutputAfter[:min(len(w.OutputAfter), len(w.Output))] {
			for _, text := range (history.Worker{Output: w.Output[i : i+1]}).ErrorLines() {
				isInExitLine := w.Crashed() && text == w.ExitReason()
				if shape := history.WithoutIDs(text); after >= f.Since && !seen[shape] && !isInExitLine {
					own, seen[shape] = append(own, loggedError{w.WorkerID, after, text}), true
				}
			}
		}
		isException := func(e loggedError) bool { return exceptionLine.MatchString(e.text) }
		if slices.ContainsFunc(own, isException) {
			own = items.Filter(own, isException)
		}
		logged = append(logged, own...)
	}
	if len(logged) == 0 && f.IsUnfinished {
		return reactionToFault(h, f.Baseline)
	}
	slices.SortStableFunc(logged, func(a, b loggedError) int { return cmp.Compare(a.after, b.after) })
	return logged[:min(most, len(logged))]
}

// reactionToFault returns the first line that the worker printed after its fault, and no worker did in the baseline.
// It may be the only sign of a timeout that has fired.
func reactionToFault(h, baseline history.History) []loggedError {
	hit := slices.IndexFunc(h.Operations, func(op *history.Operation) bool { return op.Fault != "" })
	if hit < 0 {
		return nil
	}
	op := h.Operations[hit]
	plain := func(line string) string { return strings.TrimSpace(history.Colour.ReplaceAllString(line, "")) }
	usual := map[string]bool{"": true}
	for _, w := range baseline.Workers {
		for _, line := range w.Output {
			usual[history.WithoutIDs(plain(line))] = true
		}
	}
	for _, w := range h.Workers {
		if w.WorkerID != op.WorkerID || w.Crashed() { // the line of its exit says why it crashed
			continue
		}
		for i, after := range w.OutputAfter[:min(len(w.OutputAfter), len(w.Output))] {
			if text := plain(w.Output[i]); after >= op.Request.Sequence && !usual[history.WithoutIDs(text)] {
				return []loggedError{{w.WorkerID, after, history.Truncate(text, history.MaxErrorLine)}}
			}
		}
	}
	return nil
}

// addLogged adds the errors that were read before the event with this sequence number.
func (t *builder) addLogged(sequence int) {
	for ; len(t.logged) > 0 && t.logged[0].after < sequence; t.logged = t.logged[1:] {
		t.add(Line{WorkerID: t.logged[0].WorkerID, What: "logs " + t.logged[0].text, pinned: true})
	}
}

// rank says which lines Text may omit.
func rank(lines []Line, h history.History, f Failure) {
	saves, lastOfRow := map[int]bool{}, map[[3]string]int{}
	for _, e := range f.Checked {
		saves[e.Operation], lastOfRow[[3]string{e.Place, e.Object, e.ID}] = true, e.Operation
	}
	isLastChange := map[int]bool{}
	for _, id := range lastOfRow {
		isLastChange[id] = f.IsEvidence
	}
	operations := operationsBySequence(h)
	for i := range lines {
		l := &lines[i]
		isHit := i+1 < len(lines) && lines[i+1].Fault && !l.TimePasses
		l.pinned = l.pinned || l.Fault || isHit || l.Again
		for _, sequence := range l.Events {
			op := operations[sequence]
			isExchange := op.Sending > 0 || op.Webhook != nil
			l.pinned = l.pinned || op.Shown || isLastChange[op.ID] || isExchange || op.Kind == history.Exit
			l.Essential = l.Essential || saves[op.ID] && f.IsEvidence
			l.Needed = l.Needed || saves[op.ID] || op.Call != nil && op.MayChange()
		}
		l.Essential = l.Essential || l.pinned
		l.Needed = l.Needed || l.Essential
		l.Main = l.Needed
	}
}

func operationsBySequence(h history.History) map[int]*history.Operation {
	operations := map[int]*history.Operation{}
	for _, e := range h.Events() {
		operations[e.Sequence] = e.Operation
	}
	return operations
}

// withStandstill replaces the lines after the last one that matters. They are a system's routine, and would hide that
// its work is stuck.
func withStandstill(lines []Line, h history.History) []Line {
	end := len(lines)
	for end > 0 && !lines[end-1].Needed {
		end--
	}
	if end == 0 || h.RealTime || len(h.Steps) == 0 {
		return lines
	}
	last := lines[end-1]
	still := h.Steps[len(h.Steps)-1].Time - last.time // the checks come last
	isCrashLoop := last.Incarnation > 2               // which the last lines show by themselves
	if still < time.Minute || isCrashLoop {
		return lines
	}
	unit := time.Minute
	if still >= 2*time.Hour {
		unit = time.Hour
	}
	text := "the work makes no further progress for " + durationText(still.Round(unit))
	if restarted := restartedAfter(lines[:end], h); len(restarted) == 1 {
		text = restarted[0] + " is restarted, and " + text
	} else if len(restarted) > 1 {
		text = strings.Join(restarted, " and ") + " are restarted, and " + text
	}
	return append(lines[:end], Line{What: "… " + text, Main: true, Needed: true, Essential: true, pinned: true})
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
		if w.Incarnation == previous.Incarnation+1 && h.Any(hadEnded) {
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
		if l.side != "" {
			lines[i].name = fmt.Sprintf("%s [%s]", lines[i].Who(), l.side)
		}
	}
}
