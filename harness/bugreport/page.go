// Package bugreport writes a failing scenario as one Markdown page, for the maintainers of a library. The page contains
// the program and the scenario, so lostreply can run it.
package bugreport

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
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
	Binaries []string // programs that the reader must build from Files first
}

// File is a file in a page.
type File struct {
	Name string // its path, with slashes
	Text string
}

// Markdown is the text of the page. name is the name of its own file.
func (p Page) Markdown(name string) string {
	var text strings.Builder
	write := func(format string, arguments ...any) { fmt.Fprintf(&text, format+"\n", arguments...) }
	write("# %s\n", p.Title)
	write("This test fails in %d of %d runs. It loses a reply, or kills a program, at one exact point:\n",
		p.Failures, p.Runs)
	write("```text\n%s\n```\n", strings.Join(p.Story, "\n"))
	write("```mermaid\n%s\n```\n", strings.TrimSpace(p.Picture))
	write("With %s.\n", strings.Join(p.Versions, ", "))
	if len(p.Binaries) > 0 {
		write("`lostreply lint %s` unpacks it. Build `%s` there: its program is not included.\n", name,
			strings.Join(p.Binaries, "` and `"))
	}
	write("`lostreply %s` runs it again. These are all the files it needs:", name)
	for _, file := range p.Files {
		fence, language := fenceFor(file.Text), strings.TrimPrefix(filepath.Ext(file.Name), ".")
		write("\n### `%s`\n\n%s%s\n%s%s", file.Name, fence, language, file.Text, fence)
	}
	return text.String()
}

// fenceFor makes a fence for a code block that is longer than any fence in the text.
func fenceFor(text string) string {
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return fence
}

// heading matches the heading of a file in a page, and fence the beginning and the end of its text.
var (
	heading = regexp.MustCompile("^### `([^`]+)`$")
	fence   = regexp.MustCompile("^(`{3,})")
)

// Files reads the files in a page.
func Files(page string) []File {
	var files []File
	openFence := "" // the fence of the current file; empty between files
	for line := range strings.Lines(page) {
		bare := strings.TrimRight(line, "\r\n")
		last := len(files) - 1
		if match := heading.FindStringSubmatch(bare); openFence == "" && match != nil {
			files = append(files, File{Name: match[1]})
		} else if openFence == "" {
			openFence = fence.FindString(bare)
		} else if bare == openFence {
			openFence = ""
		} else if last >= 0 {
			files[last].Text += line
		}
	}
	return files
}

// Unpack writes the files of a page into a new folder, which is beside the page and has its name without the extension.
// It returns the scenario's file. If the folder exists, Unpack writes nothing, and fails if a file in it has changed.
func Unpack(name string) (scenario string, err error) {
	page, err := os.ReadFile(name)
	if err != nil {
		return "", fmt.Errorf("read the page: %w", err)
	}
	files := Files(string(page))
	if len(files) == 0 {
		return "", fmt.Errorf("%s contains no scenario: use a page written by `lostreply report`", name)
	}
	folder, scenario := strings.TrimSuffix(name, filepath.Ext(name)), ""
	for _, file := range files {
		if !filepath.IsLocal(file.Name) || hiddenPath.MatchString(file.Name) {
			return "", fmt.Errorf("%s has a file %q, which is not allowed in a report", name, file.Name)
		}
		if scenario == "" && strings.Contains("\n"+file.Text, "\nscenario: ") {
			scenario = filepath.Join(folder, filepath.FromSlash(file.Name))
		}
	}
	if scenario == "" || hiddenPath.MatchString(filepath.Base(folder)) {
		return "", fmt.Errorf("%s contains no scenario: use a page written by `lostreply report`", name)
	}
	if _, err := os.Lstat(folder); err == nil {
		return scenario, checkUnchanged(folder, name, files)
	}
	for _, file := range files {
		path, mode := filepath.Join(folder, filepath.FromSlash(file.Name)), os.FileMode(0o644)
		if strings.HasPrefix(file.Text, "#!") {
			mode = 0o755
		}
		err := os.MkdirAll(filepath.Dir(path), 0o755)
		if err = errors.Join(err, os.WriteFile(path, []byte(file.Text), mode)); err != nil {
			return "", fmt.Errorf("unpack %s: %w", name, err)
		}
	}
	return scenario, install(folder, files)
}

// hiddenPath matches paths with a part that begins with a dot, such as .git/hooks or .npmrc. They could make tools run
// commands, so a page from a stranger must not write them.
var hiddenPath = regexp.MustCompile(`(^|/)\.`)

// checkUnchanged fails if a file in the folder differs from the page. Somebody may have changed it to try a fix.
func checkUnchanged(folder, name string, files []File) error {
	for _, file := range files {
		path := filepath.Join(folder, filepath.FromSlash(file.Name))
		if onDisk, err := os.ReadFile(path); err != nil || string(onDisk) != file.Text {
			return fmt.Errorf("%s differs from %s: run the folder %s, or delete it", path, name, folder)
		}
	}
	return nil
}

// install runs npm install for each package.json, unless its packages are there.
func install(folder string, files []File) error {
	for _, file := range files {
		if filepath.Base(file.Name) != "package.json" {
			continue
		}
		dir := filepath.Join(folder, filepath.Dir(filepath.FromSlash(file.Name)))
		if _, err := os.Stat(filepath.Join(dir, "node_modules")); err == nil {
			continue
		}
		npm := exec.Command("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--no-package-lock")
		npm.Dir = dir
		if output, err := npm.CombinedOutput(); err != nil {
			return fmt.Errorf("npm install in %s: %w\n%s", dir, err, output)
		}
	}
	return nil
}
