package sqltext

import (
	"regexp"
	"slices"
	"strings"
)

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
