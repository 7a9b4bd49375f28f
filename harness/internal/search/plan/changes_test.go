package plan

import (
	"strings"
	"testing"

	"lostreply/harness/history"
)

func TestChangesOf(t *testing.T) {
	for run, want := range map[string]string{
		"select orders; update orders": "update orders",
		"update orders?":               "",
		"update orders…; commit":       "update orders, commit",
	} {
		var labels []string
		for _, each := range ChangesOf(queries(run)) {
			labels = append(labels, each.Label())
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("%s: the changes are %q, want %q", run, got, want)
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
