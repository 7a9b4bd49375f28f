package run

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/sqltext"
)

// insufficientPrivilege is PostgreSQL's SQLSTATE for a missing privilege.
const insufficientPrivilege = "42501"

// superuserHint is the advice for a missing privilege.
const superuserHint = "the schema belongs to a role that is not a superuser; if it needs one, set " +
	"superuser: true on the database in system.yaml"

// missingPrivilege matches PostgreSQL's errors about missing privileges in the output of a program.
var missingPrivilege = regexp.MustCompile(`permission denied|must be (superuser|owner|able to)|42501`)

// These match messages of PostgreSQL 14 and later, and of its pg_dump.
var (
	missingRole      = regexp.MustCompile(`^role "(.*)" does not exist$`)
	missingExtension = regexp.MustCompile(`^extension ".*" is not available$|\.control"`)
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

// hint says what to do about an error of PostgreSQL; empty if lostreply does not know.
func (f *schemaFile) hint(pgErr *pgconn.PgError) string {
	if missingRole.MatchString(pgErr.Message) {
		return "leave out BEGIN and COMMIT: lostreply can create the role only outside a transaction"
	}
	if missingExtension.MatchString(pgErr.Message) {
		return "install it on this machine, and use the machine's PostgreSQL: see A missing extension in docs/ENVIRONMENT.md"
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
			return fmt.Sprintf("the dump is from PostgreSQL %d, but the server is %d: set postgres: %[1]d in system.yaml",
				dumpVersion, serverVersion)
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
