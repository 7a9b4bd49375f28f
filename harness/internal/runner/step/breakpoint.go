package step

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Breakpoint holds one event of a worker at a phase. The breakpoint is set before the worker starts. The step waits
// until the event comes.
type Breakpoint struct {
	At     yaml.Position  `key:"-"`
	Worker scenario.Names `key:"worker,required" doc:"The worker. With [w1, w2], whichever arrives first is held, and becomes w1."`
	Event  yaml.Text      `key:"event,required" doc:"An event, such as stripe.pay, update orders, redis.set, commit or exit."`
	Nth    int            `key:"nth" min:"1" doc:"Which event of that name, from 1. Queries that find nothing are not counted. Default: 1."`
	Since  yaml.Text      `key:"since" doc:"Count only from this mark on, or from the first event of this other worker, such as a client. That leaves out what a server does while it starts."`
	// Step makes the count of events begin at that step of the workload, from 1. It then covers all listed workers, and only
	// the events that match Statement and Contains. Only a search sets it.
	Step int
	// Statement is the checksum of a statement without its values, or of what a commit writes. It needs Step. Only a search
	// sets it.
	Statement string
	Phase     string `key:"phase" enum:"request,reply,stream" doc:"Required, except for exit. request: before the server receives it; reply: after the server has processed it, but before the worker gets the response; stream: after half of the events of a fake's streamed response."`
	Contains  string `key:"contains" doc:"Hold only an SQL statement with this text: the first from nth on. At phase request, that lets the polls of the same name pass. The key times of a later step ignores it."`
	Empty     bool   `key:"empty" doc:"Hold the first write that matches no row. With event: commit, hold the COMMIT after it."`
	Fails     string `key:"fails" pattern:"^([0-9A-Z]{5}|ROLLBACK)$" doc:"The expected error: an SQLSTATE, or ROLLBACK for a COMMIT. Any other result is inconclusive."`

	breakpoint *scenario.Breakpoint
}

// Traits returns the step's properties.
func (*Breakpoint) Traits() scenario.Traits {
	return scenario.AwaitsWorker | scenario.PlacesFault | scenario.Untraced
}

// Doc returns the step's description for the language reference.
func (*Breakpoint) Doc() string {
	return "Wait for an event, and hold it."
}

// Plan adds the breakpoint to those that are set before anything starts.
func (s *Breakpoint) Plan(p *scenario.Plan) {
	s.Worker = s.Worker.Or(yaml.Text{}) // the list is empty if it could not be decoded, but Worker[0] must exist
	for _, name := range s.Worker {
		p.MustNotBeScheduled(name)
		worker, afterSettle := p.Worker(name.Value), bool(*scenario.State[hasSettled](p))
		if worker != nil && worker.Incarnation > 1 && afterSettle {
			p.Problemf(name.At,
				"settle may have started worker %s any number of times: start it under a new name", name.Value)
		}
	}
	p.ValidateEvent(s.Event)
	exit, phase := s.Event.Value == history.ExitName, history.Phase(s.Phase)
	inStream := s.Phase == fault.StreamPhase
	if inStream {
		s.planStream(p)
		phase = history.Reply
	}
	if exit && phase == history.Request {
		p.Problemf(s.At, "an exit has no request phase: leave phase out")
	}
	if exit && s.Nth > 1 {
		p.Problemf(s.At, "a worker exits only once: leave nth out")
	}
	if !exit && phase == "" {
		p.Problemf(s.At,
			"missing key \"phase\": request (nothing is done yet) or reply (done, but the worker does not know)")
	}
	if s.Fails != "" && phase != history.Reply {
		p.Problemf(s.At, "fails is about a query's reply: use phase: reply")
	}
	if exit {
		phase = history.Reply
	}
	if s.Event.Value == history.CommitName && s.Nth == 0 && !s.Empty && s.Step == 0 {
		s.planCommit(p)
	}
	nth := max(s.Nth, 1)
	if s.Empty {
		s.planEmpty(p)
		nth = 0
	}
	if s.Since.Value != "" {
		s.planSince(p)
	}
	if s.Contains != "" && s.Step == 0 && (len(s.Worker) > 1 || s.Empty) {
		p.Problemf(s.At, "contains is for the numbered events of one worker: leave it out")
	}
	s.breakpoint = p.AddBreakpoint(s.At, s.Worker, fault.Address{
		Event: s.Event.Value, Nth: nth, Phase: phase, Empty: s.Empty, Since: s.Since.Value, Contains: s.Contains,
		Step: s.Step, Statement: s.Statement, InStream: inStream,
	})
	p.ValidateReachable(s.Worker[0], s.Event)
}

// planStream reports an event that can have no streamed reply.
func (s *Breakpoint) planStream(p *scenario.Plan) {
	if _, isCall := p.System.Call(s.Event.Value); !isCall {
		p.Problemf(s.At, "only the call of a service has a stream, such as openai.chat_stream: use phase: reply")
	}
}

// planCommit reports a validation error if the worker uses several databases, which makes a breakpoint at its first
// COMMIT ambiguous.
func (s *Breakpoint) planCommit(p *scenario.Plan) {
	if databases := p.Databases(s.Worker[0]); len(databases) > 1 {
		p.Problemf(
			s.At,
			"worker %s uses databases %s, and its first commit may be in any of them: add nth, or name the "+
				"commit you mean under events in system.yaml, such as {database: %s, label: commit}",
			s.Worker[0].Value,
			strings.Join(databases, ", "),
			databases[0],
		)
	}
}

// planSince reports wrong uses of `since`.
func (s *Breakpoint) planSince(p *scenario.Plan) {
	switch {
	case p.Worker(s.Since.Value) == nil && !p.HasMark(s.Since.Value):
		p.LiveWorker(s.Since) // which reports it
	case len(s.Worker) > 1 || s.Empty || s.Since.Value == s.Worker[0].Value:
		p.Problemf(s.Since.At, "since is for the numbered events of one other worker: leave it out")
	}
}

// planEmpty reports wrong uses of `empty`: with nth, for an event that is neither a statement nor a commit, or at a
// statement's request, when the number of rows is not known yet.
func (s *Breakpoint) planEmpty(p *scenario.Plan) {
	_, named := yaml.Get(p.System.Events, s.Event.Value)
	switch {
	case s.Nth > 0:
		p.Problemf(s.At, "empty holds the first query that matches no row: leave nth out")
	case s.Event.Value == history.CommitName:
	case !named && !scenario.IsStatementLabel(s.Event.Value):
		p.Problemf(s.At, "empty is for statements and commit, and %s is neither", s.Event.Value)
	case s.Phase == string(history.Request):
		p.Problemf(s.At, "only the reply shows whether a statement matched a row: use phase: reply")
	}
}

// Do waits until the event is held. Its entry names the event, so a reader sees where the fault came.
func (s *Breakpoint) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.breakpoint == nil { // only a generated scenario runs although its steps are invalid
		return nil, errors.New("the breakpoint could not be set, which is a bug in lostreply")
	}
	held, err := fx.Faults.AwaitBreakpoint(ctx, s.breakpoint)
	if err != nil {
		return nil, err
	}
	if held.AwaitsSync || held.ErrorCode != s.Fails {
		return nil, fixture.Inconclusive{Reason: fmt.Sprintf("held %s, but %s",
			s.breakpoint.Address, s.describeMismatch(held))}
	}
	if s.breakpoint.Address.InStream && (held.Call == nil || held.Call.Stream == "") {
		return nil, fixture.Inconclusive{Reason: fmt.Sprintf("held %s, but that reply is no stream of several events: its answer "+
			"needs a Content-Type such as text/event-stream or application/x-ndjson", s.breakpoint.Address)}
	}
	return []report.Entry{{
		Kind: report.Held, Text: s.breakpoint.Address.String(), At: fileAndLine(s.At), Event: held.Sequence,
	}}, nil
}

// describeMismatch says how the query ended, if that is not as the step expects.
func (s *Breakpoint) describeMismatch(held history.Event) string {
	switch {
	case held.AwaitsSync:
		return "it is not committed yet. PostgreSQL replies to this statement first, and commits later, so the worker has " +
			"the reply before the commit"
	case held.ErrorCode == "":
		return fmt.Sprintf("it did not fail with %s: it succeeded", s.Fails)
	case s.Fails != "":
		return fmt.Sprintf("it failed with %s, not with %s", held.ErrorCode, s.Fails)
	case held.ErrorCode == history.RolledBack:
		return "its reply was ROLLBACK: its transaction had failed, so nothing was saved (if you " +
			"expect that, add fails: ROLLBACK)"
	}
	return fmt.Sprintf("it failed with SQLSTATE %s, so nothing was saved (if you expect that, "+
		"add fails: %q)", held.ErrorCode, held.ErrorCode)
}
