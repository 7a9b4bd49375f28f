// Package fakes provides in-process fakes of the external services that workers (the programs under test) call over
// HTTP, gRPC or SMTP. Each fake is a Service. system.yaml defines its responses, and a scenario's Script can override
// them for individual calls. Read this file first, then service_call.go, which takes a call through these stages:
//
//	read -> gate (request) -> journal -> acceptance -> gate (reply) -> reply
//
// The gate (fault.Gate) is where a call can be held and a fault injected. The journal lists the calls that reached the
// service. It is a view of the run's history: the operations that have a history.Call. A request that a fault stops is
// not in the journal, even if the `fail` step responds to it. An outcome is recorded before the worker can observe it.
//
// All workers share a service's journal, counters and idempotency keys. Each incarnation (start) of a worker has its
// own Server, so that the journal can attribute each call.
//
// A held request still takes effect if the worker disconnects: it is accepted when the breakpoint is released, and the
// response is discarded. The request is dropped only by a fault, or if the worker is killed.
//
// A service can have objects with states (account.go), send webhooks (webhooks.go) and serve a payment page (buyer.go).
// Package stripe models Stripe's objects, and package provider those that a service file describes.
//
// HTTP calls between programs under test, called peer calls, use the same Server and also pass the gate twice: see
// peer_call.go. The called program produces the response, and these calls are in no journal.
package fakes

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/fakes/provider"
	"lostreply/fakes/stripe"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// ErrClosed means that the service has been closed, so no worker can call it any more.
var ErrClosed = errors.New("the service is closed")

// Service is the fake of one service in one run. All its methods are safe for concurrent use.
type Service struct {
	// WebhookConfig must be set before the first call. If it is nil, the service sends no webhooks.
	WebhookConfig *WebhookConfig
	// OnLimit is told what exceeds a limit that the real service may not have, before the request is refused. It may be nil.
	OnLimit func(excess string)

	name        string
	displayName string
	logPath     string
	delivery    *scenario.Delivery // nil if it sends no webhooks
	endpoints   []endpoint
	procedures  []protoreflect.MethodDescriptor
	script      Script
	gate        *fault.Gate

	processing sync.Mutex // serializes calls

	mutex           sync.Mutex // guards the fields below
	arrivals        int
	effects         int
	arrivalsByKind  map[history.CallKind]int
	countsForScript map[selection]int
	used            map[*scenario.ScriptEntry]bool // entries of the script that matched a call
	lastIDs         map[string]int                 // the number in the last new id, by its prefix
	acceptances     map[string]acceptance          // by idempotency key
	idsByRef        map[string][]string
	objects         map[string]map[string]any // the fields of the last reply, by id
	account         account
	stripe          *stripe.Account     // behind account, for subscriptions; nil for any other service
	documents       map[string]document // by their path

	visited        map[history.WorkerID]string // by buyer, the id of the offer
	redirectsEarly bool                        // see RedirectBuyersEarly
	declines       map[string]int              // how many more calls are declined, by their name
	rejections     [][2]string                 // the name of a call, and a word for which it is refused
	firstCard      firstCard                   // see DeclineFirstCard
	isBuyerLate    bool                        // see DelayBuyers
	lateBuyers     []func()

	sent, withheld []webhook
	isWithholding  bool
	lastDue        time.Time   // of the first attempts
	unanswered     map[int]int // pending first deliveries, by causing operation

	waits     []time.Duration // see Waits
	servers   map[history.WorkerID]*Server
	closed    bool
	alarms    []func() bool // cancel functions: see schedule
	stopTimer func() bool   // cancels the account's timer; may be nil
}

// endpoint is a call of system.yaml, prepared for matching.
type endpoint struct {
	name     string
	call     scenario.Call
	method   string
	patterns []*regexp.Regexp
}

// New returns a fake that responds according to definition and script, and reports every call to gate. Both must be
// valid: see scenario.ValidateService and scenario.ValidateScript. The caller must close the service.
func New(name string, definition scenario.Service, script Script, gate *fault.Gate) *Service {
	s := &Service{
		name: name, displayName: definition.DisplayName(name), logPath: definition.Log, delivery: definition.Webhooks,
		procedures: definition.Proto.Methods, script: script, gate: gate,
		arrivalsByKind: map[history.CallKind]int{}, countsForScript: map[selection]int{},
		used:    map[*scenario.ScriptEntry]bool{},
		lastIDs: map[string]int{}, acceptances: map[string]acceptance{}, idsByRef: map[string][]string{},
		objects:   map[string]map[string]any{},
		documents: map[string]document{}, visited: map[history.WorkerID]string{}, unanswered: map[int]int{},
		declines: map[string]int{},
		servers:  map[history.WorkerID]*Server{},
	}
	for _, entry := range definition.Calls.Entries {
		method, _ := entry.Value.Method()
		s.endpoints = append(s.endpoints, endpoint{entry.Name, entry.Value, method, entry.Value.Patterns()})
	}
	s.account = describedAccount{provider.New(name, definition)}
	if definition.IsStripe {
		s.stripe = stripe.New()
		s.account = stripeAccount{s.stripe, s}
	}
	return s
}

// Close closes the servers of all workers.
func (s *Service) Close() {
	s.mutex.Lock()
	s.closed = true
	s.cancelScheduled()
	servers := slices.Collect(maps.Values(s.servers))
	s.mutex.Unlock()
	for _, server := range servers {
		server.Close()
	}
}

// Script overrides a service's behavior for individual calls in one scenario. It is keyed by the call names in
// system.yaml. A call that matches no entry is accepted and gets its default response.
type Script map[string][]scenario.ScriptEntry

// selection identifies the calls that a script entry counts: all calls with a name, optionally restricted to one
// idempotency key, one ref, or both.
type selection struct {
	name string
	key  string // empty for any
	ref  string // empty for any
}

// countForScript increments the counters that let a script entry select the nth call: by call name alone, and combined
// with the call's idempotency key, its ref, or both. The caller holds the mutex.
func (s *Service) countForScript(call call) {
	for _, key := range slices.Compact([]string{"", call.Key}) {
		for _, ref := range slices.Compact([]string{"", call.Ref}) {
			s.countsForScript[selection{call.Name, key, ref}]++
		}
	}
}

// findEntry returns the first entry of the script that fits a call, or nil. The caller holds the mutex.
func (s *Service) findEntry(call call) *scenario.ScriptEntry {
	script := s.script[call.Name]
	for i := range script {
		entry := &script[i]
		matches := (entry.Key == "" || entry.Key == call.Key) && (entry.Ref == "" || entry.Ref == call.Ref)
		if matches &&
			(entry.Request == 0 || entry.Request == s.countsForScript[selection{call.Name, entry.Key, entry.Ref}]) {
			return entry
		}
	}
	return nil
}

// Unused returns the entries of the script that have matched no call so far.
func (s *Service) Unused() []scenario.ScriptEntry {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var unused []scenario.ScriptEntry
	for _, call := range slices.Sorted(maps.Keys(s.script)) {
		for i := range s.script[call] {
			if entry := &s.script[call][i]; !s.used[entry] {
				unused = append(unused, *entry)
			}
		}
	}
	return unused
}

// acceptance is the stored result of an accepted call, which is used for idempotent replays. The zero value means that
// the call was not accepted.
type acceptance struct {
	id          string
	key         string          // its key in Service.acceptances; empty for none
	request     string          // the whole call, to compare it with later calls that have the same key
	operation   int             // the ID of the first call
	date        time.Time       // when that was accepted
	replyFields map[string]any  // the fields of the first reply, which a replay gets again
	result      provider.Result // of the account
	expiresIn   time.Duration   // see history.Call
	hasFailed   bool            // an injected 500 is stored under the key
	replayed    bool            // a call with the same key was accepted before, so this call did nothing new
	conflict    bool            // it was refused, as another request has used its key
	rejected    bool            // see Reject
	declined    bool            // it was refused for its card
}

// accept executes a call, and records its effect under the ID of its operation. If the call has a known idempotency
// key, it is a replay: it gets the first acceptance again, and nothing new is done. If that key is in use, or came with
// a different request before, accept returns a refusal instead.
//
// The key's setting `reused` is the status for a different request. If it is 2xx, that is not refused, but counts as a
// replay. That is how Web Push works: a message with a known Topic replaces the first one, so the user still sees one
// message.
func (s *Service) accept(operation int, call call, isDeclined bool) (accepted acceptance, refused *reply) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	request, key := call.method+" "+call.path+" "+string(mustMarshal(call.Fields)), ""
	if call.Key != "" && call.definition.Key.ReplaysResponse() {
		key = call.Key
		reused := cmp.Or(call.definition.Key.Reused, http.StatusUnprocessableEntity)
		replaces := scenario.IsSuccess(reused)
		if replaces {
			key += " " + call.path // only a message to the same receiver is replaced
		}
		accepted, accepted.replayed = s.acceptances[key]
		switch settings := call.definition.Key; {
		case !accepted.replayed:
		case settings.Expires > 0 && s.gate.Date().Sub(accepted.date) >= settings.Expires:
			accepted.replayed = false
		case settings.InUse != 0 && s.gate.Holds(accepted.operation):
			return acceptance{}, new(keyRefusal(settings.InUse, settings.InUseBody, "idempotency_key_in_use",
				"the key "+call.Key+" is in use by a request that is still in progress"))
		case accepted.request != request && !replaces:
			return acceptance{conflict: true}, new(keyRefusal(reused, settings.ReusedBody, "",
				"the key "+call.Key+" was used before, for another request"))
		case accepted.hasFailed:
			return acceptance{}, new(
				refusal(http.StatusInternalServerError, "the first request with the key "+call.Key+" has failed"),
			)
		case accepted.result.Refusal != 0:
			return refusedWith(accepted.result, call)
		}
	}
	if accepted.replayed {
		return accepted, nil
	}
	accepted = acceptance{id: idOf(call), key: key, request: request, operation: operation, date: s.gate.Date()}
	accepted.result = s.account.execute(s.gate.Date(), call, isDeclined)
	if result := accepted.result; result.Refusal != 0 {
		if key != "" && (scenario.IsSuccess(result.Refusal) || result.IsDeclined && call.definition.Key.KeepsErrors) {
			s.acceptances[key] = accepted
		}
		return refusedWith(result, call)
	}
	accepted.id, accepted.replayed = cmp.Or(accepted.result.ID, accepted.id), accepted.result.IsRepeat
	if accepted.id == "" {
		accepted.id = s.newID(call)
	}
	if key != "" {
		s.acceptances[key] = accepted
	}
	if !accepted.replayed {
		if call.Ref != "" {
			s.idsByRef[call.Ref] = append(s.idsByRef[call.Ref], accepted.id)
		}
		s.keepDocument(call)
		s.addEffect(operation, call)
	}
	accepted.declined = isDeclined // a subscription is made all the same, as incomplete
	return accepted, nil
}

func refusedWith(result provider.Result, call call) (acceptance, *reply) {
	return acceptance{result: result, declined: result.IsDeclined}, refusalIn(result, call)
}

// addEffect records the call's side effect in the history. The caller holds the mutex.
func (s *Service) addEffect(operation int, call call) {
	s.effects++
	s.gate.AddEffects(history.Effect{
		Place: s.name, Kind: history.CallEffect, Object: call.Name, ID: call.Key, After: call.content(),
		Transaction: s.effects, Operation: operation,
	})
}

// keepError stores a failure under an idempotency key, so that every retry with that key fails too.
func (s *Service) keepError(key string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	accepted := s.acceptances[key]
	accepted.hasFailed = true
	s.acceptances[key] = accepted
}

// content returns the call's payload as a plain JSON value.
func (c *call) content() map[string]any {
	content := map[string]any{"method": c.method, "path": c.path, "fields": c.Fields}
	if !c.structured && c.Body != "" {
		content["body"] = c.Body
	}
	return content
}

// Waits returns the observed client timeouts: for each call that a fault left without a response, how long the worker
// waited before it disconnected or exited. Calls that are still waiting are omitted.
func (s *Service) Waits() []time.Duration {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Clone(s.waits)
}

// newID returns the next id, such as push-msg-0001. The caller holds the mutex.
func (s *Service) newID(call call) string {
	prefix := call.definition.ID
	if example := call.exampleFields()["id"]; example != nil && prefix == "" {
		s.lastIDs[""]++
		return idLike(example, s.lastIDs[""])
	}
	if prefix != "" {
		return s.nextID(prefix)
	}
	prefix = s.name + "-msg-"
	s.lastIDs[prefix]++
	return fmt.Sprintf("%s%04d", prefix, s.lastIDs[prefix])
}

// nextID returns the next id with a prefix, such as pi_1. The caller holds the mutex.
func (s *Service) nextID(prefix string) string {
	s.lastIDs[prefix]++
	return fmt.Sprint(prefix, s.lastIDs[prefix])
}

// saveReply keeps the fields of a reply, for later calls about the same id, and for replays of the same call.
func (s *Service) saveReply(call call, accepted acceptance, fields map[string]any) {
	if accepted.id == "" || accepted.replayed || accepted.result.Body != nil {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.objects[accepted.id] = fields
	if accepted.key != "" {
		accepted.replyFields = fields
		s.acceptances[accepted.key] = accepted
	}
}
