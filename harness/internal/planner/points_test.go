package planner

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

func TestChangesOf(t *testing.T) {
	heartbeats := Heartbeats{Shapes: queries("update workers").Heartbeats()}
	for run, want := range map[string]string{
		"select orders; update orders":            "update orders",
		"update orders?":                          "",
		"update workers; update orders":           "update orders",
		"update orders…; commit":                  "update orders, commit",
		"update workers…; commit":                 "",
		"update workers…; insert ledger…; commit": "insert ledger, commit",
	} {
		var labels []string
		for _, each := range ChangesOf(queries(run), heartbeats) {
			labels = append(labels, each.Label())
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("%s: the changes are %q, want %q", run, got, want)
		}
	}
}

func TestEventOf(t *testing.T) {
	for _, row := range []struct {
		run, name string
		nth       int
	}{
		{"update orders", "update orders", 1},
		{"update orders; insert ledger; update orders", "update orders", 2},
		{"update orders?; update orders", "update orders", 1},
	} {
		h := queries(row.run)
		pl := Plan{History: h, Loaded: func() *scenario.System { return &scenario.System{} }}
		if name, nth, _ := pl.EventOf(h.Operations[len(h.Operations)-1]); name != row.name || nth != row.nth {
			t.Errorf("%s: the last is %s#%d, want %s#%d", row.run, name, nth, row.name, row.nth)
		}
	}
}

// queries returns a run with one session. A statement that ends in "…" leaves a transaction open, and one that ends in
// "?" finds no row.
func queries(statements string) (h history.History) {
	for i, each := range strings.Split(statements, "; ") {
		verb, object, _ := strings.Cut(strings.TrimRight(each, "…?"), " ")
		op := &history.Operation{
			ID:      i + 1,
			Kind:    history.Query,
			Command: history.Command{Verb: verb, Object: object},
			Access:  history.Changes,
		}
		op.Request.Sequence = 2*i + 1
		op.Reply = history.Message{
			Sequence:      2*i + 2,
			InTransaction: strings.HasSuffix(each, "…"),
			Idle:          strings.HasSuffix(each, "?"),
		}
		switch verb {
		case "select":
			op.Access = history.Reads
		case history.CommitName:
			op.Names = []string{history.CommitName}
		}
		h.Operations = append(h.Operations, op)
	}
	return h
}
