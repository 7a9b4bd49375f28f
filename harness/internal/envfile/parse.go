package envfile

import (
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Entry is a variable of a file.
type Entry struct{ Name, Value string }

// Content is what a file defines.
type Content struct {
	// Entries has each variable as it is written, without expanding $NAME. They are sorted by name.
	Entries []Entry
	// Readings has the values that other parsers may find: with $NAME expanded, or in a line that ours rejects.
	Readings []Entry
	// Rest has the lines that define nothing, such as those of a key whose quotes are missing.
	Rest []string
}

// dollar stands for $ while the library parses, which would turn the password pa$word into pa. It is a noncharacter.
const dollar = "\uFDD0"

func parseLiterally(text string) (map[string]string, error) {
	return dotenv.UnmarshalWithLookup(strings.ReplaceAll(text, "$", dollar), nil)
}

// asEmpty gives each variable an empty value. For one that is not set, the library would log its name, which may be the
// end of a password.
func asEmpty(string) (string, bool) { return "", true }

// Parse reads a file in UTF-8, or in UTF-16 with a byte order mark. The library stops at a line that it rejects, but
// most programs skip that line and use the others. So it gets one statement at a time.
func Parse(data []byte) (content Content) {
	data, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), data) // what is invalid becomes U+FFFD
	if slices.Contains(data, 0) {                                          // an encrypted file, or an editor's swap file
		return Content{}
	}
	values := map[string]string{}
	for rest := string(data); rest != ""; {
		statement, defined := firstStatement(rest)
		rest = rest[len(statement):]
		expanded, _ := dotenv.UnmarshalWithLookup(statement, asEmpty) // ${NAME:?} fails, and has no other reading
		isUnderstood := strings.HasPrefix(strings.TrimSpace(statement), "#")
		for name, value := range defined {
			if earlier, isRepeated := values[name]; isRepeated { // some parsers keep the first
				content.Readings = append(content.Readings, Entry{name, earlier})
			}
			values[name] = strings.ReplaceAll(value, dollar, "$")
			if other := expanded[name]; other != values[name] {
				content.Readings = append(content.Readings, Entry{name, other})
			}
			isUnderstood = strings.Trim(value, "=") != "" // base64 may end with ==
		}
		if !isUnderstood {
			content.addUnparsed(strings.TrimSpace(statement))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		content.Entries = append(content.Entries, Entry{name, values[name]})
	}
	return content
}

func (c *Content) addUnparsed(line string) {
	before, value, _ := strings.Cut(line, "=")
	if words := strings.Fields(before); len(words) > 0 {
		c.Readings = append(c.Readings, Entry{words[len(words)-1], strings.Trim(value, " \t\"'`")})
		c.Rest = append(c.Rest, line)
	}
}

// maxLines is the number of lines that a quoted value can have. A chain of certificates has about 100.
const maxLines = 500

// firstStatement returns the fewest lines at the start of a text that the library accepts, and what they define. If there
// are none, it returns the first line.
func firstStatement(text string) (string, map[string]string) {
	first, end, count := "", 0, 0
	for line := range strings.Lines(text) {
		end, count = end+len(line), count+1
		hasQuote := strings.ContainsAny(line, `"'`)
		if count == 1 {
			first = line
		}
		if count == 1 || hasQuote {
			if defined, err := parseLiterally(text[:end]); err == nil {
				return text[:end], defined
			}
		}
		if count == 1 && !hasQuote || count == maxLines {
			break
		}
	}
	return first, nil
}
