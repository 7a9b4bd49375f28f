package project

import (
	"path/filepath"
	"regexp"
	"strings"

	"lostreply/harness/internal/input"
)

// mainDatabase is the name of the first database of a new system.yaml. Its server is assumed at first, and replaced if
// the programs turn out to use another.
const mainDatabase = "main"

// setupProgram is the name of the program that runs --setup.
const setupProgram = "setup"

var (
	// launcher matches interpreters, with any version, and other words that don't say what a command does.
	launcher = regexp.MustCompile(`^(npm|pnpm|yarn|npx|run|exec|node|bun|deno|tsx|ts-node|python|pypy|ruby|bundle|` +
		`php|perl|java|dotnet|go|sh|bash|uv|poetry|pipenv|env)[\d.]*$`)
	// option matches a flag, a variable assignment or a host:port address.
	option        = regexp.MustCompile(`^-|=|:\d+$`)
	subcommand    = regexp.MustCompile(`^[a-z][\w:-]*$`)
	notIdentifier = regexp.MustCompile(`[^A-Za-z0-9]+`)
)

// Identifier converts text to a YAML key: "send:mail" becomes "send_mail".
func Identifier(text string) string { return nameFrom(strings.ToLower(text), "_") }

// nameFrom replaces each run of characters other than letters and digits with separator.
func nameFrom(text, separator string) string {
	return strings.Trim(notIdentifier.ReplaceAllString(text, separator), separator)
}

// ProgramName names a command after its script and subcommand: manage-reconcile for "python manage.py reconcile".
func ProgramName(command string) string {
	words := strings.Fields(command)
	for i, word := range words {
		base := filepath.Base(word)
		name := Identifier(strings.TrimSuffix(base, filepath.Ext(base)))
		if name == "" || option.MatchString(word) || launcher.MatchString(base) {
			continue
		}
		if i+1 < len(words) && subcommand.MatchString(words[i+1]) {
			return name + "-" + Identifier(words[i+1])
		}
		return name
	}
	return "worker"
}

var procfileLine = regexp.MustCompile(`^([A-Za-z0-9_-]+):\s*(.+?)\s*$`)

// ReadProcfile parses a Procfile. It does not normalize the process names.
func ReadProcfile(file string) (programs []Program, _ error) {
	text, err := input.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if match := procfileLine.FindStringSubmatch(line); match != nil {
			programs = append(programs, Program{Name: match[1], Command: match[2]})
		}
	}
	return programs, err
}
