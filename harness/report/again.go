package report

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// Again holds the parts of the command that reruns a scenario.
type Again struct {
	// Command starts lostreply in a shell, such as "./run.sh". Empty means "lostreply".
	Command string
	// Variant is the value of --variant; empty if the flag was not given.
	Variant string
	// Binaries is the folder with PostgreSQL's programs, if an environment variable named one.
	Binaries string
	// Repeat is how many times each scenario ran.
	Repeat int
	// GoTest is the name of the Go test that ran the scenario; empty if the lostreply command ran it.
	GoTest string
}

// CommandFor is the command that runs only this scenario again. If the scenario has a matrix, it runs only the same
// case.
func (a Again) CommandFor(r Result) string {
	if a.GoTest != "" {
		return "go test -run " + ShellWord(testPattern(a.GoTest))
	}
	var flags []string
	if a.Variant != "" {
		flags = append(flags, "--variant "+ShellWord(a.Variant))
	}
	if a.Repeat > 1 {
		flags = append(flags, fmt.Sprintf("--repeat %d", a.Repeat))
	}
	if strings.HasSuffix(r.Scenario, "]") {
		flags = append(flags, "--run "+ShellWord("^"+regexp.QuoteMeta(r.Scenario)+"$"))
	}
	words := []string{cmp.Or(a.Command, "lostreply")}
	if a.Binaries != "" {
		words = []string{"LOSTREPLY_POSTGRES_BIN=" + ShellWord(a.Binaries), words[0]}
	}
	if len(flags) > 0 {
		words = append(append(words, "run"), flags...)
	}
	return strings.Join(append(words, ShellWord(r.File)), " ")
}

// testPattern is the -run pattern that matches only this test. It has a part for each level of subtests.
func testPattern(name string) string {
	var levels []string
	for _, level := range strings.Split(name, "/") {
		levels = append(levels, "^"+regexp.QuoteMeta(level)+"$")
	}
	return strings.Join(levels, "/")
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9_./:@%+=,-]+$`)

// ShellWord quotes a text for a shell, unless it needs no quotes.
func ShellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
