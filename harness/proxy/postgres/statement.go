package postgres

import (
	"slices"
	"strings"
	"sync/atomic"

	"lostreply/harness/fault"
	"lostreply/harness/proxy/postgres/sqltext"
)

// statement is what is known about one SQL statement.
type statement struct {
	Statement
	matches         []NamedEvent // it is these events, if its parameters fit too
	endsTransaction bool         // it is a COMMIT or ROLLBACK
	ignored         bool         // a ping of the driver or pool
}

// batch is the statements of a Query, or the one of a Parse.
type batch struct {
	statements  []*statement
	label       string
	names       []string // the named events that it matches, whatever its parameters are
	needsParams bool     // whether it matches another named event depends on its parameters
	unknown     bool     // the text is not known
}

// isRoundTrip reports whether the batch does more than check the connection.
func (s *batch) isRoundTrip() bool {
	return s.unknown || slices.ContainsFunc(s.statements, func(stmt *statement) bool { return !stmt.ignored })
}

// analyzer splits SQL into statements, and matches them with named events. The connections of a listener share it.
type analyzer struct {
	events      []NamedEvent
	ignore      map[string]bool
	watchParams atomic.Bool // see WatchParams
}

func newAnalyzer(events []NamedEvent, ignore []string) *analyzer {
	r := &analyzer{events: events, ignore: map[string]bool{}}
	for _, text := range ignore {
		r.ignore[normalizePing(text)] = true
	}
	return r
}

func normalizePing(text string) string {
	return strings.ToLower(strings.TrimRight(collapseSpace(text), "; "))
}

func (r *analyzer) analyze(text string) *batch {
	parsed := &batch{}
	var labels labels
	for _, sql := range sqltext.Split(text) {
		stmt := r.statementOf(sql)
		parsed.statements = append(parsed.statements, stmt)
		labels.add(stmt.Label)
		for _, match := range stmt.matches {
			if len(match.Params) > 0 {
				parsed.needsParams = true
			} else if !slices.Contains(parsed.names, match.Name) {
				parsed.names = append(parsed.names, match.Name)
			}
		}
	}
	parsed.label = labels.String()
	return parsed
}

// statementOf adds what a statement means for this listener.
func (r *analyzer) statementOf(sql Statement) *statement {
	commits := sql.Command == "COMMIT" || sql.Command == "COMMIT PREPARED"
	stmt := &statement{
		Statement: sql, endsTransaction: commits || sql.Label == "rollback", ignored: r.ignore[normalizePing(sql.Text)],
	}
	if commits {
		stmt.matches = append(stmt.matches, NamedEvent{Name: fault.CommitName})
	}
	for _, event := range r.events {
		if event.fits(sql) {
			stmt.matches = append(stmt.matches, event)
		}
	}
	return stmt
}

// labels joins the labels of several statements. It leaves out repeated ones, and the end of a long batch.
type labels []string

const labelsShown = 4

func (l *labels) add(label string) {
	if last := len(*l) - 1; last < 0 || (*l)[last] != label {
		*l = append(*l, label)
	}
}

// String is the joined label.
func (l labels) String() string {
	if len(l) > labelsShown {
		return strings.Join(l[:labelsShown], "; ") + "; ..."
	}
	return strings.Join(l, "; ")
}
