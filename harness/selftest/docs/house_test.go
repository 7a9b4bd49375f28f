package docs

// Project rules that no linter checks. The others are in .golangci.yml.

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"lostreply/harness/internal/testinput"
)

// home matches a path in a home directory.
var home = regexp.MustCompile(`(?m)(^|[\s"'=(:\x60])/(root|home/[a-z]\w*|Users/\w+)/.*`)

func TestNoMachineSpecificPaths(t *testing.T) {
	module := os.DirFS(moduleRoot(t))
	notOurs := append(ignoredPaths(t), ".git")
	err := fs.WalkDir(module, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, name):
			return fs.SkipDir
		case !entry.Type().IsRegular() || slices.Contains(notOurs, name):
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

// ignoredPaths returns the files and directories that a .gitignore excludes, relative to the module's root.
func ignoredPaths(t *testing.T) (paths []string) {
	t.Helper()
	testinput.Need(t, "git")
	// An empty repository stands in for ours, which an archive lacks, and which git refuses if another user owns it.
	repository := t.TempDir()
	git := func(arguments ...string) string {
		command := exec.Command("git", append([]string{"--git-dir", repository, "--work-tree", "."}, arguments...)...)
		command.Dir = moduleRoot(t)
		command.Stderr = t.Output()
		printed, err := command.Output()
		if err != nil {
			t.Fatalf("%s: %v", command, err)
		}
		return string(printed)
	}
	git("init", "--quiet")
	listed := git("ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--directory")
	for name := range strings.SplitSeq(listed, "\x00") {
		paths = append(paths, strings.TrimSuffix(name, "/"))
	}
	return paths
}

// Only a release reads this file, so an edit of its prose could break it unnoticed.
func TestTheReleaseConfigurationIsValidYAML(t *testing.T) {
	var configuration map[string]any
	if err := yaml.Unmarshal([]byte(read(t, ".goreleaser.yaml")), &configuration); err != nil {
		t.Errorf(".goreleaser.yaml: %v", err)
	}
}

// The planner and the stories decide by many small conditions, so each must be readable alone. No linter has these rules.
func TestThePlannerAndTheStoriesArePlain(t *testing.T) {
	positions := token.NewFileSet()
	for _, folder := range []string{"harness/internal/search/plan", "harness/internal/report/story"} {
		files, _ := filepath.Glob(filepath.Join(moduleRoot(t), folder, "*.go"))
		if len(files) == 0 {
			t.Fatalf("%s has no code", folder)
		}
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(positions, name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				if advice := adviceOn(node); advice != "" {
					t.Errorf("%s: %s", positions.Position(node.Pos()), advice)
				}
			}
		}
	}
}

// adviceOn says how to write a statement or an expression more plainly, or returns "".
func adviceOn(node ast.Node) string {
	const maxOperators = 2
	switch node := node.(type) {
	case *ast.AssignStmt:
		if len(node.Rhs) > 1 {
			return "assign each value in its own statement"
		}
	case *ast.IfStmt:
		if assignment, isAssignment := node.Init.(*ast.AssignStmt); isAssignment && assignment.Tok != token.DEFINE {
			return "move the assignment in front of the if"
		}
	case *ast.BinaryExpr:
		operators := logicalOperatorsIn(node)
		if slices.Contains(operators, token.LAND) && slices.Contains(operators, token.LOR) {
			return "this mixes && and ||: give one part a name, or its own if"
		}
		if len(operators) > maxOperators {
			return "this has more than three conditions: give some of them a name"
		}
	}
	return ""
}

func logicalOperatorsIn(expression ast.Expr) []token.Token {
	switch expression := ast.Unparen(expression).(type) {
	case *ast.UnaryExpr:
		return logicalOperatorsIn(expression.X)
	case *ast.BinaryExpr:
		if expression.Op == token.LAND || expression.Op == token.LOR {
			return slices.Concat(logicalOperatorsIn(expression.X), []token.Token{expression.Op}, logicalOperatorsIn(expression.Y))
		}
	}
	return nil
}
