// Package sqltext reads the text of SQL statements: where each one ends, what it does, and how it filters rows. It does
// not parse SQL completely, and never fails. It assumes that a statement it does not understand can do anything.
// Start with Split in label.go.
package sqltext

import (
	"strings"

	"lostreply/harness/history"
)

// token is a word of SQL in lower case, a quoted name, or a symbol. The text of a string is omitted.
type token struct {
	text   string
	quoted bool
	depth  int // how many parentheses are open
}

// piece is one SQL statement as the scanner found it, with its position and tokens.
type piece struct {
	text     string
	from, to int     // its place in the whole text, without the comments before it
	tokens   []token // those that a label needs
	access   history.Access
	notifies bool // it calls pg_notify
}

const (
	maxTokens = 4096 // the most tokens that are kept of a statement
	// maxNestedTokens is how many tokens are kept after an opening parenthesis. That is enough for the label of a WITH
	// query such as `(UPDATE ONLY schema.table …`.
	maxNestedTokens = 12
)

// scanner cuts a text into statements, as the server does while standard_conforming_strings is on. See "Lexical
// Structure" in PostgreSQL's documentation.
type scanner struct {
	text         string
	pos          int
	begin        int     // where the statement begins, with the comments before it
	first        int     // where its first word begins
	depth        int     // how many parentheses are open
	nested       int     // how many tokens came since the last opening parenthesis
	atomic       int     // how many BEGIN ATOMIC and CASE are open: there, a semicolon ends no statement
	current      []token // of the statement so far
	accessFinder accessFinder
	pieces       []piece
}

// splitStatements cuts a text into its statements, with their comments. A comment after the last semicolon belongs to
// the last statement.
func splitStatements(text string) []piece {
	s := &scanner{text: text}
	for s.pos < len(text) {
		s.step()
	}
	s.end(len(text), len(text))
	return s.pieces
}

// end ends the statement at pos. The next one begins at next.
func (s *scanner) end(pos, next int) {
	switch {
	case len(s.current) > 0:
		s.pieces = append(s.pieces, piece{
			text: s.text[s.begin:pos], from: s.first, to: pos,
			tokens: s.current, access: s.accessFinder.access(firstWord(s.current)), notifies: s.accessFinder.notifies,
		})
	case len(s.pieces) > 0 && strings.TrimSpace(s.text[s.begin:pos]) != "":
		s.pieces[len(s.pieces)-1].text += s.text[s.begin:pos]
	}
	s.current, s.depth, s.nested, s.atomic = nil, 0, 0, 0
	s.accessFinder = accessFinder{}
	s.begin = next
}

// step reads white space, a comment or a token.
func (s *scanner) step() {
	c := s.text[s.pos]
	rest := s.text[s.pos:]
	switch {
	case c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f' || c == '\v' || c == 0:
		s.pos++
	case strings.HasPrefix(rest, "--"):
		s.pos += lineLength(rest)
	case strings.HasPrefix(rest, "/*"):
		s.pos += commentLength(rest)
	case c == '\'':
		s.literal(quotedLength(rest, false))
	case c == '"':
		s.quotedName(rest)
	case c == '$':
		s.dollar(rest)
	case isWordStart(c):
		s.word(rest)
	case c == ';' && s.depth == 0 && s.atomic == 0:
		s.end(s.pos, s.pos+1)
		s.pos++
	default:
		s.symbol(c)
	}
}

func (s *scanner) add(t token) {
	if len(s.current) == 0 {
		s.first = s.pos
	}
	t.depth = s.depth
	s.nested++
	if t.text == "from" && !t.quoted && s.depth == 1 { // a subquery's table follows its columns, however many
		s.nested = 0
	}
	s.accessFinder.add(t)
	labelMayNeed := s.depth == 0 || s.depth == 1 && s.nested <= maxNestedTokens
	if labelMayNeed && len(s.current) < maxTokens || len(s.current) == 0 {
		s.current = append(s.current, t)
	}
}

func (s *scanner) literal(length int) {
	s.add(token{text: "'"})
	s.pos += length
}

func (s *scanner) quotedName(rest string) {
	length := quotedLength(rest, false)
	name := strings.TrimSuffix(rest[1:length], `"`)
	s.add(token{text: strings.ReplaceAll(name, `""`, `"`), quoted: true})
	s.pos += length
}

// dollar reads a string in dollar quotes, or only the $ of a parameter such as $1.
func (s *scanner) dollar(rest string) {
	tag := 1
	for tag < len(rest) && (isWordStart(rest[tag]) || tag > 1 && isDigit(rest[tag])) {
		tag++
	}
	if tag == len(rest) || rest[tag] != '$' {
		s.symbol('$')
		return
	}
	quote := rest[:tag+1]
	body := strings.Index(rest[len(quote):], quote)
	if body < 0 {
		s.literal(len(rest))
		return
	}
	s.literal(body + 2*len(quote))
}

func (s *scanner) word(rest string) {
	length := 1
	for length < len(rest) && (isWordStart(rest[length]) || isDigit(rest[length]) || rest[length] == '$') {
		length++
	}
	word := strings.ToLower(rest[:length])
	if length < len(rest) && rest[length] == '\'' {
		switch word {
		case "e", "b", "x", "n":
			s.literal(length + quotedLength(rest[length:], word == "e"))
			return
		}
	}
	s.functionBody(word)
	s.add(token{text: word})
	s.pos += length
}

// functionBody updates s.atomic for a word in the BEGIN ATOMIC ... END of a CREATE FUNCTION. It counts CASE too,
// because that also closes with END.
func (s *scanner) functionBody(word string) {
	switch {
	case len(s.current) == 0 || s.current[0].text != "create":
	case word == "atomic" && s.current[len(s.current)-1].text == "begin":
		s.atomic++
	case s.atomic > 0 && word == "case":
		s.atomic++
	case s.atomic > 0 && word == "end":
		s.atomic--
	}
}

func (s *scanner) symbol(c byte) {
	switch c {
	case '(':
		s.add(token{text: "("})
		s.depth++
		s.nested = 0
	case ')':
		s.depth = max(s.depth-1, 0)
		s.add(token{text: ")"})
	default:
		s.add(token{text: string(rune(c))})
	}
	s.pos++
}

func lineLength(rest string) int {
	if end := strings.IndexByte(rest, '\n'); end >= 0 {
		return end + 1
	}
	return len(rest)
}

// commentLength is the length of a comment, with those inside it.
func commentLength(rest string) int {
	open := 0
	for pos := 0; pos < len(rest); {
		switch {
		case strings.HasPrefix(rest[pos:], "/*"):
			open++
			pos += 2
		case strings.HasPrefix(rest[pos:], "*/"):
			open--
			pos += 2
		default:
			pos++
		}
		if open == 0 {
			return pos
		}
	}
	return len(rest)
}

// quotedLength is the length of a string that begins with a quote. It skips doubled quotes and, if backslash is true,
// escaped ones.
func quotedLength(rest string, backslash bool) int {
	quote := rest[0]
	for pos := 1; pos < len(rest); pos++ {
		switch {
		case backslash && rest[pos] == '\\':
			pos++
		case rest[pos] != quote:
		case pos+1 < len(rest) && rest[pos+1] == quote:
			pos++
		default:
			return pos + 1
		}
	}
	return len(rest)
}

func isWordStart(c byte) bool {
	return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// maskQuoted replaces each byte of comments, strings and quoted names by a space. It also returns the strings' spans.
func maskQuoted(sql string) (code string, literals [][]int) {
	text := []byte(sql)
	for pos := 0; pos < len(sql); {
		end := pos + 1
		switch {
		case strings.HasPrefix(sql[pos:], "--"):
			end = pos + lineLength(sql[pos:])
		case strings.HasPrefix(sql[pos:], "/*"):
			end = pos + commentLength(sql[pos:])
		case sql[pos] == '\'':
			end = pos + quotedLength(sql[pos:], isEscaped(sql, pos))
			literals = append(literals, []int{pos, end})
		case sql[pos] == '"':
			end = pos + quotedLength(sql[pos:], false)
		default:
			pos = end
			continue
		}
		for ; pos < end; pos++ {
			if text[pos] != '\n' {
				text[pos] = ' '
			}
		}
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
