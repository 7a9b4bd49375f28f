package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

const (
	startTimeout = 60 * time.Second
	stopTimeout  = 10 * time.Second // for one step of a stop, or one change of a standby
)

// The roles of a server. They need no password, because only this user can reach the server's socket.
const (
	superuser = "lostreply_admin" // of lostreply itself
	owner     = "postgres"        // owns the databases, and programs log in as it. Dumps often use this name
)

// The server does not listen on TCP. Its port is only a part of its socket's name.
const (
	serverPort = 5432
	socketName = ".s.PGSQL.5432"
)

// Server is a PostgreSQL server that lostreply has started. Its data and its socket are in a directory of its
// own. It ends when this process does, even if that is killed.
type Server struct {
	binaries Binaries
	runAs    identity
	dir      serverDir
	clock    *virtual.Clock // nil for real time

	closed atomic.Bool
	clones sync.Map // has the names that Clone has given out, until Drop
	// templates are the directories of databases that nobody writes to any more, below the data directory: see Copy.
	templates []string

	mutex      sync.Mutex // guards postmaster
	postmaster *child     // the last one that was started, or nil

	listMutex sync.Mutex // guards listed
	listed    []string   // the databases that List has created

	adminMutex sync.Mutex // is held while admin is in use
	admin      *pgx.Conn  // a connection to maintenanceDB, or nil
}

func newServer(binaries Binaries, runAs identity, dir serverDir) *Server {
	return &Server{binaries: binaries, runAs: runAs, dir: dir}
}

// Start starts a server on a fresh copy of the prepared data directory (see preparedDataDir), and returns when the
// server is ready. Close ends it and removes everything. The clock may be nil, for real time.
func Start(ctx context.Context, binaries Binaries, clock *virtual.Clock) (*Server, error) {
	return StartSaved(ctx, binaries, clock, "")
}

// StartSaved is like Start, but starts from the data directory that Save wrote to data. If data is "", it is equivalent
// to Start.
func StartSaved(ctx context.Context, binaries Binaries, clock *virtual.Clock, data string) (*Server, error) {
	base, err := baseFolder()
	if err != nil {
		return nil, err
	}
	return startIn(ctx, base, binaries, clock, data)
}

func startIn(ctx context.Context, base string, binaries Binaries, clock *virtual.Clock, data string) (*Server, error) {
	// If a postmaster is killed, its backends must become children of this process, so that awaitGone can reap them.
	// Otherwise they go to process 1, which in most containers leaves them as zombies. PostgreSQL then thinks that they
	// still use its shared memory.
	if err := process.BecomeSubreaper(); err != nil {
		return nil, err
	}
	dir, err := newServerDir(ctx, base)
	if err != nil {
		return nil, err
	}
	runAs, err := chooseIdentity()
	if err == nil && data == "" {
		data, err = preparedDataDir(ctx, binaries, runAs, base)
	}
	if err == nil {
		err = copyTree(data, dir.data(), nil)
	}
	if err != nil {
		return nil, errors.Join(err, dir.remove())
	}
	server := newServer(binaries, runAs, dir)
	server.clock = clock
	if err := server.launch(ctx); err != nil {
		return nil, fmt.Errorf("start PostgreSQL: %w", errors.Join(err, server.Close(ctx)))
	}
	if err := server.trustExtensions(ctx); err != nil {
		return nil, fmt.Errorf("allow PostgreSQL's extensions: %w", errors.Join(err, server.Close(ctx)))
	}
	return server, nil
}

// launch starts the postmaster, PostgreSQL's main process, and waits until it accepts connections.
func (s *Server) launch(ctx context.Context) error {
	ctx, cancel := realtime.WithDeadline(ctx, startTimeout)
	defer cancel()
	for _, path := range []string{s.dir.data(), s.dir.sockets()} {
		if err := errors.Join(os.Chmod(path, 0o700), s.runAs.chown(path)); err != nil {
			return fmt.Errorf("prepare %s: %w", path, err)
		}
	}
	if err := removeReusedPid(s.dir.data()); err != nil {
		return err
	}
	return realtime.Until(ctx, func(ctx context.Context) (bool, error) {
		// If lostreply dies, SIGQUIT ends the postmaster at once, with all its backends.
		postmaster, err := s.spawn(syscall.SIGQUIT, "postgres",
			"-D", s.dir.data(), "-c", "unix_socket_directories="+s.dir.sockets(),
			"-c", "restart_after_crash=off", // or Health would miss that a backend was killed
			"-c", fmt.Sprintf("port=%d", serverPort), "-c", fmt.Sprintf("max_connections=%d", store.ServerConnections))
		if err != nil {
			return false, err
		}
		s.mutex.Lock()
		s.postmaster = postmaster
		s.mutex.Unlock()
		err = s.awaitReady(ctx, postmaster)
		if err != nil && postmaster.hasExited() && stillInUse(postmaster.lastLines()) {
			return false, nil // in use by a server that was just killed: retry
		}
		return err == nil, err
	})
}

// awaitReady waits until the server accepts a connection, or has exited.
func (s *Server) awaitReady(ctx context.Context, postmaster *child) error {
	lastErr := errors.New("it is not ready yet")
	err := realtime.Until(ctx, func(ctx context.Context) (bool, error) {
		if postmaster.hasExited() {
			return false, fmt.Errorf("postgres exited (%w); %s", postmaster.err, postmaster.lastLines())
		}
		if !isReady(s.dir.data(), postmaster.ownPID) {
			return false, nil
		}
		lastErr = s.administer(ctx, func(*pgx.Conn) error { return nil })
		return lastErr == nil, nil
	})
	if errors.Is(err, realtime.ErrDeadline) {
		return fmt.Errorf("postgres accepts no connection: %w (%w); %s", err, lastErr, postmaster.lastLines())
	}
	return err
}

// stillInUse reports whether the server did not start because its data directory seems to be in use.
func stillInUse(log string) bool {
	return strings.Contains(log, "pre-existing shared memory block") ||
		strings.Contains(log, "lock file \"postmaster.pid\" already exists")
}

func (s *Server) connect(ctx context.Context, database string) (*pgx.Conn, error) {
	return pgx.Connect(ctx, s.ConnString(database))
}

// running is the postmaster, or nil if the server does not run.
func (s *Server) running() *child {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.postmaster == nil || s.postmaster.hasExited() {
		return nil
	}
	return s.postmaster
}

// IsUp reports whether the server runs.
func (s *Server) IsUp() bool { return s.running() != nil }

// Health returns an error that includes the tail of the log if the server has exited or refuses connections.
func (s *Server) Health(ctx context.Context) error {
	s.mutex.Lock()
	postmaster := s.postmaster
	s.mutex.Unlock()
	if postmaster.hasExited() {
		return fmt.Errorf("it has ended; %s", postmaster.lastLines())
	}
	conn, err := s.Dial(ctx)
	if err != nil {
		return fmt.Errorf("%w; %s", err, postmaster.lastLines())
	}
	return conn.Close()
}

// ConnString is a URL for a database of this server, through its Unix socket.
func (s *Server) ConnString(database string) string {
	location := url.URL{Scheme: "postgres", User: url.User(superuser), Path: "/" + database,
		RawQuery: url.Values{"host": {s.dir.sockets()}, "port": {fmt.Sprint(serverPort)},
			"sslmode": {"disable"}}.Encode()}
	return location.String()
}

// Role is the role that programs log in as: the owner of the databases, or a superuser. Neither has a password.
func Role(asSuperuser bool) string {
	if asSuperuser {
		return superuser
	}
	return owner
}

// Dial opens a connection to the server for a proxy, which sends the start-up packet next.
func (s *Server) Dial(ctx context.Context) (net.Conn, error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "unix", filepath.Join(s.dir.sockets(), socketName))
	if err != nil {
		return nil, fmt.Errorf("connect to the server: %w", err)
	}
	return conn, nil
}

// Describe names the version of PostgreSQL and its source.
func (s *Server) Describe() string { return describe(s.binaries) }
