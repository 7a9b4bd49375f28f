package plan

import (
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Change is an operation that may have modified data. Shape is the operation's text without values, and identifies the
// same change across runs. For a COMMIT, Shape covers the whole transaction.
type Change struct {
	*history.Operation
	Shape string
}

// ChangesOf returns the service calls and writes in h that may have modified data, in the order of their replies.
func ChangesOf(h history.History) (changes []Change) {
	open := map[uint32]string{} // the shapes in each session's transaction
	for _, e := range h.Replies() {
		earlier := open[e.Session]
		shape := e.Operation.Shape()
		if !e.InTransaction {
			delete(open, e.Session)
		}
		switch {
		case !e.HasChanged():
			continue
		case e.Has(history.CommitName):
			changes = append(changes, Change{e.Operation, earlier + shape})
		default:
			changes = append(changes, Change{e.Operation, shape})
			earlier = earlier + shape
		}
		if e.InTransaction {
			open[e.Session] = earlier
		}
	}
	return changes
}

// schemaVerbs begin the statements that define tables and their like. transactionVerbs change nothing by themselves.
var (
	schemaVerbs      = []string{"create", "alter", "drop", "comment", "grant"}
	transactionVerbs = []string{"begin", "commit", "savepoint", "release", "set"}
)

// schemaChangesOf returns the IDs of the requests that change only the schema, and of the commits of only such requests.
func schemaChangesOf(h history.History) map[int]bool {
	found := map[int]bool{}
	open := map[uint32][]string{} // the verbs of the changes in each session's transaction
	for _, e := range h.Replies() {
		verbs := verbsOfChange(e.Operation)
		open[e.Session] = append(open[e.Session], verbs...)
		if !e.InTransaction {
			verbs = open[e.Session]
			delete(open, e.Session)
		}
		changesData := slices.ContainsFunc(verbs, func(verb string) bool { return !slices.Contains(schemaVerbs, verb) })
		found[e.ID] = len(verbs) > 0 && !changesData
	}
	return found
}

// verbsOfChange returns the first word of each statement with which op may have changed a database.
func verbsOfChange(op *history.Operation) (verbs []string) {
	if !op.Transactional || !op.HasChanged() {
		return nil
	}
	for _, command := range op.Commands() {
		verb, _, _ := strings.Cut(command.Verb, " ")
		if !slices.Contains(transactionVerbs, verb) {
			verbs = append(verbs, verb)
		}
	}
	return verbs
}
