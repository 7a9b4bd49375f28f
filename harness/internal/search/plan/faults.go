package plan

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// Planned is a fault combined with the injection point at which one run injects it.
type Planned struct {
	planner.Fault
	Point
	inject   func(*script, Planned) // see refinement
	workload *Workload
	slowFor  time.Duration // see WithExactTimers
}

// String describes the fault for users, such as "worker, at POST /charges: crash before the reply arrives".
func (p Planned) String() string {
	if p.IsAtWholeJob() {
		return p.Description
	}
	return p.Program() + ", at " + p.Site() + ": " + p.Description
}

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
	planner.SideDuringSide:      {needs: isOfFirstSide, adjust: waitsForOtherSide, inject: runOtherSide},
	"swapped-webhook":           {needs: canMoveOvertaker, adjust: followsOvertaker, inject: postpone},
	"next-webhook-before-reply": {needs: canMoveNextRequest, adjust: movesNextRequest, inject: sendNext},
	"client-stops":              {needs: followsChange, adjust: dropsLaterRequests, inject: stopClient},
	"duplicate-webhooks":        {inject: repeatWebhooks},
	"reversed-webhooks":         {needs: mayBeWithheld},
	"late-webhooks":             {needs: mayBeWithheld},
	"reversed-messages":         {inject: reverseMessages},
	"crash-at-startup":          {inject: killStartUp},
	"declined-call":             {needs: takesMoney},
	"permanent-error":           {adjust: rejectsOneCall},
}

// Faults combines each fault that the scenario selects with each point where it applies, in the order of the table.
func (pl *Plan) Faults() (all []Planned) {
	for _, fault := range planner.Faults {
		isSelected := pl.scenario.Faults.Selects(fault.Name) && fault.IsOfSearch()
		if !isSelected || pl.isReversed && fault.FaultID != planner.SideDuringSide {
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
			if key := p.identity(); !seen[key] {
				seen[key] = true
				all = append(all, Planned{Fault: fault, Point: p, inject: own.inject, workload: pl.Workload})
			}
		}
	}
	return all
}

// InOrder sorts the faults of a search, so that those which find most bugs come first.
func InOrder(all []Planned) []Planned {
	return slices.SortedStableFunc(slices.Values(all), func(a, b Planned) int {
		return planner.ByPosition(a.Fault, b.Fault)
	})
}

// canInject reports whether the steps of a search can reach p, and do there what the fault needs.
func (pl *Plan) canInject(f planner.Fault, p Point) bool {
	daemons, _ := supervised(pl.steps[:p.before])
	if f.HasTwoWorkers && !slices.Contains(daemons.Values(), p.Origin) {
		return false // a second run of a command is another job: `concurrently` races those
	}
	if f.FaultID == planner.SideDuringSide && pl.hidden[p.ID] {
		return true // holding the empty query before it lets the other side run just as well
	}
	isLaterRequest := func(r *planner.ClientRequest) bool {
		return p.InRequest && r.WorkerID == p.ClientRequest.WorkerID && p.ClientRequest.ID < r.ID && r.ID < p.ID
	}
	if f.ActsOnRequest && slices.ContainsFunc(pl.Requests, isLaterRequest) {
		return false
	}
	isHeld := f.HoldsPoint() && p.WorkerID != history.TestClient && p.PointKind != planner.AtBuyer
	return !isHeld || pl.canHold(p, f.Phase)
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
		s.InsertFirst(history.MarkStep, &step.Mark{As: text(counting)})
	}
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
