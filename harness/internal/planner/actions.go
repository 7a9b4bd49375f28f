package planner

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the actions that the fault table in faults.go refers to. Payment actions are in payments.go.

// Actions that run while a worker's query or call is blocked at the injection point, such as starting a second worker.
var (
	consumersRun         = action{write: awaitConsumers}
	consumerTakesMessage = action{write: awaitLateConsumer}
	almostTimesOut       = action{advanceBy(MaxClientWait), Traits{NeedsClock: true}}

	outage        = action{beginOutage(step.Outage{Rejects: fixture.MaxRefusals}), Traits{NeedsClock: true}}
	networkOutage = action{beginOutage(step.Outage{Rejects: fixture.MaxRefusals, Unreachable: true}), Traits{NeedsClock: true}}
	failover      = action{beginOutage(step.Outage{Rejects: fixture.MaxRefusals, ReadOnly: true}), Traits{NeedsClock: true}}

	requestRepeats      = action{write: resend}
	duplicateRequest    = action{resendMeanwhile, Traits{Family: DuplicateWork, ActsOnRequest: true}}
	lockExpires         = action{outliveLock, Traits{Family: DuplicateWork, NeedsClock: true, ActsOnRequest: true}}
	callerGivesUp       = action{outliveCaller, Traits{Family: DuplicateWork, NeedsClock: true}}
	nextRequest         = action{(*Script).SendNext, Traits{Family: DuplicateWork}}
	nextWebhook         = action{write: (*Script).SendNext}
	clientDisconnects   = action{disconnectClient, Traits{Family: ClientDisconnect, ActsOnRequest: true}}
	permanentlyRejected = action{reject, Traits{Family: Refusal}}
	clientStops         = action{stopClient, Traits{Family: ClientDisconnect}}

	secondWorker    = action{overtake, Traits{Family: DuplicateWork, HasTwoWorkers: true}}
	frozenWhileHeld = action{freezeWhileHeld, frozen.Traits}
	takeover        = action{awaitTakeover, Traits{Family: DuplicateWork, NeedsClock: true, HasTwoWorkers: true}}
	leaseExpires    = action{
		outliveLease,
		Traits{Family: DuplicateWork, NeedsClock: true, HasTwoWorkers: true, OutlivesLease: true},
	}

	redelivery     = action{write: func(s *Script, p Point) { s.AtBroker(p.To, step.Redeliver) }}
	rebalance      = action{write: func(s *Script, p Point) { s.AtBroker(p.Past.Received.To, step.Rebalance) }}
	brokerRestarts = action{restartBroker, Traits{NeedsClock: true}}
)

// Actions that resolve the query or call blocked at the injection point, such as delivering it, failing it or killing
// its worker.
var (
	released  = action{write: (*Script).Release}
	delayed   = action{write: delay}
	postponed = action{write: postpone}
	frozen    = action{freeze, Traits{Family: DuplicateWork, NeedsClock: true, HasTwoWorkers: true}}

	killed        = action{(*Script).Crash, Traits{Family: Crash}}
	killedForLong = action{killForLong, Traits{Family: Crash}}
	terminated    = action{terminate, Traits{Family: Crash, NeedsClock: true}}

	severed    = action{sever, Traits{Family: Network}}
	blackholed = action{blackhole, Traits{Family: Network, NeedsClock: true}}

	// A 503 is not a definite failure: a proxy may send it after the service has processed the request.
	unavailable     = action{refuse, Traits{Family: Error}}
	rateLimited     = action{fail(http.StatusTooManyRequests), Traits{Family: Error, IsDefiniteFailure: true}}
	gatewayTimesOut = action{fail(http.StatusGatewayTimeout), Traits{Family: Error}}
	errorIsKept     = action{fail(http.StatusInternalServerError), Traits{Family: Error}}

	deadlocked        = action{failWithDeadlock, Traits{Family: Error, IsDefiniteFailure: true}}
	lockTimesOut      = action{failWithLockTimeout, Traits{Family: Error, IsDefiniteFailure: true}}
	readFails         = action{failRead, Traits{Family: Error, IsDefiniteFailure: true, FailsRead: true}}
	refusedAsReadOnly = action{failReadOnly, Traits{Family: Error}}
	oneOfBatchFails   = action{failOneOfBatch, Traits{Family: Error}}
)

const (
	// outageLength is the duration of an injected outage, typical of a failover or a bad deployment.
	outageLength = 5 * time.Minute
	// connectTime is the injected connection delay: long enough for a program that does not await its call to exit, but
	// shorter than common timeouts.
	connectTime = 3 * time.Second
	// callTimeout exceeds the timeout that most programs use when they call each other.
	callTimeout = 2 * time.Minute
	// MaxClientWait is the longest that a request can be held without a client timeout. After a timeout the client
	// would skip the rest of its job, which would look like lost work.
	MaxClientWait = history.ClientTimeout - 2*time.Second
	// BriefWait is enough virtual time for other requests to be handled while one is held, but too short for a timeout
	// to expire.
	BriefWait = 500 * time.Millisecond
)

// Target returns the worker at p as the target of a step.
func (p Point) Target() step.Target { return step.Target{Worker: text(p.Worker)} }

func held(p Point) step.HeldEvent { return step.HeldEvent{Target: p.Target()} }

// Release delivers the held operation at p. The request of a `send` step is not held, and needs no step.
func (s *Script) Release(p Point) {
	if p.WorkerID != history.TestClient {
		s.Add("release", &step.Release{HeldEvent: held(p)})
	}
}

// advanceBy returns an action that advances the clock timer by timer, so that programs can renew their locks.
func advanceBy(length time.Duration) func(*Script, Point) {
	return func(s *Script, _ Point) { s.Add("advance", &step.Advance{By: length}) }
}

// Crash kills the worker at p and restarts it immediately.
func (s *Script) Crash(p Point) {
	s.kill(p)
	s.Workload.Restart(p.Worker)
}

// killForLong kills the worker and restarts it after history.Downtime, or immediately with RunOptions.Prompt.
func killForLong(s *Script, p Point) {
	s.kill(p)
	if !s.Options.Prompt {
		s.Pause(history.Downtime)
	}
	s.Workload.Restart(p.Worker)
}

func (s *Script) kill(p Point) {
	s.WaitBriefly() // makes the state at the kill deterministic
	s.Add("kill", &step.Kill{Target: p.Target()})
}

// AwaitRedelivery follows the steps of a fault. It lets Stripe retry a webhook that the fault has made fail, before
// Stripe's next action.
func (s *Script) AwaitRedelivery(f Fault) {
	later := s.Later
	isOfStripe := func(each scenario.Step) bool { return each.Kind == history.StripeStep }
	if !f.Family.Overlaps() && slices.ContainsFunc(later, isOfStripe) {
		s.Later = nil
		s.Workload.Settle(&step.Settle{Briefly: true})
		s.Later = later
	}
}

func terminate(s *Script, p Point) { s.Add("terminate", &step.Terminate{HeldEvent: held(p)}) }

func cutOf(p Point) step.Cut { return step.Cut{Fault: step.Fault{HeldEvent: held(p)}} }

func sever(s *Script, p Point) { s.Add("sever", &step.Sever{Cut: cutOf(p)}) }

func blackhole(s *Script, p Point) { s.Add("blackhole", &step.Blackhole{Cut: cutOf(p)}) }

func delay(s *Script, p Point) { s.Add("delay", &step.Delay{HeldEvent: held(p), By: connectTime}) }

func postpone(s *Script, p Point) { s.Add("postpone", &step.Postpone{HeldEvent: held(p)}) }

func fail(status int) func(*Script, Point) {
	return func(s *Script, p Point) {
		s.Add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Status: scenario.Status(status)})
	}
}

func refuse(s *Script, p Point) { fail(step.Unavailable(p.To))(s, p) }

func failQuery(s *Script, p Point, code string) {
	failure := &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: code}
	if p.Store.SQL {
		failure.Code, failure.SQLState = "", code
	}
	s.Add("fail", failure)
}

func failWithDeadlock(s *Script, p Point) { failQuery(s, p, p.Store.Deadlock) }

func failRead(s *Script, p Point) { failQuery(s, p, p.Store.ReadFails) }

func failReadOnly(s *Script, p Point) { failQuery(s, p, p.Store.ReadOnly) }

func failOneOfBatch(s *Script, p Point) { failQuery(s, p, history.OneOfBatch) }

func failWithLockTimeout(s *Script, p Point) {
	s.Add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: p.Store.LockTimeout})
}

// beginOutage returns an action that starts an outage of the point's store or service, using like as a template.
func beginOutage(like step.Outage) func(*Script, Point) {
	return func(s *Script, p Point) {
		if len(s.Workload.Workers()) > 1 { // otherwise the other workers' writes would race with the outage
			s.WaitBriefly()
		}
		own := like
		own.Of, own.For = text(p.To), outageLength
		s.Add("outage", &own)
	}
}

// overtake starts a second worker and lets it run as far as it can while the first one is held.
func overtake(s *Script, p Point) {
	s.Workload.StartSecond(p.Origin)
	s.AwaitRival(p, s.Workload.SecondOf(p.Origin)[0], 0)
}

// awaitTakeover starts a second worker and advances time until it takes over the held worker's job.
func awaitTakeover(s *Script, p Point) {
	s.Workload.StartSecond(p.Origin)
	wait := &step.Takeover{Until: text(p.Future.TakeoverEvent)}
	wait.Worker = s.Workload.SecondOf(p.Worker)
	s.Add("takeover", wait)
}

func freeze(s *Script, p Point) {
	s.Add("stop", &step.Stop{Target: p.Target()})
	awaitTakeover(s, p)
	s.Add("continue", &step.Continue{Target: p.Target()})
}

// freezeWhileHeld is like freeze, but the server gets the held request only afterwards.
func freezeWhileHeld(s *Script, p Point) {
	s.Add("stop", &step.Stop{Target: p.Target(), Holds: true})
	awaitTakeover(s, p)
	s.Add("continue", &step.Continue{Target: p.Target()})
}

// outliveLease holds a reply until a second worker has taken over the job. The first run jumps the clock, which
// prevents the held worker from renewing its lease. The confirmation run therefore sets Script.SlowFor, and lets the
// same time pass with all timers firing.
func outliveLease(s *Script, p Point) {
	if s.SlowFor == 0 {
		awaitTakeover(s, p)
		return
	}
	s.Add("advance", &step.Advance{By: s.SlowFor})
	s.Workload.StartSecond(p.Origin)
	s.AwaitQuiescence()
}

// outliveCaller advances time until the program that called the held worker times out and possibly retries.
func outliveCaller(s *Script, _ Point) {
	s.WaitBriefly()
	s.Pause(callTimeout)
	s.AwaitQuiescence()
}

// outliveLock holds a request until its lock expires, and sends one duplicate before the expiry and one after it. The
// first may time out waiting for the lock; the second may acquire the expired lock. A webhook gets only the first
// duplicate, because the service itself redelivers after a timeout.
func outliveLock(s *Script, p Point) {
	length := cmp.Or(p.Params.LockLasts, MaxClientWait)
	if p.InDelivery {
		s.Webhooks(step.Repeat)
		s.Add("advance", &step.Advance{By: length})
		return
	}
	first := s.duplicateOf(p)
	first.Patient = length > MaxClientWait
	s.Add("resend", first)
	s.Add("advance", &step.Advance{By: length})
	resend(s, p)
}

// awaitConsumers gives a message time to be consumed while its sender is held. Script.LetOthersRun is not enough: it
// waits neither for a consumer thread in the held worker, nor for a job that is delayed by a second.
func awaitConsumers(s *Script, _ Point) {
	if s.Options.Brief {
		s.WaitBriefly()
	} else {
		s.AwaitQuiescence()
	}
}

// AtBroker appends a step that acts on a message broker, such as step.Reorder.
func (s *Script) AtBroker(name, do string) {
	s.Add("broker", &step.Broker{Name: text(name), Action: do})
}

// restartBroker restarts the message broker, after giving it time to flush durable messages to disk.
func restartBroker(s *Script, p Point) {
	s.Add("advance", &step.Advance{By: connectTime})
	s.Add("database", &step.Database{Name: text(p.To), Action: "restart"})
}

// resend sends a duplicate of the client's current request and lets the server handle it.
func resend(s *Script, p Point) {
	s.Add("resend", s.duplicateOf(p))
	s.WaitBriefly()
}

// resendMeanwhile is like resend, while the original is held at p.
func resendMeanwhile(s *Script, p Point) {
	if s.ShorterHold > 0 {
		s.Add("resend", s.duplicateOf(p))
		s.Add("advance", &step.Advance{By: s.ShorterHold})
		return
	}
	resend(s, p)
	s.awaitRequests(p)
}

// duplicateOf returns the step that duplicates the request that has caused p.
func (s *Script) duplicateOf(p Point) *step.Resend {
	duplicate := &step.Resend{Worker: s.Workload.ClientOf(p)}
	if s.Options.SecondServer && duplicate.Worker.Value == "" { // a client's connections go to the preferred instance
		duplicate.To = s.Workload.SecondOf(p.Worker)[0]
	}
	return duplicate
}

// SendNext sends the client's next request early, with the URL, headers and body recorded in the baseline.
func (s *Script) SendNext(p Point) {
	next := p.ClientRequest.Next
	send := &step.Send{To: text(next.To), For: s.Workload.ClientOf(p), Body: next.Sent.Body}
	send.SetTarget(next.Verb, next.Sent.URL)
	for _, name := range slices.Sorted(maps.Keys(next.Sent.Header)) {
		if !slices.Contains([]string{"Content-Length", "Connection", "Expect", "User-Agent"}, name) {
			yaml.Set(&send.Headers, name, http.Header(next.Sent.Header).Get(name))
		}
	}
	s.Add("send", send)
	s.WaitBriefly()
}

// disconnectClient kills the client, or closes the connection of a `send` step, and gives the server time to notice.
func disconnectClient(s *Script, p Point) {
	if name := s.Workload.ClientOf(p); name.Value == "" {
		s.Add("resend", &step.Resend{Disconnect: true})
	} else {
		s.Workload.Disconnect(name)
	}
	s.WaitBriefly()
}

// stopClient makes the client send neither the request at p nor any later one.
func stopClient(s *Script, p Point) {
	leave(s, p)
	s.WaitBriefly()
}

// reject makes a service refuse the call at p for good.
func reject(s *Script, p Point) {
	s.openAfter("reject", &step.Reject{Call: text(p.Event), With: text(p.Params.Word)})
}
