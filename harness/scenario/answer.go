package scenario

import (
	"net/http"
	"slices"

	"lostreply/harness/yaml"
)

// The answers that send no reply.
const (
	Hang  = "hang"  // no reply, until the caller hangs up
	Reset = "reset" // the connection is reset
)

// answerMapping is an Answer without its methods, so the decoder reads it as a mapping.
type answerMapping Answer

// DecodeStrict reads an answer: hang, reset, or a mapping that describes it.
func (a *Answer) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*answerMapping)(a))
		return
	}
	a.At = dec.PositionOf(node)
	words := []string{Hang, Reset}
	if !slices.Contains(words, node.Value) {
		dec.Problem(node, "%s; or a mapping such as {status: 200}",
			yaml.Unknown("answer", node.Value, words))
		return
	}
	a.NoReply = node.Value
}

// StrictSchema describes an answer.
func (Answer) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "string", "enum": []string{Hang, Reset}}, g.SchemaOf(answerMapping{}),
	}}
}

// keyMapping is a Key without its methods, so the decoder reads it as a mapping.
type keyMapping Key

// DecodeStrict reads a key: the name of its header, or a mapping.
func (k *Key) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*keyMapping)(k))
		return
	}
	k.At = dec.PositionOf(node)
	dec.Decode(node, &k.Header)
}

// StrictSchema describes a key.
func (Key) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{map[string]any{"type": "string"}, g.SchemaOf(keyMapping{})}}
}

// ReplaysAnswer returns true if a repeated key gets the first reply again. It is false without a key.
func (k *Key) ReplaysAnswer() bool { return k != nil && (k.Replays == nil || *k.Replays) }

// IsSuccess returns true for the HTTP statuses of success, 2xx (RFC 9110, section 15.3).
func IsSuccess(status int) bool { return status >= 200 && status <= 299 }

// HasNoBody returns true for the HTTP statuses whose replies never have a body (RFC 9110, section 6.4.1).
func HasNoBody(status int) bool {
	return status == http.StatusNoContent || status == http.StatusNotModified
}
