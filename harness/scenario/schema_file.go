package scenario

import (
	"bytes"
	"fmt"
)

// nonSQLFormats lists file formats that users mistake for SQL text.
var nonSQLFormats = []struct{ magic, name, remedy string }{
	{"PGDMP", "a dump in PostgreSQL's own format",
		"write it as text: pg_restore --file=schema.sql FILE, or pg_dump --schema-only > schema.sql"},
	{"\x1f\x8b", "compressed", "unpack it with gunzip, or write it as text: pg_dump --schema-only > schema.sql"},
	{"\xff\xfe", "UTF-16, as PowerShell writes it", "write it again: pg_dump --file=schema.sql"},
}

// validateSQLFile returns an error if a file is not SQL text.
func validateSQLFile(content []byte) error {
	for _, format := range nonSQLFormats {
		if bytes.HasPrefix(content, []byte(format.magic)) {
			return fmt.Errorf("it is %s: %s", format.name, format.remedy)
		}
	}
	return nil
}
