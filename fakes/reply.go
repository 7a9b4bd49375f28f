package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// reply is a fake's response to a call.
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
	recalled bool // see history.Call
}

// refusal returns a JSON error response. The message is nested in an object because some SDKs fail if `error` is a
// string.
func refusal(status int, explanation string) reply {
	if scenario.Status(status).IsGRPC() {
		return reply{status: status, body: []byte(explanation)}
	}
	body := map[string]any{"error": map[string]any{"message": explanation}}
	return reply{status: status, body: append(mustMarshal(body), '\n')}
}

// keyRefusal returns the error response for a misused idempotency key. Unless the service declares its body, it has
// the type and code by which Stripe's SDKs recognize it.
func keyRefusal(status int, declared yaml.Value, code, explanation string) reply {
	if declared.Given() {
		return reply{status: status, body: provider.Encode(declared.Plain())}
	}
	details := map[string]any{"type": "idempotency_error", "message": explanation}
	if code != "" {
		details["code"] = code
	}
	return reply{status: status, body: append(mustMarshal(map[string]any{"error": details}), '\n')}
}

func mustMarshal(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // impossible: the value was read from JSON or YAML
	}
	return text
}

// answersTo returns the stubbed responses for a call: the one in system.yaml, and the one in the script entry. entry
// may be nil, and either result may be empty.
func answersTo(call call, entry *scenario.ScriptEntry) (base, scripted *scenario.Answer) {
	base, scripted = &scenario.Answer{}, &scenario.Answer{}
	if call.definition.Answer != nil {
		base = call.definition.Answer
	}
	if entry != nil && entry.Answer != nil {
		scripted = entry.Answer
		if base.NoReply != "" { // it has nothing that the script's answer could build on
			base = &scenario.Answer{}
		}
	}
	return base, scripted
}

// makeReply builds a response in layers: the default or the call's example, then the stub in system.yaml, then the
// script's stub. If the script's status is not 2xx, the lower layers are omitted, because they may describe effects
// that did not happen.
func (s *Service) makeReply(call call, entry *scenario.ScriptEntry, accepted acceptance) reply {
	base, scripted := answersTo(call, entry)
	if status := int(scripted.Status); scripted.NoReply == "" && status != 0 && !scenario.IsSuccess(status) {
		call.definition.Example, call.definition.Does = nil, "" // neither an example nor a model describes an error
		refused := refusal(status, http.StatusText(status))
		base = &scenario.Answer{Body: yaml.Value{Data: string(refused.body)}}
	}
	if noReply := cmp.Or(scripted.NoReply, base.NoReply); noReply != "" {
		return reply{noReply: noReply}
	}
	s.mutex.Lock()
	values, fields := s.placeholdersFor(call, accepted), s.defaultFields(call, accepted)
	result := reply{
		status:   http.StatusOK,
		headers:  map[string]string{},
		recalled: call.Kind == history.ReadCall && call.Name != "" && s.objects[idOf(call)] != nil,
	}
	s.mutex.Unlock()
	if accepted.result.Body != nil {
		fields = result.useResult(call, accepted.result)
		if s.stripe != nil && values.fieldsOf(base) != nil { // the object has them already
			base = &scenario.Answer{
				Status:   base.Status,
				Headers:  base.Headers,
				Truncate: base.Truncate,
				Stall:    base.Stall,
			}
		}
	}
	if api, isModel := call.modelAPI(); isModel {
		fields = result.useModel(call, api.Reply(accepted.id, call.Fields, scriptOf(base, scripted)))
	}
	if call.definition.Example != nil {
		fields = result.useExample(call, fields)
	}
	if call.grpc {
		call.dropUnknownFields(fields)
	}
	for _, answer := range []*scenario.Answer{base, scripted} {
		if answer.Status != 0 {
			result.status = int(answer.Status)
		} else if answer.Body.Given() && call.definition.Example != nil && scenario.HasNoBody(result.status) {
			result.status = http.StatusOK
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
		s.saveReply(call, accepted, fields)
		result.body = mustMarshal(fields)
	}
	if entry == nil {
		return s.withDocument(call, result)
	}
	return result
}

// useResult bases the response on what the account has returned. It returns the fields of that body, if it has any.
func (r *reply) useResult(call call, result provider.Result) map[string]any {
	isRead := call.Kind == history.ReadCall || call.definition.IsModeled() && call.onlyReads()
	r.recalled = isRead && !result.IsGuess
	if result.Location != "" {
		r.status, r.headers["Location"] = http.StatusSeeOther, result.Location
	}
	if fields, isObject := result.Body.(map[string]any); isObject {
		return maps.Clone(fields)
	}
	r.body = provider.Encode(result.Body)
	return map[string]any{}
}

// defaultFields returns the fields of the default reply: those of the call, an id, and those of the last reply about
// that id. A replay gets the fields of the first reply. The caller holds the mutex.
func (s *Service) defaultFields(call call, accepted acceptance) map[string]any {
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
	return merge(merge(fields, older), newer)
}

// merge returns the fields of both objects. Inner objects are merged too: an update of one field of metadata keeps the
// others.
func merge(older, newer map[string]any) map[string]any {
	merged := maps.Clone(older)
	for name, value := range newer {
		before, wasObject := merged[name].(map[string]any)
		if after, isObject := value.(map[string]any); wasObject && isObject {
			value = merge(before, after)
		}
		merged[name] = value
	}
	return merged
}

// idOf returns the id in the fields of a call, or an empty string.
func idOf(call call) string {
	if id := call.Fields["id"]; id != nil {
		return fmt.Sprint(id)
	}
	return ""
}

// placeholders contains the value of each ${NAME} in a stubbed response.
type placeholders struct {
	texts  map[string]string // must be escaped inside JSON
	json   map[string]string // are valid JSON
	fields map[string]any    // of the call, as ${call.NAME}
}

// placeholdersFor returns the values for the reply to a call. The caller holds the mutex.
func (s *Service) placeholdersFor(call call, accepted acceptance) placeholders {
	ids := append([]string{}, s.idsByRef[call.Ref]...)
	return placeholders{
		texts: map[string]string{"id": accepted.id, "ref": call.Ref},
		json: map[string]string{
			"replayed": strconv.FormatBool(accepted.replayed),
			"count":    strconv.Itoa(len(ids)),
			"ids":      string(mustMarshal(ids)),
		},
		fields: call.Fields,
	}
}

var placeholder = regexp.MustCompile(`\$\{([^}]*)\}`)

// fill replaces each ${NAME} that has a value. It does so in one pass, so that a value such as "${id}" stays as it is.
func (p placeholders) fill(template string, insideJSON bool) string {
	return placeholder.ReplaceAllStringFunc(template, func(match string) string {
		name := match[2 : len(match)-1]
		if value, ok := p.json[name]; ok {
			return value
		}
		value, ok := p.texts[name]
		if fieldName, isField := strings.CutPrefix(name, scenario.FieldPrefix); isField {
			value, ok = "", true
			if fieldValue := provider.Field(p.fields, fieldName); fieldValue != nil {
				value = fmt.Sprint(fieldValue)
			}
		}
		switch {
		case !ok:
			return match
		case insideJSON:
			quoted := mustMarshal(value)
			return string(quoted[1 : len(quoted)-1])
		default:
			return value
		}
	})
}

// fieldsOf returns the fields of a stubbed response's body, or nil if answer is nil or its body is not an object.
func (p placeholders) fieldsOf(answer *scenario.Answer) map[string]any {
	if answer == nil {
		return nil
	}
	if text, isText := answer.Body.Data.(string); isText {
		return objectIn([]byte(p.fill(text, true)))
	}
	fields, _ := p.fillAll(answer.Body.Plain()).(map[string]any)
	return fields
}

// fillAll replaces each ${NAME} in all texts of a body.
func (p placeholders) fillAll(body any) any {
	return mapTexts(body, func(text string) any { return p.fill(text, false) })
}

// mapTexts returns a copy of a plain JSON value in which each text is replaced.
func mapTexts(body any, replace func(string) any) any {
	switch data := body.(type) {
	case string:
		return replace(data)
	case []any:
		list := make([]any, len(data))
		for i, item := range data {
			list[i] = mapTexts(item, replace)
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(data))
		for name, value := range data {
			object[name] = mapTexts(value, replace)
		}
		return object
	default:
		return data
	}
}
