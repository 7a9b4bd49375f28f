package report

import (
	"bytes"
	"compress/flate"
	_ "embed" // the template
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/report/picture"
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
	File, Variant, Skipped               string
	Passed, Total                        int
	Took, Again                          string
	Picture                              template.HTML
	Messages                             string // see packMessages
	NotPassed, Others                    []htmlEntry
	Limits                               []string
	Printed                              []htmlOutput
}

// htmlEntry is the template data for one check or note. If it did not pass, Open is true, Lines is the diff of expected
// and actual values, and More contains further diagnostics.
type htmlEntry struct {
	Class, Word, Text string
	Open              bool
	At, More          string
	Lines             []htmlLine
}

// htmlLine is a line of a difference. Change is its sign, "-" or "+", if it has one.
type htmlLine struct{ Change, Text string }

// htmlOutput is what a worker printed last.
type htmlOutput struct{ Worker, Text string }

// newHTML writes one page with a picture of each scenario.
func newHTML(out io.Writer, options Options) Reporter {
	return &htmlReport{out: out, options: options}
}

func (h *htmlReport) Result(r Result) {
	h.summary = h.summary.Plus(Count(r))
	view := htmlResult{
		ID: fmt.Sprintf("result-%d", len(h.results)+1), Verdict: verdictWord(r), System: r.System,
		Scenario: r.Scenario, Title: r.Title, File: r.File, Variant: r.Variant, Skipped: r.Skipped,
		Passed: Count(r).Passed, Total: len(outcomes(r)),
		Took: seconds(r.Duration), Limits: r.Limits,
	}
	if diagram := r.Picture(); len(diagram.Lines) > 0 {
		diagram.Title, diagram.Failed, diagram.Passed = "", nil, 0 // the page shows them elsewhere
		view.Picture, view.Messages = template.HTML(diagram.Inline()), packMessages(r)
	}
	for _, worker := range r.History.Workers {
		name := fmt.Sprintf("%s, %s", worker.WorkerID, worker.Ending)
		view.Printed = append(view.Printed, htmlOutput{name, strings.Join(worker.Printed(), "\n")})
	}
	if r.Skipped == "" && r.Verdict != check.Pass {
		view.Again = h.options.Rerun.CommandFor(r)
	}
	for _, entry := range r.Entries {
		item := htmlEntryOf(r, entry)
		if item.Open {
			view.NotPassed = append(view.NotPassed, item)
		} else {
			view.Others = append(view.Others, item)
		}
	}
	h.results = append(h.results, view)
}

func htmlEntryOf(r Result, entry Entry) htmlEntry {
	item := htmlEntry{Word: string(entry.Kind), Text: entry.Text}
	switch entry.Kind {
	case Check:
		item.Word, item.Text = entry.Line.Word(), entry.Line.Statement()
		item.Class, item.Open = entry.Line.Verdict.String(), entry.Line.Verdict != check.Pass
		if entry.Line.Known != "" {
			item.Text = strings.TrimPrefix(outcomeOf(entry).passed(), item.Word+" ")
		}
	case Inconclusive:
		item.Word, item.Class, item.Open = "INCONCLUSIVE", check.Inconclusive.String(), true
	}
	if !item.Open {
		return item
	}
	diff := check.Explain(entry.Line)
	item.At, item.Text = entry.At, outcomeOf(entry).describe()
	item.More = strings.Join(append(entry.Step, details(r, entry)[len(diff):]...), "\n")
	for _, line := range diff {
		view := htmlLine{Text: line}
		if len(line) > 1 && line[1] == ' ' {
			view.Change = line[:1]
		}
		item.Lines = append(item.Lines, view)
	}
	return item
}

// packMessages returns the requests and replies in full, by the sequence number of each event. They are compressed JSON
// in Base64, which the page unpacks when the user clicks on a line of the picture.
func packMessages(r Result) string {
	texts := map[int]string{}
	for _, e := range r.History.Events() {
		texts[e.Sequence] = strings.TrimSpace(e.Request.Text + "\n\n" + e.Reply.Text)
	}
	plain, err := json.Marshal(texts)
	var packed bytes.Buffer
	if writer, writerErr := flate.NewWriter(&packed, flate.BestCompression); err == nil && writerErr == nil {
		_, err = writer.Write(plain)
		err = errors.Join(err, writer.Close())
	}
	if err != nil {
		panic(err) // encoding strings into a buffer can't fail
	}
	return base64.StdEncoding.EncodeToString(packed.Bytes())
}

func (h *htmlReport) Close(end End) error {
	h.summary.NotRun = end.NotRun
	page := htmlPage{
		Verdict: end.verdict(h.summary).String(), Summary: h.summary.String(), Took: seconds(end.Took),
		Error: end.Error, Notes: end.Notes, Style: template.CSS(picture.Style), Results: h.results,
	}
	slices.SortStableFunc(page.Results, func(a, b htmlResult) int { return rankOf(a) - rankOf(b) })
	if err := writePage(h.out, page); err != nil {
		return fmt.Errorf("write HTML: %w", err)
	}
	return nil
}

// writePage executes the template.
func writePage(out io.Writer, data any) error {
	tmpl, err := template.New("page").Parse(htmlTemplate)
	var text strings.Builder
	if err == nil {
		err = tmpl.Execute(&text, data)
	}
	if err == nil {
		_, err = io.WriteString(out, maskCredentials(xmlText(text.String())))
	}
	return err
}

// rankOf returns the place of a result on the page: the failed ones come first.
func rankOf(r htmlResult) int {
	return slices.Index([]string{
		check.Fail.String(), check.Inconclusive.String(), "skipped", "gone", "known", check.Pass.String(),
	}, r.Verdict)
}
