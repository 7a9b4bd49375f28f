package upgrade

// In the old form, a channel has one request, and sometimes a query:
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

// channelWithoutCalls returns the name of the first channel in the old form, or nil. In a system file, the value is
// the channel's contract; in a scenario, it is the script.
func channelWithoutCalls(root *yaml.Node) *yaml.Node {
	for name, channel := range pairs(valueOf(root, "channels")) {
		if hasNoCalls(name, channel) {
			return name
		}
	}
	return nil
}

func hasNoCalls(name, channel *yaml.Node) bool {
	if channel.Kind == yaml.SequenceNode {
		return !strings.Contains(name.Value, ".")
	}
	return slices.ContainsFunc([]string{"kind", "request", "query"}, func(key string) bool {
		return valueOf(channel, key) != nil
	})
}

// giveCalls rewrites channels in the old form, and the events that name them. Each channel is parsed from its own
// lines, so the comments between channels stay as they are.
func giveCalls(source string, root, system *yaml.Node) (string, error) {
	lines := strings.SplitAfter(source, "\n")
	contracts := cmp.Or(valueOf(system, "channels"), valueOf(system, "services"))
	nameCalls(lines, root, contracts)
	if channelWithoutCalls(root) == nil {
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
	parts, step := channels.Content, channels.Column-section.Column
	if flow {
		parts, step = root.Content[at:at+2], 2
	}
	left, after := flow, len(lines)-end
	for i := len(parts) - 2; i >= 0; i -= 2 {
		first := parts[i].Line - 1
		last := first + ownLines(lines[first:end], parts[i])
		own := strings.Join(lines[first:last], "")
		if !flow {
			own = "channels:\n" + own
		}
		text, remains, err := withCalls(own, parts[i].Column-1, step, contracts)
		if err != nil {
			return "", err
		}
		lines = slices.Replace(lines, first, last, aligned(text, lines[first:last]))
		left, end = left || remains, first
	}
	if !left { // no channel is left: remove the section, but keep its comments
		below := strings.Join(lines[section.Line:len(lines)-after], "")
		lines = slices.Replace(lines, section.Line-1, len(lines)-after, indentation.ReplaceAllString(below, ""))
	}
	return strings.Join(lines, ""), nil
}

// ownLines returns how many of the lines belong to a key, which is on the first line. Comments at the end belong to
// the next key, unless they are indented further than this one.
func ownLines(lines []string, key *yaml.Node) int {
	for i := len(lines) - 1; i > 0; i-- {
		text := strings.TrimLeft(lines[i], " ")
		about := strings.HasPrefix(text, "#") && len(lines[i])-len(text) < key.Column
		if !about && strings.TrimSpace(text) != "" {
			return i + 1
		}
	}
	return 1
}

var (
	indentation   = regexp.MustCompile(`(?m)^ +`)
	beforeComment = regexp.MustCompile(` +# `)
)

// aligned restores the spaces before comments in lines that have not changed otherwise, because the comments may be
// aligned.
func aligned(text string, before []string) string {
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

// withCalls rewrites the channels of a section. If the section is on one line, the result includes its key. Left is
// true if the result has a channel.
func withCalls(section string, indent, step int, contracts *yaml.Node) (text string, left bool, err error) {
	root, err := rootOf([]byte(section))
	if err != nil {
		return "", false, err
	}
	channels, written := root.Content[1], page{step: step}
	var all []*yaml.Node
	for name, channel := range pairs(channels) {
		switch {
		case !hasNoCalls(name, channel):
			all = append(all, name, channel)
		case channel.Kind == yaml.SequenceNode:
			scripts, lost := scriptsOfCalls(name, channel, valueOf(contracts, name.Value))
			all = append(all, scripts...)
			written.comment(indent, lost)
		default:
			all = append(all, name, contractWithCalls(channel))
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
