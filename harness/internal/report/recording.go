package report

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/report/picture"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/report/trace"
)

// Recording is what the HTML page shows of one run. A search saves it as JSON, for `join` and --continue.
type Recording struct {
	// Lines and Starts are those of picture.Picture.
	Lines  []story.Line
	Starts []history.WorkerID
	// Messages has the requests and replies of the lines in full, by the sequence number of each event.
	Messages map[int]string
	// Trace is the whole run, as `show` prints it.
	Trace string
}

// maxTraceLines keeps the page and the saved search small if a program is very busy.
const maxTraceLines = 5000

// Record returns the recording of a run, given its story and its history without secrets. It masks credentials, which
// can't be recognised once the page has wrapped or compressed them.
func Record(lines []story.Line, h history.History) *Recording {
	r, isShown := &Recording{Messages: map[int]string{}}, map[int]bool{}
	for _, line := range lines {
		line.What = maskCredentials(line.What)
		r.Lines = append(r.Lines, line)
		for _, sequence := range line.Events {
			isShown[sequence] = true
		}
	}
	for _, e := range h.Events() {
		if isShown[e.Sequence] {
			r.Messages[e.Sequence] = maskCredentials(strings.TrimSpace(e.Request.Text + "\n\n" + e.Reply.Text))
		}
	}
	for _, worker := range h.Workers {
		r.Starts = append(r.Starts, worker.WorkerID)
	}
	all := trace.Lines(h)
	if excess := len(all) - maxTraceLines; excess > 0 {
		all = slices.Replace(all, maxTraceLines/2, maxTraceLines/2+excess, fmt.Sprintf("… `show` prints %d more lines", excess))
	}
	r.Trace = maskCredentials(strings.Join(all, "\n"))
	return r
}

// Diagram draws the lines for a page that includes picture.Style.
func (r *Recording) Diagram() template.HTML {
	return template.HTML(picture.Picture{Lines: r.Lines, Starts: r.Starts}.Inline())
}

// PackedMessages returns the messages as compressed JSON in Base64, which the page unpacks when the user clicks on a line
// of the diagram.
func (r *Recording) PackedMessages() (string, error) {
	var packed bytes.Buffer
	writer, err := flate.NewWriter(&packed, flate.BestCompression)
	if err == nil {
		err = errors.Join(json.NewEncoder(writer).Encode(r.Messages), writer.Close())
	}
	return base64.StdEncoding.EncodeToString(packed.Bytes()), err
}
