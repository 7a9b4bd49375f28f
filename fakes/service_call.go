package fakes

import (
	"net/http"
	"strings"

	"lostreply/harness/fault"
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
	return c.run()
}

// run takes the call along the path in the package comment. An incomplete call is only recorded: it has no event.
func (c *serviceCall) run() connAction {
	service, e := c.server.service, c.event()
	if !c.call.incomplete && !c.askGate(&e) {
		return c.action
	}
	c.number, c.entry = service.record(c.server.id, c.call)
	if c.call.incomplete {
		return hangUp
	}
	reply := c.process()
	service.updateRecord(c.number, func(record *Record) { record.Reply = string(reply.body) })
	c.decision.ReportApplied()
	e.Phase, e.RequestNth, e.Raw = fault.Reply, e.Nth, reply.raw()
	if !c.askGate(&e) {
		return c.action
	}
	return c.sendReply(reply)
}

// event returns the event of the call. A call that system.yaml does not list has no name, so no scenario can hold it.
func (c *serviceCall) event() fault.Event {
	e := c.requestEvent(fault.Call, c.call.method, c.call.path)
	e.Access = fault.Changes
	if c.call.method == http.MethodGet || c.call.method == http.MethodHead {
		e.Access = fault.Reads
	}
	if c.call.name != "" {
		e.Names = []string{scenario.CallName(c.server.service.name, c.call.name)}
	}
	var details []string
	if c.call.key != "" {
		details = append(details, "key="+c.call.key)
	}
	if c.call.ref != "" {
		details = append(details, "ref="+c.call.ref)
	}
	e.Detail, e.Raw = strings.Join(details, " "), c.call.raw
	return e
}

// process does the service's work between the two events: it accepts or refuses the call, and makes the reply.
func (c *serviceCall) process() reply {
	if c.call.violation != "" {
		return refusal(c.call.status, c.call.violation)
	}
	service := c.server.service
	var accepted acceptance
	if c.call.kind == RequestRecord && (c.entry == nil || c.entry.Accept == nil || *c.entry.Accept) {
		var refusalStatus int
		if accepted, refusalStatus = service.accept(c.number, c.call); refusalStatus != 0 {
			return refusal(refusalStatus, "the key "+c.call.key+" was used before, for another request")
		}
	}
	reply := service.makeReply(c.call, c.entry, accepted)
	if reply.noReply != "" || !c.call.grpc && !scenario.Status(reply.status).IsGRPC() {
		return reply
	}
	if err := reply.pack(&c.call); err != nil {
		service.updateRecord(c.number, func(record *Record) { record.Violation = err.Error() })
		return refusal(http.StatusInternalServerError, err.Error())
	}
	return reply
}
