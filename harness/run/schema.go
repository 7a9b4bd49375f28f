package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/cluster"
	"lostreply/harness/store/postgres/sqltext"
)

// schemaFile is an SQL file that is loaded as psql would load it: a schema, or a dump.
type schemaFile struct {
	path, text string
	conn       *pgx.Conn
	login      string // the role of the workers; it owns everything that the file creates
	superuser  bool   // whether that role is a superuser
}

// loadSchemaFile loads an SQL file into a new database.
func (shared *Shared) loadSchemaFile(
	ctx context.Context, conn *pgx.Conn, s *scenario.Scenario, path string, superuser bool,
) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read schema: %w", err)
	}
	file := &schemaFile{path: path, text: strings.TrimPrefix(string(content), "\ufeff"), conn: conn,
		superuser: superuser, login: cluster.Role(superuser)}
	parts, err := file.parts()
	if err != nil {
		return err
	}
	if s.ClockMode() != scenario.ClockReal {
		for _, part := range parts {
			for _, word := range sqltext.RealTimeUses(part.Text) {
				shared.options.Log(fmt.Sprintf("warning: %s uses %s, which `advance` does not move: "+
					"write now()", path, word))
			}
		}
	}
	err = cluster.AsRole(ctx, conn, file.login, func() error {
		for _, part := range parts {
			if err := file.run(ctx, part); err != nil {
				return file.explain(part, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return resetSession(ctx, conn) // a dump changes the search_path
}

// parts returns the statements of the file. It handles the psql commands that pg_dump writes, such as \connect. For any
// other psql command, the error says what to write instead.
func (f *schemaFile) parts() ([]sqltext.Part, error) {
	var statements []sqltext.Part
	connected := ""
	for _, part := range sqltext.Script(f.text) {
		command, argument, _ := strings.Cut(part.Text, " ")
		switch command {
		case `\restrict`, `\unrestrict`: // they forbid commands that lostreply does not run anyway
		case `\connect`, `\c`:
			if connected != "" && connected != argument {
				return nil, fmt.Errorf("%s: the file has several databases, %s and %s: write one with pg_dump",
					f.position(part.At), connected, argument)
			}
			connected = argument
			statements = nil // the statements so far create this database, which exists already
		case `\i`, `\ir`, `\include`, `\include_relative`:
			return nil, fmt.Errorf("%s: name the files in system.yaml, in their order, in place of %s: "+
				"schema: [%s, …]", f.position(part.At), command, argument)
		default:
			if strings.HasPrefix(part.Text, `\`) {
				return nil, fmt.Errorf("%s: %s works only in psql: write it in SQL, or have psql load the file: "+
					"in system.yaml, setup: [load] in place of schema, and the program "+
					"load: {command: [psql, --set=ON_ERROR_STOP=1, --file=FILE]}", f.position(part.At), command)
			}
			statements = append(statements, part)
		}
	}
	return statements, nil
}

var (
	// ownerStatement matches statements that change an owner. They are left out: the workers' role owns everything.
	ownerStatement     = regexp.MustCompile(`^(alter .* owner to |(re)?set session authorization)`)
	extensionStatement = regexp.MustCompile(`^(create|comment on) extension `)
)

// run runs a statement. If it fails for a missing role or privilege, run provides that where it can, and tries again.
func (f *schemaFile) run(ctx context.Context, part sqltext.Part) error {
	if !f.superuser && ownerStatement.MatchString(part.Gist) {
		return nil
	}
	err := f.send(ctx, part)
	var pgErr *pgconn.PgError
	if !errors.As(err, &pgErr) || f.conn.PgConn().TxStatus() != 'I' {
		return err
	}
	if isHarmless(part, pgErr) {
		return nil
	}
	if role := missingRole.FindStringSubmatch(pgErr.Message); role != nil {
		if err := f.asAdmin(ctx, func() error { return f.makeRole(ctx, role[1]) }); err != nil {
			return err
		}
		return f.run(ctx, part) // the statement may need another missing role
	}
	if pgErr.Code == insufficientPrivilege && extensionStatement.MatchString(part.Gist) {
		return f.asAdmin(ctx, func() error { return f.send(ctx, part) })
	}
	return err
}

// makeRole creates a role that the workers can switch to. The role may already exist: all databases of the server share
// the roles, so another schema may have created it at the same time.
func (f *schemaFile) makeRole(ctx context.Context, role string) error {
	name := pgx.Identifier{role}.Sanitize()
	_, err := f.conn.Exec(ctx, "CREATE ROLE "+name+" LOGIN; GRANT "+name+" TO "+f.login,
		pgx.QueryExecModeSimpleProtocol)
	var pgErr *pgconn.PgError
	if errors.As(err, &pgErr) && (pgErr.Code == "42710" || pgErr.Code == "23505") { // the role exists
		return nil
	}
	return err
}

func (f *schemaFile) send(ctx context.Context, part sqltext.Part) error {
	if part.Copies {
		_, err := f.conn.PgConn().CopyFrom(ctx, strings.NewReader(part.Rows), part.Text)
		return err
	}
	_, err := f.conn.Exec(ctx, part.Text, pgx.QueryExecModeSimpleProtocol)
	return err
}

// asAdmin calls do with lostreply's own privileges on the connection.
func (f *schemaFile) asAdmin(ctx context.Context, do func() error) error {
	_, err := f.conn.Exec(ctx, "RESET SESSION AUTHORIZATION")
	if err == nil {
		err = do()
	}
	if err == nil {
		_, err = f.conn.Exec(ctx, "SET SESSION AUTHORIZATION "+f.login)
	}
	return err
}

// harmlessErrors has statements that may fail in a new database, and the SQLSTATEs which mean that there was nothing to
// do.
var harmlessErrors = []struct {
	gist   *regexp.Regexp
	states string
}{
	{regexp.MustCompile(`^set transaction_timeout `), "42704"}, // unknown before PostgreSQL 17
	{regexp.MustCompile(`^create schema public$`), "42P06"},
	{regexp.MustCompile(`^create role `), "42710"}, // another schema has made it
	{regexp.MustCompile(`^(drop |alter table .* drop (constraint|default)\b)`), // by pg_dump --clean
		"42P01 42704 42883 3F000"},
}

func isHarmless(part sqltext.Part, pgErr *pgconn.PgError) bool {
	for _, each := range harmlessErrors {
		if each.gist.MatchString(part.Gist) && strings.Contains(each.states, pgErr.Code) {
			return true
		}
	}
	return false
}
