package inject

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
)

// jobState holds the plan, the runs and the current verdict of one job in the queue.
type jobState struct {
	executor runs.Executor
	earlier  Earlier

	// These fields are replaced whenever the job is planned again. A run in progress keeps the old values.
	learned baseline.Job
	plan    *plan.Plan
	changes baseline.PointChanges
	chosen  []plan.Planned
	remarks render.Remarks
	lines   render.Locate
	cache   *verdict.Cache
	input   verdict.Input

	runs     map[string]verdict.Observation
	started  map[string]bool // by RunRequest.Key
	reported map[any]bool    // the inconclusive runs, findings and questions already reported

	verdict   verdict.Verdict
	isDecided bool     // the verdict reflects all completed runs
	outOfTime []string // keys of the faults skipped because --time expired
	// isCutShort is true if the session was interrupted before the other jobs were calibrated.
	isCutShort bool
	announce   func() // prints the fault selection, at most once
}

func newJobState(job baseline.Job, maker runs.Executor, earlier Earlier) (*jobState, error) {
	before, err := job.Cache.All()
	started := map[string]bool{}
	for key := range before {
		started[key] = true
	}
	return &jobState{
		executor: maker,
		earlier:  earlier,
		runs:     before,
		started:  started,
		reported: map[any]bool{},
	}, err
}

// adopt switches the job to a new plan, and determines which of its injection points have changed.
func (j *jobState) adopt(job baseline.Job, pl *plan.Plan) {
	job.Setting.Job = pl.Job
	j.learned, j.plan, j.cache, j.isDecided = job, pl, &verdict.Cache{}, false
	if job.Setting.IsRejudging {
		j.changes = j.earlier.Changes
	} else {
		j.changes = baseline.ComparePoints(job.Setting, pl)
		j.changes.Touched = job.Calibration.Touched
	}
	pl.Changed, pl.Touched = j.changes.Changed, j.changes.Touched
}

// choose selects the job's faults and builds the input of its verdict.
func (j *jobState) choose(ctx context.Context) {
	s := j.learned.Setting
	lines := j.chooseFaults()
	j.announce = sync.OnceFunc(func() {
		for _, line := range lines {
			s.Logf("%s", line)
		}
	})
	j.input = VerdictInput(j.learned, j.plan)
	j.input.Runs = j.runs
	faults := j.chosen
	if s.Options.Shard <= 1 {
		faults = append(j.plan.FaultFreeRuns(), faults...)
	}
	for _, p := range faults {
		switch {
		case slices.Contains(j.earlier.OutOfTime, p.Key()):
		case s.IsRejudging && j.wasInterruptedBefore(p):
			j.input.Untried++
		default:
			f := verdict.FaultOf(j.plan, p)
			f.AllowsSecondServer = f.AllowsSecondServer && !slices.Contains(s.Options.Skip, planner.SecondWorker)
			if at := j.earlier.indexOf(p); at >= 0 {
				f.Order = j.earlier.Faults[at].Order // keeps the examples, whose confirmation runs are cached
			}
			j.input.Faults = append(j.input.Faults, f)
		}
	}
	for _, f := range j.earlier.Faults {
		if hasFault(f) && !j.plan.WithKey(f.Key).HasFault() { // its run may have had an anomaly
			j.input.Doubts = append(slices.Clip(j.input.Doubts), f.Title+": the plan has changed. Run `try` again")
		}
	}
	j.outOfTime = slices.Clone(j.earlier.OutOfTime)
	j.lines = runs.Lines(ctx, j.executor, s, j.learned.Cache, j.plan)
}

// wasInterruptedBefore reports whether the saved session was interrupted before it injected p. It is false if p extends
// another fault (p.Follows) that did run: p was then only waiting for the user's answer.
func (j *jobState) wasInterruptedBefore(p plan.Planned) bool {
	return p.HasFault() && !j.learned.Cache.Has(cmp.Or(p.Follows, p.Key())) && !j.learned.Cache.Has(p.Key())
}

// hasFault reports whether f injects a fault, as opposed to describing a fault-free run.
func hasFault(f verdict.Fault) bool { return f.Kind != "" }

// Acceptances returns the `accept` entries in system.yaml that apply to a job, by finding name.
func Acceptances(system *project.System, job plan.Job) map[string]verdict.Acceptance {
	all := map[string]verdict.Acceptance{}
	for _, each := range system.Loaded().Accept.Entries {
		if each.Value.Job == job.Prefix("") {
			all[each.Name] = verdict.Acceptance{After: map[string][]string{}}
			for _, fault := range each.Value.After.Entries {
				all[each.Name].After[fault.Name] = fault.Value
			}
		}
	}
	return all
}

// decide brings the verdict up to date. Once --time has expired, it drops the faults that have not started.
func (j *jobState) decide(isTimeUp, hasNoWeeks bool) {
	if j.learned.Stage != baseline.Complete || j.isDecided && !isTimeUp {
		return
	}
	j.input.NoLongRuns = hasNoWeeks
	if j.isCutShort {
		j.input.Untried = 1
	}
	j.verdict, j.isDecided = verdict.Decide(j.input, j.cache), true
	if isTimeUp {
		j.dropUnstarted()
	}
}

// dropUnstarted moves the faults that have not started from the verdict's input to j.outOfTime, and updates the
// verdict. It does the same for faults that can't be evaluated without a postponed run.
func (j *jobState) dropUnstarted() {
	requests, before := j.verdict.RunRequests(), len(j.outOfTime)
	j.input.Faults = items.Filter(j.input.Faults, func(f verdict.Fault) bool {
		lacksRun := slices.ContainsFunc(requests, func(w verdict.RunRequest) bool {
			injects := w.Fault == f.Key && w.IsFirstRun()
			verifies := slices.Contains(w.Verifies, f.Key) && j.postpones(w)
			return (injects || verifies) && !j.started[w.Key]
		})
		isUnstartedFollowUp := f.Follows != "" && !j.started[f.Key]
		isLeft := hasFault(f) && (lacksRun || isUnstartedFollowUp)
		if isLeft {
			j.outOfTime = append(j.outOfTime, f.Key)
		}
		return !isLeft
	})
	if len(j.outOfTime) > before {
		j.verdict = verdict.Decide(j.input, j.cache)
	}
}

// postpones reports whether a calibration run waits for the last round, because it would probably only confirm a pass.
// Faults at changed code, and those that failed before, are evaluated at once.
func (j *jobState) postpones(w verdict.RunRequest) bool {
	isPressing := func(p plan.Planned) bool {
		return p.Round < planner.FirstRound && slices.Contains(w.Verifies, p.Key())
	}
	return len(w.Verifies) > 0 && !slices.ContainsFunc(j.chosen, isPressing)
}

// schedule returns the first run of each selected fault, with its priority.
func (j *jobState) schedule() (all []queuedRun) {
	counts := map[planner.Round]int{}
	for _, p := range j.chosen {
		all = append(all, queuedRun{
			RunRequest: verdict.RunRequest{Key: p.Key(), Fault: p.Key()},
			job:        j, round: p.Round, rank: counts[p.Round], severity: p.Severity(),
		})
		counts[p.Round]++
	}
	return all
}

// waiting returns the runs that the job needs and that have not started. During calibration there is no verdict yet, so
// it returns the job's first faults.
func (j *jobState) waiting() (all []queuedRun) {
	requests := j.verdict.RunRequests()
	if j.learned.Stage == baseline.Calibrating && j.learned.Setting.Options.HasTime() {
		for _, p := range j.chosen[:min(len(j.chosen), firstFaults)] {
			requests = append(requests, verdict.RunRequest{Key: p.Key(), Fault: p.Key()})
		}
	}
	ranked := map[string]queuedRun{}
	for _, w := range j.schedule() {
		ranked[w.Key] = w
	}
	for _, w := range slices.DeleteFunc(requests, func(w verdict.RunRequest) bool { return j.started[w.Key] }) {
		each := ranked[w.Key]
		if w.CanWait {
			each.round, each.rank = planner.AtChange, firstFaults
		}
		if j.postpones(w) {
			w.CanWait, each.round = true, planner.LastRound
		}
		if w.Confirm != nil {
			each.severity = w.Confirm.Anomaly.Severity
			if w.Confirm.Anomaly.IsStoredMoney {
				each.severity = classify.Money
			}
		}
		each.RunRequest, each.job = w, j
		all = append(all, each)
	}
	return all
}

// VerdictInput returns the verdict's input for a job before any fault is injected: its baseline runs and the user's
// declarations in system.yaml.
func VerdictInput(job baseline.Job, pl *plan.Plan) verdict.Input {
	s := job.Setting
	input := verdict.Input{
		Calibration: pl.Calibration, Job: verdict.JobOf(pl), Doubts: job.Calibration.Doubts,
		Known: Acceptances(s.System, s.Job), Conceal: s.System.Conceal,
	}
	input.Guesses = runs.InventedReads(s, pl.Baseline(), pl, "")
	return input
}
