package property

import (
	"bytes"
	"compress/gzip"
	"strings"
	"testing"

	"lostreply/harness/history"
)

func TestOnlyAQueryThatNeedsAnUnrecordedValueHasNoVerdict(t *testing.T) {
	var packed bytes.Buffer
	writer := gzip.NewWriter(&packed)
	_, _ = writer.Write([]byte("Hello"))
	_ = writer.Close()
	var run Run
	for i, received := range []history.Received{
		{Body: "a part", IsTooLong: true},
		{Body: packed.String(), Encoding: "gzip", IsComplete: true},
	} {
		received.Status = 200
		run.History.Operations = append(run.History.Operations, &history.Operation{
			ID: i + 1, Kind: history.PeerCall, Status: 200, Received: &received,
			Command: history.Command{Verb: "GET", Object: []string{"/export", "/greeting"}[i]},
		})
	}
	for query, want := range map[Query]string{
		"select * from attempts where reply like '%error%'":                       "GET /export is too long",
		"select * from requests where reply is null;":                             "GET /export is too long",
		"select * from attempts where path = '/greeting' and reply <> 'Hello'":    "no rows",
		"select * from attempts where path = '/greeting' and reply like '%Hell%'": "rows",
		"select * from attempts where not complete":                               "rows",
		"select * from attempts where status <> '200' -- any":                     "no rows",
	} {
		table, err := run.Violations(t.Context(), query)
		switch {
		case err != nil:
			if !strings.Contains(err.Error(), want) || strings.HasSuffix(want, "rows") {
				t.Errorf("%s: got %v, want %s", query, err, want)
			}
		case len(table.Rows) == 0 && want != "no rows", len(table.Rows) > 0 && want != "rows":
			t.Errorf("%s: got %v, want %s", query, table.Rows, want)
		}
	}
}
