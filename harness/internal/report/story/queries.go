package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// This file describes the operations without an effect: reads, locks, and writes that have failed or matched no row.

// hasQueryLine reports whether a detailed timeline has such a line at an event. An injected error is told as the fault.
func (t *builder) hasQueryLine(e history.Event) bool {
	if !t.isDetailed || e.Phase != history.Reply || !e.UsesServer() {
		return false
	}
	hasOwnLine := e.TakesJob() || e.Generates() || len(t.changes[e.ID]) > 0
	hasNoOutcome := e.Table == nil && len(e.Edits) == 0
	switch {
	case hasOwnLine:
		return false
	case e.ErrorCode != "":
		return e.Fault == ""
	case e.Idle && !e.Transactional && hasNoOutcome: // such as a script that Redis does not know yet
		return false
	case e.Has(history.CommitName) || e.RollsBack || e.Verb == history.CommitName:
		return false
	}
	savesNothing := e.Idle || t.abandoned[e.ID]
	return savesNothing || e.Access == history.Reads || takesLock(e.Operation)
}

// lockFunction matches the advisory locks of PostgreSQL and MySQL.
var lockFunction = regexp.MustCompile(`(?i)^(pg_(try_)?advisory_(xact_)?lock|get_lock)`)

func takesLock(op *history.Operation) bool {
	return op.Access == history.Locks || lockFunction.MatchString(op.Object)
}

// describeQuery completes the line of an operation for which hasQueryLine holds.
func (t *detailer) describeQuery(l *Line) {
	op := l.op
	got := ""
	if op.Kind == history.ServiceCall {
		l.What = cmp.Or(op.Story, "calls "+op.Label())
		if op.Call != nil {
			l.Refused = op.Call.Refusal
		}
		t.describeExchange(l)
		return
	}
	l.shape = fmt.Sprintln(op.LabelWithoutIDs(), op.Skeleton())
	tables := t.tablesOf(l)
	l.isChecked = slices.ContainsFunc(tables, func(table string) bool { return t.Reads(history.Effect{Object: table}, "") })
	switch subject := subjectOf(op, tables); {
	case op.Reply.ErrorCode != "":
		l.What = QueryText(op)
		l.Refused = op.Reply.ErrorCode + errorNames[op.Reply.ErrorCode]
	case op.Access == history.Begins:
		l.What = "begins a transaction, and then leaves its connection idle"
	case op.Reply.Idle:
		l.What = emptyResultText(op, subject)
		got = "nothing"
	default:
		l.What = "reads " + subject
		if takesLock(op) {
			l.What = "locks " + subject + conditionOf(op)
		}
		var values string
		values, got = t.valuesReadBy(op, tables)
		if values != "" {
			l.What += ", and gets " + values
		}
	}
	l.key = fmt.Sprintln(l.shape, got, l.Refused)
}

// subjectOf names what a query reads, given the changed tables that it uses.
func subjectOf(op *history.Operation, tables []string) string {
	own := cmp.Or(op.Item, op.Commands()[len(op.Then)].Object, op.Object)
	switch {
	case len(tables) == 0 || slices.Contains(tables, own):
		return cmp.Or(own, op.Label())
	case own == "": // a select from a subquery
		return tables[0]
	}
	return own + " with " + tables[0]
}

func emptyResultText(op *history.Operation, subject string) string {
	switch verb := op.Commands()[len(op.Then)].Verb; {
	case !op.Transactional:
		return strings.TrimSpace("sends "+op.Label()+" "+op.Item) + ", which has no result"
	case verb == "insert":
		return "inserts no row into " + subject
	case verb == "update" || verb == "delete":
		return verb + "s no row of " + subject + conditionOf(op)
	}
	return "finds no row in " + subject + conditionOf(op)
}

// narrowResult is the number of columns up to which a read shows them all. An ORM selects dozens.
const narrowResult = 3

// valuesReadBy returns what a read got, for display and for comparison. Of a wide result, those are the columns that a
// run updates, or that a check reads in its new rows.
func (t *detailer) valuesReadBy(op *history.Operation, tables []string) (text, key string) {
	result := op.Reply.Table
	if result == nil {
		return "", ""
	}
	isUpdated := func(alias string) bool {
		return slices.ContainsFunc(tables, func(table string) bool {
			return slices.ContainsFunc(t.columns[table], func(column string) bool { return isAliasOf(alias, column) })
		})
	}
	var rows []string
	for _, row := range result.Rows {
		var cells []string
		for i, column := range result.Columns[:min(len(row), len(result.Columns))] {
			isState := !strings.HasPrefix(row[i], "{") && isUpdated(column)
			isTelling := len(row) <= narrowResult || isState
			if isTelling && row[i] != "" && len(cells) < narrowResult {
				cells = append(cells, strings.TrimSpace(strings.TrimPrefix(column, "?column?")+" "+valueText(row[i])))
				key += stableValue(column, row[i]) + ","
			}
		}
		key += ";"
		if len(cells) > 0 {
			rows = append(rows, strings.Join(cells, ", "))
		}
	}
	if len(rows) == 0 && len(result.Columns) > narrowResult {
		return [...]string{"", "1 row", "2 rows", "several rows"}[min(len(result.Rows), history.TableRows)], key
	}
	if len(rows) == history.TableRows { // a history keeps no more
		return strings.Join(rows, "; ") + " in its first rows", key
	}
	return strings.Join(rows, "; "), key
}

// isAliasOf reports whether a result's column is that of a table, which an ORM may call Order_state.
func isAliasOf(alias, column string) bool {
	return alias == column || strings.HasSuffix(alias, "_"+column) || strings.HasSuffix(alias, "."+column)
}

var (
	whereKeyword = regexp.MustCompile(`(?i)\swhere\s`)
	laterClauses = regexp.MustCompile(`(?is)\s(order by|group by|limit|returning|for (no key )?update)\b.*`)
	// qualifier matches the table before a column's name, and the quotes of names.
	qualifier      = regexp.MustCompile("([\"`]\\w+[\"`]\\.)+|[\"`]")
	boundParameter = regexp.MustCompile(`(?m)^(\$\d+) = (.*)$`)
	valueInSQL     = regexp.MustCompile(`\$\d+|'[^']*'`)
)

// conditionOf returns the longest WHERE clause of a query with its parameters, such as " where state = 'due'", or "".
func conditionOf(op *history.Operation) string {
	statement, _, _ := strings.Cut(op.Request.Text, "\n$1 = ")
	clause := ""
	for _, at := range whereKeyword.FindAllStringIndex(statement, -1) { // a short one only joins a subquery
		if own := laterClauses.ReplaceAllString(withinSubquery(statement[at[1]:]), ""); len(own) > len(clause) {
			clause = own
		}
	}
	if clause == "" {
		return ""
	}
	bound := map[string]string{}
	for _, match := range boundParameter.FindAllStringSubmatch(op.Request.Text[len(statement):], -1) {
		bound[match[1]] = valueText(match[2])
	}
	condition := valueInSQL.ReplaceAllStringFunc(qualifier.ReplaceAllString(clause, ""), func(value string) string {
		if strings.HasPrefix(value, "'") && value != "''" {
			return "'" + valueText(strings.Trim(value, "'")) + "'"
		}
		return cmp.Or(bound[value], value)
	})
	return " where " + strings.Join(strings.Fields(condition), " ")
}

// withinSubquery cuts SQL at the first parenthesis that it has not opened.
func withinSubquery(sql string) string {
	depth := 0
	for i, letter := range sql {
		if letter == '(' {
			depth++
		} else if letter == ')' {
			depth--
		}
		if depth < 0 {
			return sql[:i]
		}
	}
	return sql
}
