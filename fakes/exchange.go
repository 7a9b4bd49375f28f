package fakes

import (
	"net/http"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/scenario"
)

// exchange is one call to a service, and its reply.
type exchange struct {
	gatedCall
	call  call
	entry *scenario.ScriptEntry // of the script; nil if the script has none for this call
}

// serve handles one request: a call, or a read of the service's log.
func (s *Service) serve(gated gatedCall, r *http.Request) connAction {
	if s.logPath != "" && r.Method == http.MethodGet && r.URL.Path == s.logPath {
		s.writeLog(gated.writer)
		return keepOpen
	}
	x := &exchange{gatedCall: gated, call: s.read(r)}
	return x.run()
}

// run handles one call, from its request to its reply. The package comment explains the order. An incomplete call is
// only recorded: it has no event.
func (x *exchange) run() connAction {
	service, e := x.server.service, x.event()
	if !x.call.incomplete && !x.askGate(&e) {
		return x.action
	}
	x.number, x.entry = service.record(x.server.id, x.call)
	if x.call.incomplete {
		return hangUp
	}
	answer := x.process()
	service.updateRecord(x.number, func(record *Record) { record.Reply = string(answer.body) })
	x.decision.ReportApplied()
	e.Phase, e.RequestNth, e.Raw = fault.Reply, e.Nth, answer.raw()
	if !x.askGate(&e) {
		return x.action
	}
	return x.reply(answer)
}

// event returns the event of the call. A call that system.yaml does not list has no name, so no scenario can hold it.
func (x *exchange) event() fault.Event {
	e := x.requestEvent(fault.Call, x.call.method, x.call.path)
	e.Access = fault.Changes
	if x.call.method == http.MethodGet || x.call.method == http.MethodHead {
		e.Access = fault.Reads
	}
	if x.call.name != "" {
		e.Names = []string{scenario.CallName(x.server.service.name, x.call.name)}
	}
	var details []string
	if x.call.key != "" {
		details = append(details, "key="+x.call.key)
	}
	if x.call.ref != "" {
		details = append(details, "ref="+x.call.ref)
	}
	e.Detail, e.Raw = strings.Join(details, " "), x.call.raw
	return e
}

// process does the service's work between the two gates: it accepts the call, or does not, and makes the answer.
func (x *exchange) process() answer {
	if x.call.violation != "" {
		return refusal(x.call.status, x.call.violation)
	}
	service := x.server.service
	var accepted acceptance
	if x.call.kind == RequestRecord && (x.entry == nil || x.entry.Accept == nil || *x.entry.Accept) {
		var refusalStatus int
		if accepted, refusalStatus = service.accept(x.number, x.call); refusalStatus != 0 {
			return refusal(refusalStatus, "the key "+x.call.key+" was used before, for another request")
		}
	}
	answer := service.answer(x.call, x.entry, accepted)
	if answer.silence != "" || !x.call.grpc && !scenario.Status(answer.status).IsGRPC() {
		return answer
	}
	if err := answer.pack(&x.call); err != nil {
		service.updateRecord(x.number, func(record *Record) { record.Violation = err.Error() })
		return refusal(http.StatusInternalServerError, err.Error())
	}
	return answer
}
