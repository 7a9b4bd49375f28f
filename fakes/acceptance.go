package fakes

import (
	"cmp"
	"fmt"
	"net/http"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// acceptance is what the service remembers of a call that it accepted. Its zero value stands for a call that it did not
// accept.
type acceptance struct {
	id          string
	key         string         // its key in Service.acceptances; empty for none
	request     string         // the whole call, to compare it with later calls that have the same key
	replyFields map[string]any // the fields of the first reply, which a replay gets again
	replayed    bool           // a call with the same key was accepted before, so this call did nothing new
}

// accept carries out a call, and records its effect under the ID of its operation. If the call has a known idempotency
// key, it is a replay: it gets the first acceptance again, and nothing new is done. If that key came with a different
// request before, accept returns the status of a refusal instead.
//
// The key's setting `reused` is that status. If it is 2xx, the different request is not refused, but counts as a
// replay. That is how Web Push works: a message with a known Topic replaces the first one, so the user still sees one
// message.
func (s *Service) accept(operation int, call call) (accepted acceptance, refusalStatus int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	request, key := call.method+" "+call.path+" "+string(mustMarshal(call.Fields)), ""
	if call.Key != "" && call.definition.Key.ReplaysAnswer() {
		key = call.Key
		reused := cmp.Or(call.definition.Key.Reused, http.StatusUnprocessableEntity)
		replaces := scenario.IsSuccess(reused)
		if replaces {
			key += " " + call.path // only a message to the same receiver is replaced
		}
		accepted, accepted.replayed = s.acceptances[key]
		if accepted.replayed && accepted.request != request && !replaces {
			return acceptance{}, reused
		}
	}
	if !accepted.replayed {
		accepted = acceptance{id: idOf(call), key: key, request: request}
		if accepted.id == "" {
			accepted.id = s.newID(call)
		}
		if key != "" {
			s.acceptances[key] = accepted
		}
		if call.Ref != "" {
			s.idsByRef[call.Ref] = append(s.idsByRef[call.Ref], accepted.id)
		}
		s.effects++
		s.gate.AddEffects(history.Effect{
			Place: s.name, Kind: history.CallEffect, Object: call.Name, ID: call.Key, After: call.content(),
			Transaction: s.effects, Operation: operation,
		})
	}
	return accepted, 0
}

// content is all that a call says, as a plain JSON value.
func (c *call) content() map[string]any {
	content := map[string]any{"method": c.method, "path": c.path, "fields": c.Fields}
	if !c.structured && c.Body != "" {
		content["body"] = c.Body
	}
	return content
}

// newID returns the next id, such as push-msg-0001. The caller holds the mutex.
func (s *Service) newID(call call) string {
	prefix, format := call.definition.ID, "%s%d"
	if prefix == "" {
		prefix, format = s.name+"-msg-", "%s%04d"
	}
	s.lastIDs[prefix]++
	return fmt.Sprintf(format, prefix, s.lastIDs[prefix])
}

// saveReply keeps the fields of a reply, for later calls about the same id, and for replays of the same call.
func (s *Service) saveReply(accepted acceptance, fields map[string]any) {
	if accepted.id == "" || accepted.replayed {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.objects[accepted.id] = fields
	if accepted.key != "" {
		accepted.replyFields = fields
		s.acceptances[accepted.key] = accepted
	}
}
