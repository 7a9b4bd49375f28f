package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/postgres/dbclock"
)

// driver implements store.Driver for PostgreSQL. It loads schemas and runs setup programs once, into template databases
// on a dedicated server, the origin. Each slot (a lane of parallel execution) gets a copy of that server, including its
// roles, on which each run clones the templates.
//
//	origin --copy--> server of slot 0 --clone--> databases of a run, then of the next run
//	       --copy--> server of slot 1 --clone--> ...
type driver struct {
	host store.Host
	// names has, by system file, the name by which the programs connect to the system's default database.
	names sync.Map

	mutex    sync.Mutex
	versions map[versionKey]*version
}

// versionKey identifies a server on which template databases are built. Normally there is one per major version (0 for
// any). A template restored from disk gets its own server. So does a superuser setup for each clock start date, because
// it may create roles and so can't run twice on one server.
type versionKey struct {
	start time.Time
	major int
	saved string
}

// version contains the servers of one version of PostgreSQL.
type version struct {
	slots sync.Map // *slot by its number

	mutex     sync.Mutex // guards the fields below, and is held while a template is made
	binaries  cluster.Binaries
	origin    *cluster.Server // nil until a template is needed
	err       error           // why there is no origin
	templates map[templateKey]template
	copies    []*cluster.Server
}

// templateKey is the cache key of a template database. Systems with the same schema files and clock share a template.
// The fields system, database and variant are set only if there are setup programs, such as migrations.
type templateKey struct {
	schema, system, database, variant string
	superuser, frozen                 bool
	start                             time.Time
	stores                            string // see scenario.System.Routing; set only in the key of a failed attempt
}

// template is a database with the schema loaded, or the error from preparing it.
type template struct {
	name string
	err  error
}

// slot is a server that consecutive runs reuse.
type slot struct {
	server    *cluster.Server
	templates int    // how many the origin had when it was copied
	state     string // what all its databases share, such as roles, as it was then
	run       string // the last run that used it
}

// versionOf returns the set of servers for the PostgreSQL version that system.yaml requests, and its key. The requested
// version is ignored if LOSTREPLY_POSTGRES_BIN is set.
func (d *driver) versionOf(spec store.Spec) (*version, versionKey) {
	key := versionKey{saved: spec.Saved}
	if spec.Superuser && len(spec.Setup) > 0 {
		key.start = spec.Scenario.ClockOf().Start
	}
	if os.Getenv(cluster.DirectoryVariable) == "" {
		key.major = spec.Scenario.System.Postgres
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.versions[key] == nil {
		d.versions[key] = &version{templates: map[templateKey]template{}}
	}
	return d.versions[key], key
}

// The paths inside a directory written by driver.Save: the server's data directory, and a file with the template
// database's name.
const savedData, savedName = "/data", "/template"

func (d *driver) Save(ctx context.Context, spec store.Spec, folder string) error {
	v, name, err := d.template(ctx, spec)
	if err != nil {
		return err
	}
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if err := v.origin.Save(ctx, folder+savedData); err != nil {
		return err
	}
	return os.WriteFile(folder+savedName, []byte(name), 0o600)
}

func (d *driver) Prepare(ctx context.Context, spec store.Spec) error {
	_, _, err := d.template(ctx, spec)
	return err
}

// template returns the name of a database's template. The first call makes it. A failure is remembered, unless the
// context has ended.
func (d *driver) template(ctx context.Context, spec store.Spec) (*version, string, error) {
	system := spec.Scenario.System
	v, wanted := d.versionOf(spec)
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if v.origin == nil && v.err == nil {
		if err := v.startOrigin(ctx, d.host, wanted, spec.Clock); err != nil && ctx.Err() != nil {
			return nil, "", err
		} else if err != nil {
			v.err = err
		}
	}
	if v.err != nil {
		return nil, "", v.err
	}
	actual := v.origin.Describe()
	if system.Postgres != 0 && !strings.HasPrefix(actual, fmt.Sprintf("PostgreSQL %d", system.Postgres)) {
		d.host.Log(fmt.Sprintf("%s asks for PostgreSQL %d, but this run uses %s", system.File, system.Postgres, actual))
	}
	key := keyOf(spec)
	failed := key // with another store, a setup may succeed
	failed.stores = system.Routing()
	if made, found := v.templates[failed]; found {
		return v, "", made.err
	}
	made, found := v.templates[key]
	if !found && spec.Saved != "" {
		name, err := os.ReadFile(spec.Saved + savedName)
		made = template{string(name), err}
		v.templates[key] = made
	} else if !found {
		made.name = templateName(len(v.templates)+1, system.Name.Value+"_"+spec.Name)
		if err := d.makeTemplate(ctx, v.origin, made.name, spec); err != nil {
			made.err = fmt.Errorf("database %s of system %s: %w", spec.Name, system.Name.Value, err)
		}
		if made.err == nil {
			v.templates[key] = made
		} else if ctx.Err() == nil {
			v.templates[failed] = made
		}
	}
	return v, made.name, made.err
}

// startOrigin finds the PostgreSQL binaries, and starts the server on which template databases are built. It also
// cleans up servers left behind by killed runs.
func (v *version) startOrigin(ctx context.Context, host store.Host, key versionKey, clock *virtual.Clock) (err error) {
	sandboxes, err := host.Sandboxes(ctx)
	if err != nil {
		return err
	}
	v.binaries, err = cluster.Provision(ctx, cluster.Options{
		Major: key.major, Directory: os.Getenv(cluster.DirectoryVariable), CacheDir: host.CacheDir, Log: host.Log,
		Sandboxes: sandboxes,
	})
	if err != nil {
		return store.NoServer{Why: err}
	}
	err = cluster.SweepStale(ctx)
	if err == nil && key.saved != "" {
		v.origin, err = cluster.StartSaved(ctx, v.binaries, clock, key.saved+savedData)
	} else if err == nil {
		v.origin, err = cluster.Start(ctx, v.binaries, clock)
	}
	return store.AsServerError(ctx, Kind.Name, err)
}

func keyOf(spec store.Spec) templateKey {
	clock := spec.Scenario.ClockOf()
	key := templateKey{frozen: clock.IsFrozen(), start: clock.Start, superuser: spec.Superuser}
	for _, file := range spec.Schema {
		key.schema += spec.Scenario.System.Path(file.Value) + "\n"
	}
	if len(spec.Setup) > 0 {
		key.system, key.database, key.variant = spec.Scenario.System.File, spec.Name, spec.Variant
	}
	return key
}

var invalidNameChars = regexp.MustCompile(`[^a-z0-9]+`)

// templateName returns a name that PostgreSQL allows. The number makes it unique.
func templateName(number int, name string) string {
	const maxLength = 30
	name = invalidNameChars.ReplaceAllString(strings.ToLower(name), "_")
	return fmt.Sprintf("t%d_%s", number, name[:min(len(name), maxLength)])
}

// makeTemplate creates a database, sets its clock, loads the schema files, and then runs the setup programs.
func (d *driver) makeTemplate(ctx context.Context, origin *cluster.Server, name string, spec store.Spec) error {
	if !origin.IsUp() { // it was stopped for a copy
		if err := origin.Restart(ctx); err != nil {
			return store.AsServerError(ctx, Kind.Name, err)
		}
	}
	kind := cluster.RealClock
	if hasOwnClock(spec) {
		kind = cluster.MovableClock
	}
	return origin.Create(ctx, name, kind, func(ctx context.Context, conn *pgx.Conn) error {
		if kind == cluster.MovableClock {
			if err := dbclock.Start(ctx, conn, spec.Scenario.ClockOf().IsFrozen()); err != nil {
				return err
			}
		}
		if spec.Alias != "" {
			_, err := conn.Exec(ctx, "CREATE DATABASE "+pgx.Identifier{spec.Alias}.Sanitize())
			pgErr, ok := errors.AsType[*pgconn.PgError](err)
			alreadyExists := ok && pgErr.Code == duplicateDatabase
			if err != nil && !alreadyExists {
				return err
			}
		}
		for _, file := range spec.Schema {
			if err := loadSchemaFile(ctx, conn, spec, spec.Scenario.System.Path(file.Value)); err != nil {
				return err
			}
		}
		target := d.newDatabase(spec, origin, name)
		defer target.disconnect(context.WithoutCancel(ctx)) // only a database without connections can be copied
		for _, program := range spec.Setup {
			if err := spec.RunSetup(ctx, program.Value, target); err != nil {
				return fmt.Errorf("program %s: %w", program.Value, withSetupHint(err, spec.Scenario.System))
			}
		}
		return nil
	})
}

// Start clones the template database for a run, on the server reserved for spec.Slot. A database that the scenario
// crashes gets a dedicated server, so that the run's other databases stay up.
func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	v, template, err := d.template(ctx, spec)
	if err != nil {
		return nil, err
	}
	var on *slot
	if spec.Scenario.Crashes(spec.Name) {
		on, err = v.copyOrigin(ctx, spec.Clock)
	} else {
		on, err = v.slotOf(ctx, spec, d.host.Keep != nil)
	}
	if err != nil {
		return nil, err
	}
	name, err := on.server.Clone(ctx, template)
	if err != nil {
		return nil, err
	}
	db := d.newDatabase(spec, on.server, name)
	if spec.Effects {
		err = db.recordEffects(ctx)
	}
	if err == nil && spec.Scenario.HasStandby(spec.Name) {
		db.disconnect(ctx)
		db.standby, err = on.server.AddStandby(ctx)
	}
	if err == nil && spec.Scenario.Lags(spec.Name) {
		db.replica = &replica{database: d.newDatabase(spec, db.standby.Server, name), primary: db}
		db.replica.isReplica = true
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("database %s: %w", spec.Name, err), db.Close(context.WithoutCancel(ctx)))
	}
	return db, nil
}

// slotOf returns the server that consecutive runs with the same spec.Slot share. It replaces the server if a template
// database is missing, or if an earlier run changed cluster-wide state such as roles. The old server is closed unless
// keep is true.
func (v *version) slotOf(ctx context.Context, spec store.Spec, keep bool) (*slot, error) {
	if found, ok := v.slots.Load(spec.Slot); ok {
		old := found.(*slot)
		if old.run == spec.Run || v.isAsCopied(ctx, old) {
			old.run = spec.Run
			return old, nil
		}
		if !keep {
			if err := old.server.Close(ctx); err != nil {
				return nil, err
			}
		}
	}
	fresh, err := v.copyOrigin(ctx, spec.Clock)
	if err != nil {
		return nil, err
	}
	fresh.run = spec.Run
	v.slots.Store(spec.Slot, fresh)
	return fresh, nil
}

func (v *version) isAsCopied(ctx context.Context, s *slot) bool {
	state, err := s.server.SharedState(ctx)
	v.mutex.Lock()
	defer v.mutex.Unlock()
	return err == nil && state == s.state && s.templates == len(v.templates)
}

// copyOrigin starts a copy of the server that holds the template databases.
func (v *version) copyOrigin(ctx context.Context, clock *virtual.Clock) (*slot, error) {
	v.mutex.Lock()
	server, err := v.origin.Copy(ctx, clock)
	s := &slot{server: server, templates: len(v.templates)}
	if err == nil {
		v.copies = append(v.copies, server)
	}
	v.mutex.Unlock()
	if err == nil {
		err = server.Restart(ctx)
	}
	if err == nil {
		s.state, err = server.SharedState(ctx)
	}
	return s, err
}

func (d *driver) Close(ctx context.Context) error {
	var failures []error
	for _, v := range d.versions {
		if v.origin == nil {
			continue
		}
		for _, server := range append(v.copies, v.origin) {
			failures = append(failures, server.Close(ctx))
		}
		v.binaries.MarkUsed()
	}
	return errors.Join(failures...)
}
