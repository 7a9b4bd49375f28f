package historytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"lostreply/harness/history"
)

// Worker adds the operations of one incarnation of a program. A job's client is a worker too, usually named "job".
type Worker struct {
	history.WorkerID
	b        *Builder
	index    int // in History.Workers
	requests int

	inTransaction bool
	uncommitted   []history.Effect
}

// Builder returns the builder of the worker's history.
func (w *Worker) Builder() *Builder { return w.b }

// Start starts a worker named after its program. Starting the same name again creates the next incarnation.
func (b *Builder) Start(program string) *Worker { return b.StartAs(program, program) }

// StartAs starts a program under another worker name, such as "worker-2".
func (b *Builder) StartAs(name, program string) *Worker {
	id := history.WorkerID{Worker: name, Incarnation: 1}
	for _, earlier := range b.h.Workers {
		if earlier.Worker == name {
			id.Incarnation++
		}
	}
	b.Step("start", "").IsUntraced = true
	b.h.Workers = append(b.h.Workers, history.Worker{WorkerID: id, Program: program, After: b.events})
	return &Worker{WorkerID: id, b: b, index: len(b.h.Workers) - 1}
}

// Exit ends the worker with an exit status.
func (w *Worker) Exit(status int) { w.End(fmt.Sprint("exit ", status)) }

// Kill injects a SIGKILL at an operation and returns that operation. Uncommitted writes are lost.
func (w *Worker) Kill(at *history.Operation) *history.Operation {
	w.b.Inject("kill", at)
	w.End("signal KILL")
	return at
}

// End records how the worker ends, such as "signal KILL", without a fault.
func (w *Worker) End(ending string) {
	w.b.h.Workers[w.index].Ending = ending
	exit := history.Operation{Kind: history.Exit, Names: []string{history.ExitName}}
	exit.Verb = ending
	w.b.Reply(w.add(exit))
}

func (w *Worker) add(op history.Operation) *history.Operation {
	op.ID, op.WorkerID = len(w.b.h.Operations)+1, w.WorkerID
	if op.Kind == history.Query && op.Session == 0 {
		op.Session = uint32(w.index + 1)
	}
	w.b.h.Operations = append(w.b.h.Operations, &op)
	return &op
}

// Send records only the request of an operation, such as one from [Statement] or [ServiceCall]. Use it for a request
// that never arrives, or that [Builder.Reply] completes after other events.
func (w *Worker) Send(op history.Operation) *history.Operation {
	sent := w.add(op)
	w.b.stamp(sent, history.Request)
	return sent
}

// Do records the request and the reply of an operation, without any effect.
func (w *Worker) Do(op history.Operation) *history.Operation {
	if op.Transactional {
		op.Reply.InTransaction = w.inTransaction
	}
	return w.b.Reply(w.Send(op))
}

// Request sends a client request, such as "POST /orders", to a program. [Builder.Respond] completes it.
func (w *Worker) Request(program, route string) *history.Operation {
	w.requests++
	return w.request(program, route, w.requests)
}

// Retry sends a duplicate of an earlier client request.
func (w *Worker) Retry(request *history.Operation) *history.Operation {
	return w.request(request.To, request.Label(), request.Sending)
}

func (w *Worker) request(program, route string, number int) *history.Operation {
	op := history.Operation{Kind: history.PeerCall, To: program, Server: program, Names: []string{program}}
	op.Sending = number
	op.Verb, op.Object, _ = strings.Cut(route, " ")
	if op.Verb == http.MethodGet {
		op.Access = history.Reads
	}
	return w.Send(op)
}

// ServiceCall returns a call that has not arrived yet. The name "stripe.pay" gives POST /pay to the service stripe.
func ServiceCall(name string) history.Operation {
	service, call, _ := strings.Cut(name, ".")
	return history.Operation{
		Kind:    history.ServiceCall,
		To:      service,
		Server:  service,
		Names:   []string{name},
		Command: history.Command{Verb: http.MethodPost, Object: "/" + call},
		Access:  history.Changes,
	}
}

// Call records an accepted service call, such as "stripe.pay", and its effect. If the service has already accepted
// the same non-empty idempotency key, the call is replayed and has no effect.
func (w *Worker) Call(name, key string, fields Fields) *history.Operation {
	earlier := w.b.h.Calls(name)
	op := w.arrive(name, history.RequestCall, key, fields)
	call := op.Call
	call.Accepted = true
	for _, first := range earlier {
		if key != "" && first.Call.Key == key && first.Call.Accepted {
			call.Replayed, call.ID, call.Reply = true, first.Call.ID, first.Call.Reply
			return op
		}
	}
	call.ID = fmt.Sprint(call.Name, "_", w.b.transactions[op.To]+1)
	call.Reply = fmt.Sprintf(`{"id":%q}`, call.ID)
	w.b.Commit(history.Effect{
		Place:     op.To,
		Kind:      history.CallEffect,
		Object:    call.Name,
		ID:        key,
		After:     Fields{"method": op.Verb, "path": op.Object, "fields": call.Fields},
		Operation: op.ID,
	})
	return op
}

// FailedCall records a service call that gets an error status and has no effect.
func (w *Worker) FailedCall(name, key string, fields Fields, status int) *history.Operation {
	op := w.arrive(name, history.RequestCall, key, fields)
	op.Call.Status, op.Call.Refusal = status, fmt.Sprint(status)
	return op
}

// Get records a read from a service, such as "rates.latest", with the body of its response.
func (w *Worker) Get(name, response string) *history.Operation {
	op := w.arrive(name, history.ReadCall, "", nil)
	op.Verb, op.Access, op.Call.Reply = http.MethodGet, history.Reads, response
	return op
}

// arrive records a call that reaches the fake service and gets a 200.
func (w *Worker) arrive(name string, kind history.CallKind, key string, fields Fields) *history.Operation {
	op := w.Do(ServiceCall(name))
	call := history.Call{Number: 1, Nth: 1, Kind: kind, Key: key, Fields: Fields{}}
	call.Name, call.Status, call.Outcome = op.Object[1:], http.StatusOK, history.Replied
	for _, earlier := range w.b.h.Calls(op.To) {
		call.Number++
		if earlier.Call.Kind == kind {
			call.Nth++
		}
	}
	if fields != nil {
		call.Fields = plain(fields).(Fields)
		body, _ := json.Marshal(call.Fields) // a plain value always encodes
		call.Body = string(body)
	}
	op.Call = &call
	return op
}
