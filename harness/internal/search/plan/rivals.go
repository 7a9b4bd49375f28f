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

// This file decides how long an operation is held for a rival, and who can be one.

// maxHold is the longest that an operation is held for a rival.
const maxHold = 5 * time.Minute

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

// setMaxHolds limits the hold of each point, so that neither its client times out nor a visible lease expires.
func (pl *Plan) setMaxHolds(points []*Point, commits func() history.Commits) {
	expiries := map[history.WorkerID][]time.Duration{}
	for _, p := range points {
		limit, now := maxHold, p.Request.Time
		if arrival := p.arrival(); arrival != nil {
			limit = maxClientWait - 2*(arrival.Reply.Time-arrival.Request.Time) // the rival may queue behind it
		} else if p.isCalled() || pl.hasEmbeddedStore() { // a rival's reads of SQLite are invisible
			limit = maxClientWait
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
func (pl *Plan) hasOneInstance(worker string) bool {
	program, _ := yaml.Get(pl.scenario.System.Programs, pl.History.ProgramOf(worker))
	return program.OneInstance
}

// allowsSecondServer reports whether a request that comes while p is held could go to a second instance of its server.
func (pl *Plan) allowsSecondServer(p Point) bool {
	return p.isServed() && !p.isCalled() && !pl.hasEmbeddedStore() && !pl.hasOneInstance(p.Worker)
}
