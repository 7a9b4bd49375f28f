package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// reply is what the worker gets for a call.
type reply struct {
	noReply string // scenario.Hang or scenario.Reset; empty if something is sent
	status  int    // of HTTP or gRPC
	headers map[string]string
	body    []byte // JSON, or any text
	message []byte // gRPC sends this form of the body
	// truncate and stall are how many bytes of the body are sent before the connection closes, or stalls. They are nil
	// if the whole body is sent.
	truncate *int
	stall    *int
}

// refusal makes the reply to a call that is refused: JSON with an explanation. The explanation is inside an object
// because some SDKs fail if `error` is a string.
func refusal(status int, explanation string) reply {
	if scenario.Status(status).IsGRPC() {
		return reply{status: status, body: []byte(explanation)}
	}
	body := map[string]any{"error": map[string]any{"message": explanation}}
	return reply{status: status, body: append(mustMarshal(body), '\n')}
}

func mustMarshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // impossible: the value was read from JSON or YAML
	}
	return text
}

// makeReply starts with the default reply, applies the answer in system.yaml, and then the script's answer. If the
// script's answer has a status other than 2xx, the answer in system.yaml is left out: it may report things that were
// not done.
func (s *Service) makeReply(call call, entry *scenario.ScriptEntry, accepted acceptance) reply {
	base, scripted := &scenario.Answer{}, &scenario.Answer{}
	if call.definition.Answer != nil {
		base = call.definition.Answer
	}
	if entry != nil && entry.Answer != nil {
		scripted = entry.Answer
		if base.NoReply != "" { // it has nothing that the script's answer could build on
			base = &scenario.Answer{}
		}
	}
	if status := int(scripted.Status); scripted.NoReply == "" && status != 0 && !scenario.IsSuccess(status) {
		refused := refusal(status, http.StatusText(status))
		base = &scenario.Answer{Body: yaml.Value{Data: string(refused.body)}}
	}
	if noReply := cmp.Or(scripted.NoReply, base.NoReply); noReply != "" {
		return reply{noReply: noReply}
	}
	values := s.placeholdersFor(call, accepted)
	result := reply{status: http.StatusOK, headers: map[string]string{}}
	fields := s.defaultFields(call, accepted)
	if call.grpc {
		call.dropUnknownFields(fields)
	}
	for _, answer := range []*scenario.Answer{base, scripted} {
		if answer.Status != 0 {
			result.status = int(answer.Status)
		}
		for _, header := range answer.Headers.Entries {
			result.headers[http.CanonicalHeaderKey(header.Name)] = values.fill(header.Value, false)
		}
		switch body := answer.Body.Data.(type) {
		case nil:
		case string:
			result.body, fields = []byte(values.fill(body, true)), map[string]any{}
		case yaml.Map[yaml.Value]:
			maps.Copy(fields, values.fillAll(answer.Body.Plain()).(map[string]any))
			result.body = nil
		default:
			result.body = mustMarshal(values.fillAll(answer.Body.Plain()))
		}
		if answer.Truncate != nil || answer.Stall != nil {
			result.truncate, result.stall = answer.Truncate, answer.Stall
		}
	}
	if result.body == nil {
		result.body = mustMarshal(fields)
		s.saveReply(accepted, fields)
	}
	return result
}

// defaultFields returns the fields of the default reply: those of the call, an id, and those of the last reply about
// that id. A replay gets the fields of the first reply.
func (s *Service) defaultFields(call call, accepted acceptance) map[string]any {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if accepted.replayed && accepted.replyFields != nil {
		return maps.Clone(accepted.replyFields)
	}
	fields := map[string]any{}
	id := cmp.Or(accepted.id, idOf(call))
	if id != "" {
		fields["id"] = id
	}
	older, newer := s.objects[id], call.Fields
	if call.Kind == history.ReadCall { // a read changes nothing, so the stored fields win over the call's
		older, newer = newer, older
	}
	maps.Copy(fields, older)
	maps.Copy(fields, newer)
	return fields
}

// idOf returns the id in the fields of a call, or an empty string.
func idOf(call call) string {
	if id := call.Fields["id"]; id != nil {
		return fmt.Sprint(id)
	}
	return ""
}
