package report

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// Rerun holds the parts of the command that runs a scenario again.
type Rerun struct {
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
func (c Rerun) CommandFor(r Result) string {
	if c.GoTest != "" {
		return "go test -run " + ShellWord(testPattern(c.GoTest))
	}
	var flags []string
	if c.Variant != "" {
		flags = append(flags, "--variant "+ShellWord(c.Variant))
	}
	if c.Repeat > 1 {
		flags = append(flags, fmt.Sprintf("--repeat %d", c.Repeat))
	}
	if strings.HasSuffix(r.Scenario, "]") {
		flags = append(flags, "--run "+ShellWord("^"+regexp.QuoteMeta(r.Scenario)+"$"))
	}
	words := []string{cmp.Or(c.Command, "lostreply")}
	if c.Binaries != "" {
		words = []string{"LOSTREPLY_POSTGRES_BIN=" + ShellWord(c.Binaries), words[0]}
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
