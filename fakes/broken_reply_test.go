package fakes_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"syscall"
	"testing"

	"lostreply/harness/history"
)

func noRedirect() *http.Client {
	client := caller()
	client.CheckRedirect = func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}
	return client
}

func TestHangLastsUntilTheCallerLeaves(t *testing.T) {
	s := newTestService(t, "push", push, "send: [{answer: hang}]", nil)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	record := s.awaitOutcome(history.Hung)
	if !record.Accepted || record.Status != 0 {
		t.Errorf("record %+v", record)
	}
	select {
	case got := <-call.done:
		t.Fatalf("a hanging call ended: %+v", got)
	default:
	}
	call.hangUp()
	s.settle()
}

func TestResetIsAResetConnection(t *testing.T) {
	for _, accepted := range []bool{true, false} {
		script := fmt.Sprintf("send: [{accept: %t, answer: reset}]", accepted)
		s := newTestService(t, "push", push, script, nil)
		if got := s.send("k"); !errors.Is(got.err, syscall.ECONNRESET) {
			t.Errorf("got %+v, want ECONNRESET", got)
		}
		record := s.onlyRecord()
		if record.Accepted != accepted || record.Status != 0 || record.Outcome != history.Reset {
			t.Errorf("record %+v", record)
		}
	}
}

func TestTruncatedBodyEndsUnexpectedly(t *testing.T) {
	for bytes, want := range []string{"", "{", `{"`} {
		s := newTestService(t, "push", push, fmt.Sprintf("send: [{answer: {truncate: %d}}]", bytes), nil)
		got := s.send("k")
		if got.status != 200 || got.body != want || !errors.Is(got.err, io.ErrUnexpectedEOF) {
			t.Errorf("truncate %d: got %+v", bytes, got)
		}
		if record := s.onlyRecord(); record.Outcome != history.Truncated || record.Status != 200 {
			t.Errorf("record %+v", record)
		}
	}
}

func TestTruncatingAtTheEndStillAnnouncesMore(t *testing.T) {
	for _, answer := range []string{`{truncate: 5, body: "12345"}`, "{truncate: 4000}"} {
		s := newTestService(t, "push", push, "send: [{answer: "+answer+"}]", nil)
		if got := s.send("k"); got.body == "" || !errors.Is(got.err, io.ErrUnexpectedEOF) {
			t.Errorf("got %+v", got)
		}
	}
}

func TestStallSendsPartAndWaitsForTheCallerToHangUp(t *testing.T) {
	s := newTestService(t, "push", push, `send: [{answer: {body: "0123456789", stall: 4}}]`, nil)
	request := newRequest(t, "POST", s.url+"/send", "", "Idempotency-Key", "k")
	response, err := caller().Do(request.WithContext(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	part := make([]byte, 4)
	if _, err := io.ReadFull(response.Body, part); err != nil || string(part) != "0123" {
		t.Fatalf("read %q, %v", part, err)
	}
	if response.ContentLength != 10 {
		t.Errorf("announced %d bytes", response.ContentLength)
	}
	if record := s.onlyRecord(); record.Outcome != history.Stalled || record.Status != 200 {
		t.Errorf("record %+v", record)
	}
	response.Body.Close()
	s.settle()
}
