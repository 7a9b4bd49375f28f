package scenario

import (
	"errors"
	"io/fs"
	"path/filepath"

	"lostreply/harness/input"
	"lostreply/harness/scenario/yaml"
)

// Mutation is an edit of a system's source code that brings a bug back, and the checks that must fail because of it.
// Each mutation is a file in the system's folder of mutations. lostreply builds the program with the edit, so the
// program itself needs no switch for it.
type Mutation struct {
	At     yaml.Position `key:"-"`
	Name   yaml.Text     `key:"mutation,required" doc:"Its name. It must match the file name."`
	System yaml.Text     `key:"system,required" doc:"The system's name."`
	Title  string        `key:"title,required" doc:"One line: what is wrong."`
	Edit   *Edit         `key:"edit" one:"change" doc:"The change to the source."`
	Edits  []Edit        `key:"edits" one:"change" min:"1" doc:"Several changes, in this order."`
	Fails  []Failure     `key:"fails,required" min:"1" doc:"Checks that must fail with it."`
	Also   []yaml.Text   `key:"also" doc:"More scenarios for the command variants. * stands for any text."`
}

// Edit replaces one place in the source code. The old text must be there exactly once.
type Edit struct {
	At       yaml.Position `key:"-"`
	Package  yaml.Text     `key:"package,required" doc:"The package, from the module's root: ./dispatcher."`
	Function yaml.Text     `key:"function,required" doc:"The function, such as (*Store).finish, or a const, var or type."`
	Code     Replacement   `key:"code,required" doc:"The change to its code. White space doesn't matter."`
}

// Replacement is what an edit looks for and what it puts there.
type Replacement struct {
	At  yaml.Position `key:"-"`
	Old yaml.Text     `key:"old,required" min:"1" doc:"The text to replace. It must occur exactly once."`
	New yaml.Text     `key:"new,required" doc:"The replacement."`
}

// Failure names a check that must fail. This proves that the scenarios notice the mutation.
type Failure struct {
	At       yaml.Position `key:"-"`
	Scenario yaml.Text     `key:"scenario,required" doc:"The scenario."`
	Check    yaml.Text     `key:"check,required" doc:"The check's title, as it is printed."`
}

// Changes returns the edits in the order in which they are made.
func (m *Mutation) Changes() []Edit {
	if m.Edit != nil {
		return append([]Edit{*m.Edit}, m.Edits...)
	}
	return m.Edits
}

// UnfailedFile is a file in the folder of mutations. It is not a mutation: it lists the checks that no variant makes
// fail.
const UnfailedFile = "unfailed.yaml"

// Unfailed is the content of an UnfailedFile.
type Unfailed struct {
	At      yaml.Position `key:"-"`
	Excuses []Excuse      `key:"unfailed,required" min:"1" doc:"Checks that no variant makes fail."`
}

// Excuse says why no variant makes some checks fail.
type Excuse struct {
	At       yaml.Position `key:"-"`
	Scenario Names         `key:"scenario,required" doc:"The scenarios. * stands for any text."`
	Check    Names         `key:"check,required" doc:"The checks' titles. * stands for any text."`
	Why      yaml.Text     `key:"why,required" min:"1" doc:"Why no variant makes them fail."`
}

// LoadUnfailed reads the UnfailedFile of a system. A missing file gives an empty list. If the file has mistakes,
// the error is yaml.Problems.
func LoadUnfailed(system *System) ([]Excuse, error) {
	file := filepath.Join(system.MutationsFolder(), UnfailedFile)
	content, err := input.ReadFile(file)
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
