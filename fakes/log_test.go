package fakes_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

// logged is the part of the log that the tests check.
type logged struct {
	Service string
	Records []struct {
		Key, Outcome string
		Reply        *string
		Accepted     bool
	}
}

func readLog(t *testing.T, s *testService) logged {
	t.Helper()
	got := s.call("GET", "/log", "")
	if got.err != nil || got.status != http.StatusOK {
		t.Fatalf("log: %+v", got)
	}
	var log logged
	if err := json.Unmarshal([]byte(got.body), &log); err != nil {
		t.Fatal(err)
	}
	return log
}

func TestReadingTheLogIsNotJournaled(t *testing.T) {
	s := newTestService(t, "push", push+"\nlog: /log", `send:
  - {request: 2, accept: false, answer: {status: 422, body: "no"}}
  - {request: 3, answer: reset}`, nil)
	if log := readLog(t, s); log.Service != "push" || log.Records == nil || len(log.Records) != 0 {
		t.Errorf("log before any call: %+v", log)
	}
	s.send("k1")
	s.send("k2")
	s.send("k3")
	log := readLog(t, s)
	if len(log.Records) != 3 {
		t.Fatalf("log: %+v", log)
	}
	first, second, third := log.Records[0], log.Records[1], log.Records[2]
	if first.Key != "k1" || !first.Accepted || first.Outcome != string(history.Replied) ||
		*first.Reply != `{"id":"push-msg-0001","replayed":false}` {
		t.Errorf("first record: %+v", first)
	}
	if second.Accepted || *second.Reply != "no" {
		t.Errorf("second record: %+v", second)
	}
	if !third.Accepted || third.Reply != nil || third.Outcome != string(history.Reset) {
		t.Errorf("third record: %+v", third)
	}
	expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 2, Effects: 2})
}

func TestALostReplyIsInTheJournal(t *testing.T) {
	breakpoint := newHoldAt("push.send", history.Reply)
	s := newTestService(t, "push", push, "", breakpoint)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k1")
	s.awaitReached(breakpoint.breakpoint)
	if got := s.Journal()[0].Reply; got != `{"id":"push-msg-0001","replayed":false}` {
		t.Errorf("answer while held: %q", got)
	}
	s.resolve(breakpoint.breakpoint, fault.Target.Sever)
	if got := call.result(); got.err == nil {
		t.Errorf("the caller got %+v", got)
	}
	record := s.Journal()[0]
	if record.Reply == "" || record.Outcome != history.Severed || record.Status != 0 {
		t.Errorf("record: %+v", record)
	}
}

func TestWithoutALogItsPathIsACall(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	if got := s.call("GET", "/log", ""); got.body != `{"id":"log"}` {
		t.Errorf("GET /log without a log: %+v", got)
	}
	expectCounts(t, s.Counts(), counts{Reads: 1})
}
