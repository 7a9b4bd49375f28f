package upgrade

import "go.yaml.in/yaml/v3"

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

// renaming returns an edit that renames a key, or nil if the mapping does not have it.
func renaming(mapping *yaml.Node, old, name string) *edit {
	found := editOf(mapping, old)
	if found != nil {
		found.name = name
	}
	return found
}
