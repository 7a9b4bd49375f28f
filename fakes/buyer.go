package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file has the buyer, who pays on a service's page (see scenario.Page), and cards that are declined.

// offerOf returns the offer that an object is now, or nil.
func (s *Service) offerOf(object map[string]any) *scenario.Offer {
	if s.page == nil {
		return nil
	}
	offers := s.page.call.Page.Offers
	if at := slices.IndexFunc(offers, func(o scenario.Offer) bool { return holds(o.If, object) }); at >= 0 {
		return &offers[at]
	}
	return nil
}

// visit lets the buyer of a worker pay, and sends them back to the shop. One whose card is declined goes back all the same.
func (s *Service) visit(op history.Operation, call call, isDeclined bool) (reply, acceptance) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	id, page := idOf(call), call.definition.Page
	offer, object := s.offerOf(s.objects[id]), s.whole(id)
	back := reply{status: http.StatusOK, headers: map[string]string{}}
	for _, name := range page.Returns {
		if to := textOf(object[name]); to != "" {
			back.status, back.headers["Location"] = http.StatusSeeOther, strings.ReplaceAll(to, cmp.Or(page.Fills, id), id)
		}
	}
	switch {
	case s.visited[op.WorkerID] == id:
		return back, acceptance{}
	case s.visited[op.WorkerID] != "":
		return refusal(http.StatusConflict, "a buyer pays only once in a job"), acceptance{}
	case offer == nil:
		return refusal(http.StatusNotFound, id+" is not open for payment"), acceptance{}
	}
	call.Fields, s.visited[op.WorkerID] = map[string]any{"amount": object[offer.Amount], "currency": object["currency"]}, id
	if back.body = mustMarshal(call.Fields); isDeclined {
		if len(back.headers) == 0 { // the buyer has stayed on the shop's own page
			s.objects[id] = withFields(s.objects[id], call.definition.Declined, object)
		}
		return back, acceptance{declined: true}
	}
	for _, each := range page.Pays {
		if object = s.whole(id); !holds(each.If, object) {
			continue
		}
		for _, made := range each.Makes.Entries {
			madeID := textOf(withFields(nil, made.Value, object)["id"])
			s.objects[madeID] = withFields(s.objects[madeID], made.Value, object)
			s.addTo(made.Name, madeID)
		}
		s.objects[id] = withFields(s.objects[id], each.Set, object)
	}
	s.addEffect(op.ID, call)
	return back, acceptance{id: id}
}

// awaitWebhooks keeps the buyer on the page until each event of the payment has had its first attempt.
func (c *serviceCall) awaitWebhooks() {
	s := c.server.service
	isWaiting := func() bool {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		return s.unanswered[c.op.ID] > 0 && !s.isBuyerHasty
	}
	for end := s.gate.Date().Add(c.call.definition.Page.Waits); isWaiting() && s.gate.Date().Before(end) && c.callerCtx.Err() == nil; {
		s.Outside.Time.Sleep(eventGap, c.callerCtx.Done())
	}
}

// HurryBuyers sends each buyer back to the shop without waiting for webhooks, from now on.
func (s *Service) HurryBuyers() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isBuyerHasty = true
}

// PayFor lets the buyer of a client that has ended pay the offer that a text names, as a browser would with the shop's last
// reply. It does nothing if that buyer has been at the page, or if no endpoint would hear of it.
func (s *Server) PayFor(text string) {
	if s.service == nil {
		return
	}
	id := s.service.offerIn(text, s.id)
	if id == "" {
		return
	}
	page := s.service.page
	c := &serviceCall{gatedCall: gatedCall{server: s}, call: newCall(page.method, strings.Replace(page.call.Get[0], "{id}", id, 1))}
	c.call.Name, c.call.definition, c.call.Kind, c.call.Fields = page.name, page.call, history.RequestCall, map[string]any{"id": id}
	op := s.operationOf(c.call)
	op.Observed = true
	c.op, c.entry = s.service.arrive(op, c.call)
	c.noteOutcome(history.Replied, c.carryOut().status)
	s.gate.Observe(c.op)
}

func (s *Service) offerIn(text string, buyer history.WorkerID) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.visited[buyer] != "" || len(s.endpointsFor("")) == 0 {
		return ""
	}
	for _, id := range slices.Sorted(maps.Keys(s.objects)) {
		offer := s.offerOf(s.objects[id])
		if offer != nil && regexp.MustCompile(regexp.QuoteMeta(fmt.Sprint(s.objects[id][offer.KnownBy]))+`(\D|$)`).MatchString(text) { // cs_1 is not cs_12
			return id
		}
	}
	return ""
}

const expiryField = "expires_at"

// addExpiry gives a new offer the time at which it expires.
func (s *Service) addExpiry(fields map[string]any) {
	if offer := s.offerOf(fields); offer != nil && offer.Expires > 0 && fields[expiryField] == nil {
		fields[expiryField] = numberOf(s.gate.Date().Add(offer.Expires).Unix())
	}
}

// expireLater lets a new offer expire, unless it is paid by then. Without an endpoint, the job may only pretend that it is
// paid, so it stays as it is. The caller holds the mutex.
func (s *Service) expireLater(id string) {
	at, err := strconv.ParseInt(textOf(s.objects[id][expiryField]), 10, 64)
	if err != nil || len(s.endpointsFor("")) == 0 {
		return
	}
	s.later(max(0, time.Unix(at, 0).Sub(s.gate.Date())), func() {
		s.change(0, func() {
			s.mutex.Lock()
			defer s.mutex.Unlock()
			if offer := s.offerOf(s.objects[id]); offer != nil {
				s.objects[id] = withFields(s.objects[id], offer.Expired, nil)
			}
		})
	})
}

// Decline declines the next calls with a name, a number of times.
func (s *Service) Decline(call string, times int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.declines[call] = times
}

// isDeclined reports whether a call is declined, and counts it. The repeat of a call that has succeeded is not.
func (s *Service) isDeclined(call call) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if _, isReplay := s.acceptances[call.Key]; isReplay || s.declines[call.Name] == 0 {
		return false
	}
	s.declines[call.Name]--
	return true
}

// decline leaves the failed object of a call, and returns Stripe's error (https://docs.stripe.com/declines).
func (s *Service) decline(call call) reply {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	details := map[string]any{"type": "card_error", "code": "card_declined", "decline_code": "generic_decline", "message": "Your card was declined."}
	if call.definition.Declined.Len() > 0 {
		id := cmp.Or(idOf(call), s.declinedAs[call.Key])
		if id == "" {
			id = s.newID(call)
			s.addTo(call.path, id)
		}
		if call.Key != "" {
			s.declinedAs[call.Key] = id
		}
		object := merge(merge(map[string]any{"id": id}, s.objects[id]), call.Fields)
		s.objects[id] = withFields(object, call.definition.Declined, object)
		details[textOf(s.objects[id]["object"])] = s.whole(id)
	}
	return reply{status: http.StatusPaymentRequired, body: append(mustMarshal(map[string]any{"error": details}), '\n')}
}

// withFields returns a copy of an object with further fields, whose placeholders have the fields of another. A placeholder
// without a value sets nothing.
func withFields(object map[string]any, fields yaml.Map[yaml.Value], from map[string]any) map[string]any {
	changed := map[string]any{}
	maps.Copy(changed, object)
	for _, each := range fields.Entries {
		if value := filled(each.Value.Plain(), from); value != nil || each.Value.Plain() == nil {
			changed[each.Name] = value
		}
	}
	return changed
}

// filled replaces each ${NAME} in a plain JSON value with that field. A text that is only a placeholder gets the field's type.
func filled(template any, fields map[string]any) any {
	return mapTexts(template, func(text string) any {
		if match := placeholder.FindStringSubmatch(text); match != nil && match[0] == text {
			return field(fields, match[1])
		}
		return placeholder.ReplaceAllStringFunc(text, func(match string) string { return textOf(field(fields, match[2:len(match)-1])) })
	})
}

// textOf is empty for nil.
func textOf(value any) string {
	if value == nil {
		return ""
	}
	return fmt.Sprint(value)
}

func numberOf(value int64) json.Number { return json.Number(strconv.FormatInt(value, 10)) }
