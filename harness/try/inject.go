package try

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
)

// tryAll runs every fault, and returns the outcomes in order. After an interruption, it returns those that are finished.
func (t *trial) tryAll(ctx context.Context, all []plan.Planned) ([]*tell.Outcome, error) {
	t.Planned = len(all)
	if t.isRepeat { // the try may have been interrupted
		all = slices.DeleteFunc(all, func(p plan.Planned) bool { return !t.saved.has(p.Key()) })
	}
	t.Progress(0, len(all))
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(t.limits.Parallel + 1) // so that the runs begin in order. The further one is being judged
	var withoutFault []*tell.Outcome
	outcomes, tally := make([]*tell.Outcome, len(all)), tally{planned: len(all), suspected: map[tell.Cause]bool{}}
	if t.Shard <= 1 {
		group.Go(func() (err error) {
			withoutFault, err = t.tryWithoutFault(groupCtx)
			return err
		})
	}
	for i, p := range all {
		group.Go(func() error {
			if groupCtx.Err() != nil {
				return nil
			}
			o, err := t.tryOne(groupCtx, p)
			if err != nil {
				return err
			}
			if o.Doubt == "" || ctx.Err() == nil { // the judge may have lacked an experiment
				t.teller.FindHarms(o)
				outcomes[i] = o
				tally.add(t, o)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil && ctx.Err() == nil {
		return nil, err
	}
	return slices.DeleteFunc(append(withoutFault, outcomes...), func(o *tell.Outcome) bool { return o == nil }), nil
}

// tryOne runs a fault, and judges the run. If the client's repeat fails only because it has become too old, the run that
// counts is one in which the repeat comes at once.
func (t *trial) tryOne(ctx context.Context, p plan.Planned) (*tell.Outcome, error) {
	run := func(p plan.Planned, key string) (*observation, error) {
		return t.saved.remember(key, func() (*observation, error) {
			return t.runValue(ctx, func(s *plan.Script) { p.Write(s, string(p.Phase)) }, nil)
		})
	}
	first, err := run(p, p.Key())
	if err != nil {
		return nil, err
	}
	prompt, key := p, "prompt "+p.Key()
	prompt.Prompt = true
	late := plan.LateFailure(first.History)
	if late == nil || !t.saved.has(key) && (t.isRepeat || !t.MayExpire(late)) { // the saved runs lack what MayExpire compares
		return t.judge(p, p.Key(), first, 0), nil
	}
	second, err := run(prompt, key)
	if err != nil {
		return nil, err
	}
	for _, s := range second.History.Sendings(func(id history.WorkerID) bool { return id == late.WorkerID }) {
		if last := s[len(s)-1]; last.Sending == late.Sending && last.Meaning() != late.Meaning() {
			o := t.judge(prompt, key, second, 0)
			o.Notes = append(o.Notes, fmt.Sprintf("a copy of %s gets %s after a quarter of an hour, as if it had expired. So it was repeated at once",
				plan.LabelOf(late), late.StatusText()))
			return o, nil
		}
	}
	return t.judge(p, p.Key(), first, 0), nil
}

// tally tells the user how the faults end, while they are tried.
type tally struct {
	mutex         sync.Mutex
	done, planned int
	suspected     map[tell.Cause]bool
	doubts        []string
}

func (t *tally) add(r *trial, o *tell.Outcome) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	if o.Doubt == "" {
		t.done++
	} else {
		t.planned--
	}
	r.Progress(t.done, t.planned)
	switch {
	case r.isRepeat:
	case o.Doubt != "" && !slices.Contains(t.doubts, o.Doubt):
		t.doubts = append(t.doubts, o.Doubt)
		r.say("no verdict for %s (%s): %s", o.Where(), o.FaultName, o.Doubt)
	case len(o.Harms) > 0 && !t.suspected[o.Cause]:
		t.suspected[o.Cause] = true
		r.Suspect(r.Job.Prefix(", ") + r.system.Conceal(strings.ToLower(tell.Leading(o.Harms).Headline())+": "+tell.Leading(o.Harms).Text))
	}
}

// judge asks the judge about a run, unless that proves nothing. For lasted, see judge.TestRun.
func (t *trial) judge(p plan.Planned, key string, r *observation, lasted time.Duration) *tell.Outcome {
	o := &tell.Outcome{Planned: p, Result: r.Result, Run: t.RunOf(p, r.History), TimedOut: r.timedOut, Key: key}
	o.Run.Lasted = lasted
	o.Doubt, _, _ = strings.Cut(r.problem(), "\n")
	o.NotTested = t.whyImpossible(o, r.problem())
	if o.NotTested != "" {
		o.Doubt = ""
	}
	if o.Doubt != "" || o.NotTested != "" {
		return o
	}
	o.Verdict, o.IsJudged = t.Model.Judge(o.Run), true
	if len(o.Findings) > 0 {
		o.Doubt = t.guessedReply(r.History, o.Findings[0])
	} else if p.Operation != nil && t.secondFailed(o) {
		o.NotTested = cannotStartSecond
	}
	return o
}

// whyImpossible says what is not tested, if a run has proved nothing because its fault can't happen to these programs.
func (t *trial) whyImpossible(o *tell.Outcome, problem string) string {
	isHeld := slices.ContainsFunc(o.Entries, func(e report.Entry) bool { return e.Kind == report.Held })
	stoppedAt := ""
	if steps := o.History.Steps; len(steps) > 0 {
		stoppedAt = steps[len(steps)-1].Kind
	}
	switch {
	case o.Doubt == "" && (o.FaultName == plan.Overlap || o.FaultName == plan.EarlyWebhook):
		if !t.WasOwnRequest(o.History) {
			return plan.LabelOf(o.JobRequest.Next.Operation) + " before its turn, as it depends on what came before"
		}
	case o.Doubt == "" || o.Operation == nil:
	case o.FaultName == plan.LateCommit && len(o.History.Workers) == 0: // the second job waits for a lock of the first
		return "two jobs that commit in reverse order, which can't be added"
	case o.FaultName == plan.Race && isHeld && stoppedAt == "sql":
		return "a race with a second job, which can't be added while the first is done"
	case stoppedAt == "broker" && strings.Contains(problem, step.NoSuchMessages):
		return o.FaultName + " at " + o.To + ", " + step.NoSuchMessages
	case o.Routine && !isHeld:
		return "faults at " + o.Event + ", which comes only in some runs"
	case isHeld && stoppedAt == "start" && o.History.Steps[len(o.History.Steps)-2].Kind != "kill" && t.secondFailed(o):
		return cannotStartSecond
	}
	return ""
}

const cannotStartSecond = "a second worker, which can't start beside the first"

// secondFailed reports whether the second worker has ended with an error before it has changed anything.
func (t *trial) secondFailed(o *tell.Outcome) bool {
	second := history.WorkerID{Worker: plan.SecondOf(o.Origin), Incarnation: 1}
	return slices.ContainsFunc(o.History.Workers, func(w history.Worker) bool { return w.WorkerID == second && w.Crashed() }) &&
		!o.History.Of(second).Any(func(op *history.Operation) bool {
			return plan.IsChange(op) && (op.Access == history.Changes || len(op.Writes) > 0) && !t.Heartbeats[judge.ShapeOf(op)]
		})
}

// guessedReply looks for a read with which the worker may ask a service whether the work is already done. The fake had
// to guess the reply, and the worker may have acted on the guess. A read counts if the baseline does not have it, or
// if it is about the call that went wrong. The result is advice for the user; empty if there is no such read.
func (t *trial) guessedReply(h history.History, d judge.Difference) string {
	for _, read := range h.Operations {
		if read.Call == nil || read.Call.Kind != history.ReadCall || read.To == scenario.MailName || t.Scenario != nil ||
			read.Call.Recalled || t.system.AnswerTo(read.Command) != "" {
			continue
		}
		isUsual := t.Baseline().Any(func(op *history.Operation) bool { return op.To == read.To && plan.LabelOf(op) == plan.LabelOf(read) })
		if !isUsual || d.Call != nil && d.Call.To == read.To && project.IsAbout(read, d.Call) {
			return fmt.Sprintf("your worker asks %s (%s) whether the work is already done. To let the fake "+
				"reply, add --answer '%[2]s={\"FIELD\": ${count}}': FIELD is the field your worker reads, "+
				"and ${count} is how often it was done", read.Server, t.system.Label(read))
		}
	}
	return ""
}

// chooseFaults chooses the faults, the most harmful first.
func (t *trial) chooseFaults() []plan.Planned {
	all := t.InShard(t.Applicable())
	leaveOut := func(why string, unwanted func(plan.Planned) bool) {
		if left := slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return !unwanted(p) }); len(left) > 0 {
			t.NotTested = append(t.NotTested, tell.Faults(len(left))+" "+why+": "+countKinds(left))
			all = slices.DeleteFunc(all, unwanted)
		}
	}
	leaveOut("that --only or --skip leave out", func(p plan.Planned) bool { return t.leavesOut(p.FaultName) })
	leaveOut("that need the virtual clock", func(p plan.Planned) bool { return p.NeedsClock && t.date.IsZero() })
	say := t.say
	if t.isRepeat {
		say = func(string, ...any) {}
	}
	if count := plan.FailedFirst(all, t.failedBefore); count > 0 {
		say("beginning with the %s that did harm last time", tell.Faults(count))
	}
	if limit := t.MaxFaults; limit > 0 && limit < len(all) {
		say("trying %d of %d faults, the most harmful ones (--max-faults 0 tries all)", limit, len(all))
		t.NotTested = append(t.NotTested,
			fmt.Sprintf("%d less harmful faults (--max-faults 0): %s", len(all)-limit, countKinds(all[limit:])))
		all, t.BeyondLimit = all[:limit], len(all)-limit
	} else {
		say("trying %s, such as crashes and lost replies", tell.Faults(len(all)))
	}
	if t.ListFaults {
		for _, each := range all {
			say("  %s [%s]", each, each.FaultName)
		}
	}
	return all
}

func (o Options) leavesOut(kind string) bool {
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

// tryWithoutFault judges what one job and two jobs show without any fault.
func (t *trial) tryWithoutFault(ctx context.Context) (outcomes []*tell.Outcome, _ error) {
	hasKey := func(op *history.Operation) bool { return op.Call != nil && op.Call.Key != "" }
	all := []plan.Planned{plan.OneJob}
	if t.RanTwoJobs() && t.Job.IsMarked() {
		all = append(all, plan.NoFault)
	}
	if len(all) > 1 && t.Job.HasTwin() && t.Baseline().Any(hasKey) {
		all = append(all, plan.Twins)
	}
	for _, p := range all {
		run, err := t.saved.remember(p.Key(), func() (*observation, error) {
			if p.Test == judge.Twins {
				return t.runValue(ctx, func(s *plan.Script) { p.Write(s, "") }, nil)
			}
			return observed(map[judge.Test]history.History{judge.Alone: t.Baseline(), judge.TwoJobs: t.Model.Two}[p.Test]), nil
		})
		if err != nil {
			return outcomes, err
		}
		if len(run.History.Workers) > 0 { // the table may not allow equal amounts
			o := t.judge(p, p.Key(), run, 0)
			t.teller.FindHarms(o)
			outcomes = append(outcomes, o)
		}
	}
	return outcomes, nil
}
