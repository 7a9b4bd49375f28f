package fakes

import (
	"cmp"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// This file sends a provider's events. Each delivery is an operation of the service itself. The default timing follows
// https://docs.stripe.com/webhooks.

// WebhookConfig contains what a service needs to deliver webhooks to the programs under test.
type WebhookConfig struct {
	Time Timer
	Work *realtime.Work
	// Endpoints receive all events, in addition to the endpoints that programs register through the API.
	Endpoints []*url.URL
	// Dial connects to the program that serves an endpoint. The connection is nil if none listens.
	Dial func(endpoint *url.URL) (_ net.Conn, program string)
	// Secrets returns the values of a program's variables that match a pattern: see scenario.System.ValuesOf.
	Secrets func(program, pattern string) []string
}

const (
	// eventDelay gives a program time to commit a call's response before the call's webhook arrives, as is usual in
	// production.
	eventDelay = time.Second
	// eventGap lets a handler finish before the next event, unless it waits for something.
	eventGap = 100 * time.Millisecond
	// After a failure, the pause is firstRetry. It is four times as long after each further one, up to longestRetry.
	firstRetry, longestRetry = 4 * time.Second, 6 * time.Hour
	// retriesFor is how long an event is sent again until it gets a 2xx.
	retriesFor = 72 * time.Hour
	// ownSecret signs for a program that has no secret.
	ownSecret = "whsec_lostreply"
)

// webhook is one event for one endpoint.
type webhook struct {
	history.Webhook
	message         provider.Message
	to              *url.URL
	via             *url.URL // where the program listens, if that is not at to
	secret, version string   // those of a registered endpoint
	made            time.Time
}

// sendEvents sends each new event to each subscribed endpoint. If withhold is true, they are queued until
// SendWebhooks. The caller holds the mutex.
func (s *Service) sendEvents(cause int, withhold bool) {
	for _, event := range s.account.Events() {
		for _, each := range s.endpointsFor(event) {
			each.Webhook = history.Webhook{ID: event.ID, Type: event.Type, Cause: cause}
			each.message = event.Message(each.version)
			if s.isWithholding || withhold {
				s.withheld = append(s.withheld, each)
			} else {
				s.send(each, eventDelay)
			}
		}
	}
}

// endpointsFor returns an addressed but otherwise empty webhook for each endpoint that subscribes to the event, or to
// any type if the event is empty. The caller holds the mutex.
func (s *Service) endpointsFor(event provider.Event) (all []webhook) {
	if s.WebhookConfig == nil {
		return nil
	}
	if event.URL != "" {
		return s.endpointAt(event.URL)
	}
	kind, given := event.Type, slices.Clone(s.WebhookConfig.Endpoints)
	for _, registered := range s.registeredEndpoints() {
		to, err := scenario.ParseEndpoint(registered.URL)
		if err != nil {
			continue
		}
		hasSamePath := func(other *url.URL) bool { return other.Path == to.Path }
		if at := slices.IndexFunc(s.WebhookConfig.Endpoints, hasSamePath); at >= 0 { // the configured address wins
			to, given = s.WebhookConfig.Endpoints[at], slices.DeleteFunc(given, hasSamePath)
		}
		if kind == "" || slices.Contains(registered.Types, "*") || slices.Contains(registered.Types, kind) {
			// A program that registers on every start keeps only the last secret, and would reject the other
			// deliveries.
			all = slices.DeleteFunc(all, func(other webhook) bool { return hasSamePath(other.to) })
			all = append(all, webhook{to: to, secret: registered.Secret, version: registered.Version})
		}
	}
	for _, to := range given {
		all = append(all, webhook{to: to})
	}
	return all
}

// endpointAt addresses a webhook to the URL that its object names, unless that is invalid. The request keeps this URL,
// which a signature may cover, but a configured endpoint with the same path says where the program listens.
func (s *Service) endpointAt(address string) []webhook {
	to, err := url.Parse(address)
	if err != nil || to.Host == "" {
		return nil
	}
	to.Fragment = "" // it is neither sent nor signed; Twilio reads its connection overrides from it
	w := webhook{to: to}
	for _, given := range s.WebhookConfig.Endpoints {
		if given.Path == to.Path {
			w.via = given
		}
	}
	return []webhook{w}
}

// send delivers a webhook after a delay, and after those that were sent before. The caller holds the mutex.
func (s *Service) send(w webhook, delay time.Duration) {
	delay = max(delay, s.lastDue.Add(eventGap).Sub(s.gate.Date()))
	w.made = s.gate.Date()
	s.lastDue, s.sent = s.gate.Date().Add(delay), append(s.sent, w)
	s.unanswered[w.Cause]++
	s.attempt(w, delay, 0)
}

// attempt delivers a webhook after a delay, and retries it if that fails. retries counts the earlier attempts. The
// caller holds the mutex.
func (s *Service) attempt(w webhook, delay time.Duration, retries int) {
	s.schedule(delay, func() {
		hasSucceeded := s.deliver(w)
		s.mutex.Lock()
		defer s.mutex.Unlock()
		pause := min(4*delay, longestRetry)
		if retries == 0 {
			pause = firstRetry
			s.unanswered[w.Cause]--
		}
		switch pauses := s.delivery.Retries; {
		case hasSucceeded:
		case retries < len(pauses):
			s.attempt(w, pauses[retries], retries+1)
		case pauses == nil && s.gate.Date().Sub(w.made) < retriesFor:
			s.attempt(w, pause, retries+1)
		}
	})
}

// schedule runs a task after a delay, unless the service is closed first. The caller holds the mutex.
func (s *Service) schedule(delay time.Duration, task func()) {
	if !s.closed {
		s.alarms = append(s.alarms, s.WebhookConfig.Time.After(delay, func() { goTracked(s.WebhookConfig.Work, task) }))
	}
}

// cancelScheduled drops the tasks that have not begun. The caller holds the mutex.
func (s *Service) cancelScheduled() {
	for _, stop := range s.alarms {
		stop()
	}
	if s.alarms = nil; s.stopTimer != nil {
		s.stopTimer()
	}
}

// deliver makes one delivery attempt, and reports whether it got a 2xx. The caller must have called Work.Begin.
func (s *Service) deliver(w webhook) bool {
	conn, program := s.WebhookConfig.Dial(cmp.Or(w.via, w.to))
	header, body := w.message.Signed(s.delivery.Sign, s.secretsFor(w, program), w.to.String(), s.gate.Date())
	header.Set("Content-Type", "application/json; charset=utf-8")
	if w.message.IsForm {
		header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if password, hasPassword := w.to.User.Password(); hasPassword {
		(&http.Request{Header: header}).SetBasicAuth(w.to.User.Username(), password)
	}
	header.Set("User-Agent", s.displayName)
	header.Set("Connection", "close")
	header.Set("X-Forwarded-Proto", "https") // as a TLS-terminating proxy would
	op := history.Operation{
		WorkerID: history.WorkerID{
			Worker:      s.displayName,
			Incarnation: 1,
		},
		Kind:    history.PeerCall,
		To:      program,
		Server:  program,
		Command: history.Command{Verb: http.MethodPost, Object: w.to.Path},
		Webhook: &w.Webhook,
		Request: history.Message{
			Detail: w.Type,
			Raw:    rawMessage(http.MethodPost+" "+w.to.RequestURI(), header, body),
		},
	}
	if conn == nil {
		s.gate.Admit(op, history.Request)
		return false
	}
	defer conn.Close()
	reply := exchange(
		s.gate,
		s.WebhookConfig.Time,
		s.WebhookConfig.Work,
		conn,
		op,
		&history.Sent{URL: w.to.String(), Header: header, Body: string(body)},
	)
	return reply != nil && scenario.IsSuccess(reply.StatusCode)
}

// secretsFor returns the secrets with which a program may verify a webhook. There is at least one.
func (s *Service) secretsFor(w webhook, program string) (secrets []string) {
	for _, pattern := range s.delivery.Secret {
		if secrets = s.WebhookConfig.Secrets(program, pattern); len(secrets) > 0 {
			break
		}
	}
	if w.secret != "" || len(secrets) == 0 {
		secrets = append(secrets, cmp.Or(w.secret, ownSecret))
	}
	return secrets
}

// WithholdWebhooks queues all later webhooks instead of delivering them, until SendWebhooks is called.
func (s *Service) WithholdWebhooks() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.isWithholding = true
}

// SendWebhooks delivers the withheld webhooks and resumes normal delivery. It reports whether any were withheld.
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

// RedeliverWebhooks sends a duplicate of every webhook sent since the previous call or since ForgetWebhooks. It reports
// whether there were any.
func (s *Service) RedeliverWebhooks() bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	all := slices.Clone(s.sent)
	for _, each := range all {
		s.send(each, 0)
	}
	s.sent = nil
	return len(all) > 0
}

// ForgetWebhooks excludes the webhooks sent so far from RedeliverWebhooks.
func (s *Service) ForgetWebhooks() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.sent = nil
}
