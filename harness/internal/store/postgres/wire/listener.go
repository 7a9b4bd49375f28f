// Package wire is the proxy between a worker and PostgreSQL. It splits their traffic into round trips. The gate can
// hold each one twice: before the server has seen it, and after the server has finished, while the worker still waits.
// Until the gate has decided, the proxy withholds the messages. Read the files in this order:
//
//	listener.go, connection.go, login.go   the proxy of one worker, and how each of its connections begins
//	messages.go                            bytes -> messages
//	round_trips.go                         messages -> round trips, without any socket; group.go has their types
//	forward.go                             reads both sides, and asks the gate about each round trip
//	faults.go                              what each fault does
//	statement.go, values.go                which named events a statement is; package sqltext reads its text
//	transaction.go                         whether a COMMIT has anything to commit
//
// For the messages, see the chapter "Frontend/Backend Protocol" of PostgreSQL's documentation, version 3.
package wire

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

// Config says which worker a Listener serves, and how it reaches the server. Several connections call its functions at
// once.
type Config struct {
	// Worker and Incarnation identify the worker and which of its starts this is, as in history.Event.
	Worker      string
	Incarnation int
	// Database is the database's name in system.yaml, which is recorded in the history. It may be empty.
	Database string
	// SessionBase is added to the process id of a backend, to give the Session of its operations.
	SessionBase uint32
	// Password is what clients must send. If it is empty, every client may log in, with any user, password and
	// database. So leave it empty only if nobody but the worker can reach the listener.
	Password string
	// Login is how the proxy logs in to the server.
	Login Login
	// Dial connects to the server. The connection must have a method CloseWrite, as those of package net do.
	Dial func(context.Context) (net.Conn, error)
	// OnDatabaseName gets the database name that each client asks for, if Password is empty. It may be nil.
	OnDatabaseName func(name string)
	// OnFull is called before a client learns that the server has no connection left. It may be nil.
	OnFull func()
	// Gate records every round trip, and decides whether to forward it, hold it or inject a fault.
	Gate *fault.Gate
	// Events lists the database's named events, apart from the built-in `commit`. A statement can match several.
	Events []NamedEvent
	// Ignore lists the health-check statements of drivers and pools, such as "select 1", which bypass the gate.
	// Matching ignores case, white space and a trailing semicolon.
	Ignore []string
	// Observe is called with each statement of a round trip, before the gate is asked. It may be nil.
	Observe func(Statement)
	// OnParams is called with the parameters of a round trip, if WantsParams returns true: decoding them takes time.
	// Both may be nil.
	OnParams    func([]BoundParam)
	WantsParams func() bool
	// Refuses is asked at each login. If it returns true, the client gets FATAL 57P03, "cannot connect now". It may be
	// nil.
	Refuses func() bool
	// MaxWithheld limits how many bytes of a response are buffered until the gate decides; 0 means 64 MiB. A larger
	// response is streamed to the worker, except for its completion messages.
	MaxWithheld int
	// Authority signs the certificates for clients that want TLS. If it is nil, the proxy declines TLS.
	Authority *trust.Authority
	// Terminate ends a backend (the server's process for one connection) if it waits for a lock, or if force is true.
	// It runs TerminateSQL on a connection of its own. Close calls it until every backend has ended: a busy backend
	// does not notice that its client has disconnected.
	Terminate func(ctx context.Context, backendPID uint32, force bool) error
	// Wrote reports whether the open transaction of a backend has written anything. It runs WroteSQL on a connection of
	// its own. It is called before a COMMIT or ROLLBACK if the server's replies so far don't tell. If Wrote is nil,
	// such a transaction counts as one that has written. WroteSQL needs `found` (a statement found rows) and
	// `emptyWrite` (a write matched none).
	Wrote func(ctx context.Context, backendPID uint32, found, emptyWrite bool) (bool, error)
}

// TerminateSQL is the statement for Config.Terminate. $1 is the backend's process id, $2 is force.
const TerminateSQL = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
	WHERE pid = $1 AND ($2 OR wait_event_type = 'Lock')`

// defaultMaxWithheld is the default of Config.MaxWithheld, in bytes.
const defaultMaxWithheld = 64 << 20

// Listener proxies the connections from one worker to one PostgreSQL database. A restarted worker gets a new Listener.
type Listener struct {
	config   Config
	analyzer *analyzer
	ctx      context.Context
	stop     context.CancelCauseFunc
	serving  sync.WaitGroup
	givenUp  atomic.Bool  // see GiveUp
	asked    atomic.Int64 // how many backends Close has just tried to terminate, in vain

	mutex          sync.Mutex // guards the fields below
	attempts       int        // see Connections
	wrongDatabases []string
	closing        bool
	connections    map[*connection]bool
	errs           []error
	inconclusive   []store.EventGap
}

var errClosed = errors.New("the worker's database listener was closed")

// New returns a Listener, which proxies the connections passed to Serve until it is closed.
func New(ctx context.Context, config Config) (*Listener, error) {
	if config.Gate == nil || config.Dial == nil || config.Login.Database == "" {
		return nil, errors.New("listen for a worker's connections: Config lacks Gate, Dial or Login")
	}
	if config.MaxWithheld <= 0 {
		config.MaxWithheld = defaultMaxWithheld
	}
	l := &Listener{config: config, connections: map[*connection]bool{},
		analyzer: newAnalyzer(config.Events, config.Ignore)}
	l.analyzer.wantsParams = config.WantsParams
	l.ctx, l.stop = context.WithCancelCause(context.WithoutCancel(ctx))
	return l, nil
}

// URL is the database's URL for the worker, at an address (host:port). It has no parameters, so that a system can add
// its own.
func (l *Listener) URL(address string) *url.URL {
	return &url.URL{
		Scheme: "postgresql", User: url.UserPassword(l.config.Login.User, l.config.Password),
		Host: address, Path: "/" + l.config.Login.Database,
	}
}

// Connections counts the connections so far that logged in, that Config.Refuses turned away, or that asked for another
// database. If it is 0, the worker has not tried to use its database. A wrong password or user does not count: anybody
// on this machine may have tried it.
func (l *Listener) Connections() int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return l.attempts
}

func (l *Listener) countLogin() {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.attempts++
}

func (l *Listener) addWrongDatabase(database string) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	l.attempts++
	if !slices.Contains(l.wrongDatabases, database) {
		l.wrongDatabases = append(l.wrongDatabases, database)
	}
}

// WrongDatabases returns the databases that the worker asked for and did not get, as they are not its own.
func (l *Listener) WrongDatabases() []string {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return slices.Clone(l.wrongDatabases)
}

// Backends returns the process ids of the backends that serve the worker now, sorted.
func (l *Listener) Backends() []uint32 {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	var pids []uint32
	for c := range l.connections {
		if pid := c.backend.Load(); pid != 0 {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	return pids
}

// Lingers reports whether Close is blocked only by backends that are still executing a statement.
func (l *Listener) Lingers() bool {
	count := len(l.Backends())
	return count > 0 && int64(count) == l.asked.Load()
}

// Errors returns the errors that are not ordinary query failures, oldest first: an unreachable server or a protocol
// violation.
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

// Serve starts to serve a connection of the worker, and does not block.
func (l *Listener) Serve(client net.Conn) {
	c := newConnection(l, client)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if l.closing {
		_ = client.Close()
		return
	}
	l.connections[c] = true
	l.serving.Go(c.serve)
}

func (l *Listener) forget(c *connection) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	delete(l.connections, c)
}

// Close ends the listener. Call it after the worker has ended, and after the gate knows that. It returns when every
// backend has ended, so that all locks are released. It terminates a backend that waits for a lock. It waits for a busy
// one, unless GiveUp is called. If ctx ends first, Close closes the sockets, and its error names the backends left.
func (l *Listener) Close(ctx context.Context) error {
	l.mutex.Lock()
	l.closing = true
	open := slices.Collect(maps.Keys(l.connections))
	l.mutex.Unlock()
	l.stop(errClosed)
	done := make(chan struct{})
	ctx, stopTerminating := context.WithCancel(ctx)
	go func() {
		defer stopTerminating()
		l.serving.Wait()
		close(done)
	}()
	err := realtime.Until(ctx, func(ctx context.Context) (bool, error) { return false, l.terminateOrphans(ctx, open) })
	if realtime.IsClosed(done) {
		return nil
	}
	remaining := l.Backends()
	for _, c := range open {
		c.forceClose()
	}
	<-done
	return fmt.Errorf("close the connections of worker %s to database %s: backends %v remain "+
		"(still busy, or the worker's sockets are still open in another process): %w",
		l.config.Worker, l.config.Database, remaining, err)
}

// GiveUp makes Close terminate busy backends too, as a statement can take forever. Close may already be waiting.
func (l *Listener) GiveUp() { l.givenUp.Store(true) }

// terminateOrphans terminates the PostgreSQL backends whose client has disconnected and that are waiting for a lock.
// After GiveUp, it also terminates busy ones.
func (l *Listener) terminateOrphans(ctx context.Context, open []*connection) error {
	if l.config.Terminate == nil {
		return nil
	}
	pids := make([]uint32, 0, len(open))
	for _, c := range open {
		if pid := c.backend.Load(); pid != 0 && c.isOrphaned() {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	for _, pid := range pids {
		if err := l.config.Terminate(ctx, pid, l.givenUp.Load()); err != nil {
			return fmt.Errorf("terminate backend %d, whose client has gone: %w", pid, err)
		}
	}
	l.asked.Store(int64(len(pids)))
	return nil
}

// isOrphaned reports whether the backend still runs although the worker has disconnected.
func (c *connection) isOrphaned() bool {
	return !realtime.IsClosed(c.serverDone) && (realtime.IsClosed(c.clientDone) || c.blackholed.Load())
}
