// Package model writes the replies of a language model, in the formats of OpenAI and Anthropic. A reply depends only on its
// request and its Script, so a retry gets the same one, apart from its IDs.
package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Script says what a model does in each turn of a conversation: it calls the Tools one after the other, and then says Text.
// It leaves out the tools that a request does not offer.
type Script struct {
	Tools []Tool
	Text  string // default: DefaultText
}

// DefaultText is what a model says unless its Script has a text.
const DefaultText = "Hello from lostreply."

// Tool is a call of one of the program's functions.
type Tool struct {
	Name      string
	Arguments map[string]any
}

// Usage is the number of tokens that a provider bills for a call.
type Usage struct{ Input, Output int }

// DefaultUsage is that of each reply of this package.
var DefaultUsage = Usage{Input: 10, Output: 5}

// Reply has both forms of a model's reply.
type Reply struct {
	// Fields is the JSON object for a request without `stream`.
	Fields map[string]any
	// Stream has the server-sent events for a request with it. The first half of them has some of the content, but not all.
	Stream string
}

// object is a JSON object.
type object = map[string]any

// turn is what a model says in one reply: a text, or else a call of a tool.
type turn struct {
	id, model string
	text      string
	tool      *Tool
	toolID    string // unique, as at a real provider, so that a repeated question gets another one
}

// API is the format of one endpoint.
type API struct {
	// finishedTools returns how many results of tools a request has after the user's last message.
	finishedTools func(request object) int
	reply         func(t turn, request object) Reply
	toolIDPrefix  string
}

// APIAt returns the format of the endpoint at a URL path, or false if it is unknown. Compatible providers keep the end of
// the path, as in /openai/v1/chat/completions.
func APIAt(path string) (API, bool) {
	switch {
	case strings.HasSuffix(path, "/chat/completions"):
		return API{finishedChatTools, chatCompletion, "call_"}, true
	case strings.HasSuffix(path, "/responses"):
		return API{finishedResponseTools, response, "call_"}, true
	case strings.HasSuffix(path, "/messages"):
		return API{finishedMessageTools, message, "toolu_"}, true
	}
	return API{}, false
}

// Reply returns the reply with an ID to a request, which is a decoded JSON object.
func (a API) Reply(id string, request map[string]any, script Script) Reply {
	t := turn{id: id, text: cmp.Or(script.Text, DefaultText)}
	t.model, _ = request["model"].(string)
	tools := slices.DeleteFunc(slices.Clone(script.Tools), func(tool Tool) bool { return !offers(request, tool.Name) })
	if finished := a.finishedTools(request); finished < len(tools) {
		t.tool = &tools[finished]
		t.toolID = fmt.Sprint(a.toolIDPrefix, finished+1, "_", id)
	}
	return a.reply(t, request)
}

// offers reports whether a request lets the model call a tool.
func offers(request object, name string) bool {
	choice, _ := request["tool_choice"].(object)
	if request["tool_choice"] == "none" || choice["type"] == "none" {
		return false
	}
	return slices.ContainsFunc(objectsIn(request["tools"]), func(tool object) bool {
		function, _ := tool["function"].(object)
		return tool["name"] == name || function["name"] == name
	})
}

// objectsIn returns the objects of a JSON list, or nil for any other value.
func objectsIn(value any) (objects []object) {
	list, _ := value.([]any)
	for _, item := range list {
		if each, isObject := item.(object); isObject {
			objects = append(objects, each)
		}
	}
	return objects
}

// arguments returns the arguments of the turn's tool. They are never nil.
func (t turn) arguments() object {
	if t.tool.Arguments == nil {
		return object{}
	}
	return t.tool.Arguments
}

// content returns the turn's text, or its tool's arguments as JSON.
func (t turn) content() string {
	if t.tool != nil {
		return encode(t.arguments())
	}
	return t.text
}

// deltas splits the content into three parts, between words if it has enough.
func (t turn) deltas() []string {
	units := strings.SplitAfter(t.content(), " ")
	if len(units) < 3 {
		units = strings.Split(t.content(), "")
	}
	first := (len(units) + 2) / 3
	second := (first + len(units)) / 2
	return []string{strings.Join(units[:first], ""), strings.Join(units[first:second], ""), strings.Join(units[second:], "")}
}

// created is the Unix time of each reply.
const created = 1700000000

func encode(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // impossible: the values were read from JSON or YAML
	}
	return string(text)
}

// namedEvent formats a server-sent event whose name is its type. Its data is one line, because not all clients join lines.
func namedEvent(name string, data object) string {
	data["type"] = name
	return "event: " + name + "\ndata: " + encode(data) + "\n\n"
}

var (
	inputTokens  = regexp.MustCompile(`"(?:prompt|input)_tokens":\s*(\d+)`)
	outputTokens = regexp.MustCompile(`"(?:completion|output)_tokens":\s*(\d+)`)
)

// UsageIn returns the usage that the body of a reply reports, or false if it has none. A stream may report it several
// times, as it grows.
func UsageIn(body string) (Usage, bool) {
	usage := Usage{Input: largest(inputTokens, body), Output: largest(outputTokens, body)}
	return usage, usage != Usage{}
}

func largest(pattern *regexp.Regexp, body string) (count int) {
	for _, match := range pattern.FindAllStringSubmatch(body, -1) {
		number, _ := strconv.Atoi(match[1]) // it has only digits
		count = max(count, number)
	}
	return count
}
