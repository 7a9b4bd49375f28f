package try

import (
	"net/http"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// This file has the steps of each fault in faults.go. They are ordinary steps of a scenario.

const (
	// downtime takes a killed worker into the next day: see startOfRuns.
	downtime = 15 * time.Minute
	// outageLength is that of a failover or a bad deployment.
	outageLength = 5 * time.Minute
	// connectTime is long for a program that does not wait, and shorter than timeouts are.
	connectTime = 3 * time.Second
	// callTimeout is longer than most programs wait for one another.
	callTimeout = 2 * time.Minute
	// moment lets other requests be handled while one is held, and no timeout expire.
	moment = 500 * time.Millisecond
)

func target(p point) step.Target { return step.Target{Worker: text(p.Worker)} }

func held(p point) step.HeldEvent { return step.HeldEvent{Target: target(p)} }

func release(s *script, p point) { s.add("release", &step.Release{HeldEvent: held(p)}) }

// kill kills the worker, and starts it again after a while.
func kill(down time.Duration) func(*script, point) {
	return func(s *script, p point) {
		// All that does not wait for the held event gets done: a reply to the client, or calls of other threads. So the kill
		// finds the same state in each run.
		s.add("wait", &step.Wait{Rest: true, Quiet: moment})
		s.add("kill", &step.Kill{Target: target(p)})
		if down > 0 {
			s.pause(down)
		}
		// A start step gives up on a server that fails to start, but settle goes on to a verdict.
		if start := s.startOf(p.Worker); !s.job.requests {
			s.add("start", &start)
		}
	}
}

// killStartUp kills a server before it is ready. It gets no job, as it may never start again.
func killStartUp(s *script, p point) {
	for _, worker := range s.job.workers {
		start := *worker
		start.Early = nameOf(worker) == p.Worker
		if s.add("start", &start); start.Early {
			s.breakAt(p, string(history.Reply))
			s.add("kill", &step.Kill{Target: target(p)})
		}
	}
}

func terminate(s *script, p point) { s.add("terminate", &step.Terminate{HeldEvent: held(p)}) }

func cutOf(p point) step.Cut { return step.Cut{Fault: step.Fault{HeldEvent: held(p)}} }

func sever(s *script, p point) { s.add("sever", &step.Sever{Cut: cutOf(p)}) }

func blackhole(s *script, p point) { s.add("blackhole", &step.Blackhole{Cut: cutOf(p)}) }

func delay(s *script, p point) { s.add("delay", &step.Delay{HeldEvent: held(p), By: connectTime}) }

func fail(status int) func(*script, point) {
	return func(s *script, p point) {
		s.add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Status: scenario.Status(status)})
	}
}

func refuse(s *script, p point) { fail(step.Unavailable(p.To))(s, p) }

func failQuery(s *script, p point, code string) {
	failure := &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: code}
	if p.store.SQL {
		failure.Code, failure.SQLState = "", code
	}
	s.add("fail", failure)
}

func failWithDeadlock(s *script, p point) { failQuery(s, p, p.store.Deadlock) }

func failWithLockTimeout(s *script, p point) {
	s.add("fail", &step.Fail{Fault: step.Fault{HeldEvent: held(p)}, Code: p.store.LockTimeout})
}

func failReadOnly(s *script, p point) {
	s.add("outage", &step.Outage{Of: text(p.To), For: outageLength, ReadOnly: true})
	failQuery(s, p, p.store.ReadOnly)
}

func severInOutage(s *script, p point) {
	s.add("outage", &step.Outage{Of: text(p.To), For: outageLength})
	sever(s, p)
}

func secondOf(worker string) string { return worker + "-2" }

// startSecond starts another worker like the one that has set the point off.
func startSecond(s *script, p point) {
	second := s.startOf(p.origin)
	second.As = scenario.Names{text(secondOf(p.origin))}
	if s.add("start", &second); s.job.once { // its run is a job too, which must be done in the end
		s.extra = second.As
	}
}

// overtake lets a second worker do all that it can while the first one is held.
func overtake(s *script, p point) {
	startSecond(s, p)
	s.add("wait", &step.Wait{Rest: true}) // while an event is held, that lets too little time pass to expire a lease
	release(s, p)
}

// awaitTakeover lets time pass until a second worker has the job of the first.
func awaitTakeover(s *script, p point) {
	startSecond(s, p)
	takeover := &step.Takeover{Until: text(p.sequel)}
	takeover.Worker = scenario.Names{text(secondOf(p.Worker))}
	s.add("takeover", takeover)
}

func freeze(s *script, p point) {
	s.add("stop", &step.Stop{Target: target(p)})
	awaitTakeover(s, p)
	s.add("continue", &step.Continue{Target: target(p)})
}

// outliveLease keeps a reply until a second worker has the job. A worker may renew its lease meanwhile, which it can't
// do in a pause. So a finding is confirmed with the same time, and no pause.
func outliveLease(s *script, p point) {
	if s.slowFor == 0 {
		awaitTakeover(s, p)
	} else {
		s.add("advance", &step.Advance{By: s.slowFor})
		startSecond(s, p)
		s.rest()
	}
	release(s, p)
}

// outliveCaller holds a program until the one that has called it gives up, and perhaps calls again.
func outliveCaller(s *script, p point) {
	s.add("wait", &step.Wait{Rest: true, Quiet: moment})
	s.pause(callTimeout)
	s.rest()
	release(s, p)
}

// outliveDelivery holds a write until the broker has given the same message to a second worker, and that is done with it.
func outliveDelivery(s *script, p point) {
	awaitTakeover(s, p)
	release(s, p)
}

// raceSecondJob lets a second job be done while the first one is held.
func raceSecondJob(s *script, p point) {
	if !s.twoAtOnce {
		s.addJob(2)
	}
	if !p.inRequest {
		startSecond(s, p)
	}
	s.add("wait", &step.Wait{Rest: true})
	release(s, p)
}

// commitLate adds two jobs, and commits the second before the first. A worker that looks only for higher ids than it
// has seen never finds the first job.
func commitLate(s *script, p point) {
	const session = "early"
	if s.job.command == "" {
		s.runSQL(session, "begin; "+s.job.sql[0])
		s.runSQL("", s.job.sql[1])
	} else {
		s.add("start", s.sender(1))
		s.add("breakpoint", &step.Breakpoint{
			Worker: scenario.Names{text(jobProgram)}, Event: text(history.CommitName), Nth: p.nth,
			Phase: string(history.Request),
		})
		s.add("start", s.sender(2))
		s.rest()
	}
	s.startWorkers()
	if s.rest(); s.job.command == "" {
		s.runSQL(session, "commit")
	} else {
		s.add("release", &step.Release{HeldEvent: step.HeldEvent{Target: step.Target{Worker: text(jobProgram)}}})
	}
}

// holdSender keeps the program that adds the job at a point, until the workers have done all that they can.
func holdSender(s *script, p point) {
	s.addJob(1)
	s.breakAt(p, string(history.Request))
	s.startWorkers()
	s.rest()
	release(s, p)
}

func killSender(s *script, p point) {
	s.addJob(1)
	s.breakAt(p, string(history.Request))
	s.add("kill", &step.Kill{Target: target(p)})
	s.startWorkers()
}

func redeliver(s *script, p point) {
	s.add("broker", &step.Broker{Name: text(p.To), Action: step.Redeliver})
	release(s, p)
}

func reverseMessages(s *script, p point) {
	s.addSQL(1)
	s.addSender(1, "run")
	s.add("broker", &step.Broker{Name: text(p.To), Action: step.Reorder})
	s.startWorkers()
}

// resend sends the client's current request again, and lets it be handled while an event is held.
func resend(s *script, p point) {
	s.add("resend", &step.Resend{Target: step.Target{Worker: text(jobProgram)}})
	s.add("wait", &step.Wait{Rest: true, Quiet: moment})
	release(s, p)
}

func postpone(s *script, p point) { s.add("postpone", &step.Postpone{HeldEvent: held(p)}) }

// sendNext sends the client's next request early, as the baseline had it.
func sendNext(s *script, p point) {
	next := p.request.next
	send := &step.Send{To: text(next.To), For: text(jobProgram), Body: next.Sent.Body}
	send.SetTarget(next.Verb, next.Sent.URL)
	for _, name := range sortedKeys(next.Sent.Header) {
		if !slices.Contains([]string{"Content-Length", "Connection", "Expect", "User-Agent"}, name) {
			send.Headers.Set(name, http.Header(next.Sent.Header).Get(name))
		}
	}
	s.add("send", send)
	s.add("wait", &step.Wait{Rest: true, Quiet: moment})
	release(s, p)
}
