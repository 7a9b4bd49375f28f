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

// Unpack writes the files of a page into a folder beside it: bug.md is unpacked into bug. It returns the path of the
// scenario's file. If the folder already exists, Unpack writes nothing, and fails if a file there differs from the
// page.
func Unpack(name string) (scenario string, err error) {
	page, err := os.ReadFile(name)
	if err != nil {
		return "", fmt.Errorf("read the page: %w", err)
	}
	files := parseFiles(string(page))
	folder := strings.TrimSuffix(name, filepath.Ext(name))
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

// heading matches the heading of a file in a page, and fence the beginning and the end of its text.
var (
	heading = regexp.MustCompile("^### `([^`]+)`$")
	fence   = regexp.MustCompile("^(`{3,})")
)

// parseFiles reads the files in a page.
func parseFiles(page string) []File {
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
