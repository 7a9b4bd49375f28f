package plan

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Planned is a fault combined with the injection point at which one run injects it.
type Planned struct {
	planner.Fault
	Point
	inject   func(*script, Planned) // see refinement
	workload *Workload
	rivalry  rivalry

	// These are set for a further run of the fault.
	slowFor           time.Duration // see WithExactTimers
	shorterHold       time.Duration // see WithShorterHold
	hasSecondInstance bool          // see WithSecondInstance
}

// String describes the fault for users, such as "worker, at POST /charges: crash before the reply arrives".
func (p Planned) String() string {
	text := p.Description
	if !p.IsAtWholeJob() || p.PointKind&(planner.AtInput|planner.AtInsert) != 0 {
		text = p.Site() + ": " + text
	}
	if due := p.workload.timer.due; due > 0 {
		text += ", just before the timer at " + yaml.DurationText(due.Round(time.Second))
	}
	if p.workload.after != nil {
		text += ", after " + p.workload.after.String()
	}
	return text
}

// Site describes the injection point for users, such as "worker, at commit of orders.status → paid".
func (p Planned) Site() string {
	if p.PointKind == planner.AtInput {
		return fmt.Sprint(p.Place.Names[0], " before line ", p.line)
	} else if p.PointKind == planner.AtInsert {
		return fmt.Sprintf("new row %d of %s in line %d", p.row.nth, p.row.table, p.line)
	} else if p.IsAtWholeJob() {
		return p.Place.Names[0]
	}
	return p.Place.Program + ", at " + p.Place.label
}

// ID identifies the fault in all searches of its scenario, as long as the program has the same statement in that step.
func (p Planned) ID() string {
	a := p.address
	return checksum(p.Group(), a.Statement, a.Contains, a.Nth, p.Incarnation)
}

// Group is equal for the faults of one row at the events of one name in one step. Even if chance changes how often a
// statement runs, or which state it writes, each search puts a fault in the same group.
func (p Planned) Group() string {
	where := fmt.Sprint(p.address.Step, p.Event)
	if p.IsAtWholeJob() {
		where = fmt.Sprintln(p.before, p.window, p.Event, p.To)
	} else if p.address.Step == 0 {
		where = fmt.Sprintln(p.before, p.window, p.To, p.Sending, p.Event, p.Nth, p.Params.Word)
	}
	reversed := -1
	if p.workload.isReversed {
		reversed = p.workload.races[0].first
	}
	if nth := p.workload.timer.nth; nth > 0 {
		where += fmt.Sprint(" timer ", nth)
	}
	if p.workload.after != nil {
		where += " after " + p.workload.after.Group()
	}
	return checksum(p.FaultID, p.Place.Program, where, reversed)
}

func checksum(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return hex.EncodeToString(sum[:5])
}

// crashAtStartUp is the row whose refinement holds a reply, although the row has no phase.
const crashAtStartUp planner.FaultID = "crash-at-startup"

// refinement adapts a row of the fault table to the steps of a scenario. Each field may be nil.
type refinement struct {
	// needs is a further condition for the fault to be possible.
	needs func(*Plan, Point) bool
	// adjust completes a point with what the fault's steps need.
	adjust func(*Plan, Point) Point
	// inject replaces the row's actions. If the row has a phase, its steps follow the breakpoint.
	inject func(*script, Planned)
}

var refinements = map[planner.FaultID]refinement{
	planner.SideDuringSide:       {needs: isOfFirstSide, adjust: waitsForOtherSide, inject: runOtherSide},
	planner.RowAfterRow:          {inject: commitLate},
	"swapped-webhook":            {needs: canMoveOvertaker, adjust: followsOvertaker, inject: postpone},
	"next-webhook-before-reply":  {needs: canMoveNextRequest, adjust: movesNextRequest, inject: sendNext},
	"client-stops":               {needs: followsChange, adjust: dropsLaterRequests, inject: stopClient},
	"duplicate-webhooks":         {inject: repeatWebhooks},
	"reversed-webhooks":          {needs: mayBeWithheld},
	"late-webhooks":              {needs: mayBeWithheld},
	"reversed-messages":          {inject: reverseMessages},
	planner.IdleConnectionsClose: {inject: beforeInput},
	crashAtStartUp:               {inject: killStartUp},
	"declined-call":              {needs: takesMoney},
	"permanent-error":            {adjust: rejectsOneCall},
}

// Faults combines each fault that the scenario selects with each point where it applies, in the order of the table.
func (pl *Plan) Faults() (all []Planned) {
	for _, fault := range planner.Faults {
		isSelected := pl.scenario.Faults.Selects(fault.Name) && fault.IsOfSearch()
		if !isSelected || pl.isReversed && fault.Family != planner.Race {
			continue
		}
		own, seen := refinements[fault.FaultID], map[string]bool{}
		for _, p := range pl.points {
			applies := fault.AppliesAt(&pl.Plan, p.Point) && pl.canInject(fault, p)
			if !applies || own.needs != nil && !own.needs(pl, p) {
				continue
			}
			p.Point = fault.Adjust(&pl.Plan, p.Point)
			if own.adjust != nil {
				p = own.adjust(pl, p)
			}
			if !pl.locate(&p, fault) {
				continue
			}
			planned := Planned{Fault: fault, Point: p.asFirstInstance(), inject: own.inject, workload: pl.Workload}
			if id := planned.ID(); !seen[id] {
				seen[id] = true
				if fault.Family.Overlaps() {
					planned.rivalry = pl.rivalryOf(fault, p)
				}
				all = append(all, planned)
			}
		}
	}
	return all
}

// canInject reports whether the steps of a search can reach p, and do there what the fault needs.
func (pl *Plan) canInject(f planner.Fault, p Point) bool {
	daemons, _ := supervised(pl.steps[:p.before])
	if f.HasTwoWorkers && !slices.Contains(daemons.Values(), p.Origin) {
		return false // a second run of a command is another job: `concurrently` races those
	}
	isLaterRequest := func(r *planner.ClientRequest) bool {
		return p.InRequest && r.WorkerID == p.ClientRequest.WorkerID && p.ClientRequest.ID < r.ID && r.ID < p.ID
	}
	return !f.ActsOnRequest || !slices.ContainsFunc(pl.Requests, isLaterRequest)
}

// asFirstInstance attributes p to the first of its rivals, whose name the held worker takes.
func (p Point) asFirstInstance() Point {
	if len(p.instances) > 1 {
		op := *p.Operation
		op.Worker = p.instances[0]
		p.Operation, p.Origin = &op, op.Worker
	}
	return p
}

// followsChange selects a request after one that has changed something, and may have left work pending.
func followsChange(pl *Plan, p Point) bool {
	return slices.ContainsFunc(pl.Requests, func(r *planner.ClientRequest) bool { return r.ID < p.ID && r.Changes })
}

// mayBeWithheld is false if the steps would withhold a webhook for many hours.
func mayBeWithheld(_ *Plan, p Point) bool { return !p.comesEarly }

// takesMoney selects a call that charges or authorizes a payment. If it is unknown what a call does, an amount
// suffices.
func takesMoney(pl *Plan, p Point) bool {
	call, _ := pl.Loaded().Call(p.Event)
	if call.IsBuiltIn || call.Does != "" {
		return call.Does == scenario.DoesCharge || call.Does == scenario.DoesAuthorize
	}
	return slices.ContainsFunc(pl.History.Effects, func(e history.Effect) bool {
		return e.Kind == history.CallEffect && e.Place+"."+e.Object == p.Event && pl.hasAmount(e)
	})
}

// hasAmount reports whether a call sends a number that is neither a count nor the ID of a row.
func (pl *Plan) hasAmount(call history.Effect) bool {
	fields := map[string]string{}
	history.Flatten(fields, "", call.After)
	for name, text := range fields {
		value, isNumber := history.Number(text)
		isItsID := func(e history.Effect) bool { return e.Kind == history.RowEffect && e.ID == text }
		if isNumber && !history.IsCount(name, math.Abs(value)) && !slices.ContainsFunc(pl.History.Effects, isItsID) {
			return true
		}
	}
	return false
}

// repeatWebhooks leaves out the webhooks before the point's window.
func repeatWebhooks(s *script, p Planned) {
	p.writeActions(s)
	if s.window.from > 0 {
		s.InsertFirst(history.MarkStep, &step.Mark{As: text("counting")})
	}
}

func beforeInput(s *script, p Planned) {
	s.openUpTo(p.before)
	p.writeActions(s)
}

func reverseMessages(s *script, p Planned) {
	s.openUpTo(p.before)
	s.AtBroker(p.To, step.Reorder)
}

func killStartUp(s *script, p Planned) {
	s.holdAt(p.Point, history.Reply)
	s.Crash(p.Point.Point)
}

// rejectsOneCall adjusts p, so that the service rejects only its call. That takes a token from the scenario's
// text which no other call with that name contains. Without one, the service rejects them all.
func rejectsOneCall(pl *Plan, p Point) Point {
	written := history.WordsOf(strings.Join(pl.scenario.Source, "\n"))
	for _, word := range p.CallWords() {
		isShared := slices.ContainsFunc(pl.History.Calls(p.Event), func(other *history.Operation) bool {
			return other.ID != p.ID && slices.Contains(other.CallWords(), word)
		})
		isBetter := cmp.Or(len(word)-len(p.Params.Word), cmp.Compare(p.Params.Word, word)) > 0
		if slices.Contains(written, word) && !isShared && isBetter {
			p.Params.Word = word
		}
	}
	return p
}

// WithExactTimers returns the fault that confirms a failure of p in the run h, or false if p needs none. While a reply
// is held, the clock jumps until another worker takes over, which keeps the held worker from renewing its lease. In the
// confirmation, the same time passes with all timers firing.
func (p Planned) WithExactTimers(h history.History) (Planned, bool) {
	if !p.OutlivesLease || p.slowFor > 0 {
		return p, false
	}
	at := slices.IndexFunc(h.Steps, func(s history.Step) bool { return s.Kind == "takeover" })
	if at < 0 {
		return p, false
	}
	begin, end := h.Steps[at], h.Steps[at+1]
	p.slowFor = (end.Time - begin.Time).Truncate(time.Second)
	return p, p.slowFor > 0 && h.Any(func(op *history.Operation) bool {
		isMeanwhile := op.Reply.Sequence > begin.After && op.Reply.Sequence <= end.After
		return isMeanwhile && op.WorkerID != p.WorkerID && !op.Reply.Idle && op.MayChange()
	})
}

// WithoutState returns p with an address that does not contain the state that it writes, or false if its address has
// none. That is for a run that has not reached p, since the word may be a generated one after all.
func (p Planned) WithoutState() (Planned, bool) {
	exists := p.address.Contains != "" && p.plainAddress.Nth > 0
	p.address = p.plainAddress
	return p, exists
}
