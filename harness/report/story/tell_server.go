package story

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/fault"
)

// Writes gives the table that a statement changes, by the statement's label: "insert orders", or "with-insert orders"
// if the INSERT is in a WITH clause.
func Writes(label string) (table string, writes bool) {
	verb, table, _ := strings.Cut(label, " ")
	table = strings.TrimPrefix(table, "public.") // ORMs always add it
	return table, slices.Contains([]string{"insert", "update", "delete", "merge"}, strings.TrimPrefix(verb, "with-"))
}

// changes are what a worker writes to PostgreSQL.
type changes struct {
	tables []string
	events []int // the sequence numbers of the statements
}

// with returns c plus what the statement of e changes. An event has the name fault.CommitName if it commits a
// transaction that wrote something. If no table is known by then, an SQL function did the writing. The story then says
// "saves its work".
func (c changes) with(e fault.Event) changes {
	table, writes := Writes(e.Label)
	switch {
	case e.Idle: // it matched no row
		return c
	case writes:
		return c.concat(changes{[]string{table}, []int{e.Sequence}})
	case e.Has(fault.CommitName) && len(c.tables) == 0:
		return changes{tables: []string{"its work"}}
	}
	return c
}

func (c changes) concat(more changes) changes {
	return changes{slices.Concat(c.tables, more.tables), slices.Concat(c.events, more.events)}
}

// String lists the tables: "jobs and orders".
func (c changes) String() string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(c.tables))), " and ")
}

// addSaved collects what a transaction changes, and adds a line when the transaction is committed. Several transactions
// of one worker in a row share a line.
func (t *teller) addSaved(e fault.Event) {
	id := e.WorkerID()
	t.refused[id] = t.refused[id] || e.ErrorCode != ""
	switch {
	case e.AwaitsSync: // not committed yet: the worker's next Sync message does that, in an event of its own
		return
	case e.ErrorCode != "" && e.InTransaction: // it failed, but ROLLBACK TO SAVEPOINT can still rescue what came before
		return
	case e.ErrorCode != "", !e.InTransaction && strings.HasSuffix(e.Label, "rollback"): // all is rolled back
		delete(t.unsaved, id)
		return
	}
	written := t.unsaved[id].with(e)
	if e.InTransaction {
		t.unsaved[id] = written
		return
	}
	delete(t.unsaved, id)
	if len(written.tables) == 0 {
		return
	}
	// For a write outside a transaction, `with` has added this event already. Compact removes the repetition.
	written.events = slices.Compact(append(written.events, e.Sequence))
	if last := len(t.lines) - 1; last >= 0 && t.lines[last].saved() && t.lines[last].WorkerID() == id {
		t.lines, written = t.lines[:last], t.saved.concat(written)
	}
	t.saved = written
	line := lineAbout(id, Database, "saves "+written.String(), written.events...)
	line.Done = "saved"
	t.add(line)
}

// canLoseChanges reports whether a fault at this event can lose changes in PostgreSQL. The event is a write, a COMMIT,
// or another statement of a transaction that has already written.
func (t *teller) canLoseChanges(e fault.Event) bool {
	isSQL := e.Kind == fault.Query && e.Server == ""
	return isSQL && len(t.unsaved[e.WorkerID()].with(e).tables) > 0
}

// RequestText says what a worker asks of a server. That is e.Story, such as "adds a job to Redis". If e.Story is empty,
// it is a text such as "sends BEGIN to PostgreSQL".
func RequestText(e fault.Event) string {
	return cmp.Or(e.Story, "sends "+e.Label+" to "+cmp.Or(e.Server, Database))
}

// changesServer reports whether an event may change something in a server other than PostgreSQL.
func changesServer(e fault.Event) bool { return e.Server != "" && e.Access != fault.Reads }

// addChange adds the line of a request that changed something in a server other than PostgreSQL. Workers may repeat a
// request on purpose, so it is "done again" only after a lost reply. Otherwise, repeats in a row share a line.
func (t *teller) addChange(e fault.Event) {
	if !changesServer(e) || e.ErrorCode != "" {
		return
	}
	line := lineAbout(e.WorkerID(), e.Server, RequestText(e), e.Sequence)
	line.Done = "done"
	last := len(t.lines) - 1
	switch {
	case t.lostReplies[line.What]:
		line.Done, line.Again = "done again", true
	case last >= 0 && t.lines[last].WorkerID() == line.WorkerID() && t.lines[last].What == line.What:
		t.lines[last].Events = append(t.lines[last].Events, line.Events...)
		return
	}
	t.add(line)
}
