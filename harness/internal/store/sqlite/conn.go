package sqlite

import (
	"encoding/hex"
	"errors"
	"io"
	"net/url"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"

	"lostreply/harness/check"
)

// literalPaths is an SQLite VFS that does not resolve symlinks. A path into a sandbox goes through a magic link in
// /proc, which would resolve to the host's directory.
type literalPaths struct{ vfs.VFSFilename }

func (literalPaths) FullPathname(path string) (string, error) { return path, nil }

var fileSystem = sync.OnceValue(func() string {
	vfs.Register("literal", literalPaths{vfs.Find("os").(vfs.VFSFilename)})
	return "literal"
})

// conn is one of lostreply's own connections.
type conn struct {
	*sqlite3.Conn
	plain  *sqlite3.Conn // see evalDateFunction; nil until it is needed
	folder io.Closer     // what its path leads through; nil for a copy
}

// open opens or creates a database file. Its date functions use now as their clock.
func open(path string, now func() time.Time) (*conn, error) {
	opened, err := sqlite3.Open("file:" + (&url.URL{Path: path}).EscapedPath() + "?vfs=" + fileSystem())
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: opened}
	c.Limit(sqlite3.LIMIT_ATTACHED, 0) // ATTACH would reach the machine's files
	err = c.AnyCollationNeeded()
	for _, usual := range []sqlite3.DBConfig{sqlite3.DBCONFIG_DQS_DDL, sqlite3.DBCONFIG_DQS_DML} {
		_, configErr := c.Config(usual, true) // texts in double quotes
		err = errors.Join(err, configErr)
	}
	for name := range strings.FieldsSeq("date time datetime julianday unixepoch strftime timediff " +
		"current_date current_time current_timestamp") {
		err = errors.Join(err, c.CreateFunction(name, -1, sqlite3.INNOCUOUS|sqlite3.DETERMINISTIC,
			func(result sqlite3.Context, arguments ...sqlite3.Value) {
				if err := c.evalDateFunction(result, name, arguments, now()); err != nil {
					result.ResultError(err)
				}
			}))
	}
	if err != nil {
		return nil, errors.Join(err, c.close())
	}
	return c, nil
}

// evalDateFunction replaces a function that may ask the machine's clock. It calls the original on another connection,
// with the run's date for "now": https://www.sqlite.org/lang_datefunc.html
func (c *conn) evalDateFunction(
	result sqlite3.Context,
	name string,
	arguments []sqlite3.Value,
	now time.Time,
) (err error) {
	name, date := strings.NewReplacer("current_timestamp", "datetime", "current_", "").Replace(name), now.UTC()
	var texts []string
	for _, each := range arguments {
		switch text := literal(each.Text()); {
		case each.Type() == sqlite3.NULL:
			texts = append(texts, "null")
		case strings.EqualFold(text, "'now'"):
			texts = append(texts, date.Format(dateLiteral))
		default:
			texts = append(texts, text)
		}
	}
	if len(texts) == 0 || len(texts) == 1 && name == "strftime" {
		texts = append(texts, date.Format(dateLiteral))
	}
	if c.plain == nil {
		if c.plain, err = sqlite3.Open(":memory:"); err != nil {
			return err
		}
	}
	table, err := query(c.plain, "select "+name+"("+strings.Join(texts, ", ")+")")
	if err != nil {
		return err
	}
	switch value := table.Rows[0][0].(type) {
	case int64:
		result.ResultInt64(value)
	case float64:
		result.ResultFloat(value)
	case string:
		result.ResultText(value)
	}
	return nil
}

const dateLiteral = "'2006-01-02 15:04:05.000'"

func (c *conn) close() error {
	err := errors.Join(c.Close(), c.plain.Close())
	if c.folder != nil {
		err = errors.Join(err, c.folder.Close())
	}
	return err
}

// query returns the rows of a statement. A value is nil, an int64, a float64 or a string.
func query(c *sqlite3.Conn, text string) (table check.Table, _ error) {
	statement, _, err := c.Prepare(text)
	if err != nil {
		return table, err
	}
	defer statement.Close()
	for i := range statement.ColumnCount() {
		table.Columns = append(table.Columns, statement.ColumnName(i))
	}
	for statement.Step() {
		row := make([]any, len(table.Columns))
		if err := statement.Columns(row...); err != nil {
			return table, err
		}
		for i, value := range row {
			if blob, ok := value.([]byte); ok && utf8.Valid(blob) {
				row[i] = string(blob)
			} else if ok {
				row[i] = `\x` + hex.EncodeToString(blob)
			}
		}
		table.Rows = append(table.Rows, row)
	}
	return table, statement.Err()
}

// quoted quotes an SQL identifier.
func quoted(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// literal quotes an SQL string literal.
func literal(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
