package wire

import (
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/store/postgres/sqltext"
)

// statement is an SQL statement, and what it means for this listener.
type statement struct {
	Statement
	matches         []NamedEvent // it is these events, if its parameters fit too
	endsTransaction bool         // it is a COMMIT or ROLLBACK
	ignored         bool         // a ping of the driver or pool
}

// batch is the statements of a Query, or the one of a Parse.
type batch struct {
	statements  []*statement
	names       []string // the named events that it matches, whatever its parameters are
	needsParams bool     // whether it matches another named event depends on its parameters
	unknown     bool     // the text is not known
}

// isRoundTrip reports whether the batch does more than check the connection.
func (b *batch) isRoundTrip() bool {
	return b.unknown || slices.ContainsFunc(b.statements, func(stmt *statement) bool { return !stmt.ignored })
}

// analyzer splits SQL into statements, and matches them with named events. The connections of a listener share it.
type analyzer struct {
	events      []NamedEvent
	ignore      map[string]bool
	wantsParams func() bool // see Config.WantsParams
}

func newAnalyzer(events []NamedEvent, ignore []string) *analyzer {
	a := &analyzer{events: events, ignore: map[string]bool{}}
	for _, text := range ignore {
		a.ignore[normalizePing(text)] = true
	}
	return a
}

func normalizePing(text string) string {
	return strings.ToLower(strings.TrimRight(collapseSpace(text), "; "))
}

func (a *analyzer) analyze(text string) *batch {
	parsed := &batch{}
	for _, sql := range sqltext.Split(text) {
		stmt := a.statementOf(sql)
		parsed.statements = append(parsed.statements, stmt)
		for _, match := range stmt.matches {
			if len(match.Params) > 0 {
				parsed.needsParams = true
			} else if !slices.Contains(parsed.names, match.Name) {
				parsed.names = append(parsed.names, match.Name)
			}
		}
	}
	return parsed
}

func (a *analyzer) statementOf(sql Statement) *statement {
	commits := sql.Command == "COMMIT" || sql.Command == "COMMIT PREPARED"
	stmt := &statement{
		Statement: sql, endsTransaction: commits || sql.Verb == "rollback", ignored: a.ignore[normalizePing(sql.Text)],
	}
	if commits {
		stmt.matches = append(stmt.matches, NamedEvent{Name: history.CommitName})
	}
	for _, event := range a.events {
		if event.fits(sql) {
			stmt.matches = append(stmt.matches, event)
		}
	}
	return stmt
}
