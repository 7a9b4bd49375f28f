// Package historytest builds short histories for unit tests, in the shape that real runs record.
//
// Each method appends events in the order of the calls. This worker crashes after a charge, and then charges again:
//
//	b := historytest.New()
//	b.Seed("orders", 1, historytest.Fields{"status": "new"})
//	w := b.Start("worker")
//	w.Kill(w.Call("stripe.pay", "", historytest.Fields{"amount": 4900}))
//	w = b.Start("worker")
//	w.Call("stripe.pay", "", historytest.Fields{"amount": 4900})
//	w.Update("orders", 1, historytest.Fields{"status": "paid"})
//	h := b.History()
//
// The methods return the operation that they add, so a test can set any further field, such as Request.Text.
package historytest

import (
	"fmt"
	"maps"
	"net/http"
	"time"

	"lostreply/harness/history"
)

// Fields contains the columns of a row or the parameters of a call.
type Fields = map[string]any

// Epoch is the start of a history built with [New].
var Epoch = time.Date(2030, time.March, 4, 12, 0, 0, 0, time.UTC)

// tick is the virtual time between two events.
const tick = time.Millisecond

// Builder accumulates one history.
type Builder struct {
	h            history.History
	events       int
	now          time.Duration
	values       map[target]any
	transactions map[string]int // the last Effect.Transaction, by store or service
}

// target identifies a row or a key.
type target struct{ place, object, id string }

// New returns a builder for a run that starts at [Epoch].
func New() *Builder { return NewAt(Epoch) }

// NewAt returns a builder for a run that starts at the given date.
func NewAt(start time.Time) *Builder {
	return &Builder{h: history.History{Start: start}, values: map[target]any{}, transactions: map[string]int{}}
}

// History returns the history built so far. It shares its operations with the builder.
func (b *Builder) History() history.History { return b.h }

// Now returns the current date on the run's clock.
func (b *Builder) Now() time.Time { return b.h.Start.Add(b.now) }

// Step records a scenario step, such as "settle" or "sql". The pointer is valid until the next step.
func (b *Builder) Step(kind, text string) *history.Step {
	b.h.Steps = append(b.h.Steps, history.Step{Kind: kind, Text: text, After: b.events, Time: b.now})
	return &b.h.Steps[len(b.h.Steps)-1]
}

// StepAt records a step that acts on a held event, such as "release" at op.At(history.Request).
func (b *Builder) StepAt(kind string, held history.Event) *history.Step {
	step := b.Step(kind, "")
	step.Worker, step.Event = held.Worker, held.Sequence
	return step
}

// Mark records a named moment, such as history.NextMark.
func (b *Builder) Mark(name string) {
	b.Step(history.MarkStep, name).Transactions = maps.Clone(b.transactions)
}

// Wait moves the clock forward without a step, as when a worker sleeps.
func (b *Builder) Wait(d time.Duration) { b.now += d }

// Advance records an advance step and moves the clock forward.
func (b *Builder) Advance(d time.Duration) {
	b.Step("advance", "").By = d
	b.Wait(d)
}

// Inject records that a fault, such as "sever", hit the reply to op, or its request if it has no reply.
func (b *Builder) Inject(fault string, op *history.Operation) *history.Operation {
	op.Fault = fault
	phase := history.Request
	if op.Replied() {
		phase = history.Reply
	}
	b.StepAt(fault, op.At(phase))
	outcomes := map[string]history.Outcome{
		"kill": history.Abandoned, "sever": history.Severed, "blackhole": history.Blackholed,
	}
	if outcome, losesReply := outcomes[fault]; losesReply && op.Call != nil {
		op.Call.Outcome, op.Call.Status = outcome, 0
	}
	return op
}

// Commit records effects in one place as a single transaction that commits now.
func (b *Builder) Commit(effects ...history.Effect) {
	for i, e := range effects {
		if i == 0 {
			b.transactions[e.Place]++
		}
		e.Transaction, e.Before, e.After = b.transactions[e.Place], plain(e.Before), plain(e.After)
		if e.Kind == history.RowEffect {
			e.Committed = b.Now()
		}
		b.values[target{e.Place, e.Object, e.ID}] = e.After
		b.h.Effects = append(b.h.Effects, e)
	}
}

// Reply records the reply to an operation that [Worker.Send] began.
func (b *Builder) Reply(op *history.Operation) *history.Operation {
	b.stamp(op, history.Reply)
	return op
}

// Respond records the HTTP response to a request from [Worker.Request] or [Worker.Retry].
func (b *Builder) Respond(request *history.Operation, status int, body string) *history.Operation {
	request.Status, request.Reply.Text = status, fmt.Sprintf("%d %s\n\n%s", status, http.StatusText(status), body)
	return b.Reply(request)
}

// stamp makes a phase of op the next event, and numbers it among its worker's events of the same name.
func (b *Builder) stamp(op *history.Operation, phase history.Phase) {
	b.events++
	b.now += tick
	event := op.At(phase)
	event.Sequence, event.Time = b.events, b.now
	if event.Idle {
		return
	}
	for _, name := range op.Names {
		earlier := b.h.Of(op.WorkerID).Where(func(other *history.Operation) bool {
			return other != op && other.At(phase).Nth(name) > 0
		})
		event.Numbers = append(event.Numbers, len(earlier.Operations)+1)
	}
}

func plain(value any) any {
	converted, err := history.Plain(value)
	if err != nil {
		panic(err)
	}
	return converted
}
