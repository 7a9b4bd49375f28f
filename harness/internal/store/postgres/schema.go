package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/internal/store"
	"lostreply/harness/internal/store/postgres/cluster"
	"lostreply/harness/internal/store/sqltext"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// schemaFile is an SQL file that is loaded as psql would load it: a schema, or a dump.
type schemaFile struct {
	path, text string
	conn       *pgx.Conn
	login      string // the role of the workers; it owns everything that the file creates
	superuser  bool   // whether that role is a superuser
}

// loadSchemaFile loads an SQL file into a new database.
func loadSchemaFile(ctx context.Context, conn *pgx.Conn, spec store.Spec, path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read schema: %w", err)
	}
	file := &schemaFile{path: path, text: strings.TrimPrefix(string(content), "\ufeff"), conn: conn,
		superuser: spec.Superuser, login: cluster.Role(spec.Superuser)}
	parts, err := file.parts()
	if err != nil {
		return err
	}
	if _, err := conn.Exec(ctx, "SET SESSION AUTHORIZATION "+file.login); err != nil {
		return err
	}
	for _, part := range parts {
		if err := file.run(ctx, part); err != nil {
			return file.explain(part, err)
		}
	}
	if conn.PgConn().TxStatus() != 'I' {
		_, err = conn.Exec(ctx, "ROLLBACK")
	}
	if err == nil {
		_, err = conn.Exec(ctx, "DISCARD ALL") // resets the role, and the search_path that a dump changes
	}
	return err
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
	// ownerStatement matches statements that change an owner. They are omitted: the workers' role owns everything.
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

// makeRole creates a role that the workers can switch to.
func (f *schemaFile) makeRole(ctx context.Context, role string) error {
	name := pgx.Identifier{role}.Sanitize()
	_, err := f.conn.Exec(ctx, "CREATE ROLE "+name+" LOGIN; GRANT "+name+" TO "+f.login,
		pgx.QueryExecModeSimpleProtocol)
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

// harmlessErrors lists the errors to ignore while loading a schema, by statement pattern and SQLSTATE, such as dropping
// a table that does not exist.
var harmlessErrors = []struct {
	gist   *regexp.Regexp
	states string
}{
	{regexp.MustCompile(`^set transaction_timeout `), "42704"}, // unknown before PostgreSQL 17
	{regexp.MustCompile(`^create schema public$`), "42P06"},
	{regexp.MustCompile(`^create (role|user) `), "42710"}, // another schema has made it
	{regexp.MustCompile(`^create database `), duplicateDatabase},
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

// SQLSTATEs of PostgreSQL.
const insufficientPrivilege, duplicateDatabase = "42501", "42P04"

// superuserHint is the advice for a missing privilege.
const superuserHint = "the schema belongs to a role that is not a superuser; if it needs one, set " +
	"superuser: true on the database in system.yaml"

// missingPrivilege matches PostgreSQL's errors about missing privileges in the output of a program.
var missingPrivilege = regexp.MustCompile(`permission denied|must be (superuser|owner|able to)|42501`)

// superuserHintForTry replaces superuserHint where system.yaml may not exist yet.
const superuserHintForTry = "the setup's role is not a superuser; if it needs one, add --superuser, " +
	"or superuser: true to the database in system.yaml"

// extensionHint is the advice for an extension that is not installed.
const extensionHint = "install PostgreSQL with that extension, as with `apt install postgresql-17-pgvector`, and set " +
	cluster.DirectoryVariable + "=/usr/lib/postgresql/17/bin: see A missing extension in docs/reference/ENVIRONMENT.md"

// withSetupHint adds advice to the error of a setup program that has printed a known PostgreSQL error.
func withSetupHint(err error, system *scenario.System) error {
	switch lacksPrivilege := missingPrivilege.MatchString(err.Error()); {
	case strings.HasSuffix(err.Error(), superuserHintForTry), strings.HasSuffix(err.Error(), superuserHint),
		strings.HasSuffix(err.Error(), extensionHint): // another database of the same setup has added it
		return err
	case missingExtension.MatchString(err.Error()):
		return fmt.Errorf("%w\n%s", err, extensionHint)
	case lacksPrivilege && system.IsDraft:
		return fmt.Errorf("%w\n%s", err, superuserHintForTry)
	case lacksPrivilege:
		return fmt.Errorf("%w\n%s", err, superuserHint)
	}
	return err
}

// These match messages of PostgreSQL 14 and later, and of its pg_dump.
var (
	missingRole      = regexp.MustCompile(`^role "(.*)" does not exist$`)
	missingExtension = regexp.MustCompile(`extension \S+ is not available|could not open extension control file`)
	copiedLine       = regexp.MustCompile(`^COPY .*, line (\d+)`)
	dumpedFrom       = regexp.MustCompile(`(?m)^-- Dumped from database version (\d+)`)
)

// explain adds the position in the file, and a hint, to a PostgreSQL error.
func (f *schemaFile) explain(part sqltext.Part, err error) error {
	var pgErr *pgconn.PgError
	if !errors.As(err, &pgErr) {
		return fmt.Errorf("load %s: %w", f.path, err)
	}
	at := f.position(part.At)
	if pgErr.Position > 0 { // it counts characters, from 1
		runes := []rune(part.Text)
		at = f.position(part.At + len(string(runes[:min(int(pgErr.Position)-1, len(runes))])))
	}
	if line := copiedLine.FindStringSubmatch(pgErr.Where); line != nil && part.Copies {
		number, _ := strconv.Atoi(line[1])
		at = f.position(part.RowsAt)
		at.Line += number - 1
	}
	err = fmt.Errorf("%s: %w", at, err)
	if hint := f.hint(pgErr); hint != "" {
		err = fmt.Errorf("%w\n%s", err, hint)
	}
	return err
}

// hint returns advice for a PostgreSQL error, or "" if there is none.
func (f *schemaFile) hint(pgErr *pgconn.PgError) string {
	if missingRole.MatchString(pgErr.Message) {
		return "leave out BEGIN and COMMIT: lostreply can create the role only outside a transaction"
	}
	if missingExtension.MatchString(pgErr.Message) {
		return extensionHint
	}
	if pgErr.Code == insufficientPrivilege {
		return superuserHint
	}
	dumped := dumpedFrom.FindStringSubmatch(f.text)
	if dumped != nil && strings.HasPrefix(pgErr.Code, "42") { // syntax errors and unknown names
		server, _, _ := strings.Cut(f.conn.PgConn().ParameterStatus("server_version"), ".")
		dumpVersion, _ := strconv.Atoi(dumped[1])
		serverVersion, _ := strconv.Atoi(server)
		if dumpVersion > serverVersion && dumpVersion <= scenario.NewestPostgres {
			return fmt.Sprintf(
				"the dump is from PostgreSQL %d, but the server is %d: set postgres: %[1]d in system.yaml",
				dumpVersion,
				serverVersion,
			)
		}
	}
	return ""
}

// position returns the position of a byte of the file.
func (f *schemaFile) position(offset int) yaml.Position {
	before := f.text[:offset]
	lineStart := strings.LastIndexByte(before, '\n') + 1
	return yaml.Position{
		File: f.path, Line: strings.Count(before, "\n") + 1, Column: len([]rune(before[lineStart:])) + 1,
	}
}
