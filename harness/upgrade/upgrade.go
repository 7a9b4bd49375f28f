// Package upgrade rewrites scenarios and system files that are in an old form. Each change of the language has a
// line in `all`. Delete it when nobody has such files any more.
package upgrade

import (
	"fmt"
	"iter"

	"go.yaml.in/yaml/v3"
)

// rewriting is one change of the language.
type rewriting struct {
	now string // what has changed, for messages
	// old returns the first node in the old form, or nil.
	old func(root *yaml.Node) *yaml.Node
	// rewrite returns the new text of a file. Root is the file's root, and system that of its system file.
	rewrite func(source string, root, system *yaml.Node) (string, error)
}

var all = []rewriting{
	{"channels have calls now", channelWithoutCalls, giveCalls},
	{"`recover` is gone: `try` needs none", recoverOf, removeRecover},
	{
		"`static`, `idle`, `polls` and the `command` of an event are gone, because other keys do the same",
		editor(nextEdit).old, editor(nextEdit).rewrite,
	},
	rename("channels", "services", keysAt("")),
	rename("defect", "mutation", keysAt("")),
	rename("text", "code", keysAt("edit", "edits.*")),
	rename("hold", "breakpoint", keysAt("steps.*")),
	rename("answer", "reply", keysAt("steps.*.wait")),
	rename("answers", "replies", keysAt("steps.*.send")),
	rename("rest", "finish", keysAt("steps.*.schedule")),
	rename("response", "reply", phases),
	renameCount("sends", "effects"),
	renameCount("queries", "reads"),
	rename("message", "id", journalColumns),
	rename("answer", "reply", journalColumns),
	rename("query", "read", journalValues("kind")),
	rename("answered", "replied", journalValues("outcome")),
	rename("black-holed", "blackholed", journalValues("outcome")),
}

// Needed returns the first node of a file that is in an old form, and what has changed. If the file is up to date,
// the node is nil.
func Needed(root *yaml.Node) (at *yaml.Node, now string) {
	for _, each := range all {
		if at := each.old(root); at != nil {
			return at, each.now
		}
	}
	return nil, ""
}

// Rewrite returns the text of a scenario or system file in the new form. System is the root of its system file, in
// the old or new form. Lines that need no change stay as they are.
func Rewrite(source []byte, system *yaml.Node) ([]byte, error) {
	for _, each := range all {
		root, err := rootOf(source)
		if err != nil {
			return nil, err
		}
		text, err := each.rewrite(string(source), root, system)
		if err != nil {
			return nil, err
		}
		source = []byte(text)
	}
	return source, nil
}

// rootOf parses a file and returns its outermost node.
func rootOf(source []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(source, &document); err != nil {
		return nil, fmt.Errorf("not YAML: %w", err)
	}
	if len(document.Content) == 0 {
		return &document, nil // the file is empty
	}
	return document.Content[0], nil
}

// pairs returns the keys and values of a mapping. Other nodes have none.
func pairs(mapping *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(*yaml.Node, *yaml.Node) bool) {
		if mapping == nil || mapping.Kind != yaml.MappingNode {
			return
		}
		for i := 0; i+1 < len(mapping.Content); i += 2 {
			if !yield(mapping.Content[i], mapping.Content[i+1]) {
				return
			}
		}
	}
}

// valueOf returns the value of a key, or nil.
func valueOf(mapping *yaml.Node, key string) *yaml.Node {
	for name, value := range pairs(mapping) {
		if name.Value == key {
			return value
		}
	}
	return nil
}
