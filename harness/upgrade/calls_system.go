package upgrade

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// usualQueryAnswer is the default answer of a query in the old form.
const usualQueryAnswer = `{"ref":"${ref}","count":${count},"ids":${ids}}`

// convertDefinition returns a channel's definition with its request and its query as calls. The channel's key and ref
// go into the request's call.
func convertDefinition(channel *yaml.Node) *yaml.Node {
	calls := &yaml.Node{Kind: yaml.MappingNode}
	var rest, forSend []*yaml.Node
	var send *yaml.Node
	var orphaned string // comments of removed keys, which go to the next key
	for key, value := range pairs(channel) {
		key.HeadComment, orphaned = joinComments(orphaned, key.HeadComment), ""
		switch key.Value {
		case "kind":
			orphaned = joinComments(key.HeadComment, key.FootComment)
		case "request", "query":
			if len(calls.Content) == 0 {
				rest = append(rest, textNode("calls"), calls)
			}
			if key.Value == "request" {
				key.Value, send = sendCall, value
			} else {
				completeQuery(value)
			}
			convertMethod(value)
			calls.Content = append(calls.Content, key, value)
		case "key":
			forSend = append(forSend, key, shortKey(key, value))
		case "ref":
			forSend = append(forSend, key, shortRef(key, value))
		case "log":
			rest = append(rest, key, unwrap(key, value, valueOf(value, "path")))
		default:
			rest = append(rest, key, value)
		}
	}
	if send != nil {
		send.Content = slices.Insert(send.Content, min(2, len(send.Content)), forSend...)
	} else {
		rest = append(rest, forSend...)
	}
	channel.Content = rest
	channel.FootComment = joinComments(orphaned, channel.FootComment)
	return channel
}

// convertMethod rewrites {method: POST, path: /send} as {post: /send}.
func convertMethod(call *yaml.Node) {
	method, path := valueOf(call, "method"), valueOf(call, "path")
	if method == nil || path == nil {
		return // the decoder says what is missing
	}
	call.Style = yaml.FlowStyle
	first := []*yaml.Node{textNode(strings.ToLower(method.Value)), path}
	for key, value := range pairs(call) {
		switch value {
		case method, path:
			first[0].HeadComment = joinComments(first[0].HeadComment, commentsIn(key))
		default:
			first = append(first, key, value)
		}
	}
	first[0].LineComment = method.LineComment
	call.Content = first
}

// completeQuery adds the old defaults to a query: its ref and its answer.
func completeQuery(query *yaml.Node) {
	if valueOf(query, "ref") == nil {
		query.Content = append([]*yaml.Node{textNode("ref"), textNode("ref")}, query.Content...)
	}
	for i := 0; i+1 < len(query.Content); i += 2 {
		if query.Content[i].Value == "ref" {
			query.Content[i+1] = shortRef(query.Content[i], query.Content[i+1])
		}
	}
	body := textNode(usualQueryAnswer)
	body.Style = yaml.SingleQuotedStyle
	if answer := valueOf(query, "answer"); answer == nil {
		query.Content = append(query.Content, textNode("answer"), flowMapping("body", body))
	} else if valueOf(answer, "body") == nil {
		answer.Content = append(answer.Content, textNode("body"), body)
	}
}

// shortKey converts a channel's idempotency key. `replays: true` is now the default, so such a key becomes only the
// header's name. A mapping without `replays` gets `replays: false`, which was the old default.
func shortKey(name, key *yaml.Node) *yaml.Node {
	replays := valueOf(key, "replays")
	if replays != nil && replays.Value == "true" {
		return unwrap(name, key, valueOf(key, "header"))
	}
	if replays == nil && key.Kind == yaml.MappingNode {
		key.Content = append(key.Content, textNode("replays"), &yaml.Node{Kind: yaml.ScalarNode, Value: "false"})
	}
	return key
}

// shortRef returns only the name of the field or header. A JSON Pointer /a/b becomes a.b.
func shortRef(name, ref *yaml.Node) *yaml.Node {
	for key, value := range pairs(ref) {
		if key.Value == "json" {
			value.Value = strings.ReplaceAll(strings.Trim(value.Value, "/"), "/", ".")
		}
		return unwrap(name, ref, value)
	}
	return ref
}

// unwrap returns a part of a value, to take the place of the whole value. If there is no such part, it returns the
// value. The comments on other parts go to the key.
func unwrap(key, value, part *yaml.Node) *yaml.Node {
	if part == nil {
		return value
	}
	key.HeadComment = joinComments(key.HeadComment, value.HeadComment, commentsIn(value.Content...))
	part = withoutComments(part)
	part.LineComment, part.FootComment = value.LineComment, value.FootComment
	return part
}
