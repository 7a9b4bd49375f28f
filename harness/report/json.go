package report

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"

	"lostreply/harness/check"
)

// jsonVersion is the version of the format. It changes if programs that read the document would break.
const jsonVersion = "lostreply-report/3"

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
	Trouble  string        `json:"trouble,omitempty"`
	Results  []reported    `json:"results"`
}

// reported is a result with the command that runs it again.
type reported struct {
	Result
	Again string `json:"again"`
}

type jsonReport struct {
	out      io.Writer
	options  Options
	document document
}

func newJSON(out io.Writer, options Options) Reporter {
	return &jsonReport{out: out, options: options, document: document{
		Format: jsonVersion, Results: []reported{},
	}}
}

// Result adds one scenario.
func (j *jsonReport) Result(r Result) {
	j.document.Summary = j.document.Summary.Plus(Count(r))
	j.document.Results = append(j.document.Results, reported{r, j.options.Again.Of(r)})
}

// Close writes the document.
func (j *jsonReport) Close(end End) error {
	whole := &j.document
	whole.Summary.NotRun = end.NotRun
	whole.Verdict = end.verdict(whole.Summary)
	whole.Notes, whole.Trouble = end.Notes, end.Trouble
	whole.Duration = end.Took.Nanoseconds()
	encoder := json.NewEncoder(j.out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(whole); err != nil {
		return fmt.Errorf("write JSON: %w", err)
	}
	return nil
}
