package upgrade

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// usualQueryAnswer is the default answer of a query in the old form.
const usualQueryAnswer = `{"ref":"${ref}","count":${count},"ids":${ids}}`

// contractWithCalls returns a channel's contract with its request and its query as calls. The channel's key and ref
// go into the request's call.
func contractWithCalls(channel *yaml.Node) *yaml.Node {
	calls := &yaml.Node{Kind: yaml.MappingNode}
	var rest, ofRequests []*yaml.Node
	var send *yaml.Node
	var gone string // comments of removed keys, which go to the next key
	for key, value := range pairs(channel) {
		key.HeadComment, gone = joined(gone, key.HeadComment), ""
		switch key.Value {
		case "kind":
			gone = joined(key.HeadComment, key.FootComment)
		case "request", "query":
			if len(calls.Content) == 0 {
				rest = append(rest, text("calls"), calls)
			}
			if key.Value == "request" {
				key.Value, send = sendCall, value
			} else {
				completeQuery(value)
			}
			nameMethod(value)
			calls.Content = append(calls.Content, key, value)
		case "key":
			ofRequests = append(ofRequests, key, shortKey(key, value))
		case "ref":
			ofRequests = append(ofRequests, key, shortRef(key, value))
		case "log":
			rest = append(rest, key, instead(key, value, valueOf(value, "path")))
		default:
			rest = append(rest, key, value)
		}
	}
	if send != nil {
		send.Content = slices.Insert(send.Content, min(2, len(send.Content)), ofRequests...)
	} else {
		rest = append(rest, ofRequests...)
	}
	channel.Content = rest
	channel.FootComment = joined(gone, channel.FootComment)
	return channel
}

// nameMethod rewrites {method: POST, path: /send} as {post: /send}.
func nameMethod(call *yaml.Node) {
	method, path := valueOf(call, "method"), valueOf(call, "path")
	if method == nil || path == nil {
		return // the decoder says what is missing
	}
	call.Style = yaml.FlowStyle
	first := []*yaml.Node{text(strings.ToLower(method.Value)), path}
	for key, value := range pairs(call) {
		switch value {
		case method, path:
			first[0].HeadComment = joined(first[0].HeadComment, commentsIn(key))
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
		query.Content = append([]*yaml.Node{text("ref"), text("ref")}, query.Content...)
	}
	for i := 0; i+1 < len(query.Content); i += 2 {
		if query.Content[i].Value == "ref" {
			query.Content[i+1] = shortRef(query.Content[i], query.Content[i+1])
		}
	}
	body := text(usualQueryAnswer)
	body.Style = yaml.SingleQuotedStyle
	if answer := valueOf(query, "answer"); answer == nil {
		query.Content = append(query.Content, text("answer"), flow("body", body))
	} else if valueOf(answer, "body") == nil {
		answer.Content = append(answer.Content, text("body"), body)
	}
}

// shortKey returns only the header's name if a repeated key gets the first reply again, which is now the default.
func shortKey(name, key *yaml.Node) *yaml.Node {
	replays := valueOf(key, "replays")
	if replays != nil && replays.Value == "true" {
		return instead(name, key, valueOf(key, "header"))
	}
	if replays == nil && key.Kind == yaml.MappingNode {
		key.Content = append(key.Content, text("replays"), &yaml.Node{Kind: yaml.ScalarNode, Value: "false"})
	}
	return key
}

// shortRef returns only the name of the field or header. A JSON Pointer /a/b becomes a.b.
func shortRef(name, ref *yaml.Node) *yaml.Node {
	for key, value := range pairs(ref) {
		if key.Value == "json" {
			value.Value = strings.ReplaceAll(strings.Trim(value.Value, "/"), "/", ".")
		}
		return instead(name, ref, value)
	}
	return ref
}

// instead returns a part of a value, to take the place of the whole value. If there is no such part, it returns the
// value. The comments on other parts go to the key.
func instead(key, value, part *yaml.Node) *yaml.Node {
	if part == nil {
		return value
	}
	key.HeadComment = joined(key.HeadComment, value.HeadComment, commentsIn(value.Content...))
	part = copied(part)
	part.LineComment, part.FootComment = value.LineComment, value.FootComment
	return part
}

func text(value string) *yaml.Node {
	node := &yaml.Node{}
	node.SetString(value)
	return node
}

func flow(key string, value *yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle, Content: []*yaml.Node{text(key), value}}
}
