package plan

import (
	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// This file has the steps of the faults that only a job can get: see policy.inject.

// killStartUp kills a server before it is ready. No job is submitted, because the server may fail to restart.
func killStartUp(s *Script, p Point) {
	for _, worker := range s.Job.Workers {
		start := *worker
		start.Early = planner.NameOf(worker) == p.Worker
		s.Add("start", &start)
		if start.Early {
			s.breakAt(p, string(history.Reply))
			s.Add("kill", &step.Kill{Target: p.Target()})
		}
	}
}

// raceSecondJob runs a second job while the first one is held. The second worker starts after that job is submitted, so
// its first poll finds the job. If another thread of the first worker takes the job instead, an in-process mutex can
// hide the race: see RunOptions.Paused.
func raceSecondJob(s *Script, p Point) {
	s.Drain()
	stopHeldWorker(s, p)
	if !s.twoAtOnce {
		s.AddJob(2)
	}
	if !p.IsServed() && p.Origin != JobProgram {
		if !s.twoAtOnce {
			s.Drain()
		}
		s.Workload.StartSecond(p.Origin)
	}
	if p.Delivery != nil {
		s.Add("advance", &step.Advance{By: planner.WebhookTime})
	}
	if !p.IsServed() && p.Origin != JobProgram && !s.Options.Paused {
		s.AwaitRival(p.Point, s.Workload.SecondOf(p.Origin)[0], 0)
	} else {
		s.LetOthersRun()
	}
	resumeHeldWorker(s, p)
	s.Release(p.Point)
}

// stopHeldWorker suspends the held worker if RunOptions.Paused is set, so that it cannot take the second job.
func stopHeldWorker(s *Script, p Point) {
	if s.Options.Paused {
		s.Add("stop", &step.Stop{Target: step.Target{Worker: text(p.Origin)}, Holds: true})
	}
}

// resumeHeldWorker undoes stopHeldWorker.
func resumeHeldWorker(s *Script, p Point) {
	if s.Options.Paused {
		s.Add("continue", &step.Continue{Target: step.Target{Worker: text(p.Origin)}})
	}
}

// addSecondJob submits a second job while the worker is held, without starting another worker.
func addSecondJob(s *Script, p Point) {
	s.Drain()
	s.AddJob(2)
	s.LetOthersRun()
	s.Release(p.Point)
}

// holdSender holds the program that submits the job at p until the workers are quiescent.
func holdSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.StartWorkers()
	s.AwaitQuiescence()
	s.Release(p.Point)
}

func killSender(s *Script, p Point) {
	s.AddJob(1)
	s.breakAt(p, string(history.Request))
	s.Add("kill", &step.Kill{Target: p.Target()})
	s.StartWorkers()
}

func reverseMessages(s *Script, p Point) {
	s.addSQL(1)
	s.addSender(1, "run")
	s.AtBroker(p.To, step.Reorder)
	s.StartWorkers()
}

// startSecondServer routes further requests to a new instance of the held server, if RunOptions.SecondServer is set.
func startSecondServer(s *Script, p Point) {
	if s.Options.SecondServer {
		second := s.startOf(p.Worker)
		second.As, second.Preferred = s.Workload.SecondOf(p.Worker), true
		s.Add("start", &second)
	}
}

// SendLate adds steps that hold the client request at p for as long as a killed worker stays down, and then send a
// duplicate of it.
func SendLate(s *Script, p Point) {
	s.holdAt(p, string(history.Request))
	s.Pause(history.Downtime)
	s.AwaitQuiescence()
	s.Add("resend", &step.Resend{Worker: client().Worker})
	s.AwaitQuiescence()
	s.Release(p.Point)
}

// Swap adds steps that hold the client request at p until the client's next request has been handled.
func Swap(s *Script, p Point) {
	s.holdAt(p, string(history.Request))
	s.SendNext(p.Point)
	s.Release(p.Point)
}

func client() step.Target { return step.Target{Worker: text(JobProgram)} }

// awaitNextWebhook holds the worker until the next webhook has been handled.
func awaitNextWebhook(s *Script, p Point) {
	s.Add("advance", &step.Advance{By: p.nextWebhookIn + planner.WebhookTime})
	s.Release(p.Point)
}
