package scenario

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"lostreply/harness/scenario/yaml"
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

// Status is the status of an answer: an HTTP status, or the number of a gRPC status. Files give a gRPC status by name.
// Its number is below 100, so it can't be mistaken for an HTTP status.
type Status int

// grpcStatuses are the names of the gRPC statuses by number (https://grpc.io/docs/guides/status-codes).
var grpcStatuses = []string{
	"OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS",
	"PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED",
	"INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED",
}

// grpcErrors returns the gRPC statuses that a file can give: all but OK, which is the default.
func grpcErrors() []string { return grpcStatuses[1:] }

// DecodeStrict reads an HTTP status, or the name of a gRPC status.
func (s *Status) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if number := slices.Index(grpcErrors(), node.Value); number >= 0 {
		*s = Status(number + 1)
		return
	}
	var number int
	if _, err := strconv.Atoi(node.Value); err != nil && node.Kind == yaml.ScalarNode {
		dec.Problem(node, "%s; or an HTTP status, such as 503", yaml.Unknown("status", node.Value, grpcErrors()))
	} else if dec.Decode(node, &number) {
		*s = Status(number)
	}
}

// StrictSchema describes a number or a name.
func (Status) StrictSchema(*yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "integer"},
		map[string]any{"type": "string", "enum": grpcErrors()},
	}}
}

// IsGRPC returns true for a gRPC status, and false for an HTTP status.
func (s Status) IsGRPC() bool { return s > 0 && int(s) < len(grpcStatuses) }

// Value returns the status as users write it: a name for gRPC, a number for HTTP.
func (s Status) Value() any {
	if s.IsGRPC() {
		return grpcStatuses[s]
	}
	return int(s)
}

// Refusal returns the status as users write it, or an empty string if the status does not refuse the call.
func (s Status) Refusal() string {
	if s.IsGRPC() || s >= http.StatusBadRequest {
		return fmt.Sprint(s.Value())
	}
	return ""
}
