package report

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"

	"lostreply/harness/check"
)

// jsonVersion is the version of the format. It changes if programs that read the document would break.
const jsonVersion = "lostreply-report/5"

//go:embed report.schema.json
var jsonSchema []byte

// Schema is the JSON Schema of the format json.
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
	encoder := json.NewEncoder(j.out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(doc); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	return nil
}
