package project

import (
	"fmt"
	"maps"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// CheckInvariants returns a NeedsInput error, with file and line, if an invariant is invalid or could not be evaluated
// in the baseline run. Call it once the stores and services of all jobs are known.
func (s *System) CheckInvariants(baseline history.History) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	problems := s.current.ValidateQueries()
	isValid := len(problems) == 0
	for _, entry := range s.current.Invariants.Entries {
		if why := baseline.Invariant(entry.Name).Problem; why != "" && isValid {
			message := fmt.Sprintf("correct the invariant %q, which can't be evaluated: %s", entry.Name, why)
			problems = append(problems, yaml.Problem{At: entry.Value.At, Message: s.secrets.Redact(message)})
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return NeedsInput{Reason: problems}
}

// RequireSameInvariants returns a NeedsInput error if the invariants in system.yaml differ from those evaluated in a
// saved run.
func (s *System) RequireSameInvariants(saved history.History) error {
	system, now, then := s.Loaded(), map[string]string{}, map[string]string{}
	for _, entry := range system.Invariants.Entries {
		now[entry.Name] = system.DefinitionOf(entry.Value)
	}
	for _, each := range saved.Invariants {
		then[each.Name] = each.Definition
	}
	if maps.Equal(now, then) {
		return nil
	}
	return NeedsInputf("the invariants in %s have changed since the last session, and only new runs can check them: "+
		"run `try` again", system.File)
}
