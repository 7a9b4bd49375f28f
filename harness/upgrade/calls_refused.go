package upgrade

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// NoLongerRefused returns the channels for which a scenario checks less after the rewrite. In the old form, a call that
// the script did not list failed the scenario. Now the fake accepts such a call. A channel is not returned if its
// script has `otherwise`, or if a check reads its journal.
func NoLongerRefused(source []byte) []string {
	root, err := rootOf(source)
	if err != nil {
		return nil
	}
	var names []string
	for name, script := range pairs(valueOf(root, "channels")) {
		takesAll := slices.ContainsFunc(script.Content, func(entry *yaml.Node) bool {
			return valueOf(entry, "otherwise") != nil
		})
		if script.Kind == yaml.SequenceNode && isOldChannel(name, script) && !takesAll && !checksJournal(root, name.Value) {
			names = append(names, name.Value)
		}
	}
	return names
}

// checksJournal returns true if a check below a node reads the channel's journal.
func checksJournal(node *yaml.Node, channel string) bool {
	if journal := valueOf(node, "journal"); journal != nil && journal.Value == channel {
		return true
	}
	return slices.ContainsFunc(node.Content, func(below *yaml.Node) bool { return checksJournal(below, channel) })
}
