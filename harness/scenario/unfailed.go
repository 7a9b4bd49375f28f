package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"lostreply/harness/yaml"
)

// UnfailedFile is a file in the folder of mutations. It is not a mutation: it lists the checks that no variant makes
// fail.
const UnfailedFile = "unfailed.yaml"

// Unfailed is the content of an UnfailedFile.
type Unfailed struct {
	At      yaml.Position `key:"-"`
	Excuses []Excuse      `key:"unfailed,required" min:"1" doc:"The checks."`
}

// Excuse says why no variant makes some checks fail.
type Excuse struct {
	At       yaml.Position `key:"-"`
	Scenario Names         `key:"scenario,required" doc:"The scenarios. * stands for any text."`
	Check    Names         `key:"check,required" doc:"The checks' titles. * stands for any text."`
	Why      yaml.Text     `key:"why,required" min:"1" doc:"Why no mutation makes them fail."`
}

// LoadUnfailed reads the UnfailedFile of a system. A missing file gives an empty list. If the file has mistakes,
// the error is yaml.Problems.
func LoadUnfailed(system *System) ([]Excuse, error) {
	file := filepath.Join(system.MutationsFolder(), UnfailedFile)
	content, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var list Unfailed
	problems := yaml.Load(file, content, &list)
	return list.Excuses, problems.Err()
}
