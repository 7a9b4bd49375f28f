package proxy_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store/redis"
	"lostreply/harness/realtime"
)

// server records and acknowledges each command.
type server struct {
	mutex sync.Mutex
	got   []string
}

func (s *server) commands() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return strings.Join(s.got, ",")
}

func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	for lines := bufio.NewReader(conn); ; {
		line, err := lines.ReadString('\n')
		if err != nil {
			return
		}
		said, count := strings.TrimSpace(line), 0
		if _, err := fmt.Sscanf(line, "*%d", &count); err == nil {
			words := make([]string, count)
			for i := range words {
				_, _ = lines.ReadString('\n') // its length
				words[i], _ = lines.ReadString('\n')
				words[i] = strings.TrimSpace(words[i])
			}
			said = strings.Join(words, " ")
		}
		s.mutex.Lock()
		s.got = append(s.got, said)
		s.mutex.Unlock()
		if said == "quit" {
			return
		}
		_, _ = fmt.Fprintf(conn, "+%s done\r\n", said)
	}
}

// pair returns both ends of a connection.
func pair(t *testing.T) (one, other net.Conn) {
	t.Helper()
	listener, err := net.Listen("unix", filepath.Join(t.TempDir(), "socket"))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if one, err = net.Dial("unix", listener.Addr().String()); err == nil {
		other, err = listener.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = one.Close(), other.Close() })
	return one, other
}

// world is a worker's connection to a server.
type world struct {
	server
	*testing.T
	ctx         context.Context
	worker      net.Conn
	replies     *bufio.Reader
	gate        *fault.Gate
	breakpoints map[string]*fault.Breakpoint
	listener    *proxy.Listener
}

// connect connects a worker to a server, with breakpoints such as "get#1 reply".
func connect(t *testing.T, breakpoints ...string) *world {
	t.Helper()
	ctx, cancel := realtime.WithDeadline(t.Context(), time.Minute)
	t.Cleanup(cancel)
	w := &world{T: t, ctx: ctx, breakpoints: map[string]*fault.Breakpoint{}}
	armed := fault.NewBreakpointSet()
	config := proxy.Config{Worker: "a", Incarnation: 1, Named: []string{"get", "set", "subscribe"}}
	for _, each := range breakpoints {
		address := fault.Address{WorkerID: history.WorkerID{Worker: "a", Incarnation: 1}}
		name, phase, _ := strings.Cut(each, " ")
		if _, err := fmt.Sscanf(strings.Replace(name, "#", " ", 1), "%s %d", &address.Event, &address.Nth); err != nil {
			t.Fatal(err)
		}
		address.Phase = history.Phase(phase)
		breakpoint, err := armed.Set(address)
		if err != nil {
			t.Fatal(err)
		}
		w.breakpoints[each] = breakpoint
	}
	w.gate = fault.New(armed)
	config.Gate = w.gate
	w.listener = proxy.New(ctx, config)
	near, client := pair(t)
	far, upstream := pair(t)
	go w.serve(upstream)
	w.worker, w.replies = near, bufio.NewReader(near)
	w.listener.Serve(client, far, new(redis.Wire).Connection())
	return w
}

func (w *world) says(commands ...string) {
	w.Helper()
	text := ""
	for _, each := range commands {
		text += command(strings.Fields(each)...)
	}
	if _, err := io.WriteString(w.worker, text); err != nil {
		w.Fatal(err)
	}
}

// hears checks what the worker gets next. "end" stands for the end of its connection.
func (w *world) hears(want ...string) {
	w.Helper()
	_ = w.worker.SetReadDeadline(realtime.Now().Add(time.Minute))
	for _, each := range want {
		got, err := w.replies.ReadString('\n')
		if errors.Is(err, io.EOF) {
			got = "end"
		} else if err != nil {
			w.Fatalf("the worker hears no %q: %v", each, err)
		}
		if !strings.HasPrefix(got, each) {
			w.Errorf("the worker hears %q, want %q", got, each)
		}
	}
}

// apply applies a fault to a held event, and waits until it is done.
func (w *world) apply(held string, do func(fault.Target)) {
	w.Helper()
	if err := w.try(held, do); err != nil {
		w.Error(err)
	}
}

// try is like apply, but returns an error if the fault had no effect.
func (w *world) try(held string, do func(fault.Target)) error {
	w.Helper()
	breakpoint := w.breakpoints[held]
	select {
	case <-breakpoint.Reached():
	case <-w.ctx.Done():
		w.Fatalf("%s never came; these did:\n%v", held, w.gate.History().Events())
	}
	if err := w.gate.Resolve(breakpoint, fault.Action{Do: do}); err != nil {
		w.Fatal(err)
	}
	select {
	case <-breakpoint.Done():
	case <-w.ctx.Done():
		w.Fatalf("%s was resolved, but the fault was not done", held)
	}
	return breakpoint.Failure()
}

// got disconnects the worker and checks which commands the server received.
func (w *world) got(want string) {
	w.Helper()
	_ = w.worker.Close()
	if err := w.listener.Close(w.ctx); err != nil {
		w.Error(err)
	}
	if got := w.commands(); got != want {
		w.Errorf("the server got %s, want %s", got, want)
	}
}

func TestRepliesOfAPipelineBelongToTheirRequests(t *testing.T) {
	w := connect(t, "get#2 reply")
	w.says("get a", "set b 1", "get c", "set d 2")
	w.hears("+get a done", "+set b 1 done")
	w.apply("get#2 reply", fault.Target.Release)
	w.hears("+get c done", "+set d 2 done")
	w.got("get a,set b 1,get c,set d 2")
	var labels []string
	for _, e := range w.gate.History().Events() {
		if e.Phase == history.Reply {
			labels = append(labels, fmt.Sprint(e.Label(), e.Nth(e.Label()), " ", e.Detail))
		}
	}
	if want := []string{"get1 a", "set1 b", "get2 c", "set2 d"}; !slices.Equal(labels, want) {
		t.Errorf("answered were %q, want %q", labels, want)
	}
}

func TestIfAReplyIsLostTheServerHasDoneTheRequest(t *testing.T) {
	w := connect(t, "set#1 reply")
	w.says("get a", "set b 1")
	w.hears("+get a done")
	w.apply("set#1 reply", fault.Target.Sever)
	w.hears("end")
	w.got("get a,set b 1")
}

func TestIfARequestIsLostTheServerHasNotSeenIt(t *testing.T) {
	w := connect(t, "set#1 request")
	w.says("get a", "set b 1", "get c")
	w.apply("set#1 request", fault.Target.Sever)
	w.hears("+get a done", "end")
	w.got("get a")
}

func TestABlackholeLastsUntilTheWorkerEnds(t *testing.T) {
	for _, phase := range []string{"request", "reply"} {
		w := connect(t, "get#1 "+phase)
		w.says("get a")
		w.apply("get#1 "+phase, fault.Target.Blackhole)
		w.says("get b")
		want := ""
		if phase == "reply" {
			want = "get a"
		}
		w.got(want)
	}
}

func TestAFailureKeepsItsPlaceInAPipeline(t *testing.T) {
	w := connect(t, "set#1 request")
	w.says("get a", "set b 1", "get c")
	w.apply("set#1 request", func(held fault.Target) { held.Fail("READONLY") })
	w.hears("+get a done", "-READONLY lostreply", "+get c done")
	w.got("get a,PING,get c")
}

func TestARequestCannotFailOnceItsServerHasGone(t *testing.T) {
	w := connect(t, "set#1 request")
	w.says("quit", "set a 1")
	w.hears("end")
	err := w.try("set#1 request", func(held fault.Target) { held.Fail("READONLY") })
	if !errors.Is(err, fault.ErrTooLate) {
		t.Errorf("the error is %v, want %v", err, fault.ErrTooLate)
	}
}

func TestUnparsableBytesPassThrough(t *testing.T) {
	w := connect(t)
	if _, err := io.WriteString(w.worker, "*x\r\nhello there\r\n"); err != nil {
		t.Fatal(err)
	}
	w.hears("+*x done", "+hello there done")
	w.got("*x,hello there")
	errs := w.listener.Errors()
	if len(errs) != 1 || !strings.Contains(errs[0].Error(), "is not a valid length") {
		t.Errorf("its errs are %v", errs)
	}
}

func TestAnyPasswordIsAccepted(t *testing.T) {
	w := connect(t)
	w.says("AUTH secret", "auth app secret", "HELLO 3 AUTH app auth SETNAME w", "HELLO 3", "get a")
	w.hears("+AUTH", "+AUTH", "+HELLO", "+HELLO 3 done", "+get a done")
	w.got("AUTH default any,AUTH default any,HELLO 3 AUTH default auth SETNAME w,HELLO 3,get a")
}

func TestSelectAlwaysUsesDatabaseZero(t *testing.T) {
	w := connect(t)
	w.says("SELECT 1", "get a")
	w.hears("+SELECT", "+get a done")
	w.got("SELECT 0,get a")
}

// command encodes a command in RESP.
func command(words ...string) string {
	text := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		text += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	return text
}

func TestGiveUpEndsAQueryThatGetsNoReply(t *testing.T) {
	t.Parallel()
	ctx, cancel := realtime.WithDeadline(t.Context(), 10*time.Second)
	defer cancel()
	listener := proxy.New(ctx, proxy.Config{Worker: "a", Incarnation: 1, Gate: fault.New(fault.NewBreakpointSet())})
	worker, client := pair(t)
	far, upstream := pair(t)
	listener.Serve(client, far, new(redis.Wire).Connection())
	if _, err := io.WriteString(worker, command("get", "a")); err != nil {
		t.Fatal(err)
	}
	if _, err := upstream.Read(make([]byte, 1)); err != nil { // the server has the query, and never replies
		t.Fatal(err)
	}
	_ = worker.Close()
	listener.GiveUp()
	if err := listener.Close(ctx); err != nil {
		t.Error(err)
	}
}
