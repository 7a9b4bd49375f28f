package project

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// ownKeys are the blocks of a generated system.yaml that belong to the user.
var ownKeys = []string{"invariants", "facts", "roles", "accept"}

// keepsHeader begins the second line of a generated system.yaml.
const keepsHeader = "# It keeps what you write under "

// ownText is what the user has written in a generated system.yaml. It is copied verbatim to the end of the new file.
type ownText struct {
	file, text string
	lines      []int // the number that each line of text has in file
}

// ownTextIn returns the user's blocks and top-level comments. It also keeps the block of an unknown key, which may be
// misspelt, so that loading the new file reports it.
func ownTextIn(file string, source []byte) (ownText, error) {
	own := ownText{file: file}
	var document plainyaml.Node
	if err := plainyaml.Unmarshal(source, &document); err != nil || len(document.Content) == 0 {
		return own, err
	}
	known, keys := yaml.KeysOf[scenario.System](), map[int]string{}
	for top, i := document.Content[0].Content, 0; i < len(top); i += 2 {
		if top[i].Column != 1 {
			return own, fmt.Errorf("line %d: write the key %s at the start of a line", top[i].Line, top[i].Value)
		}
		keys[top[i].Line] = top[i].Value
	}
	isOwn := false
	for i, line := range strings.Split(strings.TrimSuffix(string(source), "\n"), "\n") {
		if key, begins := keys[i+1]; begins {
			isOwn = slices.Contains(ownKeys, key) || !slices.Contains(known, key)
		}
		isHeader := strings.HasPrefix(line, generatedHeader) || strings.HasPrefix(line, keepsHeader)
		if !isHeader && (isOwn || strings.HasPrefix(line, "#")) {
			own.text, own.lines = own.text+line+"\n", append(own.lines, i+1)
		}
	}
	return own, nil
}

// withoutOwn returns a system without the blocks of ownKeys.
func withoutOwn(s scenario.System) scenario.System {
	var none scenario.System
	s.Invariants, s.Facts, s.Roles, s.Accept = none.Invariants, none.Facts, none.Roles, none.Accept
	return s
}

// relocate moves the problems of a generated file to the lines that the user wrote, as an error restores the old file.
func (o ownText) relocate(err error, generated string) error {
	problems, found := errors.AsType[yaml.Problems](err)
	if !found || generated == "" {
		return err
	}
	first := strings.Count(generated, "\n") - len(o.lines) + 1
	problems = slices.Clone(problems)
	for i, each := range problems {
		at := each.At.Line - first
		if at >= 0 && at < len(o.lines) && strings.HasSuffix(each.At.File, scenario.SystemFile) {
			problems[i].At.File, problems[i].At.Line = o.file, o.lines[at]
		}
	}
	return problems
}

// CheckInvariants returns NeedsInput, with file and line, if an invariant is invalid or a baseline could not evaluate
// it. Call it when the stores and services of all jobs are known.
func (s *System) CheckInvariants(baseline history.History) error {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	problems := s.current.ValidateQueries()
	isValid := len(problems) == 0
	for _, entry := range s.current.Invariants.Entries {
		if why := baseline.Invariant(entry.Name).Problem; why != "" && isValid {
			message := fmt.Sprintf("correct the invariant %q, which can't be evaluated: %s", entry.Name, why)
			problems = append(problems, yaml.Problem{At: entry.Value.At, Message: s.secrets.Conceal(message)})
		}
	}
	if len(problems) == 0 {
		return nil
	}
	return NeedsInput{Reason: s.own.relocate(problems, s.text)}
}

// RequireSameInvariants returns NeedsInput unless a saved run has evaluated the invariants as they are now.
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
	return NeedsInputf("the invariants in %s have changed since the last try, and only new runs can check them: "+
		"run `try` again", system.File)
}
