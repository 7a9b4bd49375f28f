package mysql

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/sqltext"
	"lostreply/harness/network"
)

// listener proxies one worker's MySQL connections. It implements store.Listener and store.ForceCloser.
type listener struct {
	*proxy.Listener
	database *Database
	client   store.Client
	events   []sqltext.NamedEvent

	ctx    context.Context // it ends when the worker has
	stop   context.CancelFunc
	logins sync.WaitGroup

	mutex       sync.Mutex // guards the fields below
	connections int
	sessions    []uint32 // those that have ended, too
	doubts      []store.EventGap
}

// Listen creates the proxy through which a worker reaches the database.
func (d *Database) Listen(ctx context.Context, client store.Client) (store.Listener, error) {
	l := &listener{database: d, client: client, events: sqltext.NamedEvents(d.spec.Scenario, d.spec.Name)}
	l.Listener = proxy.New(ctx, proxy.Config{
		Worker: client.Worker, Incarnation: client.Incarnation, Gate: client.Gate, To: d.spec.Name,
	})
	l.ctx, l.stop = context.WithCancel(context.WithoutCancel(ctx))
	return l, nil
}

func (l *listener) Serve(worker net.Conn) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.connections++; l.ctx.Err() != nil {
		network.Reset(worker)
		return
	}
	l.logins.Go(func() {
		if l.client.Refuses() || l.connect(worker) != nil {
			network.Reset(worker)
		}
	})
}

// connect logs a worker in, and leaves the connection to the proxy.
func (l *listener) connect(worker net.Conn) error {
	d := l.database
	server, err := d.slot.dial(l.ctx)
	if err != nil {
		return err
	}
	in := &login{listener: l, worker: worker, server: d.Through(network.Track(server, d.spec.Work))}
	defer context.AfterFunc(l.ctx, func() { network.Reset(worker) })()
	if err := in.run(); err != nil {
		_ = in.server.Close()
		return err
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	session := l.Listener.Serve(in.worker, in.server, newProtocol(l, in.name))
	d.threads.Store(session, in.thread)
	d.writers.Store(in.serverID, session)
	l.sessions = append(l.sessions, session)
	return nil
}

func (l *listener) URL(address string) *url.URL {
	d, user := l.database, url.User(administrator)
	if l.client.Password != "" {
		user = url.UserPassword(administrator, l.client.Password)
	}
	home, _ := d.home(l.ctx) // if the server is down, the template has none
	return &url.URL{Scheme: "mysql", User: user, Host: address, Path: "/" + cmp.Or(home, d.givenName())}
}

func (l *listener) Activity() store.Activity {
	l.mutex.Lock()
	connections := l.connections
	l.mutex.Unlock()
	return store.Activity{Connections: connections, Sessions: l.Sessions(), Lingers: l.Lingers()}
}

func (l *listener) doubt(doubt store.EventGap) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if !slices.Contains(l.doubts, doubt) {
		l.doubts = append(l.doubts, doubt)
	}
}

func (l *listener) Problems() store.Problems {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	problems := store.Problems{EventGaps: slices.Clone(l.doubts)}
	for _, err := range l.Errors() {
		problems.EventGaps = append(problems.EventGaps, store.EventGap{Reason: err.Error()})
	}
	return problems
}

// Close closes the proxy, and waits until the worker's sessions have rolled back. The wait is needed because MariaDB
// closes a connection before releasing its locks.
func (l *listener) Close(ctx context.Context) error {
	l.mutex.Lock()
	l.stop()
	l.mutex.Unlock()
	l.logins.Wait()
	if err := l.Listener.Close(ctx); err != nil {
		return err
	}
	return l.endSessions(ctx)
}

// GiveUp kills the worker's running statements. It implements store.ForceCloser.
func (l *listener) GiveUp() {
	if len(l.Sessions()) > 0 {
		_ = l.endSessions(context.Background()) // Close tries it again, and has the error
	}
}

func (l *listener) endSessions(ctx context.Context) error {
	var threads []string
	l.mutex.Lock()
	for _, session := range l.sessions {
		if thread, found := l.database.threads.Load(session); found {
			threads = append(threads, fmt.Sprint(thread))
		}
	}
	l.mutex.Unlock()
	if len(threads) == 0 {
		return nil
	}
	err := l.database.borrow(ctx, func(c *client) error {
		return c.endSessions(ctx, "id in ("+strings.Join(threads, ", ")+")")
	})
	if l.database.spec.Scenario.Crashes(l.database.spec.Name) {
		return nil // a crash may have ended them meanwhile
	}
	return err
}
