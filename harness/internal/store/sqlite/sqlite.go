// Package sqlite is the store for a program's own SQLite file. It has no server, so nothing passes through lostreply.
// The file is in the run's sandbox, and its effects are the differences between successive scans of it.
//
//	database.go   a store during a run: facts and steps; conn.go opens SQLite for them
//	image.go      copies the files, so that no lock of lostreply disturbs a worker
//	effects.go    compares the rows
//	commits.go    describes the commits at which the clock's tracer stops a worker
//	sample.go     generates a sample job
package sqlite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
)

// Kind describes the SQLite store.
var Kind = &store.Kind{
	StoreKind: &scenario.StoreKind{
		Name:       "SQLite",
		Server:     "sqlite",
		Schemes:    []string{"sqlite", "file:"},
		Noun:       "the database",
		SQL:        true,
		Embedded:   true,
		KeepsSetup: true,
	},
	Magic:      "SQLite format 3\x00", // https://www.sqlite.org/fileformat.html
	Companions: []string{journal, wal, shm},
	NewDriver:  func(host store.Host) store.Driver { return &driver{host: host} },
}

// driver implements store.Driver for SQLite. It needs no template databases, because every run's sandbox already
// contains the files that the setup programs wrote.
type driver struct {
	host store.Host

	mutex  sync.Mutex
	folder string // for copies; empty until one is needed
}

func (*driver) Prepare(_ context.Context, spec store.Spec) error {
	if spec.Scenario.ClockOf().IsFrozen() {
		return fmt.Errorf("database %s: SQLite's clock can't be frozen", spec.Name)
	}
	return nil
}

// Seed implements store.Seeder.
func (*driver) Seed(_ context.Context, _ store.Spec, fill func(store.Store) error) error {
	return fill(&database{})
}

// Save implements store.Saver. It saves no data, because the database is among the setup's files.
func (*driver) Save(_ context.Context, _ store.Spec, folder string) error {
	return os.Mkdir(folder, 0o700)
}

func (d *driver) Start(ctx context.Context, spec store.Spec) (store.Store, error) {
	path, err := filepath.Abs(spec.Scenario.System.FileOf(spec.Store))
	if err != nil {
		return nil, err
	}
	db := &database{driver: d, spec: spec, path: path, sessions: map[string]*conn{}}
	if err := db.begin(ctx); err != nil {
		return nil, fmt.Errorf("database %s: %w", spec.Name, err)
	}
	return db, nil
}

// newFolder creates a temporary directory for a copy of a database's files.
func (d *driver) newFolder() (_ string, err error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if d.folder == "" {
		if d.folder, err = os.MkdirTemp("", "lostreply-sqlite-"); err == nil {
			err = d.host.Keeper.WatchDirectory(d.folder)
		}
	}
	if err != nil {
		return "", err
	}
	return os.MkdirTemp(d.folder, "")
}

func (d *driver) Close(context.Context) error { return os.RemoveAll(d.folder) }
