package run

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/cluster"
	"lostreply/harness/store/postgres/dbclock"
)

// templateKey identifies a template. Systems with the same schema files and clock share it. The fields system, database
// and variant are set only if a program of the system helps to create the schema.
type templateKey struct {
	schema, clock, system, database, variant string
	superuser                                bool
	postgres                                 int
}

// template returns the template for one of a scenario's databases: a database with the schema, which each run copies.
// Call get on the result for the template's name. The first such call creates the template.
func (shared *Shared) template(s *scenario.Scenario, dbName string) *once[string] {
	definition, _ := s.System.Databases.Get(dbName)
	key := templateKey{clock: s.ClockMode(), superuser: definition.Superuser, postgres: s.System.Postgres}
	for _, file := range definition.Schema {
		key.schema += s.System.Path(file.Value) + "\n"
	}
	if len(definition.Setup) > 0 {
		key.system, key.database, key.variant = s.System.File, dbName, shared.VariantOf(s)
	}
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if shared.templates[key] == nil {
		number := len(shared.templates) + 1
		shared.templates[key] = newOnce(func(ctx context.Context) (string, error) {
			server, err := shared.serverFor(ctx, s.System)
			if err != nil {
				return "", err
			}
			name := templateName(number, s.System.Name.Value, dbName)
			return name, shared.makeDatabase(ctx, server, name, s, dbName)
		})
	}
	return shared.templates[key]
}

var invalidNameChars = regexp.MustCompile(`[^a-z0-9]+`)

// templateName returns a name that PostgreSQL allows. The number makes it unique.
func templateName(number int, parts ...string) string {
	name := invalidNameChars.ReplaceAllString(strings.ToLower(strings.Join(parts, "_")), "_")
	const maxLength = 30
	if len(name) > maxLength {
		name = name[:maxLength]
	}
	return fmt.Sprintf("t%d_%s", number, name)
}

// makeDatabase makes a database with the system's schema and the scenario's clock.
func (shared *Shared) makeDatabase(
	ctx context.Context, server *cluster.Server, physicalName string, s *scenario.Scenario, dbName string,
) error {
	err := server.Create(ctx, physicalName, clockOf(s), func(ctx context.Context, conn *pgx.Conn) error {
		return shared.initDatabase(ctx, server, conn, s, dbName)
	})
	if err != nil {
		return fmt.Errorf("database %s of system %s: %w", dbName, s.System.Name.Value, err)
	}
	return nil
}

// wantsSuperuser reports whether the system's programs log in to a database as a superuser.
func wantsSuperuser(s *scenario.Scenario, dbName string) bool {
	definition, _ := s.System.Databases.Get(dbName)
	return definition.Superuser
}

// clockOf returns the kind of clock of the scenario's databases.
func clockOf(s *scenario.Scenario) cluster.Clock {
	if s.ClockMode() == scenario.ClockReal {
		return cluster.RealClock
	}
	return cluster.MovableClock
}

// initDatabase sets the clock of a new database, loads the schema files, and then runs the setup programs.
func (shared *Shared) initDatabase(
	ctx context.Context, server *cluster.Server, conn *pgx.Conn, s *scenario.Scenario, dbName string,
) error {
	if mode := s.ClockMode(); mode != scenario.ClockReal {
		if err := dbclock.Start(ctx, conn, dbclock.Mode(mode)); err != nil {
			return err
		}
	}
	definition, _ := s.System.Databases.Get(dbName)
	for _, file := range definition.Schema {
		if err := shared.loadSchemaFile(ctx, conn, s, s.System.Path(file.Value), definition.Superuser); err != nil {
			return err
		}
	}
	for _, program := range definition.Setup {
		if err := shared.runSetupProgram(ctx, server, conn.Config().Database, s, dbName, program.Value); err != nil {
			return fmt.Errorf("program %s: %w", program.Value, err)
		}
	}
	return nil
}
