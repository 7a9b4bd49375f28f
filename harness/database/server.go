package database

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

	"lostreply/harness/clock"
	"lostreply/harness/process"
)

const (
	startTimeout = 60 * time.Second // for a start
	stopTimeout  = 10 * time.Second // for one step of a stop, or one change of a standby
)

// The roles of a server that is started here. They need no password, because only this user can reach the server's
// socket.
const (
	superuser = "lostreply_admin" // of lostreply itself
	owner     = "postgres"        // owns the databases, and programs log in as this role: dumps often name it
)

// serverPort is only a part of the socket's name. The server does not listen on TCP.
const serverPort = 5432

// StartOptions are the options of Start.
type StartOptions struct {
	// Base is the folder in which the server gets its directory. Default: RunBase.
	Base string
	// Connections is the value of max_connections. It is at least 200.
	Connections int
}

const minConnections = 200

// Server is a PostgreSQL server that lostreply has started. Its data and its socket are in a directory of its
// own. It ends when this process does, even if that is killed.
type Server struct {
	binaries    Binaries
	runAs       identity
	dir         runDir
	connections int          // max_connections
	clones      atomic.Int64 // how many Clone has made

	mutex   sync.Mutex // guards the fields below
	process *child     // the last postmaster that was started, or nil
	idle    []*pgx.Conn
}

func newServer(binaries Binaries, runAs identity, dir runDir, connections int) *Server {
	return &Server{binaries: binaries, runAs: runAs, dir: dir, connections: connections}
}

// Start starts a server on a fresh copy of the prepared data directory and returns when it accepts
// connections. Close ends it and removes everything.
func Start(ctx context.Context, binaries Binaries, options StartOptions) (*Server, error) {
	base := options.Base
	if base == "" {
		var err error
		if base, err = RunBase(); err != nil {
			return nil, err
		}
	}
	// If a postmaster is killed, its backends become this process's children, which awaitGone reaps. In most
	// containers, process 1 would not reap them, and PostgreSQL treats a zombie as a user of its shared memory.
	if err := process.BecomeSubreaper(); err != nil {
		return nil, err
	}
	dir, err := newRunDir(ctx, base)
	if err != nil {
		return nil, err
	}
	runAs, err := chooseIdentity()
	prepared := ""
	if err == nil {
		prepared, err = preparedCluster(ctx, binaries, runAs, base)
	}
	if err == nil {
		err = copyTree(prepared, dir.data())
	}
	if err != nil {
		return nil, errors.Join(err, dir.remove())
	}
	server := newServer(binaries, runAs, dir, max(options.Connections, minConnections))
	if err := server.launch(ctx); err != nil {
		return nil, fmt.Errorf("start PostgreSQL: %w", errors.Join(err, server.Close(ctx)))
	}
	return server, nil
}

// launch starts the postmaster on the data directory and waits until it accepts connections.
func (s *Server) launch(ctx context.Context) error {
	ctx, cancel := clock.WithDeadline(ctx, startTimeout)
	defer cancel()
	for _, path := range []string{s.dir.data(), s.dir.sockets()} {
		if err := errors.Join(os.Chmod(path, 0o700), s.runAs.chown(path)); err != nil {
			return fmt.Errorf("prepare %s: %w", path, err)
		}
	}
	if err := removeReusedPid(s.dir.data()); err != nil {
		return err
	}
	return clock.Until(ctx, func(ctx context.Context) (bool, error) {
		// SIGQUIT makes the postmaster end at once, with all its backends.
		process, err := spawn(s.runAs, s.dir, syscall.SIGQUIT, filepath.Join(s.binaries.Dir, "postgres"),
			"-D", s.dir.data(), "-c", "unix_socket_directories="+s.dir.sockets(),
			"-c", fmt.Sprintf("port=%d", serverPort), "-c", fmt.Sprintf("max_connections=%d", s.connections))
		if err != nil {
			return false, err
		}
		s.mutex.Lock()
		s.process = process
		s.mutex.Unlock()
		err = s.awaitReady(ctx, process)
		if err != nil && process.hasExited() && stillInUse(process.lastLines()) {
			return false, nil // in use by a server that was just killed: retry
		}
		return err == nil, err
	})
}

// awaitReady waits until the server accepts a connection, or has exited.
func (s *Server) awaitReady(ctx context.Context, process *child) error {
	lastErr := errors.New("it is not ready yet")
	err := clock.Until(ctx, func(ctx context.Context) (bool, error) {
		if process.hasExited() {
			return false, fmt.Errorf("postgres exited (%w); %s", process.err, process.lastLines())
		}
		if !isReady(s.dir.data(), process.pid) {
			return false, nil
		}
		var conn *pgx.Conn
		if conn, lastErr = s.connect(ctx, maintenanceDB); lastErr != nil {
			return false, nil
		}
		s.releaseConn(conn)
		return true, nil
	})
	if errors.Is(err, clock.ErrDeadline) {
		return fmt.Errorf("postgres accepts no connection: %w (%w); %s", err, lastErr, process.lastLines())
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

// Pid is the postmaster's process id, or 0 if the server does not run.
func (s *Server) Pid() int {
	if process := s.running(); process != nil {
		return process.pid
	}
	return 0
}

// running is the postmaster, or nil if the server does not run.
func (s *Server) running() *child {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.process == nil || s.process.hasExited() {
		return nil
	}
	return s.process
}

// SocketDir is the directory of the server's Unix socket, for a driver's host parameter.
func (s *Server) SocketDir() string { return s.dir.sockets() }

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
