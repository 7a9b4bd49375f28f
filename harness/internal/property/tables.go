package property

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
)

// table is a table that a query can read.
type table struct {
	name, doc string
	columns   []column
	// rows returns a value for each column of each row: see load.
	rows func(Run) [][]any
}

// column is a column of a table. Its affinity lets SQLite compare the text '7' with the number 7: see
// https://sqlite.org/datatype3.html, section 4.2. Without one they would differ, and a join would silently find nothing.
type column struct{ name, affinity, doc string }

const text, number = "TEXT", "NUMERIC"

// tables are the tables of every run.
var tables = []table{calls, requests, attempts, changes, fault}

var calls = table{"calls", "A row for each call that a fake received, but none for one that a fault has rejected or " +
	"cut off before that.", []column{
	{"call", text, "such as `stripe.pay`"},
	{"worker", text, ""},
	{"time", text, "a timestamp in UTC, as in a fact"},
	{"method", text, ""},
	{"path", text, ""},
	{"key", text, "the idempotency key"},
	{"ref", text, "what the call is about, such as the recipient of an email"},
	{"id", text, "of the object that the call created"},
	{"accepted", number, "true if the service has processed it"},
	{"effect", number, "accepted, and not deduplicated by its key"},
	{"declined", number, ""},
	{"status", number, ""},
	{"amount", number, "in minor units, if the service is known to move money"},
	{"fields", text, "the parameters, as JSON; `items` has a JSON list, or the lines of NDJSON"},
	{"request_body", text, ""},
	{"reply", text, "the body of the response, even if it did not arrive"},
	{"complete", number, "true if all of that was sent before the program closed its connection"},
	{"input_tokens", number, "what a model's call costs, even if it is not complete"},
	{"output_tokens", number, ""},
}, func(r Run) (rows [][]any) {
	for _, op := range r.History.Operations {
		c := op.Call
		if c == nil {
			continue
		}
		input, output := tokensOf(op)
		rows = append(rows, []any{
			op.To + "." + c.Name, r.ownName(op.Worker), r.timeAt(max(op.Request.Time, op.Reply.Time)), op.Verb, op.Object,
			c.Key, c.Ref, c.ID, c.Accepted, c.Accepted && !c.Replayed, c.Declined,
			orNull(c.Status), orNull(c.Money().Amount), scalar(c.Fields), orNull(c.Body), orNull(c.Reply),
			c.IsComplete, input, output,
		})
	}
	return rows
}}

// tokensOf returns the cells with the tokens of a call.
func tokensOf(op *history.Operation) (input, output any) {
	if tokens := op.Call.Tokens; tokens != nil {
		return tokens.Input, tokens.Output
	}
	if op.Generates() && op.Call.Accepted {
		unknown := unrecorded{why: "the reply to " + op.Label() + " reports no tokens: add input_tokens and output_tokens to its answer"}
		return unknown, unknown
	}
	return nil, nil
}

var requests = table{
	"requests",
	"A row for each HTTP request or webhook to one of your programs, with its retries and duplicates.",
	[]column{
		{"sender", text, "a worker, a service, or `the test`"},
		{"receiver", text, ""},
		{"time", text, "of the first attempt"},
		{"method", text, ""},
		{"path", text, ""},
		{"event", text, "the type of a service's webhook"},
		{"body", text, ""},
		{
			"outcome",
			text,
			"`acknowledged` if an attempt succeeded and was not cut off, `refused` if the last one got a 4xx, else `unanswered`",
		},
		{"attempts", number, ""},
		{"status", number, "of the first success, or else of the last response"},
		{"reply", text, "the body of that response"},
		{"request", number, "numbers the rows, from 1"},
		{"label", text, "that of its `send` step"},
	},
	func(r Run) (rows [][]any) {
		for i, all := range logicalRequests(r.History) {
			first, response := all[0], decisiveAttempt(all)
			event := ""
			if first.Webhook != nil {
				event = first.Webhook.Type
			}
			rows = append(rows, []any{
				r.ownName(first.Worker), first.To, r.timeAt(first.Request.Time), first.Verb, first.Object, event,
				requestBodyOf(first), outcomeOf(all), len(all), statusOf(response), replyOf(response), i + 1, labelOf(first),
			})
		}
		return rows
	},
}

var attempts = table{
	"attempts",
	"A row for each attempt of a request: the first, and each retry or duplicate.",
	[]column{
		{"request", number, "as in `requests`"},
		{"attempt", number, "from 1"},
		{"time", text, ""},
		{"method", text, ""},
		{"path", text, ""},
		{"status", number, "NULL if the sender got no response"},
		{"reply", text, "as much of the body as the sender has received"},
		{"complete", number, "true if that was all of it"},
		{"label", text, ""},
	},
	func(r Run) (rows [][]any) {
		for i, all := range logicalRequests(r.History) {
			for k, op := range all {
				rows = append(rows, []any{
					i + 1, k + 1, r.timeAt(op.Request.Time), op.Verb, op.Object,
					statusOf(op), replyOf(op), op.Received != nil && op.Received.IsComplete, labelOf(op),
				})
			}
		}
		return rows
	},
}

func labelOf(op *history.Operation) any {
	if op.Sent == nil {
		return nil
	}
	return orNull(op.Sent.Label)
}

// outcomeOf returns what the sender of a request was finally told. It takes a 4xx for a refusal even after a retry,
// because the client does so too.
func outcomeOf(all history.ClientRequest) string {
	if outcome := all.Outcome(); outcome == history.Acknowledged {
		return outcome
	}
	for _, op := range slices.Backward(all) {
		if !op.Injected {
			return history.ClientRequest{op}.Outcome()
		}
	}
	return history.Unanswered
}

// logicalRequests returns the requests to the programs. All deliveries of one event to one endpoint are one request.
func logicalRequests(h history.History) (all []history.ClientRequest) {
	deliveries := map[string]int{} // indexes into all
	for _, request := range h.ClientRequests(func(history.WorkerID) bool { return true }) {
		request = asSeenBySender(request)
		op := request[0]
		if op.Webhook == nil {
			all = append(all, request)
			continue
		}
		key := fmt.Sprintln(op.Worker, op.Webhook.ID, op.Object)
		if _, isKnown := deliveries[key]; !isKnown {
			deliveries[key], all = len(all), append(all, nil)
		}
		all[deliveries[key]] = append(all[deliveries[key]], op)
	}
	return all
}

// asSeenBySender returns the attempts without the responses that a fault has kept from their sender.
func asSeenBySender(all history.ClientRequest) (seen history.ClientRequest) {
	for _, op := range all {
		if slices.Contains([]string{"blackhole", "fail", "kill", "sever"}, op.Fault) {
			lost := *op
			lost.Status, lost.StandsFor, lost.Received = 0, 0, nil
			op = &lost
		}
		seen = append(seen, op)
	}
	return seen
}

// decisiveAttempt returns the first attempt that succeeded, or else the last that got a response, or else the first.
func decisiveAttempt(all history.ClientRequest) *history.Operation {
	decisive := all[0]
	for _, op := range all {
		if (history.ClientRequest{op}).Outcome() == history.Acknowledged {
			return op
		}
		if op.Status > 0 && !op.IsCut {
			decisive = op
		}
	}
	return decisive
}

var changes = table{
	"changes",
	"A row for each committed change of a row, a key or a message, also by an `sql` step.",
	[]column{
		{"store", text, "such as `main`"},
		{"name", text, "the table, key or queue"},
		{"id", text, "the primary key"},
		{"action", text, "`insert`, `update` or `delete`"},
		{"old", text, "the value before, with a row as JSON"},
		{"new", text, "the value after"},
		{"txn", number, "numbers the store's transactions in commit order"},
		{"time", text, "of the commit; inferred, and less exact, for stores other than PostgreSQL"},
	},
	func(r Run) (rows [][]any) {
		commits, times := r.History.Commits(), map[string]time.Duration{}
		for _, e := range r.History.Effects {
			if e.Kind == history.CallEffect {
				continue
			}
			// A NULL would make each comparison false. Without better knowledge, it is the store's previous time.
			commit := commits.Of(e.Place, e.Transaction)
			if commit.Operation != nil && (e.Roughly || e.Committed.IsZero()) {
				times[e.Place] = commit.Reply.Time
			} else if !e.Committed.IsZero() {
				times[e.Place] = e.Committed.Sub(r.History.Start)
			}
			committed := r.timeAt(times[e.Place])
			rows = append(rows, []any{
				e.Place, e.Object, e.ID, e.Action(), scalar(inUTC(e.Before)), scalar(inUTC(e.After)), e.Transaction, committed,
			})
		}
		return rows
	},
}

// inUTC returns a row whose columns of the type timestamptz have the form that they have in a fact. PostgreSQL's log ends
// them with +00, for which SQLite's date functions return NULL, so that a query would silently find nothing.
func inUTC(value any) any {
	row, isRow := value.(map[string]any)
	if !isRow {
		return value
	}
	row = maps.Clone(row)
	for name, column := range row {
		written, _ := column.(string)
		if date, err := time.Parse("2006-01-02 15:04:05-07", written); err == nil {
			row[name] = scalar(date)
		}
	}
	return row
}

var fault = table{"fault", "A row for each injected fault. A run has two if the second is in the recovery from the first.", []column{
	{"kind", text, "such as `pause`"},
	{"worker", text, "of its breakpoint, if it has one"},
	{"event", text, ""},
	{"phase", text, ""},
	{"repeats", number, "how often a correct program may repeat a call without an idempotency key: 1 if the fault can " +
		"have lost the reply of a call or the write that records it, infinity if the store refuses writes, else 0"},
}, func(r Run) (rows [][]any) {
	for _, f := range r.Faults {
		worker := orNull(r.ownName(f.Worker))
		repeats := repeatsAfter(f.Kind, r.History.OfFault(f.Number))
		rows = append(rows, []any{f.Kind, worker, orNull(f.Event), orNull(f.Phase), repeats})
	}
	return rows
}}

func (r Run) ownName(worker string) string { return cmp.Or(r.OwnNames[worker], worker) }

// factTables returns a table for each fact.
func (r Run) factTables() (all []table) {
	for _, name := range slices.Sorted(maps.Keys(r.Facts)) {
		fact, rows := r.Facts[name], [][]any{}
		for _, row := range fact.Rows {
			values := make([]any, len(row))
			for i, value := range row {
				values[i] = scalar(value)
			}
			rows = append(rows, values)
		}
		t := table{name: name, rows: func(Run) [][]any { return rows }}
		for i, name := range fact.Columns {
			affinity := number
			if slices.ContainsFunc(rows, func(row []any) bool { _, isText := row[i].(string); return isText }) {
				affinity = text
			}
			t.columns = append(t.columns, column{name: name, affinity: affinity})
		}
		all = append(all, t)
	}
	return all
}

// scalar converts the value of a fact or an effect for SQLite. A list or an object becomes JSON, and a time has
// the form of SQLite's datetime(), in UTC.
func scalar(value any) any {
	switch value := value.(type) {
	case nil, bool, int, int64, float64, string:
		return value
	case check.JSONNull:
		return nil
	case check.Number:
		return scalar(json.Number(value))
	case json.Number:
		if whole, err := value.Int64(); err == nil {
			return whole
		}
		real, _ := value.Float64() // SQLite stores NaN as NULL
		return real
	case time.Time:
		return value.UTC().Format("2006-01-02 15:04:05.000000")
	case []byte:
		return fmt.Sprintf(`\x%x`, value)
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		return check.Text(value)
	}
	if plain, _ := history.Parse(string(encoded)); plain == nil || !strings.ContainsAny(string(encoded[:1]), "[{") {
		return scalar(plain) // a number of another width, or a nil map
	}
	return string(encoded)
}

func (r Run) timeAt(elapsed time.Duration) any { return scalar(r.History.Start.Add(elapsed)) }

func orNull[T cmp.Ordered](value T) any {
	var zero T
	if value == zero {
		return nil
	}
	return value
}

func (t table) columnNames() (names []string) {
	for _, each := range t.columns {
		names = append(names, each.name)
	}
	return names
}

// TableNames returns the names of the tables that every run has.
func TableNames() (names []string) {
	for _, each := range tables {
		names = append(names, each.name)
	}
	return names
}

// Reference describes the tables as a list in Markdown, for the documentation.
func Reference() string {
	var items []string
	for _, t := range tables {
		var columns []string
		for _, each := range t.columns {
			described := "`" + each.name + "`"
			if each.doc != "" {
				described += " (" + each.doc + ")"
			}
			columns = append(columns, described)
		}
		items = append(items, fmt.Sprintf("- `%s`: %s Columns: %s.", t.name, t.doc, strings.Join(columns, ", ")))
	}
	return strings.Join(items, "\n")
}
