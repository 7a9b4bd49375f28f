package fakes

import (
	"cmp"
	"net/http"
	"strconv"

	"lostreply/harness/scenario"
)

// acceptance is what the service remembers of a call that it accepted. Its zero value stands for a call that it did not
// accept.
type acceptance struct {
	id       string
	key      string         // under which the service finds the acceptance again; empty for none
	request  string         // the whole call, to compare it with later calls that have the same key
	answered map[string]any // the fields of the default answer
	replayed bool           // a call with the same key was accepted before, so this call did nothing new
}

// accept does what a call asks for. If its key is known, the call gets the first acceptance again, and nothing new is
// done. If the key is known from a different call, accept returns the status of a refusal instead.
//
// With Web Push, a message with a known Topic replaces the previous one. That is `reused` below 300: the different call
// is accepted, but it counts as a replay, because the user still sees one message.
func (c *Service) accept(number int, call call) (accepted acceptance, refused int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	request, key := call.method+" "+call.path+" "+string(encoded(call.fields)), ""
	if call.key != "" && call.defined.Key.Repeats() {
		key = call.key
		reused := cmp.Or(call.defined.Key.Reused, http.StatusUnprocessableEntity)
		replaces := scenario.IsSuccess(reused)
		if replaces {
			key += " " + call.path // only a message to the same receiver is replaced
		}
		accepted, accepted.replayed = c.acceptances[key]
		if accepted.replayed && accepted.request != request && !replaces {
			return acceptance{}, reused
		}
	}
	if !accepted.replayed {
		accepted = acceptance{id: idOf(call), key: key, request: request}
		if accepted.id == "" {
			accepted.id = c.newID(call)
		}
		if key != "" {
			c.acceptances[key] = accepted
		}
		if call.ref != "" {
			c.idsByRef[call.ref] = append(c.idsByRef[call.ref], accepted.id)
		}
	}
	record := &c.journal[number-1]
	record.Accepted, record.Replayed, record.ID = true, accepted.replayed, accepted.id
	c.notify()
	return accepted, 0
}

// newID returns the next id, such as push-msg-0001. The caller holds the mutex.
func (c *Service) newID(call call) string {
	begins := call.defined.ID
	if begins == "" {
		begins = c.name + "-msg-"
	}
	c.lastIDs[begins]++
	number := strconv.Itoa(c.lastIDs[begins])
	if call.defined.ID != "" {
		return begins + number
	}
	return begins + "0000"[min(4, len(number)):] + number
}

// remember keeps the fields of a default answer, for later calls about the same id, and for replays of the same call.
func (c *Service) remember(accepted acceptance, fields map[string]any) {
	if accepted.id == "" || accepted.replayed {
		return
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.objects[accepted.id] = fields
	if accepted.key != "" {
		accepted.answered = fields
		c.acceptances[accepted.key] = accepted
	}
}
