package fakes_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

func TestABreakpointStopsARequestBeforeAndAfterAcceptance(t *testing.T) {
	for _, phase := range []history.Phase{history.Request, history.Reply} {
		policy := newHoldAt("push.send", phase)
		s := newTestService(t, "push", push, "", policy)
		call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		s.expectStoppedAt(phase, history.Pending)
		s.resolve(policy.breakpoint, fault.Target.Release)
		s.awaitDone(policy.breakpoint) // the call is now in the journal, even if the caller has no reply yet
		record := s.onlyRecord()
		if !record.Accepted || phase == history.Reply && record.Outcome != history.Replied {
			t.Errorf("released at %s: %+v", phase, record)
		}
		expectReply(t, call.result(), 200, `{"id":"push-msg-0001","replayed":false}`)

		if history := historyOf(s); history != "a.1 call request push.send#1 (POST /send) key=k\n"+
			"a.1 call reply push.send#1 (POST /send) key=k" {
			t.Errorf("history:\n%s", history)
		}
	}
}

func historyOf(s *testService) string {
	var lines []string
	for _, e := range s.gate.History().Events() {
		lines = append(lines, e.Detailed())
	}
	return strings.Join(lines, "\n")
}

func TestABreakpointStopsOnlyItsOwnCall(t *testing.T) {
	policy := newHoldAt("sms.send", history.Request)
	s := newTestService(t, "sms", sms, "", policy)
	expectReply(t, s.query("task-1"), 200, `{"ref":"task-1","count":0,"ids":[]}`)
	call := s.begin("POST", "/send", `{"ref":"task-1"}`)
	s.awaitReached(policy.breakpoint)
	// Meanwhile, the same worker's other calls get through.
	expectReply(t, s.sendRef("task-2"), 200, `{"id":"sms-msg-0001"}`)
	s.resolve(policy.breakpoint, fault.Target.Release)
	expectReply(t, call.result(), 200, `{"id":"sms-msg-0002"}`)
}

func TestAHeldReplyHasTheStateBeforeTheBreakpoint(t *testing.T) {
	policy := newHoldAt("sms.query", history.Reply)
	s := newTestService(t, "sms", sms, "", policy)
	call := s.begin("GET", "/messages?ref=task-1", "")
	s.awaitReached(policy.breakpoint)
	s.sendRef("task-1")
	s.resolve(policy.breakpoint, fault.Target.Release)
	expectReply(t, call.result(), 200, `{"ref":"task-1","count":0,"ids":[]}`)
}

func TestSeverClosesTheConnectionWithoutAReply(t *testing.T) {
	for _, phase := range []history.Phase{history.Request, history.Reply} {
		policy := newHoldAt("push.send", phase)
		s := newTestService(t, "push", push, "", policy)
		call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		s.resolve(policy.breakpoint, fault.Target.Sever)
		s.awaitDone(policy.breakpoint)
		if got := call.result(); !errors.Is(got.err, io.EOF) {
			t.Errorf("severed at %s: got %+v", phase, got)
		}
		s.expectStoppedAt(phase, history.Severed)
	}
}

func TestABlackholeLastsUntilTheCallerHangsUp(t *testing.T) {
	for _, phase := range []history.Phase{history.Request, history.Reply} {
		policy := newHoldAt("push.send", phase)
		s := newTestService(t, "push", push, "", policy)
		call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		s.resolve(policy.breakpoint, fault.Target.Blackhole)
		s.awaitDone(policy.breakpoint)
		s.expectStoppedAt(phase, history.Blackholed)
		call.hangUp()
		s.settle()
		s.expectStoppedAt(phase, history.Blackholed)
	}
}

func TestAFaultCanReplyInPlaceOfTheService(t *testing.T) {
	policy := newHoldAt("push.send", history.Request)
	s := newTestService(t, "push", push, "", policy)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitReached(policy.breakpoint)
	s.resolve(policy.breakpoint, func(held fault.Target) { held.Fail("503") })
	if got := call.result(); got.status != 503 {
		t.Errorf("got %+v", got)
	}
	s.expectStoppedAt(history.Request, "")
}

func TestAHeldRequestCountsEvenIfItsCallerHangsUp(t *testing.T) {
	policy := newHoldAt("push.send", history.Request)
	s := newTestService(t, "push", push, "", policy)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitReached(policy.breakpoint)
	call.hangUp()
	s.expectStoppedAt(history.Request, "")
	s.resolve(policy.breakpoint, fault.Target.Release)
	s.settle()
	if record := s.onlyRecord(); !record.Accepted || record.Outcome != history.Replied {
		t.Errorf("after the release: %+v", record)
	}
}

func TestADeadWorkersHeldRequestDoesNotArrive(t *testing.T) {
	policy := newHoldAt("push.send", history.Request)
	s := newTestService(t, "push", push, "", policy)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitReached(policy.breakpoint)
	s.gate.MarkDead(history.WorkerID{Worker: "a", Incarnation: 1})
	s.awaitDone(policy.breakpoint)
	late := s.begin("POST", "/send", "{}", "Idempotency-Key", "k2")
	call.hangUp() // until now, the worker must see nothing, not even a closed connection
	late.hangUp()
	s.settle()
	s.expectStoppedAt(history.Request, "")
	// The calls of its next incarnation arrive.
	s.url, _ = s.connect("a", 2)
	expectReply(t, s.send("k"), 200, `{"id":"push-msg-0001","replayed":false}`)
	if record := s.onlyRecord(); record.Worker != "a" || record.Incarnation != 2 {
		t.Errorf("record %+v", record)
	}
}

func TestADeadWorkersAcceptedRequestStaysAccepted(t *testing.T) {
	policy := newHoldAt("push.send", history.Reply)
	s := newTestService(t, "push", push, "", policy)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitReached(policy.breakpoint)
	s.gate.MarkDead(history.WorkerID{Worker: "a", Incarnation: 1})
	s.awaitOutcome(history.Abandoned)
	call.hangUp() // until now, the worker must see nothing, not even a closed connection
	s.settle()
	if record := s.onlyRecord(); !record.Accepted || record.Outcome != history.Abandoned {
		t.Errorf("record %+v", record)
	}
}

func TestClosingDropsHeldRequests(t *testing.T) {
	for _, name := range []string{"server", "service"} {
		policy := newHoldAt("push.send", history.Request)
		s := newTestService(t, "push", push, "", policy)
		call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
		s.awaitReached(policy.breakpoint)
		if name == "server" {
			s.server.Close()
		} else {
			s.Close()
		}
		if got := call.result(); got.err == nil || errors.Is(got.err, context.Canceled) {
			t.Errorf("closing the %s: got %+v", name, got)
		}
		s.expectStoppedAt(history.Request, "")
	}
}

func TestHistoryHasWholeCallsWithoutCredentials(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	s.call("POST", "/send?now=1", `{"to":"me"}`, "Idempotency-Key", "k",
		"Authorization", "Bearer 12345678", "Cookie", "a=1")
	events := s.gate.History().Final(strings.Clone).Events()
	const asked = "POST /send?now=1\nAccept-Encoding: gzip\nAuthorization: …\nConnection: close\nContent-Length: 11\nCookie: …\n" +
		"Idempotency-Key: k\nUser-Agent: Go-http-client/1.1\n\n" + `{"to":"me"}`
	if events[0].Text != asked {
		t.Errorf("asked\n%s\nwant\n%s", events[0].Text, asked)
	}
	const got = "200 OK\nContent-Type: application/json\n\n" + `{"id":"push-msg-0001","replayed":false}`
	if events[1].Text != got {
		t.Errorf("got\n%s\nwant\n%s", events[1].Text, got)
	}
}
