package step

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lostreply/fakes/provider"
	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Send sends an HTTP request to a worker, such as a webhook, and checks the reply. With As, the step does not wait
// for the reply, so the next step can hold the worker. A later wait step can wait for the reply. No reply is
// expected from a killed worker.
type Send struct {
	At      yaml.Position    `key:"-"`
	To      yaml.Text        `key:"to,required" doc:"The worker."`
	Post    yaml.Text        `key:"post" one:"method" doc:"The path, or a URL with its port: http://localhost:3000/webhooks."`
	Get     yaml.Text        `key:"get" one:"method" doc:"A GET instead."`
	Put     yaml.Text        `key:"put" one:"method" doc:"A PUT instead."`
	Patch   yaml.Text        `key:"patch" one:"method" doc:"A PATCH instead."`
	Delete  yaml.Text        `key:"delete" one:"method" doc:"A DELETE instead."`
	JSON    *yaml.Value      `key:"json" most:"body" doc:"The body, sent as JSON."`
	Form    yaml.Map[string] `key:"form" most:"body" doc:"The body, sent as a form."`
	Body    string           `key:"body" most:"body" doc:"The body as text."`
	File    yaml.Text        `key:"file" most:"body" doc:"A file with the body, relative to the scenario. One that ends in .json is sent as JSON."`
	Headers yaml.Map[string] `key:"headers" doc:"More headers."`
	Sign    *Signature       `key:"sign" doc:"Sign it as a webhook."`
	Times   int              `key:"times" min:"1" doc:"Send it this many times, one after the other. Default: 1."`
	Status  Statuses         `key:"status" doc:"The expected response status, or a list of those allowed. Default: any 2xx. In a race, it judges the first response."`
	Replies scenario.Strings `key:"replies" doc:"Substrings that the response body must contain."`
	Capture yaml.Map[Source] `key:"capture" doc:"Values to take from the response, by name, for ${captured.NAME} in later steps and checks."`
	Session string           `key:"session" doc:"The requests of one session share their cookies. Default: one for all."`
	Retry   *bool            `key:"retry" doc:"With false, it is not retried after a fault, as by a browser. Default: true."`
	Label   string           `key:"label" doc:"The value of the column label in the tables requests and attempts."`
	As      yaml.Text        `key:"as" doc:"The request's name. The step does not wait for the reply; wait: {reply: NAME} does."`
	// For is a client on whose behalf the request is sent, ahead of time. If it succeeds, the client's own request later gets
	// this response. The step does not wait. Only a search sets it.
	For yaml.Text

	method   string
	target   *url.URL
	title    string // the method and the path before captured values are in place, so that it is the same in each run
	fromFile string // the content of File
}

// Statuses is a list of HTTP statuses. A file may give a single one without a list.
type Statuses []int

// DecodeStrict decodes a status or a list of statuses.
func (s *Statuses) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	*s = decodeNumbers(dec, node, "an HTTP status", 100, 599)
}

// StrictSchema returns the JSON Schema for a status or a list of statuses.
func (Statuses) StrictSchema(*yaml.Generator) map[string]any { return schemaOfNumbers(100, 599) }

// Encoded returns the YAML form: the only status, or the list.
func (s Statuses) Encoded() any {
	if len(s) == 1 {
		return s[0]
	}
	return []int(s)
}

// Traits returns the step's properties.
func (*Send) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.GivesWork }

// Doc returns the step's description for the language reference.
func (*Send) Doc() string { return "Send an HTTP request to a worker, such as a webhook." }

// TargetWorker returns the name of the worker that gets the request.
func (s *Send) TargetWorker() string { return s.To.Value }

// StoryText returns the request's method and path.
func (s *Send) StoryText() string { return s.method + " " + s.target.Path }

// SetTarget sets the request's method and its path or URL. An unsupported method becomes GET.
func (s *Send) SetTarget(method, target string) {
	*cmp.Or(s.targets()[method], &s.Get) = yaml.Text{Value: target}
}

func (s *Send) targets() map[string]*yaml.Text {
	return map[string]*yaml.Text{
		http.MethodPost: &s.Post, http.MethodGet: &s.Get, http.MethodPut: &s.Put, http.MethodPatch: &s.Patch,
		http.MethodDelete: &s.Delete,
	}
}

// Plan finds out the request's method and URL, and checks that the worker can reply.
func (s *Send) Plan(p *scenario.Plan) {
	for method, target := range s.targets() {
		if *target != (yaml.Text{}) {
			s.method = method
			s.parseURL(p, *target)
			s.title, _, _ = strings.Cut(method+" "+target.Value, "?")
		}
	}
	if s.File.Value != "" {
		s.readFile(p)
	}
	if s.Sign != nil {
		s.Sign.plan(p, s.At)
	}
	if len(s.Replies) > 0 {
		p.CountCheck(true)
	}
	for _, each := range s.Capture.Entries {
		validateRegex(p, each.Value.Regex)
		p.MarkCaptured(each.At, each.Name)
	}
	p.MustNotBeScheduled(s.To)
	if s.For.Value == "" {
		s.register(p)
		s.lint(p)
		return
	}
	p.LiveWorker(s.To)
	planClient(p, s.For)
}

// readFile reads the body before anything starts.
func (s *Send) readFile(p *scenario.Plan) {
	path := s.File.Value
	if !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(p.Scenario.File), path)
	}
	content, err := input.ReadFile(path)
	if err != nil {
		p.Problemf(s.File.At, "the body can't be read: %v. Its path is relative to the scenario", err)
	}
	s.fromFile = string(content)
}

// lint warns if this step waits for the reply, and the next step is a breakpoint for the same worker. Breakpoints are
// set from the start, so the worker may be held before it replies. Then this step would wait forever.
func (s *Send) lint(p *scenario.Plan) {
	steps := p.Scenario.Steps
	next := slices.IndexFunc(steps, func(each scenario.Step) bool { return each.Action == scenario.Action(s) }) + 1
	if next == len(steps) || s.As.Value != "" {
		return
	}
	breakpoint, ok := steps[next].Action.(*Breakpoint)
	if ok && slices.Contains(breakpoint.Worker.Values(), s.To.Value) {
		p.Warnf(s.At, "the next step holds worker %s, which may not have replied by then: %s", s.To.Value, useAsHint)
	}
}

// useAsHint is the advice for a step that waits for the reply of a held worker.
const useAsHint = "give the request a name (as: NAME), so that this step does not wait, " +
	"and add wait: {reply: NAME} later"

// parseURL reads the path or URL of the request.
func (s *Send) parseURL(p *scenario.Plan, text yaml.Text) {
	target, err := url.Parse(text.Value)
	switch {
	case scenario.BeginsWithCapture(text.Value):
		target = &url.URL{Path: text.Value}
	case err != nil:
		p.Problemf(text.At, "%v", err)
	case target.Scheme == "https":
		p.Problemf(text.At, "requests are sent without TLS: write http://, and the port on which the worker listens")
	case !strings.HasPrefix(target.Path, "/") || (target.Scheme == "http") != (target.Host != ""):
		p.Problemf(text.At, "%q is neither a path such as /webhooks nor a URL such as http://localhost:3000/webhooks",
			text.Value)
	}
	s.target = target
}

// parseCapturedURL reads the target again, now that its captured values are in place. A captured link has the public
// address of the site, of which only the path and the query apply to a worker.
func (s *Send) parseCapturedURL() error {
	target, err := url.Parse(s.targets()[s.method].Value)
	if err != nil || !strings.HasPrefix(target.Path, "/") {
		return fixture.Inconclusive{Reason: fmt.Sprintf("%q is neither a path nor a URL", s.targets()[s.method].Value)}
	}
	target.Scheme, target.Host, target.Fragment = s.target.Scheme, s.target.Host, ""
	s.target = target
	return nil
}

// requests holds the requests of the steps planned so far.
type requests struct {
	any   bool // there is one
	named []*namedRequest
}

type namedRequest struct {
	*Send
	to      history.WorkerID
	awaited bool // by a wait step
}

// register keeps a request with a name for later wait steps.
func (s *Send) register(p *scenario.Plan) {
	worker := p.LiveWorker(s.To)
	if worker == nil {
		return
	}
	all := scenario.State[requests](p)
	all.any = true
	for _, other := range all.named {
		if other.to == worker.WorkerID && !other.awaited {
			worker.MarkOverlapping()
		}
		if other.As.Value == s.As.Value {
			p.Problemf(s.As.At, "a second request is called %s", s.As.Value)
		}
	}
	if s.As.Value == "" {
		p.RunnableWorker(s.To)
		return
	}
	request := &namedRequest{Send: s, to: worker.WorkerID}
	all.named = append(all.named, request)
	if s.Times > 1 {
		p.Problemf(s.At, "`times` waits for each reply, but `as` does not wait: leave one of them out")
	}
	p.AtEnd(func() {
		if !request.awaited && len(s.Status)+len(s.Replies)+len(s.Capture.Entries) > 0 {
			p.Problemf(s.At, "no step checks the reply: add wait: {reply: %s}, or leave out status and replies",
				s.As.Value)
		}
	})
}

// awaitedRequest returns the step that sent the named request, and marks its reply as awaited.
func awaitedRequest(p *scenario.Plan, name yaml.Text) *Send {
	var names []string
	for _, each := range scenario.State[requests](p).named {
		if each.As.Value == name.Value {
			if each.awaited {
				p.Problemf(name.At, "an earlier step already waited for the reply to %s", name.Value)
			}
			each.awaited = true
			return each.Send
		}
		names = append(names, each.As.Value)
	}
	p.Problemf(name.At, "%s (named with `as` in an earlier send)", yaml.Unknown("request", name.Value, names))
	return nil
}

// Do sends the request, and checks its reply unless the request has a name.
func (s *Send) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if fx.Scenario().Captures() {
		if err := s.parseCapturedURL(); err != nil {
			return nil, err
		}
	}
	build := func() (*http.Request, []byte, error) { return s.request(fx.Time.Now()) }
	if s.For.Value != "" {
		return nil, s.sendEarly(ctx, fx, build)
	}
	var entries []report.Entry
	for range max(s.Times, 1) {
		sent, err := fx.Send(ctx, s.To.Value, fixture.Request{
			Build: build, Title: s.title, Label: s.Label, Session: s.Session, Statuses: s.Status,
			NeverRetries: s.Retry != nil && !*s.Retry,
		})
		if err != nil {
			return entries, err
		}
		if s.As.Value != "" {
			fx.RememberRequest(s.As.Value, sent)
			return []report.Entry{s.entry("%s to %s as %s", s.StoryText(), s.To.Value, s.As.Value)}, nil
		}
		checked, err := s.checkReply(ctx, fx, sent)
		entries = append(entries, checked...)
		if err != nil {
			return entries, err
		}
	}
	return entries, nil
}

// sendEarly sends the request on behalf of the client in s.For.
func (s *Send) sendEarly(ctx context.Context, fx *fixture.Fixture, build fixture.BuildRequest) error {
	workers, err := workersNamed(fx, scenario.Names{s.For, s.To})
	if err != nil {
		return err
	}
	request, _, err := build()
	if err != nil {
		return err
	}
	return fixture.SendEarly(ctx, workers[0], workers[1], request)
}

func (s *Send) entry(format string, arguments ...any) report.Entry {
	return report.Entry{Kind: report.Sent, Text: fmt.Sprintf(format, arguments...), At: fileAndLine(s.At)}
}

// request creates the request. Each one is signed again, with the current time, as real senders do.
func (s *Send) request(now time.Time) (*http.Request, []byte, error) {
	body, contentType := cmp.Or(s.Body, s.fromFile), ""
	switch {
	case filepath.Ext(s.File.Value) == ".json":
		contentType = "application/json"
	case s.JSON != nil:
		text, err := json.Marshal(s.JSON.Plain())
		if err != nil {
			return nil, nil, err
		}
		body, contentType = string(text), "application/json"
	case len(s.Form.Entries) > 0:
		fields := url.Values{}
		for _, field := range s.Form.Entries {
			fields.Set(field.Name, field.Value)
		}
		body, contentType = fields.Encode(), "application/x-www-form-urlencoded"
	}
	request, err := http.NewRequest(s.method, s.target.String(), strings.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	if contentType != "" {
		request.Header.Set("Content-Type", contentType)
	}
	for _, header := range s.Headers.Entries {
		request.Header.Set(header.Name, header.Value)
	}
	if s.Sign != nil {
		s.Sign.sign(request.Header, s.target.String(), body, now)
	}
	return request, []byte(body), nil
}

// checkReply waits for the reply, and checks its status and body.
func (s *Send) checkReply(ctx context.Context, fx *fixture.Fixture, sent *fixture.SentRequest) ([]report.Entry, error) {
	remedy := "release it or inject a fault first"
	if s.As.Value == "" {
		remedy = useAsHint
	}
	reply, err := sent.Await(ctx, remedy)
	if err != nil {
		return nil, err
	}
	line := check.CompareStatus(s.To.Value, s.StoryText(), s.Status, reply.Status, reply.Body)
	if line.Verdict != check.Pass {
		return []report.Entry{checkEntry(line, s.At, append([]string{reply.Origin}, sent.LastLines()...))}, nil
	}
	entries := []report.Entry{s.entry("%s to %s: %d", s.StoryText(), s.To.Value, reply.Status)}
	if s.As.Value != "" {
		entries[0] = s.entry("%s: %d", s.As.Value, reply.Status)
	}
	for _, text := range s.Replies {
		entries = append(entries, checkEntry(check.CompareReply(s.To.Value, text, reply.Body), s.At, nil))
	}
	return entries, s.captureFrom(fx, reply)
}

// Signature signs a request, as the sender of a webhook does. It has one scheme, with the secret that the worker also
// has. scenario.Scheme cites the sources of the named schemes.
type Signature struct {
	Stripe   string `key:"stripe" one:"scheme" min:"1" doc:"Stripe's secret, with its whsec_."`
	GitHub   string `key:"github" one:"scheme" min:"1" doc:"GitHub's secret."`
	Standard string `key:"standard" one:"scheme" pattern:"^(whsec_)?[A-Za-z0-9+/]+=*$" doc:"The secret for Standard Webhooks, in base64. The same body gets the same webhook-id, unless headers has one."`
	HMAC     *HMAC  `key:"hmac" one:"scheme" doc:"Any other scheme, described as in a service file."`
}

// HMAC is a signing scheme with its secret.
type HMAC struct {
	Secret string `key:"secret,required" min:"1" doc:"The secret."`
	scenario.SigningRules
}

func (s *Signature) scheme() *HMAC {
	for name, secret := range map[string]string{"stripe": s.Stripe, "github": s.GitHub, "standard": s.Standard} {
		if rules, _ := scenario.Scheme(name); secret != "" {
			return &HMAC{secret, rules}
		}
	}
	return s.HMAC
}

func (s *Signature) plan(p *scenario.Plan, at yaml.Position) {
	scheme := s.scheme()
	if scheme == nil {
		return // the decoder has reported it
	}
	if _, err := scheme.KeyOf(scheme.Secret); err != nil {
		p.Problemf(at, "the secret of sign is not %s: %v", scheme.Key, err)
	}
	for _, problem := range scheme.Validate() {
		p.Problemf(problem.At, "%s", problem.Message)
	}
}

// sign adds the headers with the signature of a body that is sent to an address at the given time.
func (s *Signature) sign(header http.Header, address, body string, at time.Time) {
	id := cmp.Or(header.Get("Webhook-Id"), fmt.Sprintf("msg_%x", sha256.Sum256([]byte(body))))
	message := provider.Message{
		Body: []byte(body), Values: map[string]any{"event": map[string]any{"id": id, "created": at}},
		IsForm: header.Get("Content-Type") == "application/x-www-form-urlencoded",
	}
	scheme := s.scheme()
	rules := &scenario.Signing{SigningRules: scheme.SigningRules}
	signed, _ := message.Signed(rules, []string{scheme.Secret}, address, at)
	maps.Copy(header, signed)
}
