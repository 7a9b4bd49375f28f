package fakes

import (
	"lostreply/harness/check"
	"lostreply/harness/scenario"
)

// RecordKind is the kind of a call.
type RecordKind string

// The kinds of calls.
const (
	RequestRecord RecordKind = "request" // it changes something
	ReadRecord    RecordKind = "read"    // it changes nothing; system.yaml need not list it
	StrayRecord   RecordKind = "stray"   // a write that system.yaml does not list, an incomplete call, or no HTTP at all
)

// The outcomes of calls: what the service did. It can't know what the worker got. Each outcome is recorded before it
// happens.
const (
	OutcomePending    = "pending"    // the call arrived, and has no reply yet
	OutcomeReplied    = "replied"    // a whole reply was sent
	OutcomeTruncated  = "truncated"  // part of a reply was sent, then the connection was closed
	OutcomeStalled    = "stalled"    // part of a reply was sent, then nothing
	OutcomeHung       = "hung"       // the script said to send no reply
	OutcomeReset      = "reset"      // the script said to reset the connection
	OutcomeSevered    = "severed"    // a fault closed the connection
	OutcomeBlackholed = "blackholed" // a fault left the call without a reply
	OutcomeAbandoned  = "abandoned"  // the worker was killed before its reply was sent
	OutcomeIncomplete = "incomplete" // the connection ended in the middle of the call
)

// Record is one call in a service's journal.
type Record struct {
	Number int // among all records, in the order of arrival, from 1
	Kind   RecordKind
	Nth    int    // among the records of the same kind, from 1
	Call   string // the call's name in system.yaml; empty if it is not listed there

	Worker      string
	Incarnation int // the number of the worker's incarnation, from 1

	Method string         // of HTTP, or the command of SMTP
	Path   string         // of HTTP, or the address in the command of SMTP
	Key    string         // the idempotency key; empty for none
	Ref    string         // what the call is about; empty if unknown
	Body   string         // as it was sent, up to MaxBodyBytes
	Fields map[string]any // from the URL and the body

	// Accepted is true if the service did what the call asked for. Replayed is true if it had done so before, for a call
	// with the same key, and did nothing new.
	Accepted bool
	Replayed bool
	// ID identifies the call's effect, such as a charge. A replay has the ID of the first call.
	ID string

	Status int // of the reply, by HTTP or gRPC; 0 for no reply
	// Reply is the body of the reply, even if the worker never got it. It is empty if the fake made none.
	Reply   string
	Outcome string // one of the outcomes above
	// Violation says what was wrong with the call, or with the answer that system.yaml or the script gives it. It is empty
	// if nothing was wrong. A violation fails the scenario.
	Violation string
	// KeyHeader is set for a stray: the header that seems to have its idempotency key, if any.
	KeyHeader string
}

// Counts has the counts of a journal.
type Counts struct {
	Requests    int // refused ones too
	Acceptances int // accepted requests
	Effects     int // accepted requests that did something new, so no replays
	Reads       int
	Strays      int
	Violations  int
}

func countsOf(records []Record) Counts {
	var counts Counts
	for _, record := range records {
		switch record.Kind {
		case RequestRecord:
			counts.Requests++
		case ReadRecord:
			counts.Reads++
		case StrayRecord:
			counts.Strays++
		}
		if record.Accepted {
			counts.Acceptances++
			if !record.Replayed {
				counts.Effects++
			}
		}
		if record.Violation != "" {
			counts.Violations++
		}
	}
	return counts
}

// list returns the counts with their names, for checks.
func (c Counts) list() []check.NamedCount {
	return []check.NamedCount{
		{Name: "requests", Number: int64(c.Requests)},
		{Name: "acceptances", Number: int64(c.Acceptances)},
		{Name: "effects", Number: int64(c.Effects)},
		{Name: "reads", Number: int64(c.Reads)},
		{Name: "strays", Number: int64(c.Strays)},
		{Name: "violations", Number: int64(c.Violations)},
	}
}

// JournalColumns returns the names of the columns in a journal's table.
func JournalColumns() []string {
	return []string{
		"number", "kind", "nth", "call", "worker", "incarnation", "method", "path", "key", "ref",
		"accepted", "replayed", "id", "status", "outcome", "violation", "body", "reply",
	}
}

// TableOf makes a table of records, with their counts, for checks. A value that a call does not have is nil.
func TableOf(records []Record) check.Table {
	table := check.Table{Columns: JournalColumns(), Counts: countsOf(records).list()}
	for _, r := range records {
		var status any
		if r.Status != 0 {
			status = scenario.Status(r.Status).Value()
		}
		table.Rows = append(table.Rows, []any{
			r.Number, string(r.Kind), r.Nth, textOrNil(r.Call), r.Worker, r.Incarnation, r.Method, r.Path,
			textOrNil(r.Key), textOrNil(r.Ref), r.Accepted, r.Replayed, textOrNil(r.ID),
			status, r.Outcome, textOrNil(r.Violation), r.Body, textOrNil(r.Reply),
		})
	}
	return table
}

func textOrNil(text string) any {
	if text == "" {
		return nil
	}
	return text
}
