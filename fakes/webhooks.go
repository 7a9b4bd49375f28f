package fakes

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// This file sends a service's events: see scenario.Webhooks. Each delivery is an operation of the service itself.

// Outside is how a service reaches the programs of its run.
type Outside struct {
	Time Timer
	Work *realtime.Work
	// Endpoints get all events, beside those that programs register.
	Endpoints []*url.URL
	// Dial connects to the program that serves an endpoint. The connection is nil if none listens.
	Dial func(endpoint *url.URL) (_ net.Conn, program string)
	// Secrets returns those values of a program's variables that begin with a prefix.
	Secrets func(program, prefix string) []string
}

const (
	// eventDelay lets a program save the reply to a call before the call's event comes, as it mostly can in reality.
	eventDelay = time.Second
	// eventGap lets a handler finish before the next event, unless it waits for something.
	eventGap = 100 * time.Millisecond
	// After a failure, the pause is firstRetry. It is four times as long after each further one, up to longestRetry.
	firstRetry, longestRetry = 4 * time.Second, 6 * time.Hour
	// ownSecret follows WebhookSignature.Secret if the program has none of its own. An endpoint that it registers gets that.
	ownSecret = "lostreply"
)

// webhook is one event for one endpoint.
type webhook struct {
	history.Webhook
	body   []byte
	to     *url.URL
	secret string // that of a registered endpoint
	made   time.Time
}

// change runs a function that may change objects, and makes their events. The cause is the ID of an operation, or 0.
func (s *Service) change(cause int, do func()) {
	s.processing.Lock()
	defer s.processing.Unlock()
	if s.webhooks == nil {
		do()
		return
	}
	s.mutex.Lock()
	before := maps.Clone(s.objects)
	s.mutex.Unlock()
	do()
	s.mutex.Lock()
	defer s.mutex.Unlock()
	changed := slices.DeleteFunc(slices.Sorted(maps.Keys(s.objects)), func(id string) bool { return reflect.DeepEqual(before[id], s.objects[id]) })
	for _, kind := range s.webhooks.Types {
		for _, id := range changed {
			if isSentFor(kind, before[id], s.objects[id]) {
				s.addEvent(kind.Type, id, cause)
			}
		}
	}
	for _, id := range changed {
		if before[id] == nil {
			s.expireLater(id)
		}
	}
}

// isSentFor reports whether the change of an object sends an event. Before is nil for a new object.
func isSentFor(kind scenario.WebhookType, before, after map[string]any) bool {
	if len(kind.Changes) == 0 {
		return holds(kind.If, after) && !holds(kind.If, before)
	}
	return before != nil && holds(kind.If, after) &&
		slices.ContainsFunc(kind.Changes, func(name string) bool { return !reflect.DeepEqual(before[name], after[name]) })
}

// addEvent makes an event about an object, and sends it to each endpoint that wants it. The caller holds the mutex.
func (s *Service) addEvent(kind, about string, cause int) {
	id, now := s.nextID(s.webhooks.ID), s.gate.Date()
	event, _ := filled(s.webhooks.Body.Plain(), map[string]any{"id": id, "type": kind, "time": now.Unix(), "object": s.whole(about)}).(map[string]any)
	s.objects[id] = event
	s.addTo(s.webhooks.List, id)
	body, _ := json.MarshalIndent(event, "", "  ") // it was read from JSON or YAML
	for _, each := range s.endpointsFor(kind) {
		each.Webhook, each.body, each.made = history.Webhook{ID: id, Type: kind, Cause: cause}, body, now
		if s.isWithholding {
			s.withheld = append(s.withheld, each)
		} else {
			s.send(each, eventDelay)
		}
	}
}

// endpointsFor returns a webhook with only its address for each endpoint that wants a type of events, or any type if that is
// empty. The caller holds the mutex.
func (s *Service) endpointsFor(kind string) (all []webhook) {
	if s.Outside == nil || s.webhooks == nil {
		return nil
	}
	given := slices.Clone(s.Outside.Endpoints)
	for _, item := range s.collections[s.webhooks.Endpoints] {
		registered := s.objects[item.id]
		to, err := scenario.ParseEndpoint(textOf(registered["url"]))
		if err != nil {
			continue
		}
		hasSamePath := func(other *url.URL) bool { return other.Path == to.Path }
		if at := slices.IndexFunc(s.Outside.Endpoints, hasSamePath); at >= 0 { // the user knows better where it listens
			to, given = s.Outside.Endpoints[at], slices.DeleteFunc(given, hasSamePath)
		}
		if types, _ := registered["enabled_events"].([]any); kind == "" || slices.Contains(types, "*") || slices.Contains(types, any(kind)) {
			// A program that registers at each start keeps only the last secret, and so refuses what the others get.
			all = slices.DeleteFunc(all, func(other webhook) bool { return hasSamePath(other.to) })
			all = append(all, webhook{to: to, secret: textOf(registered["secret"])})
		}
	}
	for _, to := range given {
		all = append(all, webhook{to: to})
	}
	return all
}

// send delivers a webhook after a delay, and after those that were sent before. The caller holds the mutex.
func (s *Service) send(w webhook, delay time.Duration) {
	delay = max(delay, s.lastDue.Add(eventGap).Sub(s.gate.Date()))
	s.lastDue, s.sent = s.gate.Date().Add(delay), append(s.sent, w)
	s.unanswered[w.Cause]++
	s.attempt(w, delay, firstRetry)
}

// attempt delivers a webhook after a delay. If that fails, the next attempt comes after a pause. The caller holds the mutex.
func (s *Service) attempt(w webhook, delay, pause time.Duration) {
	rewinds := s.rewinds
	s.later(delay, func() {
		hasSucceeded := s.deliver(w)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if s.rewinds != rewinds {
			return
		}
		if pause == firstRetry {
			s.unanswered[w.Cause]--
		}
		if !hasSucceeded && s.gate.Date().Sub(w.made) < s.webhooks.Retries {
			s.attempt(w, pause, min(4*pause, longestRetry))
		}
	})
}

// later runs a task after a delay, unless the service is rewound or closed by then. The caller holds the mutex.
func (s *Service) later(delay time.Duration, task func()) {
	if !s.closed {
		s.alarms = append(s.alarms, s.Outside.Time.After(delay, func() { beside(s.Outside.Work, task) }))
	}
}

// cancelLater drops the tasks that have not begun. The caller holds the mutex.
func (s *Service) cancelLater() {
	for _, stop := range s.alarms {
		stop()
	}
	s.alarms = nil
}

// deliver makes one attempt, and reports whether it has got a 2xx. The caller is a task of Work.
func (s *Service) deliver(w webhook) bool {
	conn, program := s.Outside.Dial(w.to)
	header := http.Header{"Content-Type": {"application/json; charset=utf-8"}, "User-Agent": {s.displayName}, "Connection": {"close"}}
	header.Set("X-Forwarded-Proto", "https") // as the proxy says at which TLS would end
	if signature := s.webhooks.Signature; signature != nil {
		secrets := s.Outside.Secrets(program, signature.Secret)
		if w.secret != "" {
			secrets = append(secrets, w.secret)
		} else if len(secrets) == 0 {
			secrets = []string{signature.Secret + ownSecret}
		}
		header.Set(signature.Header, sign(signature, secrets, w.body, s.gate.Date()))
	}
	op := history.Operation{
		WorkerID: history.WorkerID{Worker: s.displayName, Incarnation: 1}, Kind: history.PeerCall, To: program, Server: program,
		Command: history.Command{Verb: http.MethodPost, Object: w.to.Path}, Webhook: &w.Webhook,
		Request: history.Message{Detail: w.Type, Raw: rawMessage(http.MethodPost+" "+w.to.RequestURI(), header, w.body)},
	}
	if conn == nil {
		s.gate.Admit(op, history.Request)
		return false
	}
	defer conn.Close()
	reply := exchange(s.gate, s.Outside.Time, s.Outside.Work, conn, op, &history.Sent{URL: w.to.String(), Header: header, Body: string(w.body)})
	return reply != nil && scenario.IsSuccess(reply.StatusCode)
}

func sign(signature *scenario.WebhookSignature, secrets []string, body []byte, now time.Time) string {
	values := placeholders{texts: map[string]string{"time": fmt.Sprint(now.Unix()), "body": string(body)}}
	header := values.fill(signature.Begins, false)
	for _, secret := range secrets {
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write([]byte(values.fill(signature.Signs, false)))
		values.texts["signature"] = hex.EncodeToString(mac.Sum(nil))
		header += values.fill(signature.Each, false)
	}
	return header
}

// WithholdWebhooks keeps all further events back, until SendWebhooks.
func (s *Service) WithholdWebhooks() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isWithholding = true
}

// SendWebhooks sends the events that were withheld, and reports whether there are any.
func (s *Service) SendWebhooks(newestFirst bool) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	all := s.withheld
	if s.withheld, s.isWithholding = nil, false; newestFirst {
		slices.Reverse(all)
	}
	for _, each := range all {
		s.send(each, 0)
	}
	return len(all) > 0
}

// RepeatWebhooks sends each event once more that was sent so far, and reports whether there are any.
func (s *Service) RepeatWebhooks() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	all := slices.Clone(s.sent)
	for _, each := range all {
		s.send(each, 0)
	}
	s.sent = all
	return len(all) > 0
}
