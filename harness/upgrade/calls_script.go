package upgrade

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// convertScript splits a channel's script into scripts for its calls. It returns them as the content of a mapping:
// name, script, name, script. Entries that only describe the usual answer are left out, with the comments beside them.
// Comments on their own lines stay. If no script is left to carry those comments, the result lost has them.
func convertScript(channel, script, definition *yaml.Node) (scripts []*yaml.Node, lost string) {
	hasQuery := valueOf(definition, "query") != nil || valueOf(valueOf(definition, "calls"), "query") != nil
	used := map[*yaml.Node]bool{}
	for _, call := range []string{sendCall, queryCall} {
		var entries, last []*yaml.Node
		origin := map[*yaml.Node]*yaml.Node{}
		for _, entry := range script.Content {
			if !isFor(entry, call, hasQuery) {
				continue
			}
			written := convertEntry(entry, call)
			origin[written] = entry
			if valueOf(entry, "otherwise") == nil {
				entries = append(entries, written)
			} else if last == nil { // only the first `otherwise` counts: no call reached a later one
				last = append(last, written)
			}
		}
		entries = withoutUsual(append(entries, last...))
		if len(entries) == 0 {
			continue
		}
		for i, entry := range entries {
			if used[origin[entry]] { // the entry is in both scripts; only the first keeps its comments
				entries[i] = withoutComments(entry)
			}
			used[origin[entry]] = true
		}
		name, list := withoutComments(channel), withoutComments(script)
		name.Value += "." + call
		list.Content = entries
		scripts = append(scripts, name, list)
	}
	for _, entry := range script.Content {
		if !used[entry] {
			lost = joinComments(lost, entry.HeadComment, entry.FootComment)
		}
	}
	if len(scripts) == 0 {
		return nil, joinComments(script.HeadComment, lost, script.FootComment, channel.FootComment)
	}
	first, entries := scripts[0], scripts[1].Content
	first.HeadComment, first.LineComment = channel.HeadComment, joinComments(channel.LineComment, script.LineComment)
	end := entries[len(entries)-1]
	end.FootComment = joinComments(end.FootComment, lost, script.FootComment, channel.FootComment)
	return scripts, ""
}

// isFor returns true if an entry in the old form belongs in the script of a call.
func isFor(entry *yaml.Node, call string, hasQuery bool) bool {
	has := func(key string) bool { return valueOf(entry, key) != nil }
	otherwise := valueOf(entry, "otherwise")
	switch {
	case entry.Kind != yaml.MappingNode: // a parameter of the matrix
		return call == sendCall
	case has("query") || otherwise != nil && otherwise.Value == "query":
		return call == queryCall
	case has("request") || has("key") || otherwise != nil && otherwise.Value == "request":
		return call == sendCall
	case otherwise != nil:
		return call == sendCall || hasQuery
	default:
		return call == sendCall // an entry with a ref alone could also be for a query, but that was rare
	}
}

// convertEntry converts an entry into the new form.
func convertEntry(entry *yaml.Node, call string) *yaml.Node {
	written := *entry
	written.Content = nil
	acceptsAsUsual := valueOf(entry, "reply") == nil && valueOf(entry, "accept") != nil &&
		valueOf(entry, "accept").Value == "true"
	for key, value := range pairs(entry) {
		renamed := *key
		switch key.Value {
		case "otherwise":
			written.HeadComment = joinComments(written.HeadComment, key.HeadComment)
			continue
		case "accept":
			if call == queryCall || acceptsAsUsual {
				continue
			}
		case "query":
			renamed.Value = "request"
		case "reply":
			renamed.Value = "answer"
		}
		written.Content = append(written.Content, &renamed, value)
	}
	return &written
}

// withoutUsual leaves out entries that only describe the usual answer. It keeps them if a later entry would otherwise
// take their requests.
func withoutUsual(entries []*yaml.Node) []*yaml.Node {
	var kept []*yaml.Node
	for _, entry := range slices.Backward(entries) {
		overlaps := func(later *yaml.Node) bool { return overlap(entry, later) }
		if !isUsual(entry) || slices.ContainsFunc(kept, overlaps) {
			kept = append(kept, entry)
		}
	}
	slices.Reverse(kept)
	return kept
}

// isUsual returns true if an entry only says which requests it is for, so they get the usual answer.
func isUsual(entry *yaml.Node) bool {
	for key := range pairs(entry) {
		if !slices.Contains([]string{"request", "key", "ref"}, key.Value) {
			return false
		}
	}
	return entry.Kind == yaml.MappingNode
}

// overlap returns true if both entries can be for the same request.
func overlap(a, b *yaml.Node) bool {
	differs := func(key string) bool {
		one, other := valueOf(a, key), valueOf(b, key)
		return one != nil && other != nil && one.Value != other.Value
	}
	onlyOneHas := func(key string) bool { return (valueOf(a, key) == nil) != (valueOf(b, key) == nil) }
	// The number under `request` counts only the calls that match key and ref. So different numbers can mean the same
	// call if only one entry has a key or a ref.
	return !differs("key") && !differs("ref") && (!differs("request") || onlyOneHas("key") || onlyOneHas("ref"))
}
