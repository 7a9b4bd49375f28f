package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"

	"lostreply/harness/scenario"
	"lostreply/harness/yaml"
)

// answer is what the worker gets for a call.
type answer struct {
	silence string // scenario.Hang or scenario.Reset; empty if something is sent
	status  int    // of HTTP or gRPC
	headers map[string]string
	body    []byte // JSON, or any text
	message []byte // gRPC sends this form of the body
	// truncate and stall are how many bytes of the body are sent before the connection closes, or falls silent. They are
	// nil if the whole body is sent.
	truncate *int
	stall    *int
}

// refusal makes the answer to a call that is refused: JSON with an explanation. The explanation is inside an object
// because some SDKs fail if `error` is a string.
func refusal(status int, explanation string) answer {
	if scenario.Status(status).IsGRPC() {
		return answer{status: status, body: []byte(explanation)}
	}
	body := map[string]any{"error": map[string]any{"message": explanation}}
	return answer{status: status, body: append(mustMarshal(body), '\n')}
}

func mustMarshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // impossible: the value was read from JSON or YAML
	}
	return text
}

// answer makes the answer to a call. The script's answer changes the usual answer of system.yaml. If the script refuses
// the call, it replaces the usual answer, which may report things that were not done.
func (s *Service) answer(call call, entry *scenario.ScriptEntry, accepted acceptance) answer {
	base, scripted := &scenario.Answer{}, &scenario.Answer{}
	if call.definition.Answer != nil {
		base = call.definition.Answer
	}
	if entry != nil && entry.Answer != nil {
		scripted = entry.Answer
	}
	if status := int(scripted.Status); scripted.NoReply == "" && status != 0 && !scenario.IsSuccess(status) {
		refused := refusal(status, http.StatusText(status))
		base = &scenario.Answer{Body: yaml.Value{Data: string(refused.body)}}
	}
	if scripted.NoReply != "" || base.NoReply != "" {
		return answer{silence: cmp.Or(scripted.NoReply, base.NoReply)}
	}
	values := s.placeholdersFor(call, accepted)
	result := answer{status: http.StatusOK, headers: map[string]string{}}
	fields := s.fieldsFor(call, accepted)
	if call.grpc {
		call.dropUnknownFields(fields)
	}
	for _, layer := range []*scenario.Answer{base, scripted} {
		if layer.Status != 0 {
			result.status = int(layer.Status)
		}
		for _, header := range layer.Headers.Entries {
			result.headers[http.CanonicalHeaderKey(header.Name)] = values.fill(header.Value, false)
		}
		switch body := layer.Body.Data.(type) {
		case nil:
		case string:
			result.body, fields = []byte(values.fill(body, true)), map[string]any{}
		case yaml.Map[yaml.Value]:
			maps.Copy(fields, values.fillAll(layer.Body.Plain()).(map[string]any))
			result.body = nil
		default:
			result.body = mustMarshal(values.fillAll(layer.Body.Plain()))
		}
		if layer.Truncate != nil || layer.Stall != nil {
			result.truncate, result.stall = layer.Truncate, layer.Stall
		}
	}
	if result.body == nil {
		result.body = mustMarshal(fields)
		s.saveAnswer(accepted, fields)
	}
	return result
}

// fieldsFor returns the fields of the default answer: those of the call, an id, and what was answered about that id
// before. A replay gets the fields of the first answer.
func (s *Service) fieldsFor(call call, accepted acceptance) map[string]any {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if accepted.replayed && accepted.answerFields != nil {
		return maps.Clone(accepted.answerFields)
	}
	fields := map[string]any{}
	id := cmp.Or(accepted.id, idOf(call))
	if id != "" {
		fields["id"] = id
	}
	older, newer := s.objects[id], call.fields
	if call.kind == ReadRecord { // its fields change nothing
		older, newer = newer, older
	}
	maps.Copy(fields, older)
	maps.Copy(fields, newer)
	return fields
}

// idOf returns the id in the fields of a call, or an empty string.
func idOf(call call) string {
	if id := call.fields["id"]; id != nil {
		return fmt.Sprint(id)
	}
	return ""
}
