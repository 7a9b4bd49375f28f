package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Workload is the steps of a searching scenario, in the form in which all its runs execute them.
type Workload struct {
	scenario *scenario.Scenario
	steps    []scenario.Step
	races    []race
	// begins is the index of the first step that gets faults.
	begins int
	// since is the index of the first step after the mark that `since` names, or 0.
	since int
	// isReversed is true if the sides of its only race are in the opposite order from the file.
	isReversed bool
	// timer is set if the second side of that race is an `advance` step.
	timer timer
	// lateWork is how long after a side its background work may come, or 0: see Plan.WithLateWork.
	lateWork time.Duration
	// workTime is that of the run without a fault: see Plan.MeasureWork.
	workTime time.Duration
	// after is the first fault, if the workload is for planning second ones. injections are its steps, the last of which
	// has begun after firstFaultEnd events. isRecovery selects the operations that begin a new loop, and may be nil.
	after         *Planned
	injections    []injection
	firstFaultEnd int
	isRecovery    func(*history.Operation) bool
}

// race is a `concurrently` step. Each side is the index of its step, which a wait for quiescence follows.
type race struct {
	at            yaml.Position
	first, second int
	isSymmetric   bool // the sides are equal, so their order makes no difference
}

// WorkloadOf returns the workload of a valid searching scenario.
func WorkloadOf(s *scenario.Scenario) *Workload { return workloadOf(s, 0) }

func workloadOf(s *scenario.Scenario, lateWork time.Duration) *Workload {
	w := &Workload{scenario: s, lateWork: lateWork}
	isSince := func(each scenario.Step) bool {
		mark, isMark := each.Action.(*step.Mark)
		return isMark && mark.As.Value == s.Faults.Since.Value
	}
	firstSearched := 0
	for i, each := range s.Steps {
		if each.Has(scenario.PlacesFault) || isSince(each) {
			firstSearched = i + 1
		}
	}
	for i, each := range s.Steps {
		// Otherwise the step races with what the programs still do, such as the first poll after their start, and the
		// numbers of their events differ from run to run.
		mayRace := each.Has(scenario.GivesWork) || slices.Contains([]string{"start", "kill", history.MarkStep}, each.Kind)
		isSearched := i >= firstSearched
		racesUnderFaults := isSearched && mayRace && !skipsHours(each)
		if racesUnderFaults || isSince(each) {
			w.addWait(&step.Wait{Rest: true, Quiet: step.BriefQuiet}, each.At)
		}
		if isSearched && skipsHours(each) { // lets the pending webhooks arrive
			w.addWait(&step.Wait{Rest: true, Quiet: step.FirstQuiet}, each.At)
		}
		if i == step.FinalChecksStart(s.Steps) {
			w.addWait(&step.Wait{Rest: true, FinalChecks: s.Steps[i:]}, each.At)
		}
		if both, isRace := each.Action.(*step.Concurrently); isRace {
			w.addRace(both)
		} else {
			w.add(each)
		}
		if i < firstSearched {
			w.begins = len(w.steps)
		}
		if isSince(each) {
			w.since = len(w.steps)
		}
	}
	return w
}

func (w *Workload) add(s scenario.Step) {
	s.IsOfWorkload = true
	w.steps = append(w.steps, s)
}

// waitStep returns a step of the workload that the file does not have. It is attributed to the given position.
func waitStep(at yaml.Position, wait *step.Wait) scenario.Step {
	return scenario.Step{At: at, Kind: "wait", Action: wait, IsOfWorkload: true}
}

// skipsHours reports whether a step moves the clock so far that a fault before it must have ended.
func skipsHours(s scenario.Step) bool {
	if advance, isAdvance := s.Action.(*step.Advance); isAdvance {
		return advance.By > time.Hour
	}
	return s.Kind == history.StripeStep
}

// addWait appends a wait for quiescence, unless nothing runs yet or the last step is such a wait.
func (w *Workload) addWait(wait *step.Wait, at yaml.Position) {
	if !slices.ContainsFunc(w.steps, func(each scenario.Step) bool { return each.Kind == "start" }) {
		return
	}
	if last, isWait := w.steps[len(w.steps)-1].Action.(*step.Wait); isWait && last.Rest && len(last.Worker) == 0 {
		isAsLong := wait.Quiet > 0 && last.Quiet >= wait.Quiet
		if last.Quiet == 0 || isAsLong {
			return
		}
	}
	wait.At = at
	w.add(waitStep(at, wait))
}

// addRace appends the sides of a `concurrently` step one after the other.
func (w *Workload) addRace(both *step.Concurrently) {
	first := both.Sides[0]
	second := both.Sides[1]
	r := race{at: both.At, first: len(w.steps), second: len(w.steps) + 2}
	r.isSymmetric = yaml.Print(yaml.Encode(first)) == yaml.Print(yaml.Encode(second))
	if run, isRun := second.Action.(*step.Run); isRun && first.Kind == second.Kind {
		if name := nameOf(step.StartOf(run)); name == nameOf(step.StartOf(first.Action)) {
			renamed := *run
			renamed.As = scenario.Names{text(w.unusedName(name))}
			second.Action = &renamed
		}
	}
	for i, side := range []scenario.Step{first, second} {
		wait := &step.Wait{At: side.At, Rest: true, Quiet: w.quietOfSides()}
		w.add(labelled(side, len(w.races), i))
		w.add(waitStep(side.At, wait))
	}
	w.races = append(w.races, r)
}

// firstInput returns the index of the first step that gives the programs work, or -1.
func (w *Workload) firstInput() int {
	return slices.IndexFunc(w.steps, func(s scenario.Step) bool { return s.Has(scenario.GivesWork) })
}

// quietOfSides returns the quiet period after which the background work of a side counts as finished.
func (w *Workload) quietOfSides() time.Duration {
	return cmp.Or(w.scenario.Quiet, w.lateWork, step.FirstQuiet)
}

// unusedName returns a name for a further instance of a worker, such as "mailer-2".
func (w *Workload) unusedName(worker string) string {
	var taken []string
	for _, id := range w.scenario.WorkerIDs() {
		taken = append(taken, id.Worker)
	}
	for _, start := range workersOf(w.steps) {
		taken = append(taken, nameOf(start))
	}
	for n := 2; ; n++ {
		if name := fmt.Sprint(worker, "-", n); !slices.Contains(taken, name) {
			return name
		}
	}
}

// Reversals returns a copy of the workload for each `concurrently` step, with its sides in the opposite order. Only
// such a run shows what the second side does when it comes first.
func (pl *Plan) Reversals() (all []*Workload) {
	for _, r := range pl.races {
		switch {
		case r.isSymmetric || r.first < pl.begins:
		case pl.isTimerSide(r.first):
			for _, t := range pl.timersOf(r) {
				all = append(all, pl.justBefore(t, r))
			}
		default:
			all = append(all, pl.reversed(r))
		}
	}
	return all
}

func (w *Workload) reversed(r race) *Workload {
	reversed := *w
	reversed.steps = slices.Clone(w.steps)
	reversed.races = []race{r}
	reversed.isReversed = true
	reversed.steps[r.first] = w.steps[r.second]
	reversed.steps[r.second] = w.steps[r.first]
	return &reversed
}

// workersOf returns a start step for each worker that the steps start or run.
func workersOf(steps []scenario.Step) (workers []*step.Start) {
	for _, each := range steps {
		start := step.StartOf(each.Action)
		if start == nil {
			continue
		}
		for _, name := range start.As.Or(start.Program) {
			workers = slices.DeleteFunc(workers, func(other *step.Start) bool {
				return nameOf(other) == name.Value
			})
			workers = append(workers, &step.Start{Program: start.Program, As: scenario.Names{name}, Args: start.Args})
		}
	}
	return workers
}

// supervised returns the workers to restart after the given steps of a workload. A daemon is restarted whenever it has
// exited. A job, whose end a step waits for, is restarted only if it has failed.
func supervised(steps []scenario.Step) (daemons, jobs scenario.Names) {
	move := func(names scenario.Names, to *scenario.Names) {
		for _, name := range names {
			isSame := func(other yaml.Text) bool { return other.Value == name.Value }
			daemons = slices.DeleteFunc(daemons, isSame)
			jobs = slices.DeleteFunc(jobs, isSame)
			*to = append(*to, text(name.Value))
		}
	}
	for _, each := range steps {
		if !each.IsOfWorkload {
			continue
		}
		switch action := each.Action.(type) {
		case *step.Start:
			move(action.As.Or(action.Program), &daemons)
		case *step.Run:
			move(action.As.Or(action.Program), &jobs)
		case *step.Wait:
			if action.WaitsForEnd() {
				move(action.Worker, &jobs)
			}
		case *step.Kill:
			if action.Final {
				move(scenario.Names{action.Worker}, new(scenario.Names))
			}
		}
	}
	return daemons, jobs
}

// rivalsOf returns the named worker and those that compete with it for work, or nil if there are none. They come from
// one `start` step, and no other step tells them apart.
func (w *Workload) rivalsOf(worker string) []string {
	var names scenario.Names
	for _, each := range w.steps {
		if start, isStart := each.Action.(*step.Start); isStart && slices.Contains(start.As.Values(), worker) {
			if names != nil {
				return nil
			}
			names = start.As
		}
	}
	tellsApart := func(each scenario.Step) bool {
		action, hasWorker := each.Action.(step.WithWorker)
		start := step.StartOf(each.Action)
		sendsToOne := start != nil && slices.Contains(names.Values(), start.To.Value)
		actsOnOne := hasWorker && slices.Contains(names.Values(), action.TargetWorker())
		return each.Has(scenario.PlacesFault) || sendsToOne || actsOnOne
	}
	if len(names) < 2 || slices.ContainsFunc(w.steps, tellsApart) {
		return nil
	}
	return names.Values()
}

// Baseline returns the steps of the run without a fault.
func (w *Workload) Baseline() []scenario.Step {
	s := newScript(w, window{to: len(w.steps)})
	s.open()
	return s.toHorizon()
}

// reversedSides is not in the fault table, as its run is the baseline for the faults of the second side.
var reversedSides = Fault{
	FaultID: "reversed-sides", Kind: faultkind.Race, At: atSides, QuickAt: atSides,
	end:         action{write: reverseSides},
	Description: "sides in the opposite order",
}

// Reversal returns the fault that runs the sides in the order of this workload, which must be one of Reversals.
func (w *Workload) Reversal() Planned {
	p := wholeJobPoint(atSides, "")
	p.Place.Names = []string{wholeJobNames[atSides]}
	return Planned{Fault: reversedSides, Point: p, workload: w, isQuick: true}
}

// WithoutInjection returns the history of a run of Reversal, or of a first fault, with only the steps of w.
func (w *Workload) WithoutInjection(h history.History) history.History {
	h.Steps = items.Filter(h.Steps, func(s history.Step) bool { return s.Kind != "inject" && s.OfFault == 0 })
	return h
}
