// Package upgrade rewrites files from older versions of lostreply, for `lint --fix`. It edits their text, so comments
// and layout stay. Start with the list `changes`.
package upgrade

import "go.yaml.in/yaml/v3"

// change is one change of the language.
type change struct {
	summary string // what has changed, for messages
	// findOld returns the first node in the old form, or nil.
	findOld func(root *yaml.Node) *yaml.Node
	// rewrite returns the new text of a file. It gets the file's text, its root node, and the root node of its system
	// file.
	rewrite func(source string, root, system *yaml.Node) (string, error)
}

// changes lists each change of the language, in the order to apply. Delete one when nobody has such files any more.
var changes = []change{
	{"channels have calls now", firstOldChannel, convertChannels},
	{"`recover` is gone: `try` needs none", recoverKey, removeRecover},
	byEdits("`static`, `idle`, `polls` and the `command` of an event are gone, because other keys do the same",
		nextRemovedKey),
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
func Needed(root *yaml.Node) (at *yaml.Node, summary string) {
	for _, each := range changes {
		if at := each.findOld(root); at != nil {
			return at, each.summary
		}
	}
	return nil, ""
}

// Rewrite returns the text of a scenario, system or mutation file in the new form. The argument system is the root node
// of the system file, in the old or new form. Lines that need no change stay as they are.
func Rewrite(source []byte, system *yaml.Node) ([]byte, error) {
	for _, each := range changes {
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
