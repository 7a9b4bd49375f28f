package sqltext

import (
	"regexp"
	"strings"
)

// FindsRowsBy reports whether a statement finds rows by comparing them with one of certain values. Is gets a parameter
// such as $1, or the text of a string, and tells whether it is such a value. A comparison by = does not count: it finds
// one row that is known by its time, and not the rows that are due.
func FindsRowsBy(sql string, is func(value string) bool) bool {
	code, literals := blank(sql)
	for _, place := range append(literals, parameter.FindAllStringIndex(code, -1)...) {
		if inCondition(code, place) && !isEquated(code, place) && is(strings.Trim(sql[place[0]:place[1]], "'")) {
			return true
		}
	}
	return false
}

// FindsRowsByColumn reports whether a statement finds rows by the value of a column. IS NULL and IS NOT NULL don't
// count.
func FindsRowsByColumn(sql, column string) bool {
	code, _ := blank(sql)
	for _, place := range regexp.MustCompile(`(?i)\b`+regexp.QuoteMeta(column)+`\b`).FindAllStringIndex(code, -1) {
		if inCondition(code, place) && !testsNull.MatchString(code[place[1]:]) {
			return true
		}
	}
	return false
}

var (
	testsNull = regexp.MustCompile(`(?i)^\s+is\b`)
	parameter = regexp.MustCompile(`\$\d+`)
	clause    = regexp.MustCompile(`\w+|[();]`)
	equals    = regexp.MustCompile(`(^|[^<>!])=\s*$`)
)

// inCondition reports whether a place is in a condition, such as WHERE. A value there selects rows, and is not written.
func inCondition(code string, place []int) bool {
	outer, condition := []bool{}, false
	for _, word := range clause.FindAllString(code[:place[0]], -1) {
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

// isEquated reports whether the value at a place is compared by =.
func isEquated(code string, place []int) bool {
	return equals.MatchString(code[:place[0]]) || strings.HasPrefix(strings.TrimSpace(code[place[1]:]), "=")
}

// Equation is a value that a column must have so that a statement finds its row: a parameter such as $1, or a literal.
type Equation struct{ Column, Value string }

var (
	equatedTo = regexp.MustCompile(`(?i)"?(\w+)"?(?:::\w+)?\s*(?:=|\bin\s*\(|=\s*any\s*\()\s*$`)
	unquoted  = regexp.MustCompile(`(?i)(\w+)"?\s*(?:=|\bis)\s*(true|false|\d+)\b`)
	negated   = regexp.MustCompile(`(?i)\bnot\s+(?:"?\w+"?\.)*"?(\w+)"?\s*(?:$|[);]|and\b|or\b|order\b|limit\b|for\b)`)
)

// Equations returns the values that a statement's conditions compare with columns by =. Of a list, only the first value
// counts.
func Equations(sql string) []Equation {
	var all []Equation
	code, literals := blank(sql)
	for _, place := range append(literals, parameter.FindAllStringIndex(code, -1)...) {
		column := equatedTo.FindStringSubmatch(sql[:place[0]])
		if column != nil && inCondition(code, place) {
			all = append(all, Equation{column[1], strings.Trim(sql[place[0]:place[1]], "'")})
		}
	}
	for _, found := range unquoted.FindAllStringSubmatchIndex(sql, -1) {
		if inCondition(code, found[4:6]) {
			all = append(all, Equation{sql[found[2]:found[3]], sql[found[4]:found[5]]})
		}
	}
	for _, found := range negated.FindAllStringSubmatchIndex(sql, -1) {
		if column := sql[found[2]:found[3]]; inCondition(code, found[2:4]) && !strings.EqualFold(column, "null") {
			all = append(all, Equation{column, "false"})
		}
	}
	return all
}
