package plan

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the actions that the fault table in faults.go refers to. Payment actions are in payments.go.

// Actions that run while a worker's query or call is blocked at the injection point, such as starting a second worker.
var (
	consumersRun         = action{write: awaitConsumers}
	consumerTakesMessage = action{write: awaitLateConsumer}
	almostTimesOut       = action{write: advanceBy(maxClientWait)}

	requestRepeats    = action{write: resend}
	duplicateRequest  = action{resendMeanwhile, traits{rival: sameWork, sendsRequest: true, actsOnRequest: true}}
	lockExpires       = action{outliveLock, traits{rival: sameWork, passesTime: true, sendsRequest: true, actsOnRequest: true}}
	callerGivesUp     = action{outliveCaller, traits{rival: sameWork, passesTime: true}}
	nextWebhook       = action{write: sendNext}
	clientDisconnects = action{disconnectClient, traits{actsOnRequest: true}}
	otherSideRuns     = action{runOtherSide, traits{rival: otherSide, sendsRequest: true}}

	secondWorker  = action{overtake, traits{rival: sameWork, hasTwoWorkers: true}}
	runningWorker = action{overtake, secondWorker.and(traits{hasEarlyRival: true})}

	redelivery     = action{write: func(s *script, p Point) { s.atBroker(p.To, step.Redeliver) }}
	rebalance      = action{write: func(s *script, p Point) { s.atBroker(p.Past.Received.To, step.Rebalance) }}
	brokerRestarts = action{write: restartBroker}
)

// Actions that resolve the query or call blocked at the injection point, such as delivering it, failing it or killing
// its worker.
var (
	released    = action{write: (*script).release}
	delayed     = action{write: delay}
	postponed   = action{write: postpone}
	clientStops = action{write: stopClient}

	killed        = action{kill, traits{crashes: true}}
	killedForLong = action{killForLong, killed.traits}
	terminated    = action{terminate, killed.traits}

	severed    = action{write: sever}
	blackholed = action{write: blackhole}

	unavailable     = action{write: refuse}
	errorIsKept     = fail(http.StatusInternalServerError)
	readFails       = failQuery(func(p Point) string { return p.Store.ReadFails })
	deadlocked      = failQuery(func(p Point) string { return p.Store.Deadlock })
	writeIsRefused  = failQuery(func(p Point) string { return p.Store.ReadOnly })
	oneOfBatchFails = failQuery(func(Point) string { return history.OneOfBatch })
)

// Actions that block no operation. Each places itself among the steps of the workload.
var (
	permanentlyRejected = action{write: reject}
	messagesReversed    = action{write: reverseMessages}
	rowCommitsLate      = action{commitLate, traits{rival: otherSide, passesTime: true, sendsRequest: true}}
)

const (
	// connectTime is the injected connection delay: long enough for a program that does not await its call to exit, but
	// shorter than common timeouts.
	connectTime = 3 * time.Second
	// callTimeout exceeds the timeout that most programs use when they call each other.
	callTimeout = 2 * time.Minute
	// maxClientWait is the longest that a request can be held without a client timeout. After a timeout the client
	// would skip the rest of its job, which would look like lost work.
	maxClientWait = history.ClientTimeout - 2*time.Second
	// briefWait is enough virtual time for other requests to be handled while one is held, but too short for a timeout
	// to expire.
	briefWait = 500 * time.Millisecond
)

// Target returns the worker at p as the target of a step.
func (p Point) Target() step.Target { return step.Target{Worker: text(p.Worker)} }

func held(p Point) step.HeldEvent { return step.HeldEvent{Target: p.Target()} }

// release delivers the held operation at p. The request of a `send` step is not held, and needs no step.
func (s *script) release(p Point) {
	if p.WorkerID != history.TestClient {
		s.add("release", &step.Release{HeldEvent: held(p)})
	}
}

// advanceBy returns an action that advances the clock timer by timer, so that programs can renew their locks.
func advanceBy(length time.Duration) func(*script, Point) {
	return func(s *script, _ Point) { s.add("advance", &step.Advance{By: length}) }
}

// kill leaves the restart to the supervisor.
func kill(s *script, p Point) {
	s.waitBriefly() // makes the state at the kill deterministic
	s.add("kill", &step.Kill{Target: p.Target()})
}

func killForLong(s *script, p Point) {
	kill(s, p)
	s.skip(history.Downtime)
}

// awaitRedelivery follows the steps of a fault. It lets Stripe retry a webhook that the fault has made fail, before
// Stripe's next action.
func (s *script) awaitRedelivery(f Fault) {
	isOfStripe := func(each scenario.Step) bool { return each.Kind == history.StripeStep }
	if f.rival == noRival && slices.ContainsFunc(s.later, isOfStripe) {
		s.settleBriefly()
	}
}

func terminate(s *script, p Point) { s.add("terminate", &step.Terminate{HeldEvent: held(p)}) }

func cutOf(p Point) step.Cut { return step.Cut{Fault: step.Fault{HeldEvent: held(p)}} }

func sever(s *script, p Point) { s.add("sever", &step.Sever{Cut: cutOf(p)}) }

func blackhole(s *script, p Point) { s.add("blackhole", &step.Blackhole{Cut: cutOf(p)}) }

func delay(s *script, p Point) { s.add("delay", &step.Delay{HeldEvent: held(p), By: connectTime}) }

func fail(status int) action {
	return action{write: func(s *script, p Point) {
		s.add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Status: scenario.Status(status)})
	}}
}

func refuse(s *script, p Point) { fail(step.Unavailable(p.To)).write(s, p) }

func failQuery(codeAt func(Point) string) action {
	return action{write: func(s *script, p Point) {
		failure := &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: codeAt(p)}
		if p.Store.SQL {
			failure = &step.Fail{Fault: failure.Fault, SQLState: failure.Code}
		}
		s.add("fail", failure)
	}}
}

func failWithLockTimeout(s *script, p Point) {
	s.add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: p.Store.LockTimeout})
}

// beginOutage returns an action that starts an outage of the point's store or service, using like as a template.
func beginOutage(like step.Outage) action {
	return action{func(s *script, p Point) {
		if len(workersOf(s.of.steps)) > 1 { // otherwise the other workers' writes would race with the outage
			s.waitBriefly()
		}
		own := like
		own.Of = text(p.To)
		own.For = s.of.scenario.Faults.LastsFor()
		s.add("outage", &own)
	}, traits{lasts: like.Rejects == 0}}
}

// overtake lets a second worker run as far as it can while the first one is held.
func overtake(s *script, p Point) { s.awaitRival(p, s.rivalsAt(p)[0], 0) }

// outliveCaller advances time until the program that called the held worker times out and possibly retries.
func outliveCaller(s *script, _ Point) {
	s.waitBriefly()
	s.skip(callTimeout)
	s.awaitQuiescence()
}

// outliveLock holds a request until its lock expires, and sends one duplicate before the expiry and one after it. The
// first may time out waiting for the lock; the second may acquire the expired lock. A webhook gets only the first
// duplicate, because the service itself redelivers after a timeout.
func outliveLock(s *script, p Point) {
	length := cmp.Or(p.Params.LockLasts, maxClientWait)
	if p.InDelivery {
		s.webhooks(step.Repeat)
		s.add("advance", &step.Advance{By: length})
		return
	}
	first := s.duplicateOf(p)
	first.Patient = length > maxClientWait
	s.add("resend", first)
	s.add("advance", &step.Advance{By: length})
	resend(s, p)
}

// awaitConsumers gives a message time to be consumed while its sender is held. Waiting until the other workers have
// polled is not enough: a consumer may be a thread of the held worker, and a job may be delayed by a second.
func awaitConsumers(s *script, _ Point) { s.awaitQuiescence() }

func reverseMessages(s *script, p Point) {
	s.openUpTo(p.before)
	s.atBroker(p.To, step.Reorder)
}

// atBroker appends a step that acts on a message broker, such as step.Reorder.
func (s *script) atBroker(name, do string) {
	s.add("broker", &step.Broker{Name: text(name), Action: do})
}

// restartBroker restarts the message broker, after giving it time to flush durable messages to disk.
func restartBroker(s *script, p Point) {
	s.add("advance", &step.Advance{By: connectTime})
	s.add("database", &step.Database{Name: text(p.To), Action: "restart"})
}

// resend sends a duplicate of the client's current request and lets the server handle it.
func resend(s *script, p Point) {
	s.add("resend", s.duplicateOf(p))
	s.waitBriefly()
}

// resendMeanwhile is like resend, while the original is held at p.
func resendMeanwhile(s *script, p Point) {
	if s.shorterHold > 0 {
		s.add("resend", s.duplicateOf(p))
		s.add("advance", &step.Advance{By: s.shorterHold})
		return
	}
	s.giveHeadStart()
	resend(s, p)
	s.awaitRequests(p)
}

// duplicateOf returns the step that duplicates the request that has caused p.
func (s *script) duplicateOf(p Point) *step.Resend {
	duplicate := &step.Resend{Worker: clientOf(p)}
	if duplicate.Worker.Value == "" { // a client's connections go to the preferred instance
		duplicate.To = s.secondServer
	}
	return duplicate
}

// nextRequestOf returns the step that sends the client's next request early, with the URL, headers and body recorded in
// the baseline.
func nextRequestOf(p Point) *step.Send {
	next := p.ClientRequest.Next
	send := &step.Send{To: text(next.To), For: clientOf(p), Body: next.Sent.Body}
	send.SetTarget(next.Verb, next.Sent.URL)
	for _, name := range slices.Sorted(maps.Keys(next.Sent.Header)) {
		if !slices.Contains([]string{"Content-Length", "Connection", "Expect", "User-Agent"}, name) {
			yaml.Set(&send.Headers, name, http.Header(next.Sent.Header).Get(name))
		}
	}
	return send
}

// disconnectClient closes the connection of the client's request, and gives the server time to notice.
func disconnectClient(s *script, p Point) {
	s.add("resend", &step.Resend{Worker: clientOf(p), Disconnect: true})
	s.waitBriefly()
}

// reject makes a service refuse the call at p for good.
func reject(s *script, p Point) {
	s.openAfter("reject", &step.Reject{Call: text(p.Event), With: text(p.Params.Word)})
}
