package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/fixture"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/report/story"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
)

// DryRun runs each job once without a fault. It writes system.yaml only if no saved test depends on the old one. Its error is
// NeedsInput if the job fails.
func DryRun(ctx context.Context, shared *prepare.Shared, options Options) (previews []tell.Preview, err error) {
	if err := options.checkKinds(); err != nil {
		return nil, err
	}
	options.began = realtime.Now
	system, folder, err := open(options, false)
	defer func() {
		if folder != nil && (err != nil || !folder.HasNone("")) {
			folder.Restore()
		}
	}()
	if err == nil {
		err = shared.GetImages(ctx, system.Loaded())
	}
	if err != nil {
		return nil, err
	}
	var jobs []learnt
	s := newSession(ctx, shared, system, options)
	all := map[string]learnt{}
	for _, name := range options.InOrder() {
		t, err := s.runnerFor(name)
		if err != nil {
			return nil, err
		}
		learned, err := t.following(all[options.After[name]]).learnFromOneRun(ctx)
		if err != nil {
			return nil, t.ofJob(err)
		}
		all[name] = learnt{t, learned, complete}
		if slices.Contains(options.JobNames(), name) {
			jobs = append(jobs, all[name])
		}
	}
	return previewsOf(jobs), nil
}

// firstRun is what a job's first run without a fault has shown, beside its history.
type firstRun struct {
	Took        time.Duration // in real time, without the setup
	Tables      []string      // of the main database
	NeverCalled []string      // see tell.Preview
	NotTested   []string
}

func (t *learner) firstRunOf(baseline *observation) firstRun {
	return firstRun{
		Took: baseline.took, Tables: baseline.tables, NeverCalled: baseline.neverCalled,
		NotTested: slices.Concat(t.remarks.NotTested, t.unseen(baseline)),
	}
}

// previewsOf returns the preview of each job. It looks only at their baselines, and at the run without a job.
func previewsOf(jobs []learnt) (previews []tell.Preview) {
	jobs = slices.Clone(jobs)
	for i := range jobs {
		e := &jobs[i].lessons.Experiments
		e.Later, e.Renumbered, e.Refusal = e.Baseline, history.History{}, history.History{}
		e.Two = e.Baseline // a try will make that run, and then plan races
	}
	var written []string
	for i, pl := range plansOf(jobs) {
		previews = append(previews, jobs[i].preview(pl.Experiments))
		previews[i].After, previews[i].Does = pl.Job.Predecessor(), jobs[i].doings(pl)
		previews[i].Meets, written = pl.Pairs(), append(written, pl.Writes()...)
		jobs[i].estimate(&previews[i], pl)
	}
	if last := len(jobs) - 1; jobs[last].options.HasAllJobs() {
		isWritten := func(table string) bool { return slices.Contains(written, table) }
		previews[last].Unwritten = slices.DeleteFunc(slices.Clone(jobs[last].lessons.FirstRun.Tables), isWritten)
	}
	return previews
}

// runInOne lets the same programs be idle for a day, and then gives them the job. It returns no run if that does not work for
// them, as for a cron job, or for programs that don't start. Nor does it for a chain of jobs, in which it matters what comes late.
func (t *learner) runInOne(ctx context.Context) (without idle, _ *observation, err error) {
	if !t.job.IsAdded() || t.options.Scenario != nil || t.job.IsInChain {
		return idle{}, nil, nil
	}
	if t.job.Command != "" { // a client's requests are told only if it may resend them
		if err := t.system.AddServers(nil, t.job.Name); err != nil {
			return idle{}, nil, err
		}
	}
	t.options.Stage("running the job without a fault")
	var started, idled, added cut
	r, err := t.runValue(ctx, func(s *plan.Script) {
		s.StartWorkers()
		s.Rest()
		s.Steps = append(s.Steps, probe(func(_ context.Context, fx *fixture.Fixture) error {
			if t.noteStart(fx, &without); slices.ContainsFunc(fx.Workers(), (*fixture.Worker).HasEnded) {
				return errDecided
			}
			return nil
		}).step(), started.probe())
		if !t.date.IsZero() {
			s.Add("advance", &step.Advance{By: 24 * time.Hour, Pause: true})
		}
		s.Rest()
		s.Steps = append(s.Steps, idled.probe())
		s.AddJob(1)
		s.Steps = append(s.Steps, added.probe())
	}, nil)
	if err != nil || added.transactions == nil && len(r.History.Workers) > 0 {
		return idle{}, nil, err
	}
	without.start, _ = idled.split(r.History)
	_, without.restart = started.split(without.start)
	// Without the job, the same addresses may be refused too. Only one that the job names is surely its mistake.
	ignored := t.system.Loaded().Ignore
	for without.ignored = len(t.options.Ignore); without.ignored < len(ignored); without.ignored++ {
		if place := ignored[without.ignored]; place.IsLocal() &&
			strings.Contains(t.job.Command, fmt.Sprint(":", place.Port)) {
			break
		}
	}
	if t.job.Requests = t.job.Command != "" && len(without.listening) > 0; !t.job.Requests {
		r.added = added.transactions
	}
	if err := t.checkBaseline(
		r,
		without,
	); errors.As(err, new(ignoredJob)) ||
		err == nil && t.options.Jobs.Len() > 1 && t.worksItself(r.History) {
		return idle{}, nil, nil
	} else if err != nil {
		return idle{}, nil, err
	}
	return without, r, t.checkRequests(r, without)
}

// learnFromOneRun makes the baseline, and the run without a job if it can't be a part of that.
func (t *learner) learnFromOneRun(ctx context.Context) (lessons, error) {
	without, baseline, err := t.runInOne(ctx)
	if err == nil && baseline == nil {
		if without, err = t.learnIdle(ctx, nil); err == nil {
			baseline, err = t.learnBaseline(ctx, &without)
		}
	}
	if err != nil {
		return lessons{}, err
	}
	h, e := baseline.History, t.experimentsOf(without, baseline)
	heartbeats := t.job.HeartbeatsIn(e)
	if err := cmp.Or(t.checkPayments(h, heartbeats), t.checkOutcome(h, without)); err != nil {
		return lessons{}, err
	}
	t.startCost = without.startCost
	return lessons{Experiments: e, FirstRun: t.firstRunOf(baseline)}, nil
}

// preview returns what a job does. It leaves out what depends on the plan.
func (t learnt) preview(e judge.Experiments) tell.Preview {
	h, first, hide := e.Baseline, t.lessons.FirstRun, t.system.Conceal
	p := tell.Preview{
		Job:         t.job.Name,
		NeverCalled: slices.Clone(first.NeverCalled),
		NotTested:   slices.Clone(first.NotTested),
	}
	for _, each := range plan.StripesJobsAfter(t.job, h) {
		p.Followers = append(p.Followers, each.Name)
	}
	for _, op := range h.Operations {
		if op.Sending > 0 {
			p.Requests = append(p.Requests, op.Label()+": "+op.StatusText())
		} else if op.Webhook != nil && op.Replied() {
			p.Requests = append(p.Requests, op.Webhook.Type+" from "+op.Worker+": "+op.StatusText())
		}
	}
	for _, each := range judge.Learn(e).Inventory() {
		item := tell.Item{Name: hide(each.Name), Text: hide(each.Text), Role: each.Role, Reason: each.Reason}
		for _, answer := range judge.Answers(each.Harm) {
			if answer.Likely && item.Role == "" {
				item.Likely = answer.Role
			}
		}
		if each.Call == nil {
			p.Tables = append(p.Tables, item)
			continue
		}
		if t.system.MakesUp(each.Call) {
			item.Text += "; its reply is made up (see --answer)"
		}
		p.Calls = append(p.Calls, item)
	}
	for _, place := range t.system.Loaded().Ignore {
		p.Refused = append(p.Refused, place.String())
	}
	for _, list := range [][]string{p.Requests, p.Refused, p.NeverCalled, p.NotTested} {
		for i := range list {
			list[i] = hide(list[i])
		}
	}
	return p
}

// doings returns tell.Preview.Does: the job's calls, the changes of its state, and how many tables it writes.
func (t learnt) doings(pl *plan.Plan) (does []string) {
	own, model := plan.AfterPreparation(pl.Baseline()), judge.Learn(pl.Experiments)
	add := func(text string) {
		if text = t.system.Conceal(text); !slices.Contains(does, text) {
			does = append(does, text)
		}
	}
	tables := map[string]bool{}
	for _, p := range slices.DeleteFunc(slices.Clone(pl.Points), func(p plan.Point) bool { return p.Routine }) {
		switch {
		case p.Call != nil && p.IsCall() && p.Call.Does != "":
			add(strings.TrimSuffix(story.WithMoney(p.Call.Does, p.Call)+" at "+p.Server, " at the mail server"))
		case p.IsCall():
			add("calls " + cmp.Or(p.Server, p.To))
		case len(p.Writes) > 0:
			tables[p.Writes[0]] = true
		case p.Item != "":
			tables[history.WithoutIDs(p.Item)] = true
		}
	}
	for _, e := range story.Telling(own, func(e history.Effect, column string) bool { return model.IsState(judge.GroupOf(e), column) }) {
		before, _ := e.Before.(map[string]any)
		after, _ := e.After.(map[string]any)
		for _, column := range sortedKeys(before) {
			start := fmt.Sprintf("changes %s.%s: ", e.Object, column)
			if at := slices.IndexFunc(does, func(text string) bool { return strings.HasPrefix(text, start) }); at >= 0 {
				does[at] += t.system.Conceal(fmt.Sprint(" → ", after[column]))
			} else {
				add(fmt.Sprint(start, cmp.Or(before[column], "empty"), " → ", after[column]))
			}
		}
	}
	if names := sortedKeys(tables); len(names) > 2 {
		add(fmt.Sprintf("writes to %d tables or keys", len(names)))
	} else if len(names) > 0 {
		add("writes to " + strings.Join(names, " and "))
	}
	return does
}

// estimate counts the faults, and the time that they take.
func (t learnt) estimate(p *tell.Preview, pl *plan.Plan) {
	const experiments = 8 // those without a fault, and the control runs
	all := slices.DeleteFunc(pl.Applicable(), t.options.leavesOut)
	chosen := slices.DeleteFunc(
		slices.Clone(all),
		func(p plan.Planned) bool { return p.Tier == plan.Extra && !t.options.All },
	)
	if limit := t.options.MaxFaults; limit > 0 {
		chosen = chosen[:min(limit, len(chosen))]
	}
	learning := experiments * t.lessons.FirstRun.Took / time.Duration(t.runsAtOnce())
	p.Faults, p.Seconds = len(chosen), tell.Seconds(learning+t.timeFor(pl, chosen))
	p.AllFaults, p.AllSeconds = len(all), tell.Seconds(learning+t.timeFor(pl, all))
}

// timeFor estimates how long some faults take on this machine, from the time of one run and of its start.
func (t learnt) timeFor(pl *plan.Plan, faults []plan.Planned) (total time.Duration) {
	if len(faults) == 0 {
		return 0
	}
	run, start := t.lessons.FirstRun.Took, t.startCost
	isWarm := !t.options.Cold && start >= slowStart && pl.WhyCold() == ""
	for _, each := range faults {
		total += run
		if isWarm && each.MayRunWarm() {
			total -= min(start, run)
		}
		if each.Family == plan.Crash {
			total += start / time.Duration(len(t.job.Workers))
		}
	}
	return total / time.Duration(t.runsAtOnce())
}

func (t *runner) runsAtOnce() int { return min(t.meter.parallel(), t.meter.cores) }
