// Package bugreport writes a failing scenario as one Markdown page, for the maintainers of a library. The page contains
// the program and the scenario, so that they can run it.
package bugreport

import (
	"fmt"
	"path/filepath"
	"strings"

	"lostreply/harness/report"
)

// Page is the content of a report.
type Page struct {
	Title    string
	Failures int      // how many runs failed
	Runs     int      // how many runs there were
	Story    []string // what happened, and which checks failed
	Picture  string   // in Mermaid
	Versions []string // of libraries and servers
	Files    []File   // the program and the scenario
	Scenario string   // the name of the scenario's file among Files
	Binaries []string // programs that the reader must build from Files first
}

// File is a file in a page.
type File struct {
	Name string // its path, with slashes
	Text string
}

// Markdown is the text of the page.
func (p Page) Markdown() string {
	var text strings.Builder
	write := func(format string, arguments ...any) { fmt.Fprintf(&text, format+"\n", arguments...) }
	write("# %s\n", p.Title)
	write("This test fails in %d of %d runs. It loses a reply, or kills a program, at one exact point:\n",
		p.Failures, p.Runs)
	write("```text\n%s\n```\n", strings.Join(p.Story, "\n"))
	write("```mermaid\n%s\n```\n", strings.TrimSpace(p.Picture))
	write("With %s.\n", strings.Join(p.Versions, ", "))
	write("To run it again, save the files below in an empty folder, and install the libraries that they need.")
	if len(p.Binaries) > 0 {
		write("Build `%s` there: its program is not included.", strings.Join(p.Binaries, "` and `"))
	}
	write("Then run `lostreply %s`.", p.Scenario)
	for _, file := range p.Files {
		write("\n### `%s`\n\n%s", file.Name, report.Fenced(strings.TrimPrefix(filepath.Ext(file.Name), "."), file.Text))
	}
	return text.String()
}
