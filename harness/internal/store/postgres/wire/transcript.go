package wire

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf8"

	"lostreply/harness/history"

	"github.com/jackc/pgx/v5/pgproto3"
)

// transcript contains the messages of one round trip, as raw bytes. They are formatted only on demand.
type transcript struct {
	executed          []*prepared // one for each Execute, or one for a Query
	requests, replies []byte      // their beginnings
	outcome           []byte      // command tags and SQLSTATEs
}

// requestText and replyText format the request and the response of a transcript for reports.
type (
	requestText transcript
	replyText   transcript
)

const (
	maxTranscriptBytes = 32 << 10 // of each side
	rowsShown          = 10       // of each statement
	valueShown         = 300      // bytes of each value
)

// firstMessages copies as many whole messages as fit into maxTranscriptBytes.
func firstMessages(messages []byte) []byte {
	size := 0
	for next := range frames(messages) {
		if size+next.size() > maxTranscriptBytes {
			break
		}
		size += next.size()
	}
	return bytes.Clone(messages[:size])
}

// shorten cuts a statement's text to the size that the history shows.
func shorten(text string) string { return history.Truncate(text, history.MaxShownBytes) }

// String is the round trip's SQL, with the parameters. A statement that is executed several times in a row is written
// once.
func (r *requestText) String() string {
	var text strings.Builder
	binds := (*transcript)(r).binds()
	for i, statement := range r.executed {
		if i == 0 || statement != r.executed[i-1] {
			fmt.Fprintln(&text, strings.TrimSpace(statement.text))
		}
		for n, param := range valuesOf(binds[i].Parameters, binds[i].ParameterFormatCodes, statement.oids) {
			fmt.Fprintf(&text, "$%d = %s\n", n+1, param.display())
		}
	}
	return history.Truncate(strings.TrimSpace(text.String()), history.MaxShownBytes)
}

// binds returns the Bind message for each statement in t.executed, or a zero Bind where none was recorded.
func (t *transcript) binds() []pgproto3.Bind {
	binds, portals, index := make([]pgproto3.Bind, len(t.executed)), map[string]pgproto3.Bind{}, 0
	for f := range frames(t.requests) {
		var bind pgproto3.Bind
		var execute pgproto3.Execute
		switch {
		case f.kind == msgBind && bind.Decode(f.body) == nil:
			portals[bind.DestinationPortal] = bind
		case f.kind == msgExecute && execute.Decode(f.body) == nil && index < len(binds):
			binds[index] = portals[execute.Portal]
			index++
		}
	}
	return binds
}

// String is the rows and errors that came back, and how each statement ended.
func (r *replyText) String() string {
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	binds, index, rows := (*transcript)(r).binds(), 0, 0
	executed := append(r.executed, &prepared{}) // of a Query with several statements, only the first one is known
	binds = append(binds, pgproto3.Bind{})
	for f := range frames(r.replies) {
		statement := executed[min(index, len(r.executed))]
		switch f.kind {
		case msgRowDescription:
			statement.columns = columnsOf(f) // in later round trips, the driver may not ask for them
		case msgDataRow:
			if rows == 0 {
				fmt.Fprintln(table, strings.Join(namesOf(statement.columns), "\t"))
			}
			if rows++; rows <= rowsShown {
				formats := binds[min(index, len(r.executed))].ResultFormatCodes
				fmt.Fprintln(table, strings.Join(cells(f, statement.columns, formats), "\t"))
			} else if rows == rowsShown+1 {
				fmt.Fprintln(table, "…")
			}
		case msgError:
			var response pgproto3.ErrorResponse
			_ = response.Decode(f.body)
			fmt.Fprintln(table, response.Message)
		}
		if endsStatement(f.kind) {
			index, rows = index+1, 0
		}
	}
	_ = table.Flush()
	return history.Truncate(text.String(), history.MaxShownBytes) + string(r.outcome)
}

// Table implements history.Tabular.
func (r *replyText) Table() (table *history.Table) {
	var columns []pgproto3.FieldDescription
	index := 0
	for f := range frames(r.replies) {
		switch {
		case f.kind == msgRowDescription:
			columns = columnsOf(f)
		case f.kind == msgDataRow:
			var formats []int16
			if index < len(r.executed) {
				formats = (*transcript)(r).binds()[index].ResultFormatCodes
				if columns == nil { // an earlier round trip has described the statement: see String
					columns = r.executed[index].columns
				}
			}
			if table == nil {
				table = &history.Table{Columns: namesOf(columns)}
			}
			if table.Rows = append(table.Rows, cells(f, columns, formats)); len(table.Rows) == history.TableRows {
				return table
			}
		case endsStatement(f.kind) && table != nil:
			return table
		case endsStatement(f.kind):
			index, columns = index+1, nil
		}
	}
	return table
}

// columnsOf reads a RowDescription.
func columnsOf(f frame) []pgproto3.FieldDescription {
	var description pgproto3.RowDescription
	_ = description.Decode(bytes.Clone(f.body))
	return description.Fields
}

func namesOf(columns []pgproto3.FieldDescription) []string {
	var names []string
	for _, column := range columns {
		names = append(names, string(column.Name))
	}
	return names
}

// cells returns the values of a row.
func cells(f frame, columns []pgproto3.FieldDescription, formats []int16) []string {
	var row pgproto3.DataRow
	_ = row.Decode(f.body)
	var oids []uint32
	for _, column := range columns {
		oids = append(oids, column.DataTypeOID)
	}
	var cells []string
	for _, value := range valuesOf(row.Values, formats, oids) {
		cell := value.display()
		if strings.ContainsAny(cell, "\t\r\n") {
			quoted := strconv.Quote(cell)
			cell = quoted[1 : len(quoted)-1]
		}
		cells = append(cells, cell)
	}
	return cells
}

// display formats the value as SQL writes it or, if it can't be read, in hexadecimal digits.
func (v value) display() string {
	text, known := v.text()
	switch {
	case v.bytes == nil:
		return "null"
	case !known:
		text = string(v.bytes)
	}
	unreadable := func(r rune) bool { return r < ' ' && !unicode.IsSpace(r) }
	if !utf8.ValidString(text) || strings.ContainsFunc(text, unreadable) {
		text = `\x` + hex.EncodeToString(v.bytes)
	}
	return history.Truncate(text, valueShown)
}
