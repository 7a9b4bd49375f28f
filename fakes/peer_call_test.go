package fakes_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"testing"
	"time"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/network"
	"lostreply/harness/realtime"
)

// connectToProgram connects worker a to a program served by handler. It returns the worker's end of the connection and
// a reader for the replies.
func connectToProgram(
	t *testing.T, gate *fault.Gate, handler http.HandlerFunc,
) (worker net.Conn, replies *bufio.Reader, program *httptest.Server) {
	t.Helper()
	program = httptest.NewServer(handler)
	t.Cleanup(program.Close)
	server := fakes.NewPeerServer("a", 1, gate)
	var open network.Shared
	address, err := open.Serve("", 0, func(near net.Conn) {
		far, err := net.Dial("tcp", program.Listener.Addr().String())
		if err != nil {
			t.Error(err)
		}
		server.ServePeer(near, far, fakes.Route{Name: "billing"})
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	t.Cleanup(open.Close)
	worker, err = net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = worker.Close() })
	if err := worker.SetDeadline(realtime.Now().Add(patience)); err != nil {
		t.Fatal(err)
	}
	return worker, bufio.NewReader(worker), program
}

func TestACallReachesAProgramUnchanged(t *testing.T) {
	var callers []string
	worker, replies, _ := connectToProgram(t, fault.New(holdNothing{}), func(w http.ResponseWriter, r *http.Request) {
		callers = append(callers, r.RemoteAddr)
		got, err := httputil.DumpRequest(r, true)
		if err != nil {
			t.Error(err)
		}
		w.Header()["Date"], w.Header()["Content-Type"] = nil, nil
		w.Header()["Set-Cookie"] = []string{"a=1", "b=2"}
		if len(callers) == 2 {
			w.Header().Set("Connection", "close")
		}
		w.WriteHeader(http.StatusCreated)
		_, _ = w.Write(got)
	})
	const call = "POST /charges?x=%zz HTTP/1.1\r\nHost: billing:3000\r\nContent-Length: 4\r\nX-Forwarded-For: 10.0.0.1\r\n\r\nbody"
	for _, closing := range []string{"", "Connection: close\r\n"} {
		fmt.Fprint(worker, call)
		want := "HTTP/1.1 201 Created\r\n" + closing + fmt.Sprintf("Content-Length: %d\r\n", len(call)) +
			"Set-Cookie: a=1\r\nSet-Cookie: b=2\r\n\r\n" + call
		got := make([]byte, len(want))
		if _, err := io.ReadFull(replies, got); err != nil || string(got) != want {
			t.Errorf("%v, got\n%s\nwant\n%s", err, got, want)
		}
	}
	if _, err := replies.ReadByte(); err != io.EOF {
		t.Errorf("the program closed its end, but the worker read: %v", err)
	}
	if len(callers) != 2 || callers[0] != callers[1] {
		t.Errorf("two calls on one connection came from %s", callers)
	}
}

// slowConn gives a Close the time to overtake each Write.
type slowConn struct {
	net.Conn
	open  context.Context
	close context.CancelFunc
}

func (c slowConn) Write(data []byte) (int, error) {
	delay, cancel := context.WithTimeout(c.open, 50*time.Millisecond)
	defer cancel()
	<-delay.Done()
	return c.Conn.Write(data)
}

func (c slowConn) Close() error {
	defer c.close()
	return c.Conn.Close()
}

func TestACallArrivesAlthoughTheWorkerDoesNotWait(t *testing.T) {
	for _, rest := range []string{
		"\r\n", "Content-Length: 4\r\n\r\nbody", "Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n0\r\n\r\n",
	} {
		server := fakes.NewPeerServer("a", 1, fault.New(holdNothing{}))
		t.Cleanup(server.Close)
		worker, near := net.Pipe()
		far, program := net.Pipe()
		open, closeFar := context.WithCancel(t.Context())
		server.ServePeer(near, slowConn{far, open, closeFar}, fakes.Route{Name: "billing"})
		fmt.Fprint(worker, "POST /visits HTTP/1.1\r\nHost: billing\r\n"+rest)
		_ = worker.Close()
		_ = program.SetDeadline(realtime.Now().Add(patience))
		got, err := io.ReadAll(program) // the proxy also closes this connection
		if want := strings.TrimPrefix(rest, "\r\n"); err != nil || len(got) == 0 || !strings.HasSuffix(string(got), want) {
			t.Errorf("of a call that ends with %q, the program got %q: %v", rest, got, err)
		}
	}
}

func TestAProgramCanCloseTheConnectionBetweenTwoCalls(t *testing.T) {
	worker, replies, program := connectToProgram(
		t,
		fault.New(holdNothing{}),
		func(http.ResponseWriter, *http.Request) {},
	)
	fmt.Fprint(worker, "GET / HTTP/1.1\r\nHost: billing\r\n\r\n")
	reply, err := http.ReadResponse(replies, nil)
	if err != nil || reply.StatusCode != http.StatusOK {
		t.Fatalf("%+v, %v", reply, err)
	}
	program.CloseClientConnections()
	if _, err := replies.ReadByte(); err != io.EOF {
		t.Errorf("the connection did not end: %v", err)
	}
}

func TestAStreamOfEventsReachesTheWorkerAtOnce(t *testing.T) {
	headersRead, hungUp := make(chan struct{}), make(chan struct{})
	worker, replies, _ := connectToProgram(t, fault.New(holdNothing{}), func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_ = http.NewResponseController(w).Flush()
		<-headersRead
		fmt.Fprint(w, "data: first\n\n")
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
		close(hungUp)
	})
	fmt.Fprint(worker, "GET /events HTTP/1.1\r\nHost: billing\r\n\r\n")
	for _, end := range []string{"\r\n", "data: first\n"} { // end of the headers, then the first event
		for line := ""; line != end; {
			var err error
			if line, err = replies.ReadString('\n'); err != nil {
				t.Fatal(err)
			}
		}
		if end == "\r\n" {
			close(headersRead)
		}
	}
	_ = worker.Close()
	<-hungUp
}

func TestAnotherProtocolCanFollowACall(t *testing.T) {
	worker, replies, _ := connectToProgram(t, fault.New(holdNothing{}), func(w http.ResponseWriter, r *http.Request) {
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		defer conn.Close()
		fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
		_, _ = io.Copy(conn, buffered)
	})
	fmt.Fprint(worker, "GET / HTTP/1.1\r\nHost: billing\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
	reply, err := http.ReadResponse(replies, nil)
	if err != nil || reply.StatusCode != http.StatusSwitchingProtocols || reply.Header.Get("Upgrade") != "echo" {
		t.Fatalf("%+v, %v", reply, err)
	}
	fmt.Fprintln(worker, "hello")
	if echo, err := replies.ReadString('\n'); echo != "hello\n" {
		t.Errorf("got %q, %v", echo, err)
	}
}

func TestACallBeginsWithAMethodAndAPath(t *testing.T) {
	for first, is := range map[string]bool{
		"GET / HTTP/1.1\r\n": true, "PROPPATCH /a": true, "*1\r\n$4\r\nPING\r\n": false, "PING\r\n": false,
		"PRI * HTTP/2.0\r\n": false, "EHLO me\r\n": false, "": false, "GET": false, "\x16\x03\x01": false,
	} {
		peek := func(count int) []byte { return []byte(first)[:min(count, len(first))] }
		if fakes.IsHTTP(peek) != is {
			t.Errorf("%q begins a call: %t", first, !is)
		}
	}
}

func TestTheHistoryHasWholeCallsToPrograms(t *testing.T) {
	gate := fault.New(holdNothing{})
	worker, replies, _ := connectToProgram(t, gate, func(w http.ResponseWriter, _ *http.Request) {
		w.Header()["Date"] = nil
		w.Header().Set("Set-Cookie", "a=1")
		_, _ = w.Write([]byte{0xff, 0xfe})
	})
	fmt.Fprint(worker, "POST /charges HTTP/1.1\r\nHost: billing\r\nContent-Length: 4\r\n\r\nbody")
	if _, err := http.ReadResponse(replies, nil); err != nil {
		t.Fatal(err)
	}
	events := gate.History().Final(strings.Clone).Events()
	if asked := events[0].Text; asked != "POST /charges\nContent-Length: 4\n\nbody" {
		t.Errorf("asked\n%s", asked)
	}
	const got = "200 OK\nContent-Length: 2\nContent-Type: text/plain; charset=utf-8\nSet-Cookie: …\n\n" +
		"(2 bytes of binary data)"
	if events[1].Text != got {
		t.Errorf("got\n%s\nwant\n%s", events[1].Text, got)
	}
}
