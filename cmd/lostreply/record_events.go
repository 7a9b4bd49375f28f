package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/store/postgres/wire"
)

// statementGroup is the distinct statements that have one label.
type statementGroup struct {
	database   string
	label      string
	statements []fixedText
}

// fixedText is the fixed text of a statement: the pieces between the values that a driver has inlined. If the values
// are parameters, it is the whole statement.
type fixedText []string

func fixedTextOf(statement wire.Statement) fixedText {
	if strings.Contains(statement.Text, "$1") { // the values are parameters
		return fixedText{strings.Join(strings.Fields(statement.Text), " ")}
	}
	return strings.Split(statement.Shape(), "?")
}

// eventsBlock writes an `events:` block for system.yaml, which gives each statement a name. Its lines match by
// `label`, or by `contains` if several statements have the same label.
func eventsBlock(system *scenario.System, sent []sentStatement) string {
	groups := groupStatements(sent)
	if len(groups) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("events:\n")
	taken := map[string]int{}
	for _, group := range groups {
		for _, statement := range group.statements {
			name := uniqueName(taken, identifier(group.label))
			fmt.Fprintf(&text, "  %s: {", name)
			if system.OnlyDatabase() == "" {
				fmt.Fprintf(&text, "database: %s, ", group.database)
			}
			if len(group.statements) == 1 {
				fmt.Fprintf(&text, "label: %s}\n", strconv.Quote(group.label))
				continue
			}
			fmt.Fprintf(&text, "contains: %s}\n", strconv.Quote(statement.uniquePiece(group.statements)))
		}
	}
	return text.String()
}

// groupStatements groups statements by database and label.
func groupStatements(sent []sentStatement) []*statementGroup {
	var groups []*statementGroup
	index := map[string]*statementGroup{}
	for _, s := range sent {
		if isControlStatement(s.statement) {
			continue
		}
		key := s.database + "\x00" + s.statement.Label
		group := index[key]
		if group == nil {
			group = &statementGroup{database: s.database, label: s.statement.Label}
			index[key] = group
			groups = append(groups, group)
		}
		text := fixedTextOf(s.statement)
		if !slices.ContainsFunc(group.statements, text.equals) {
			group.statements = append(group.statements, text)
		}
	}
	return groups
}

// isControlStatement reports whether a statement only controls a session or transaction. COMMIT is an event already,
// and nobody needs a name for the others.
func isControlStatement(statement wire.Statement) bool {
	switch strings.ToUpper(strings.Fields(statement.Label + " ?")[0]) {
	case "BEGIN", "START", "COMMIT", "END", "ROLLBACK", "SET", "RESET", "SHOW", "DISCARD",
		"DEALLOCATE", "SAVEPOINT", "RELEASE", "?":
		return true
	default:
		return false
	}
}

var notIdentifier = regexp.MustCompile(`[^a-z0-9]+`)

// identifier makes a YAML key: "update job" becomes "update_job".
func identifier(label string) string {
	return strings.Trim(notIdentifier.ReplaceAllString(strings.ToLower(label), "_"), "_")
}

// uniqueName adds a number to a name that is taken.
func uniqueName(taken map[string]int, name string) string {
	taken[name]++
	if taken[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s_%d", name, taken[name])
}

// maxPieceBytes is how many bytes of a statement an event quotes at most.
const maxPieceBytes = 60

func (f fixedText) equals(other fixedText) bool { return slices.EqualFunc(f, other, strings.EqualFold) }

// uniquePiece returns the first piece of the statement that no other statement contains. If there is none, it returns
// the text before the first value.
func (f fixedText) uniquePiece(all []fixedText) string {
	for _, text := range f {
		for from := 0; from < len(text); {
			piece := strings.TrimSpace(strings.ToValidUTF8(
				text[from:min(len(text), from+maxPieceBytes)], ""))
			if !f.shares(piece, all) {
				return piece
			}
			next := strings.IndexByte(text[from:], ' ')
			if next < 0 {
				break
			}
			from += next + 1
		}
	}
	return strings.TrimSpace(f[0])
}

// shares reports whether another statement contains the piece too.
func (f fixedText) shares(piece string, all []fixedText) bool {
	piece = strings.ToLower(piece)
	return slices.ContainsFunc(all, func(other fixedText) bool {
		return !f.equals(other) && strings.Contains(strings.ToLower(strings.Join(other, "?")), piece)
	})
}
