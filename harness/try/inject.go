package try

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// factsOf returns what a verdict on some faults needs, without their runs.
func (t *runner) factsOf(pl *plan.Plan, faults []plan.Planned, doubts []string) verdict.Facts {
	facts := verdict.Facts{
		Experiments: pl.Experiments, Job: verdict.JobOf(pl), Doubts: doubts, Known: knownIn(t.system, t.job), Conceal: t.system.Conceal,
	}
	if t.options.Shard <= 1 {
		faults = append(pl.WithoutFault(), faults...)
	}
	for _, p := range faults {
		if slices.Contains(t.saved.index.OutOfTime, p.Key()) {
			continue
		}
		if t.isRepeat && p.FaultName != "" && !t.saved.has(p.Key()) { // the try was interrupted
			facts.Untried++
		} else {
			facts.Faults = append(facts.Faults, verdict.FaultOf(pl, p))
		}
	}
	return facts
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

// inject makes the runs that the verdict wishes for, until it has no wish left or the context ends. Once the time is up, it
// removes the faults that have not begun from the facts. It returns those facts too, without their runs.
func (t *runner) inject(
	ctx context.Context, pl *plan.Plan, facts verdict.Facts, isTimeUp func() bool,
) (_ verdict.Verdict, _ verdict.Facts, err error) {
	type made struct {
		key string
		in  *batch
		run verdict.Observation
		err error
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// A try that is judged again begins with all its runs. A cold run still counts when nothing asks for it any more.
	before, err := t.saved.facts()
	if err != nil {
		return verdict.Verdict{}, facts, err
	}
	facts.Runs = before.Runs
	doubts := facts.Doubts
	cache, results, begun, underWay := &verdict.Cache{}, make(chan made), map[string]bool{}, 0
	progress, batches := progress{runner: t, plan: pl, lines: t.locate(ctx, pl), told: map[any]bool{}, telling: &sync.WaitGroup{}}, t.batchesFor(pl, facts.Faults)
	defer progress.telling.Wait()
	for {
		if isTimeUp() {
			facts.Faults = t.onlyBegun(facts.Faults, verdict.Decide(facts, cache).Wishes(), begun)
			facts.Doubts = slices.Concat(doubts, t.changesOutOfTime(pl, facts.Faults))
		}
		v := verdict.Decide(facts, cache)
		progress.tell(v, facts.Faults)
		waiting := slices.DeleteFunc(v.Wishes(), func(w verdict.Wish) bool { return begun[w.Key] })
		// One run more than can be made at once is ready to begin while the last one is judged.
		for i := 0; i < len(waiting) && ctx.Err() == nil && underWay <= t.limits.Parallel; i++ {
			w := waiting[i]
			in, mayBegin := batches.assign(w, waiting)
			if !mayBegin {
				continue
			}
			begun[w.Key], underWay = true, underWay+1
			go func() {
				run, err := t.saved.remember(w.Key, func() (verdict.Observation, error) {
					if in != nil {
						return batches.run(ctx, in, w)
					}
					return t.grant(ctx, pl, w)
				})
				results <- made{w.Key, in, run, err}
			}()
		}
		if underWay == 0 {
			facts.Runs = nil
			return v, facts, errors.Join(err, batches.close(ctx))
		}
		result := <-results
		if underWay--; result.in != nil {
			batches.release(result.in)
		}
		if result.err == nil {
			facts.Runs[result.key] = result.run
		} else if ctx.Err() == nil {
			err = result.err
			stop()
		}
	}
}

// shareOfTime returns the function that says when the first of some jobs has had its part of the time that is left.
func (o Options) shareOfTime(jobs int) (isUp func() bool) {
	end := realtime.Now().Add((o.Time - realtime.Since(o.began())) / time.Duration(jobs))
	return func() bool { return o.Time > 0 && realtime.Now().After(end) }
}

// onlyBegun returns the faults whose run has begun, and notes the others. A warm run that has failed a guard is no run.
func (t *runner) onlyBegun(faults []verdict.Fault, wishes []verdict.Wish, begun map[string]bool) (kept []verdict.Fault) {
	for _, f := range faults {
		isLeft := slices.ContainsFunc(wishes, func(w verdict.Wish) bool { return w.Fault == f.Key && !begun[w.Key] && (w.IsFirstRun() || w.IsRedone) })
		if !isLeft && (f.Follows == "" || begun[f.Key]) || f.Kind == "" {
			kept = append(kept, f)
		} else {
			t.saved.index.OutOfTime = append(t.saved.index.OutOfTime, f.Key)
		}
	}
	return kept
}

// withTimeLimit adds the faults that --time has left to the remarks.
func (t *runner) withTimeLimit(pl *plan.Plan, remarks tell.Remarks) tell.Remarks {
	var left []plan.Planned
	for _, key := range t.saved.index.OutOfTime {
		left = append(left, pl.WithKey(key))
	}
	if remarks.Planned, remarks.BeyondLimit = remarks.Planned-len(left), remarks.BeyondLimit+len(left); len(left) > 0 {
		remarks.NotTested = append(remarks.NotTested, tell.Faults(len(left))+" for which --time was too short: "+countKinds(left))
	}
	return remarks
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

// costOfWeeks is about how many faults take as long as one run of 32 virtual days. Only the estimate uses it.
const costOfWeeks = 6

// progress tells the user how the faults end, while they are tried.
type progress struct {
	*runner
	plan  *plan.Plan
	lines tell.Locate
	told  map[any]bool // doubts and findings
	// telling has the goroutines that word findings. They need a run for the lines, and the faults go on meanwhile.
	telling *sync.WaitGroup
}

func (p progress) tell(v verdict.Verdict, faults []verdict.Fault) {
	done, planned := 0, len(slices.DeleteFunc(slices.Clone(faults), func(f verdict.Fault) bool { return f.Kind == "" }))
	for _, o := range v.Outcomes() {
		if !o.Counts() {
			continue
		}
		if o.Doubt == "" {
			done++
		} else {
			planned--
		}
		if o.Doubt != "" && !p.told[o.Doubt] && !p.isRepeat {
			p.told[o.Doubt] = true
			p.options.Say(p.system.Conceal(fmt.Sprintf("no verdict for %s (%s): %s", o.Fault.Title, o.Fault.Kind, o.Doubt)))
		}
	}
	further := 0
	for _, w := range v.Wishes() {
		if w.TakesWeeks() {
			further += costOfWeeks
		} else if !w.IsFirstRun() {
			further++
		}
	}
	p.options.Progress(done, planned, further)
	for _, f := range v.Findings() {
		if key := [2]string{"found", f.Name}; f.Tries > 0 && !p.told[key] && !p.isRepeat && len(v.Wishes()) > 0 {
			p.told[key] = true
			p.telling.Go(func() { p.options.Found(tell.Early(f, v, p.plan, p.system, p.lines)) })
		}
	}
	for _, w := range v.Wishes() { // the lines are looked for while a finding is confirmed
		if w.Repeat != nil && !p.told[w.Key] && !p.isRepeat && !w.TakesWeeks() {
			p.told[w.Key] = true
			p.telling.Go(func() { tell.Early(verdict.Finding{Test: *w.Repeat}, v, p.plan, p.system, p.lines) })
		}
	}
}

// chooseFaults chooses the faults, the most harmful first. It adds what it leaves out to the remarks.
func (t *runner) chooseFaults(pl *plan.Plan, remarks tell.Remarks) ([]plan.Planned, tell.Remarks) {
	remarks.NotTested = slices.Concat(remarks.NotTested, pl.Unmet)
	all := t.options.InShard(pl.Applicable())
	leaveOut := func(why string, unwanted func(plan.Planned) bool) {
		if left := slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return !unwanted(p) }); len(left) > 0 {
			remarks.NotTested = append(remarks.NotTested, tell.Faults(len(left))+" "+why+": "+countKinds(left))
			all = slices.DeleteFunc(all, unwanted)
		}
	}
	leaveOut("that --only or --skip leave out", func(p plan.Planned) bool { return t.options.leavesOut(p) })
	leaveOut("that need the virtual clock", func(p plan.Planned) bool { return p.NeedsClock && t.date.IsZero() })
	say := t.say
	if t.isRepeat {
		say = func(string, ...any) {}
	}
	if count := plan.FailedFirst(all, t.saved.index.FailedBefore); count > 0 {
		say("beginning with the %s that did harm last time", tell.Faults(count))
	}
	if count := plan.ChangedFirst(all, t.saved.index.Changed); count > 0 {
		say("beginning with the %s at points that are new or have changed", tell.Faults(count))
	}
	if limit := t.options.MaxFaults; limit > 0 && limit < len(all) {
		say("trying %d of %d faults, the most harmful ones", limit, len(all))
		remarks.NotTested = append(remarks.NotTested,
			fmt.Sprintf("%d less harmful faults that --max-faults leaves out: %s", len(all)-limit, countKinds(all[limit:])))
		all, remarks.BeyondLimit = all[:limit], len(all)-limit
	} else {
		say("trying %s, such as crashes and lost replies", tell.Faults(len(all)))
	}
	if t.options.ListFaults {
		for _, each := range all {
			say("  %s [%s]", each, each.FaultName)
		}
	}
	remarks.Planned = len(all)
	return all, remarks
}

// leavesOut applies Only and Skip. All that has to do with Stripe's own jobs is of the kind plan.Stripe too, and Only must name that.
func (o Options) leavesOut(p plan.Planned) bool {
	kind := p.FaultName
	if p.IsOfStripe() {
		kind = plan.Stripe
	}
	return slices.Contains(o.Skip, p.FaultName) || o.skips(kind)
}

func (o Options) skips(kind string) bool {
	return slices.Contains(o.Skip, kind) || len(o.Only) > 0 && !slices.Contains(o.Only, kind)
}

// countKinds returns a text such as "2 killed, 1 race".
func countKinds(all []plan.Planned) string {
	var parts []string
	for _, name := range plan.Kinds() {
		if count := len(slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return p.FaultName != name })); count > 0 {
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
