// Package storetest starts stores for tests, as a run does.
package storetest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/network"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Bench is a test fixture with a driver and a system that uses its stores. Everything that it starts is cleaned up when
// the test ends.
type Bench struct {
	*testing.T
	// Setup stands for the setup programs, if the system has any. It is called once for each store that names one.
	Setup func(target store.Store) error
	// Password is the store.Client.Password of new listeners.
	Password string

	kind     *store.Kind
	driver   store.Driver
	system   *scenario.System
	isSeeded bool
}

var runs atomic.Int64

// New returns a Bench for a kind of store. keys is the fragment of system.yaml that declares the stores, and schema is
// the content of schema.sql. New skips the test if the server is not installed.
func New(t *testing.T, kind *store.Kind, keys, schema string) *Bench {
	t.Helper()
	if kind.Missing != nil && kind.Missing() != nil {
		testinput.Skip(t, kind.Missing().Error())
	}
	if len(scenario.StoreKinds) == 0 { // the test of one kind does not import package all
		scenario.StoreKinds = []*scenario.StoreKind{kind.StoreKind}
	}
	b, folder := &Bench{T: t, kind: kind}, t.TempDir()
	b.Must(process.BecomeSubreaper())
	b.Must(os.WriteFile(filepath.Join(folder, "schema.sql"), []byte(schema), 0o600))
	file := filepath.Join(folder, "system.yaml")
	b.Must(os.WriteFile(file, []byte("system: test\nprograms: {migrate: {command: [\"true\"]}}\n"+keys), 0o600))
	var err error
	b.system, err = scenario.LoadSystem(folder)
	b.Must(err)
	release, err := cache.Use(cache.DefaultDir())
	b.Must(err)
	t.Cleanup(func() { b.Must(release()) })
	b.driver = kind.NewDriver(store.Host{CacheDir: cache.DefaultDir(), Log: func(string) {},
		Sandboxes: func(context.Context) (*sandbox.Factory, error) { return nil, nil }})
	t.Cleanup(func() { b.Must(b.driver.Close(context.Background())) })
	return b
}

// Must fails the test immediately if err is not nil.
func (b *Bench) Must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// Plan is a stub scenario step that declares which store a test will crash, and whether it needs a standby.
type Plan struct {
	Crashes string
	Standby bool
}

// Plan implements scenario.Action.
func (s Plan) Plan(p *scenario.Plan) { p.MarkCrashed(s.Crashes, s.Standby) }

// Doc implements scenario.Action.
func (Plan) Doc() string { return "" }

// Start starts the system's stores with change recording enabled, and returns them by name. slot is the
// store.Spec.Slot. They are closed when the test ends, or earlier by calling end.
func (b *Bench) Start(slot int, plan Plan) (stores map[string]store.Store, end func()) {
	b.Helper()
	s := &scenario.Scenario{System: b.system, Steps: []scenario.Step{{Action: plan}}}
	s.Prepare()
	spec := store.Spec{
		Scenario: s, Run: fmt.Sprint(os.Getpid(), "-", runs.Add(1)), Slot: slot, Effects: true, SetupKey: "test",
		Time: realTime{},
	}
	for _, spec.Store = range b.system.Stores() {
		if len(spec.Setup) > 0 && !b.isSeeded {
			b.Must(b.driver.(store.Seeder).Seed(b.Context(), spec, b.Setup))
		}
		b.Must(b.driver.Prepare(b.Context(), spec))
	}
	b.isSeeded = true
	stores = map[string]store.Store{}
	end = func() {
		for name, each := range stores {
			delete(stores, name)
			b.Must(each.Close(context.Background()))
		}
	}
	b.Cleanup(end)
	for _, spec.Store = range b.system.Stores() {
		spec.Marker = process.Marker(spec.Run, spec.Name, 1)
		started, err := b.driver.Start(b.Context(), spec)
		b.Must(err)
		stores[spec.Name] = started
	}
	return stores, end
}

type realTime struct{}

func (realTime) Now() time.Time { return realtime.Now() }

func (realTime) After(length time.Duration, ring func()) (stop func() bool) {
	timer, cancel := realtime.WithDeadline(context.Background(), length)
	stopRinging := context.AfterFunc(timer, ring)
	return func() bool {
		defer cancel()
		return stopRinging()
	}
}

func (r realTime) Pass(ctx context.Context, length time.Duration, _ bool) error {
	r.Sleep(length, ctx.Done())
	return ctx.Err()
}

func (realTime) During(ctx context.Context, do func(context.Context)) { do(ctx) }

func (realTime) Sleep(length time.Duration, abort <-chan struct{}) {
	timer, cancel := realtime.WithDeadline(context.Background(), length)
	defer cancel()
	select {
	case <-timer.Done():
	case <-abort:
	}
}

// Worker is the endpoint through which a test connects to a store's proxy, as a worker would.
type Worker struct {
	store.Listener
	URL  string // for an embedded store, the path of its file
	Gate *fault.Gate
	// Refused makes the listener refuse new connections.
	Refused atomic.Bool
}

// Listen creates a listener. It resets connections that the kind does not recognise.
func (b *Bench) Listen(to store.Store) *Worker {
	b.Helper()
	w := &Worker{Gate: fault.New(fault.NewBreakpointSet())}
	authority, err := trust.NewAuthority()
	b.Must(err)
	w.Listener, err = to.Listen(b.Context(), store.Client{
		Worker: "a", Incarnation: 1, Gate: w.Gate, Refuses: w.Refused.Load, Abort: func(why error) { b.Error(why) },
		Authority: authority, Password: b.Password,
	})
	b.Must(err)
	if b.kind.Magic != "" {
		w.URL = b.system.FileOf(b.system.Stores()[0])
		return w
	}
	ports := &network.Shared{}
	b.Cleanup(ports.Close)
	address, err := ports.Serve("", 0, func(conn net.Conn) {
		peeked := peekedConn{conn, bufio.NewReader(conn)}
		peek := func(count int) []byte { first, _ := peeked.reader.Peek(count); return first }
		if b.kind.Recognize == nil || b.kind.Recognize(peek) {
			w.Serve(peeked)
		} else {
			network.Reset(conn)
		}
	})
	b.Must(err)
	w.URL = w.Listener.URL(address).String()
	return w
}

type peekedConn struct {
	net.Conn
	reader *bufio.Reader
}

func (p peekedConn) Read(data []byte) (int, error) { return p.reader.Read(data) }

// Effects returns a store's effects after a transaction, one in each line: transaction, object, id, before and after.
// If they are incomplete, the last line says why.
func (b *Bench) Effects(of store.Store, after int) string {
	b.Helper()
	ctx, cancel := realtime.WithDeadline(b.Context(), time.Minute)
	defer cancel()
	effects, gap := of.Effects(ctx, after)
	var lines []string
	for _, e := range effects {
		values, err := json.Marshal([]any{e.Before, e.After})
		b.Must(err)
		lines = append(lines, fmt.Sprintf("%d %s(%s) %s", e.Transaction, e.Object, e.ID, values))
	}
	if gap != nil {
		lines = append(lines, "incomplete: "+gap.Error())
	}
	return strings.Join(lines, "\n")
}

// Expect fails the test if got is not want, apart from the indentation of want.
func (b *Bench) Expect(got, want string) {
	b.Helper()
	if want = strings.TrimSpace(strings.ReplaceAll(want, "\t", "")); got != want {
		b.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
