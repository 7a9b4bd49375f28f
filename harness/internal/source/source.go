// Package source finds the line of application code that sent a request. If the line is ambiguous, it reports none.
//
// A script that is preloaded into the program logs a note with the call site of each request. Instrumentation changes
// the program, so such a run never affects a verdict.
//
//   - source.go lists the languages, and the directory preload has a script for each
//   - notes.go matches the notes to the run's operations, and files.go reads the source code
//   - match.go transfers the lines to an uninstrumented run
package source

import (
	"embed"
	"path"
	"regexp"
	"slices"
	"strings"
)

//go:embed preload/*.*
var preloads embed.FS

// language describes how to make a runtime, such as Node.js, load the instrumentation script at startup.
type language struct {
	programs *regexp.Regexp // the names of its executables
	// The variable begins with the value, in which $DIR is the directory of the preloads. The user's value follows the
	// separator.
	variable, value, separator string
}

var languages = []language{
	{regexp.MustCompile(`^node(js)?$`), "NODE_OPTIONS", "--require $DIR/node.cjs", " "},
	{regexp.MustCompile(`^(python[\d.]*|uwsgi)$`), "PYTHONPATH", "$DIR", ":"},
	{regexp.MustCompile(`^ruby[\d.]*$`), "RUBYOPT", "-r$DIR/ruby.rb", " "},
}

// Supports reports whether the executable is a runtime that can be instrumented: Node.js, Python or Ruby.
func Supports(executable string) bool {
	return slices.ContainsFunc(languages, func(l language) bool {
		return l.programs.MatchString(path.Base(executable))
	})
}

// withPreloads returns environment plus the variables, such as NODE_OPTIONS, that make each runtime load its
// instrumentation script from folder.
func withPreloads(environment []string, folder string) []string {
	environment = slices.Clone(environment)
	for _, l := range languages {
		prefix := l.variable + "="
		entry := prefix + strings.ReplaceAll(l.value, "$DIR", folder)
		at := slices.IndexFunc(environment, func(each string) bool { return strings.HasPrefix(each, prefix) })
		if at >= 0 {
			if own := environment[at][len(prefix):]; own != "" {
				entry += l.separator + own
			}
			environment = slices.Delete(environment, at, at+1)
		}
		environment = append(environment, entry)
	}
	return environment
}
