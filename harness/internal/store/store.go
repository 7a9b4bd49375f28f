// Package store defines the interface between a run and a stateful server, such as a database or a message broker. Each
// implementation is a subpackage that is registered in package all.
//
//	Kind      static description, including protocol detection
//	Driver    one per lostreply invocation: resources shared by all runs, such as reusable servers
//	Store     one per run and per store in system.yaml
//	Listener  one per store and per start of a worker: the fault-injecting proxy between them
//
// These are mandatory. The optional interfaces are in extras.go.
package store

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/sandbox"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/trust"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// Kind describes a store implementation, such as PostgreSQL.
type Kind struct {
	*scenario.StoreKind
	// Magic is the file signature of an Embedded store, and Companions lists the suffixes of its auxiliary files, such
	// as "-wal". Such a Kind needs no other field except NewDriver.
	Magic      string
	Companions []string
	// Ports lists the server's well-known ports. The first is the default.
	Ports []uint16
	// SharesPorts is true if unrelated programs commonly listen on Ports too.
	SharesPorts bool
	// Images lists the common container image names of the server, without registry, owner or tag. Helpers lists the
	// images of companion services, such as a connection pooler, which are skipped if the Compose file also contains
	// the server.
	Images, Helpers []string
	// NameVariables lists the environment variables from which Images take the name of their initial database, if that
	// is a Database.Alias. The first one that is set wins.
	NameVariables []string
	// FromImage, if not nil, configures system to match one of Images. It returns a version suffix for display, such as
	// " 16", and the image's features that lostreply's server lacks.
	FromImage func(system *scenario.System, name, tag string) (version string, lacks []string)
	// ALPN lists the protocol's TLS ALPN identifiers (RFC 7301), if clients require one.
	ALPN []string
	// Recognize reports whether a client's first bytes, which peek waits for, belong to this protocol. It is nil if the
	// server speaks first, in which case only the address identifies the store.
	Recognize func(peek func(count int) []byte) bool
	// Greeting is a sample of what such a server sends first, and RecognizeLogin is like Recognize for a client's reply
	// to it. `init` uses them to identify the store on an unusual port. Only one Kind can have a Greeting.
	Greeting       []byte
	RecognizeLogin func(peek func(count int) []byte) bool
	// Requested reads the name of the database that a client asks for, and returns a connection that replays the
	// consumed bytes. It is called only if a system has several stores of this kind. It is nil if that is impossible,
	// or if the server speaks first, in which case the address decides.
	Requested func(ctx context.Context, conn net.Conn, authority *trust.Authority) (net.Conn, string, error)
	// Advice returns the hint about what to add to system.yaml when a worker connects to an undeclared server of this
	// kind at place. A Kind with a Key does not need it.
	Advice func(place string) string
	// Environment, if not nil, returns the environment variables to pass to every program. only is the URL of the
	// default store of this kind, or nil. authorityFile is the path of the run's CA certificate, or "" if programs
	// already trust it.
	Environment func(only *url.URL, authorityFile string) map[string]string
	// Hides, if not nil, reports whether the user's environment variable name, such as PGHOST, must be withheld because
	// it would point a program away from its store. given contains the program's configured variables.
	Hides func(given map[string]string, name string) bool
	// Settings are the environment variables by which the user chooses the server.
	Settings []string
	// Missing returns an error with installation instructions if the server is not installed. Scenarios that need it
	// are then skipped. The field is nil if lostreply provides the server itself.
	Missing func() error
	// NewDriver returns the driver, without starting any server.
	NewDriver func(Host) Driver
}

// Host contains the process-wide resources that a Driver may use.
type Host struct {
	// CacheDir is the directory for files that persist between lostreply invocations.
	CacheDir string
	// Keeper removes directories if lostreply is killed.
	Keeper *process.Keeper
	// Sandboxes returns the sandbox factory. Every server must run in a sandbox: see sandbox.Factory.Server.
	Sandboxes func(context.Context) (*sandbox.Factory, error)
	// Log gets a line for each slow operation, and for warnings.
	Log func(line string)
	// Keep is set if the user wants to inspect the data after the runs. A store that can stay up until its Driver is
	// closed calls Keep with instructions for connecting.
	Keep func(line string)
}

// Driver starts the stores of one kind. It must be safe for concurrent use.
type Driver interface {
	// Prepare does the slow work that runs can share, such as loading a schema. It is called for each store of a run
	// before the first is started, and after Seeder.Seed. It must be quick from the second time on.
	Prepare(ctx context.Context, spec Spec) error
	// Start returns a store that contains only its schema and the data from its setup programs, and nothing from other
	// runs.
	Start(ctx context.Context, spec Spec) (Store, error)
	// Close stops all servers. It is called after all stores have been closed.
	Close(ctx context.Context) error
}

// Spec describes the store that a run needs.
type Spec struct {
	scenario.Store
	Scenario *scenario.Scenario
	// SetupKey identifies one execution of the system's setup programs. It is empty if the system has none.
	SetupKey string
	// Run is the run's unique name.
	Run string
	// Slot is the run's index among the concurrent runs, and is reused by later runs. A server tied to a slot can
	// therefore be reused, and never serves two runs at once. Prepare has its own slot.
	Slot int
	// Clock is the slot's virtual clock, on which the servers must run. It is nil if programs run in real time.
	Clock *virtual.Clock
	// Time is the run's clock, for stores that lostreply fakes in-process.
	Time Time
	// Work tracks lostreply's pending work for the run, which holds up the virtual clock. A Listener must register the
	// connections that it opens: see network.Track.
	Work *realtime.Work
	// Files is the run's sandbox, which contains the file of an Embedded store.
	Files *sandbox.Sandbox
	// Marker identifies the store's processes for cleanup: see process.Marker.
	Marker string
	// Effects is true if Store.Effects will be called. Otherwise the store need not record its changes.
	Effects bool
	// Saved is the directory that a Saver has filled for this store, or empty. It replaces the schema and the setup
	// programs.
	Saved string
}

// Time gives access to a run's clock, which may be virtual or real.
type Time interface {
	Now() time.Time
	// After calls ring once the duration has elapsed. A virtual clock does not advance until ring returns.
	After(length time.Duration, ring func()) (stop func() bool)
	// Sleep blocks for the duration, or until abort is closed. The caller must have called Spec.Work.Begin; its task
	// does not hold up the clock while it sleeps.
	Sleep(length time.Duration, abort <-chan struct{})
	// Pass and During advance the clock, for a server that needs time to start or stop: see timeline.Timeline. Only
	// Driver methods and Store.Restart may call them.
	Pass(ctx context.Context, length time.Duration, pause bool) error
	During(ctx context.Context, do func(context.Context))
}

// Store is a database or broker for the duration of one run. Scenario steps call its methods sequentially, while
// workers use the server concurrently.
type Store interface {
	// Listen creates the proxy for one incarnation (one start) of a worker.
	Listen(ctx context.Context, client Client) (Listener, error)
	// Query reads the current state for a check. query is a single string, such as SQL, or the words of a command. It
	// fails if the query would modify data.
	Query(ctx context.Context, query ...string) (check.Table, error)
	// Effects returns the committed changes since Start whose Transaction is greater than after, oldest first. They
	// come from the server's own log, and survive Crash and Restart. On error, it returns the known effects, and the
	// error explains why there may be more.
	Effects(ctx context.Context, after int) ([]history.Effect, error)
	// Crash kills the server if it is running, without affecting other stores. The scenario must have declared the
	// crash: see scenario.Scenario.Crashes.
	Crash(ctx context.Context) error
	// Restart starts the server again with all acknowledged writes. A running server is stopped first.
	Restart(ctx context.Context) error
	// Close frees the store. All its listeners have been closed.
	Close(ctx context.Context) error
}

// Client describes the worker that a Listener serves.
type Client struct {
	Worker      string
	Incarnation int
	// Gate records every request and response, and decides whether to forward it, hold it or inject a fault.
	Gate *fault.Gate
	// Password is set if other users of the machine can reach the listener. If it is empty, every login must succeed.
	Password string
	// Authority signs the certificates for protocols that switch to TLS.
	Authority *trust.Authority
	// Refuses is called once for each new connection. If it returns true, the connection must be turned away.
	Refuses func() bool
	// Abort ends the run as inconclusive. The reason may be an OtherDatabase.
	Abort func(why error)
}

// NoServer is returned by a Driver whose server is unavailable on this machine, regardless of the scenario.
type NoServer struct{ Why error }

func (n NoServer) Error() string { return n.Why.Error() }

func (n NoServer) Unwrap() error { return n.Why }

// OtherDatabase is the error for programs that connect to one store with two different database names.
type OtherDatabase struct {
	Kind          string // the Kind's name
	First, Second string
}

// Error tells the user to declare the second database in system.yaml.
func (o OtherDatabase) Error() string {
	return fmt.Sprintf(
		"the programs use two databases, %s and %s: add `%[2]s: {at: /%[2]s}` to databases in system.yaml",
		o.First,
		o.Second,
	)
}

// Listener is the proxy between a worker and a store. It reports each request and response to the fault.Gate, which may
// hold it or inject a fault. [Forward] builds a Listener from a proxy.Protocol.
type Listener interface {
	// Serve takes over a connection of the worker, and does not block.
	Serve(conn net.Conn)
	// URL returns the worker's connection URL, given the host:port whose connections are passed to Serve.
	URL(address string) *url.URL
	// Connection returns a session's connection, for injecting a fault between two requests, or nil if it is closed.
	// unused reports whether nothing is in flight on it.
	Connection(session uint32) (conn fault.Connection, unused bool)
	// IdleConnections returns the connections on which nothing is in flight, apart from a blocking read.
	IdleConnections() []fault.Connection
	// Activity returns the current state of the worker's connections.
	Activity() Activity
	// Problems returns the errors observed so far.
	Problems() Problems
	// Close is called after the worker has ended. It returns when the server has finished the worker's requests, and
	// has freed what the worker held, such as locks.
	Close(ctx context.Context) error
}

// Activity summarizes a worker's connections to a store.
type Activity struct {
	// Connections counts the worker's attempts to connect so far.
	Connections int
	// Sessions lists the session IDs of the open connections, for stores whose connections can hold transactions and
	// locks.
	Sessions []uint32
	// Lingers is true if Listener.Close is blocked only by a request that the server is still executing, such as a
	// sleep.
	Lingers bool
}

// Problems contains the errors that a Listener has observed, grouped by their effect on the verdict.
type Problems struct {
	// Violations fail the scenario. Each message is printed after the worker's name.
	Violations []string
	// EventGaps make the scenario inconclusive, because the recorded events may be incomplete.
	EventGaps []EventGap
	// Unparsed lists the parse errors after which a connection was forwarded without recording events. They may explain
	// why a breakpoint was not reached.
	Unparsed []error
}

// EventGap is a reason why a proxy may have missed or misidentified some of a worker's requests, such as unparsable
// traffic.
type EventGap struct {
	// Event is the name of the only affected event, or "" if all are affected.
	Event  string
	Reason string
}
