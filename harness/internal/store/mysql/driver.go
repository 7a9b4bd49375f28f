package mysql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/internal/store"
)

// driver implements store.Driver for MySQL. It loads schemas and runs setup programs once, and keeps the resulting data
// directory as a template. Concurrent runs use separate copies. After a run, its row changes are undone so that the
// server can be reused; if it still differs from the template, the next run gets a fresh copy.
type driver struct {
	host store.Host

	mutex     sync.Mutex // guards the fields below
	templates map[templateKey]string
	folder    string // of all servers; empty until one is needed
	servers   []*server
	idle      map[slotKey]*slot
}

// templateKey is the cache key of a template, which is the data directory of a stopped server.
type templateKey struct{ system, database, schema, setup string }

func keyOf(spec store.Spec) templateKey {
	key := templateKey{system: spec.Scenario.System.File, database: spec.Name, schema: fmt.Sprint(spec.Schema.Values())}
	if len(spec.Setup) > 0 {
		key.setup = spec.SetupKey
	}
	return key
}

type slotKey struct {
	number   int
	database string
}

// slot is a server that consecutive runs reuse.
type slot struct {
	*server
	template string
	clock    *virtual.Clock
	original state
	log      binlog
}

// templateOf returns the template of a database, or "" if it has not been made.
func (d *driver) templateOf(spec store.Spec) string {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	return cmp.Or(spec.Saved, d.templates[keyOf(spec)])
}

func (d *driver) Prepare(ctx context.Context, spec store.Spec) error {
	if spec.Scenario.ClockOf().IsFrozen() {
		return fmt.Errorf("database %s: MySQL's clock can't be frozen", spec.Name)
	}
	if d.templateOf(spec) != "" {
		return nil
	}
	return d.Seed(ctx, spec, func(store.Store) error { return nil })
}

// Seed implements store.Seeder.
func (d *driver) Seed(ctx context.Context, spec store.Spec, fill func(store.Store) error) error {
	data, err := d.makeTemplate(ctx, spec, fill)
	if err != nil {
		return err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.templates[keyOf(spec)] = data
	return nil
}

// Save implements store.Saver.
func (d *driver) Save(_ context.Context, spec store.Spec, folder string) error {
	return os.CopyFS(folder, os.DirFS(d.templateOf(spec)))
}

// makeTemplate loads the schema files, and then calls fill. It returns the directory with the result.
func (d *driver) makeTemplate(ctx context.Context, spec store.Spec, fill func(store.Store) error) (_ string, err error) {
	installer, err := d.newServer(ctx, nil)
	if err != nil {
		return "", err
	}
	empty, err := installer.install(ctx, d.host.CacheDir)
	err = errors.Join(store.AsServerError(ctx, spec.Kind.Name, err), installer.close(ctx))
	if err != nil || len(spec.Schema)+len(spec.Setup) == 0 {
		return empty, err
	}
	origin, err := d.startCopy(ctx, empty, spec.Clock)
	if err != nil {
		return "", store.AsServerError(ctx, spec.Kind.Name, err)
	}
	target := d.newDatabase(spec, &slot{server: origin})
	defer func() {
		if target.disconnect(); err == nil {
			err = origin.stop(ctx)
		}
		err = errors.Join(err, origin.crash(context.WithoutCancel(ctx)))
	}()
	for _, file := range spec.Schema {
		if err := target.load(ctx, spec.Scenario.System.Path(file.Value)); err != nil {
			return "", fmt.Errorf("database %s of system %s: %w", spec.Name, spec.Scenario.System.Name.Value, err)
		}
	}
	return origin.data(), fill(target)
}

// load runs an SQL file, such as a dump.
func (d *Database) load(ctx context.Context, file string) error {
	script, err := input.ReadFile(file)
	if err != nil {
		return err
	}
	c, err := d.connectHome(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	for _, each := range splitScript(string(script)) {
		if _, err := c.exec(ctx, each.text); err != nil {
			return fmt.Errorf("%s:%d: %w", file, each.line, err)
		}
	}
	return nil
}

// newServer creates the directory for a server. The driver closes the server, unless it was closed earlier.
func (d *driver) newServer(ctx context.Context, clock *virtual.Clock) (*server, error) {
	sandboxes, err := d.host.Sandboxes(ctx)
	if err != nil {
		return nil, err
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.folder == "" {
		if d.folder, err = os.MkdirTemp("", "lostreply-mysql-"); err == nil {
			err = d.host.Keeper.WatchDirectory(d.folder)
		}
	}
	s := &server{}
	if err == nil {
		s.host, err = sandboxes.Server(d.folder, clock)
	}
	if err == nil {
		s.folder, err = os.MkdirTemp(d.folder, "")
	}
	if err != nil {
		return nil, fmt.Errorf("prepare the sandbox for MariaDB: %w", err)
	}
	d.servers = append(d.servers, s)
	return s, nil
}

// startCopy starts a server on a copy of the given data directory.
func (d *driver) startCopy(ctx context.Context, data string, clock *virtual.Clock) (*server, error) {
	s, err := d.newServer(ctx, clock)
	if err != nil {
		return nil, err
	}
	if err = os.CopyFS(s.data(), os.DirFS(data)); err == nil {
		err = s.start(ctx)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start MariaDB: %w", err), s.close(ctx))
	}
	return s, nil
}

// Start returns the database for a run. It reuses the server of the previous run with the same spec.Slot if the initial
// data and the clock match, and starts a new one otherwise.
func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	made, key := d.templateOf(spec), slotKey{spec.Slot, spec.Name}
	d.mutex.Lock()
	left := d.idle[key]
	delete(d.idle, key)
	d.mutex.Unlock()
	if left != nil && left.template == made && left.clock == spec.Clock && left.isUp() {
		return d.newDatabase(spec, left), nil
	}
	if left != nil {
		if err := left.close(ctx); err != nil {
			return nil, err
		}
	}
	started, err := d.startCopy(ctx, made, spec.Clock)
	if err != nil {
		return nil, err
	}
	db := d.newDatabase(spec, &slot{server: started, template: made, clock: spec.Clock})
	err = db.borrow(ctx, func(c *client) (err error) {
		db.slot.original, err = stateOf(ctx, c)
		return err
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("database %s: %w", spec.Name, err), started.close(ctx))
	}
	return db, nil
}

// keep returns a server to the idle pool, for the next run with the same spec.Slot.
func (d *driver) keep(spec store.Spec, used *slot) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.idle[slotKey{spec.Slot, spec.Name}] = used
}

func (d *driver) Close(ctx context.Context) (err error) {
	for _, each := range d.servers {
		err = errors.Join(err, each.crash(ctx))
	}
	return errors.Join(err, os.RemoveAll(d.folder))
}
