package docs

// The rules of this project that no linter has. The others are in .golangci.yml.

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers are the packages of the module, from the top down. A package imports only from lines below
// its own. Folders below a package belong to it.
var layers = []string{
	"dispatcher examples", // under test: they import none of the others, and no other imports them
	"cmd/lostreply",
	"harness/try",
	"harness",
	"harness/step",
	"harness/fixture",
	"harness/build harness/database harness/redis harness/mutation harness/proxy/postgres fakes",
	"harness/proxy",
	"harness/process harness/cache harness/network",
	"harness/clock harness/report",
	"harness/scenario harness/check",
	"harness/picture",
	"harness/story",
	"harness/fault harness/yaml harness/upgrade harness/testinput",
}

// placeOf finds the package of the layers that a folder belongs to, and its line.
func placeOf(folder string) (layer int, owner string) {
	for i, line := range layers {
		for _, name := range strings.Fields(line) {
			if strings.HasPrefix(folder+"/", name+"/") && len(name) > len(owner) {
				layer, owner = i, name
			}
		}
	}
	return layer, owner
}

func TestImportsGoOneWay(t *testing.T) {
	packages, err := exec.Command("go", "list", "-f", "{{.ImportPath}} {{join .Imports \" \"}}",
		"lostreply/...").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(packages)) {
		folders := strings.Fields(strings.ReplaceAll(line, "lostreply/", "./"))
		for _, imported := range folders[1:] {
			from, to := strings.TrimPrefix(folders[0], "./"), strings.TrimPrefix(imported, "./")
			upper, importer := placeOf(from)
			lower, owner := placeOf(to)
			switch {
			case to == imported, importer == owner && owner != "": // another module's, or its own
			case importer == "" || owner == "":
				t.Errorf("%s imports %s, and one is in no layer: add it to the layers here", from, to)
			case upper != lower && (upper == 0 || lower == 0):
				t.Errorf("%s imports %s: a system under test is known by its system.yaml alone", from, to)
			case upper > 0 && upper >= lower:
				t.Errorf("%s imports %s: imports go one way, down the layers here", from, to)
			}
		}
	}
}

// home is a path into somebody's home folder.
var home = regexp.MustCompile(`(?m)(^|[\s"'=(:\x60])/(root|home/[a-z]\w*|Users/\w+)/.*`)

func TestNoPathsOfOneMachine(t *testing.T) {
	module := os.DirFS("..")
	notOurs := []string{".git", ".cache", "bin", "out", "node_modules"}
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case !entry.Type().IsRegular() || name == ".git": // a file in a work tree
			return nil
		}
		content, err := fs.ReadFile(module, name)
		if path := home.Find(content); path != nil && !bytes.Contains(content, []byte{0}) {
			t.Errorf("%s names a path that other machines do not have: %s", name, bytes.TrimSpace(path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
