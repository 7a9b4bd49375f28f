package upgrade

import (
	"cmp"

	"go.yaml.in/yaml/v3"
)

// nextRenaming returns an edit for the first key that has another name now, or nil.
func nextRenaming(root *yaml.Node) *edit {
	if found := renaming(root, "channels", "services"); found != nil {
		return found
	}
	if steps := valueOf(root, "steps"); steps != nil {
		for _, step := range steps.Content {
			if found := renaming(step, "hold", "breakpoint"); found != nil {
				return found
			}
		}
	}
	return renaming(root, "defect", "mutation")
}

// nextReply returns an edit for the first place that calls a reply a response or an answer, or nil.
func nextReply(root *yaml.Node) *edit {
	steps := valueOf(root, "steps")
	if steps == nil {
		return nil
	}
	phases := &yaml.Node{}
	for _, step := range steps.Content {
		found := cmp.Or(renaming(valueOf(step, "wait"), "answer", "reply"),
			renaming(valueOf(step, "send"), "answers", "replies"))
		if found != nil {
			return found
		}
		if phase := valueOf(valueOf(step, "breakpoint"), "phase"); phase != nil {
			phases.Content = append(phases.Content, phase)
		}
	}
	for _, phase := range phases.Content {
		values := []*yaml.Node{phase}
		if uses(steps, phase.Value) == uses(phases, phase.Value) { // else another step needs the matrix's value as it is
			values = append(values, parameter(root, phase)...)
		}
		for _, value := range values {
			if value.Kind == yaml.ScalarNode && value.Value == "response" {
				return &edit{key: value, name: "reply"}
			}
		}
	}
	return nil
}

// renaming returns an edit that renames a key, or nil if the mapping does not have it.
func renaming(mapping *yaml.Node, old, name string) *edit {
	found := editOf(mapping, old)
	if found != nil {
		found.name = name
	}
	return found
}
