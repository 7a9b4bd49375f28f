package docs

import (
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"go.yaml.in/yaml/v3"
)

// TestAction runs the shell steps of action.yml with a stand-in for lostreply. TestRecipes runs the whole
// action.
func TestAction(t *testing.T) {
	var action struct {
		Runs struct{ Steps []struct{ Name, Run string } }
	}
	if err := yaml.Unmarshal([]byte(read(t, "action.yml")), &action); err != nil {
		t.Fatal(err)
	}
	testscript.Run(
		t,
		testscript.Params{Files: []string{"testdata/action.txtar"}, Setup: func(env *testscript.Env) error {
			for _, step := range action.Runs.Steps {
				if step.Run != "" {
					write(t, filepath.Join(env.WorkDir, step.Name), step.Run)
				}
			}
			return nil
		}},
	)
}
