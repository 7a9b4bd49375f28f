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
	matches         []Match
	endsTransaction bool // it is a COMMIT or ROLLBACK
	ignored         bool // a ping of the driver or pool
}

// script is the statements of a Query, or the one of a Parse.
type script struct {
	statements  []*statement
	label       string
	names       []string // the named events that it matches, whatever its parameters are
	needsParams bool     // whether it matches another named event depends on its parameters
	unseen      bool     // the text is not known
}

// isRoundTrip reports whether the script does more than check the connection.
func (s *script) isRoundTrip() bool {
	return s.unseen || slices.ContainsFunc(s.statements, func(own *statement) bool { return !own.ignored })
}

// reader finds out what is in a text of SQL. The connections of a listener share it.
type reader struct {
	namer  Namer
	ignore map[string]bool
	bound  atomic.Bool // see WatchBound
}

func newReader(namer Namer, ignore []string) *reader {
	r := &reader{namer: namer, ignore: map[string]bool{}}
	for _, text := range ignore {
		r.ignore[pingForm(text)] = true
	}
	return r
}

func pingForm(text string) string {
	return strings.ToLower(strings.TrimRight(fold(text), "; "))
}

func (r *reader) read(text string) *script {
	read := &script{}
	var labels labels
	for _, each := range sqltext.Split(text) {
		own := r.statementOf(each)
		read.statements = append(read.statements, own)
		labels.add(own.Label)
		for _, match := range own.matches {
			if len(match.Params) > 0 {
				read.needsParams = true
			} else if !slices.Contains(read.names, match.Name) {
				read.names = append(read.names, match.Name)
			}
		}
	}
	read.label = labels.String()
	return read
}

// statementOf adds what a statement means for this listener.
func (r *reader) statementOf(read Statement) *statement {
	commits := read.Command == "COMMIT" || read.Command == "COMMIT PREPARED"
	own := &statement{
		Statement: read, endsTransaction: commits || read.Label == "rollback", ignored: r.ignore[pingForm(read.Text)],
	}
	if commits {
		own.matches = append(own.matches, Match{Name: fault.CommitName})
	}
	if r.namer != nil {
		own.matches = append(own.matches, r.namer.Matches(own.Statement)...)
	}
	return own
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
