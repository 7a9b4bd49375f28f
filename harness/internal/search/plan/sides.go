package plan

import (
	"fmt"
	"maps"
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

// This file defines the faults and actions that rearrange the steps of a searching scenario: the sides of a
// `concurrently` step, and the requests of `send` steps.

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
	r, isInRace := raceOf(pl.Workload, p)
	if !isInRace {
		return false
	}
	other := pl.steps[r.second]
	switch {
	case p.BlocksReads:
		pl.reasons[p.ID] = blocksOtherSide
	case pl.isTimerSide(r.second):
		return pl.precedesTimer(r, p)
	case other.Kind == "sql" && p.Observed:
		pl.reasons[p.ID] = blocksSQL
	case pl.History.Steps[r.second+1].Time-pl.History.Steps[r.second].Time > time.Hour:
		pl.reasons[p.ID] = otherSideTakesHours
	default:
		return true
	}
	return false
}

// beginsInRaces returns the BEGIN of each transaction during which the first side of a race sends one of some statements, on
// any connection. A side that is held there has a connection of its pool, and no lock that would keep the other side from
// taking one too.
func (pl *Plan) beginsInRaces(statements []Change) (begins []Change) {
	shapes := map[int]string{}
	for _, each := range statements {
		shapes[each.ID] = each.Shape
	}
	for _, op := range pl.History.Operations {
		if !onlyBegins(op) {
			continue
		}
		if _, isInRace := raceOf(pl.Workload, Point{before: pl.stepOf(op.Request.Sequence) + 1}); !isInRace {
			continue
		}
		if first := pl.firstDuring(op, func(other *history.Operation) bool { return shapes[other.ID] != "" }); first != nil {
			begins = append(begins, Change{Operation: op, Shape: "begin " + shapes[first.ID]})
		}
	}
	return begins
}

// onlyBegins reports whether op begins a transaction, and at most configures it, as with SET LOCAL.
func onlyBegins(op *history.Operation) bool {
	if op.Kind != history.Query {
		return false
	}
	if op.Access == history.Configures {
		return op.Verb == "begin"
	}
	return op.Access == history.Begins
}

// isOfSide reports whether the step with the index at is a side of a race, or the wait that follows that side.
func isOfSide(at, side int) bool { return at == side || at == side+1 }

// firstDuring returns the first matching query that a worker sends to a store while the transaction of a BEGIN is open, or nil.
func (pl *Plan) firstDuring(begin *history.Operation, matches func(*history.Operation) bool) *history.Operation {
	for _, op := range pl.History.Operations {
		switch {
		case op.ID <= begin.ID || op.WorkerID != begin.WorkerID || op.To != begin.To:
		case matches(op):
			return op
		case op.Session == begin.Session && !op.Reply.InTransaction:
			return nil
		}
	}
	return nil
}

// briefRace is the least time that the other side of a race gets, for the work that follows its response. It is shorter
// than the usual timeouts for a lock, each of which would cost a further run.
const briefRace = 2 * time.Second

// waitsForOtherSide adjusts p, so that it is held longer if a side has delayed background work.
func waitsForOtherSide(pl *Plan, p Point) Point {
	r, _ := raceOf(pl.Workload, p)
	if pl.isTimerSide(r.second) {
		p.otherSideLasts = pl.untilTimer(r, p)
		return p
	}
	p.otherSideLasts = briefRace
	for _, op := range pl.History.Operations {
		at := pl.stepOf(op.Request.Sequence)
		for _, side := range []int{r.first, r.second} { // in the baseline, the second side may have nothing left to do
			isLate := op.Request.Time-pl.History.Steps[side].Time > briefRace/2 && !pl.isTimerSide(side)
			changesPeer := op.Kind == history.PeerCall && op.Replied() && op.MayChange()
			isEffect := op.HasChanged() || changesPeer
			if isOfSide(at, side) && isLate && isEffect {
				p.otherSideLasts = pl.quietOfSides()
				if pl.lateWork > 0 {
					p.otherSideLasts = max(briefRace, min(pl.lateWork, p.Params.maxHold))
				}
				if pl.lateWork > p.Params.maxHold && !p.isAwaited() {
					pl.reasons[p.ID] = leaseEndsRace
				}
			}
		}
	}
	return p
}

// WithLateWork returns a workload whose sides last until the programs are idle. It returns false if the baseline shows
// that they do already. Waiting for the whole quiet period after each side would make every run of a polling program
// slow.
func (pl *Plan) WithLateWork() (*Workload, bool) {
	var latest time.Duration
	work := items.Filter(pl.points, func(p Point) bool { return p.isOperation() && !p.isRead() && !p.isHousekeeping })
	for _, r := range pl.races {
		next := slices.IndexFunc(pl.steps[r.second+1:], func(s scenario.Step) bool { return s.Has(scenario.GivesWork) })
		ofFirst := items.Filter(work, func(p Point) bool { return p.before == r.first+1 || p.before == r.first+2 })
		began := pl.History.Steps[r.first].Time
		if pl.isTimerSide(r.first) {
			began = pl.History.Steps[r.second].Time
		}
		for _, p := range work {
			at := pl.stepOf(beginOf(p.Operation))
			delay := p.Request.Time - began
			lastInTime := r.second + 1
			if !pl.isTimerSide(r.first) && mayBeLateWork(p, ofFirst) {
				lastInTime = r.second
			}
			isBeforeNextInput := next < 0 || at <= r.second+next
			isLateWork := at > lastInTime && isBeforeNextInput
			if r.first >= pl.begins && isLateWork && delay <= pl.scenario.QuietPeriod() {
				latest = max(latest, delay.Truncate(time.Second)+step.FirstQuiet)
			}
		}
	}
	return workloadOf(pl.scenario, latest), latest > 0 && pl.scenario.Quiet == 0
}

// mayBeLateWork reports whether a point during the second side of a race may belong to the first one, given the work that
// the first side has done in time. A single poll may find the jobs of both.
func mayBeLateWork(p Point, ofFirst []Point) bool {
	if p.isServed() {
		return len(ofFirst) == 0
	}
	return !slices.ContainsFunc(ofFirst, func(other Point) bool { return other.Shape() == p.Shape() })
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
	if p.rival != otherSide {
		return yaml.Position{}
	}
	r, _ := raceOf(p.workload, p.Point)
	return r.at
}

// NotesOnRaces describes the races of a baseline that may not test what their author expects.
func (pl *Plan) NotesOnRaces() (notes []string) {
	for _, r := range pl.races {
		hasSQL := pl.steps[r.first].Kind == "sql" || pl.steps[r.second].Kind == "sql"
		if r.first < pl.begins || hasSQL || pl.hasEmbeddedStore() { // those queries are no operations
			continue
		}
		if !pl.scenario.Faults.Selects(faultkind.Race) {
			notes = append(notes, fmt.Sprintf("without the kind race, the sides in line %d only run one after the other", r.at.Line))
			continue
		}
		first := pl.dataOfSide(r.first)
		second := pl.dataOfSide(r.second)
		isShared := func(name string) bool {
			otherChanges, isTouched := second[name]
			eitherChanges := first[name] || otherChanges
			return isTouched && eitherChanges
		}
		if !slices.ContainsFunc(slices.Collect(maps.Keys(first)), isShared) {
			notes = append(notes, fmt.Sprintf(
				"neither side of the race in line %d changes data that the other uses: is that the race you mean?", r.at.Line))
		}
	}
	return notes
}

// dataOfSide returns the tables, keys and services that a side uses, and whether it may change each.
func (pl *Plan) dataOfSide(index int) map[string]bool {
	data := map[string]bool{}
	for _, op := range pl.History.Operations {
		if !op.UsesServer() || !isOfSide(pl.stepOf(beginOf(op)), index) {
			continue
		}
		names := slices.Concat(op.Writes, op.Keys())
		if op.Item == "" {
			names = append(names, mainCommandOf(op).Object)
		}
		if op.Kind == history.ServiceCall {
			names = []string{op.To}
		}
		for _, name := range items.Without(names, func(name string) bool { return name == "" }) {
			name = pl.tables.Name(op.To, name)
			data[name] = data[name] || op.MayChange()
		}
		if op.Transactional { // a join reads further tables, and a WITH query may change them
			for _, word := range op.Skeleton() {
				mayChange := op.MayChange() && strings.HasPrefix(op.Verb, "with") && pl.isChanged(word)
				data[word] = data[word] || mayChange
			}
		}
	}
	return data
}

// isChanged reports whether the baseline has changed a row of a table.
func (pl *Plan) isChanged(table string) bool {
	isOfTable := func(e history.Effect) bool { return pl.tables.Name(e.Place, e.Object) == table }
	return slices.ContainsFunc(pl.History.Effects, isOfTable)
}

func reverseSides(s *script, _ Point) {
	s.openUpTo(s.of.races[0].first)
	s.changeWorkload()
}

// sendOf returns the index of the `send` step of a request, or -1 if a client sends it, or if the step sends it several
// times or does not wait for its response.
func (pl *Plan) sendOf(r *ClientRequest) int {
	if r == nil || r.WorkerID != history.TestClient {
		return -1
	}
	at := pl.stepOf(r.Request.Sequence)
	if send := pl.steps[at].Action.(*step.Send); send.Times > 1 || send.As.Value != "" {
		return -1
	}
	return at
}

// canMove reports whether a fault can change when r is sent, given that it moves relative to other.
func (pl *Plan) canMove(r, other *ClientRequest) bool {
	if r.WorkerID != history.TestClient {
		return true
	}
	from := pl.sendOf(other)
	to := pl.sendOf(r)
	return from >= 0 && to >= 0 && pl.windowAt(from) == pl.windowAt(to)
}

func canMoveNextRequest(pl *Plan, p Point) bool {
	return pl.canMove(p.ClientRequest.Next, p.ClientRequest)
}

func canMoveOvertaker(pl *Plan, p Point) bool {
	return pl.canMove(pl.overtaker(p.ClientRequest), p.ClientRequest)
}

// sendNext sends the client's next request while p is held.
func sendNext(s *script, p Point) {
	if p.ClientRequest.Next.WorkerID == history.TestClient {
		s.begin(p.otherSend, p)
	} else {
		s.add("send", nextRequestOf(p))
	}
	s.waitBriefly()
}

// movesNextRequest adjusts p for a fault that sends the next request early.
func movesNextRequest(pl *Plan, p Point) Point {
	p.otherSend = pl.sendOf(p.ClientRequest.Next)
	return p
}

// followsOvertaker adjusts p for a fault that postpones its request.
func followsOvertaker(pl *Plan, p Point) Point {
	p.otherSend = pl.sendOf(pl.overtaker(p.ClientRequest))
	return p
}

// postpone lets the next request overtake that at p. If the last step sends it, it moves that step.
func postpone(s *script, p Point) {
	if p.WorkerID != history.TestClient {
		s.add("postpone", &step.Postpone{HeldEvent: held(p)})
		return
	}
	last := len(s.steps) - 1
	between := p.otherSend + 1 - p.before
	own := s.steps[last]
	s.steps = s.steps[:last]
	s.changeWorkload()
	s.addAll(s.later[:between])
	s.later = s.later[between:]
	s.steps = append(s.steps, waitStep(own.At, &step.Wait{Rest: true, Quiet: briefWait}), own)
}

// stopClient makes the client send neither the request at p nor any later one.
func stopClient(s *script, p Point) {
	s.dropLaterRequests(p)
	if p.WorkerID != history.TestClient {
		leave(s, p)
		s.waitBriefly()
		return
	}
	s.steps = s.steps[:len(s.steps)-1]
	s.changeWorkload()
}

// dropLaterRequests removes the later steps in which a client sends requests, and those that wait for their responses.
func (s *script) dropLaterRequests(p Point) {
	var names []string
	var kept []scenario.Step
	for i, each := range append(s.of.steps[p.before-1:p.before:p.before], s.later...) {
		isDropped := slices.Contains(p.laterSends, p.before-1+i)
		if send, isSend := each.Action.(*step.Send); isSend && isDropped && send.As.Value != "" {
			names = append(names, send.As.Value)
		}
		wait, isWait := each.Action.(*step.Wait)
		awaitsDropped := isWait && slices.Contains(names, wait.Reply.Value)
		if i > 0 && !isDropped && !awaitsDropped {
			kept = append(kept, each)
		}
	}
	s.later = kept
}

// dropsLaterRequests adjusts p for a fault in which the client sends no further request, apart from webhooks.
func dropsLaterRequests(pl *Plan, p Point) Point {
	for _, r := range pl.Requests {
		if r.ID < p.ID || r.Sent.IsEvent {
			continue
		}
		at := pl.stepOf(r.Request.Sequence)
		if at < len(pl.steps) && slices.Contains([]string{"send", "run"}, pl.steps[at].Kind) {
			p.laterSends = append(p.laterSends, at)
		}
	}
	return p
}

// runOtherSide starts the second side of a race, and lets it run until it finishes or blocks.
func runOtherSide(s *script, p Point) {
	r, _ := raceOf(s.of, p)
	if s.of.isTimerSide(r.second) {
		awaitTimer(s, p)
		return
	}
	s.giveHeadStart()
	s.begin(r.second, p)
	s.awaitRival(p, text(s.of.commandOf(r.second)), p.otherSideLasts)
}

// commandOf returns the worker of a `run` step, or "" for any other step.
func (w *Workload) commandOf(index int) string {
	if run, isRun := w.steps[index].Action.(*step.Run); isRun {
		return nameOf(step.StartOf(run))
	}
	return ""
}
