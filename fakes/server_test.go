package fakes_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
)

func TestFiftyCallersAtOnce(t *testing.T) {
	const callers, calls = 50, 4
	s := newTestService(t, "push", push, "", nil)
	urls := make([]string, callers)
	for i := range urls {
		urls[i], _ = s.connect(fmt.Sprintf("w%02d", i), 1)
	}
	together(callers, func(i int) {
		client := &http.Client{Transport: &http.Transport{}} // reuses its connection
		defer client.CloseIdleConnections()
		for call := range calls {
			request, err := http.NewRequest("POST", urls[i]+"/send", strings.NewReader("{}"))
			if err != nil {
				t.Error(err)
				return
			}
			// Two workers share each key.
			request.Header.Set("Idempotency-Key", fmt.Sprintf("k-%d-%d", i/2, call))
			if got := do(t.Context(), client, request); got.status != 200 {
				t.Errorf("caller %d: %+v", i, got)
			}
		}
	})
	expectCounts(t, s.Counts(), counts{
		Requests: callers * calls, Acceptances: callers * calls, Effects: callers * calls / 2,
	})
	perWorker := map[string]int{}
	for i, record := range s.Journal() {
		perWorker[record.Worker]++
		if record.Number != i+1 || record.Nth != i+1 {
			t.Errorf("record %d is %+v", i, record)
		}
	}
	for worker, count := range perWorker {
		if count != calls {
			t.Errorf("%s made %d calls", worker, count)
		}
	}
}

func TestEachCallOnAConnectionHasItsOwnReply(t *testing.T) {
	script := "send: [{request: 2, answer: reset}]"
	s := newTestService(t, "push", push, script, nil)
	transport := &http.Transport{MaxConnsPerHost: 1}
	client := &http.Client{Transport: transport}
	defer client.CloseIdleConnections()
	send := func(key string) result {
		// If a connection dies, Go repeats a request that has a key. It can't do so without GetBody.
		request := newRequest(t, "POST", s.url+"/send", "x", "Idempotency-Key", key)
		request.GetBody = nil
		return do(t.Context(), client, request)
	}
	expectReply(t, send("k1"), 200, `{"id":"push-msg-0001","replayed":false}`)
	if got := send("k2"); got.err == nil {
		t.Errorf("got %+v", got)
	}
	expectReply(t, send("k3"), 200, `{"id":"push-msg-0003","replayed":false}`)
	expectCounts(t, s.Counts(), counts{Requests: 3, Acceptances: 3, Effects: 3})
}

func TestASlowCallerDoesNotDelayOthers(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	slow, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close()
	head := "POST /send HTTP/1.1\r\nHost: x\r\nIdempotency-Key: slow\r\nContent-Length: 2\r\n\r\n{"
	if _, err := io.WriteString(slow, head); err != nil {
		t.Fatal(err)
	}
	expectReply(t, s.send("k"), 200, `{"id":"push-msg-0001","replayed":false}`)
	if _, err := io.WriteString(slow, "}"); err != nil {
		t.Fatal(err)
	}
	s.await("two", func(journalRecord) bool { return s.Counts().Acceptances == 2 })
}

func TestSettleWaitsForCallsSentJustBeforeTheEnd(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	const calls = 200
	for i := range calls {
		conn, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		if i%2 == 0 { // a killed process resets connections that have unread data
			if err := conn.(*net.TCPConn).SetLinger(0); err != nil {
				t.Fatal(err)
			}
		}
		fmt.Fprintf(conn, "POST /send HTTP/1.1\r\nHost: x\r\nIdempotency-Key: k%d\r\n"+
			"Content-Length: 0\r\n\r\n", i)
		conn.Close()
		s.settle()
		if got := s.Counts(); got.Requests != i+1 || got.Effects != i+1 {
			t.Fatalf("after %d calls: %+v", i+1, got)
		}
	}
}

func TestSettleFailsWhileACallIsHeld(t *testing.T) {
	policy := newHoldAt("push.send", history.Request)
	s := newTestService(t, "push", push, "", policy)
	call := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitReached(policy.breakpoint)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := s.trySettle(ctx)
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "calls of a.1") {
		t.Errorf("settled: %v", err)
	}
	s.resolve(policy.breakpoint, fault.Target.Release)
	call.result()
	s.settle()
}

func TestClosingAServerLeavesTheServiceOpen(t *testing.T) {
	s := newTestService(t, "push", push, "", nil)
	if _, err := s.NewServer("a", 1); err == nil {
		t.Error("one incarnation got two servers")
	}
	s.server.Close()
	s.server.Close()
	if got := s.send("k"); got.err == nil {
		t.Errorf("a closed server answered: %+v", got)
	}
	s.url, _ = s.connect("a", 2)
	if got := s.send("k"); got.status != 200 {
		t.Errorf("the next incarnation got no answer: %+v", got)
	}
	s.Close()
	s.Close()
	if _, err := s.NewServer("a", 3); !errors.Is(err, fakes.ErrClosed) {
		t.Errorf("a server of a closed service: %v", err)
	}
	expectCounts(t, s.Counts(), counts{Requests: 1, Acceptances: 1, Effects: 1})
}

func TestCloseLeavesNothingRunning(t *testing.T) {
	s := newTestService(t, "push", push, "send: [{answer: hang}]", nil)
	hanging := s.begin("POST", "/send", "{}", "Idempotency-Key", "k")
	s.awaitOutcome(history.Hung)
	idle, err := net.Dial("tcp", strings.TrimPrefix(s.url, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()
	s.Close()
	if got := hanging.result(); got.err == nil {
		t.Errorf("got %+v", got)
	}
	// A connection's goroutine runs briefly after it reports that it is done.
	ctx, cancel := realtime.WithDeadline(t.Context(), patience)
	defer cancel()
	ended := func(context.Context) (bool, error) { return goroutinesOfFakes() == "", nil }
	if err := realtime.Until(ctx, ended); err != nil {
		t.Errorf("still running: %v\n%s", err, goroutinesOfFakes())
	}
}

// goroutinesOfFakes returns the stacks of the goroutines that serve a service.
func goroutinesOfFakes() string {
	all := make([]byte, 1<<20)
	all = all[:runtime.Stack(all, true)]
	var serving []string
	for goroutine := range strings.SplitSeq(string(all), "\n\n") {
		if strings.Contains(goroutine, "net/http.(*conn).serve") ||
			strings.Contains(goroutine, "lostreply/fakes.") {
			serving = append(serving, goroutine)
		}
	}
	return strings.Join(serving, "\n\n")
}

// callerVariable names an environment variable. If set, the test binary acts as a worker that calls that URL once.
const callerVariable = "FAKES_TEST_CALL"

func TestMain(m *testing.M) {
	if url := os.Getenv(callerVariable); url != "" {
		request, err := http.NewRequest("POST", url+"/send", bytes.NewReader([]byte("{}")))
		if err != nil {
			panic(err)
		}
		request.Header.Set("Idempotency-Key", "k")
		_, err = http.DefaultClient.Do(request)
		fmt.Println(err)
		return
	}
	os.Exit(m.Run())
}

func TestTheCallOfAKilledProcessIsRecorded(t *testing.T) {
	s := newTestService(t, "push", push, "send: [{request: 1, answer: hang}, {request: 2}]", nil)
	worker := exec.Command(os.Args[0])
	worker.Env = append(os.Environ(), callerVariable+"="+s.url)
	if err := worker.Start(); err != nil {
		t.Fatal(err)
	}
	hung := s.awaitOutcome(history.Hung)
	if err := worker.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = worker.Wait() // "signal: killed"
	s.settle()
	if record := s.onlyRecord(); !reflect.DeepEqual(record, hung) || !record.Accepted {
		t.Errorf("record %+v", record)
	}
	if unused := s.Unused(); len(unused) != 1 || unused[0].Request != 2 {
		t.Errorf("unused entries %+v", unused)
	}
	s.server.Close()
	s.url, _ = s.connect("b", 1)
	expectReply(t, s.send("k"), 200, `{"id":"push-msg-0001","replayed":true}`)
	if unused := s.Unused(); unused != nil {
		t.Errorf("unused entries %+v", unused)
	}
}
