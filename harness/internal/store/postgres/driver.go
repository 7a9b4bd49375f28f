package postgres

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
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
	// listed has the names that pg_database lists for a database, by its namesKey.
	listed sync.Map

	mutex    sync.Mutex
	versions map[versionKey]*version
}

// versionKey identifies a server on which template databases are built. Normally there is one per major version (0 for
// any). A template restored from disk gets its own server. So does each setup with a superuser, because
// it may create roles and so can't run twice on one server.
type versionKey struct {
	major        int
	setup, saved string
}

// version contains the servers of one version of PostgreSQL.
type version struct {
	slots sync.Map // *slot by its number

	mutex     sync.Mutex // guards the fields below
	binaries  cluster.Binaries
	origin    *cluster.Server // nil until a template is needed
	err       error           // why there is no origin
	templates map[templateKey]template
	copies    []*cluster.Server
	created   int // the number of templates that were begun
	// seeding is the number of templates that are being made. A copy stops the origin, so it waits for isIdle.
	seeding int
	isIdle  sync.Cond
}

// templateKey is the cache key of a template database. Systems with the same schema files and clock share a template.
// The fields setup and database are set only if there are setup programs, such as migrations.
type templateKey struct {
	schema, setup, database string
	superuser, frozen       bool
	start                   time.Time
}

// template is a database with the schema loaded, and with the data of its setup programs.
type template struct {
	Name     string
	HasTable bool
	// UsedNames are those by which the setup programs have connected to it.
	UsedNames []string
}

// slot is a server that consecutive runs reuse.
type slot struct {
	server    *cluster.Server
	templates int      // how many the origin had when it was copied
	state     string   // what all its databases share, such as roles, as it was then
	run       string   // the last run that used it
	derived   []string // the templates that clone has added
}

// clone returns the name of a new database. Its own template has what would otherwise be done in each run.
func (s *slot) clone(ctx context.Context, template string, recordsEffects bool) (string, error) {
	derived, statements := template+"_run", ""
	if recordsEffects {
		derived, statements = template+"_log", recordSQL
	}
	if !slices.Contains(s.derived, derived) {
		if err := s.server.Derive(ctx, template, derived, statements); err != nil {
			return "", err
		}
		s.derived = append(s.derived, derived)
	}
	return s.server.Clone(ctx, derived, template)
}

// versionOf returns the set of servers for the PostgreSQL version that system.yaml requests, and its key. The requested
// version is ignored if LOSTREPLY_POSTGRES_BIN is set.
func (d *driver) versionOf(spec store.Spec) (*version, versionKey) {
	key := versionKey{saved: spec.Saved}
	for _, each := range spec.Scenario.System.Stores() {
		if each.Superuser && len(each.Setup) > 0 {
			key.setup = spec.SetupKey
		}
	}
	if os.Getenv(cluster.DirectoryVariable) == "" {
		key.major = spec.Scenario.System.Postgres
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.versions[key] == nil {
		v := &version{templates: map[templateKey]template{}}
		v.isIdle.L = &v.mutex
		d.versions[key] = v
	}
	return d.versions[key], key
}

// The paths inside a directory written by driver.Save: the server's data directory, and the template as JSON.
const savedData, savedTemplate = "/data", "/template.json"

// Save implements store.Saver.
func (d *driver) Save(ctx context.Context, spec store.Spec, folder string) error {
	v, _ := d.versionOf(spec)
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if err := v.origin.Save(ctx, folder+savedData); err != nil {
		return err
	}
	text, _ := json.Marshal(v.templates[keyOf(spec)]) // it has only strings and flags
	return os.WriteFile(folder+savedTemplate, text, 0o600)
}

func (d *driver) Prepare(ctx context.Context, spec store.Spec) error {
	v, err := d.withOrigin(ctx, spec)
	if err != nil {
		return err
	}
	if _, found := v.templateOf(spec); !found {
		err = d.makeTemplate(ctx, v, spec)
	}
	made, _ := v.templateOf(spec)
	d.noteNames(spec, made)
	return err
}

// makeTemplate makes a template that needs no setup program, or takes one from the cache.
func (d *driver) makeTemplate(ctx context.Context, v *version, spec store.Spec) error {
	if spec.Saved == "" && len(spec.Setup) > 0 {
		return fmt.Errorf("database %s has no result of its setup: run again with --fresh", spec.Name)
	}
	if spec.Saved == "" {
		return d.Seed(ctx, spec, func(store.Store) error { return nil })
	}
	text, err := os.ReadFile(spec.Saved + savedTemplate)
	if err != nil {
		return err
	}
	var saved template
	if err := json.Unmarshal(text, &saved); err != nil {
		return err
	}
	v.addTemplate(spec, saved)
	return nil
}

func (v *version) templateOf(spec store.Spec) (template, bool) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	made, found := v.templates[keyOf(spec)]
	return made, found
}

func (v *version) addTemplate(spec store.Spec, made template) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.templates[keyOf(spec)] = made
}

// withOrigin returns the servers of a database, once their origin exists. A failure is remembered, unless the context has
// ended.
func (d *driver) withOrigin(ctx context.Context, spec store.Spec) (*version, error) {
	system := spec.Scenario.System
	v, wanted := d.versionOf(spec)
	v.mutex.Lock()
	defer v.mutex.Unlock()
	if v.origin == nil && v.err == nil {
		if err := v.startOrigin(ctx, d.host, wanted, spec.Clock); err != nil && ctx.Err() != nil {
			return nil, err
		} else if err != nil {
			v.err = err
		}
	}
	if v.err != nil {
		return nil, v.err
	}
	actual := v.origin.Describe()
	if system.Postgres != 0 && !strings.HasPrefix(actual, fmt.Sprintf("PostgreSQL %d", system.Postgres)) {
		d.host.Log(fmt.Sprintf("%s asks for PostgreSQL %d, but this run uses %s", system.File, system.Postgres, actual))
	}
	return v, nil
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
		key.setup, key.database = spec.SetupKey, spec.Name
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

// Seed implements store.Seeder. It creates a template, sets its clock, loads the schema files, and then calls fill.
func (d *driver) Seed(ctx context.Context, spec store.Spec, fill func(store.Store) error) error {
	v, err := d.withOrigin(ctx, spec)
	if err != nil {
		return err
	}
	number, err := v.beginSeeding(ctx)
	defer v.endSeeding()
	if err != nil {
		return store.AsServerError(ctx, Kind.Name, err)
	}
	system := spec.Scenario.System
	made := template{Name: templateName(number, system.Name.Value+"_"+spec.Name)}
	kind := cluster.RealClock
	if hasOwnClock(spec) {
		kind = cluster.MovableClock
	}
	err = v.origin.Create(ctx, made.Name, kind, func(ctx context.Context, conn *pgx.Conn) (err error) {
		if err := loadSchema(ctx, conn, spec); err != nil {
			return fmt.Errorf("database %s of system %s: %w", spec.Name, system.Name.Value, err)
		}
		if len(spec.Setup) > 0 {
			target := d.newDatabase(spec, v.origin, made.Name)
			if err := target.runSetup(ctx, fill); err != nil {
				return err
			}
			made.UsedNames = target.usedNames
		}
		return conn.QueryRow(ctx, hasTableSQL).Scan(&made.HasTable)
	})
	if err == nil {
		v.addTemplate(spec, made)
	}
	return err
}

// beginSeeding keeps the origin up until endSeeding, and returns a number for the new template.
func (v *version) beginSeeding(ctx context.Context) (int, error) {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.seeding++
	v.created++
	if v.origin.IsUp() {
		return v.created, nil
	}
	return v.created, v.origin.Restart(ctx) // it was stopped for a copy
}

func (v *version) endSeeding() {
	v.mutex.Lock()
	defer v.mutex.Unlock()
	v.seeding--
	v.isIdle.Broadcast()
}

// loadSchema sets the clock of a new template, and loads its schema files.
func loadSchema(ctx context.Context, conn *pgx.Conn, spec store.Spec) error {
	if hasOwnClock(spec) {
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
	return nil
}

// Start clones the template database for a run, on the server reserved for spec.Slot. A database that the scenario
// crashes gets a dedicated server, so that the run's other databases stay up.
func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	v, _ := d.versionOf(spec)
	template, _ := v.templateOf(spec) // Prepare has made it
	var on *slot
	var err error
	if spec.Scenario.Crashes(spec.Name) {
		on, err = v.copyOrigin(ctx, spec.Clock)
	} else {
		on, err = v.slotOf(ctx, spec, d.host.Keep != nil)
	}
	if err != nil {
		return nil, err
	}
	name, err := on.clone(ctx, template.Name, spec.Effects)
	if err != nil {
		return nil, err
	}
	db := d.newDatabase(spec, on.server, name)
	err = on.server.List(ctx, d.namesInSystem(spec)...)
	if err == nil && spec.Effects {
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
	for v.seeding > 0 {
		v.isIdle.Wait()
	}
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
