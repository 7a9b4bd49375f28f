package fakes_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"lostreply/fakes"
	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/network"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// patience is the timeout for every wait. Only a failing test reaches it.
const patience = 20 * time.Second

// Service definitions, as in system.yaml. push has idempotency keys. sms has none, but can be queried for sent
// messages.
const (
	push = `calls:
  send: {post: /send, key: Idempotency-Key, answer: {body: '{"id":"${id}","replayed":${replayed}}'}}`
	sms = `calls:
  send: {post: /send, ref: ref, answer: {body: '{"id":"${id}"}'}}
  query: {get: /messages, ref: ref, answer: {body: '{"ref":"${ref}","count":${count},"ids":${ids}}'}}`
)

// holdAt is a policy that holds the first event with this name and phase.
type holdAt struct {
	name       string
	phase      history.Phase
	breakpoint *fault.Breakpoint
	done       bool
}

func newHoldAt(name string, phase history.Phase) *holdAt {
	return &holdAt{name: name, phase: phase, breakpoint: fault.NewBreakpoint()}
}

func (h *holdAt) Decide(e history.Event) *fault.Breakpoint {
	if h.done || !e.Has(h.name) || e.Phase != h.phase {
		return nil
	}
	h.done = true
	return h.breakpoint
}

type holdNothing struct{}

func (holdNothing) Decide(history.Event) *fault.Breakpoint { return nil }

// testService is a service, with a server for the first incarnation of worker a.
type testService struct {
	*fakes.Service
	t      *testing.T
	name   string
	gate   *fault.Gate
	url    string // the server's
	server *fakes.Server
	open   network.Shared
}

// journalRecord is a call that has arrived, with who made it.
type journalRecord struct {
	history.WorkerID
	history.Command
	history.Call
}

// Journal returns the calls that have arrived.
func (s *testService) Journal() (journal []journalRecord) {
	for _, op := range s.gate.History().Calls(s.name) {
		journal = append(journal, journalRecord{op.WorkerID, op.Command, *op.Call})
	}
	return journal
}

type counts struct{ Requests, Acceptances, Effects, Reads, Strays, Violations int }

// Counts returns the totals that checks see.
func (s *testService) Counts() counts {
	totals := map[string]int{}
	for _, total := range fakes.Journal(s.gate.History().Calls(s.name)).Counts {
		totals[total.Name] = int(total.Number)
	}
	return counts{
		totals["requests"],
		totals["acceptances"],
		totals["effects"],
		totals["reads"],
		totals["strays"],
		totals["violations"],
	}
}

// connect starts a server for one incarnation of a worker.
func (s *testService) connect(worker string, incarnation int) (url string, server *fakes.Server) {
	s.t.Helper()
	server, err := s.NewServer(worker, incarnation)
	if err != nil {
		s.t.Fatal(err)
	}
	address, err := s.open.Serve("", 0, server.Serve)
	if err != nil {
		s.t.Fatal(err)
	}
	return "http://" + address, server
}

// trySettle waits for all calls sent so far to finish.
func (s *testService) trySettle(ctx context.Context) error {
	return errors.Join(s.open.CatchUp(), s.server.Settle(ctx))
}

// newTestService makes a service from YAML: its definition in system.yaml, and a scenario's script. A nil policy holds
// nothing.
func newTestService(t *testing.T, name, defined, script string, policy fault.Policy) *testService {
	t.Helper()
	if policy == nil {
		policy = holdNothing{}
	}
	var service scenario.Service
	var entries yaml.Map[[]scenario.ScriptEntry]
	problems := yaml.Load("system.yaml", []byte(defined), &service)
	problems = append(problems, scenario.ValidateService(service)...)
	if script != "" {
		problems = append(problems, yaml.Load("scenario.yaml", []byte(script), &entries)...)
	}
	scripts := fakes.Script{}
	for _, entry := range entries.Entries {
		call, _ := yaml.Get(service.Calls, entry.Name)
		problems = append(problems, scenario.ValidateScript(call, entry.Value)...)
		scripts[entry.Name] = entry.Value
	}
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return serve(t, name, service, scripts, policy)
}

func serve(
	t *testing.T,
	name string,
	service scenario.Service,
	scripts fakes.Script,
	policy fault.Policy,
) *testService {
	t.Helper()
	g := fault.New(policy)
	s := &testService{Service: fakes.New(name, service, scripts, g), t: t, name: name, gate: g}
	t.Cleanup(s.Service.Close)
	t.Cleanup(s.open.Close)
	s.url, s.server = s.connect("a", 1)
	return s
}

// result is what a caller got.
type result struct {
	status int
	header http.Header
	body   string
	err    error
}

// caller returns a client that makes each request on a new connection.
func caller() *http.Client {
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
}

func do(ctx context.Context, client *http.Client, request *http.Request) result {
	response, err := client.Do(request.WithContext(ctx))
	if err != nil {
		return result{err: err}
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return result{
		status: response.StatusCode, header: response.Header, body: string(body), err: err,
	}
}

func newRequest(t *testing.T, method, url, body string, headers ...string) *http.Request {
	t.Helper()
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(headers); i += 2 {
		request.Header.Add(headers[i], headers[i+1])
	}
	return request
}

// call makes one call and waits for the reply.
func (s *testService) call(method, path, body string, headers ...string) result {
	s.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	return do(ctx, caller(), newRequest(s.t, method, s.url+path, body, headers...))
}

// send makes a request to push. sendRef and query are for sms.
func (s *testService) send(key string) result {
	s.t.Helper()
	return s.call("POST", "/send", `{}`, "Idempotency-Key", key)
}

func (s *testService) sendRef(ref string) result {
	s.t.Helper()
	return s.call("POST", "/send", `{"ref":"`+ref+`"}`)
}

func (s *testService) query(ref string) result {
	s.t.Helper()
	return s.call("GET", "/messages?ref="+ref, "")
}

// openCall is a call running in the background.
type openCall struct {
	t    *testing.T
	done chan result
	quit context.CancelFunc
}

func (s *testService) begin(method, path, body string, headers ...string) *openCall {
	s.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	request := newRequest(s.t, method, s.url+path, body, headers...)
	p := &openCall{t: s.t, done: make(chan result, 1), quit: cancel}
	go func() { p.done <- do(ctx, caller(), request) }()
	s.t.Cleanup(cancel)
	return p
}

func (p *openCall) result() result {
	p.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	select {
	case r := <-p.done:
		return r
	case <-ctx.Done():
		p.t.Fatal("the call did not end")
		return result{}
	}
}

// hangUp closes the caller's connection before the reply arrives.
func (p *openCall) hangUp() {
	p.t.Helper()
	p.quit()
	if r := p.result(); !errors.Is(r.err, context.Canceled) {
		p.t.Errorf("a caller that hung up got %+v", r)
	}
}

func (s *testService) awaitReached(breakpoint *fault.Breakpoint) {
	s.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	select {
	case <-breakpoint.Reached():
	case <-ctx.Done():
		s.t.Fatal("the breakpoint was not reached")
	}
}

func (s *testService) resolve(breakpoint *fault.Breakpoint, does func(fault.Target)) {
	s.t.Helper()
	if err := s.gate.Resolve(breakpoint, fault.Action{Name: "test", Do: does}); err != nil {
		s.t.Fatal(err)
	}
}

// awaitDone waits until the fault has taken effect.
func (s *testService) awaitDone(breakpoint *fault.Breakpoint) {
	s.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	select {
	case <-breakpoint.Done():
	case <-ctx.Done():
		s.t.Fatal("the fault did not take effect")
	}
	if err := breakpoint.Failure(); err != nil {
		s.t.Fatal(err)
	}
}

// await waits for a matching journal record.
func (s *testService) await(what string, wanted func(journalRecord) bool) journalRecord {
	s.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	var journal []journalRecord
	err := realtime.Until(ctx, func(context.Context) (bool, error) {
		journal = s.Journal()
		return slices.ContainsFunc(journal, wanted), nil
	})
	if err != nil {
		s.t.Fatalf("no record that is %s: %+v", what, journal)
	}
	return journal[slices.IndexFunc(journal, wanted)]
}

func (s *testService) awaitOutcome(outcome history.Outcome) journalRecord {
	s.t.Helper()
	return s.await(string(outcome), func(r journalRecord) bool { return r.Outcome == outcome })
}

// settle waits until no call is open. So it also proves that every handler ends.
func (s *testService) settle() {
	s.t.Helper()
	ctx, cancel := realtime.WithDeadline(context.Background(), patience)
	defer cancel()
	if err := s.trySettle(ctx); err != nil {
		s.t.Fatal(err)
	}
}

// onlyRecord fails unless the journal has exactly one record.
func (s *testService) onlyRecord() journalRecord {
	s.t.Helper()
	journal := s.Journal()
	if len(journal) != 1 {
		s.t.Fatalf("the journal has %d records: %+v", len(journal), journal)
	}
	return journal[0]
}

// expectStoppedAt checks the journal after a fault on the only call. A lost request leaves no record. A lost reply
// leaves an accepted record with this outcome.
func (s *testService) expectStoppedAt(phase history.Phase, outcome history.Outcome) {
	s.t.Helper()
	if phase == history.Request {
		if journal := s.Journal(); len(journal) > 0 {
			s.t.Errorf("the call was stopped at its request, but is in the journal: %+v", journal)
		}
		return
	}
	if record := s.onlyRecord(); !record.Accepted || record.Outcome != outcome {
		s.t.Errorf("the call was stopped at its reply: %+v, want outcome %s", record, outcome)
	}
}

// together runs n copies of a function concurrently and waits for them.
func together(n int, run func(i int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { run(i) })
	}
	all.Wait()
}
