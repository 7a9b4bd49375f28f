package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file plans the faults during a compensation. After a refusal or a decline, a program does work that its run
// without a fault lacks, such as a refund. That work gets the transient faults too.

// Compensation returns the workload in which p is one of the steps. It returns false if p is of a transient kind, if
// the scenario selects none of those, or if p holds an event or withholds webhooks, which would interfere with a second fault.
func (p Planned) Compensation() (*Workload, bool) {
	w := *p.workload
	selected := items.Filter(faultkind.All(), w.scenario.Faults.Selects)
	if faultkind.IsTransient(p.Kind) || !slices.ContainsFunc(selected, faultkind.IsTransient) {
		return nil, false
	}
	s := newScript(p.workload, p.window)
	switch {
	case p.FaultID == "declined-call": // its breakpoint is at the first such call
		s.open()
		s.insertFirst("decline", &step.Decline{Call: text(p.Event)})
	case p.holdsPoint():
		return nil, false
	default:
		p.writeActions(s)
	}
	s.addAll(s.later)
	w.steps = nil
	w.races = nil
	w.after = &p
	for _, each := range s.steps {
		withholdsWebhooks := each.Kind == "webhooks" && !each.IsOfWorkload
		if each.Kind == "breakpoint" || withholdsWebhooks {
			return nil, false
		}
		if !each.IsOfWorkload {
			each.At = w.scenario.Faults.At
		}
		w.add(each)
	}
	return &w, true
}

// WithEarlier returns p, preceded by the fault that has caused the compensation if p is injected into one.
func (p Planned) WithEarlier() []Planned {
	if p.workload.after == nil {
		return []Planned{p}
	}
	return append(p.workload.after.WithEarlier(), p)
}

// FaultsBeyond returns the transient faults of a Compensation at the points that the baseline's plan lacks. A name does
// not show that, as the work may be undone by the same statement or call that did it.
func (pl *Plan) FaultsBeyond(baseline *Plan) []Planned {
	refusal := slices.IndexFunc(pl.History.Operations, func(op *history.Operation) bool {
		if op.Call == nil {
			return false
		}
		return op.Call.Rejected || op.Call.Declined
	})
	return items.Filter(pl.Faults(), func(f Planned) bool {
		isAlike := func(p Point) bool {
			return p.Place.Program == f.Place.Program && slices.Contains(p.Place.Names, f.Place.Names[0])
		}
		upToHere := items.Filter(pl.points, func(p Point) bool { return isAlike(p) && p.ID <= f.Operation.ID })
		isExtra := len(upToHere) > len(items.Filter(baseline.points, isAlike))
		followsRefusal := refusal >= 0 && f.Operation.ID > pl.History.Operations[refusal].ID && !f.isHousekeeping
		// The webhooks are others now, although their point has the same name.
		isNew := isExtra || followsRefusal || f.PointKind == atWebhooks
		return isNew && faultkind.IsTransient(f.Kind)
	})
}

// withEarlierFault adds the step that tells the checks of a Compensation about its first fault.
func (w *Workload) withEarlierFault(steps []scenario.Step) []scenario.Step {
	if w.after == nil {
		return steps
	}
	at := w.scenario.Faults.At
	inject := &step.Inject{At: at, Kind: text(w.after.Kind), Work: w.workTime}
	marker := scenario.Step{At: at, Kind: "inject", Action: inject}
	return slices.Insert(steps, w.begins, marker)
}
