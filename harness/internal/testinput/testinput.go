// Package testinput tells Go's test cache about the files that a test's child processes read: the cache tracks only
// files that the test process opens. It also says how many rounds a test should run, and whether it can
// run at all.
package testinput

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Track opens every file below a directory, except in hidden directories and installed packages, so that a change
// reruns the test. The cache tracks only files in the test's own module, and only after testing.M.Run has begun.
func Track(folder string) error {
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && path != folder: // a worker's file that is already gone
			return nil
		case errors.Is(err, fs.ErrPermission) && path != folder: // the test's programs can't read it either
			return fs.SkipDir
		case err != nil:
			return err
		case entry.IsDir():
			if path != folder && isSkipped(entry.Name()) {
				return fs.SkipDir
			}
			return nil
		case !entry.Type().IsRegular(): // opening a pipe would block
			_, _ = os.Stat(path) // the cache only needs to see the access
			return nil
		}
		if file, err := os.Open(path); err == nil {
			return file.Close()
		}
		return nil // the cache records a failed open too
	})
	if err != nil {
		return fmt.Errorf("inspect the files of %s: %w", folder, err)
	}
	return nil
}

// TrackBuild is like Track, for the files from which `go build` makes the given packages: their sources and embedded
// files, those of their imports in this module, and go.mod.
func TrackBuild(packages ...string) error {
	const format = `{{if and .Module .Module.Main}}{{println .Module.GoMod}}` +
		`{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}` +
		`{{range .SFiles}}{{$.Dir}}/{{println .}}{{end}}` +
		`{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	list := exec.Command("go", append([]string{"list", "-deps", "-f", format}, packages...)...)
	list.Stderr = os.Stderr
	files, err := list.Output()
	if err != nil {
		return fmt.Errorf("list the files of %s: %w", strings.Join(packages, ", "), err)
	}
	for line := range strings.Lines(string(files)) {
		file := strings.TrimSuffix(line, "\n")
		if file == "" {
			continue
		}
		// The cache only needs to see the access, and then compares sizes and times.
		_, _ = os.Stat(file)
		if filepath.Base(file) != "go.mod" {
			// A directory's time shows a new file. Opening the directory would also track its README.
			_, _ = os.Stat(filepath.Dir(file))
		}
	}
	return nil
}

func isSkipped(folder string) bool {
	return strings.HasPrefix(folder, ".") || folder == "node_modules"
}

// Rounds returns long if Long is true, and usual otherwise.
func Rounds(usual, long int) int {
	if Long {
		return long
	}
	return usual
}

// Test is the subset of testing.TB that Skip and Need use, so that test scripts can call them too.
type Test interface {
	Skip(...any)
	Fatal(...any)
}

// Skip skips a test because the machine lacks something. With LOSTREPLY_NO_SKIPS set, as in .ci/run, the test fails.
func Skip(t Test, why string) {
	if os.Getenv("LOSTREPLY_NO_SKIPS") != "" {
		t.Fatal(why)
	}
	t.Skip(why)
}

// Need calls Skip unless all named dependencies are installed. Each is a command, or the Debian name of a module for
// the system Python, such as python3-psycopg, or a package in NODE_PATH, such as node-pg. A [Machine] hides undeclared
// commands and Python modules.
func Need(t Test, names ...string) {
	for _, name := range names {
		_, err := find(name)
		if module, isPython := strings.CutPrefix(name, "python3-"); isPython {
			err = exec.Command("/usr/bin/python3", "-c", "import "+module).Run()
		}
		if module, isNode := strings.CutPrefix(name, "node-"); isNode {
			err = exec.Command("node", "-e", "require.resolve('"+module+"')").Run()
		}
		if err != nil {
			Skip(t, name+" is not installed")
		}
	}
}

func find(program string) (string, error) {
	if path, err := exec.LookPath(program); err == nil {
		return path, nil
	}
	return exec.LookPath("/usr/sbin/" + program) // an ordinary user's PATH lacks that directory
}
