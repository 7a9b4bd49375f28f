package fakes_test

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/network"
	"lostreply/harness/realtime"
)

// net/http and the mail server wait for the next bytes while a call is handled. The clock must stand still all the
// same. It must be able to move while a step holds the call, and after the reply.
func TestACallIsWorkUnlessItIsHeld(t *testing.T) {
	post := func(http2 bool, body string) func(*testService) {
		return func(s *testService) {
			var protocols http.Protocols
			protocols.SetHTTP1(!http2)
			protocols.SetUnencryptedHTTP2(http2)
			client := http.Client{Transport: &http.Transport{Protocols: &protocols}}
			if reply, err := client.Post(s.url+"/send", "application/json", strings.NewReader(body)); err != nil {
				s.t.Error(err)
			} else {
				_ = reply.Body.Close()
			}
		}
	}
	for name, call := range map[string]func(*testService){
		"no body": post(false, ""), "body": post(false, "{}"), "http2": post(true, "{}"), "peer": post(false, "{}"),
		"mail": func(s *testService) { s.mail("ann@example.com") },
	} {
		t.Run(name, func(t *testing.T) {
			work := newWork(t)
			hold := newHoldAt("push.send", history.Reply)
			s := newTestService(t, "push", push, "", hold)
			if name == "mail" {
				hold.name = "smtp.send"
				s = newMailService(t, "", hold)
			}
			s.gate.BeforeRequest = func(op *history.Operation) {
				if becomesIdle(t, work, 20*time.Millisecond) {
					t.Errorf("there is no work while %s is handled", op.Label())
				}
			}
			serve := s.server.Serve
			if name == "peer" {
				serve = servePeer(t, s.gate, work)
			}
			address, err := s.open.Serve("", 0, func(conn net.Conn) { serve(network.Track(conn, work)) })
			if err != nil {
				t.Fatal(err)
			}
			s.url = "http://" + address
			done := make(chan struct{})
			go func() {
				defer close(done)
				call(s)
			}()
			select {
			case <-hold.breakpoint.Reached():
			case <-done:
				t.Fatal("the call was not held")
			}
			if !becomesIdle(t, work, patience) {
				t.Error("there is work while the call is held")
			}
			if err := s.gate.Resolve(hold.breakpoint, fault.Release()); err != nil {
				t.Fatal(err)
			}
			if <-done; !becomesIdle(t, work, patience) {
				t.Error("there is work after the reply")
			}
		})
	}
}

// servePeer returns a function that passes a connection's calls on to another program.
func servePeer(t *testing.T, gate *fault.Gate, work *realtime.Work) func(net.Conn) {
	program := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(program.Close)
	server := fakes.NewPeerServer("a", 1, gate)
	t.Cleanup(server.Close)
	return func(conn net.Conn) {
		upstream, err := net.Dial("tcp", program.Listener.Addr().String())
		if err != nil {
			t.Error(err)
			return
		}
		server.ServePeer(conn, network.Track(upstream, work), fakes.Route{Name: "push.send"})
	}
}

// peerCall is a connection from a worker to another program, as the router makes it. The test plays both.
type peerCall struct {
	program     net.Conn
	programSide *network.Side // lostreply's end
}

// beginPeerCall sends the first bytes of a worker, and passes its connection on to the server.
func beginPeerCall(t *testing.T, work *realtime.Work, server *fakes.Server, first string) peerCall {
	t.Cleanup(server.Close)
	pair := func() (ours, theirs net.Conn) {
		ours, theirs, err := network.Pair(work)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = theirs.Close() })
		return ours, theirs
	}
	fromWorker, worker := pair()
	toProgram, program := pair()
	fmt.Fprint(worker, first)
	workerSide, programSide, _ := network.AwaitFirst(fromWorker, toProgram)
	server.ServePeer(workerSide, programSide, fakes.Route{Name: "billing"})
	return peerCall{program: program, programSide: programSide}
}

func newWork(t *testing.T) *realtime.Work {
	work, err := realtime.NewWork(new(atomic.Uint64))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(work.Close)
	return work
}

func becomesIdle(t *testing.T, work *realtime.Work, limit time.Duration) bool {
	ctx, cancel := realtime.WithDeadline(t.Context(), limit)
	defer cancel()
	return realtime.Until(ctx, func(context.Context) (bool, error) {
		_, idle := work.Idle()
		return idle, nil
	}) == nil
}

// stoppedClock is a fakes.Timer whose time never passes.
type stoppedClock struct{ work *realtime.Work }

func (stoppedClock) After(time.Duration, func()) func() bool { return func() bool { return true } }

func (c stoppedClock) Sleep(_ time.Duration, abort <-chan struct{}) {
	c.work.End()
	<-abort
	c.work.Begin()
}

// A program that shuts down closes the connections that it has not accepted. If the first request on one of them waits
// for the clock, the clock must be able to move.
func TestAProgramThatHangsUpBeforeTheFirstRequestIsNoWork(t *testing.T) {
	for name, first := range map[string]string{
		"the request waits for its turn": "GET / HTTP/1.1\r\nHost: billing\r\n\r\n",
		"the worker pauses in the head":  "GET / HTTP/1.1\r\n",
		"the worker pauses in the body":  "POST / HTTP/1.1\r\nHost: billing\r\nContent-Length: 4\r\n\r\nbo",
	} {
		t.Run(name, func(t *testing.T) {
			work := newWork(t)
			server := fakes.NewPeerServer("a", 1, fault.New(holdNothing{}))
			server.Client = &fakes.Client{Time: stoppedClock{work}, Work: work}
			// Only a request that follows another waits for its turn.
			earlier := beginPeerCall(t, work, server, "GET / HTTP/1.1\r\nHost: billing\r\n\r\n")
			if _, err := earlier.program.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
			call := beginPeerCall(t, work, server, first)
			_ = call.program.Close()
			call.programSide.Peek(1) // returns when lostreply has seen the end
			if !becomesIdle(t, work, patience) {
				t.Error("there is work, though nobody has anything to do")
			}
		})
	}
}

// onEvent is a policy that holds nothing, and calls a function for each event.
type onEvent func(history.Event)

func (f onEvent) Decide(e history.Event) *fault.Breakpoint {
	f(e)
	return nil
}

// While a reply has not ended, only the program's connection shows that lostreply is passing it on.
func TestTheReplyOfAProgramIsWork(t *testing.T) {
	work, wasIdle := newWork(t), make(chan bool, 1)
	gate := fault.New(onEvent(func(e history.Event) {
		if e.Phase == history.Reply {
			_, idle := work.Idle()
			wasIdle <- idle
		}
	}))
	call := beginPeerCall(t, work, fakes.NewPeerServer("a", 1, gate), "GET / HTTP/1.1\r\nHost: billing\r\n\r\n")
	if !becomesIdle(t, work, patience) {
		t.Fatal("there is work while the program has the request")
	}
	fmt.Fprint(call.program, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n")
	if <-wasIdle {
		t.Error("there is no work while the reply is on its way")
	}
}
