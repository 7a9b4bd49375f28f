package scenario

import (
	"regexp"
	"strings"

	"lostreply/harness/yaml"
)

// sqlTexts matches the parts of a query in which a semicolon does not end a statement: strings, quoted names and
// comments.
var sqlTexts = regexp.MustCompile(
	`(?is)\be'(\\.|[^'\\])*'|'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|\$\w*\$.*?\$\w*\$`)

// validateFact reports a fact that can't be read, or that does not have exactly one query.
func (s *System) validateFact(problems *problemList, entry yaml.Entry[Fact]) {
	fact := entry.Value
	if len(fact.Redis) > 0 {
		if fact.Database.Value != "" {
			problems.addf(fact.At, "fact %s is read from Redis: leave database out", entry.Name)
		}
		if s.Redis == nil {
			problems.addf(fact.At, "fact %s is read from Redis, but the system has none: add redis: {} to it", entry.Name)
		}
		return
	}
	s.validateDatabaseName(problems, fact.At, fact.Database)
	if fact.SQL == "" {
		return // the decoder has reported it
	}
	code := sqlTexts.ReplaceAllStringFunc(fact.SQL, func(part string) string {
		if strings.HasPrefix(part, "--") || strings.HasPrefix(part, "/*") {
			return " "
		}
		return "text"
	})
	statements := 0
	for _, statement := range strings.Split(code, ";") {
		if strings.TrimSpace(statement) != "" {
			statements++
		}
	}
	switch {
	case statements == 0:
		problems.addf(fact.At, "fact %s has no query: add one, such as select …", entry.Name)
	case statements > 1:
		problems.addf(fact.At, "fact %s has %d statements: write one fact for each", entry.Name, statements)
	}
}
