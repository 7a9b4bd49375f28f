// Package history is what a run leaves behind: one plain value, a [History]. Checks, stories, pictures, evidence and
// `try` all read it. It can be saved as JSON, and judged again without a server.
//
// A history has facts, not prose. Proxies and fakes state what a request is in fields: its verb, its object, whether it
// writes. Labels for people are made from these fields, and nothing parses a label.
//
// Read this file first, then operation.go and effect.go. record.go collects a history while the workers run.
package history

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// History is what happened in one run. Histories share their operations, so never change one in place: use Edit.
type History struct {
	// Start is the date at which the run began. Its times are those of its virtual clock, unless RealTime is true.
	Start    time.Time `json:"start,omitzero"`
	RealTime bool      `json:"real_time,omitempty"`
	// Workers has each start of each worker, with its end. They are in the order in which the steps name them, because
	// the order in which they start can vary.
	Workers []Worker `json:"workers,omitzero"`
	// Operations are in the order in which they began.
	Operations []*Operation `json:"operations,omitzero"`
	// Effects are in order for each place.
	Effects []Effect `json:"effects,omitzero"`
	// Incomplete says, by the name of a store, why Effects may lack some of its changes.
	Incomplete map[string]string `json:"incomplete,omitempty"`
	// Steps are the steps and checks of the scenario that ran, in order.
	Steps []Step `json:"steps,omitzero"`
	// Invariants has the result of each invariant after the run has settled. Only `try` sets it.
	Invariants []Invariant `json:"invariants,omitzero"`
}

// WorkerID identifies one incarnation of a worker: the worker from one start to its end.
type WorkerID struct {
	Worker string `json:"worker"`
	// Incarnation counts the worker's starts, from 1. It is 0 for a sidecar: a helper program that is not under test.
	Incarnation int `json:"incarnation"`
}

// String writes the id as it appears in output: "a.2".
func (id WorkerID) String() string { return fmt.Sprintf("%s.%d", id.Worker, id.Incarnation) }

// Worker is one incarnation of a worker. Its exit is also an operation, which tells when it ended.
type Worker struct {
	WorkerID
	Program string `json:"program"`
	// Command is the program with its arguments.
	Command []string `json:"command,omitzero"`
	// After is how many events the history had when it started.
	After int `json:"after"`
	// Ending is how it ended: "exit 0", "signal KILL". It is empty if the worker still ran at the last check.
	Ending string `json:"ending,omitempty"`
	// Expected is the ending that a step waited for; empty if no step did.
	Expected string `json:"expected,omitempty"`
	// Competes marks a worker that ran beside others without a breakpoint, or in a race. The order of its events
	// varies, so they are not part of evidence.
	Competes bool `json:"competes,omitempty"`
	// LastLines are the last lines that it printed.
	LastLines []string `json:"last_lines,omitzero"`
	// Output is everything that it printed, up to a limit. It is kept only if results are saved.
	Output []string `json:"output,omitzero"`
	// OutputAfter says for each line of Output how many events the history had when it was read.
	OutputAfter []int `json:"output_after,omitzero"`
}

// StillRunning reports whether lostreply ended the worker after the last check.
func (w Worker) StillRunning() bool { return w.Ending == "" }

// Succeeded reports whether the worker ended without an error.
func (w Worker) Succeeded() bool { return w.Ending == "exit 0" }

// Crashed reports whether the worker ended with an error, and not by SIGKILL.
func (w Worker) Crashed() bool {
	return !w.StillRunning() && !w.Succeeded() && w.Ending != "signal KILL"
}

// errorLine matches a line that names an error.
var errorLine = regexp.MustCompile(`(?i)error|exception|fatal|panic|already|failed|denied`)

// ExitReason is the line in which the worker says why it ended: the first that names an error, or else the last. It is
// empty if the worker printed nothing.
func (w Worker) ExitReason() string {
	for i, line := range w.LastLines {
		if errorLine.MatchString(line) || i == len(w.LastLines)-1 {
			return strings.TrimSpace(line)
		}
	}
	return ""
}

// Printed returns the worker's last lines as reports show them, below a heading.
func (w Worker) Printed() []string {
	lines := []string{fmt.Sprintf("last lines of worker %s:", w.Worker)}
	for _, line := range w.LastLines {
		lines = append(lines, "  "+line)
	}
	if len(w.LastLines) == 0 {
		lines = append(lines, "  (it printed nothing)")
	}
	return lines
}

// Step is something that the scenario did.
type Step struct {
	// Kind is its key in the scenario, such as "kill".
	Kind string `json:"kind"`
	// Worker is the worker that it acted on; empty for none.
	Worker string `json:"worker,omitempty"`
	// After is how many events the history had when the step began.
	After int `json:"after"`
	// Event is the sequence number of the held event that the step acted on; 0 for none.
	Event int `json:"event,omitempty"`
	// GivenUp is true if the worker had stopped waiting for that event by then, as after a timeout.
	GivenUp bool `json:"given_up,omitempty"`
	// Time is when it began, counted from History.Start.
	Time time.Duration `json:"time_ns,omitempty"`
	// By is how much time it has let pass, if it is `advance`.
	By time.Duration `json:"by_ns,omitempty"`
	// Text is a statement that it ran, a request that it sent, or what it did to a database.
	Text string `json:"text,omitempty"`
	// Transactions has, by store, the last Effect.Transaction before a mark. It is nil for any other step.
	Transactions map[string]int `json:"transactions,omitempty"`
}

// Events returns the requests, replies and exits, in the order in which they happened.
func (h History) Events() []Event {
	last := 0
	for _, op := range h.Operations {
		last = max(last, op.Request.Sequence, op.Reply.Sequence)
	}
	events := make([]Event, last+1) // place 0 takes the messages that are no events
	for _, op := range h.Operations {
		events[op.Request.Sequence], events[op.Reply.Sequence] = op.At(Request), op.At(Reply)
	}
	return slices.DeleteFunc(events[1:], func(e Event) bool { return e.Operation == nil }) // left out by Where
}

// Replies returns the events of the operations that have a reply, and of the exits, in order.
func (h History) Replies() []Event {
	return slices.DeleteFunc(h.Events(), func(e Event) bool { return e.Phase == Request })
}

// Calls returns the calls that arrived at a service, in the order of their arrival: the service's journal. The name is
// that of a service, or of one of its calls: stripe or stripe.pay.
func (h History) Calls(name string) []*Operation {
	calls := h.Where(func(op *Operation) bool { return op.Call != nil && (op.To == name || op.Has(name)) }).Operations
	slices.SortStableFunc(calls, func(a, b *Operation) int { return cmp.Compare(a.Call.Number, b.Call.Number) })
	return calls
}

// Any reports whether an operation matches.
func (h History) Any(match func(*Operation) bool) bool {
	return slices.ContainsFunc(h.Operations, match)
}

// Where returns the history with only the operations that match. Their numbers stay as they are.
func (h History) Where(match func(*Operation) bool) History {
	h.Operations = slices.DeleteFunc(slices.Clone(h.Operations), func(op *Operation) bool { return !match(op) })
	return h
}

// Of returns the history with only the operations of one incarnation of a worker.
func (h History) Of(id WorkerID) History {
	return h.Where(func(op *Operation) bool { return op.WorkerID == id })
}

// Edit returns the history with a changed copy of each operation.
func (h History) Edit(change func(*Operation)) History {
	h.Operations = mapped(h.Operations, func(op *Operation) *Operation {
		changed := *op
		change(&changed)
		return &changed
	})
	return h
}

// Final returns the history as it is saved and shown. Each message has its Text, and hide was called on each text that
// a worker, a service or a store may have written, to remove secrets. Names of workers and events are not changed: they
// come from the project's own files, and evidence compares them.
func (h History) Final(hide func(string) string) History {
	text := func(raw string) string { return strings.ToValidUTF8(hide(raw), "\uFFFD") } // JSON can hold nothing else
	texts := func(all ...*string) {
		for _, each := range all {
			*each = text(*each)
		}
	}
	h.Workers = mapped(h.Workers, func(w Worker) Worker {
		w.Command, w.LastLines, w.Output = mapped(w.Command, text), mapped(w.LastLines, text), mapped(w.Output, text)
		return w
	})
	h.Steps = mapped(h.Steps, func(s Step) Step {
		texts(&s.Text)
		return s
	})
	h.Invariants = mapped(h.Invariants, func(i Invariant) Invariant {
		i.Problem, i.Rows, i.Identifiers = text(i.Problem), mapped(i.Rows, text), mapped(i.Identifiers, text)
		return i
	})
	h.Incomplete = maps.Clone(h.Incomplete)
	for store, why := range h.Incomplete {
		h.Incomplete[store] = text(why)
	}
	h.Effects = mapped(h.Effects, func(e Effect) Effect {
		texts(&e.Object, &e.ID)
		e.Before, e.After = mappedTexts(e.Before, text), mappedTexts(e.After, text)
		return e
	})
	return h.Edit(func(op *Operation) {
		texts(&op.Server, &op.Verb, &op.Object, &op.Item, &op.PushesTo, &op.Story)
		op.Then = mapped(op.Then, func(c Command) Command { return Command{text(c.Verb), text(c.Object)} })
		op.Writes = mapped(op.Writes, text)
		for _, m := range []*Message{&op.Request, &op.Reply} {
			content, _ := m.Content()
			m.Text, m.Raw, m.Values, m.Detail = text(content), nil, "", text(m.Detail)
		}
		if op.Call != nil {
			call := *op.Call
			texts(&call.Key, &call.Ref, &call.Body, &call.ID, &call.Reply, &call.Violation)
			if call.Subscription != nil {
				call.Subscription = new(*call.Subscription)
				texts(&call.Subscription.ID, &call.Subscription.Customer)
			}
			call.Fields, op.Call = mappedTexts(call.Fields, text).(map[string]any), &call
		}
	})
}

// mapped returns a new list with the result of change for each item. It returns nil for nil.
func mapped[T any](items []T, change func(T) T) []T {
	items = slices.Clone(items)
	for i, item := range items {
		items[i] = change(item)
	}
	return items
}

// mappedTexts returns a copy of a plain JSON value, with change applied to each text, key and number.
func mappedTexts(value any, change func(string) string) any {
	switch value := value.(type) {
	case string:
		return change(value)
	case json.Number:
		if changed := change(string(value)); changed != string(value) {
			return changed
		}
	case []any:
		return mapped(value, func(item any) any { return mappedTexts(item, change) })
	case map[string]any:
		if value == nil {
			break
		}
		object := make(map[string]any, len(value))
		for key, item := range value {
			object[change(key)] = mappedTexts(item, change)
		}
		return object
	}
	return value
}

// UnmarshalJSON reads a saved history, with exact numbers. It fails on keys that this version does not know.
func (h *History) UnmarshalJSON(data []byte) error {
	type withoutMethods History
	return decode(data, (*withoutMethods)(h))
}

// Faults returns the operations that a fault has hit. That includes one at which a worker was stopped, or kept so long
// that a lease may have expired, or that it has stopped waiting and has made the call again.
func (h History) Faults() []*Operation {
	const long = 30 * time.Second
	return h.Where(func(op *Operation) bool {
		return op.Fault != "" || slices.ContainsFunc(h.Steps, func(s Step) bool {
			if s.GivenUp && (s.Event == op.Request.Sequence || s.Event == op.Reply.Sequence) {
				return true
			}
			if op.Call != nil && s.Event != 0 && s.Event == op.Request.Sequence && s.Time-op.Request.Time > long {
				return h.Of(op.WorkerID).Any(func(again *Operation) bool {
					return again.Request.Sequence > s.After && again.Call != nil && again.Command == op.Command &&
						again.Call.Body == op.Call.Body
				})
			}
			return s.Event != 0 && s.Event == op.Reply.Sequence && (s.Kind == "stop" || s.Time-op.Reply.Time > long)
		})
	}).Operations
}
