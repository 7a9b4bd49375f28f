package docs

// Project rules that no linter checks. The others are in .golangci.yml.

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

// layers lists the module's packages, top down. A package may import only from lower layers. Subfolders count as part
// of their package.
var layers = []string{
	"dispatcher examples", // programs under test: no imports to or from other layers
	"cmd/lostreply",
	"harness/try",
	"harness",
	"harness/step",
	"harness/run",
	"harness/variant harness/store fakes",
	"harness/proxy",
	"harness/sandbox harness/cache",
	"harness/clock harness/report",
	"harness/check",
	"harness/scenario",
	"harness/history",
	"harness/fault harness/upgrade harness/testinput",
}

// placeOf returns the layer and package that a folder belongs to.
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
			case to == imported, importer == owner && owner != "": // another module, or the same package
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
		if path := home.Find(content); path != nil && !bytes.Contains(content, []byte{0}) {
			t.Errorf("%s names a path that other machines do not have: %s", name, bytes.TrimSpace(path))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// retiredTerms maps names that a concept once had to its name in TERMS.md.
var retiredTerms = map[string]string{
	"attack": "fault", "defect": "mutation", "doubt": "inconclusive", "exchange": "query or call",
	"silenced": "blackholed", "trouble": "inconclusive", "undecided": "inconclusive", "witness": "negative control",
}

func TestEachConceptHasOneName(t *testing.T) {
	files := pages(t)
	for _, folder := range []string{"cmd", "fakes", "harness"} {
		err := fs.WalkDir(os.DirFS(".."), folder, func(name string, _ fs.DirEntry, err error) error {
			if strings.HasSuffix(name, ".go") && !strings.Contains(name, "upgrade") { // lint --fix must know old names
				files = append(files, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range files {
		for i, line := range strings.Split(strings.ToLower(read(t, name)), "\n") {
			for old, term := range retiredTerms {
				if strings.Contains(line, old) {
					t.Errorf("%s:%d says %q: docs/TERMS.md calls that %q", name, i+1, old, term)
				}
			}
		}
	}
}
