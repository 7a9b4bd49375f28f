package sqlite

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ncruces/go-sqlite3"

	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/proxy"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/sample"
	"lostreply/harness/internal/store/sqltext"
)

// database is the store for one SQLite file during one run.
type database struct {
	store.Valve // no connection passes through it
	driver      *driver
	spec        store.Spec
	path        string           // as the programs see it
	sessions    map[string]*conn // those of steps that are in a transaction, by name
	columns     []sample.Column  // see Sample

	mutex sync.Mutex // guards the results of the last scan
	// seen is the stamp of the files, or nil if it can't be trusted.
	seen    *stamp
	files   image
	tables  []table
	damage  error // why the last scan could not update tables
	effects []history.Effect
	writes  []history.Operation // for the next call of Writes
	// beforeCommit is the value of files when the current commit began.
	beforeCommit image
}

var _ interface {
	store.Store
	store.Embedded
	store.Sessions
	store.Sampler
	store.Snapshots
} = (*database)(nil)

// begin recreates the SQLite file if there is a schema, and reads the initial rows against which later changes are
// detected.
func (d *database) begin(ctx context.Context) error {
	if len(d.spec.Schema) > 0 {
		folder, path, err := d.locate()
		if err != nil {
			return err
		}
		defer folder.Close()
		for _, ending := range append([]string{""}, Kind.Companions...) {
			if err := os.Remove(path + ending); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
	}
	for _, file := range d.spec.Schema {
		script, err := input.ReadFile(d.spec.Scenario.System.Path(file.Value))
		if err == nil {
			_, err = d.Exec(ctx, "", string(script))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file.Value, err)
		}
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	err := d.catchUp(ctx)
	d.effects, d.writes = nil, nil
	return err
}

// locate returns a path by which lostreply can write to the sandbox's file, until folder is closed.
func (d *database) locate() (folder *os.File, path string, err error) {
	if folder, err = d.spec.Files.Open(filepath.Dir(d.path)); err != nil {
		return nil, "", err
	}
	path = fmt.Sprintf("/proc/self/fd/%d/%s", folder.Fd(), filepath.Base(d.path))
	if target, err := os.Readlink(path); err == nil { // it could lead out of the sandbox
		return nil, "", errors.Join(
			fmt.Errorf("%s is a link: give its target as file, %s", d.path, target),
			folder.Close(),
		)
	}
	return folder, path, nil
}

// Exec runs statements on the file itself, with the locks that any program takes: see store.Sessions.
func (d *database) Exec(ctx context.Context, session, statements string) (change *store.Change, err error) {
	c := d.sessions[session]
	if c == nil {
		folder, path, err := d.locate()
		if err != nil {
			return nil, err
		}
		if c, err = open(path, d.spec.Time.Now); err != nil {
			return nil, errors.Join(err, folder.Close())
		}
		c.folder = folder
	}
	d.scanNow(true)
	defer d.scanNow(false)
	defer func() {
		// An idle connection would keep a worker from changing the journal's mode.
		if d.sessions[session] = c; c.GetAutocommit() {
			delete(d.sessions, session)
			err = errors.Join(err, c.close())
		}
	}()
	c.SetInterrupt(ctx)
	err = c.BusyHandler(func(_ context.Context, attempt int) bool {
		d.spec.Time.Sleep(time.Millisecond<<min(attempt, 12), ctx.Done())
		return ctx.Err() == nil
	})
	for err == nil && statements != "" {
		statement, rest, prepareErr := c.Prepare(statements)
		if err = prepareErr; statement == nil {
			break
		}
		err = errors.Join(statement.Exec(), statement.Close())
		verb := strings.ToUpper(
			strings.TrimPrefix(sqltext.CommandOf(strings.TrimSuffix(statements, rest)).Verb, "with-"),
		)
		if slices.Contains([]string{"INSERT", "REPLACE", "UPDATE", "DELETE"}, verb) {
			change = &store.Change{Summary: fmt.Sprint(verb, " ", c.Changes()), Rows: int(c.Changes())}
		}
		statements = rest
	}
	if refusal, ok := errors.AsType[*sqlite3.Error](err); ok {
		return nil, store.Rejected(refusal.Error())
	}
	return change, err
}

// Query runs a read-only query against the committed state.
func (d *database) Query(ctx context.Context, query ...string) (check.Table, error) {
	now, err := d.Snapshot(ctx)
	if err != nil {
		return check.Table{}, err
	}
	return now.Query(ctx, query...)
}

// Snapshot implements store.Snapshots.
func (d *database) Snapshot(ctx context.Context) (store.Snapshot, error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	err := d.catchUp(ctx)
	return snapshot{d, d.files}, err
}

type snapshot struct {
	database *database
	files    image
}

func (s snapshot) Query(ctx context.Context, text ...string) (table check.Table, err error) {
	err = s.database.inCopy(ctx, s.files, func(c *conn) error {
		table, err = query(c.Conn, text[0])
		return err
	})
	if err != nil && s.files[0] == "" {
		err = fmt.Errorf("no program has written %s", s.database.path)
	}
	if err != nil {
		err = fmt.Errorf("read %q: %w", proxy.DetailOf(text[0]), err)
	}
	return table, err
}

func (snapshot) Close(context.Context) error { return nil }

// Crash returns errors.ErrUnsupported, because SQLite has no server.
func (*database) Crash(context.Context) error { return errors.ErrUnsupported }

// Restart returns errors.ErrUnsupported, because SQLite has no server.
func (*database) Restart(context.Context) error { return errors.ErrUnsupported }

// Close closes the sessions. The file is removed with the sandbox.
func (d *database) Close(context.Context) (err error) {
	for _, c := range d.sessions {
		err = errors.Join(err, c.close())
	}
	return err
}

// Listen returns a no-op listener, because programs open the file directly.
func (*database) Listen(context.Context, store.Client) (store.Listener, error) {
	return noopListener{}, nil
}

type noopListener struct{}

func (noopListener) Serve(net.Conn)                             {}
func (noopListener) URL(string) *url.URL                        { return nil }
func (noopListener) Connection(uint32) (fault.Connection, bool) { return nil, false }
func (noopListener) IdleConnections() []fault.Connection        { return nil }
func (noopListener) Activity() store.Activity                   { return store.Activity{} }
func (noopListener) Problems() store.Problems                   { return store.Problems{} }
func (noopListener) Close(context.Context) error                { return nil }
