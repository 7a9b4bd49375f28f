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
	"lostreply/harness/fault"
	"lostreply/harness/picture"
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
	Verdict, Summary, Took, Trouble string
	Notes                           []string
	Style                           template.CSS // of the pictures
	Results                         []htmlResult
}

type htmlResult struct {
	ID, Mark, System, Scenario, Title string
	File, Variant, Skipped            string
	Passed, Judged                    int
	Took, Again                       string
	Picture                           template.HTML
	Said                              string // see exchanges
	Unpassed, Others                  []htmlPoint
	Limits                            []string
	Printed                           []htmlPrinted
}

// htmlPoint is an entry of a result. If it did not pass, Open is true, Lines are the difference, and More is the rest
// of the explanation.
type htmlPoint struct {
	Class, Word, Text string
	Open              bool
	At, More          string
	Lines             []htmlLine
}

// htmlLine is a line of a difference. Change is its sign, "-" or "+", if it has one.
type htmlLine struct{ Change, Text string }

// htmlPrinted is what a worker printed last.
type htmlPrinted struct{ Worker, Text string }

func newHTML(out io.Writer, options Options) Reporter {
	return &htmlReport{out: out, options: options}
}

// Result adds one scenario.
func (h *htmlReport) Result(r Result) {
	h.summary = h.summary.Plus(Count(r))
	shown := htmlResult{
		ID: fmt.Sprintf("result-%d", len(h.results)+1), Mark: markOf(r), System: r.System,
		Scenario: r.Scenario, Title: r.Title, File: r.File, Variant: r.Variant, Skipped: r.Skipped,
		Passed: Count(r).Passed, Judged: len(points(r)),
		Took: seconds(r.Duration), Limits: r.Limits,
	}
	if drawn := r.Picture(); len(drawn.Lines) > 0 {
		drawn.Title, drawn.Failed, drawn.Passed = "", nil, 0 // the page shows them elsewhere
		shown.Picture, shown.Said = template.HTML(drawn.Inline()), exchanges(r)
	}
	for _, worker := range r.Workers {
		name := fmt.Sprintf("%s.%d, %s", worker.Name, worker.Incarnation, worker.Ending)
		shown.Printed = append(shown.Printed, htmlPrinted{name, strings.Join(worker.Lines, "\n")})
	}
	if r.Skipped == "" && r.Verdict != check.Pass {
		shown.Again = h.options.Again.Of(r)
	}
	for _, entry := range r.Entries {
		point := htmlPointOf(r, entry)
		if point.Open {
			shown.Unpassed = append(shown.Unpassed, point)
		} else {
			shown.Others = append(shown.Others, point)
		}
	}
	h.results = append(h.results, shown)
}

func htmlPointOf(r Result, entry Entry) htmlPoint {
	point := htmlPoint{Word: string(entry.Kind), Text: entry.Text}
	switch entry.Kind {
	case Check:
		point.Word, point.Text = entry.Line.Word(), entry.Line.Statement()
		point.Class, point.Open = entry.Line.Verdict.String(), entry.Line.Verdict != check.Pass
	case Trouble:
		point.Word, point.Class, point.Open = "INCONCLUSIVE", check.Inconclusive.String(), true
	}
	if !point.Open {
		return point
	}
	differing := check.Explain(entry.Line)
	point.At, point.Text = entry.At, pointOf(entry).inWords()
	point.More = strings.Join(append(entry.Step, details(r, entry)[len(differing):]...), "\n")
	for _, line := range differing {
		shown := htmlLine{Text: line}
		if len(line) > 1 && line[1] == ' ' {
			shown.Change = line[:1]
		}
		point.Lines = append(point.Lines, shown)
	}
	return point
}

// exchanges returns the requests and replies in full, by the sequence number of each event. They are compressed JSON in
// Base64, which the page unpacks when somebody clicks on a line of the picture.
func exchanges(r Result) string {
	texts, asked := map[int]string{}, map[string]fault.Event{}
	for _, e := range r.History {
		exchange := fmt.Sprint(e.Worker, e.Incarnation, e.Kind, e.Label)
		if e.Phase == fault.Request {
			asked[exchange], texts[e.Sequence] = e, e.Text
			continue
		}
		request := asked[exchange]
		texts[e.Sequence] = strings.TrimSpace(request.Text + "\n\n" + e.Text)
		texts[request.Sequence] = texts[e.Sequence]
	}
	plain, err := json.Marshal(texts)
	var packed bytes.Buffer
	if writer, failure := flate.NewWriter(&packed, flate.BestCompression); err == nil && failure == nil {
		_, err = writer.Write(plain)
		err = errors.Join(err, writer.Close())
	}
	if err != nil {
		panic(err) // encoding strings into a buffer can't fail
	}
	return base64.StdEncoding.EncodeToString(packed.Bytes())
}

// Close writes the page.
func (h *htmlReport) Close(end End) error {
	h.summary.NotRun = end.NotRun
	page := htmlPage{
		Verdict: end.verdict(h.summary).String(), Summary: h.summary.String(), Took: seconds(end.Took),
		Trouble: end.Trouble, Notes: end.Notes, Style: template.CSS(picture.Style), Results: h.results,
	}
	slices.SortStableFunc(page.Results, func(a, b htmlResult) int { return rankOf(a) - rankOf(b) })
	laid, err := template.New("page").Parse(htmlTemplate)
	if err != nil {
		return fmt.Errorf("read the template of the HTML report: %w", err)
	}
	var text strings.Builder
	err = laid.Execute(&text, page)
	if err == nil {
		_, err = io.WriteString(h.out, xmlText(text.String()))
	}
	if err != nil {
		return fmt.Errorf("write HTML: %w", err)
	}
	return nil
}

// rankOf is the place of a result on the page: the failed ones come first.
func rankOf(r htmlResult) int {
	return slices.Index([]string{
		check.Fail.String(), check.Inconclusive.String(), "skipped", check.Pass.String(),
	}, r.Mark)
}
