// Package report writes results: in the formats of --format, as evidence that is compared byte for byte, and as the
// summary page. It runs nothing, so it can also print a saved result.
package report

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/fatih/color"

	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/story"
)

// Text is the human-readable Reporter.
type Text struct {
	// Verbose prints every event, every worker and all notes.
	Verbose bool
	// Again makes the command that runs a scenario again.
	Again Again

	out       io.Writer
	scenarios int
	summary   check.Summary
	failed    []string // a line for each scenario that did not pass
	green     *color.Color
	red       *color.Color
	yellow    *color.Color
	faint     *color.Color
}

// NewText makes a Text. It uses colours only at a terminal, and never if color.NoColor is set.
func NewText(out io.Writer) *Text {
	text := &Text{
		out: out, green: color.New(color.FgGreen),
		red: color.New(color.FgRed, color.Bold), yellow: color.New(color.FgYellow, color.Bold),
		faint: color.New(color.Faint),
	}
	if out != os.Stdout { // color.NoColor only applies to standard output
		for _, colour := range []*color.Color{text.green, text.red, text.yellow, text.faint} {
			colour.DisableColor()
		}
	}
	return text
}

func newText(out io.Writer, options Options) Reporter {
	text := NewText(out)
	text.Verbose, text.Again = options.Verbose, options.Again
	return text
}

// Result prints one scenario and counts its checks.
func (t *Text) Result(r Result) {
	t.scenarios++
	t.summary = t.summary.Plus(Count(r))
	fmt.Fprintf(t.out, "CASE %s :: %s\n", r.Scenario, r.Title)
	if r.Skipped != "" {
		fmt.Fprintf(t.out, "  skip %s\n", r.Skipped)
		return
	}
	if r.Verdict != check.Pass {
		t.failed = append(t.failed, t.failureLine(r))
	}
	if r.Verdict != check.Pass && !t.Verbose {
		t.printLines(ShortReport(r))
		fmt.Fprintf(t.out, "       run it again: %s   (add -v for details)\n", t.Again.CommandFor(r))
		return
	}
	if r.Verdict != check.Pass {
		t.printLines(storyLines(r))
	}
	for _, entry := range r.Entries {
		t.printEntry(r, entry)
	}
	for _, limit := range r.Limits {
		fmt.Fprintf(t.out, "  note not proved: %s\n", limit)
	}
	if t.Verbose {
		fmt.Fprintf(t.out, "  note %s\n", timingNote(r))
		t.printHistory(r)
	}
}

func (t *Text) printLines(lines []string) {
	for _, line := range lines {
		fmt.Fprintf(t.out, "  %s\n", t.coloured(line))
	}
}

// coloured gives the first word of a line its colour.
func (t *Text) coloured(line string) string {
	bare := strings.TrimLeft(line, " ")
	word, rest, _ := strings.Cut(bare, " ")
	colour := map[string]*color.Color{
		strings.TrimSpace(story.Mark): t.red, "FAIL": t.red, "INCONCLUSIVE": t.yellow, "ok": t.green,
	}[word]
	if colour == nil {
		return line
	}
	return line[:len(line)-len(bare)] + colour.Sprint(word) + " " + rest
}

// failureLine says where a scenario failed first, and how to run it again.
func (t *Text) failureLine(r Result) string {
	position := r.File
	for _, o := range notPassed(r) {
		if o.verdict == r.Verdict && o.entry.At != "" {
			position = o.entry.At
			break
		}
	}
	word := t.paint(r.Verdict, check.Line{Verdict: r.Verdict}.Word())
	return fmt.Sprintf("%s %s/%s at %s, run it again: %s", word, r.System, r.Scenario, position, t.Again.CommandFor(r))
}

func (t *Text) explain(r Result, entry Entry) {
	for _, line := range explanation(r, entry, t.Again) {
		fmt.Fprintf(t.out, "       %s\n", t.faint.Sprint(line))
	}
}

func (t *Text) printEntry(r Result, entry Entry) {
	switch entry.Kind {
	case Check:
		word := t.paint(entry.Line.Verdict, fmt.Sprintf("%-4s", entry.Line.Word()))
		if entry.Line.Verdict == check.Pass {
			fmt.Fprintf(t.out, "  %s %s\n", word, entry.Line.Statement())
			return
		}
		fmt.Fprintf(t.out, "  %s %s\n", word, outcomeOf(entry).describe())
		t.explain(r, entry)
	case Held, Sent, Note:
		fmt.Fprintf(t.out, "  %s %s\n", entry.Kind, entry.Text)
	case Inconclusive:
		word := t.paint(check.Inconclusive, "INCONCLUSIVE")
		fmt.Fprintf(t.out, "  %s %s\n", word, entry.Text)
		t.explain(r, entry)
	}
}

func (t *Text) paint(verdict check.Verdict, word string) string {
	switch verdict {
	case check.Pass:
		return t.green.Sprint(word)
	case check.Fail:
		return t.red.Sprint(word)
	default:
		return t.yellow.Sprint(word)
	}
}

// briefEvent is an event in a few words, such as "push#1 request".
func briefEvent(e fault.Event) string {
	if e.Kind == fault.Exit {
		return "exit (" + e.Label + ")"
	}
	if len(e.Names) == 0 {
		return fmt.Sprintf("%s %s", e.Label, e.Phase)
	}
	if e.Idle {
		return fmt.Sprintf("%s %s (idle)", e.Names[0], e.Phase)
	}
	return fmt.Sprintf("%s#%d %s", e.Names[0], e.Nth.Of(e.Names[0]), e.Phase)
}

// printHistory prints each worker and each event.
func (t *Text) printHistory(r Result) {
	for _, worker := range r.Workers {
		ending := worker.Ending
		if worker.StillRunning {
			ending = "ended after the last check"
		}
		fmt.Fprintf(t.out, "  note worker %s.%d ran %s: %s\n", worker.Name, worker.Incarnation,
			strings.Join(worker.Command, " "), ending)
		for _, line := range worker.Lines {
			fmt.Fprintf(t.out, "       %s\n", line)
		}
	}
	for _, e := range r.History {
		fmt.Fprintf(t.out, "  note event %d %s\n", e.Sequence, e)
		for _, step := range r.Steps {
			if step.Event == e.Sequence {
				fmt.Fprintf(t.out, "  note %s at event %d\n", step.Kind, e.Sequence)
			}
		}
	}
}

// Close prints the notes, a line for each scenario that did not pass, and the summary as the last line.
func (t *Text) Close(end End) error {
	for _, note := range end.Notes {
		fmt.Fprintf(t.out, "note %s\n", note)
	}
	if t.scenarios > 1 {
		for _, line := range t.failed {
			fmt.Fprintln(t.out, line)
		}
	}
	t.summary.NotRun = end.NotRun
	if _, err := fmt.Fprintln(t.out, t.summary); err != nil {
		return fmt.Errorf("write text: %w", err)
	}
	return nil
}
