package upgrade

// The files calls*.go make one change. Services used to be called channels. In the old form, a channel has one
// request, and sometimes a query:
//
//	channels: {push: {kind: http, request: {method: POST, path: /send}}}
//
// In the new form, it has calls with names. The request becomes the call `send`, and the query becomes `query`:
//
//	channels: {push: {calls: {send: {post: /send}}}}
//
// In a scenario, the script of a channel becomes a script for each call. Entries that only describe the usual
// answer are left out.

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// The names of the new calls.
const (
	sendCall  = "send"
	queryCall = "query"
)

// firstOldChannel returns the name of the first channel in the old form, or nil. In a system file, the value is
// the channel's definition; in a scenario, it is the script.
func firstOldChannel(root *yaml.Node) *yaml.Node {
	for name, channel := range pairs(valueOf(root, "channels")) {
		if isOldChannel(name, channel) {
			return name
		}
	}
	return nil
}

func isOldChannel(name, channel *yaml.Node) bool {
	if channel.Kind == yaml.SequenceNode {
		return !strings.Contains(name.Value, ".")
	}
	return slices.ContainsFunc([]string{"kind", "request", "query"}, func(key string) bool {
		return valueOf(channel, key) != nil
	})
}

// convertChannels rewrites channels in the old form, and the events that name them. Each channel is parsed from its own
// lines, so the comments between channels stay as they are.
func convertChannels(source string, root, system *yaml.Node) (string, error) {
	lines := strings.SplitAfter(source, "\n")
	definitions := cmp.Or(valueOf(system, "channels"), valueOf(system, "services"))
	renameEvents(lines, root, definitions)
	if firstOldChannel(root) == nil {
		return strings.Join(lines, ""), nil
	}
	if root.Style&yaml.FlowStyle != 0 {
		return "", errors.New("the whole file is in braces: put each of its keys on a line of its own")
	}
	at := 0
	for root.Content[at].Value != "channels" {
		at += 2
	}
	section, channels, end := root.Content[at], root.Content[at+1], len(lines)
	if at+2 < len(root.Content) {
		end = root.Content[at+2].Line - 1
	}
	flow := channels.Style&yaml.FlowStyle != 0
	parts, indentBy := channels.Content, channels.Column-section.Column
	if flow {
		parts, indentBy = root.Content[at:at+2], 2
	}
	anyLeft, linesAfter := flow, len(lines)-end
	for i := len(parts) - 2; i >= 0; i -= 2 { // backwards, so that the line numbers stay valid
		first := parts[i].Line - 1
		last := first + ownLines(lines[first:end], parts[i])
		own := strings.Join(lines[first:last], "")
		if !flow {
			own = "channels:\n" + own
		}
		text, left, err := convertSection(own, parts[i].Column-1, indentBy, definitions)
		if err != nil {
			return "", err
		}
		lines = slices.Replace(lines, first, last, realignComments(text, lines[first:last]))
		anyLeft, end = anyLeft || left, first
	}
	if !anyLeft { // remove the section, but keep its comments
		below := strings.Join(lines[section.Line:len(lines)-linesAfter], "")
		lines = slices.Replace(lines, section.Line-1, len(lines)-linesAfter, indentation.ReplaceAllString(below, ""))
	}
	return strings.Join(lines, ""), nil
}

// ownLines returns how many of the lines belong to a key, which is on the first line. Comments at the end belong to
// the next key, unless they are indented further than this one.
func ownLines(lines []string, key *yaml.Node) int {
	for i := len(lines) - 1; i > 0; i-- {
		text := strings.TrimLeft(lines[i], " ")
		aboutNextKey := strings.HasPrefix(text, "#") && len(lines[i])-len(text) < key.Column
		if !aboutNextKey && strings.TrimSpace(text) != "" {
			return i + 1
		}
	}
	return 1
}

var (
	indentation   = regexp.MustCompile(`(?m)^ +`)
	beforeComment = regexp.MustCompile(` +# `)
)

// realignComments restores the spaces before comments in lines that have not changed otherwise, because the comments
// may be aligned.
func realignComments(text string, before []string) string {
	known := map[string]string{}
	for _, line := range before {
		known[beforeComment.ReplaceAllString(line, " # ")] = line
	}
	var lines strings.Builder
	for line := range strings.Lines(text) {
		lines.WriteString(cmp.Or(known[line], line))
	}
	return lines.String()
}

// convertSection rewrites the channels in section, a text that begins with the key `channels`. The new text has that
// key only if the channels are in braces. The result left is true if at least one channel remains.
func convertSection(section string, indent, indentBy int, definitions *yaml.Node) (text string, left bool, err error) {
	root, err := rootOf([]byte(section))
	if err != nil {
		return "", false, err
	}
	channels, written := root.Content[1], writer{indentBy: indentBy}
	var all []*yaml.Node
	for name, channel := range pairs(channels) {
		switch {
		case !isOldChannel(name, channel):
			all = append(all, name, channel)
		case channel.Kind == yaml.SequenceNode:
			scripts, lost := convertScript(name, channel, valueOf(definitions, name.Value))
			all = append(all, scripts...)
			written.comment(indent, lost)
		default:
			all = append(all, name, convertDefinition(channel))
		}
	}
	left = len(all) > 0
	channels.Content = all
	if left && channels.Style&yaml.FlowStyle != 0 {
		channels = root
	}
	for name, value := range pairs(channels) {
		written.pair(indent, "", name, value)
	}
	return written.String(), left, nil
}
