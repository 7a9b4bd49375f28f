package postgres

import (
	"cmp"
	"context"
	"slices"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/wire"
)

// This file makes pg_database list the names by which programs know their databases. The real ones have generated names,
// and the proxy routes each login. So it is enough that an empty database has the program's name.
//
// A database without a table is not listed, as a program that provisions it must first find it missing.

// hasTableSQL reports whether the current database has a table of the user. Package dbclock has its own schema.
const hasTableSQL = `SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema', 'lostreply'))`

// declaredNames returns the names that system.yaml gives a database under `at`.
func declaredNames(spec store.Spec) (names []string) {
	for _, place := range spec.Places {
		if place.Database != "" {
			names = append(names, place.Database)
		}
	}
	return names
}

// noteName remembers a name by which a program has connected. The generated one in DATABASE_URL needs no listing.
func (d *database) noteName(name string) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if name != d.name && !slices.Contains(d.usedNames, name) {
		d.usedNames = append(d.usedNames, name)
	}
}

// followDatabaseDDL changes pg_database for a program's CREATE DATABASE or DROP DATABASE, which the proxy does not forward.
func (d *database) followDatabaseDDL(ctx context.Context, statement wire.Statement) error {
	switch statement.Command {
	case "CREATE DATABASE":
		d.noteName(statement.Object)
		return d.currentServer().List(ctx, statement.Object)
	case "DROP DATABASE":
		return d.currentServer().Unlist(ctx, func(name string) bool { return name == statement.Object })
	}
	return nil
}

// unlist removes all added names from pg_database, so that the next run finds the server as this one did.
func (d *database) unlist(ctx context.Context) error {
	return d.currentServer().Unlist(ctx, func(string) bool { return true })
}

// namesKey identifies a database of a system, with the result of its setup.
type namesKey struct{ system, setup, database string }

// noteNames remembers the names that pg_database lists for a template.
func (d *driver) noteNames(spec store.Spec, made template) {
	var names []string
	if made.HasTable {
		names = append(declaredNames(spec), made.UsedNames...)
	}
	d.listed.Store(namesKey{spec.Scenario.System.File, spec.SetupKey, spec.Name}, names)
}

// namesInSystem returns the names of all databases of spec's system. Each server lists them all, because the databases may be on
// different ones, as after a setup from the cache.
func (d *driver) namesInSystem(spec store.Spec) (all []string) {
	for _, each := range spec.Scenario.System.Stores() {
		if names, found := d.listed.Load(namesKey{spec.Scenario.System.File, spec.SetupKey, each.Name}); found {
			all = append(all, names.([]string)...)
		}
	}
	return all
}

// runSetup calls fill with a template. Other setups share its server, so it then removes the names that were listed.
func (d *database) runSetup(ctx context.Context, fill func(store.Store) error) (err error) {
	defer func() {
		ctx := context.WithoutCancel(ctx)
		d.disconnect(ctx) // only a database without connections can be copied
		err = cmp.Or(err, d.unlist(ctx))
	}()
	if len(d.spec.Schema) > 0 {
		if err := d.server.List(ctx, declaredNames(d.spec)...); err != nil {
			return err
		}
	}
	if err := fill(d); err != nil {
		return withSetupHint(err, d.spec.Scenario.System)
	}
	return nil
}
