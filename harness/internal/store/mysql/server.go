package mysql

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/sandbox/process"
	"lostreply/harness/internal/store"
	"lostreply/harness/realtime"
)

// find returns the path of the server's program, or says how to install it.
func find() (string, error) {
	// An unprivileged user's PATH lacks /usr/sbin.
	if path, found := store.FindProgram("mariadbd", "/usr/sbin/mariadbd"); found {
		return filepath.EvalSymlinks(path) // its installer is near the real file
	}
	return "", errors.New("no mariadbd is installed, which stands in for MySQL too: sudo apt install mariadb-server")
}

// storageOptions keep the data files small and disable fsync, because a run kills processes but never the machine.
var storageOptions = strings.Fields(`--innodb-data-file-path=ibdata1:6M:autoextend --innodb-log-file-size=4M
	--innodb-temp-data-file-path=ibtmp1:3M:autoextend --innodb-buffer-pool-size=32M --innodb-log-buffer-size=2M
	--innodb-flush-method=nosync --innodb-flush-log-at-trx-commit=2 --innodb-doublewrite=0 --innodb-use-native-aio=0
	--debug-no-sync --aria-pagecache-buffer-size=2M --key-buffer-size=1M --character-set-server=utf8mb4`)

// serverOptions contains the mariadbd flags. They enable full row logging, raise timeouts so that connections survive
// months of virtual time, and disable persistent statistics, which would leak between runs.
var serverOptions = strings.Fields(`--skip-networking --default-time-zone=+00:00 --max-connections=` +
	strconv.Itoa(store.ServerConnections) + `
	--binlog-format=ROW --binlog-row-metadata=FULL --binlog-checksum=NONE --binlog-annotate-row-events=0
	--log-bin-trust-function-creators --wait-timeout=31536000 --interactive-timeout=31536000 --connect-timeout=31536000
	--innodb-stats-persistent=0 --innodb-buffer-pool-dump-at-shutdown=0 --innodb-buffer-pool-load-at-startup=0
	--innodb-purge-threads=1 --innodb-status-output-locks --max-allowed-packet=64M`)

// serverTimeout is the longest time that a server may take to be installed, to start or to stop.
const serverTimeout = 2 * time.Minute

// server is a MariaDB server that only lostreply can reach. It keeps its tables in the directory "data" of its own
// directory.
type server struct {
	folder string
	host   process.Host
	group  atomic.Pointer[process.Group]
}

func (s *server) data() string   { return filepath.Join(s.folder, "data") }
func (s *server) socket() string { return filepath.Join(s.folder, "socket") }

// run starts one of MariaDB's programs on the server's files.
func (s *server) run(ctx context.Context, program string, options ...string) error {
	group, err := process.Start(ctx, process.Spec{
		Name: "MariaDB", Path: program, Dir: s.folder, Env: process.Environment(nil), Host: s.host,
		Args: slices.Concat([]string{"--no-defaults", "--datadir=" + s.data(), "--tmpdir=" + s.folder},
			storageOptions, options),
		Marker: process.Marker(filepath.Base(filepath.Dir(s.folder)), filepath.Base(s.folder), 1),
	})
	if err == nil {
		s.group.Store(group)
	}
	return err
}

// failure returns an error with the MariaDB process's exit status and last lines of output.
func (s *server) failure() error {
	group, text := s.group.Load(), ""
	for _, line := range group.LastLines(10) {
		text += "\n  " + line.Printable()
	}
	return fmt.Errorf("MariaDB ended with %s; its last lines:%s", group.Ending(), text)
}

// awaitEnd waits until the server's program has ended without an error.
func (s *server) awaitEnd(ctx context.Context) error {
	ctx, cancel := realtime.WithDeadline(ctx, serverTimeout)
	defer cancel()
	select {
	case <-ctx.Done():
		return fmt.Errorf("MariaDB did not end: %w", context.Cause(ctx))
	case <-s.group.Load().Ended():
	}
	if ending := s.group.Load().Ending(); ending.Exit != 0 || ending.Signal != "" {
		return s.failure()
	}
	return nil
}

// install returns the path of a cached, initialized MariaDB data directory. On a cache miss, it runs mariadb-install-db
// in the server's directory and caches the result.
func (s *server) install(ctx context.Context, cacheDir string) (string, error) {
	program, err := find()
	if err != nil {
		return "", err
	}
	info, err := os.Stat(program)
	if err != nil {
		return "", err
	}
	entry := filepath.Join(cacheDir, "mariadb", fmt.Sprintf("%d-%d", info.Size(), info.ModTime().Unix()))
	if err := os.MkdirAll(filepath.Dir(entry), 0o700); err != nil {
		return "", err
	}
	unlock, err := cache.Lock(ctx, filepath.Join(filepath.Dir(entry), "lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	if cache.IsIntact(entry) {
		return entry, nil
	}
	installer := filepath.Join(filepath.Dir(program), "../bin/mariadb-install-db")
	flags := []string{"--force", "--skip-test-db", "--auth-root-authentication-method=normal"}
	if err := s.run(ctx, installer, flags...); err != nil {
		return "", err
	}
	if err := s.awaitEnd(ctx); err != nil {
		return "", err
	}
	partial := entry + ".partial"
	// The database sys has only views for administrators, which take long to copy.
	err = errors.Join(os.RemoveAll(filepath.Join(s.data(), "sys")), os.RemoveAll(partial),
		os.CopyFS(partial, os.DirFS(s.data())))
	if err != nil {
		return "", err
	}
	return entry, cache.Publish(partial, entry)
}

// start starts the server, and waits until it accepts connections.
func (s *server) start(ctx context.Context) error {
	program, err := find()
	if err != nil {
		return err
	}
	// Only root needs the option --user. It means: stay who you are.
	options := []string{"--user=root", "--socket=" + s.socket(), "--log-bin=" + filepath.Join(s.folder, "log")}
	if err := s.run(ctx, program, append(options, serverOptions...)...); err != nil {
		return err
	}
	ctx, cancel := realtime.WithDeadline(ctx, serverTimeout)
	defer cancel()
	return realtime.Until(ctx, func(ctx context.Context) (bool, error) {
		if !s.isUp() {
			<-s.group.Load().Ended()
			return false, s.failure()
		}
		c, err := s.connect(ctx, nil)
		if err == nil {
			c.close()
		}
		return err == nil, nil
	})
}

func (s *server) isUp() bool { return !s.group.Load().LeaderHasEnded() }

func (s *server) dial(ctx context.Context) (net.Conn, error) {
	var dialer net.Dialer
	return dialer.DialContext(ctx, "unix", s.socket())
}

// stop shuts the server down, so that its files can be copied.
func (s *server) stop(ctx context.Context) error {
	if err := s.group.Load().Signal(ctx, "TERM"); err != nil {
		return err
	}
	return s.awaitEnd(ctx)
}

// crash kills the server, if it runs.
func (s *server) crash(ctx context.Context) error {
	if group := s.group.Load(); group != nil {
		return group.KillIfAlive(ctx)
	}
	return nil
}

// close kills the server, and deletes its files.
func (s *server) close(ctx context.Context) error {
	return errors.Join(s.crash(context.WithoutCancel(ctx)), os.RemoveAll(s.folder))
}
