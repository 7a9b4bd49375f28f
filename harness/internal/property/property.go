// Package property evaluates SQL queries over one run: its calls, its requests, its committed changes, its fault and
// the results of the system's facts. An in-memory SQLite database does the work, so a query is the same for every
// store.
//
// tables.go defines the tables, and mistakes.go rejects queries that can find nothing.
// docs/reference/LANGUAGE.md describes them for users.
package property

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Run is what a query can read.
type Run struct {
	// History needs its Start and its Steps. It needs the effects in the stores only for a query that ReadsChanges.
	History history.History
	// Faults is empty in a run without an injected fault.
	Faults []scenario.InjectedFault
	// Facts has the result of each fact that the query Mentions, by name.
	Facts map[string]check.Table
	// OwnNames has the ${worker} of the workers that the history calls otherwise, as they have swapped names at a
	// breakpoint. It may be nil.
	OwnNames map[string]string

	unquotesNumbers bool // see validateTypes
	trapsUnrecorded bool // see validateRecorded
}

// Query is a SELECT statement in SQLite's dialect. The name of a table stands for all of its rows.
type Query string

var (
	tableName = regexp.MustCompile(`^[\w.-]+$`)
	// literalOrComment matches the parts of a query that name no table.
	literalOrComment = regexp.MustCompile(`(?s)'[^']*'|--[^\n]*|/\*.*?\*/`)
)

func (q Query) statement() string {
	if text := strings.TrimSpace(string(q)); tableName.MatchString(text) {
		return "select * from " + sqlite3.QuoteIdentifier(text)
	}
	return string(q)
}

// Mentions reports whether the query contains a name outside of its literals, and so may read that table.
func (q Query) Mentions(name string) bool {
	text, name := strings.ToLower(string(q)), strings.ToLower(name)
	if !strings.Contains(text, name) { // the usual case, for each table in each evaluation of a check
		return false
	}
	text = " " + literalOrComment.ReplaceAllString(text, " ") + " "
	for at := 1; at+len(name) < len(text); at++ {
		if strings.HasPrefix(text[at:], name) && !isInWord(text[at-1]) && !isInWord(text[at+len(name)]) {
			return true
		}
	}
	return false
}

// isInWord reports whether a byte of a lower-case text matches \w.
func isInWord(b byte) bool { return b == '_' || '0' <= b && b <= '9' || 'a' <= b && b <= 'z' }

// Tables returns the tables that a valid query reads, in lower case. Unlike Mentions, it tells them from columns.
func (q Query) Tables() (names []string) {
	db, err := sqlite3.Open(":memory:")
	if err != nil {
		return nil
	}
	defer db.Close()
	for { // SQLite looks for all tables before it looks for a column
		statement, _, err := db.Prepare(q.statement())
		_ = statement.Close()
		_, name, isMissing := strings.Cut(fmt.Sprint(err), "no such table: ")
		if !isMissing || db.Exec("create table "+sqlite3.QuoteIdentifier(name)+" (unknown)") != nil {
			return names
		}
		if slices.Contains(names, strings.ToLower(name)) {
			return names
		}
		names = append(names, strings.ToLower(name))
	}
}

// ReadsChanges reports whether the query needs the effects in the stores.
func (q Query) ReadsChanges() bool { return q.Mentions(changes.name) }

// Validate returns an error if the query can't run on a system. The columns of most facts are known only in a run, so a
// query that reads one may still fail there.
func (q Query) Validate(system *scenario.System) error {
	run := Run{Facts: map[string]check.Table{}}
	for _, fact := range system.Facts.Entries {
		name := fact.Name
		if !q.Mentions(name) {
			continue
		}
		if slices.Contains(TableNames(), strings.ToLower(name)) {
			return fmt.Errorf("%s is both a fact and a table of the run: rename the fact", name)
		}
		run.Facts[name] = check.Table{Columns: columnsOf(fact.Value, system)}
	}
	db, err := run.open(q)
	if err != nil {
		return err
	}
	defer db.Close()
	statement, err := prepare(db, q, yaml.Names(system.Facts))
	if err == nil {
		_ = statement.Close()
	} else if !run.mayHaveColumn(err) {
		return err
	}
	if rewritten, err := prepare(db, q.ignoringNulls(), nil); err == nil {
		_ = rewritten.Close()
	} else if strings.Contains(err.Error(), "table listed has") {
		return errNotIn
	}
	return q.validateNames(system)
}

// unknownColumn stands for the columns of a fact before a run.
const unknownColumn = "(unknown)"

func columnsOf(fact scenario.Fact, system *scenario.System) []string {
	name, query := system.QueryOf(fact)
	if store, found := system.StoreOf(yaml.Text{Value: name}); found && store.Kind.Columns != nil && len(query) > 0 {
		if columns := store.Kind.Columns(query); columns != nil {
			return columns
		}
	}
	return []string{unknownColumn}
}

// mayHaveColumn reports whether an error may only be due to a fact whose columns are not known yet.
func (r Run) mayHaveColumn(err error) bool {
	hasUnknown := false
	for name, fact := range r.Facts {
		if slices.Contains(fact.Columns, unknownColumn) {
			hasUnknown = true
		} else if strings.Contains(err.Error(), "no such column: "+name+".") {
			return false
		}
	}
	return hasUnknown && strings.Contains(err.Error(), "column")
}

// Violations returns the rows of the query never, at most maxRows. It returns an error for an invalid query, if ctx
// ends, if the query depends on a value that was not recorded, and if it finds nothing only because it compares a text with a
// number.
func (r Run) Violations(ctx context.Context, never Query) (check.Table, error) {
	violations, err := r.rowsOf(ctx, never.ignoringNulls())
	if err != nil && ctx.Err() == nil {
		if _, own := r.rowsOf(ctx, never); own != nil { // without our rewrite in the message
			return check.Table{}, own
		}
		return check.Table{}, errNotIn
	}
	if err == nil {
		err = r.validateRecorded(ctx, never.ignoringNulls())
	}
	if err != nil || len(violations.Rows) > 0 {
		return violations, err
	}
	return violations, r.validateTypes(ctx, never)
}

// FailsInResponses reports whether the responses to the requests that began before the end of a hold are enough to violate
// a query. A later request observes the final state, as a fact does.
func (r Run) FailsInResponses(ctx context.Context, q Query) bool {
	if _, hold, exists := r.History.Release(); exists {
		isLater := map[int]bool{}
		for _, request := range logicalRequests(r.History) {
			for _, attempt := range request {
				isLater[attempt.ID] = request[0].Request.Sequence > hold.End
			}
		}
		r.History = r.History.Where(func(op *history.Operation) bool { return !isLater[op.ID] })
	}
	if !r.readsOnlyResponses(q) {
		return false
	}
	table, err := r.Violations(ctx, q)
	return err == nil && len(table.Rows) > 0
}

// readsOnlyResponses reports whether a valid query reads no table of the run but requests, attempts and fault.
func (r Run) readsOnlyResponses(q Query) bool {
	db, err := r.open(q)
	if err != nil {
		return false
	}
	defer db.Close()
	others := []string{calls.name, changes.name}
	for name := range r.Facts {
		others = append(others, name)
	}
	readsOthers := false
	err = db.SetAuthorizer(func(action sqlite3.AuthorizerActionCode, table, _, _, _ string) sqlite3.AuthorizerReturnCode {
		isOther := slices.ContainsFunc(others, func(name string) bool { return strings.EqualFold(name, table) })
		readsOthers = readsOthers || action == sqlite3.AUTH_READ && isOther
		return sqlite3.AUTH_OK
	})
	if err != nil {
		return false
	}
	statement, err := prepare(db, q, nil)
	_ = statement.Close()
	return err == nil && !readsOthers
}

// HasRows reports whether a query has rows.
func (r Run) HasRows(ctx context.Context, q Query) (bool, error) {
	table, err := r.rowsOf(ctx, q)
	return len(table.Rows) > 0, err
}

func (r Run) rowsOf(ctx context.Context, q Query) (check.Table, error) {
	db, err := r.open(q)
	if err != nil {
		return check.Table{}, err
	}
	defer db.Close()
	db.SetInterrupt(ctx)
	return rowsOf(db, q)
}

// maxRows limits the result of a query, because a recursive one may have no end.
const maxRows = 10_000

// open returns a database with the tables that the queries mention.
func (r Run) open(queries ...Query) (*sqlite3.Conn, error) {
	db, err := sqlite3.Open(":memory:")
	if err != nil {
		return nil, fmt.Errorf("open SQLite for a query over the run: %w", err)
	}
	if err := db.CreateCollation(tableNameCollation, r.compareTableNames(queries)); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	var guessed []table
	for _, each := range append(slices.Clone(tables), r.factTables()...) {
		isMentioned := slices.ContainsFunc(queries, func(q Query) bool { return q.Mentions(each.name) })
		if !isMentioned {
			continue
		}
		if len(each.columns) == 0 {
			each.columns = r.columnsNamedIn(queries, each.name)
			guessed = append(guessed, each)
		}
		rows := each.rows(r)
		if r.unquotesNumbers {
			rows = withUnquotedNumbers(rows)
		}
		create := load
		if r.trapsUnrecorded && slices.Contains(TableNames(), each.name) {
			create = loadWithTraps
		}
		if err := create(db, each, rows); err != nil {
			return nil, errors.Join(fmt.Errorf("table %s: %w", each.name, withoutPrefix(err)), db.Close())
		}
	}
	for _, each := range guessed {
		if err := dropUnneededColumns(db, each, queries); err != nil {
			return nil, errors.Join(fmt.Errorf("table %s: %w", each.name, withoutPrefix(err)), db.Close())
		}
	}
	return db, nil
}

// dropUnneededColumns keeps only those of columnsNamedIn without which a query is invalid. Any other may be the alias of a
// result, for which SQLite would read that column's NULL.
func dropUnneededColumns(db *sqlite3.Conn, t table, queries []Query) error {
	isInvalid := func(q Query) bool {
		statement, err := prepare(db, q, nil)
		_ = statement.Close()
		return err != nil
	}
	for _, each := range t.columns {
		drop := "begin; alter table " + sqlite3.QuoteIdentifier(t.name) + " drop " + sqlite3.QuoteIdentifier(each.name)
		end := "commit"
		if db.Exec(drop) != nil || slices.ContainsFunc(queries, isInvalid) { // the last column can't be dropped
			end = "rollback"
		}
		if err := db.Exec(end); err != nil {
			return err
		}
	}
	return nil
}

// columnsNamedIn returns columns for a fact that has none, such as the fields of a hash that does not exist: each name in the
// queries that can't belong to another table.
func (r Run) columnsNamedIn(queries []Query, fact string) (columns []column) {
	text := strings.ToLower(fmt.Sprint(queries))
	var taken []string
	for _, each := range append(slices.Clone(tables), r.factTables()...) {
		if Query(text).Mentions(each.name) {
			taken = append(taken, history.NamesIn(strings.ToLower(strings.Join(each.columnNames(), " ")))...)
		}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(history.NamesIn(text)))) {
		if !slices.Contains(taken, name) || Query(text).Mentions(fact+"."+name) {
			columns = append(columns, column{name: name})
		}
	}
	return columns
}

// load creates and fills a table. Each value is nil, a bool, an int, an int64, a float64, a string, a []byte or unrecorded.
func load(db *sqlite3.Conn, t table, rows [][]any) error {
	var columns []string
	for _, each := range t.columns {
		columns = append(columns, sqlite3.QuoteIdentifier(each.name)+" "+each.affinity+t.collationOf(each))
	}
	name := sqlite3.QuoteIdentifier(t.name)
	if err := db.Exec(fmt.Sprintf("create table %s (%s)", name, strings.Join(columns, ", "))); err != nil {
		return err
	}
	insert, _, err := db.Prepare(
		fmt.Sprintf("insert into %s values (?%s)", name, strings.Repeat(", ?", len(columns)-1)),
	)
	if err != nil {
		return err
	}
	defer insert.Close()
	for _, row := range rows {
		for i, value := range row {
			if err := bind(insert, i+1, value); err != nil {
				return err
			}
		}
		if err := insert.Exec(); err != nil {
			return err
		}
	}
	return nil
}

func bind(statement *sqlite3.Stmt, position int, value any) error {
	switch value := value.(type) {
	case bool:
		return statement.BindBool(position, value)
	case int:
		return statement.BindInt(position, value)
	case int64:
		return statement.BindInt64(position, value)
	case float64:
		return statement.BindFloat(position, value)
	case string:
		return statement.BindText(position, value)
	case []byte:
		return statement.BindBlob(position, value)
	case unrecorded:
		return bind(statement, position, value.part)
	}
	return statement.BindNull(position)
}

// prepare compiles a query. facts names the system's facts, for the message about an unknown table.
func prepare(db *sqlite3.Conn, q Query, facts []string) (*sqlite3.Stmt, error) {
	statement, tail, err := db.Prepare(q.statement())
	if err != nil {
		if _, name, isUnknown := strings.Cut(err.Error(), "no such table: "); isUnknown {
			return nil, fmt.Errorf("%s. To read a table of your database, define a fact for it",
				yaml.Unknown("table", name, append(TableNames(), facts...)))
		}
		if strings.Contains(string(q), "::") {
			return nil, fmt.Errorf("%w (the query is SQLite's: write cast(x as integer) for x::int)",
				withoutPrefix(err))
		}
		return nil, fmt.Errorf("%w (the query is SQLite's, over the run%s)", withoutPrefix(err), columnHint(db))
	}
	hasTail := strings.TrimSpace(literalOrComment.ReplaceAllString(tail, "")) != ""
	if statement == nil || hasTail || !statement.ReadOnly() || statement.ColumnCount() == 0 {
		_ = statement.Close()
		return nil, errors.New("expected a single SELECT statement")
	}
	return statement, nil
}

// columnHint lists the columns of the tables and facts that a query mentions, which are those that its database has.
func columnHint(db *sqlite3.Conn) (hint string) {
	statement, _, err := db.Prepare(`select name, (select group_concat(c.name, ', ') from pragma_table_info(s.name) c)
		from sqlite_schema s`)
	if err != nil {
		return ""
	}
	defer statement.Close()
	for statement.Step() {
		if columns := statement.ColumnText(1); columns != unknownColumn {
			hint += fmt.Sprintf("; %s has %s", statement.ColumnText(0), columns)
		}
	}
	return hint
}

func withoutPrefix(err error) error {
	return errors.New(strings.NewReplacer("sqlite3: ", "", "SQL logic error: ", "").Replace(err.Error()))
}

func rowsOf(db *sqlite3.Conn, q Query) (result check.Table, _ error) {
	statement, err := prepare(db, q, nil)
	if err != nil {
		return result, err
	}
	defer statement.Close()
	for i := range statement.ColumnCount() {
		result.Columns = append(result.Columns, statement.ColumnName(i))
	}
	for len(result.Rows) < maxRows && statement.Step() {
		row := make([]any, len(result.Columns))
		if err := statement.Columns(row...); err != nil {
			return result, withoutPrefix(err)
		}
		result.Rows = append(result.Rows, row)
	}
	if err := statement.Err(); err != nil {
		return result, withoutPrefix(err)
	}
	return result, nil
}

// Literal returns a text as a string literal for a query.
func Literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
