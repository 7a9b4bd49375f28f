package sqltext

import (
	"regexp"
	"slices"
	"strings"
)

// FindsRowsBy reports whether a statement's conditions use a value for which match returns true. The function match
// gets a parameter such as $1, or the text of a string.
//
// Callers look for queries that find due rows by a time, such as run_at <= $1. So a comparison by = does not count: it
// finds a row whose time is already known.
func FindsRowsBy(sql string, match func(value string) bool) bool {
	code, literals := maskQuoted(sql)
	for _, span := range append(literals, parameter.FindAllStringIndex(code, -1)...) {
		if inCondition(code, span) && !isEquated(code, span) && match(strings.Trim(sql[span[0]:span[1]], "'")) {
			return true
		}
	}
	return false
}

// FindsRowsByColumn reports whether a statement finds rows by the value of a column. IS NULL and IS NOT NULL don't
// count.
func FindsRowsByColumn(sql, column string) bool {
	code, _ := maskQuoted(sql)
	for _, span := range regexp.MustCompile(`(?i)\b`+regexp.QuoteMeta(column)+`\b`).FindAllStringIndex(code, -1) {
		if inCondition(code, span) && !testsNull.MatchString(code[span[1]:]) {
			return true
		}
	}
	return false
}

var (
	testsNull      = regexp.MustCompile(`(?i)^\s+is\b`)
	parameter      = regexp.MustCompile(`\$\d+`)
	wordOrBracket  = regexp.MustCompile(`\w+|[();]`)
	endsWithEquals = regexp.MustCompile(`(^|[^<>!])=\s*$`)
)

// inCondition reports whether a span is in a condition, such as WHERE. A value there selects rows, and is not written.
func inCondition(code string, span []int) bool {
	outer, condition := []bool{}, false
	for _, word := range wordOrBracket.FindAllString(code[:span[0]], -1) {
		switch strings.ToUpper(word) {
		case "(":
			outer = append(outer, condition)
		case ")":
			if last := len(outer) - 1; last >= 0 {
				outer, condition = outer[:last], outer[last]
			}
		case "WHERE", "ON", "HAVING", "WHEN", "IF":
			condition = true
		case "SELECT", "SET", "VALUES", "RETURNING", "THEN", "ELSE", ";":
			condition = false
		}
	}
	return condition
}

// isEquated reports whether the value at a span is compared by =.
func isEquated(code string, span []int) bool {
	return endsWithEquals.MatchString(code[:span[0]]) || strings.HasPrefix(strings.TrimSpace(code[span[1]:]), "=")
}

// Equation is a value that a column must have so that a statement finds its row: a parameter such as $1, or a literal.
type Equation struct{ Column, Value string }

var (
	equatedTo = regexp.MustCompile(`(?i)"?(\w+)"?(?:::\w+)?\s*(?:=|\bin\s*\(|=\s*any\s*\()\s*$`)
	unquoted  = regexp.MustCompile(`(?i)(\w+)"?\s*(?:=|\bis)\s*(true|false|\d+)\b`)
	negated   = regexp.MustCompile(`(?i)\bnot\s+(?:"?\w+"?\.)*"?(\w+)"?\s*(?:$|[);]|and\b|or\b|order\b|limit\b|for\b)`)
)

// Equations returns the values that a statement's conditions require of columns: by =, IN, = ANY, IS or NOT. For a list
// such as IN ('a', 'b'), it returns only the first value.
func Equations(sql string) []Equation {
	var all []Equation
	code, literals := maskQuoted(sql)
	for _, span := range append(literals, parameter.FindAllStringIndex(code, -1)...) {
		column := equatedTo.FindStringSubmatch(sql[:span[0]])
		if column != nil && inCondition(code, span) {
			all = append(all, Equation{column[1], strings.Trim(sql[span[0]:span[1]], "'")})
		}
	}
	for _, match := range unquoted.FindAllStringSubmatchIndex(sql, -1) {
		if inCondition(code, match[4:6]) {
			all = append(all, Equation{sql[match[2]:match[3]], sql[match[4]:match[5]]})
		}
	}
	for _, match := range negated.FindAllStringSubmatchIndex(sql, -1) {
		if column := sql[match[2]:match[3]]; inCondition(code, match[2:4]) && !strings.EqualFold(column, "null") {
			all = append(all, Equation{column, "false"})
		}
	}
	return all
}

// RealTimeUses finds the SQL that reads the real time, and so ignores the clock that lostreply moves: keywords such as
// CURRENT_TIMESTAMP, and literals such as 'now'::timestamptz. It returns each spelling once, in the order of first use.
// It also looks into the bodies of functions ($$…$$), but not into comments and other strings.
func RealTimeUses(sql string) []string {
	return realTimeUses(sql, func(string, []int) bool { return true })
}

// RealTimeUsesInConditions is like RealTimeUses, but looks only in conditions such as WHERE. There, the time decides
// which rows are found.
func RealTimeUsesInConditions(sql string) []string { return realTimeUses(sql, inCondition) }

func realTimeUses(sql string, include func(code string, span []int) bool) []string {
	var found []string
	code, literals := maskQuoted(sql)
	spans := timeKeyword.FindAllStringIndex(code, -1)
	for _, literal := range literals {
		if span := timeLiteralSpan(code, sql, literal); span != nil {
			spans = append(spans, span)
		}
	}
	slices.SortFunc(spans, func(a, b []int) int { return a[0] - b[0] })
	for _, span := range spans {
		spelling := strings.Join(strings.Fields(sql[span[0]:span[1]]), " ")
		if include(code, span) && !slices.Contains(found, spelling) {
			found = append(found, spelling)
		}
	}
	return found
}

var (
	timeKeyword = regexp.MustCompile(
		`(?i)\b(CURRENT_TIMESTAMP|CURRENT_TIME|CURRENT_DATE|LOCALTIMESTAMP|LOCALTIME)\b`)
	typeName   = `(timestamptz|timestamp(\s*\(\d\))?(\s+with(out)?\s+time\s+zone)?|timetz|time|date)`
	typeBefore = regexp.MustCompile(`(?i)\b` + typeName + `\s*$`)
	castAfter  = regexp.MustCompile(`(?i)^\s*(::\s*|as\s+)` + typeName + `\b`)
	// relativeTime finds strings that mean the current time to PostgreSQL (its documentation, section 8.5.1.4).
	relativeTime = regexp.MustCompile(`(?i)^\s*(now|today|tomorrow|yesterday)\s*$`)
)

// timeLiteralSpan is the span of a literal such as 'now' together with its type, or nil if it is no such literal.
func timeLiteralSpan(code, sql string, literal []int) []int {
	if !relativeTime.MatchString(strings.Trim(sql[literal[0]:literal[1]], "'")) {
		return nil
	}
	if before := typeBefore.FindStringIndex(code[:literal[0]]); before != nil {
		return []int{before[0], literal[1]}
	}
	if after := castAfter.FindStringIndex(code[literal[1]:]); after != nil {
		return []int{literal[0], literal[1] + after[1]}
	}
	return nil
}

// shapeRules are the parts of a statement that can change each time it is sent: comments, values, the numbers of
// parameters, white space, and the length of a list.
var shapeRules = []struct {
	part        *regexp.Regexp
	replacement string
}{
	{regexp.MustCompile(`(?s)/\*.*?\*/|--[^\n]*`), " "},
	{regexp.MustCompile(`(?i)\b[ebxn]?'(?:[^'\\]|''|\\.)*'`), "?"},
	{regexp.MustCompile(`'(?:[^']|'')*'`), "?"},
	{regexp.MustCompile(`\$\d+|\b\d+(?:\.\d+)?\b`), "?"},
	{regexp.MustCompile(`\s+`), " "},
	{regexp.MustCompile(`\?(?:\s*,\s*\?)+`), "?"},
	{regexp.MustCompile(`\(\?\)(?:\s*,\s*\(\?\))+`), "(?)"},
}

// Shape is the statement's text without what can change each time it is sent. A ? stands for each value or list.
func (s Statement) Shape() string {
	text := s.Text
	for _, rule := range shapeRules {
		text = rule.part.ReplaceAllString(text, rule.replacement)
	}
	return strings.TrimSuffix(strings.TrimSpace(text), ";")
}
