package sqltext

import "strings"

// Part is a statement in a file for psql, or a command for psql itself, such as \connect.
type Part struct {
	// At is where Text begins in the file, in bytes.
	At int
	// Text is the statement without its semicolon, or psql's command with its backslash.
	Text string
	// Gist is the statement's words in lower case, without strings, quoted names and what is in parentheses. It is empty
	// for a command of psql.
	Gist string
	// Copies says that the statement is COPY … FROM stdin. Rows is the data that follows it, and begins at RowsAt.
	Copies bool
	Rows   string
	RowsAt int
}

// Script cuts a file for psql into its parts. pg_dump writes such files.
func Script(text string) []Part {
	var parts []Part
	s := &scanner{text: text}
	for s.at < len(text) {
		if text[s.at] == '\\' { // no statement has one outside of quotes
			command := text[s.at : s.at+lineLength(text[s.at:])]
			parts = append(parts, Part{At: s.at, Text: strings.TrimSpace(command)})
			s.at += len(command)
			continue
		}
		s.step()
		parts = s.take(parts)
	}
	s.end(len(text), len(text))
	return s.take(parts)
}

// take adds the statement that has just ended, if there is one.
func (s *scanner) take(parts []Part) []Part {
	if len(s.pieces) == 0 {
		return parts
	}
	statement := s.pieces[0]
	s.pieces = nil
	part := Part{At: statement.from, Text: s.text[statement.from:statement.to]}
	var words []string
	for _, each := range statement.tokens {
		if !each.quoted && each.depth == 0 {
			words = append(words, each.text)
		}
	}
	part.Gist = strings.Join(words, " ")
	part.Copies = strings.HasPrefix(part.Gist, "copy ") && strings.Contains(part.Gist+" ", " from stdin ")
	if part.Copies {
		part.RowsAt = s.at + lineLength(s.text[s.at:])
		part.Rows, s.at = rows(s.text, part.RowsAt)
		s.begin = s.at
	}
	return append(parts, part)
}

// rows returns the lines from begin up to the line \. or the end. The rest begins at next.
func rows(text string, begin int) (rows string, next int) {
	for at := begin; at < len(text); at = next {
		next = at + lineLength(text[at:])
		if strings.TrimRight(text[at:next], "\r\n") == `\.` {
			return text[begin:at], next
		}
	}
	return text[begin:], len(text)
}
