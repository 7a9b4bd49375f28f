package plan

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/history"
)

// Work is a write or a call that the scenario's inputs have caused.
type Work struct {
	// Planned has its point, and no fault.
	Planned
	// Effects has what it has changed. It is empty for a write that only a later COMMIT makes durable.
	Effects []history.Effect
	// Recurs is true if its statement also runs in the second half of the horizon, as a rare timer's does.
	Recurs bool
}

// Work returns the writes and calls from the first input on, in the order of their replies. It leaves out what precedes
// `since`, start-up, periodic work, and the commands that only submit a job.
func (pl *Plan) Work() (all []Work) {
	commits := pl.History.Commits()
	effects := map[int][]history.Effect{}
	for _, e := range pl.History.Effects {
		if e.Kind == history.CallEffect {
			effects[e.Operation] = append(effects[e.Operation], e)
		} else if commit := commits.Of(e.Place, e.Transaction); commit.Operation != nil {
			effects[commit.ID] = append(effects[commit.ID], e)
		}
	}
	periodic := pl.periodicOperations()
	periodicCalls := pl.periodicCalls()
	changes := ChangesOf(pl.History)
	isLate := map[string]bool{}
	for _, c := range changes {
		isLate[c.Shape] = c.Request.Time > pl.halfOfHorizon()
	}
	for _, c := range changes {
		at := pl.stepOf(beginOf(c.Operation))
		switch {
		case !pl.starts(c.Worker), pl.isOfClientJob(c.Worker):
		case isSimulated(c.Operation):
		case at < pl.firstInput(), at < pl.since, pl.isStartingUp(c.Operation):
		case periodic[c.ID], periodicCalls[c.Shape]:
		case c.BypassesBreakpoints():
		default:
			p := pl.pointAt(c.Operation)
			p.Place = pl.placeOf(p)
			all = append(all, Work{Planned{Point: p, workload: pl.Workload}, effects[c.ID], isLate[c.Shape]})
		}
	}
	return all
}

// periodicCalls returns the shapes of the calls that recur until the horizon.
func (pl *Plan) periodicCalls() map[string]bool {
	calls := occurrences{}
	periodic := map[string]bool{}
	for _, op := range pl.History.Where((*history.Operation).HasChangedService).Operations {
		calls.add(op.Shape(), op.Request.Time)
		periodic[op.Shape()] = calls.isPeriodic(op.Shape()) && op.Request.Time >= pl.lastTenth()
	}
	return periodic
}

// WorkBegins returns the time of the step before which there is no Work.
func (pl *Plan) WorkBegins() time.Duration {
	return pl.History.Steps[max(pl.since, pl.firstInput())].Time
}

// MainColumn returns the column that best describes the update of a row, or "" for any other effect. state is its new value if
// that reads like a state or a flag.
func MainColumn(e history.Effect) (column, state string) {
	changes := changesIn(e)
	if e.Kind != history.RowEffect || len(changes) == 0 {
		return "", ""
	}
	main := slices.MinFunc(changes, func(a, b change) int { return cmp.Compare(a.kind, b.kind) })
	return main.column, main.value
}
