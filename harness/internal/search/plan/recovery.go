package plan

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file plans the second faults. A sweep, a standby or a refund runs only after a fault, so the baseline has no point in it.

// Repertoire has the statements and calls of a baseline. It is safe for concurrent use.
type Repertoire struct {
	workload *Workload
	// counts has how often the programs did each piece of work. The others are sets of ShapeWithKey, and of workers with work.
	counts                    map[string]int
	polled, found, byInstance map[string]bool
}

// Repertoire returns that of the plan's baseline.
func (pl *Plan) Repertoire() *Repertoire {
	r := &Repertoire{pl.Workload, map[string]int{}, map[string]bool{}, map[string]bool{}, map[string]bool{}}
	for _, w := range piecesIn(pl.History) {
		r.counts[w.key]++
		if shape := w.ShapeWithKey(); w.Reply.Idle {
			r.polled[shape] = true
		} else {
			r.found[shape] = true
			r.byInstance[w.Worker+w.key] = true
		}
	}
	return r
}

// piece is an operation with a key for its work in any run: the program, the statement or call, and the states that it saves.
type piece struct {
	*history.Operation
	key   string
	isNew bool
}

// piecesIn returns the reads, writes and calls of the programs in h.
func piecesIn(h history.History) (all []piece) {
	book := newAddressBook(h)
	commits := commitsByOperation(h)
	for _, e := range h.WithKnownReads().Replies() {
		op := e.Operation
		if !isPiece(op) {
			continue
		}
		parts := []any{h.ProgramOf(op.Worker), op.To, book.fingerprintOf(e)}
		if parts[2] == "" {
			parts[2] = labelOf(op)
		}
		if commit := commits[op.ID]; commit != nil {
			parts = append(parts, items.Filter(commit.changes, func(c change) bool { return c.kind <= toFlag }))
		}
		all = append(all, piece{Operation: op, key: checksum(parts...)})
	}
	return all
}

func isPiece(op *history.Operation) bool {
	if op.Kind != history.Query {
		return isCallOfProgram(op)
	}
	readsData := isStoreRead(op) && op.Object+op.Item != ""
	touchesData := readsData || op.HasChanged() || op.Reply.EmptyWrite
	return touchesData && op.Reply.ErrorCode == ""
}

// recoveryIn returns the new work that follows the first fault in its run h, and what each worker does right after that.
func (r *Repertoire) recoveryIn(first Planned, h history.History) (all []piece) {
	// Until the fault's steps are over, they hold or await the programs, and a second fault would derail them.
	last := h.LastStepOfFault()
	isOver := func(op *history.Operation) bool {
		return max(op.Request.Sequence, beginOf(op)) > last.After && op.Reply.Time >= last.Time+last.Lasted-step.BriefQuiet
	}
	counts := map[string]int{}
	busyUntil := map[history.WorkerID]time.Duration{}
	isRefused := false
	for _, w := range piecesIn(h) {
		counts[w.key]++
		// The call that undoes a job may be the one that did it, with other values.
		mayUndo := isRefused || counts[w.key] > r.counts[w.key]
		if w.Call != nil {
			isRefused = isRefused || w.Call.Rejected || w.Call.Declined
		}
		if !isOver(w.Operation) || w.Fault != "" || !r.workload.starts(w.Worker) {
			continue
		}
		switch shape := w.ShapeWithKey(); {
		case r.counts[w.key] == 0, mayUndo && first.IsCompensated():
			w.isNew = true
		case w.Reply.Idle:
		case r.polled[shape] && !r.found[shape]: // a poll that now finds rows
			w = piece{w.Operation, checksum(w.key, shape), true}
		case !r.byInstance[w.Worker+w.key]: // an instance that does what only another did
			w = piece{w.Operation, checksum(w.key, w.Worker), true}
		}
		if goesOn := w.Request.Time < busyUntil[w.WorkerID] && !w.Reply.Idle; w.isNew || goesOn {
			all = append(all, w)
			busyUntil[w.WorkerID] = w.Reply.Time + step.BriefQuiet
		}
	}
	return all
}

func (w *Workload) starts(worker string) bool {
	return slices.ContainsFunc(workersOf(w.steps), func(start *step.Start) bool { return nameOf(start) == worker })
}

// NewWork returns a key for each piece of work that the run h of a fault shows, and that the baseline lacks.
func (r *Repertoire) NewWork(first Planned, h history.History) (keys []string) {
	if !first.MayPrecede(first.workload.scenario.Faults.Selects) {
		return nil
	}
	for _, w := range r.recoveryIn(first, h) {
		if w.isNew && !slices.Contains(keys, w.key) {
			keys = append(keys, w.key)
		}
	}
	return keys
}

// MayPrecede reports whether a fault of a selected kind can follow p in its run.
func (p Planned) MayPrecede(selects func(kind string) bool) bool {
	isPossible := func(f Fault) bool { return selects(f.Kind) && p.allows(f) }
	// Chance decides which of two early instances has which name.
	return p.workload.after == nil && !p.addsEarlyRival && slices.ContainsFunc(Faults, isPossible)
}

// allows reports whether a row may follow f in one run. Only one of them may last, and only one may force a call to be repeated,
// so that a bound such as `max: 2` still holds. And there is only one name for an added instance.
func (f Fault) allows(second Fault) bool {
	return faultkind.IsTransient(second.Kind) && second.rival != otherSide && f.Restrictions()&second.Restrictions() == 0
}

// Restrictions has a bit for each sort of second fault that f rules out. The lowest value leaves most.
func (f Fault) Restrictions() int {
	mayForceRepeat := faultkind.Of(f.Kind).Loss != faultkind.LosesNothing
	isLasting := f.cell.is(lasting) || f.lasts || f.passesTime
	return 4*oneIf(mayForceRepeat) + 2*oneIf(isLasting) + oneIf(f.hasTwoWorkers || f.hasSecondInstance)
}

// IsCompensated reports whether p changes the outcome of a job as a whole, as a decline does, so that the programs must undo it.
func (p Planned) IsCompensated() bool {
	isOfWholeJob := !p.holdsPoint() || p.FaultID == declinedCall
	return isOfWholeJob && !faultkind.IsTransient(p.Kind)
}

// SecondFaults returns the faults in the recovery that the run h of a first fault shows. It leaves out the work that is
// in covered, and adds the rest there.
func (r *Repertoire) SecondFaults(first Planned, h history.History, covered map[string]bool) (pairs []Planned) {
	w := first.workloadAfter()
	pieces := map[int]piece{}
	for _, each := range r.recoveryIn(first, h) {
		if !covered[each.key] {
			pieces[each.ID] = each
		}
	}
	if !first.IsCompensated() {
		w.isRecovery = func(op *history.Operation) bool { return pieces[op.ID].key != "" }
	}
	w.firstFaultEnd = h.LastStepOfFault().After
	pl := New(w, w.WithoutInjection(h))
	pl.keep = func(_ *Plan, p Point) bool {
		if p.PointKind == atWebhooks { // they are others now, although their point has the same name
			return first.IsCompensated() && !first.hasStep("webhooks")
		}
		own, exists := pieces[p.ID]
		isRoutine := p.isPeriodic && r.counts[own.key] > 0
		return p.isOperation() && exists && !isRoutine
	}
	for _, f := range items.Filter(pl.Faults(), func(f Planned) bool { return first.allows(f.Fault) }) {
		f.isQuick = f.isQuick && first.IsCompensated()
		pairs = append(pairs, f)
		covered[pieces[f.Operation.ID].key] = true
	}
	return pairs
}

func (p Planned) hasStep(kind string) bool {
	return slices.ContainsFunc(p.workloadAfter().injections, func(each injection) bool {
		return slices.ContainsFunc(each.Action.(*step.Inject).Steps, func(s scenario.Step) bool { return s.Kind == kind })
	})
}

// injection is an `inject` step of a first fault, which follows some of the workload's steps.
type injection struct {
	scenario.Step
	follows int
}

// workloadAfter returns the workload that has the steps of p's run.
func (p Planned) workloadAfter() *Workload {
	w := *p.workload
	w.steps = nil
	w.races = nil
	w.isReversed = false
	w.timer = timer{}
	w.after = &p
	steps := p.Steps()
	for _, each := range steps[:len(steps)-1] {
		if each.Kind == "inject" {
			w.injections = append(w.injections, injection{each, len(w.steps)})
		} else {
			w.add(each)
		}
	}
	return &w
}

// withFirstFault adds the steps of the first fault to those of a run.
func (w *Workload) withFirstFault(steps []scenario.Step) []scenario.Step {
	for i, each := range slices.Backward(w.injections) {
		at := 0
		for seen := 0; at < len(steps) && seen < each.follows; at++ {
			seen += oneIf(steps[at].IsOfWorkload)
		}
		own := each.Clone()
		inject := own.Action.(*step.Inject)
		inject.IsFollowed = i == len(w.injections)-1
		inject.Steps = nil
		for _, inner := range each.Action.(*step.Inject).Steps { // parallel runs must not share a breakpoint
			inject.Steps = append(inject.Steps, inner.Clone())
		}
		steps = slices.Insert(steps, at, own)
	}
	return steps
}

// WithEarlier returns p, preceded by the first fault of its run if it is the second.
func (p Planned) WithEarlier() []Planned {
	if p.workload.after == nil {
		return []Planned{p}
	}
	return []Planned{*p.workload.after, p}
}

// pairSeparator joins the IDs of the two faults of a run.
const pairSeparator = "+"

// repeatNumber tells the faults of one name apart.
var repeatNumber = regexp.MustCompile(`; \d+$`)

// FirstOf returns the name or the ID of the first fault, given those of a pair. It returns false for any other word.
func FirstOf(pair string) (first string, isPair bool) {
	if _, name, isPair := strings.Cut(pair, known.After); isPair {
		return repeatNumber.ReplaceAllString(name, ""), true
	}
	first, second, isPair := strings.Cut(pair, pairSeparator)
	return first, isPair && len(first) == len(second)
}
