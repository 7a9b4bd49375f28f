package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"time"

	"lostreply/harness/fixture"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/prepare"
	"lostreply/harness/propose"
	"lostreply/harness/realtime"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
)

// Preview is what one run without a fault shows about a job. It has no secrets.
type Preview struct {
	Job      string   `json:"job"`
	Requests []string `json:"requests"` // POST /orders: 201
	Calls    []Item   `json:"calls"`
	Tables   []Item   `json:"tables"` // also columns, keys and queues
	// Refused are addresses for which there is no fake. NeverCalled are hosts that a program has only looked up.
	Refused     []string `json:"refused,omitempty"`
	NeverCalled []string `json:"never_called,omitempty"`
	NotTested   []string `json:"not_tested,omitempty"`
	// Meets has the races that are tried with it, such as "pay beside cancel, at orders".
	Meets []string `json:"meets,omitempty"`
	// Followers are the jobs of Stripe's that a try adds after it. The estimates leave them out.
	Followers []string `json:"followers,omitempty"`
	// Unwritten are the tables that no job writes. Only the last job has them.
	Unwritten []string `json:"unwritten,omitempty"`
	// Faults and Minutes are estimates for a try on this machine. Each finding adds to the time.
	Faults  int `json:"faults"`
	Minutes int `json:"minutes"`
}

// Item is something that a job calls or changes.
type Item struct {
	// Name is as `roles` in system.yaml takes it.
	Name string `json:"name"`
	Text string `json:"text"`
	// Role is empty if try would have to ask. Likely is then a guess from the name, or empty.
	Role   core.Role `json:"role,omitempty"`
	Likely core.Role `json:"likely,omitempty"`
}

// DryRun runs each job once without a fault. It writes system.yaml only if no saved test depends on the old one. Its error is
// NeedsInput if the job fails.
func DryRun(ctx context.Context, shared *prepare.Shared, options Options) (previews []Preview, err error) {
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
	var baselines []*observation
	s := newSession(ctx, shared, system, options)
	all, written := map[string]learnt{}, []string{}
	for _, name := range options.InOrder() {
		t, err := s.runnerFor(name)
		if err != nil {
			return nil, err
		}
		preview, e, baseline, err := t.following(all[options.After[name]]).preview(ctx)
		if err != nil {
			return nil, t.ofJob(err)
		}
		if all[name] = (learnt{t, lessons{Experiments: e}, complete}); slices.Contains(options.JobNames(), name) {
			previews, jobs, baselines = append(previews, preview), append(jobs, all[name]), append(baselines, baseline)
		}
	}
	for i, pl := range plansOf(jobs) {
		previews[i].Meets, written = pl.Pairs(), append(written, pl.Writes()...)
		jobs[i].estimate(&previews[i], pl, baselines[i].took, jobs[i].startCost)
	}
	if options.HasAllJobs() {
		previews[len(previews)-1].Unwritten = slices.DeleteFunc(baselines[len(jobs)-1].tables, func(table string) bool { return slices.Contains(written, table) })
	}
	return previews, nil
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
		if place := ignored[without.ignored]; place.IsLocal() && strings.Contains(t.job.Command, fmt.Sprint(":", place.Port)) {
			break
		}
	}
	if t.job.Requests = t.job.Command != "" && len(without.listening) > 0; !t.job.Requests {
		r.added = added.transactions
	}
	if err := t.checkBaseline(r, without); errors.As(err, new(ignoredJob)) || err == nil && t.options.Jobs.Len() > 1 && t.worksItself(r.History) {
		return idle{}, nil, nil
	} else if err != nil {
		return idle{}, nil, err
	}
	return without, r, t.checkRequests(r, without)
}

func (t *learner) preview(ctx context.Context) (p Preview, e judge.Experiments, _ *observation, _ error) {
	without, baseline, err := t.runInOne(ctx)
	if err == nil && baseline == nil {
		if without, err = t.learnIdle(ctx, nil); err == nil {
			baseline, err = t.learnBaseline(ctx, &without)
		}
	}
	if err != nil {
		return Preview{}, e, nil, err
	}
	h, e, hide := baseline.History, t.experimentsOf(without, baseline), t.system.Conceal
	e.Later, e.Known = h, t.system.Knowledge(h)
	model := judge.Learn(e)
	e.Two = h // a try will make that run, and then plan races
	if err := cmp.Or(t.checkPayments(h, t.job.HeartbeatsIn(e.Start, e.Restart)), t.checkOutcome(h, without)); err != nil {
		return Preview{}, e, nil, err
	}
	p = Preview{Job: t.job.Name, NeverCalled: baseline.neverCalled, NotTested: slices.Concat(t.remarks.NotTested, t.unseen(baseline))}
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
	for _, each := range model.Inventory() {
		item := Item{Name: hide(each.Name), Text: hide(each.Text), Role: each.Role}
		for _, answer := range propose.Answers(each.Harm) {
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
	t.startCost = without.startCost
	return p, e, baseline, nil
}

// estimate counts the faults, and their time from that of one run and of its start.
func (t *runner) estimate(p *Preview, pl *plan.Plan, run, start time.Duration) {
	const experiments = 8 // those without a fault, and the control runs
	total, isWarm := experiments*run, !t.options.Cold && start >= slowStart && pl.WhyCold() == ""
	for _, each := range pl.Applicable() {
		if t.options.leavesOut(each) || t.options.MaxFaults > 0 && p.Faults == t.options.MaxFaults {
			continue
		}
		p.Faults, total = p.Faults+1, total+run
		if isWarm && each.MayRunWarm() {
			total -= min(start, run)
		}
		if each.FaultName == plan.Killed || each.FaultName == plan.KilledAfterReply || each.FaultName == plan.Deployment {
			total += start / time.Duration(len(t.job.Workers))
		}
	}
	p.Minutes = int(math.Ceil(total.Minutes() / float64(min(t.meter.parallel(), runtime.GOMAXPROCS(0)))))
}
