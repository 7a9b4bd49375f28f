package report

import (
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/fatih/color"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/plain"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/report/trace"
)

type textReport struct {
	out       io.Writer
	options   Options
	colours   bool
	scenarios int
	summary   check.Summary
	failed    []string // a line for each scenario that did not pass
}

// NewText writes text for people. It uses colours only at a terminal, and never if color.NoColor is set.
func NewText(out io.Writer, options Options) Reporter {
	return &textReport{out: out, options: options, colours: out == os.Stdout}
}

// Result prints one scenario and counts its checks.
func (t *textReport) Result(r Result) {
	t.scenarios++
	t.summary = t.summary.Plus(Count(r))
	t.printf("CASE %s :: %s\n", r.Scenario, r.Title)
	if r.Skipped != "" {
		t.printf("  skip %s\n", r.Skipped)
		return
	}
	if r.Verdict != check.Pass {
		t.failed = append(t.failed, t.failureLine(r))
	}
	if r.Verdict != check.Pass && !t.options.Verbose {
		t.printLines(ShortReport(r)...)
		if fault := firstFault(r); fault != "" && t.options.Rerun.GoTest == "" {
			t.printf("       a fault's run in full: %s   (add --scenario to save it)\n",
				t.options.Rerun.showCommandFor(r, fault))
		}
		if r.HasSearched() && len(r.Failures()) > 0 {
			fmt.Fprintln(t.out, "       usual causes and their fixes: docs/guides/FIXING.md")
		}
		t.printf("       run it again: %s   (add -v for details)\n", t.options.Rerun.CommandFor(r))
		t.printLines(indented(t.options.Rerun.acceptLines(r))...)
		return
	}
	if r.Verdict != check.Pass && !r.HasSearched() {
		t.printLines(storyLines(r)...)
	}
	for _, entry := range r.Entries {
		t.printEntry(r, entry)
	}
	for _, limit := range r.Limits {
		t.printf("  note not proved: %s\n", plain.Line(limit))
	}
	if r.Verdict != check.Pass {
		t.printLines(indented(t.options.Rerun.acceptLines(r))...)
	}
	if t.options.Verbose && r.Search != nil {
		t.printLines(faultLines(r.Search)...)
	}
	if t.options.Verbose {
		t.printf("  note %s\n", timingNote(r))
	}
	if t.options.Verbose && !r.HasSearched() {
		t.printLines(trace.Lines(r.History)...)
	}
}

// Found describes the failed checks of one run in a few lines, for a user who still waits for the results.
func Found(r Result, rerun Rerun) string {
	var lines []string
	last := []string{"run it again: " + rerun.CommandFor(r)}
	for _, o := range notPassed(r) {
		lines = append(lines, fmt.Sprintf("found in %s: %s", r.Scenario, o.describe()))
		if len(o.entry.Line.Difference) > 0 {
			lines = append(lines, indented(o.reasons())...)
		}
		if cause := o.entry.Cause; cause != nil {
			last = []string{cause.Text, "show it: " + rerun.showCommandFor(r, cause.ID)}
		}
	}
	return strings.Join(append(lines, indented(last)...), "\n")
}

// printf prints text without colours.
func (t *textReport) printf(format string, arguments ...any) {
	fmt.Fprint(t.out, plain.Text(fmt.Sprintf(format, arguments...)))
}

func (t *textReport) printLines(lines ...string) {
	for _, line := range lines {
		fmt.Fprintf(t.out, "  %s\n", t.coloured(line))
	}
}

// wordColours are the colours of the words that begin a line.
var wordColours = map[string]*color.Color{
	"ok":                          color.New(color.FgGreen),
	"known":                       color.New(color.FgYellow),
	"FAIL":                        color.New(color.FgRed, color.Bold),
	strings.TrimSpace(story.Mark): color.New(color.FgRed, color.Bold),
	"INCONCLUSIVE":                color.New(color.FgYellow, color.Bold),
}

// coloured gives the first word of a line its colour, and escapes any other control characters.
func (t *textReport) coloured(line string) string {
	line = plain.Text(line)
	word, _, _ := strings.Cut(strings.TrimLeft(line, " "), " ")
	if !t.colours || wordColours[word] == nil {
		return line
	}
	return strings.Replace(line, word, wordColours[word].Sprint(word), 1)
}

// failureLine says where a scenario failed first, and how to run it again.
func (t *textReport) failureLine(r Result) string {
	position := r.File
	for _, o := range notPassed(r) {
		if o.verdict == r.Verdict && o.entry.At != "" {
			position = o.entry.At
			break
		}
	}
	return t.coloured(fmt.Sprintf("%s %s/%s at %s, run it again: %s",
		check.Line{Verdict: r.Verdict}.Word(), r.System, r.Scenario, position, t.options.Rerun.CommandFor(r)))
}

func (t *textReport) printEntry(r Result, entry Entry) {
	if entry.Kind != Check && entry.Kind != Inconclusive {
		t.printf("  %s %s\n", entry.Kind, entry.Text)
		t.printLines(suggestionOf(entry)...)
		return
	}
	o := outcomeOf(entry)
	if o.verdict == check.Pass {
		t.printLines(o.passed())
		return
	}
	t.printLines(o.word() + " " + o.describe())
	for _, line := range explanation(r, entry, t.options.Rerun) {
		if line = plain.Text(line); t.colours {
			line = color.New(color.Faint).Sprint(line)
		}
		fmt.Fprintf(t.out, "       %s\n", line)
	}
}

// briefEvent returns an event in a few words, such as "push#1 request".
func briefEvent(e history.Event) string {
	if e.Kind == history.Exit {
		return "exit (" + e.Label() + ")"
	}
	if len(e.Names) == 0 {
		return fmt.Sprintf("%s %s", e.Label(), e.Phase)
	}
	if e.Idle {
		return fmt.Sprintf("%s %s (idle)", e.Names[0], e.Phase)
	}
	return fmt.Sprintf("%s#%d %s", e.Names[0], e.Nth(e.Names[0]), e.Phase)
}

// Close prints the notes, a line for each scenario that did not pass, and the summary as the last line.
func (t *textReport) Close(end End) error {
	for _, note := range end.Notes {
		t.printf("note %s\n", note)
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
