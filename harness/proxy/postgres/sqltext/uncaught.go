package sqltext

import (
	"regexp"
	"slices"
	"strings"
)

// Uncaught finds what reads the real time instead of the movable clock: keywords such as CURRENT_TIMESTAMP, and
// literals such as 'now'::timestamptz. It returns each spelling once, in the order of their first use. It also looks
// into the bodies of functions ($$…$$), but not into comments and other strings.
func Uncaught(sql string) []string {
	return uncaught(sql, func(string, []int) bool { return true })
}

// UncaughtInConditions is what Uncaught finds in conditions, where it decides which rows are found.
func UncaughtInConditions(sql string) []string { return uncaught(sql, inCondition) }

func uncaught(sql string, counts func(code string, place []int) bool) []string {
	var found []string
	add := func(spelling string) {
		if !slices.Contains(found, spelling) {
			found = append(found, spelling)
		}
	}
	code, literals := blank(sql)
	places := keyword.FindAllStringIndex(code, -1)
	for _, literal := range literals {
		if place := aroundLiteral(code, sql, literal); place != nil {
			places = append(places, place)
		}
	}
	slices.SortFunc(places, func(a, b []int) int { return a[0] - b[0] })
	for _, place := range places {
		if !counts(code, place) {
			continue
		}
		add(strings.Join(strings.Fields(sql[place[0]:place[1]]), " "))
	}
	return found
}

var (
	keyword = regexp.MustCompile(
		`(?i)\b(CURRENT_TIMESTAMP|CURRENT_TIME|CURRENT_DATE|LOCALTIMESTAMP|LOCALTIME)\b`)
	typeName   = `(timestamptz|timestamp(\s*\(\d\))?(\s+with(out)?\s+time\s+zone)?|timetz|time|date)`
	typeBefore = regexp.MustCompile(`(?i)\b` + typeName + `\s*$`)
	castAfter  = regexp.MustCompile(`(?i)^\s*(::\s*|as\s+)` + typeName + `\b`)
	// relative finds strings that mean the current time to PostgreSQL (its documentation, section 8.5.1.4).
	relative = regexp.MustCompile(`(?i)^\s*(now|today|tomorrow|yesterday)\s*$`)
)

// aroundLiteral is the place of a literal such as 'now' together with its type, or nil if it is no such literal.
func aroundLiteral(code, sql string, literal []int) []int {
	if !relative.MatchString(strings.Trim(sql[literal[0]:literal[1]], "'")) {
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

// blank replaces each byte of comments, strings and quoted names by a space. It also returns the places of the strings.
func blank(sql string) (code string, literals [][]int) {
	text := []byte(sql)
	wipe := func(from, to int) {
		for at := from; at < to; at++ {
			if text[at] != '\n' {
				text[at] = ' '
			}
		}
	}
	for at := 0; at < len(sql); {
		end := at + 1
		switch {
		case strings.HasPrefix(sql[at:], "--"):
			end = at + lineLength(sql[at:])
		case strings.HasPrefix(sql[at:], "/*"):
			end = at + commentLength(sql[at:])
		case sql[at] == '\'':
			end = at + quotedLength(sql[at:], '\'', isEscaped(sql, at))
			literals = append(literals, []int{at, end})
		case sql[at] == '"':
			end = at + quotedLength(sql[at:], '"', false)
		default:
			at = end
			continue
		}
		wipe(at, end)
		at = end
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
