package plan

import (
	"cmp"
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the actions that the fault table in faults.go refers to. Payment actions are in payments.go.

// Actions that run while a worker's query or call is blocked at the injection point, such as starting a second worker.
var (
	consumersRun   = action{write: awaitConsumers}
	almostTimesOut = action{advanceBy(maxClientWait), Traits{NeedsClock: true}}

	outage        = action{beginOutage(step.Outage{}), Traits{NeedsClock: true}}
	networkOutage = action{beginOutage(step.Outage{Unreachable: true}), Traits{NeedsClock: true}}
	failover      = action{beginOutage(step.Outage{ReadOnly: true}), Traits{NeedsClock: true}}

	requestRepeats    = action{write: resend}
	duplicateRequest  = action{resend, Traits{Family: DuplicateWork, actsOnRequest: true}}
	lockExpires       = action{outliveLock, Traits{Family: DuplicateWork, NeedsClock: true, actsOnRequest: true}}
	callerGivesUp     = action{outliveCaller, Traits{Family: DuplicateWork, NeedsClock: true}}
	nextRequest       = action{sendNext, Traits{Family: DuplicateWork, RunKind: oracle.Overlap}}
	nextWebhook       = action{sendNext, Traits{RunKind: oracle.AnyOrder}}
	clientDisconnects = action{disconnectClient, Traits{Family: ClientDisconnect, actsOnRequest: true}}
	clientStops       = action{stopClient, Traits{Family: ClientDisconnect, RunKind: oracle.ClientStops}}

	secondWorker = action{overtake, Traits{Family: DuplicateWork, hasTwoWorkers: true}}
	takeover     = action{awaitTakeover, Traits{Family: DuplicateWork, NeedsClock: true, hasTwoWorkers: true}}
	leaseExpires = action{
		outliveLease,
		Traits{Family: DuplicateWork, NeedsClock: true, hasTwoWorkers: true, OutlivesLease: true},
	}
	jobForSecondWorker = action{raceSecondJob, Traits{Family: Race, RunKind: oracle.Race, hasTwoWorkers: true}}
	jobForSameWorker   = action{addSecondJob, Traits{Family: Race, RunKind: oracle.Race}}

	redelivery     = action{write: func(s *Script, p Point) { s.atBroker(p.To, step.Redeliver) }}
	rebalance      = action{write: func(s *Script, p Point) { s.atBroker(p.past.received.To, step.Rebalance) }}
	brokerRestarts = action{restartBroker, Traits{NeedsClock: true}}
)

// Actions that resolve the query or call blocked at the injection point, such as delivering it, failing it or killing
// its worker.
var (
	released  = action{write: release}
	delayed   = action{write: delay}
	postponed = action{write: postpone}
	frozen    = action{freeze, Traits{Family: DuplicateWork, NeedsClock: true, hasTwoWorkers: true}}

	killed        = action{kill, Traits{Family: Crash}}
	killedForLong = action{killForLong, Traits{Family: Crash}}
	terminated    = action{terminate, Traits{Family: Crash, NeedsClock: true}}

	severed           = action{sever, Traits{Family: Network}}
	firstOfTwoSevered = action{
		sever,
		Traits{Family: Network, RunKind: oracle.Race, twoAtOnce: true},
	}
	blackholed = action{blackhole, Traits{Family: Network, NeedsClock: true}}

	// A 503 is not a definite failure: a proxy may send it after the service has processed the request.
	unavailable     = action{refuse, Traits{Family: Error}}
	rateLimited     = action{fail(http.StatusTooManyRequests), Traits{Family: Error, isDefiniteFailure: true}}
	gatewayTimesOut = action{fail(http.StatusGatewayTimeout), Traits{Family: Error}}
	errorIsKept     = action{fail(http.StatusInternalServerError), Traits{Family: Error, RunKind: oracle.StoredError}}

	deadlocked        = action{failWithDeadlock, Traits{Family: Error, isDefiniteFailure: true}}
	lockTimesOut      = action{failWithLockTimeout, Traits{Family: Error, isDefiniteFailure: true}}
	readFails         = action{failRead, Traits{Family: Error, isDefiniteFailure: true, FailsRead: true}}
	refusedAsReadOnly = action{failReadOnly, Traits{Family: Error}}
	oneOfBatchFails   = action{failOneOfBatch, Traits{Family: Error}}
)

// Actions that do not fit the usual pattern of blocking one operation (their Fault has no Phase). Each generates the
// whole scenario, including the submission of any job.
var (
	killedAtStart    = action{killStartUp, Traits{Family: Crash, RunKind: oracle.NoJob}}
	senderIsKilled   = action{killSender, Traits{Family: Crash, RunKind: oracle.KilledSender}}
	senderIsHeld     = action{write: holdSender}
	messagesReversed = action{reverseMessages, Traits{RunKind: oracle.AnyOrder}}
)

// allowing returns a copy of the action with another RunKind, which tells the oracle which final states are valid. For
// example, oracle.AnyOrder requires that a reordering has no effect.
func (a action) allowing(test oracle.RunKind) action {
	a.RunKind = test
	return a
}

const (
	// downtime is how long a killed worker stays down. Runs start just before midnight, so the date changes meanwhile.
	downtime = oracle.Downtime
	// outageLength is the duration of an injected outage, typical of a failover or a bad deployment.
	outageLength = 5 * time.Minute
	// connectTime is the injected connection delay: long enough for a program that does not await its call to exit, but
	// shorter than common timeouts.
	connectTime = 3 * time.Second
	// callTimeout exceeds the timeout that most programs use when they call each other.
	callTimeout = 2 * time.Minute
	// maxClientWait is the longest that a request can be held without a client timeout. After a timeout the client
	// would skip the rest of its job, which would look like lost work.
	maxClientWait = history.ClientTimeout - 2*time.Second
	// BriefWait is enough virtual time for other requests to be handled while one is held, but too short for a timeout
	// to expire.
	BriefWait = 500 * time.Millisecond
)

func target(p Point) step.Target { return step.Target{Worker: text(p.Worker)} }

func held(p Point) step.HeldEvent { return step.HeldEvent{Target: target(p)} }

func client() step.Target { return step.Target{Worker: text(JobProgram)} }

// clientOf returns the name of the worker that sends the request at p. It is empty for the request of a `send` step.
func (s *Script) clientOf(p Point) yaml.Text {
	switch {
	case s.Job.workload == nil:
		return client().Worker
	case p.JobRequest.WorkerID == history.TestClient:
		return yaml.Text{}
	}
	return text(p.JobRequest.Worker)
}

func release(s *Script, p Point) {
	if p.WorkerID != history.TestClient { // see Script.holdInWorkload
		s.Add("release", &step.Release{HeldEvent: held(p)})
	}
}

// waitBriefly adds a step that lets the programs finish all work that is not blocked by the held event.
func (s *Script) waitBriefly() { s.Add("wait", &step.Wait{Rest: true, Quiet: BriefWait}) }

// drain adds a step that waits for in-flight operations, so that the next step does not race with them.
func (s *Script) drain() { s.Add("wait", &step.Wait{Rest: true, Quiet: step.BriefQuiet}) }

// letOthersRun adds a step that waits until the other workers have polled for work again. The wait is too short for a
// lease to expire, but a client with a short timeout may give up: see RunOptions.Brief.
func (s *Script) letOthersRun() {
	if s.options.Brief {
		s.waitBriefly()
	} else {
		s.Add("wait", &step.Wait{Rest: true})
	}
}

// advanceBy returns an action that advances the clock timer by timer, so that programs can renew their locks.
func advanceBy(length time.Duration) func(*Script, Point) {
	return func(s *Script, _ Point) { s.Add("advance", &step.Advance{By: length}) }
}

// kill kills the worker and restarts it immediately.
func kill(s *Script, p Point) {
	s.kill(p)
	s.restart(p)
}

// killForLong kills the worker and restarts it after downtime, or immediately with RunOptions.Prompt.
func killForLong(s *Script, p Point) {
	s.kill(p)
	if !s.options.Prompt {
		s.pause(downtime)
	}
	s.restart(p)
}

func (s *Script) kill(p Point) {
	s.waitBriefly() // makes the state at the kill deterministic
	s.Add("kill", &step.Kill{Target: target(p)})
}

func (s *Script) restart(p Point) {
	// Servers are left for the settle step to restart. If one fails to start, a start step would abort the run, whereas
	// settle continues to a verdict. A search restarts every worker by itself.
	if !s.Job.Requests && s.Job.workload == nil {
		s.Add("start", new(s.startOf(p.Worker)))
	}
}

// awaitRedelivery lets Stripe retry a webhook that the fault made fail, before Stripe's next action.
func (s *Script) awaitRedelivery() {
	later := s.later
	if slices.ContainsFunc(later, func(each scenario.Step) bool { return each.Kind == history.StripeStep }) {
		s.later = nil
		s.settle(&step.Settle{Briefly: true})
		s.later = later
	}
}

// killStartUp kills a server before it is ready. No job is submitted, because the server may fail to restart.
func killStartUp(s *Script, p Point) {
	if s.Job.workload != nil {
		s.holdAt(p, string(history.Reply))
		kill(s, p)
		return
	}
	for _, worker := range s.Job.Workers {
		start := *worker
		start.Early = NameOf(worker) == p.Worker
		s.Add("start", &start)
		if start.Early {
			s.breakAt(p, string(history.Reply))
			s.Add("kill", &step.Kill{Target: target(p)})
		}
	}
}

func terminate(s *Script, p Point) { s.Add("terminate", &step.Terminate{HeldEvent: held(p)}) }

func cutOf(p Point) step.Cut { return step.Cut{Fault: step.Fault{HeldEvent: held(p)}} }

func sever(s *Script, p Point) { s.Add("sever", &step.Sever{Cut: cutOf(p)}) }

func blackhole(s *Script, p Point) { s.Add("blackhole", &step.Blackhole{Cut: cutOf(p)}) }

func delay(s *Script, p Point) { s.Add("delay", &step.Delay{HeldEvent: held(p), By: connectTime}) }

func postpone(s *Script, p Point) {
	if p.WorkerID == history.TestClient {
		postponeSend(s, p)
		return
	}
	s.Add("postpone", &step.Postpone{HeldEvent: held(p)})
}

func fail(status int) func(*Script, Point) {
	return func(s *Script, p Point) {
		s.Add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Status: scenario.Status(status)})
	}
}

func refuse(s *Script, p Point) { fail(step.Unavailable(p.To))(s, p) }

func failQuery(s *Script, p Point, code string) {
	failure := &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: code}
	if p.store.SQL {
		failure.Code, failure.SQLState = "", code
	}
	s.Add("fail", failure)
}

func failWithDeadlock(s *Script, p Point) { failQuery(s, p, p.store.Deadlock) }

func failRead(s *Script, p Point) { failQuery(s, p, p.store.ReadFails) }

func failReadOnly(s *Script, p Point) { failQuery(s, p, p.store.ReadOnly) }

func failOneOfBatch(s *Script, p Point) { failQuery(s, p, history.OneOfBatch) }

func failWithLockTimeout(s *Script, p Point) {
	s.Add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: p.store.LockTimeout})
}

// beginOutage returns an action that starts an outage of the point's store or service, using like as a template.
func beginOutage(like step.Outage) func(*Script, Point) {
	return func(s *Script, p Point) {
		if len(s.Job.Workers) > 1 { // otherwise the other workers' writes would race with the outage
			s.waitBriefly()
		}
		own := like
		own.Of, own.For = text(p.To), outageLength
		s.Add("outage", &own)
	}
}

// SecondOf returns the name of a worker's second instance, such as "mailer-2" for "mailer".
func SecondOf(worker string) string { return worker + "-2" }

// secondOf is like SecondOf, but avoids the names in a searching scenario.
func (s *Script) secondOf(worker string) scenario.Names {
	if s.Job.workload != nil {
		return scenario.Names{text(s.Job.workload.unusedName(worker))}
	}
	return scenario.Names{text(SecondOf(worker))}
}

// startSecond starts a second instance of the worker that initiated the operation at p.
func startSecond(s *Script, p Point) {
	second := s.startOf(p.Origin)
	second.As = s.secondOf(p.Origin)
	s.Add("start", &second)
	if s.Job.Once { // the second instance's run is itself a job, and must finish
		s.extra = second.As
	}
}

// startSecondServer routes further requests to a new instance of the held server, if RunOptions.SecondServer is set.
func startSecondServer(s *Script, p Point) {
	if s.options.SecondServer {
		second := s.startOf(p.Worker)
		second.As, second.Preferred = s.secondOf(p.Worker), true
		s.Add("start", &second)
	}
}

// overtake starts a second worker and lets it run as far as it can while the first one is held.
func overtake(s *Script, p Point) {
	startSecond(s, p)
	s.letOthersRun()
}

// awaitTakeover starts a second worker and advances time until it takes over the held worker's job.
func awaitTakeover(s *Script, p Point) {
	startSecond(s, p)
	wait := &step.Takeover{Until: text(p.future.takeoverEvent)}
	wait.Worker = s.secondOf(p.Worker)
	s.Add("takeover", wait)
}

func freeze(s *Script, p Point) {
	s.Add("stop", &step.Stop{Target: target(p)})
	awaitTakeover(s, p)
	s.Add("continue", &step.Continue{Target: target(p)})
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
	startSecond(s, p)
	s.AwaitQuiescence()
}

// outliveCaller advances time until the program that called the held worker times out and possibly retries.
func outliveCaller(s *Script, _ Point) {
	s.waitBriefly()
	s.pause(callTimeout)
	s.AwaitQuiescence()
}

// outliveLock holds a request until its lock expires, and sends one duplicate before the expiry and one after it. The
// first may time out waiting for the lock; the second may acquire the expired lock. A webhook gets only the first
// duplicate, because the service itself redelivers after a timeout.
func outliveLock(s *Script, p Point) {
	length := cmp.Or(p.params.lockLasts, maxClientWait)
	if p.inDelivery {
		s.webhooks(step.Repeat)
		s.Add("advance", &step.Advance{By: length})
		return
	}
	s.Add("resend", &step.Resend{Worker: s.clientOf(p), Patient: length > maxClientWait})
	s.Add("advance", &step.Advance{By: length})
	resend(s, p)
}

// raceSecondJob runs a second job while the first one is held. The second worker starts after that job is submitted, so
// its first poll finds the job. If another thread of the first worker takes the job instead, an in-process mutex can
// hide the race: see RunOptions.Paused.
func raceSecondJob(s *Script, p Point) {
	s.drain()
	stopHeldWorker(s, p)
	if !s.twoAtOnce {
		s.AddJob(2)
	}
	if !p.isServed() && p.Origin != JobProgram {
		if !s.twoAtOnce {
			s.drain()
		}
		startSecond(s, p)
	}
	if p.Delivery != nil {
		s.Add("advance", &step.Advance{By: webhookTime})
	}
	s.letOthersRun()
	resumeHeldWorker(s, p)
}

// stopHeldWorker suspends the held worker if RunOptions.Paused is set, so that it cannot take the second job.
func stopHeldWorker(s *Script, p Point) {
	if s.options.Paused {
		s.Add("stop", &step.Stop{Target: step.Target{Worker: text(p.Origin)}, Holds: true})
	}
}

// resumeHeldWorker undoes stopHeldWorker.
func resumeHeldWorker(s *Script, p Point) {
	if s.options.Paused {
		s.Add("continue", &step.Continue{Target: step.Target{Worker: text(p.Origin)}})
	}
}

// addSecondJob submits a second job while the worker is held, without starting another worker.
func addSecondJob(s *Script, _ Point) {
	s.drain()
	s.AddJob(2)
	s.letOthersRun()
}

// awaitConsumers gives a message time to be consumed while its sender is held. Script.letOthersRun is not enough: it
// waits neither for a consumer thread in the held worker, nor for a job that is delayed by a second.
func awaitConsumers(s *Script, _ Point) {
	if s.options.Brief {
		s.waitBriefly()
	} else {
		s.AwaitQuiescence()
	}
}

// holdSender holds the program that submits the job at p until the workers are quiescent.
func holdSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.StartWorkers()
	s.AwaitQuiescence()
	release(s, p)
}

func killSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.Add("kill", &step.Kill{Target: target(p)})
	s.StartWorkers()
}

func (s *Script) atBroker(name, do string) {
	s.Add("broker", &step.Broker{Name: text(name), Action: do})
}

// restartBroker restarts the message broker, after giving it time to flush durable messages to disk.
func restartBroker(s *Script, p Point) {
	s.Add("advance", &step.Advance{By: connectTime})
	s.Add("database", &step.Database{Name: text(p.To), Action: "restart"})
}

func reverseMessages(s *Script, p Point) {
	if s.Job.workload != nil {
		s.openUpTo(p.before)
		s.atBroker(p.To, step.Reorder)
		return
	}
	s.addSQL(1)
	s.addSender(1, "run")
	s.atBroker(p.To, step.Reorder)
	s.StartWorkers()
}

// resend sends a duplicate of the client's current request and lets the server handle it.
func resend(s *Script, p Point) {
	s.Add("resend", &step.Resend{Worker: s.clientOf(p)})
	s.waitBriefly()
}

// sendNext sends the client's next request early, with the URL, headers and body recorded in the baseline.
func sendNext(s *Script, p Point) {
	next := p.JobRequest.Next
	if next.WorkerID == history.TestClient {
		s.begin(p.params.otherSend)
		s.waitBriefly()
		return
	}
	send := &step.Send{To: text(next.To), For: s.clientOf(p), Body: next.Sent.Body}
	send.SetTarget(next.Verb, next.Sent.URL)
	for _, name := range sortedKeys(next.Sent.Header) {
		if !slices.Contains([]string{"Content-Length", "Connection", "Expect", "User-Agent"}, name) {
			yaml.Set(&send.Headers, name, http.Header(next.Sent.Header).Get(name))
		}
	}
	s.Add("send", send)
	s.waitBriefly()
}

// disconnectClient kills the client, or closes the connection of a `send` step, and gives the server time to notice.
func disconnectClient(s *Script, p Point) {
	if name := s.clientOf(p); name.Value == "" {
		s.Add("resend", &step.Resend{Disconnect: true})
	} else {
		s.Add("kill", &step.Kill{Target: step.Target{Worker: name}})
	}
	s.waitBriefly()
}

// stopClient makes the client send neither the request at p nor any later one.
func stopClient(s *Script, p Point) {
	if s.Job.workload != nil {
		s.dropLaterRequests(p)
	}
	if p.WorkerID == history.TestClient {
		s.Steps = s.Steps[:len(s.Steps)-1]
		s.changeWorkload()
		return
	}
	leave(s, p)
	s.waitBriefly()
}

// SendLate adds steps that hold the client request at p for as long as a killed worker stays down, and then send a
// duplicate of it.
func SendLate(s *Script, p Point) {
	s.holdAt(p, string(history.Request))
	s.pause(downtime)
	s.AwaitQuiescence()
	s.Add("resend", &step.Resend{Worker: s.clientOf(p)})
	s.AwaitQuiescence()
	release(s, p)
}

// Swap adds steps that hold the client request at p until the client's next request has been handled.
func Swap(s *Script, p Point) {
	s.holdAt(p, string(history.Request))
	sendNext(s, p)
	release(s, p)
}
