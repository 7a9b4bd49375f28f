package picture_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/history"
	"lostreply/harness/internal/report/picture"
	"lostreply/harness/internal/report/story"
)

const database = "PostgreSQL"

var a = history.WorkerID{Worker: "a", Incarnation: 1}

// overtaken is a run in which the worker that started first acts last.
func overtaken() picture.Picture {
	line := func(worker, to, what, step string) story.Line {
		return story.Line{
			WorkerID: history.WorkerID{Worker: worker, Incarnation: 1},
			To:       to,
			Database: to == database,
			What:     what,
			Step:     step,
		}
	}
	return picture.Picture{
		Starts: []history.WorkerID{{Worker: "first", Incarnation: 1}, {Worker: "second", Incarnation: 1}},
		Lines: []story.Line{
			line("second", "payments.internal.example", "charges", ""), line("second", "", "stands still", "stop"),
			line("second", "payments.internal.example", "asks again", ""), line("first", database, "saves orders", ""),
			line("second", "", "loses its connection", "sever"), line("second", "", "goes on", "continue"),
			line("second", database, "saves orders", ""),
		},
	}
}

func TestWorkersAreInTheOrderOfTheirStarts(t *testing.T) {
	var lanes []string
	for _, match := range regexp.MustCompile(`>(PostgreSQL|first|second|payments.internal.example)</tspan>`).FindAllStringSubmatch(overtaken().SVG(), -1) {
		lanes = append(lanes, match[1])
	}
	want := []string{"PostgreSQL", "first", "second", "payments.internal.example"}
	if difference := cmp.Diff(want, lanes); difference != "" {
		t.Errorf("lanes: -want +got:\n%s", difference)
	}
}

// A worker that is stopped can still have events, as its request was on its way, and other faults.
func TestStoppedUntilItGoesOn(t *testing.T) {
	drawn, fromRow2To6 := overtaken().SVG(), regexp.MustCompile(`<rect class="stopped" [^>]* height="160"`)
	if !fromRow2To6.MatchString(drawn) {
		t.Errorf("the picture lacks %s:\n%s", fromRow2To6, drawn)
	}
}

// A screen reader doesn't see from which lane to which an arrow goes.
func TestArrowIsToldWithItsEnds(t *testing.T) {
	drawn := overtaken().SVG()
	for _, want := range []string{
		`aria-label="second charges at payments.internal.example"`, ">payments.internal.example</tspan>",
	} {
		if !strings.Contains(drawn, want) {
			t.Errorf("the picture lacks %s:\n%s", want, drawn)
		}
	}
}

// A text is wrapped only if it is wider than its place, by the same estimate that has chosen the place. Here it just fits.
func TestTextThatFitsIsWhole(t *testing.T) {
	var lines []story.Line
	for i, saves := range []string{"saves contract and outbox", "saves delivery", "saves delivery and inbox and ledger"} {
		worker := []string{"accept", "publish", "consume"}[i]
		lines = append(
			lines,
			story.Line{
				WorkerID: history.WorkerID{Worker: worker, Incarnation: 1},
				What:     "held here while others run",
				Fault:    true,
			},
			story.Line{
				WorkerID: history.WorkerID{Worker: worker, Incarnation: 1},
				To:       database,
				Database: true,
				What:     saves,
				Done:     "saved",
			},
		)
	}
	if drawn := (picture.Picture{Lines: lines}).SVG(); strings.Count(drawn, "while others run</tspan>") != len(lines)/2 {
		t.Errorf("a text is wrapped, although it fits:\n%s", drawn)
	}
}

// Two runs of the same code have other random keys.
func TestARandomKeyIsNoChange(t *testing.T) {
	charge := story.Line{WorkerID: a, To: "Stripe", What: "charges", Key: "…2fde", Done: "charged"}
	for key, isNew := range map[string]bool{"…62e6": false, "order-1": true} {
		again := charge
		again.Key = key
		drawn := picture.Picture{Lines: []story.Line{again}, ComparedWith: []story.Line{charge}}.SVG()
		if strings.Contains(drawn, `class="row new"`) != isNew {
			t.Errorf("the key %s counts as a change: %t", key, !isNew)
		}
	}
}

func TestAChangedLineIsNotFolded(t *testing.T) {
	quiet := slices.Repeat([]story.Line{{To: database, Database: true, What: "saves orders", WorkerID: a}}, 40)
	charge := []story.Line{{WorkerID: a, To: "Stripe", What: "charges"}}
	drawn := picture.Picture{
		Lines:        slices.Concat(quiet, charge, quiet),
		ComparedWith: slices.Concat(quiet, quiet),
	}.SVG()
	coloured := regexp.MustCompile(`class="row new".*`).FindAllString(drawn, -1)
	if len(coloured) != 1 || !strings.Contains(coloured[0], "charges at Stripe") {
		t.Errorf("only the charge is new, but these rows are coloured: %q", coloured)
	}
}

func TestAClientsRequestIsAnArrowToItsServer(t *testing.T) {
	drawn := picture.Picture{Lines: []story.Line{
		{WorkerID: a, Receiver: history.WorkerID{Worker: "web", Incarnation: 1}, What: "sends POST /orders"},
	}}.SVG()
	if want := ">web</tspan>"; !strings.Contains(drawn, want) {
		t.Errorf("the picture lacks %s:\n%s", want, drawn)
	}
}

// The end of a label often has the value that matters.
func TestLongLabelIsWrapped(t *testing.T) {
	long := "saves " + strings.Repeat("x", 300) + " state: PROCESSING"
	for name, line := range map[string]story.Line{
		"arrow":         {WorkerID: a, To: database, What: long, Done: "saved"},
		"worker's note": {WorkerID: a, What: long},
		"general note":  {What: long},
	} {
		drawn := picture.Picture{Lines: []story.Line{line}}.SVG()
		hasLongLine := regexp.MustCompile(`[^>]{140}</tspan>`).MatchString(drawn)
		if hasLongLine || !strings.Contains(drawn, "PROCESSING</tspan>") {
			t.Errorf("the %s is cut, or too wide:\n%s", name, drawn)
		}
	}
}
