package sqltext

import (
	"regexp"
	"slices"
	"strings"
)

// RealTimeUses finds what reads the real time instead of the movable clock: keywords such as CURRENT_TIMESTAMP, and
// literals such as 'now'::timestamptz. It returns each spelling once, in the order of their first use. It also looks
// into the bodies of functions ($$…$$), but not into comments and other strings.
func RealTimeUses(sql string) []string {
	return realTimeUses(sql, func(string, []int) bool { return true })
}

// RealTimeUsesInConditions is what RealTimeUses finds in conditions, where it decides which rows are found.
func RealTimeUsesInConditions(sql string) []string { return realTimeUses(sql, inCondition) }

func realTimeUses(sql string, include func(code string, span []int) bool) []string {
	var found []string
	add := func(spelling string) {
		if !slices.Contains(found, spelling) {
			found = append(found, spelling)
		}
	}
	code, literals := maskQuoted(sql)
	spans := timeKeyword.FindAllStringIndex(code, -1)
	for _, literal := range literals {
		if span := timeLiteralSpan(code, sql, literal); span != nil {
			spans = append(spans, span)
		}
	}
	slices.SortFunc(spans, func(a, b []int) int { return a[0] - b[0] })
	for _, span := range spans {
		if !include(code, span) {
			continue
		}
		add(strings.Join(strings.Fields(sql[span[0]:span[1]]), " "))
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

// maskQuoted replaces each byte of comments, strings and quoted names by a space. It also returns the strings' spans.
func maskQuoted(sql string) (code string, literals [][]int) {
	text := []byte(sql)
	wipe := func(from, to int) {
		for pos := from; pos < to; pos++ {
			if text[pos] != '\n' {
				text[pos] = ' '
			}
		}
	}
	for pos := 0; pos < len(sql); {
		end := pos + 1
		switch {
		case strings.HasPrefix(sql[pos:], "--"):
			end = pos + lineLength(sql[pos:])
		case strings.HasPrefix(sql[pos:], "/*"):
			end = pos + commentLength(sql[pos:])
		case sql[pos] == '\'':
			end = pos + quotedLength(sql[pos:], '\'', isEscaped(sql, pos))
			literals = append(literals, []int{pos, end})
		case sql[pos] == '"':
			end = pos + quotedLength(sql[pos:], '"', false)
		default:
			pos = end
			continue
		}
		wipe(pos, end)
		pos = end
	}
	return string(text), literals
}

// isEscaped reports whether the string that begins at a quote is an E'…' string, in which a backslash is special.
func isEscaped(sql string, quote int) bool {
	if quote == 0 || (sql[quote-1] != 'E' && sql[quote-1] != 'e') {
		return false
	}
	return quote == 1 || !isWordStart(sql[quote-2]) && !isDigit(sql[quote-2])
}
