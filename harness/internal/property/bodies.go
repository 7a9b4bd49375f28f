package property

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"lostreply/harness/history"
)

// This file has the cells with the bodies of HTTP messages, and keeps a query from relying on one that is not recorded.

// unrecorded is a cell whose value is unknown, or known only in part. A query that depends on it has no verdict.
type unrecorded struct {
	part any // what a listing of violations shows
	why  string
}

func statusOf(op *history.Operation) any {
	if op.Received != nil {
		return op.Received.Status
	}
	return orNull(op.Status)
}

// replyOf returns the cell with what the sender of a request has received of the response's body.
func replyOf(op *history.Operation) any {
	received := op.Received
	if received == nil {
		return nil
	}
	lacks := func(why string) unrecorded { return unrecorded{why: "the response to " + op.Label() + " " + why} }
	switch {
	case received.Body == "":
		return nil
	case received.IsTooLong:
		return lacks("is too long to be recorded: the limit is 1 MiB")
	case received.Encoding == "" || received.Encoding == "identity":
		return received.Body
	case received.Encoding != "gzip":
		return lacks("is compressed with " + received.Encoding + ": let the client accept only gzip")
	}
	unpacked, err := gzip.NewReader(strings.NewReader(received.Body))
	if err != nil { // not even its header has arrived
		return nil
	}
	body, _ := io.ReadAll(unpacked) // a client also gets what precedes a cut
	return orNull(string(body))
}

// requestBodyOf returns the cell with the body of a request.
func requestBodyOf(op *history.Operation) any {
	if op.Sent != nil {
		return orNull(op.Sent.Body)
	}
	whole, _ := op.Request.Content()
	_, body, _ := strings.Cut(whole, "\n\n")
	if len(whole) > history.MaxShownBytes {
		const why = "the body of %s is too long to be recorded: the limit is %d KiB"
		return unrecorded{body, fmt.Sprintf(why, op.Label(), history.MaxShownBytes>>10)}
	}
	return orNull(body)
}

// validateRecorded returns an error if the rows of a query depend on a cell that is unrecorded. It ignores one that is only a
// column of the result, as in `select *`.
func (r Run) validateRecorded(ctx context.Context, q Query) error {
	hasUnrecorded := func(t table) bool {
		return q.Mentions(t.name) && slices.ContainsFunc(slices.Concat(t.rows(r)...), isUnrecorded)
	}
	if !slices.ContainsFunc([]table{calls, requests, attempts}, hasUnrecorded) {
		return nil
	}
	r.trapsUnrecorded = true
	statement := strings.TrimRight(q.statement(), "; \n")
	_, err := r.rowsOf(ctx, Query("select count(*) from ("+statement+"\n)"))
	return err
}

func isUnrecorded(cell any) bool {
	_, is := cell.(unrecorded)
	return is
}

// loadWithTraps is like load, but creates a view in which reading an unrecorded cell is an error. SQLite evaluates only the
// cells of a view that a query needs.
func loadWithTraps(db *sqlite3.Conn, t table, rows [][]any) error {
	trap := func(ctx sqlite3.Context, why ...sqlite3.Value) {
		ctx.ResultError(errors.New("the check reads a value that lostreply lacks: " + why[0].Text()))
	}
	if err := db.CreateFunction("unrecorded", 1, sqlite3.DETERMINISTIC|sqlite3.INNOCUOUS, trap); err != nil {
		return err
	}
	for _, row := range rows {
		for i, cell := range row {
			if lacking, is := cell.(unrecorded); is {
				row[i] = []byte(lacking.why) // no other cell is a blob
			}
		}
	}
	var columns []string
	for _, each := range t.columns {
		columns = append(columns, fmt.Sprintf("cast(iif(typeof(%[1]s) = 'blob', unrecorded(%[1]s), %[1]s) as %s)%s as %[1]s",
			sqlite3.QuoteIdentifier(each.name), each.affinity, t.collationOf(each)))
	}
	view := sqlite3.QuoteIdentifier(t.name)
	t.name += " with traps"
	if err := load(db, t, rows); err != nil {
		return err
	}
	source := sqlite3.QuoteIdentifier(t.name)
	return db.Exec(fmt.Sprintf("create view %s as select %s from %s", view, strings.Join(columns, ", "), source))
}
