package plan

import (
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file defines the faults and actions that rearrange the steps of a searching scenario: the sides of a
// `concurrently` step, and the requests of `send` steps.

const sideDuringSideID FaultID = "side-during-side"

var (
	sideDuringSide = Fault{
		FaultID: sideDuringSideID, Name: scenario.RaceKind, scope: onlyInSearch,
		at: anyChange | AtBatch | AtRead | atStoreRead, needs: isOfFirstSide, adjust: waitsForOtherSide,
		Phase: request, meanwhile: during(action{runOtherSide, Traits{Family: Race}}), end: released,
		Description: "delay while the other side runs",
		typicalBug:  "check-then-act without a lock",
	}
	// reversedSides has no row in the table, as its run is the baseline for the faults of the second side.
	reversedSides = Fault{
		FaultID: "reversed-sides", Name: scenario.RaceKind, scope: onlyInSearch,
		at: atJob, end: action{write: reverseSides},
		Description: "sides in the opposite order",
	}
)

// raceOf returns the race whose first side causes p, or false if there is none.
func raceOf(w *Workload, p Point) (race, bool) {
	for _, r := range w.races {
		if p.before == r.first+1 || p.before == r.first+2 { // during the side, or the wait for its background work
			return r, true
		}
	}
	return race{}, false
}

func isOfFirstSide(pl *Plan, p Point) bool {
	_, isInRace := raceOf(pl.search.Workload, p)
	if isInRace && p.BlocksReads {
		pl.reasons[p.ID] = blocksOtherSide
	}
	return isInRace && !p.BlocksReads
}

// briefRace is how long the other side of a race may be blocked. It is shorter than the 5 s after which SQLite's drivers
// stop waiting for a lock, which would hide the race.
const briefRace = 2 * time.Second

// waitsForOtherSide adjusts p, so that it is held longer if the other side has delayed background work.
func waitsForOtherSide(pl *Plan, p Point) Point {
	f := pl.search
	r, _ := raceOf(f.Workload, p)
	p.params.otherSideLasts = briefRace
	for _, op := range f.history.Operations {
		at := f.stepOf(op.Request.Sequence)
		isLate := op.Request.Time-f.history.Steps[r.second].Time > briefRace/2
		if (at == r.second || at == r.second+1) && isLate && IsChange(op) {
			p.params.otherSideLasts = f.quietOfSides()
		}
	}
	return p
}

// Races returns the position of each `concurrently` step that gets faults.
func (w *Workload) Races() (all []yaml.Position) {
	for _, r := range w.races {
		if r.first >= w.begins {
			all = append(all, r.at)
		}
	}
	return all
}

// Race returns the position of the `concurrently` step of which the fault holds a side. It is zero for any other fault.
func (p Planned) Race() yaml.Position {
	if p.FaultID != sideDuringSideID {
		return yaml.Position{}
	}
	r, _ := raceOf(p.of.Job.workload, p.Point)
	return r.at
}

// runOtherSide starts the second side of a race, and lets it run until it finishes or blocks.
func runOtherSide(s *Script, p Point) {
	r, _ := raceOf(s.Job.workload, p)
	s.begin(r.second)
	s.Add("wait", &step.Wait{Rest: true, Quiet: p.params.otherSideLasts})
}

func reverseSides(s *Script, _ Point) {
	s.openUpTo(s.Job.workload.races[0].first)
	s.changeWorkload()
}

// sendOf returns the index of the `send` step of a request, or -1 if a client sends it, or if the step sends it several
// times or does not wait for its response.
func (pl *Plan) sendOf(r *JobRequest) int {
	if pl.search == nil || r == nil || r.WorkerID != history.TestClient {
		return -1
	}
	at := pl.search.stepOf(r.Request.Sequence)
	if send := pl.Job.steps[at].Action.(*step.Send); send.Times > 1 || send.As.Value != "" {
		return -1
	}
	return at
}

// canMove reports whether a fault can change when r is sent, given that it moves relative to other.
func (pl *Plan) canMove(r, other *JobRequest) bool {
	if pl.search == nil || r.WorkerID != history.TestClient {
		return r.WorkerID == other.WorkerID
	}
	from, to := pl.sendOf(other), pl.sendOf(r)
	return from >= 0 && to >= 0 && pl.search.windowAt(from) == pl.search.windowAt(to)
}

// movesNextRequest adjusts p for a fault that sends the next request early.
func movesNextRequest(pl *Plan, p Point) Point {
	p.params.otherSend = pl.sendOf(p.JobRequest.Next)
	return p
}

// followsOvertaker adjusts p for a fault that postpones its request.
func followsOvertaker(pl *Plan, p Point) Point {
	p.params.otherSend = pl.sendOf(pl.overtaker(p.JobRequest))
	return p
}

// postponeSend moves the last step, which is the `send` at p, behind the one that overtakes it.
func postponeSend(s *Script, p Point) {
	last, between := len(s.Steps)-1, p.params.otherSend+1-p.before
	own := s.Steps[last]
	s.Steps = s.Steps[:last]
	s.changeWorkload()
	s.addAll(s.later[:between])
	s.later = s.later[between:]
	s.Steps = append(
		s.Steps,
		scenario.Step{At: own.At, Kind: "wait", Action: &step.Wait{Rest: true, Quiet: BriefWait}},
		own,
	)
}

// dropLaterRequests removes the later steps in which a client sends requests, and those that wait for their responses.
func (s *Script) dropLaterRequests(p Point) {
	var names []string
	var kept []scenario.Step
	for i, each := range append(s.Job.steps[p.before-1:p.before:p.before], s.later...) {
		isDropped := slices.Contains(p.params.laterSends, p.before-1+i)
		if send, isSend := each.Action.(*step.Send); isSend && isDropped && send.As.Value != "" {
			names = append(names, send.As.Value)
		}
		wait, isWait := each.Action.(*step.Wait)
		if i > 0 && !isDropped && (!isWait || !slices.Contains(names, wait.Reply.Value)) {
			kept = append(kept, each)
		}
	}
	s.later = kept
}

// dropsLaterRequests adjusts p for a fault in which the client sends no further request, apart from webhooks.
func dropsLaterRequests(pl *Plan, p Point) Point {
	for _, r := range pl.Requests {
		if pl.search == nil || r.ID < p.ID || r.Sent.IsEvent {
			continue
		}
		at := pl.search.stepOf(r.Request.Sequence)
		if at < len(pl.Job.steps) && slices.Contains([]string{"send", "run"}, pl.Job.steps[at].Kind) {
			p.params.laterSends = append(p.params.laterSends, at)
		}
	}
	return p
}
