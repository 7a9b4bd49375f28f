package scenario

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario/yaml"
)

// StateFile is the file next to system.yaml in which `try` keeps what it must remember, as it never changes
// system.yaml. Scenarios don't read it.
const StateFile = "try-state.yaml"

// TryState is the content of a StateFile. Each field is as in a System, and an entry in system.yaml takes precedence.
type TryState struct {
	Roles  yaml.Map[yaml.Text]  `key:"roles"`
	Accept yaml.Map[Acceptance] `key:"accept" keys:"names"`

	// The other fields hold what saved tests need, and system.yaml lacks.
	Jobs     yaml.Map[Job]     `key:"jobs" keys:"names"`
	Services yaml.Map[Service] `key:"services" keys:"names"`
	Webhooks Strings           `key:"webhooks"`
	Ignore   Places            `key:"ignore"`
	Answers  yaml.Map[string]  `key:"answers"`
}

// ReadState reads the StateFile in a directory, and expands its placeholders from variables. A missing file is like an
// empty one. If the file is invalid, the error is yaml.Problems.
func ReadState(folder string, variables *Variables) (state TryState, _ error) {
	file := filepath.Join(folder, StateFile)
	source, err := input.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || err == nil && !contentLine.Match(source) {
		return TryState{}, nil
	} else if err != nil {
		return TryState{}, err
	}
	document, found := yaml.Parse(file, source)
	problems := problemList{list: found}
	if document != nil {
		problems.add(yaml.Decode(variables.fill(document, &problems), &state))
	}
	validateExceptions(&problems, state.Roles, state.Accept)
	return state, problems.err()
}

func validateExceptions(problems *problemList, roles yaml.Map[yaml.Text], accepted yaml.Map[Acceptance]) {
	for _, entry := range accepted.Entries {
		if strings.TrimSpace(entry.Value.Reason) == "" {
			problems.addf(entry.At, "say why you accept %s", entry.Name)
		}
	}
	for _, entry := range roles.Entries {
		problems.mustBeOneOf("role", entry.Value, RoleNames())
	}
}

// isStateFile reports whether a YAML file is the StateFile of a system, and so is not a scenario.
func isStateFile(path string) bool {
	_, err := os.Stat(filepath.Join(filepath.Dir(path), SystemFile))
	return filepath.Base(path) == StateFile && err == nil
}
