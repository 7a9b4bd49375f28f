package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// checks is the path of all steps that compare something.
const checks = "steps|expect.*.check|await"

// rename returns a change that replaces the word old by name. The function candidates finds the keys or values that may
// have the word.
func rename(old, name string, candidates func(root *yaml.Node) []*yaml.Node) change {
	return byEdits(fmt.Sprintf("`%s` is now `%s`", old, name), func(root *yaml.Node) *edit {
		for _, node := range withMatrixValues(root, candidates(root)) {
			if node.Value == old {
				return &edit{key: node, name: name}
			}
		}
		return nil
	})
}

// keysAt finds the keys of the mappings at some paths.
func keysAt(paths ...string) func(*yaml.Node) []*yaml.Node {
	return func(root *yaml.Node) (keys []*yaml.Node) {
		for _, path := range paths {
			for _, mapping := range find(root, path) {
				for key := range pairs(mapping) {
					keys = append(keys, key)
				}
			}
		}
		return keys
	}
}

// withMatrixValues returns the nodes, and the matrix values of each node that is a placeholder such as ${matrix.phase}.
// It skips a placeholder that the scenario also uses elsewhere, because the old word may still be right there.
func withMatrixValues(root *yaml.Node, nodes []*yaml.Node) []*yaml.Node {
	given, steps := &yaml.Node{Content: nodes}, &yaml.Node{Content: find(root, "services|steps|expect")}
	for _, node := range given.Content {
		if countUses(steps, node.Value) == countUses(given, node.Value) {
			nodes = append(nodes, matrixValues(root, node)...)
		}
	}
	return nodes
}

func phases(root *yaml.Node) []*yaml.Node { return find(root, "steps.*.breakpoint.phase") }

// journalChecks finds the checks of journals. Checks of facts must not be changed: their columns and values are the
// user's own.
func journalChecks(root *yaml.Node) []*yaml.Node {
	return slices.DeleteFunc(find(root, checks), func(check *yaml.Node) bool { return valueOf(check, "journal") == nil })
}

// journalColumns finds the names of a journal's columns.
func journalColumns(root *yaml.Node) (names []*yaml.Node) {
	for _, check := range journalChecks(root) {
		names = slices.Concat(names, find(check, "field"), keysAt("row", "rows.*")(check))
	}
	return names
}

// journalValues finds the values that checks expect in a column of a journal.
func journalValues(column string) func(*yaml.Node) []*yaml.Node {
	return func(root *yaml.Node) (values []*yaml.Node) {
		for _, check := range journalChecks(root) {
			values = slices.Concat(values, find(check, "row."+column), find(check, "rows.*."+column))
			if field := valueOf(check, "field"); field != nil && field.Value == column {
				values = append(values, find(check, "column|set.*")...)
			}
		}
		return values
	}
}

// renameCount renames a count of a journal. It also renames the count in the titles of checks under `fails`, such as
// "stripe.pay effects". Such a title must begin with the name of a service. Any other title may be the user's own, and
// end in the same word by chance.
func renameCount(old, name string) change {
	renaming := rename(old, name, keysAt(checks+".count"))
	renameKeys := renaming.rewrite
	renaming.rewrite = func(source string, root, system *yaml.Node) (string, error) {
		failures := func(root *yaml.Node) *edit {
			for _, check := range slices.Concat(find(root, "fails.*.check"), find(root, "variants.*.fails.*.check")) {
				journal, count, _ := strings.Cut(check.Value, " ")
				service, _, _ := strings.Cut(journal, ".")
				if count == old && len(find(system, "services|channels."+service)) > 0 {
					return &edit{key: check, name: journal + " " + name}
				}
			}
			return nil
		}
		if failures(root) != nil { // a mutation or a system, so it has no steps
			return applyEdits(source, root, failures)
		}
		return renameKeys(source, root, system)
	}
	return renaming
}
