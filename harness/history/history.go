// Package history defines [History], the record of one run: its requests, responses and durable changes. Checks,
// reports and searches all read it. It can be serialized as JSON and evaluated again without any server.
//
// A history is structured data. Proxies and fakes describe each request in fields: its verb, its object, and whether it
// writes. Human-readable labels are derived from these fields, and no code parses a label.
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

	"lostreply/harness/internal/items"
)

// History is what happened in one run. Histories share their operations, so never change one in place: use Edit.
type History struct {
	// Start is the time at which the run began. All times are on the run's virtual clock, unless RealTime is true.
	Start    time.Time `json:"start,omitzero"`
	RealTime bool      `json:"real_time,omitempty"`
	// Workers has an entry for each start of each worker. Entries are in the order of the scenario's steps, because the
	// actual start order is not deterministic.
	Workers []Worker `json:"workers,omitzero"`
	// Operations are in the order in which they began.
	Operations []*Operation `json:"operations,omitzero"`
	// Effects lists the durable changes. They are ordered within each store or service, but not across them.
	Effects []Effect `json:"effects,omitzero"`
	// Incomplete maps the name of a store to the reason why Effects may lack some of its changes.
	Incomplete map[string]string `json:"incomplete,omitempty"`
	// Steps are the steps and checks of the scenario that ran, in order.
	Steps []Step `json:"steps,omitzero"`
	// ClockSteps says when the timers of running workers were late, because lostreply has skipped time.
	ClockSteps ClockSteps `json:"clock_steps,omitzero"`
}

// WorkerID identifies one incarnation of a worker, that is, one lifetime of its process from start to exit.
type WorkerID struct {
	Worker string `json:"worker"`
	// Incarnation counts the worker's starts, from 1. It is 0 for a sidecar: a helper program that is not under test.
	Incarnation int `json:"incarnation"`
}

// String writes the id as it appears in output: "a.2".
func (id WorkerID) String() string { return fmt.Sprintf("%s.%d", id.Worker, id.Incarnation) }

// Worker describes one process lifetime (incarnation) of a program under test. Its exit is also recorded as an
// Operation.
type Worker struct {
	WorkerID
	Program string `json:"program"`
	// Command is the program with its arguments.
	Command []string `json:"command,omitzero"`
	// After is the number of events that were recorded before the worker started.
	After int `json:"after"`
	// Ending is the worker's exit status, such as "exit 0" or "signal KILL". It is empty if the worker was still
	// running at the last check.
	Ending string `json:"ending,omitempty"`
	// Expected is the Ending that a step waited for, or empty if no step did.
	Expected string `json:"expected,omitempty"`
	// Competes marks a worker that ran concurrently with others without a breakpoint, or raced them for one. The order
	// of its events is not deterministic, so evidence files omit them.
	Competes bool `json:"competes,omitempty"`
	// HasConnected is true if the worker has connected to a store, even if none of its requests was an event.
	HasConnected bool `json:"has_connected,omitempty"`
	// LastLines is the tail of the worker's output.
	LastLines []string `json:"last_lines,omitzero"`
	// Output is the worker's whole output, up to a size limit. It is kept only on request, such as when results are
	// saved.
	Output []string `json:"output,omitzero"`
	// OutputAfter gives, for each line of Output, the number of events that were recorded before the line was read.
	OutputAfter []int `json:"output_after,omitzero"`
}

// StillRunning reports whether the worker was still running at the last check.
func (w Worker) StillRunning() bool { return w.Ending == "" }

// Succeeded reports whether the worker ended without an error.
func (w Worker) Succeeded() bool { return w.Ending == cleanExit }

// The endings of a worker that are no failure of its own. They are also the Verb of its Exit operation.
const cleanExit, killSignal = "exit 0", "signal KILL"

// IsCleanExit reports whether the operation is the end of a worker with status 0.
func (op *Operation) IsCleanExit() bool { return op.Kind == Exit && op.Verb == cleanExit }

// IsKill reports whether the operation is the end of a worker by SIGKILL, as at a fault or at the horizon.
func (op *Operation) IsKill() bool { return op.Kind == Exit && op.Verb == killSignal }

// Crashed reports whether the worker ended with an error, and not by SIGKILL.
func (w Worker) Crashed() bool {
	return !w.StillRunning() && !w.Succeeded() && w.Ending != killSignal
}

// errorLine matches a line that names an error.
var errorLine = regexp.MustCompile(`(?i)error|exception|fatal|panic|already|failed|denied`)

// ExitReason returns the line of LastLines that most likely explains the worker's exit: the first that mentions an
// error, or else the last. It returns "" if the worker printed nothing.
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

// Step records one executed step of the scenario.
type Step struct {
	// Kind is the step's YAML key, such as "kill".
	Kind string `json:"kind"`
	// IsUntraced is true if a trace omits the step.
	IsUntraced bool `json:"untraced,omitempty"`
	// Worker is the name of the worker that the step acted on, if any.
	Worker string `json:"worker,omitempty"`
	// After is the number of events that were recorded before the step began.
	After int `json:"after"`
	// Event is the sequence number of the held event that the step acted on; 0 for none.
	Event int `json:"event,omitempty"`
	// GivenUp is true if the worker had already closed the held event's connection, for example after a timeout.
	GivenUp bool `json:"given_up,omitempty"`
	// Time is when the step began, relative to History.Start.
	Time time.Duration `json:"time_ns,omitempty"`
	// By is how far an `advance` step moved the clock.
	By time.Duration `json:"by_ns,omitempty"`
	// Text depends on Kind: for example the SQL that the step ran, the request that it sent, or the name of a mark.
	Text string `json:"text,omitempty"`
	// Transactions maps each store to its last Effect.Transaction before a `mark` or `evict` step. It is nil for others.
	Transactions map[string]int `json:"transactions,omitempty"`
	// OfFault is 1 or 2 if the step belongs to the first or the second fault of a search. Lasted is then its length.
	OfFault int           `json:"of_fault,omitempty"`
	Lasted  time.Duration `json:"lasted_ns,omitempty"`
}

// OfFault returns the history without the steps of the other fault of its run.
func (h History) OfFault(number int) History {
	h.Steps = slices.DeleteFunc(slices.Clone(h.Steps), func(s Step) bool { return s.OfFault != 0 && s.OfFault != number })
	return h
}

// LastStepOfFault returns the last step that belongs to a fault, or the zero Step.
func (h History) LastStepOfFault() Step {
	for _, s := range slices.Backward(h.Steps) {
		if s.OfFault != 0 {
			return s
		}
	}
	return Step{}
}

// Events returns the requests, replies and exits, in the order in which they happened.
func (h History) Events() []Event {
	last := 0
	for _, op := range h.Operations {
		last = max(last, op.Request.Sequence, op.Reply.Sequence)
	}
	events := make([]Event, last+1) // index 0 absorbs messages without a sequence number
	for _, op := range h.Operations {
		events[op.Request.Sequence], events[op.Reply.Sequence] = op.At(Request), op.At(Reply)
	}
	return slices.DeleteFunc(events[1:], func(e Event) bool { return e.Operation == nil }) // left out by Where
}

// Replies returns the reply and exit events, in order.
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

// Deliveries returns every attempt to deliver a webhook.
func (h History) Deliveries() []*Operation {
	return h.Where(func(op *Operation) bool { return op.Webhook != nil }).Operations
}

// Purchase returns the first accepted payment that a buyer makes, or nil if there is none.
func (h History) Purchase() *Operation {
	for _, op := range h.Operations {
		if op.Call != nil && op.Call.ByBuyer && op.Call.Accepted {
			return op
		}
	}
	return nil
}

// Any reports whether an operation matches.
func (h History) Any(match func(*Operation) bool) bool {
	return slices.ContainsFunc(h.Operations, match)
}

// Where returns a copy of the history that contains only the matching operations. It does not renumber them.
func (h History) Where(match func(*Operation) bool) History {
	h.Operations = items.Filter(h.Operations, match)
	return h
}

// Of returns the history with only the operations of one incarnation of a worker.
func (h History) Of(id WorkerID) History {
	return h.Where(func(op *Operation) bool { return op.WorkerID == id })
}

// Edit returns a history in which change has been applied to a copy of each operation.
func (h History) Edit(change func(*Operation)) History {
	h.Operations = mapped(h.Operations, func(op *Operation) *Operation {
		changed := *op
		change(&changed)
		return &changed
	})
	return h
}

// Final returns the history in the form in which it is saved and displayed. It fills in each Message.Text, and redacts
// secrets by calling hide on each string that may come from a worker, a service or a store. Names of workers and events
// are not redacted: they come from the project's own files, and evidence files contain them.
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
	h.Incomplete = maps.Clone(h.Incomplete)
	for store, why := range h.Incomplete {
		h.Incomplete[store] = text(why)
	}
	h.Effects = mapped(h.Effects, func(e Effect) Effect {
		texts(&e.Object, &e.OtherSpelling, &e.ID, &e.Verb)
		e.Before, e.After = mappedTexts(e.Before, text), mappedTexts(e.After, text)
		return e
	})
	return h.Edit(func(op *Operation) {
		texts(&op.Server, &op.Verb, &op.Object, &op.HTTP.Verb, &op.HTTP.Object, &op.Item, &op.PushesTo, &op.Story)
		command := func(c Command) Command { return Command{text(c.Verb), text(c.Object)} }
		op.Then, op.Edits = mapped(op.Then, command), mapped(op.Edits, command)
		op.Writes, op.Parameters = mapped(op.Writes, text), nil
		for _, m := range []*Message{&op.Request, &op.Reply} {
			content, _ := m.Content()
			m.Table = m.table(text)
			m.Text, m.Raw, m.Values, m.Detail = text(content), nil, "", text(m.Detail)
		}
		if op.Call != nil {
			call := *op.Call
			texts(&call.Key, &call.Ref, &call.Body, &call.ID, &call.Reply, &call.Violation, &call.Recipient)
			call.Parents, call.Sum.Currency = mapped(call.Parents, text), text(call.Sum.Currency)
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

// Faults returns the operations that were affected by an injected fault. That includes an operation at which the worker
// was paused, or that was held until the worker timed out, retried, or may have lost a lease.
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
