package plan

import (
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// This file has the steps of each fault in faults.go. They are ordinary steps of a scenario.

const (
	// downtime takes a killed worker into the next day: see startOfRuns.
	downtime = judge.Downtime
	// outageLength is that of a failover or a bad deployment.
	outageLength = 5 * time.Minute
	// connectTime is long for a program that does not wait, and shorter than timeouts are.
	connectTime = 3 * time.Second
	// callTimeout is longer than most programs wait for one another.
	callTimeout = 2 * time.Minute
	// lockTime is less than a client waits for a reply. If it gave up, the rest of its job would be missing, and look lost.
	lockTime = 20 * time.Second
	// Moment lets other requests be handled while one is held, and no timeout expire.
	Moment = 500 * time.Millisecond
)

func target(p Point) step.Target { return step.Target{Worker: text(p.Worker)} }

func held(p Point) step.HeldEvent { return step.HeldEvent{Target: target(p)} }

func release(s *Script, p Point) { s.Add("release", &step.Release{HeldEvent: held(p)}) }

// kill kills the worker, and starts it again after a while.
func kill(down time.Duration) func(*Script, Point) {
	return func(s *Script, p Point) {
		// All that does not wait for the held event gets done: a reply to the client, or calls of other threads. So the kill
		// finds the same state in each run.
		s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
		s.Add("kill", &step.Kill{Target: target(p)})
		if down > 0 && !s.variant.Prompt {
			s.pause(down)
		}
		// A start step gives up on a server that fails to start, but settle goes on to a verdict.
		if start := s.startOf(p.Worker); !s.Job.Requests {
			s.Add("start", &start)
		}
		if later := s.later; slices.ContainsFunc(
			later,
			func(each scenario.Step) bool { return each.Kind == history.StripeStep },
		) {
			s.later = nil // the events must come again before Stripe goes on
			s.settle(&step.Settle{Briefly: true})
			s.later = later
		}
	}
}

// killStartUp kills a server before it is ready. It gets no job, as it may never start again.
func killStartUp(s *Script, p Point) {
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

func failWithLockTimeout(s *Script, p Point) {
	s.Add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: p.store.LockTimeout})
}

func beginOutage(s *Script, p Point, readOnly bool) {
	if len(s.Job.Workers) > 1 { // or chance would decide which writes of the others come before it
		s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
	}
	s.Add("outage", &step.Outage{Of: text(p.To), For: outageLength, ReadOnly: readOnly})
}

func failReadOnly(s *Script, p Point) {
	beginOutage(s, p, true)
	failQuery(s, p, p.store.ReadOnly)
}

func severInOutage(s *Script, p Point) {
	beginOutage(s, p, false)
	sever(s, p)
}

// SecondOf returns the name of a second worker like this one.
func SecondOf(worker string) string { return worker + "-2" }

// startSecond starts another worker like the one that has set the point off.
func startSecond(s *Script, p Point) {
	second := s.startOf(p.Origin)
	second.As = scenario.Names{text(SecondOf(p.Origin))}
	s.Add("start", &second)
	if s.Job.Once { // its run is a job too, which must be done in the end
		s.extra = second.As
	}
}

// overtake lets a second worker do all that it can while the first one is held.
func overtake(s *Script, p Point) {
	startSecond(s, p)
	s.Add("wait", &step.Wait{Rest: true}) // while an event is held, that lets too little time pass to expire a lease
	release(s, p)
}

// awaitTakeover lets time pass until a second worker has the job of the first.
func awaitTakeover(s *Script, p Point) {
	startSecond(s, p)
	takeover := &step.Takeover{Until: text(p.Sequel)}
	takeover.Worker = scenario.Names{text(SecondOf(p.Worker))}
	s.Add("takeover", takeover)
}

func freeze(s *Script, p Point) {
	s.Add("stop", &step.Stop{Target: target(p)})
	awaitTakeover(s, p)
	s.Add("continue", &step.Continue{Target: target(p)})
}

// outliveLease keeps a reply until a second worker has the job. A worker may renew its lease meanwhile, which it can't
// do in a pause. So a finding is confirmed with the same time, and no pause.
func outliveLease(s *Script, p Point) {
	if s.SlowFor == 0 {
		awaitTakeover(s, p)
	} else {
		s.Add("advance", &step.Advance{By: s.SlowFor})
		startSecond(s, p)
		s.Rest()
	}
	release(s, p)
}

// outliveCaller holds a program until the one that has called it gives up, and perhaps calls again.
func outliveCaller(s *Script, p Point) {
	s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
	s.pause(callTimeout)
	s.Rest()
	release(s, p)
}

// outliveLock holds a request for lockTime, and sends it again twice. The first copy may stop waiting for the lock, and the second may
// find that it has expired. The time passes without a pause, so that the program can renew its lock. A webhook gets only the first copy,
// as there may be no event left to repeat at the end.
func outliveLock(s *Script, p Point) {
	if p.inDelivery {
		s.webhooks(step.Repeat)
		s.Add("advance", &step.Advance{By: lockTime})
		release(s, p)
		return
	}
	s.Add("resend", &step.Resend{Target: step.Target{Worker: text(JobProgram)}})
	s.Add("advance", &step.Advance{By: lockTime})
	resend(s, p)
}

// outliveDelivery holds a write until the broker has given the same message to a second worker, and that is done with it.
func outliveDelivery(s *Script, p Point) {
	awaitTakeover(s, p)
	release(s, p)
}

// glance lets the programs finish what is under way. Without it, the next step would race with that.
func glance(s *Script) { s.Add("wait", &step.Wait{Rest: true, Quiet: step.Glance}) }

// raceSecondJob lets a second job be done while the first one is held. A second worker starts only when that job is there, and so takes
// it with its first poll. If another thread of the first worker takes it, a mutex in that process hides the race: see Variant.Paused.
func raceSecondJob(s *Script, p Point) {
	glance(s)
	if standAside(s, p); !s.twoAtOnce {
		s.AddJob(2)
	}
	if !p.isServed() && p.Origin != JobProgram {
		if !s.twoAtOnce {
			glance(s)
		}
		startSecond(s, p)
	}
	if p.Delivery != nil {
		s.Add("advance", &step.Advance{By: webhookTime})
	}
	s.Add("wait", &step.Wait{Rest: true})
	goOn(s, p)
}

// standAside keeps a held worker from taking the next job, if the variant asks for that.
func standAside(s *Script, p Point) {
	if s.variant.Paused {
		s.Add("stop", &step.Stop{Target: step.Target{Worker: text(p.Origin)}, Holds: true})
	}
}

// goOn releases a point after standAside.
func goOn(s *Script, p Point) {
	if s.variant.Paused {
		s.Add("continue", &step.Continue{Target: step.Target{Worker: text(p.Origin)}})
	}
	release(s, p)
}

// addSecondJob gives the same worker a second job while it is held.
func addSecondJob(s *Script, p Point) {
	glance(s)
	s.AddJob(2)
	s.Add("wait", &step.Wait{Rest: true})
	release(s, p)
}

// commitLate adds two jobs, and commits the second before the first. A worker that looks only for higher ids than it
// has seen never finds the first job.
func commitLate(s *Script, p Point) {
	const session = "early"
	if s.Job.Command == "" {
		s.runSQL(session, "begin; "+s.Job.SQL[0])
		s.runSQL("", s.Job.SQL[1])
	} else {
		s.Add("start", s.sender(1))
		s.Add("breakpoint", &step.Breakpoint{
			Worker: scenario.Names{text(JobProgram)}, Event: text(history.CommitName), Nth: p.nth,
			Phase: string(history.Request),
		})
		s.Add("start", s.sender(2))
		s.Rest()
	}
	s.StartWorkers()
	s.Rest()
	if s.Job.Command == "" {
		s.runSQL(session, "commit")
	} else {
		s.Add("release", &step.Release{HeldEvent: step.HeldEvent{Target: step.Target{Worker: text(JobProgram)}}})
	}
}

// holdSender keeps the program that adds the job at a point, until the workers have done all that they can.
func holdSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.StartWorkers()
	s.Rest()
	release(s, p)
}

// holdCommit is holdSender for a program that runs already.
func holdCommit(s *Script, p Point) {
	s.Add("wait", &step.Wait{Rest: true})
	release(s, p)
}

func killSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.Add("kill", &step.Kill{Target: target(p)})
	s.StartWorkers()
}

func redeliver(s *Script, p Point) {
	s.Add("broker", &step.Broker{Name: text(p.To), Action: step.Redeliver})
	release(s, p)
}

func rebalance(s *Script, p Point) {
	s.Add("broker", &step.Broker{Name: text(p.received.To), Action: step.Rebalance})
	overtake(s, p)
}

func failOneOfBatch(s *Script, p Point) { failQuery(s, p, history.OneOfBatch) }

// restartBroker first lets the broker write to its disk what it means to.
func restartBroker(s *Script, p Point) {
	s.Add("advance", &step.Advance{By: connectTime})
	s.Add("database", &step.Database{Name: text(p.To), Action: "restart"})
	sever(s, p)
}

func reverseMessages(s *Script, p Point) {
	s.addSQL(1)
	s.addSender(1, "run")
	s.Add("broker", &step.Broker{Name: text(p.To), Action: step.Reorder})
	s.StartWorkers()
}

// resend sends the client's current request again, and lets it be handled while an event is held.
func resend(s *Script, p Point) {
	s.Add("resend", &step.Resend{Target: step.Target{Worker: text(JobProgram)}})
	s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
	release(s, p)
}

// SendLate holds a request of the job back, and sends a copy of it after the downtime.
func SendLate(s *Script, p Point) {
	s.HoldAt(p, string(history.Request))
	s.pause(downtime)
	s.Rest()
	s.Add("resend", &step.Resend{Target: step.Target{Worker: text(JobProgram)}})
	s.Rest()
	release(s, p)
}

func postpone(s *Script, p Point) { s.Add("postpone", &step.Postpone{HeldEvent: held(p)}) }

// SendNext sends the client's next request early, as the baseline had it.
func SendNext(s *Script, p Point) {
	next := p.JobRequest.Next
	send := &step.Send{To: text(next.To), For: text(JobProgram), Body: next.Sent.Body}
	send.SetTarget(next.Verb, next.Sent.URL)
	for _, name := range sortedKeys(next.Sent.Header) {
		if !slices.Contains([]string{"Content-Length", "Connection", "Expect", "User-Agent"}, name) {
			send.Headers.Set(name, http.Header(next.Sent.Header).Get(name))
		}
	}
	s.Add("send", send)
	s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
	release(s, p)
}

// hangUp ends the client, which closes its connection, and lets the server notice that.
func hangUp(s *Script, p Point) {
	s.Add("kill", &step.Kill{Target: step.Target{Worker: text(JobProgram)}})
	s.Add("wait", &step.Wait{Rest: true, Quiet: Moment})
	release(s, p)
}
