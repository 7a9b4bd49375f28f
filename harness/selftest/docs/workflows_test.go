//go:build long

package docs

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
)

// TestWorkflows lints our workflow and those in the docs. It also checks that actionlint catches mistakes.
func TestWorkflows(t *testing.T) {
	own := read(t, ".github/workflows/ci.yml")
	workflows := map[string]string{"ci.yml": own, "recipes.yml": read(t, ".github/workflows/recipes.yml")}
	for _, page := range pages(t) {
		for _, each := range blocks(read(t, page)) {
			if each.info == "yaml workflow" {
				workflows[fmt.Sprintf("%s:%d", page, each.line)] = each.text
			}
		}
	}
	for name, workflow := range workflows {
		if said, sound := actionlint(t, workflow); !sound {
			t.Errorf("%s:\n%s", name, said)
		}
	}
	for _, change := range [][2]string{
		{"runs-on: ubuntu-latest", "run-on: ubuntu-latest"}, {"${{ runner.os }}", "${{ runer.os }}"},
		{"go-version-file: go.mod", "go-version-fiel: go.mod"},
	} {
		wrong := strings.Replace(own, change[0], change[1], 1)
		if wrong == own {
			t.Fatalf("ci.yml has no %s", change[0])
		}
		if said, sound := actionlint(t, wrong); sound {
			t.Errorf("ci.yml with %s is taken for sound: %s", change[1], said)
		}
	}
}

// actionlint lints a GitHub workflow. It is not a tool in go.mod, because it needs an older YAML parser than compose-go.
func actionlint(t *testing.T, workflow string) (said string, sound bool) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "run", "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12",
		"-no-color", "-shellcheck=", "-pyflakes=", "-")
	cmd.Dir, cmd.Stdin = moduleRoot(t), strings.NewReader(workflow)
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}
