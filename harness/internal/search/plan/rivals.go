package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file decides who can be the rival of a held operation, and how long that is held for it.

// maxHold is the longest that an operation is held for a rival.
const maxHold = 5 * time.Minute

// headStart is how long an operation is held before the other side of its race or its duplicate begins. Work takes no time on
// the virtual clock, so a lock of a few milliseconds would otherwise keep every rival out.
const headStart = 500 * time.Millisecond

// giveHeadStart appends the step that lets the headStart pass, unless a side has timed out, perhaps within it.
func (s *script) giveHeadStart() {
	if s.shorterHold == 0 {
		s.add("advance", &step.Advance{By: headStart})
	}
}

// awaitRival appends the steps that keep p held until its rival has had its turn: see step.Rival. rival is a worker, or
// empty for the requests that have come meanwhile. The programs first run until they have been quiescent for quiet, or
// until the other workers have polled for work again if that is 0.
func (s *script) awaitRival(p Point, rival yaml.Text, quiet time.Duration) {
	if s.shorterHold > 0 {
		s.add("advance", &step.Advance{By: s.shorterHold})
		return
	}
	s.add("wait", &step.Wait{Rest: true, Quiet: quiet})
	if p.Params.maxHold > 0 {
		s.add("rival", &step.Rival{Of: text(p.Worker), Worker: rival, Within: p.Params.maxHold})
	}
}

// awaitRequests keeps p held until the requests that have come meanwhile are handled. If they wait inside the held
// server, that may cause a timeout. The run is then repeated with a shorter hold.
func (s *script) awaitRequests(p Point) {
	if s.shorterHold == 0 && p.Params.maxHold > 0 {
		s.add("rival", &step.Rival{Of: text(p.Worker), Within: p.Params.maxHold})
	}
}

// waitsForConsumer adjusts p, so that it is held beyond the quiet period only if its consumer comes later than that in
// the baseline. A write to another store may have no consumer at all.
func waitsForConsumer(pl *Plan, p Point) Point {
	isReadWithin := func(length time.Duration, reader string) bool {
		end := p.Request.Sequence
		for _, op := range pl.History.Operations {
			if op.Replied() && op.Reply.Time <= p.Request.Time+length {
				end = max(end, op.Reply.Sequence)
			}
		}
		hold, exists := pl.History.HoldOf(p.Request.Sequence, end)
		return exists && hold.HasConsumer(reader == step.Consumer)
	}
	for _, reader := range []string{step.Consumer, step.AnyReader} { // not every protocol shows that a message is taken
		if isReadWithin(maxHold, reader) {
			if !isReadWithin(step.FirstQuiet, reader) {
				p.Params.Reader = reader
			}
			break
		}
	}
	return p
}

// awaitLateConsumer is like awaitConsumers, and also waits for a consumer that polls rarely.
func awaitLateConsumer(s *script, p Point) {
	if p.Params.Reader != "" && p.Params.maxHold > 0 {
		s.drain()
		s.add("rival", &step.Rival{Of: text(p.Worker), Reader: p.Params.Reader, Within: p.Params.maxHold})
		s.waitBriefly()
		return
	}
	awaitConsumers(s, p)
}

// setMaxHolds limits the hold of each point, so that neither its client times out nor a known lease expires.
func (pl *Plan) setMaxHolds(points []*Point, commits func() history.Commits) {
	expiries := map[history.WorkerID][]time.Duration{}
	for _, p := range points {
		limit := maxHold
		now := p.Request.Time
		if arrival := p.arrival(); arrival != nil {
			limit = maxClientWait - 2*(arrival.Reply.Time-arrival.Request.Time) // the rival may queue behind it
		} else if p.isCalled() || pl.hasEmbeddedStore() { // a rival's reads of SQLite are invisible
			limit = maxClientWait
		}
		if lease := pl.programOf(p.Worker).Lease; lease > 0 && p.Past.HasClaimed {
			limit = min(limit, max(lease/2, time.Second)) // the job may have used some of it already
		}
		for _, expiry := range expiries[p.WorkerID] {
			if left := expiry - now; left > 0 {
				limit = min(limit, left*9/10)
			}
		}
		p.Params.maxHold = limit.Truncate(time.Second)
		if p.PointKind != atWrite && p.LocksFor == 0 {
			continue
		}
		if lasts := cmp.Or(p.LocksFor, pl.leaseSavedBy(p.Operation, commits())); lasts > time.Second {
			expiries[p.WorkerID] = append(expiries[p.WorkerID], p.Reply.Time+lasts)
		}
	}
}

// hasEmbeddedStore reports whether the system has a store such as SQLite, which all its programs open on one host.
func (pl *Plan) hasEmbeddedStore() bool {
	return slices.ContainsFunc(pl.scenario.System.Stores(), func(s scenario.Store) bool { return s.Kind.Embedded })
}

// hasOneInstance reports whether system.yaml says that a worker's program never runs twice at once.
func (pl *Plan) hasOneInstance(worker string) bool { return pl.programOf(worker).OneInstance }

// programOf returns what system.yaml says about a worker's program.
func (pl *Plan) programOf(worker string) scenario.Program {
	program, _ := yaml.Get(pl.scenario.System.Programs, pl.History.ProgramOf(worker))
	return program
}

// allowsSecondInstance reports whether work that comes while p is held could go to another instance of its program.
func (pl *Plan) allowsSecondInstance(p Point) bool {
	return !p.isCalled() && !pl.hasEmbeddedStore() && !pl.hasOneInstance(p.Worker)
}

// reachesSecondInstance selects the points at which the rival's work would go to the held worker, although it could go
// to another instance.
func (f Fault) reachesSecondInstance(pl *Plan, p Point) bool {
	if !pl.allowsSecondInstance(p) {
		return false
	}
	if !f.holdsSide() {
		return p.isServed()
	}
	if p.isServed() {
		return pl.getsOtherSidesRequest(p)
	}
	// The baseline can't show that the other side has no job for this worker: the first side may have made it needless.
	r, _ := raceOf(pl.Workload, p)
	daemons, _ := supervised(pl.steps[:p.before])
	isOnlyDaemon := slices.Contains(daemons.Values(), p.Worker) && len(pl.siblingsOf(p)) == 0
	return isOnlyDaemon && !pl.isTimerSide(r.second)
}

// getsOtherSidesRequest reports whether the second side of the race at p sends a request to the worker of p.
func (pl *Plan) getsOtherSidesRequest(p Point) bool {
	r, _ := raceOf(pl.Workload, p)
	if run, isRun := pl.steps[r.second].Action.(*step.Run); isRun && run.To.Value != "" && run.To.Value != p.Worker {
		return false
	}
	return pl.History.Any(func(op *history.Operation) bool {
		at := pl.stepOf(op.Request.Sequence)
		return isOfSide(at, r.second) && pl.History.IsInputOf(op, p.Worker)
	})
}

// withSecondInstance adjusts p with a new instance that runs from the start, if the steps allow that. One that starts
// during the hold might wait for it, as a migration does.
func (pl *Plan) withSecondInstance(p Point) Point {
	if !pl.allowsEarlyRival(p) {
		return p
	}
	p.earlyRivals = []string{pl.unusedName(p.Worker)}
	p.addsEarlyRival = true
	if !p.isServed() { // either may get the job, whereas a request goes to the first
		p.instances = []string{p.Worker, p.earlyRivals[0]}
	}
	return p
}

// useSecondInstance makes another instance of the held program take the rival's work.
func (s *script) useSecondInstance(p Point) {
	second := s.rivalsAt(p)[0]
	if p.Params.SecondServes {
		s.add("prefer", &step.Prefer{Target: step.Target{Worker: second}})
		s.secondServer = second
	}
}

// hasEarlyRivals selects the background work that another worker, which has run from the start, could take too.
func hasEarlyRivals(pl *Plan, p Point) bool {
	return !p.isAwaited() && len(pl.withEarlyRivals(p).earlyRivals) > 0
}

// withEarlyRivals adjusts p with the workers that run beside its own from the start: those that the scenario has, or
// else a new one. Instances that were deployed together have their timers at the same moments, whereas one that starts
// during the hold may do nothing until that has ended.
func (pl *Plan) withEarlyRivals(p Point) Point {
	p.earlyRivals = pl.siblingsOf(p)
	if len(p.earlyRivals) == 0 {
		return pl.withSecondInstance(p)
	}
	return p
}

// siblingsOf returns the other daemons that have been started like the worker of p before it.
func (pl *Plan) siblingsOf(p Point) (names []string) {
	commandOf := func(start *step.Start) string { return start.Program.Value + yaml.Print(yaml.Encode(start.Args)) }
	daemons, _ := supervised(pl.steps[:p.before])
	started := workersOf(pl.steps[:p.before])
	own := slices.IndexFunc(started, func(start *step.Start) bool { return nameOf(start) == p.Worker })
	for i, other := range started {
		isAlike := own >= 0 && i != own && commandOf(other) == commandOf(started[own])
		if isAlike && slices.Contains(daemons.Values(), nameOf(other)) {
			names = append(names, nameOf(other))
		}
	}
	return names
}

// allowsEarlyRival reports whether the step that starts the worker of p can start a rival too, and whether that differs
// from starting it during the hold.
func (pl *Plan) allowsEarlyRival(p Point) bool {
	at := startOf(pl.steps[:p.before], p.Worker)
	if at < 0 || p.Incarnation > 1 || pl.hasEmbeddedStore() {
		return false
	}
	// Such a step may need what only the worker that gets the job does.
	dependsOnWorker := func(each scenario.Step) bool {
		wait, isWait := each.Action.(*step.Wait)
		waitsForIt := isWait && slices.Contains(wait.Worker.Values(), p.Worker)
		return waitsForIt || each.Has(scenario.PlacesFault)
	}
	comesAtStart := !p.isServed() && max(p.Request.Time, p.Reply.Time)-pl.History.Steps[at].Time < step.BriefQuiet
	return !comesAtStart && !slices.ContainsFunc(pl.steps[at:], dependsOnWorker)
}

// startOf returns the index of the first `start` step of a worker, or -1.
func startOf(steps []scenario.Step, worker string) int {
	return slices.IndexFunc(steps, func(each scenario.Step) bool {
		start, isStart := each.Action.(*step.Start)
		return isStart && slices.Contains(start.As.Or(start.Program).Values(), worker)
	})
}

// addEarlyRival adds the early rival of p, if it has one, to the step that starts its worker. So the other steps keep their
// numbers.
func (s *script) addEarlyRival(p Point) {
	if p.addsEarlyRival {
		start := s.steps[startOf(s.steps, p.Worker)].Action.(*step.Start)
		start.Rival = text(p.earlyRivals[0])
		start.RivalServes = p.Params.SecondServes
	}
}

// rivalsAt returns the workers that compete with the one that is held at p. If none runs yet, it starts one, and does
// not wait until that is ready, because a standby never is.
func (s *script) rivalsAt(p Point) (names scenario.Names) {
	for _, name := range p.earlyRivals {
		names = append(names, text(name))
	}
	if len(names) > 0 {
		return names
	}
	second := s.secondStart(p.Origin)
	second.Early = true
	s.add("start", second)
	return second.As
}

// retireRivals ends the instance that a fault has added to a worker wherever the workload ends that worker for good.
// Otherwise the previous release would outlive its deployment.
func (s *script) retireRivals() {
	for i := len(s.steps) - 1; i >= 0; i-- {
		kill, isKill := s.steps[i].Action.(*step.Kill)
		if !isKill || !kill.Retires() || !s.steps[i].IsOfWorkload {
			continue
		}
		rival := s.secondOf(kill.Worker.Value)[0]
		startsRival := func(each scenario.Step) bool {
			start, isStart := each.Action.(*step.Start)
			if !isStart {
				return false
			}
			return start.Rival.Value == rival.Value || nameOf(start) == rival.Value
		}
		if slices.ContainsFunc(s.steps[:i], startsRival) {
			second := s.steps[i].Clone()
			second.Action.(*step.Kill).Worker = rival
			s.steps = slices.Insert(s.steps, i+1, second)
		}
	}
}
