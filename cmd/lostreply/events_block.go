package main

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/proxy/postgres"
	"lostreply/harness/scenario"
)

// suggestion is a label with its distinct statements.
type suggestion struct {
	database   string
	label      string
	statements []constant
}

// constant is the fixed text of a statement: the pieces between the values that a driver has inlined. If the values are
// parameters, it is the whole statement.
type constant []string

func constantOf(statement postgres.Statement) constant {
	if strings.Contains(statement.Text, "$1") { // the values are parameters
		return constant{strings.Join(strings.Fields(statement.Text), " ")}
	}
	return strings.Split(statement.Shape(), "?")
}

// eventsBlock writes an `events:` block for system.yaml with these statements. If several have the same label, it uses a part
// of their text.
func eventsBlock(system *scenario.System, sent []sentStatement) string {
	suggestions := gather(sent)
	if len(suggestions) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString("events:\n")
	taken := map[string]int{}
	for _, s := range suggestions {
		for _, statement := range s.statements {
			name := unique(taken, identifier(s.label))
			fmt.Fprintf(&text, "  %s: {", name)
			if system.OnlyDatabase() == "" {
				fmt.Fprintf(&text, "database: %s, ", s.database)
			}
			if len(s.statements) == 1 {
				fmt.Fprintf(&text, "label: %s}\n", strconv.Quote(s.label))
				continue
			}
			fmt.Fprintf(&text, "contains: %s}\n", strconv.Quote(statement.distinctive(s.statements)))
		}
	}
	return text.String()
}

// gather groups statements by database and label.
func gather(sent []sentStatement) []*suggestion {
	var suggestions []*suggestion
	index := map[string]*suggestion{}
	for _, each := range sent {
		if isControlStatement(each.statement) {
			continue
		}
		key := each.database + "\x00" + each.statement.Label
		found := index[key]
		if found == nil {
			found = &suggestion{database: each.database, label: each.statement.Label}
			index[key] = found
			suggestions = append(suggestions, found)
		}
		own := constantOf(each.statement)
		if !slices.ContainsFunc(found.statements, own.equals) {
			found.statements = append(found.statements, own)
		}
	}
	return suggestions
}

// isControlStatement reports whether a statement only controls a session or transaction. COMMIT is an event already, and nobody
// needs a name for the others.
func isControlStatement(statement postgres.Statement) bool {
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

// unique adds a number to a name that is taken.
func unique(taken map[string]int, name string) string {
	taken[name]++
	if taken[name] == 1 {
		return name
	}
	return fmt.Sprintf("%s_%d", name, taken[name])
}

// longestPiece is how many bytes of a statement an event quotes at most.
const longestPiece = 60

func (c constant) equals(other constant) bool { return slices.EqualFunc(c, other, strings.EqualFold) }

// distinctive returns the first piece of the statement that no other statement contains. If there is none, it returns
// the text before the first value.
func (c constant) distinctive(all []constant) string {
	for _, text := range c {
		for from := 0; from < len(text); {
			piece := strings.TrimSpace(strings.ToValidUTF8(
				text[from:min(len(text), from+longestPiece)], ""))
			if !c.shares(piece, all) {
				return piece
			}
			next := strings.IndexByte(text[from:], ' ')
			if next < 0 {
				break
			}
			from += next + 1
		}
	}
	return strings.TrimSpace(c[0])
}

// shares reports whether another statement contains the piece too.
func (c constant) shares(piece string, all []constant) bool {
	piece = strings.ToLower(piece)
	return slices.ContainsFunc(all, func(other constant) bool {
		return !c.equals(other) && strings.Contains(strings.ToLower(strings.Join(other, "?")), piece)
	})
}
