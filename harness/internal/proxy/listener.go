package proxy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/scenario"
)

// Config configures a Listener.
type Config struct {
	// Worker and Incarnation identify the worker and which of its starts this is, as in history.Event.
	Worker      string
	Incarnation int
	Gate        *fault.Gate
	// To is the store's name in the history. It defaults to Protocol.Server in lower case.
	To string
	// Named lists the event names that the scenario uses. A request whose label is listed gets that name.
	Named []string
}

// Listener proxies the connections from one worker to its servers. A restarted worker gets a new Listener.
type Listener struct {
	config Config
	named  map[string]string // Config.Named, by the lower-case label
	ctx    context.Context
	stop   context.CancelCauseFunc

	mutex   sync.Mutex // guards the fields below
	closing bool
	serving sync.WaitGroup
	open    map[*connection]bool
	errs    []error
}

// firstSession is the base of this package's session IDs. It keeps them distinct from PostgreSQL's session IDs, which
// are PIDs and therefore smaller.
const firstSession = 1 << 31

// sessions generates session IDs. It is global because the IDs must be unique across a worker's listeners.
var sessions atomic.Uint32

// New returns a Listener, which proxies the connections passed to Serve until it is closed.
func New(ctx context.Context, config Config) *Listener {
	l := &Listener{config: config, named: map[string]string{}, open: map[*connection]bool{}}
	for _, name := range config.Named {
		l.named[strings.ToLower(name)] = name
	}
	l.ctx, l.stop = context.WithCancelCause(context.WithoutCancel(ctx))
	return l
}

// Serve starts proxying a worker's connection to a server, without blocking. It returns the connection's session ID
// (history.Operation.Session).
func (l *Listener) Serve(client, server net.Conn, protocol Protocol) (session uint32) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.closing {
		_, _ = client.Close(), server.Close()
		return 0
	}
	c := newConnection(l, client, server, protocol)
	c.session = firstSession + sessions.Add(1)
	l.open[c] = true
	l.serving.Go(func() {
		c.serve()
		l.mutex.Lock()
		defer l.mutex.Unlock()
		delete(l.open, c)
	})
	return c.session
}

// Sessions returns the session IDs of the open connections.
func (l *Listener) Sessions() (open []uint32) {
	for _, c := range l.connections() {
		open = append(open, c.session)
	}
	return open
}

// Lingers reports whether Close is blocked waiting for the response to a query.
func (l *Listener) Lingers() bool {
	return l.ctx.Err() != nil && slices.ContainsFunc(l.connections(), (*connection).awaitsReply)
}

// GiveUp closes the connections with a query in flight, so that Close does not wait for them. After a run, the clock
// stands still, and a query that waits for a lock or a timer would never end. It implements store.ForceCloser.
func (l *Listener) GiveUp() {
	for _, c := range l.connections() {
		if c.awaitsReply() {
			c.forceClose()
		}
	}
}

// Close ends the listener. Call it after the worker has ended. It waits until the servers have handled all of the
// worker's requests. If ctx ends first, it closes the connections and returns an error.
func (l *Listener) Close(ctx context.Context) error {
	l.mutex.Lock()
	l.closing = true
	l.mutex.Unlock()
	l.stop(errors.New("the worker has ended"))
	done := make(chan struct{})
	go func() {
		l.serving.Wait()
		close(done)
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
	}
	for _, c := range l.connections() {
		c.forceClose()
	}
	<-done
	return fmt.Errorf("a server has not finished the requests of worker %s: %w", l.config.Worker, context.Cause(ctx))
}

func (l *Listener) connections() []*connection {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Collect(maps.Keys(l.open))
}

// Errors returns the errors of connections that could not be parsed. The oldest comes first.
func (l *Listener) Errors() []error {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.errs)
}

func (l *Listener) addError(err error) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.errs = append(l.errs, err)
}

// namesOf returns the event names by which a scenario's breakpoints can match req, such as "lpush".
func (l *Listener) namesOf(req *Request, server string) []string {
	var names []string
	if req.Peer {
		names = append(names, server)
		names = append(names, scenario.RouteEvents(l.config.Named, server, req.Command)...)
	}
	if len(l.named) == 0 {
		return names
	}
	for _, label := range append([]string{req.Label()}, req.Aliases...) {
		for _, event := range []string{label, scenario.EventAt(cmp.Or(l.config.To, server), label)} {
			if name, ok := l.named[strings.ToLower(event)]; ok && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}
