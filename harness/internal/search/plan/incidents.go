package plan

import (
	"cmp"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the actions and predicates of deployments, outages of a service, pages from a proxy, poison jobs and
// lagging replicas.

var (
	outlastsGrace  = action{terminateHeld(time.Second), killed.traits}
	endsJustInTime = action{terminateHeld(-time.Second), killed.traits}

	briefOutage = beginOutage(step.Outage{Rejects: briefOutageRejects})
	briefSplit  = beginOutage(step.Outage{Rejects: briefOutageRejects, Unreachable: true})

	callFails     = failCall(step.Outage{For: longOutage})
	callIsIgnored = failCall(step.Outage{For: longOutage, Silent: true})

	slowed             = action{write: slowDown}
	secondWorkerStarts = action{func(s *script, p Point) { s.rivalsAt(p) }, traits{hasTwoWorkers: true}}
	commitsAreLost     = action{write: loseCommits}

	connectionsClose      = action{write: closeConnections}
	connectionsCloseEarly = action{write: closeConnectionsEarly}
	poisoned              = action{poison, killed.traits}
	replicaLags           = action{write: lag}
)

const (
	// briefOutageRejects lets the fourth attempt of a call succeed. That exhausts the retries of the SDKs of Stripe,
	// OpenAI and AWS, which make three attempts, but not those of a job queue.
	briefOutageRejects = 2
	// longOutage is how long a call fails if its program never gives up. The horizon follows, and most of it must
	// lie within the day for which a provider remembers an idempotency key.
	longOutage = 4 * time.Hour
	// replicaLag exceeds the pause with which programs cover an ordinary lag.
	replicaLag = 30 * time.Second
)

// terminateHeld returns an action that sends SIGTERM, and keeps the event held until the grace period's end plus
// offset.
func terminateHeld(offset time.Duration) func(*script, Point) {
	return func(s *script, p Point) {
		s.waitBriefly()
		s.add("terminate", &step.Terminate{HeldEvent: held(p), HoldFor: max(p.Params.Grace+offset, p.Params.Grace/2)})
	}
}

func mayBeInFlight(pl *Plan, p Point) bool { return keepsRunning(pl, p) && !p.Observed }

func withGrace(pl *Plan, p Point) Point {
	program := pl.programOf(p.Worker)
	p.Params.Grace = program.GracePeriod()
	return p
}

// isDeclaredCall selects a call that a step can name.
func isDeclaredCall(pl *Plan, p Point) bool {
	_, isDeclared := pl.scenario.System.Call(p.Event)
	return isDeclared && p.Call != nil
}

// getsDocument selects a call to a service whose successful reply is JSON or XML. A program can tell an HTML page from
// that, but not from a page or a text that it has asked for.
func getsDocument(pl *Plan, p Point) bool {
	if p.Call == nil || !scenario.IsSuccess(p.Call.Status) {
		return false
	}
	if !speaksHTTP(pl, p) || p.Contains("Content-Type: application/grpc") {
		return false
	}
	return isDocument(p.Call.Reply)
}

func isDocument(body string) bool {
	body = strings.TrimSpace(body)
	if strings.HasPrefix(body, "<") {
		return !strings.HasPrefix(http.DetectContentType([]byte(body)), "text/html")
	}
	return strings.IndexAny(body, "{[") == 0 && json.Valid([]byte(body))
}

// repeatsCall reports whether other is a call like p, which gets a document too. Undeclared reads share a name, so their
// routes count. The handlers of two requests may treat one reply differently, so their steps do.
func (pl *Plan) repeatsCall(p, other Point) bool {
	if other.Call == nil || other.Worker != p.Worker || other.Event != p.Event {
		return false
	}
	isSameLoop := labelOf(other.Operation) == labelOf(p.Operation) && pl.loopOf(other.Operation) == pl.loopOf(p.Operation)
	return isSameLoop && getsDocument(pl, other)
}

// isLastRead reports whether p is a read-only call that gets a document, and that no later point repeats.
func (pl *Plan) isLastRead(p Point, later []*Point) bool {
	isRepeat := func(other *Point) bool { return pl.repeatsCall(p, *other) }
	return p.PointKind == atRead && getsDocument(pl, p) && !slices.ContainsFunc(later, isRepeat)
}

// isFirstOrLastCall selects the first and the last call of a loop, or all if the scenario names it under `every`.
func isFirstOrLastCall(pl *Plan, p Point) bool {
	alike := items.Filter(pl.points, func(other Point) bool { return pl.repeatsCall(p, other) })
	return pl.wantsEvery(p.Operation) || p.ID == alike[0].ID || p.ID == alike[len(alike)-1].ID
}

func isServiceCall(_ *Plan, p Point) bool { return p.Call != nil }

// failCall returns an action that begins an outage like the given one.
func failCall(like step.Outage) action {
	return action{func(s *script, p Point) {
		own := like
		own.Of = s.callAt(p)
		own.For = cmp.Or(own.For, s.of.scenario.Faults.LastsFor())
		s.add("outage", &own)
	}, traits{lasts: true}}
}

// callAt names only the call at p, so that a program can still undo its work, or report it, at the same service. An undeclared
// call has no name, so it stands for its whole service.
func (s *script) callAt(p Point) yaml.Text {
	if _, isDeclared := s.of.scenario.System.Call(p.Event); isDeclared {
		return text(p.Event)
	}
	return text(p.To)
}

// allowsSilence is false if the scenario says that its programs have no timeouts.
func allowsSilence(pl *Plan, _ Point) bool { return !pl.scenario.Faults.Skips(faultkind.NoReply) }

// mayBeSlow leaves out the calls in a handler, whose client would time out. The first slow call may get no reply.
func mayBeSlow(pl *Plan, p Point) bool {
	isInJob := p.Call != nil && !p.isAwaited()
	return isInJob && speaksHTTP(pl, p) && allowsSilence(pl, p)
}

func slowDown(s *script, p Point) {
	s.add("slow", &step.Slow{HeldEvent: held(p), Of: s.callAt(p), For: s.of.scenario.Faults.LastsFor()})
}

func hasStandby(_ *Plan, p Point) bool { return p.Store != nil && p.Store.Standby && !p.isStartUp }

// loseCommits lets the work go on, and then fails over to a standby that has nothing from p on.
func loseCommits(s *script, p Point) {
	s.add("database", &step.Database{Name: text(p.To), Action: "detach"})
	s.release(p)
	s.awaitQuiescence()
	s.add("database", &step.Database{Name: text(p.To), Action: "promote"})
}

func closeConnections(s *script, p Point) {
	s.openUpTo(p.before)
	s.add("disconnect", &step.Disconnect{From: text(p.To)})
	s.drain()
}

// closeConnectionsEarly lets the programs reconnect before their work comes. Otherwise a worker that no longer listens
// still finds that work, since it looks once after it has connected.
func closeConnectionsEarly(s *script, p Point) {
	closeConnections(s, p)
	s.skip(time.Minute)
	s.awaitQuiescence()
}

// mayBePoisoned selects the calls of a job that can be told from the other jobs. A job's queries are left out: no
// program survives a crash at each attempt to count the attempts, or to give up.
func mayBePoisoned(pl *Plan, p Point) bool {
	if !isDeclaredCall(pl, p) || p.isAwaited() {
		return false
	}
	isOnlyCall := len(pl.History.Calls(p.Event)) == 1
	return isOnlyCall || len(withJobFields(pl, p).Params.JobFields) > 0
}

// withJobFields adjusts p with the fields in which its call differs from all others of that name. Their values may be
// generated anew in each run.
func withJobFields(pl *Plan, p Point) Point {
	own := p.CallValues()
	others := 0
	for _, other := range pl.History.Calls(p.Event) {
		if other.ID != p.ID {
			values := other.CallValues()
			maps.DeleteFunc(own, func(name, value string) bool { return values[name] == value })
			others++
		}
	}
	if others > 0 {
		p.Params.JobFields = slices.Sorted(maps.Keys(own))
	}
	return p
}

func poison(s *script, p Point) {
	s.waitBriefly()
	s.add("poison", &step.Poison{HeldEvent: held(p), Job: scenario.Strings(p.Params.JobFields)})
}

func hasReplica(pl *Plan, p Point) bool {
	store, _ := pl.scenario.System.StoreOf(text(p.To))
	return p.Kind == history.Query && store.Kind.Standby && len(store.Replica) > 0
}

func lag(s *script, p Point) { s.add("lag", &step.Lag{Of: text(p.To), For: replicaLag}) }
