package report

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/plain"
	"lostreply/harness/scenario/yaml"
)

// Reporter writes the results of a run in one format.
type Reporter interface {
	// Result adds the result of one scenario.
	Result(r Result)
	// Close finishes the report, and returns the first write error.
	Close(end End) error
}

// End describes how a run ended.
type End struct {
	// Notes say what did not run, and why.
	Notes []string
	// NotRun is how many of the chosen scenarios gave no result.
	NotRun int
	// Error is an error of lostreply itself, outside all scenarios.
	Error string
	// Took is how long the whole run took.
	Took time.Duration
}

// verdict returns the verdict of the whole run. With an error, it is never a pass.
func (e End) verdict(summary check.Summary) check.Verdict {
	if verdict := summary.Verdict(); e.Error == "" || verdict != check.Pass {
		return verdict
	}
	return check.Inconclusive
}

// Options apply to all formats.
type Options struct {
	// Verbose prints every event, and what each worker printed. Only the text format uses it.
	Verbose bool
	// Rerun makes the command that runs a scenario again.
	Rerun Rerun
	// WorkDir is the working directory, relative to the repository. GitHub needs file names relative to the repository.
	WorkDir string
}

// Format is one way to write results.
type Format struct {
	// Name is the value of --format.
	Name string
	// File is the name of the file in the directory of --out.
	File string
	// New makes a reporter that writes to out.
	New func(out io.Writer, options Options) Reporter
}

// Formats returns all formats, sorted by name.
func Formats() []Format {
	return []Format{
		{"github", "summary.md", newStepSummary},
		{"html", "report.html", newHTML},
		{"json", "report.json", newJSON},
		{"junit", "junit.xml", newJUnit},
		{"text", "report.txt", NewText},
	}
}

// FormatNamed finds a format. The error lists the valid names.
func FormatNamed(name string) (Format, error) {
	var names []string
	for _, format := range Formats() {
		if format.Name == name {
			return format, nil
		}
		names = append(names, format.Name)
	}
	return Format{}, errors.New(yaml.Unknown("format", name, names))
}

// Count tallies the checks of one result by verdict.
func Count(r Result) check.Summary {
	if r.Skipped != "" {
		return check.Summary{Skipped: 1}
	}
	var summary check.Summary
	for _, o := range outcomes(r) {
		summary.AddLine(check.Line{Verdict: o.verdict, Known: o.entry.Line.Known})
	}
	return summary
}

// timingNote says how long a scenario took, and how many times it ran.
func timingNote(r Result) string {
	return fmt.Sprintf("took %s, attempts=%d", r.Duration.Round(time.Millisecond), r.Attempts)
}

// verdictWord returns the verdict as one word, or "skipped". A pass with a known failure is "known".
func verdictWord(r Result) string {
	if r.Skipped != "" {
		return "skipped"
	}
	if r.Verdict == check.Pass && Count(r).Known > 0 {
		return "known"
	}
	return r.Verdict.String()
}

// Rerun holds the parts of the command that runs a scenario again.
type Rerun struct {
	// Command starts lostreply in a shell, such as "./run.sh". Empty means "lostreply".
	Command string
	// Variant is the value of --variant; empty if the flag was not given.
	Variant string
	// Settings are the environment variables that selected the database servers.
	Settings map[string]string
	// Repeat is how many times each scenario ran.
	Repeat int
	// GoTest is the name of the Go test that ran the scenario; empty if the lostreply command ran it.
	GoTest string
}

// CommandFor returns the command that runs only this scenario again. If the scenario has a matrix, it runs only the
// same case.
func (c Rerun) CommandFor(r Result) string {
	if c.GoTest != "" {
		return "go test -run " + ShellWord(testPattern(c.GoTest))
	}
	if r.Search != nil && r.Search.IsQuick {
		return c.command("run", []string{"--quick"}, r)
	}
	return c.command("run", nil, r)
}

// showCommandFor returns the command that prints the run of one fault of a search.
func (c Rerun) showCommandFor(r Result, fault string) string {
	c.Repeat = 0
	return c.command("show", []string{"--fault " + fault}, r)
}

// acceptCommandFor returns the command that accepts one failure of a result, or "" if that is not possible.
func (c Rerun) acceptCommandFor(r Result, failure int) string {
	if r.Known == nil || !slices.ContainsFunc(r.Known.Add, func(a known.Addition) bool { return a.Failure == failure }) {
		return ""
	}
	return fmt.Sprintf("%s accept %d --reason TEXT", cmp.Or(c.Command, "lostreply"), failure)
}

// acceptLines says how to accept the failures of a result, if that is possible.
func (c Rerun) acceptLines(r Result) []string {
	accept := cmp.Or(c.Command, "lostreply") + " accept "
	switch numbers := r.Failures(); {
	case r.Known == nil || r.Verdict != check.Fail:
		return nil
	case len(r.Known.Add) == 0 && len(r.Known.Remove) > 0:
		return []string{"to remove what is fixed: " + accept + ShellWord(r.File)}
	case len(r.Known.Add) == 0:
		return nil
	case len(numbers) == 1:
		return []string{fmt.Sprintf("to fix it later, accept it: %s%d --reason TEXT", accept, numbers[0])}
	default:
		return []string{fmt.Sprintf("to fix them later, accept them: %s%s --reason TEXT   (or one by its number: accept %d)",
			accept, ShellWord(r.File), numbers[0])}
	}
}

// command returns a command line for one scenario. It leaves out the name of the command if it has no flags.
func (c Rerun) command(name string, flags []string, r Result) string {
	if c.Variant != "" {
		flags = append(flags, "--variant "+ShellWord(c.Variant))
	}
	if c.Repeat > 1 {
		flags = append(flags, fmt.Sprintf("--repeat %d", c.Repeat))
	}
	if strings.HasSuffix(r.Scenario, "]") {
		flags = append(flags, "--run "+ShellWord("^"+regexp.QuoteMeta(r.Scenario)+"$"))
	}
	var words []string
	for _, name := range slices.Sorted(maps.Keys(c.Settings)) {
		words = append(words, name+"="+ShellWord(c.Settings[name]))
	}
	words = append(words, cmp.Or(c.Command, "lostreply"))
	if len(flags) > 0 {
		words = append(append(words, name), flags...)
	}
	return strings.Join(append(words, ShellWord(r.File)), " ")
}

// testPattern returns the -run pattern that matches only this test. It has a part for each level of subtests.
func testPattern(name string) string {
	var levels []string
	for level := range strings.SplitSeq(name, "/") {
		levels = append(levels, "^"+regexp.QuoteMeta(level)+"$")
	}
	return strings.Join(levels, "/")
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9_./:@%+=,-]+$`)

// ShellWord quotes a text for a shell, unless it needs no quotes.
func ShellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// jsonVersion is the version of the format. It changes if programs that read the document would break.
const jsonVersion = "lostreply-report/6"

//go:embed report.schema.json
var jsonSchema []byte

// Schema returns the JSON Schema of the format json.
func Schema() []byte { return append([]byte(nil), jsonSchema...) }

// document is the whole report.
type document struct {
	Format   string        `json:"format"`
	Verdict  check.Verdict `json:"verdict"`
	Summary  check.Summary `json:"summary"`
	Duration int64         `json:"duration_ns"`
	Notes    []string      `json:"notes,omitempty"`
	Error    string        `json:"error,omitempty"`
	Results  []jsonResult  `json:"results"`
}

// jsonResult is a result with the command that runs it again.
type jsonResult struct {
	Result
	Again string `json:"again"`
}

type jsonReport struct {
	out      io.Writer
	options  Options
	document document
}

func newJSON(out io.Writer, options Options) Reporter {
	return &jsonReport{out: out, options: options, document: document{Format: jsonVersion, Results: []jsonResult{}}}
}

func (j *jsonReport) Result(r Result) {
	j.document.Summary = j.document.Summary.Plus(Count(r))
	j.document.Results = append(j.document.Results, jsonResult{r, j.options.Rerun.CommandFor(r)})
}

func (j *jsonReport) Close(end End) error {
	doc := &j.document
	doc.Summary.NotRun = end.NotRun
	doc.Verdict = end.verdict(doc.Summary)
	doc.Notes, doc.Error = end.Notes, end.Error
	doc.Duration = end.Took.Nanoseconds()
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(doc); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	if _, err := io.WriteString(j.out, plainJSON(text.String())); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	return nil
}

// plainJSON escapes what plain.Text would, but keeps the values. The JSON may be printed in a log.
func plainJSON(text string) string {
	var escaped strings.Builder
	for _, r := range strings.ReplaceAll(text, "##[", `#\u0023[`) {
		if plain.IsControl(r) {
			fmt.Fprintf(&escaped, `\u%04x`, r)
		} else {
			escaped.WriteRune(r)
		}
	}
	return escaped.String()
}
