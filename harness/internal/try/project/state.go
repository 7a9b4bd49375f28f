package project

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/internal/input"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file saves the user's answers and accepted bugs in the state file.

// ParseRoles parses --role arguments, such as accounts.credits=result.
func ParseRoles(arguments []string) (compare.Roles, error) {
	roles := compare.Roles{}
	for _, each := range arguments {
		at := strings.LastIndex(each, "=")
		if at < 1 || !slices.Contains(scenario.RoleNames(), each[at+1:]) {
			return nil, NeedsInputf("--role %s: expected NAME=ROLE, such as accounts.credits=result. The roles are %s",
				each, strings.Join(scenario.RoleNames(), ", "))
		}
		roles[each[:at]] = compare.Role(each[at+1:])
	}
	return roles, nil
}

// SaveRoles adds or replaces entries under `roles` in the state file. It saves nothing and returns a NeedsInput error
// if system.yaml gives one of the names another role.
func (s *System) SaveRoles(roles compare.Roles) error {
	var state scenario.TryState
	for _, name := range sortedKeys(roles) {
		yaml.Set(&state.Roles, name, text(string(roles[name])))
	}
	return s.saveExceptions(state, scenario.TryState{Roles: overridden(s.Loaded().Roles, state.Roles, s.Dir)})
}

// SaveAccepted is like SaveRoles, for `accept`.
func (s *System) SaveAccepted(all map[string]scenario.Acceptance) error {
	var state scenario.TryState
	for _, name := range sortedKeys(all) {
		yaml.Set(&state.Accept, name, all[name])
	}
	return s.saveExceptions(state, scenario.TryState{Accept: overridden(s.Loaded().Accept, state.Accept, s.Dir)})
}

// overridden returns the entries of wanted that would have no effect in the state file, because of system.yaml.
func overridden[T any](current, wanted yaml.Map[T], dir *Dir) (entries yaml.Map[T]) {
	for _, each := range current.Entries {
		value, has := yaml.Get(wanted, each.Name)
		if has && each.At.File != dir.StateFile() && !isSame(value, each.Value) {
			yaml.Set(&entries, each.Name, value)
		}
	}
	return entries
}

func (s *System) saveExceptions(state, overridden scenario.TryState) error {
	if len(overridden.Roles.Entries)+len(overridden.Accept.Entries) > 0 {
		return NeedsInputf("nothing was saved, as %s takes precedence. Change this there:\n%s",
			s.Dir.file, strings.TrimSpace(yaml.Print(yaml.Encode(overridden))))
	}
	return s.Dir.addToState(yaml.Print(yaml.Encode(state)))
}

const stateHeader = "# lostreply keeps your answers and accepted bugs here, and what saved tests need. Commit this file.\n" +
	"# You may delete an entry, or move it to system.yaml, which takes precedence. Scenarios don't read it.\n"

// addToState merges a YAML mapping into the state file. It works on the syntax tree, so comments and placeholders stay.
func (f *Dir) addToState(addition string) error {
	var document, added plainyaml.Node
	old, err := input.ReadFile(f.StateFile())
	if errors.Is(err, fs.ErrNotExist) {
		old, err = []byte(stateHeader), nil
	}
	err = cmp.Or(err, plainyaml.Unmarshal(old, &document), plainyaml.Unmarshal([]byte(addition), &added))
	if err != nil {
		return fmt.Errorf("%s: %w", f.StateFile(), err)
	}
	if len(added.Content[0].Content) == 0 {
		return nil
	}
	for i := 1; i < len(added.Content[0].Content); i += 2 { // one line for each entry, so that branches merge well
		added.Content[0].Content[i].Style = 0
	}
	if len(document.Content) == 0 { // at most comments
		return replaceFile(f.StateFile(), strings.TrimSpace(string(old))+"\n"+yaml.Print(&added))
	}
	merge(document.Content[0], added.Content[0])
	return replaceFile(f.StateFile(), yaml.Print(&document))
}

// merge adds the keys and items of from that to lacks, at any depth. A scalar is replaced.
func merge(to, from *plainyaml.Node) {
	switch {
	case to.Kind != from.Kind || to.Kind == plainyaml.ScalarNode:
		from.LineComment = to.LineComment
		*to = *from
	case to.Kind == plainyaml.SequenceNode:
		for _, item := range from.Content {
			if !slices.ContainsFunc(to.Content, func(own *plainyaml.Node) bool { return own.Value == item.Value }) {
				to.Content = append(to.Content, item)
			}
		}
	default:
		values := map[string]*plainyaml.Node{}
		for pair := range slices.Chunk(to.Content, 2) {
			values[pair[0].Value] = pair[1]
		}
		for pair := range slices.Chunk(from.Content, 2) {
			if own := values[pair[0].Value]; own != nil {
				merge(own, pair[1])
			} else {
				to.Content = append(to.Content, pair...)
			}
		}
	}
}

// replaceFile writes a file in one step, so that neither a crash nor a concurrent reader sees a part of it.
func replaceFile(path, content string) error {
	path = scenario.ResolveLink(path)
	temporary := fmt.Sprint(path, ".", os.Getpid())
	if err := os.WriteFile(temporary, []byte(content), 0o644); err != nil {
		return errors.Join(err, os.Remove(temporary))
	}
	return os.Rename(temporary, path)
}
