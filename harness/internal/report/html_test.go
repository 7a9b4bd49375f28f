package report_test

import (
	"fmt"
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
)

// The page must highlight differences and list failed scenarios first.
func TestHTMLShowsDifferences(t *testing.T) {
	bad := failed()
	bad.Entries[0].Line.Difference = []string{"- expected, + actual:", "- at 1: <a>", "+ at 1: b"}
	bad.Judge()
	good := passed()
	good.Judge()
	page := written(t, "html", report.End{}, good, bad)
	for _, want := range []string{
		"<del>- at 1: &lt;a&gt;</del>", "<ins>&#43; at 1: b</ins>", "<td class=\"fail\">fail</td>",
		`class="lostreply"`, "last lines of worker w1:",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page does not hold %s:\n%s", want, page)
		}
	}
	if strings.Index(page, "S2[mode=a,b]") > strings.Index(page, " S1<") {
		t.Error("what passed comes first")
	}
	if strings.Contains(page, "<del>- expected, + actual:") {
		t.Error("the heading of a difference is marked as one")
	}
	if !strings.Contains(written(t, "html", report.End{NotRun: 2}), check.Inconclusive.String()) {
		t.Error("a run of nothing is not inconclusive")
	}
}

// searched returns a search with a check that holds, and two failures of two checks each.
func searched() report.Result {
	r := passed()
	r.Search = &report.Search{
		Horizon: 1, IsQuick: true, Quick: 4, Total: 5, Omitted: []string{"a loop"},
		Faults:  []report.SearchedFault{{Kind: "killed", Outcome: report.FaultKnown}, {Kind: "pause", Outcome: report.FaultNotRun}},
		LeftOut: []report.SearchedFault{{Kind: "pause", Outcome: report.FaultLeftOut, Why: "by --quick"}},
	}
	for i, id := range []string{"first", "second"} {
		recording := report.Record([]story.Line{{WorkerID: w1, What: id}}, pushed())
		entry := failed().Entries[0]
		entry.Failure, entry.Cause = i+1, &report.Cause{ID: id, IDs: []string{id + "-alike"}, Recording: recording}
		r.Entries = append(r.Entries, entry, entry)
		r.Search.Faults = append(r.Search.Faults, report.SearchedFault{ID: id + "-alike", Kind: "killed", Outcome: report.FaultFailed})
	}
	r.Judge()
	return r
}

func TestHTMLOfASearch(t *testing.T) {
	r := searched()
	bare := passed()
	bare.Search = r.Search
	if err := validate(t, compiled(t), written(t, "json", report.End{}, bare)); err != nil {
		t.Error(err)
	}
	rest := written(t, "html", report.End{}, r)
	for _, want := range []string{
		"<h2", `id="result-1-failure-1"`, "FAIL", "FAIL", ">first</tspan>", "The whole run", "show --fault first", "FIXING.md",
		`id="result-1-failure-2"`, ">second</tspan>", "show --fault second",
		`"1 known"`, `href="#result-1-failure-1"`, `href="#result-1-failure-2"`, `"2 untested"`,
		"quick: 4 of 5 faults; 1 not run; 1 left out by --quick; omitted: a loop",
	} {
		_, after, isFound := strings.Cut(rest, want)
		if !isFound {
			t.Fatalf("the rest of the page lacks %s:\n%s", want, rest)
		}
		rest = after
	}
}

// The page compresses messages and wraps labels, so it can't mask them afterwards.
func TestRecordingHasNoCredentials(t *testing.T) {
	const secret = "qj7Kx93mWp2vTz8LrB"
	h := pushed()
	h.Operations[0].Request.Text = "POST /send\nX-Api-Key: " + secret + "\n\nsk_live_" + secret
	recording := report.Record([]story.Line{{What: "saves sk_live_" + secret, Events: []int{1}}}, h)
	if text := fmt.Sprintf("%#v", recording); strings.Contains(text, secret) || recording.Messages[1] == "" {
		t.Errorf("it has the secret, or lacks the message: %s", text)
	}
}
