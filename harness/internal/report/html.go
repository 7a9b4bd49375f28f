package report

import (
	_ "embed" // the template
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/report/picture"
	"lostreply/harness/internal/report/story"
)

//go:embed page.html
var htmlTemplate string

// htmlReport writes all results as one page that loads nothing. Scenarios that did not pass come first.
type htmlReport struct {
	out     io.Writer
	options Options
	summary check.Summary
	results []htmlResult
}

// htmlPage is the data of the template.
type htmlPage struct {
	Verdict, Summary, Took, Error string
	Notes                         []string
	Style                         template.CSS // of the pictures
	Results                       []htmlResult
}

type htmlResult struct {
	ID, Verdict, System, Scenario, Title string
	Variant, Skipped                     string
	Passed, Total                        int
	Took, Again                          string
	Gaps, Notes, Limits                  []string
	Table                                *faultTable
	Failures                             []*htmlFailure
	Unchecked                            []Entry
	Known, Others                        []htmlEntry
	Recording                            *Recording // nil if there are failures, which have their own
}

// htmlFailure is the entries that did not pass in one run.
type htmlFailure struct {
	ID           string
	Number       int // 0 if it is no new failure
	Entries      []htmlEntry
	Cause        *Cause // nil for a run without a fault
	Faults       string
	Story        []string
	Recording    *Recording
	Show, Accept string // commands
}

// htmlEntry is the template data for one check or note. If it did not pass, Lines is the diff of expected and actual
// values, and More contains further diagnostics.
type htmlEntry struct {
	Class, Word, Text string
	At, Hint, More    string
	Lines             []htmlLine
}

// htmlLine is a line of a difference. Change is its sign, "-" or "+", if it has one.
type htmlLine struct{ Change, Text string }

// newHTML writes one page with a picture of each scenario.
func newHTML(out io.Writer, options Options) Reporter {
	return &htmlReport{out: out, options: options}
}

func (h *htmlReport) Result(r Result) {
	h.summary = h.summary.Plus(Count(r))
	view := htmlResult{
		ID: fmt.Sprintf("result-%d", len(h.results)+1), Verdict: verdictWord(r), System: r.System,
		Scenario: r.Scenario, Title: r.Title, Variant: r.Variant, Skipped: r.Skipped,
		Passed: Count(r).Passed, Total: len(outcomes(r)),
		Took: seconds(r.Duration), Limits: r.Limits, Gaps: gapsOf(r), Again: h.options.Rerun.CommandFor(r),
	}
	if view.Failures = h.failuresOf(r, view.ID); len(view.Failures) == 0 {
		view.Recording = Record(r.Story(), r.History)
		view.Recording.Trace = "" // those of all passed scenarios would make the page too large
	}
	if r.HasSearched() {
		view.Table = tableOf(r, view.Failures)
	}
	for _, entry := range r.Entries {
		o := outcomeOf(entry)
		switch {
		case entry.Kind == Note, entry.Kind == Faults:
			view.Notes = append(view.Notes, entry.Text)
		case entry.Kind == Unchecked:
			view.Unchecked = append(view.Unchecked, entry)
		case entry.Kind == Held, entry.Kind == Sent:
			view.Others = append(view.Others, htmlEntry{Word: string(entry.Kind), Text: entry.Text})
		case entry.Line.Known != "":
			view.Known = append(view.Known, htmlEntry{Class: "known", Word: o.word(), Text: o.passed()[len(o.word())+1:]})
		case o.verdict == check.Pass:
			view.Others = append(view.Others, htmlEntry{Class: "pass", Word: entry.Line.Word(), Text: entry.Line.Statement()})
		}
	}
	h.results = append(h.results, view)
}

func (h *htmlReport) failuresOf(r Result, resultID string) (all []*htmlFailure) {
	for i, entries := range failures(r) {
		failure := h.newFailure(r, entries[0].Cause, fmt.Sprintf("%s-failure-%d", resultID, i+1))
		for _, entry := range entries {
			failure.Entries = append(failure.Entries, htmlEntryOf(r, outcomeOf(entry)))
			if entry.Failure > 0 {
				failure.Number, failure.Accept = entry.Failure, h.options.Rerun.acceptCommandFor(r, entry.Failure)
			}
		}
		all = append(all, failure)
	}
	return all
}

// newFailure returns a failure without entries. cause may be nil.
func (h *htmlReport) newFailure(r Result, cause *Cause, id string) *htmlFailure {
	failure := &htmlFailure{ID: id, Cause: cause}
	if cause != nil {
		failure.Faults, failure.Story, failure.Recording = cause.summary(), cause.Story, cause.Recording
		failure.Show = h.options.Rerun.showCommandFor(r, cause.ID)
	} else if !r.HasSearched() { // otherwise it is about the whole search, and has no run
		lines := r.Story()
		failure.Story, failure.Recording = story.Text(lines), Record(lines, r.History)
	}
	return failure
}

func htmlEntryOf(r Result, o outcome) htmlEntry {
	entry := o.entry
	item := htmlEntry{Class: o.verdict.String(), Word: o.word(), Text: o.describe(), At: entry.At, Hint: entry.Hint}
	entry.Hint = "" // details would repeat it
	diff, more := check.Explain(entry.Line), slices.Concat(factLines(entry), entry.Context)
	if entry.Kind != Check { // its context says what to do, so it must not be folded
		diff, more = entry.Context, nil
	} else if entry.Cause == nil {
		more = details(r, entry)[len(diff):]
	}
	item.More = strings.Join(slices.Concat(entry.Step, more), "\n")
	for _, line := range diff {
		view := htmlLine{Text: line}
		if len(line) > 1 && line[1] == ' ' {
			view.Change = line[:1]
		}
		item.Lines = append(item.Lines, view)
	}
	return item
}

func (h *htmlReport) Close(end End) error {
	h.summary.NotRun = end.NotRun
	page := htmlPage{
		Verdict: end.verdict(h.summary).String(), Summary: h.summary.String(), Took: seconds(end.Took),
		Error: end.Error, Notes: end.Notes, Style: template.CSS(picture.Style), Results: h.results,
	}
	slices.SortStableFunc(page.Results, func(a, b htmlResult) int { return rankOf(a.Verdict) - rankOf(b.Verdict) })
	if err := writePage(h.out, page); err != nil {
		return fmt.Errorf("write HTML: %w", err)
	}
	return nil
}

// writePage executes the template.
func writePage(out io.Writer, data any) error {
	tmpl, err := template.New("page").Funcs(template.FuncMap{"join": strings.Join}).Parse(htmlTemplate)
	var text strings.Builder
	if err == nil {
		err = tmpl.Execute(&text, data)
	}
	if err == nil {
		_, err = io.WriteString(out, maskCredentials(xmlText(text.String())))
	}
	return err
}

// rankOf returns the place of a result with this verdict on a page: the failed ones come first.
func rankOf(verdict string) int {
	return slices.Index([]string{
		check.Fail.String(), check.Inconclusive.String(), "skipped", "gone", "known", check.Pass.String(),
	}, verdict)
}
