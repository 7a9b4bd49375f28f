package fakes_test

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"lostreply/fakes"
	"lostreply/harness/history"
)

func TestAnInvalidCallIsRefusedAndRecorded(t *testing.T) {
	const request, stray = history.RequestCall, history.StrayCall
	key := []string{"Idempotency-Key", "k"}
	for _, wrong := range []struct {
		name, defined, method, path, body string
		headers                           []string
		kind                              history.CallKind
		status                            int
		problem                           string
	}{
		{"wrong path", push, "POST", "/refunds?x=1", "{}", key, stray, 404,
			"service has no such call: add it to its calls in system.yaml, such as " +
				"`refunds: {post: /refunds, key: Idempotency-Key}`"},
		{"path without a name", push, "DELETE", "/send/7", "", nil, stray, 404, "`NAME: {delete: /send/7}`"},
		{"wrong method", push, "PUT", "/send", "{}", nil, stray, 404, "`send: {put: /send}`"},
		{"header is missing", "calls: {push: {post: /p, headers: [TTL]}}", "POST", "/p", "", nil, request, 400,
			"header TTL is missing"},
		{"body too long", push, "POST", "/send", strings.Repeat("x", fakes.MaxBodyBytes+1), key,
			request, 413, "the body is longer than 1048576 bytes"},
	} {
		t.Run(wrong.name, func(t *testing.T) {
			s := newTestService(t, "service", wrong.defined, "", nil)
			got := s.call(wrong.method, wrong.path, wrong.body, wrong.headers...)
			if got.status != wrong.status || !strings.Contains(got.body, wrong.problem) {
				t.Errorf("got %d %q (%v), want %d %q", got.status, got.body, got.err, wrong.status, wrong.problem)
			}
			record := s.onlyRecord()
			if record.Accepted || record.Kind != wrong.kind || record.Status != wrong.status ||
				!strings.Contains(record.Violation, wrong.problem) {
				t.Errorf("record %+v", record)
			}
			if totals := s.Counts(); totals.Violations != 1 || totals.Acceptances != 0 {
				t.Errorf("totals %+v", totals)
			}
		})
	}
}

func TestARefIsAFieldOrAHeader(t *testing.T) {
	for _, each := range []struct{ name, ref, path, body, header, want string }{
		{"text", "ref", "/x", ` {"ref":"täsk"} `, "", "täsk"},
		{"number", "ref", "/x", `{"ref":9007199254740993}`, "", "9007199254740993"},
		{"nested", "task.name", "/x", `{"task":{"name":"t"}}`, "", "t"},
		{"parameter", "ref", "/x?ref=a%20b", "", "", "a b"},
		{"header", "X-Ref", "/x", "", "t", "t"},
		{"part of the path", "kind", "/x", "", "", "x"},
		{"none", "ref", "/x", "no JSON", "", ""},
	} {
		t.Run(each.name, func(t *testing.T) {
			s := newTestService(t, "service", `calls: {send: {post: "/{kind}", ref: `+each.ref+"}}", "", nil)
			s.call("POST", each.path, each.body, "X-Ref", each.header)
			if record := s.onlyRecord(); record.Violation != "" || record.Ref != each.want {
				t.Errorf("record %+v", record)
			}
		})
	}
}

// raw sends bytes on a new connection and returns the whole reply.
func (s *testService) raw(text string) string {
	s.t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
	if err != nil {
		s.t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, text); err != nil {
		s.t.Fatal(err)
	}
	if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
		s.t.Fatal(err)
	}
	reply, err := io.ReadAll(conn)
	if err != nil && !errors.Is(err, net.ErrClosed) {
		s.t.Logf("reading the reply: %v", err)
	}
	return string(reply)
}

func TestBytesThatAreNotHTTPAreAViolation(t *testing.T) {
	tests := []struct {
		name   string
		text   string
		status int
	}{
		{"garbage", "HELO service\r\n\r\n", 400},
		{"no host", "POST /send HTTP/1.1\r\n\r\n", 400},
		{"endless header", "POST /send HTTP/1.1\r\nHost: x\r\nX: " +
			strings.Repeat("x", 80<<10) + "\r\n\r\n", 431},
	}
	for _, wrong := range tests {
		t.Run(wrong.name, func(t *testing.T) {
			s := newTestService(t, "push", push, "", nil)
			s.raw(wrong.text)
			s.settle()
			record := s.onlyRecord()
			if record.Kind != history.StrayCall || record.Status != wrong.status ||
				!strings.HasPrefix(record.Violation, "the request is not valid HTTP/1.1") {
				t.Errorf("record %+v", record)
			}
		})
	}
}

func TestIncompleteCallIsNotARequest(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	head := "POST /send HTTP/1.1\r\nHost: x\r\nIdempotency-Key: k\r\n"
	if got := s.raw(head + "Content-Length: 5\r\n\r\n12"); got != "" {
		t.Errorf("answered %q", got)
	}
	s.settle()
	record := s.onlyRecord()
	if record.Kind != history.StrayCall || record.Outcome != history.Incomplete ||
		record.Accepted || record.Violation != "" {
		t.Errorf("record %+v", record)
	}
	// Truncated headers also count as an incomplete call. An empty connection does not.
	s.raw(head)
	s.raw("")
	s.settle()
	expectCounts(t, s.Counts(), counts{Strays: 2})
	// Once complete, the same call counts as a request.
	if got := s.raw(head + "Connection: close\r\nContent-Length: 5\r\n\r\n12345"); got == "" {
		t.Error("no reply")
	}
	expectCounts(t, s.Counts(), counts{Strays: 2, Requests: 1, Acceptances: 1, Effects: 1})
}
