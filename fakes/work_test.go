package fakes_test

import (
	"context"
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
	"lostreply/harness/realtime"
	"lostreply/harness/sandbox/network"
)

// net/http and the mail server wait for the next bytes while a call is handled. The clock must stand still all the same.
// It must be able to move while a step holds the call, and after the reply.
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
			work, err := realtime.NewWork(new(atomic.Uint64))
			if err != nil {
				t.Fatal(err)
			}
			defer work.Close()
			becomesIdle := func(limit time.Duration) bool {
				ctx, cancel := realtime.WithDeadline(t.Context(), limit)
				defer cancel()
				return realtime.Until(ctx, func(context.Context) (bool, error) {
					_, idle := work.Idle()
					return idle, nil
				}) == nil
			}
			hold := newHoldAt("push.send", history.Reply)
			s := newTestService(t, "push", push, "", hold)
			if name == "mail" {
				hold.name = "smtp.send"
				s = newMailService(t, "", hold)
			}
			s.gate.BeforeRequest = func(op *history.Operation) {
				if becomesIdle(20 * time.Millisecond) {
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
			if !becomesIdle(patience) {
				t.Error("there is work while the call is held")
			}
			if err := s.gate.Resolve(hold.breakpoint, fault.Release()); err != nil {
				t.Fatal(err)
			}
			if <-done; !becomesIdle(patience) {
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
