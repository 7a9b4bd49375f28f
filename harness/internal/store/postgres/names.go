package postgres

import (
	"cmp"
	"context"
	"slices"

	"lostreply/harness/internal/store"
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

// noteName remembers a name by which a program has connected.
func (d *database) noteName(name string) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	if !slices.Contains(d.usedNames, name) {
		d.usedNames = append(d.usedNames, name)
	}
}

// list adds a name to pg_database for a program's CREATE DATABASE, which the proxy does not forward.
func (d *database) list(ctx context.Context, name string) error {
	d.noteName(name)
	return d.currentServer().List(ctx, []string{name})
}

// unlist removes the database's names from pg_database, so that the next run finds the server as this one did. The alias
// belongs to the template.
func (d *database) unlist(ctx context.Context) error {
	names := append(declaredNames(d.spec), d.usedNames...)
	return d.currentServer().Unlist(ctx, slices.DeleteFunc(names, func(name string) bool { return name == d.spec.Alias }))
}

// runSetup calls fill with a template. Other setups share its server, so it then removes the names that were listed.
func (d *database) runSetup(ctx context.Context, fill func(store.Store) error) (err error) {
	defer func() {
		ctx := context.WithoutCancel(ctx)
		d.disconnect(ctx) // only a database without connections can be copied
		err = cmp.Or(err, d.unlist(ctx))
	}()
	if len(d.spec.Schema) > 0 {
		if err := d.server.List(ctx, declaredNames(d.spec)); err != nil {
			return err
		}
	}
	if err := fill(d); err != nil {
		return withSetupHint(err, d.spec.Scenario.System)
	}
	return nil
}
