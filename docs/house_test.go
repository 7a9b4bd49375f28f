package docs

// Project rules that no linter checks. The others are in .golangci.yml.

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// home matches a path in a home directory.
var home = regexp.MustCompile(`(?m)(^|[\s"'=(:\x60])/(root|home/[a-z]\w*|Users/\w+)/.*`)

func TestNoMachineSpecificPaths(t *testing.T) {
	module := os.DirFS("..")
	notOurs := []string{".git", ".cache", "bin", "out", "node_modules"}
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case !entry.Type().IsRegular() || name == ".git": // .git is a file in a worktree
			return nil
		}
		content, err := fs.ReadFile(module, name)
		if found := home.Find(content); found != nil && !bytes.Contains(content, []byte{0}) {
			t.Errorf("%s names a path that other machines do not have: %s", name, bytes.TrimSpace(found))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// method matches the declaration of a method in formatted code, and captures its type.
var method = regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?(\w+)`)

// A type with more methods than this does several jobs.
func TestNoTypeHasMoreThan40Methods(t *testing.T) {
	module, methods := os.DirFS(".."), map[string]int{}
	for _, top := range []string{"cmd", "fakes", "harness"} {
		err := fs.WalkDir(module, top, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
				return err
			}
			content, err := fs.ReadFile(module, name)
			for _, match := range method.FindAllSubmatch(content, -1) {
				methods[path.Dir(name)+"."+string(match[1])]++
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for name, count := range methods {
		if count > 40 {
			t.Errorf("%s has %d methods: move one of its jobs to a type of its own", name, count)
		}
	}
}
