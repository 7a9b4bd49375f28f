package fakes

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// serviceCall is one call to a fake, from its request to its reply.
type serviceCall struct {
	gatedCall
	call  call
	entry *scenario.ScriptEntry // of the script; nil if the script has none for this call
}

// serve handles one request: a call, or a program's read of the journal.
func (s *Service) serve(gated gatedCall, r *http.Request) connAction {
	if s.logPath != "" && r.Method == http.MethodGet && r.URL.Path == s.logPath {
		s.writeJournal(gated.writer)
		return keepOpen
	}
	c := &serviceCall{gatedCall: gated, call: s.read(r)}
	if err := provider.CheckAmountField(c.call.definition, c.call.sent); err != nil && c.call.Violation == "" {
		c.call.Violation, c.call.rejection = err.Error(), http.StatusUnprocessableEntity
	}
	return c.run()
}

// run reports the request to the fault gate, executes it, reports the response to the gate, and sends it. A partially
// received request is only recorded, so it can't hit a breakpoint.
func (c *serviceCall) run() connAction {
	if c.call.isIncomplete() {
		c.server.recordStray(c.call)
		return hangUp
	}
	c.op = c.server.operationOf(c.call)
	if !c.askGate(history.Request) {
		return c.action
	}
	c.op, c.entry = c.server.service.arrive(c.op, c.call)
	reply := c.execute()
	c.decision.ReportApplied()
	if c.call.definition.IsPage() {
		c.awaitWebhooks()
	}
	if !c.askGate(history.Reply) {
		return c.action
	}
	return c.sendReply(reply)
}

// execute processes a received call and records its outcome.
func (c *serviceCall) execute() (reply reply) {
	var accepted acceptance
	started := c.server.service.change(c.op.ID, func() { reply, accepted = c.process() })
	if accepted.key != "" && c.call.definition.Key.KeepsErrors {
		c.key = accepted.key
	}
	if reply.middle() > 0 {
		c.stream = &reply
	}
	c.note(func(call *history.Call) {
		call.Accepted, call.Replayed, call.ID = accepted.id != "", accepted.replayed, accepted.id
		call.Conflict, call.Declined, call.ByBuyer = accepted.conflict, accepted.declined, c.call.definition.IsPage()
		call.Rejected, call.Subscription = accepted.rejected, started
		call.Parents, call.Sum, call.ExpiresIn = accepted.result.Parents, accepted.result.Sum, accepted.expiresIn
		call.Reply, call.Recalled, call.Violation = string(reply.body), reply.recalled, c.call.Violation
		if c.stream != nil {
			call.Stream = reply.format()
		}
		if call.Generates && call.Accepted {
			call.Tokens = tokensOf(c.call, reply)
		}
	})
	c.op.Reply = history.Message{Detail: c.op.Request.Detail, Raw: reply.raw()}
	return reply
}

// operationOf describes a call for the history. A call that system.yaml does not list has no name, so no scenario can
// hold it.
func (s *Server) operationOf(call call) history.Operation {
	op := history.Operation{
		WorkerID: s.id, Kind: history.ServiceCall, To: s.service.name, Server: s.service.displayName,
		Command: history.Command{Verb: call.method, Object: call.path}, Access: history.Changes,
		Parameters: call.Fields,
	}
	if call.Name != "" {
		op.Names = []string{scenario.CallName(s.service.name, call.Name)}
	}
	switch {
	case call.mail && call.method == "DATA":
		op.Story = "sends a mail to " + call.path
	case call.definition.IsPage():
	case call.mail:
		op.Access = history.Configures
	case call.method == http.MethodGet || call.method == http.MethodHead || call.onlyReads():
		op.Access = history.Reads
	}
	var details []string
	if call.Key != "" {
		details = append(details, "key="+call.Key)
	}
	if call.Ref != "" {
		details = append(details, "ref="+call.Ref)
	}
	op.Request = history.Message{Detail: strings.Join(details, " "), Raw: call.raw}
	return op
}

// arrive puts a call into the journal. It returns the operation as it is recorded, and the entry of the script that
// matches the call, or nil. One lock covers both, so that the journal and the script count calls in the same order.
func (s *Service) arrive(op history.Operation, call call) (history.Operation, *scenario.ScriptEntry) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.arrivals++
	s.arrivalsByKind[call.Kind]++
	op.Call = new(call.Call)
	op.Call.Number, op.Call.Nth = s.arrivals, s.arrivalsByKind[call.Kind]
	op.Call.Does, op.Call.Done = call.definition.Verbs()
	op.Call.Generates = call.definition.Does == scenario.DoesGenerate
	op = *s.gate.Put(op)
	s.countForScript(call)
	entry := s.findEntry(call)
	if entry == nil || call.Violation != "" {
		return op, nil
	}
	s.used[entry] = true
	return op, entry
}

// recordStray records a call, such as a malformed request, in the service's journal only. No fault can be injected into
// it.
func (s *Server) recordStray(call call) { s.service.arrive(s.operationOf(call), call) }

// recordRefusal records that net/http could not read what the worker sent, and is about to reply with this status
// line. Incomplete headers are not a violation: the worker may have been killed while it was writing.
func (s *Server) recordRefusal(line string, incomplete bool) {
	stray := newCall("", "")
	stray.Outcome = history.Incomplete
	if !incomplete {
		stray.Outcome, stray.Violation = history.Replied, "the request is not valid HTTP/1.1; replied: "+line
		_, _ = fmt.Sscanf(line, "%s %d", new(string), &stray.Status) // net/http writes a valid line
	}
	if stray.Status == http.StatusRequestHeaderFieldsTooLarge {
		s.service.reportLimit(fmt.Sprintf("headers of more than %d KiB", maxHeaderBytes>>10))
	}
	s.recordStray(stray)
}

// process accepts or rejects the call and builds the response. It runs between the request event and the reply event.
func (c *serviceCall) process() (reply, acceptance) {
	service, accepted := c.server.service, acceptance{}
	var refused *reply
	if c.call.Violation != "" {
		return refusal(c.call.rejection, c.call.Violation), accepted
	}
	if service.rejects(c.op) {
		status := http.StatusBadRequest
		if c.call.mail {
			status = 554 // RFC 5321, section 4.2.3
		}
		return refusal(status, "refused for good"), acceptance{rejected: true}
	}
	if c.call.Kind == history.RequestCall && (c.entry == nil || c.entry.Accept == nil || *c.entry.Accept) {
		isDeclined := service.isDeclined(c.call)
		if c.call.definition.IsPage() {
			return service.visit(c.op, c.call, isDeclined)
		}
		accepted, refused = service.accept(c.op.ID, c.call, isDeclined)
	} else if c.call.Kind == history.ReadCall && c.call.Name != "" {
		service.mutex.Lock()
		accepted.result = service.account.execute(service.gate.Date(), c.call, false)
		refused = refusalIn(accepted.result, c.call)
		service.mutex.Unlock()
	}
	if refused != nil {
		return *refused, accepted
	}
	reply := service.makeReply(c.call, c.entry, accepted)
	if accepted.replayed && accepted.key != "" && c.entry == nil && scenario.IsSuccess(reply.status) {
		reply.status = cmp.Or(c.call.definition.Key.Replayed, reply.status)
	}
	if reply.noReply != "" || !c.call.grpc && !scenario.Status(reply.status).IsGRPC() {
		return reply, accepted
	}
	if err := reply.pack(&c.call); err != nil {
		c.call.Violation = err.Error()
		return refusal(http.StatusInternalServerError, err.Error()), accepted
	}
	return reply, accepted
}

// Reject makes the service permanently reject later calls that have the given name, such as "send", and contain word.
// An empty word matches every call.
func (s *Service) Reject(call, word string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.rejections = append(s.rejections, [2]string{call, word})
}

func (s *Service) rejects(op history.Operation) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.ContainsFunc(s.rejections, func(each [2]string) bool {
		hasWord := each[1] == "" || slices.Contains(op.CallWords(), each[1])
		return op.Call.Kind == history.RequestCall && op.Call.Name == each[0] && hasWord
	})
}
