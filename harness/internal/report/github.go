package report

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/plain"
)

// annotations writes text that also contains GitHub's workflow commands. GitHub shows each command as an annotation on
// a line of the scenario.
type annotations struct{ *textReport }

// NewAnnotated writes text with annotations for GitHub Actions.
func NewAnnotated(out io.Writer, options Options) Reporter {
	return &annotations{&textReport{out: out, options: options, colours: out == os.Stdout}}
}

// Result prints one scenario, then its annotations.
func (a *annotations) Result(r Result) {
	a.textReport.Result(r)
	for _, line := range a.commands(r) {
		fmt.Fprintln(a.out, line)
	}
}

// Close prints the error of the run, then the last line.
func (a *annotations) Close(end End) error {
	if end.Error != "" {
		fmt.Fprintln(a.out, workflowCommand("error", "", 0, "error in lostreply", end.Error))
	}
	return a.textReport.Close(end)
}

// commands returns the workflow commands for one result.
func (a *annotations) commands(r Result) []string {
	if r.Skipped != "" {
		title := fmt.Sprintf("%s %s skipped", r.System, r.Scenario)
		return []string{workflowCommand("notice", a.file(r.File), 1, title, r.Skipped)}
	}
	var lines []string
	for _, o := range outcomes(r) {
		if file, line := splitPosition(o.entry.At); o.entry.Line.Known != "" {
			lines = append(lines, workflowCommand("notice", a.file(file), line, "A known failure", o.passed()))
		}
	}
	for _, entries := range failures(r) {
		text := append(failureLines(r, entries), "run it again: "+a.options.Rerun.CommandFor(r))
		file, line := splitPosition(entries[0].At)
		title := fmt.Sprintf("%s %s: %s", r.System, r.Scenario, outcomeOf(entries[0]).name)
		lines = append(lines,
			workflowCommand("error", a.file(file), line, title, strings.Join(text, "\n")))
	}
	return lines
}

// failureLines describes some entries of r that did not pass, and then their run. The checks come first, because a
// reviewer may read only the first line.
func failureLines(r Result, entries []Entry) []string {
	r.Entries = entries
	if r.HasSearched() {
		return searchReport(r)
	}
	return append(failedLines(r), storyLines(r)...)
}

// file makes a file name relative to the repository, because GitHub looks for it there.
func (a *annotations) file(name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(a.options.WorkDir, name)
}

// workflowCommand is one command for GitHub's runner. See docs.github.com, "Workflow commands".
func workflowCommand(kind, file string, line int, title, message string) string {
	data := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	property := strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
	properties := "title=" + property.Replace(plain.Line(title))
	if file != "" {
		properties = fmt.Sprintf("file=%s,line=%d,%s", property.Replace(plain.Line(file)), max(line, 1), properties)
	}
	return fmt.Sprintf("::%s %s::%s", kind, properties, data.Replace(plain.Text(message)))
}

// maxExplained is how many failed scenarios a step summary explains: GitHub refuses a summary of more than 1 MiB.
const maxExplained = 50

// stepSummary writes a page in Markdown for $GITHUB_STEP_SUMMARY.
type stepSummary struct {
	out     io.Writer
	options Options
	summary check.Summary
	results []Result
}

func newStepSummary(out io.Writer, options Options) Reporter {
	return &stepSummary{out: out, options: options}
}

func (s *stepSummary) Result(r Result) {
	s.summary = s.summary.Plus(Count(r))
	s.results = append(s.results, r)
}

// explain writes why scenarios did not pass.
func (s *stepSummary) explain(page *strings.Builder) {
	explained := 0
	byVerdict := func(a, b Result) int { return rankOf(verdictWord(a)) - rankOf(verdictWord(b)) }
	for _, r := range slices.SortedStableFunc(slices.Values(s.results), byVerdict) {
		if r.Skipped != "" || r.Verdict == check.Pass {
			continue
		}
		if explained++; explained > maxExplained {
			page.WriteString("There are more; the log has them all.\n\n")
			break
		}
		fmt.Fprintf(page, "### %s %s\n\n%s\n\n%s\n\n", asMarkdown(r.System), asMarkdown(r.Scenario),
			asMarkdown(r.Title), fenced(s.explanation(r)))
	}
}

func (s *stepSummary) Close(end End) error {
	var page strings.Builder
	s.summary.NotRun = end.NotRun
	fmt.Fprintf(&page, "## lostreply: %s\n\n", end.verdict(s.summary))
	if end.Error != "" {
		fmt.Fprintf(&page, "### Error in lostreply\n\n%s\n\n", fenced(end.Error))
	}
	s.explain(&page)
	fmt.Fprintf(&page, "`%s`\n\n", s.summary)
	for _, note := range end.Notes {
		fmt.Fprintf(&page, "%s\n\n", note)
	}
	page.WriteString("| | system | scenario | title | checks | took | attempts |\n" +
		"|---|---|---|---|---|---|---|\n")
	for _, r := range s.results {
		title := r.Title
		if r.Skipped != "" {
			title += ": " + r.Skipped
		} else if size := r.Search.Size(); size != "" {
			title += " (" + size + ")"
		}
		fmt.Fprintf(&page, "| %s | %s | %s | %s | %d of %d | %s s | %d |\n", verdictWord(r), asMarkdown(r.System),
			asMarkdown(r.Scenario), asMarkdown(title), Count(r).Passed, len(outcomes(r)), seconds(r.Duration),
			r.Attempts)
	}
	if _, err := io.WriteString(s.out, plain.Text(page.String())); err != nil {
		return fmt.Errorf("write the step summary: %w", err)
	}
	return nil
}

// explanation returns the failures of one result, cut to a length that leaves room for the others.
func (s *stepSummary) explanation(r Result) string {
	lines := append(failureLines(r, slices.Concat(failures(r)...)), coverageLines(r)...)
	lines = append(lines, "run it again: "+s.options.Rerun.CommandFor(r))
	if r.Known != nil && r.Verdict == check.Fail {
		lines = append(lines, "to accept this as known, download the artifact, and run: lostreply accept DIR --reason TEXT")
	}
	const maxBytes = 12_000
	text := strings.Join(lines, "\n")
	if len(text) > maxBytes {
		text = strings.ToValidUTF8(text[:maxBytes], "") + "\n…"
	}
	return text
}

// markup matches what could begin emphasis, code, a link or a picture. An underscore inside a word can't.
var markup = regexp.MustCompile("[\\\\`*~\\[\\]]|&#?\\w+;|\\b_|_\\b|^[#>+-]")

// asMarkdown returns the Markdown that shows a text as it is, on one line.
func asMarkdown(text string) string {
	return escapeCell(markup.ReplaceAllString(plain.Line(text), `\$0`))
}

// fenced makes a code block in Markdown. Its fence is longer than any fence in the text.
func fenced(text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence + "\n" + strings.TrimSuffix(text, "\n") + "\n" + fence
}
