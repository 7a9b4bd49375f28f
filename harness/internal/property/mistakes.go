package property

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file finds the common mistakes that make a query select no row, so that its check would always pass. It reads
// only simple comparisons, and so can't find them all.

// compared matches the end of a comparison with literals, as in = 'paid' or in (1, 2). Its group has the literals.
const compared = `\s*(?:==?|<>|!=|is(?:\s+not)?|(?:not\s+)?in)\s*\(?((?:\s*(?:'[^']*'|-?\d+)\s*,?)+)`

var (
	comparedColumn = regexp.MustCompile(`(?i)\b(\w+)\b` + compared + `(\|\|)?`)
	// simpleCase matches CASE COLUMN WHEN … up to its end or to a nested CASE. literalBranch matches one of its values.
	simpleCase    = regexp.MustCompile(`(?is)\bcase\s+(?:\w+\.)?(\w+)\s+(when\b.*?)\b(?:end|case)\b`)
	literalBranch = regexp.MustCompile(`(?i)\bwhen\s+'([^']*)'\s+then\b`)
	// inColumn matches a literal that is looked up in a column, as in 'crash' in (select kind from fault).
	inColumn = regexp.MustCompile(`(?i)'([^']*)'\s+(?:not\s+)?in\s*\(\s*select\s+(?:\w+\.)?(\w+)\s+from\b`)
	// comparedSubquery is like comparedColumn, for (select kind from fault) = 'crash'.
	comparedSubquery = regexp.MustCompile(`(?i)\(\s*select\s+(\w+)\s+from\s+\w+\s*\)` + compared + `(\|\|)?`)
	// jsonField matches the access to a field, as in new ->> 'status', and any comparison that follows.
	jsonField = regexp.MustCompile(`(?i)\b(old|new|body|fields)\s*->>\s*'(?:\$\.)?(\w+)'(?:` + compared + `)?`)
	literal   = regexp.MustCompile(`'([^']*)'`)
	// allColumns matches the star of a SELECT list, but not that of count(*).
	allColumns = regexp.MustCompile(`[\s,.]\*`)
	realTime   = regexp.MustCompile(`(?i)\(\s*'now'|\bcurrent_(?:timestamp|date|time)\b`)
)

// textsComparedWith returns the quoted literals with which the query compares a column.
func (q Query) textsComparedWith(column string) (texts []string) {
	for _, expression := range simpleCase.FindAllStringSubmatch(string(q), -1) {
		for _, branch := range literalBranch.FindAllStringSubmatch(expression[2], -1) {
			if strings.EqualFold(expression[1], column) {
				texts = append(texts, branch[1])
			}
		}
	}
	for _, lookup := range inColumn.FindAllStringSubmatch(string(q), -1) {
		if strings.EqualFold(lookup[2], column) {
			texts = append(texts, lookup[1])
		}
	}
	comparisons := comparedColumn.FindAllStringSubmatch(string(q), -1)
	for _, comparison := range append(comparisons, comparedSubquery.FindAllStringSubmatch(string(q), -1)...) {
		if comparison[3] != "" { // the literal is only the beginning of the value
			continue
		}
		for _, value := range literal.FindAllStringSubmatch(comparison[2], -1) {
			if strings.EqualFold(comparison[1], column) {
				texts = append(texts, value[1])
			}
		}
	}
	return texts
}

// validateNames returns an error if the query compares a column with a value that it has in no run of the system.
func (q Query) validateNames(system *scenario.System) error {
	if realTime.MatchString(string(q)) {
		return errors.New("SQLite's current time is not that of the run: compare with now() in a fact instead")
	}
	valid := map[string][]string{
		"call": system.CallNames(), "kind": faultkind.All(), "action": {"insert", "update", "delete"},
		"outcome": {history.Acknowledged, history.Refused, history.Unanswered},
	}
	for _, fact := range system.Facts.Entries {
		sql := Query(fact.Value.SQL)
		if q.ReadsChanges() && sql != "" && !sql.Mentions(fact.Name) &&
			slices.Contains(q.textsComparedWith("name"), fact.Name) {
			return fmt.Errorf("%s is a fact, but changes has the names of your tables: use the table's name", fact.Name)
		}
		if q.Mentions(fact.Name) { // it may have a column of the same name, with any value
			maps.DeleteFunc(valid, func(column string, _ []string) bool {
				return sql == "" || allColumns.MatchString(string(sql)) || sql.Mentions(column)
			})
		}
	}
	for _, column := range slices.Sorted(maps.Keys(valid)) {
		for _, value := range q.textsComparedWith(column) {
			if !slices.Contains(valid[column], value) {
				return errors.New(yaml.Unknown(column, value, valid[column]))
			}
		}
	}
	return nil
}

// fieldAccess matches an expression such as c.body ->> 'id'.
const fieldAccess = `[\w.]+(?:\s*->\s*'[^']*')*\s*->>\s*'[^']*'`

var (
	// quotedInJSON and quotedInSQL match a whole number that is written as a text.
	quotedInJSON = regexp.MustCompile(`([:,\[]\s*)"(0|-?[1-9]\d{0,17})"(\s*[,}\]])`)
	quotedInSQL  = regexp.MustCompile(`^'(0|-?[1-9]\d{0,17})'$`)

	computesText      = regexp.MustCompile(`(?i)\|\||\b(substr\w*|replace|[lr]?trim|lower|upper|printf|format)\s*\(`)
	fieldAfterEquals  = regexp.MustCompile(`(?i)((?:[^<>]=|<>|\bin\s*\(\s*select\s)\s*)(` + fieldAccess + `)`)
	fieldBeforeEquals = regexp.MustCompile(`(?i)(` + fieldAccess + `)(\s*(?:=|<>|!=|(?:not\s+)?in\b))`)
)

// validateTypes returns an error if a query without rows would have some if the text '7' equalled the number 7. A field
// of JSON has no affinity, so a join of two such fields is silently empty if one service quotes its IDs.
func (r Run) validateTypes(ctx context.Context, q Query) error {
	if !strings.Contains(string(q), "->") && !q.Mentions("json_extract") {
		return nil
	}
	probe := fieldAfterEquals.ReplaceAllString(string(q), "${1}cast($2 as text)")
	probe = fieldBeforeEquals.ReplaceAllString(probe, "cast($1 as text)$2")
	if !computesText.MatchString(string(q)) { // otherwise, turning the data into numbers would itself cause a mismatch
		r.unquotesNumbers = true
		probe = literalOrComment.ReplaceAllStringFunc(string(q), func(text string) string {
			return quotedInSQL.ReplaceAllString(text, " $1 ")
		})
	}
	if found, err := r.rowsOf(ctx, Query(probe)); err == nil && len(found.Rows) > 0 {
		return errors.New("the query finds nothing only because a text such as '7' does not equal the number 7: " +
			"write cast(… as text) on both sides of the comparison")
	}
	return ctx.Err()
}

// errNotIn is the error for a query in which Query.ignoringNulls does not work.
var errNotIn = errors.New("a NULL would hide every row, as `not in` ignores NULLs only in a subquery with one column. " +
	"For `(a, b) not in (select x, y from t)`, write `not exists (select * from t where x = a and y = b)`")

var (
	inSubquery = regexp.MustCompile(`(?i)(\bnot\s+)?\bin\s*(\()\s*(?:select|with|values)\b`)
	inTable    = regexp.MustCompile(`(?i)\bin\s+(\w+\b|"[^"]+")\s*(\()?`)
	// keywordAtEnd matches the words after which a parenthesis begins no arguments of a function.
	keywordAtEnd = regexp.MustCompile(`(?i)(^|[^\w\s]|\b(where|and|or|not|on|having|when|then|else|select))\s*$`)
)

// withoutLiterals returns a text of the same length, with spaces in place of its literals and comments.
func withoutLiterals(text string) string {
	return literalOrComment.ReplaceAllStringFunc(text, func(each string) string { return strings.Repeat(" ", len(each)) })
}

// ignoringNulls returns the query with the NULLs removed from each subquery or table after IN. In SQL, a single NULL
// there keeps the negated condition from ever being true, and a fault often leaves one behind. The result is invalid if
// NOT IN compares several columns.
func (q Query) ignoringNulls() Query {
	text := string(q)
	for _, match := range slices.Backward(inTable.FindAllStringSubmatchIndex(withoutLiterals(text), -1)) {
		if isFunction := match[4] >= 0; !isFunction {
			text = text[:match[2]] + "(select * from " + text[match[2]:match[3]] + ")" + text[match[3]:]
		}
	}
	for _, match := range slices.Backward(inSubquery.FindAllStringSubmatchIndex(withoutLiterals(text), -1)) {
		code, isNegated, begin := withoutLiterals(text), match[2] >= 0, match[5]
		if end := closingParenthesis(code, begin); end >= 0 && (isNegated || !endsWithRowValue(code[:match[0]])) {
			text = fmt.Sprintf("%swith listed(item) as (%s\n) select item from listed where item is not null%s",
				text[:begin], text[begin:end], text[end:])
		}
	}
	return Query(text)
}

// closingParenthesis returns the index of the parenthesis that closes the one before begin, or -1.
func closingParenthesis(code string, begin int) int {
	for end, depth := begin, 0; end < len(code); end++ {
		if depth += strings.Count(code[end:end+1], "(") - strings.Count(code[end:end+1], ")"); depth < 0 {
			return end
		}
	}
	return -1
}

// endsWithRowValue reports whether some code ends with a list such as (a, b).
func endsWithRowValue(code string) bool {
	code = strings.TrimSpace(code)
	hasComma := false
	for i, depth := len(code)-1, 0; i >= 0; i-- {
		depth += strings.Count(code[i:i+1], ")") - strings.Count(code[i:i+1], "(")
		if depth == 0 {
			return hasComma && keywordAtEnd.MatchString(code[:i])
		}
		hasComma = hasComma || depth == 1 && code[i] == ','
	}
	return false
}

// withUnquotedNumbers returns a copy of some rows in whose JSON documents "7" has become 7.
func withUnquotedNumbers(rows [][]any) (copies [][]any) {
	for _, row := range rows {
		row = slices.Clone(row)
		for i, value := range row {
			if text, _ := value.(string); json.Valid([]byte(text)) {
				const unquoted = "$1$2$3" // twice, because adjacent items of a list share their comma
				row[i] = quotedInJSON.ReplaceAllString(quotedInJSON.ReplaceAllString(text, unquoted), unquoted)
			}
		}
		copies = append(copies, row)
	}
	return copies
}

// ValidateValues returns an error if the run's data shows that a comparison of the query can't be true. Call it only
// for a run without a fault, since a fault may keep a field from ever being written.
func (r Run) ValidateValues(q Query) error {
	db, err := r.open(q)
	if err != nil {
		return err
	}
	defer db.Close()
	for _, fact := range r.Facts {
		for i, column := range fact.Columns {
			isBoolean := slices.ContainsFunc(fact.Rows, func(row []any) bool { _, is := row[i].(bool); return is })
			if isBoolean && len(q.textsComparedWith(column)) > 0 {
				return fmt.Errorf("%s is a boolean, which never equals a text: write true or false without quotes",
					column)
			}
		}
	}
	for _, access := range jsonField.FindAllStringSubmatch(string(q), -1) {
		if err := validateField(db, q, strings.ToLower(access[1]), access[2], access[3]); err != nil {
			return err
		}
	}
	return nil
}

// validateField checks a field of the JSON in a column, which the query may compare with some literals.
func validateField(db *sqlite3.Conn, q Query, column, field, literals string) error {
	table, source := calls.name, "select fields as document from calls"
	switch column {
	case "old", "new":
		table, source = changes.name, "select old as document from changes union all select new from changes"
	case "body":
		table, source = requests.name, "select body as document from requests"
	}
	if !q.Mentions(table) {
		return nil
	}
	found, err := rowsOf(db,
		Query("select distinct key, type from ("+source+"), json_each(iif(json_valid(document), document, '{}'))"))
	if err != nil {
		return err
	}
	var names, types []string
	for _, row := range found.Rows {
		names = append(names, fmt.Sprint(row[0]))
		if row[0] == field && row[1] != "null" {
			types = append(types, fmt.Sprint(row[1]))
		}
	}
	isQuoted, hasText := strings.Contains(literals, "'"), slices.Contains(types, "text")
	hasOther := slices.ContainsFunc(types, func(name string) bool { return name != "text" })
	hasJSON := slices.Contains(types, "object") || slices.Contains(types, "array") // ->> returns these as text
	isNeverText := hasOther && !hasText && !hasJSON
	switch {
	case !slices.Contains(names, field) && column != "fields": // a fault may cause other calls
		return errors.New(yaml.Unknown("field of "+column, field, slices.Compact(slices.Sorted(slices.Values(names)))))
	case isQuoted && isNeverText:
		return fmt.Errorf(
			"%s ->> '%s' is a number or a boolean, which in SQLite never equals a text: remove the quotes",
			column,
			field,
		)
	case literals != "" && !isQuoted && hasText && !hasOther:
		return fmt.Errorf("%s ->> '%s' is a text, which in SQLite never equals a number: add quotes", column, field)
	}
	return nil
}
