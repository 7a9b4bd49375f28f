package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/propose"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// trial is one job in the queue.
type trial struct {
	// These are replaced when an experiment has taught more. A run that is under way keeps the old ones.
	learnt
	plan    *plan.Plan
	changes changes
	chosen  []plan.Planned
	remarks tell.Remarks
	batches batches
	lines   tell.Locate
	cache   *verdict.Cache
	facts   verdict.Facts

	runs  map[string]verdict.Observation
	begun map[string]bool // by the keys of wishes
	told  map[any]bool    // doubts, findings and questions

	verdict   verdict.Verdict
	isDecided bool     // the verdict knows all runs
	outOfTime []string // the keys of the faults that --time has left
	// isCutShort is true if the try was interrupted before the experiments of other jobs.
	isCutShort bool
	announce   func() // says once which faults are tried
}

func newTrial(job learnt) (*trial, error) {
	// A try that is judged again begins with all its runs. A cold run still counts when nothing asks for it any more.
	before, err := job.saved.facts()
	return &trial{
		runs:    before.Runs,
		begun:   map[string]bool{},
		told:    map[any]bool{},
		batches: batches{pool: &pool{}},
	}, err
}

// adopt takes over a new plan.
func (j *trial) adopt(job learnt, pl *plan.Plan) {
	job.job = pl.Job
	j.learnt, j.plan, j.cache, j.isDecided = job, pl, &verdict.Cache{}, false
	if j.changes = j.saved.index.Changes; !j.isRepeat {
		j.changes = j.outlineChanges(pl)
		j.changes.Touched = job.lessons.touched
	}
	pl.Changed, pl.Touched = j.changes.Changed, j.changes.Touched
}

// choose chooses the faults, and collects what a verdict on them needs. All has the plans of all jobs.
func (j *trial) choose(ctx context.Context, all []*plan.Plan) {
	var lines []string
	j.chosen, j.remarks, lines = j.chooseFaults(j.plan, j.lessons.Remarks)
	j.announce = sync.OnceFunc(func() {
		for _, line := range lines {
			j.say("%s", line)
		}
	})
	j.facts = verdict.Facts{
		Experiments: j.plan.Experiments, Job: verdict.JobOf(j.plan), Doubts: j.lessons.Doubts, Runs: j.runs,
		Known: knownIn(j.system, j.job), Conceal: j.system.Conceal,
	}
	faults := j.chosen
	if j.options.Shard <= 1 {
		faults = append(j.plan.WithoutFault(), faults...)
	}
	for _, p := range faults {
		switch {
		case slices.Contains(j.saved.index.OutOfTime, p.Key()):
		// The try was interrupted. But a fault that follows another had no run if that one was in question, and gets it after the answer.
		case j.isRepeat && p.Name != "" && !j.saved.has(cmp.Or(p.Follows, p.Key())) && !j.saved.has(p.Key()):
			j.facts.Untried++
		default:
			j.facts.Faults = append(j.facts.Faults, verdict.FaultOf(j.plan, p))
		}
	}
	j.outOfTime, j.lines = slices.Clone(j.saved.index.OutOfTime), j.locate(ctx, j.plan)
	j.batches = j.batchesFor(j.plan, all, j.facts.Faults, j.batches.pool)
}

// knownIn returns what the user accepts of a job.
func knownIn(system *project.System, job plan.Job) map[string]verdict.Known {
	all := map[string]verdict.Known{}
	for _, each := range system.Loaded().Accept.Entries {
		if each.Value.Job == job.Prefix("") {
			all[each.Name] = verdict.Known{After: map[string][]string{}}
			for _, fault := range each.Value.After.Entries {
				all[each.Name].After[fault.Name] = fault.Value
			}
		}
	}
	return all
}

// decide brings the verdict up to date. Once the time is up, it removes the faults that have not begun from the facts.
func (j *trial) decide(isTimeUp, hasNoWeeks bool) {
	if j.stage != complete || j.isDecided && !isTimeUp {
		return
	}
	if j.facts.HasNoWeeks = hasNoWeeks; j.isCutShort {
		j.facts.Untried = 1
	}
	j.verdict, j.isDecided = verdict.Decide(j.facts, j.cache), true
	if !isTimeUp {
		return
	}
	wishes, before := j.verdict.Wishes(), len(j.outOfTime)
	j.facts.Faults = slices.DeleteFunc(slices.Clone(j.facts.Faults), func(f verdict.Fault) bool {
		// A warm run that has failed a guard is no run.
		isLeft := slices.ContainsFunc(wishes, func(w verdict.Wish) bool {
			return w.Fault == f.Key && !j.begun[w.Key] && (w.IsFirstRun() || w.IsRedone)
		})
		if isLeft = f.Kind != "" && (isLeft || f.Follows != "" && !j.begun[f.Key]); isLeft {
			j.outOfTime = append(j.outOfTime, f.Key)
		}
		return isLeft
	})
	if len(j.outOfTime) > before {
		j.verdict = verdict.Decide(j.facts, j.cache)
	}
}

// waiting returns the runs that the job needs, and that have not begun. While its experiments go on, there is no verdict yet. Its first
// faults can run all the same.
func (j *trial) waiting() (all []wish) {
	wishes := j.verdict.Wishes()
	if j.stage == experimenting && (j.options.Time == 0 || realtime.Since(j.options.began()) < j.options.Time) {
		for _, p := range j.chosen[:min(len(j.chosen), firstFaults)] {
			wishes = append(wishes, verdict.Wish{Key: p.Key(), Fault: p.Key()})
		}
	}
	places, counts := map[string]wish{}, map[plan.Tier]int{}
	for _, p := range j.chosen {
		places[p.Key()] = wish{tier: p.Tier, place: counts[p.Tier]}
		counts[p.Tier]++
	}
	for _, w := range slices.DeleteFunc(wishes, func(w verdict.Wish) bool { return j.begun[w.Key] }) {
		each := places[w.Key]
		if w.CanWait {
			each.place = firstFaults
		}
		each.Wish, each.of = w, j
		all = append(all, each)
	}
	return all
}

// withTimeLimit returns the remarks, with the faults that --time has left.
func (j *trial) withTimeLimit() tell.Remarks {
	remarks, left := j.remarks, j.leftByTime()
	remarks.Planned -= len(left)
	remarks.BeyondLimit += len(left)
	remarks.TimeForRest += j.timeFor(j.plan, left)
	j.noteLeftOut(&remarks, left, "for which --time was too short")
	return remarks
}

// noteLeftOut adds to the remarks that some faults are not tested, and why.
func (t *runner) noteLeftOut(remarks *tell.Remarks, left []plan.Planned, why string) {
	if len(left) > 0 {
		remarks.NotTested = append(slices.Clip(remarks.NotTested), tell.Faults(len(left))+" "+why+": "+countKinds(left))
		remarks.WorstGap = remarks.WorstGap.Or(tell.GapOf(t.job, left))
	}
}

// leftByTime returns the faults that --time has left, in their order.
func (j *trial) leftByTime() []plan.Planned {
	return slices.DeleteFunc(
		slices.Clone(j.chosen),
		func(p plan.Planned) bool { return !slices.Contains(j.outOfTime, p.Key()) },
	)
}

// grant makes a cold run that a verdict wishes for.
func (t *runner) grant(ctx context.Context, pl *plan.Plan, w verdict.Wish) (_ verdict.Observation, err error) {
	var r *observation
	switch {
	case w.Control != "":
		return verdict.Observation{Problem: "the try was interrupted before this run"}, nil
	case w.Experiment != nil:
		r, err = t.experiment(ctx, pl, *w.Experiment)
	case w.Repeat != nil:
		t.options.Stage("running each finding again")
		printed := t.system.Print(t.test(pl, *w.Repeat, false))
		r, err = t.run(ctx, func(system *scenario.System) (*scenario.Scenario, error) {
			return scenario.LoadText(step.All(), t.system.Folder.FileOf(w.Repeat.Name), []byte(printed), system)
		})
	default:
		p := pl.WithKey(w.Fault)
		p.Variant = w.Variant
		r, err = t.runValue(ctx, func(s *plan.Script) { p.Write(s, string(p.Phase)) }, nil)
	}
	if errors.As(err, new(project.NeedsInput)) { // a worker calls something that can have no fake
		return verdict.Observation{Problem: err.Error()}, nil
	} else if err != nil {
		return verdict.Observation{}, err
	}
	r.Guesses = t.guessesIn(r.History, pl.Baseline())
	return r.Observation, nil
}

// chooseFaults chooses the faults, the most harmful first. It adds what it leaves out to the remarks, and returns lines for the user.
func (t learnt) chooseFaults(pl *plan.Plan, remarks tell.Remarks) (_ []plan.Planned, _ tell.Remarks, lines []string) {
	remarks.NotTested = slices.Concat(remarks.NotTested, pl.Unmet)
	all := t.options.InShard(pl.Applicable())
	take := func(matches func(plan.Planned) bool) (taken []plan.Planned) {
		taken = slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return !matches(p) })
		all = slices.DeleteFunc(all, matches)
		return taken
	}
	if len(remarks.NotTested) > 0 { // a whole part of the job, such as its webhooks
		remarks.WorstGap = tell.Gap{Text: t.job.Prefix(": ") + remarks.NotTested[0], Severity: propose.Outside}
	}
	t.noteLeftOut(&remarks, take(t.options.leavesOut), "that --only or --skip leave out")
	t.noteLeftOut(
		&remarks,
		take(func(p plan.Planned) bool { return p.NeedsClock && t.date.IsZero() }),
		"that need the virtual clock",
	)
	extra := take(func(p plan.Planned) bool { // one that has done harm is tried until it no longer does
		return p.Tier == plan.Extra && !t.options.All && !slices.Contains(t.saved.index.FailedBefore, p.Key())
	})
	remarks.Extra, remarks.TimeForRest = len(extra), t.timeFor(pl, extra)
	t.noteLeftOut(&remarks, extra, "that only --all makes")
	say := func(format string, arguments ...any) {
		if !t.isRepeat {
			lines = append(lines, fmt.Sprintf(format, arguments...))
		}
	}
	if count := plan.FailedFirst(all, t.saved.index.FailedBefore); count > 0 {
		say("beginning with the %s that did harm last time", tell.Faults(count))
	}
	if count := plan.ChangedFirst(all); count > 0 {
		say("beginning with the %s at points that are new or have changed", tell.Faults(count))
	}
	if limit := t.options.MaxFaults; limit > 0 && limit < len(all) {
		say("trying %d of %d faults, the most harmful ones", limit, len(all))
		t.noteLeftOut(&remarks, all[limit:], "that --max-faults leaves out")
		remarks.TimeForRest += t.timeFor(pl, all[limit:])
		all, remarks.BeyondLimit = all[:limit], len(all)-limit
	} else {
		say("trying %s, such as crashes and lost replies", tell.Faults(len(all)))
	}
	if t.options.ListFaults {
		for _, each := range all {
			say("  %s [%s]", each, each.Name)
		}
	}
	remarks.Planned = len(all)
	return all, remarks, lines
}

// leavesOut applies Only and Skip. All that has to do with Stripe's own jobs is of the kind plan.Stripe too, and Only must name that.
func (o Options) leavesOut(p plan.Planned) bool {
	kind := p.Name
	if p.IsOfStripe() {
		kind = plan.Stripe
	}
	return slices.Contains(o.Skip, p.Name) || o.skips(kind)
}

func (o Options) skips(kind string) bool {
	return slices.Contains(o.Skip, kind) || len(o.Only) > 0 && !slices.Contains(o.Only, kind)
}

// countKinds returns a text such as "2 killed, 1 race".
func countKinds(all []plan.Planned) string {
	var parts []string
	for _, name := range plan.Kinds() {
		if count := len(
			slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return p.Name != name }),
		); count > 0 {
			parts = append(parts, fmt.Sprint(count, " ", name))
		}
	}
	return strings.Join(parts, ", ")
}

// checkKinds returns an error for a name in Only or Skip that no fault has.
func (o Options) checkKinds() error {
	for _, name := range slices.Concat(o.Only, o.Skip) {
		if !slices.Contains(plan.Kinds(), name) {
			return project.NeedsInputf("%s", yaml.Unknown("kind of fault", name, plan.Kinds()))
		}
	}
	return nil
}
