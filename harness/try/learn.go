package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/fixture"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/propose"
	"lostreply/harness/report/story"
	"lostreply/harness/route"
	"lostreply/harness/scenario"
	"lostreply/harness/store"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
)

// lessons is what the experiments have taught about a job.
type lessons struct {
	Experiments judge.Experiments
	Remarks     tell.Remarks
	Doubts      []string // see verdict.Facts
	FirstRun    firstRun

	idle    idle  // for the next job: see learnIdle
	touched []int // see changes
}

// learner makes the experiments of one job. It also completes the runner's job, and the system.
type learner struct {
	*runner
	remarks tell.Remarks
	doubts  []string
	before  history.History // see core.Samples.Before
	without idle            // as findJob has left it
}

// idle is what the workers do without a job: at their first start, and after a restart.
type idle struct {
	start, restart history.History
	listening      []string            // the programs that listen on a port
	ports          []string            // where they listen
	addresses      map[string][]uint16 // by program, those ports that it has at each start; only if there are several programs
	guesses        []plan.Job          // jobs for the tables that they poll, the most likely first
	unseen         []plan.Job          // jobs for the tables that they may poll unseen: see findPolled
	startCost      time.Duration
	hasJava        bool
	ignored        int // how many addresses they call in vain
}

// exits reports whether all workers end by themselves, as cron jobs do.
func (i idle) exits() bool { return plan.AllExit(i.start) }

// unusedServers returns the programs that listen, and that get no request in a run.
func (i idle) unusedServers(h history.History) []string {
	return slices.DeleteFunc(slices.Clone(i.listening), func(program string) bool {
		return h.Any(func(op *history.Operation) bool { return op.Kind == history.PeerCall && op.To == program })
	})
}

// requestAdvice shows a --job to begin from, with a new line before it. It is empty if no worker is a server.
func (i idle) requestAdvice() string {
	if len(i.ports) == 0 {
		return ""
	}
	return fmt.Sprintf("\nYour server listens on port %s. Give the request that matters, or a script that logs in and "+
		"sends it:\n  --job 'curl -fsS http://localhost:%s/PATH -d order=${n}'", strings.Join(i.ports, " and "), i.ports[0])
}

// learnIdle finds out what the programs do without a job. That costs two starts and a day, and is the same for each job
// that is only a command. So such a job takes it from an earlier one, if there is one.
func (t *learner) learnIdle(ctx context.Context, earlier *lessons) (idle, error) {
	if earlier != nil && t.job.Command != "" && t.job.SQL[0] == "" {
		without := earlier.idle
		without.ignored = len(t.system.Loaded().Ignore)
		return without, nil
	}
	without, err := t.runIdle(ctx)
	if main, _ := t.system.Loaded().
		StoreOf(text(t.job.Database)); t.job.SQL[0] != "" && main.Kind != nil &&
		!main.Kind.SQL {
		return idle{}, project.NeedsInputf(
			"%s takes no SQL. Give a command that adds a job:  --job 'COMMAND'",
			main.Kind.Name,
		)
	}
	if len(without.addresses) > 0 && t.options.Scenario == nil {
		t.arrange(without.listening)
		wasStranger, changeErr := t.system.AddAddresses(without.addresses)
		if changeErr != nil {
			return idle{}, changeErr
		}
		if wasStranger || err != nil {
			without, err = t.runIdle(ctx)
		}
	}
	hasStarted := len(
		without.start.Workers,
	)+len(
		without.restart.Workers,
	) > 0 // a setup that has failed has had Redis already
	if errors.As(err, new(project.NeedsInput)) && hasStarted &&
		t.system.AddRedis() { // a program may fail because it has no REDIS_URL
		without, err = t.runIdle(ctx)
	}
	if err == nil && t.options.Scenario != nil {
		without, err = t.findSenders(ctx, without)
	}
	if err == nil && without.hasJava {
		err = t.archiveClasses(ctx)
	}
	return without, err
}

// begin makes the runs without a job, and the baseline. It stops if they can't be trusted. Earlier are the lessons of the job before
// this one, or nil.
func (t *learner) begin(ctx context.Context, earlier *lessons) (_ lessons, err error) {
	if t.without, err = t.learnIdle(ctx, earlier); err != nil {
		return lessons{}, err
	}
	t.startCost = t.without.startCost
	withoutJob := t.without // findJob may change that
	baseline, err := t.learnBaseline(ctx, &t.without)
	if err != nil {
		return lessons{}, err
	}
	e := t.experimentsOf(t.without, baseline)
	pl := plan.New(t.job, t.system.Loaded, e)
	if err := cmp.Or(
		t.checkPayments(baseline.History, pl.Heartbeats),
		t.checkOutcome(e.Baseline, t.without),
	); err != nil {
		return lessons{}, err
	}
	first := t.firstRunOf(baseline)
	t.remarks.NotTested = append(t.remarks.NotTested, pl.Unreached...)
	t.remarks.NotTested = append(t.remarks.NotTested, t.unseen(baseline)...)
	t.say("it %s", describeWork(pl.Points))
	t.deadline = t.meter.deadline()
	return lessons{Experiments: e, FirstRun: first, idle: withoutJob}, nil
}

// finish adds the other experiments to the lessons of begin.
func (t *learner) finish(ctx context.Context, l *lessons) error {
	var touching sync.WaitGroup
	defer touching.Wait()
	e := l.Experiments
	pl := plan.New(t.job, t.system.Loaded, e)
	touching.Go(func() { l.touched = t.touchedPoints(ctx, pl) })
	err := t.runAgain(ctx, &e)
	if err == nil && !t.job.IsStripes() {
		e.Known = t.system.Knowledge(e.Baseline)
		err = t.distrust(e, pl.Points, t.without)
	}
	if err == nil {
		err = t.learnRefusal(ctx, pl, &e)
	}
	l.Experiments, l.Remarks, l.Doubts = e, t.remarks, t.doubts
	return err
}

// learnBaseline settles how the job reaches the programs, and runs it.
func (t *learner) learnBaseline(ctx context.Context, without *idle) (_ *observation, err error) {
	t.job.Requests = t.job.Command != "" && len(without.listening) > 0
	if t.job.Requests {
		err = t.system.AddServers(without.listening, t.job.Name)
	} else if len(without.listening) > 0 && t.options.Scenario == nil && len(t.options.Programs) == 1 {
		t.remarks.NotTested = append(
			t.remarks.NotTested,
			fmt.Sprintf("requests to port %s (--job 'curl http://localhost:%s/…' sends one)",
				strings.Join(without.ports, " and "), without.ports[0]),
		)
	}
	if err != nil {
		return nil, err
	}
	t.arrange(without.listening)
	baseline, err := t.findJob(ctx, without)
	if err != nil {
		return nil, err
	}
	if err := t.checkRequests(baseline, *without); err != nil {
		return nil, err
	}
	if unused := without.unusedServers(
		baseline.History,
	); len(unused) > 0 && len(t.options.Programs) > 1 &&
		t.options.Jobs.Len() < 2 {
		t.remarks.NotTested = append(
			t.remarks.NotTested,
			"requests to "+strings.Join(unused, " and ")+" (--job 'curl http://localhost:PORT/…' sends one)",
		)
	}
	return baseline, nil
}

func (t *learner) experimentsOf(without idle, baseline *observation) judge.Experiments {
	e := judge.Experiments{Noun: t.job.Noun, Views: baseline.views, Samples: core.Samples{
		Start:    without.start,
		Restart:  without.restart,
		Before:   t.before,
		Baseline: baseline.History,
		Added:    baseline.added,
		Job:      t.job.TextIn(baseline.History),
		Senders:  t.job.Senders,
		Seeded:   !t.job.IsAdded(),
	}}
	e.Known = t.system.Knowledge(e.Baseline)
	if t.job.IsMarked() {
		e.Marks = t.job.Marks()
	}
	return e
}

// noteStart notes what the start of the programs has cost, and where they listen.
func (t *learner) noteStart(fx *fixture.Fixture, without *idle) {
	without.listening, without.ports, without.addresses = nil, nil, map[string][]uint16{}
	without.hasJava, without.startCost = len(fx.JavaProcesses()) > 0, fx.Usage().CPU
	for _, worker := range fx.Workers() {
		if len(worker.Ports()) > 0 {
			without.listening = append(without.listening, worker.Program)
		}
		if len(worker.Ports()) > 0 && len(t.options.Programs) > 1 {
			without.addresses[worker.Program] = worker.Ports()
		}
		for _, port := range worker.Ports() {
			without.ports = append(without.ports, fmt.Sprint(port))
		}
	}
}

const (
	maxGuesses = 3 // how many of the polled tables are tried
	// maxCronReads is about how often a cron job is started in a day.
	maxCronReads = 10
)

// runIdle runs the workers without a job, twice over.
func (t *learner) runIdle(ctx context.Context) (without idle, err error) {
	t.options.Stage("running without a job")
	var middle cut
	listeners := probe(func(_ context.Context, fx *fixture.Fixture) error {
		t.noteStart(fx, &without)
		if len(without.addresses) > 0 &&
			t.job.Servers == nil { // a program may only lack these, so they must be known well
			return nil
		}
		return endIfCrashed(fx, func(history.Worker) bool { return true })
	})
	sameAgain := probe(func(_ context.Context, fx *fixture.Fixture) error { // the kernel may have chosen a port
		for name, ports := range without.addresses {
			if worker, err := fx.Worker(name); err == nil && !worker.HasEnded() {
				without.addresses[name] = slices.DeleteFunc(
					ports,
					func(port uint16) bool { return !slices.Contains(worker.Ports(), port) },
				)
			}
		}
		return nil
	})
	guess := probe(func(ctx context.Context, fx *fixture.Fixture) (err error) {
		if h := fx.History(); !t.job.IsAdded() && t.options.Scenario == nil {
			h.Start, h.RealTime, h.Effects = fx.Time.Start, t.date.IsZero(), slices.Concat(
				h.Effects,
				fx.Stores.AllEffects(ctx),
			)
			_, restart := middle.split(h.WithKnownReads())
			without.guesses, err = t.guessJobs(ctx, fx, pollsOf(restart), maxGuesses)
			tables, tablesErr := tablesOfFiles(ctx, fx)
			if err = cmp.Or(err, tablesErr); err == nil {
				without.unseen, err = t.guessJobs(ctx, fx, tables, len(tables))
			}
		} else if t.job.SQL[0] != "" {
			t.job.Database = findDatabase(ctx, t.job, fx)
		}
		return err
	})
	r, err := t.runValue(ctx, func(s *plan.Script) {
		s.Open()
		if t.options.Scenario != nil { // any of its programs may add a job each time, so only the last is run again
			s.Job.Workers = s.Job.Workers[len(s.Job.Workers)-1:]
		}
		s.Rest()
		s.Steps = append(s.Steps, listeners.step())
		s.Settle()
		s.Steps = append(s.Steps, middle.probe())
		for _, worker := range t.job.Workers {
			s.Add("start", worker)
		}
		if len(t.options.Programs) > 1 {
			s.Rest()
			s.Steps = append(s.Steps, sameAgain.step())
		}
	}, func(s *scenario.Scenario) { s.DiscoveryOnly, s.Steps = true, append(s.Steps, guess.step()) })
	if err != nil {
		return idle{}, err
	}
	without.start, without.restart = middle.split(r.History)
	without.ignored = len(t.system.Loaded().Ignore)
	return without, t.checkRun(r)
}

// archiveClasses makes the run in which Java saves its classes. If that has no result, later runs are only slower.
func (t *learner) archiveClasses(ctx context.Context) error {
	t.options.Stage("letting Java save its classes")
	_, err := t.runValue(ctx, func(s *plan.Script) {
		s.Steps = append(s.Steps, probe(func(_ context.Context, fx *fixture.Fixture) error {
			fx.WritesClassArchives = true
			return nil
		}).step())
		s.StartWorkers()
		s.Rest()
		s.Steps = append(s.Steps, probe(func(ctx context.Context, fx *fixture.Fixture) error {
			return cmp.Or(fx.EndJava(ctx), errDecided)
		}).step())
	}, nil)
	return err
}

// guessJobs makes up jobs for the tables that the workers poll.
func (t *learner) guessJobs(
	ctx context.Context,
	fx *fixture.Fixture,
	polls []poll,
	limit int,
) (guesses []plan.Job, err error) {
	for _, each := range polls {
		sampler, ok := fx.Stores.Get(text(each.store)).(store.Sampler)
		guess := t.job
		guess.Database = each.store
		guess.Guessed, guess.Noun = strings.TrimPrefix(each.object, "public."), rowNoun(each.object)
		for i := 0; ok && i < len(guess.SQL) && err == nil; i++ {
			guess.SQL[i], err = sampler.Sample(ctx, each.object, i+1)
		}
		// A cron job reads many tables. Only one in which it finds nothing can be that of its jobs.
		if guess.IsAdded() && len(guesses) < limit && (each.empty || each.count > maxCronReads) {
			guesses = append(guesses, guess)
		}
	}
	return guesses, err
}

// findSenders finds the programs of the user's scenario that add a job each time they run. They are not under test.
func (t *learner) findSenders(ctx context.Context, without idle) (idle, error) {
	var senders []string
	for _, worker := range without.restart.Workers {
		changes := without.restart.Of(worker.WorkerID).Any(func(op *history.Operation) bool {
			return plan.IsChange(op) &&
				(op.Access == history.Changes || len(op.Writes) > 0 || op.Kind == history.PeerCall)
		})
		if worker.Crashed() || worker.Succeeded() && changes {
			senders = append(senders, worker.Program)
		}
	}
	if rest := t.job.WithoutSenders(senders); len(senders) > 0 && len(rest.Workers) > 0 {
		t.job = rest
		return t.runIdle(ctx)
	}
	return without, nil
}

// findJob settles what the job is, and returns a run with it.
func (t *learner) findJob(ctx context.Context, without *idle) (*observation, error) {
	if t.job.IsAdded() {
		return t.runBaseline(ctx, *without)
	}
	exits := without.exits()
	hasWork := len(plan.ChangesOf(without.start, plan.Heartbeats{Shapes: without.restart.Heartbeats()})) > 0
	var problem, noRow error
	if len(without.unseen) > 0 {
		polled, err := t.findPolled(ctx, without.unseen)
		if err != nil {
			return nil, err
		}
		without.guesses = append(polled, without.guesses...)
		if len(polled) == 0 {
			noRow = askForRow(without.unseen)
		}
	}
	for _, guess := range without.guesses {
		if exits && hasWork {
			t.remarks.NotTested = append(
				t.remarks.NotTested,
				"new rows in table "+guess.Guessed+" (--job 'insert …' adds one)",
			)
			break
		}
		if flag := libraryJob(guess.Guessed); flag != "" {
			return nil, project.NeedsInputf("your worker looks for work in %s. Give it something to do:\n  --job %s",
				guess.Guessed, flag)
		}
		given := t.job
		t.job = guess
		t.say("your worker looks for work in table %s, so lostreply adds a row", guess.Guessed)
		baseline, err := t.runBaseline(ctx, *without)
		if !errors.As(err, new(ignoredJob)) {
			return baseline, err
		}
		t.job, problem = given, cmp.Or(problem, err)
	}
	if exits {
		if err := leavesJobs(*without); err != nil {
			return nil, err
		}
		t.job.Noun = map[bool]string{true: "run", false: "job"}[t.options.Scenario == nil]
		calls := slices.ContainsFunc(core.Facts(without.restart), func(f *core.Fact) bool { return f.Call != nil })
		t.job.Once = calls || !hasWork
		if t.job.Once { // what it does at each start is the job, and no background
			*without = idle{ignored: without.ignored}
		}
	} else if !hasWork || problem != nil && !without.start.Any(plan.IsServiceChange) {
		return nil, cmp.Or(problem, t.askForJob(*without))
	}
	baseline, err := t.runBaseline(ctx, *without)
	if errors.As(err, new(ignoredJob)) { // it has no work of its own either, so the guess explains more
		err = cmp.Or(problem, noRow, err)
	}
	if noRow != nil {
		t.remarks.NotTested = append(
			t.remarks.NotTested,
			"new rows in a database without a server (--job 'insert …' adds one)",
		)
	}
	return baseline, err
}

// leavesJobs rejects a cron job that does only some of the setup's jobs in a day of runs. After a crash and a restart,
// it would have done one more, which looks like duplicate work.
func leavesJobs(without idle) error {
	isUpdate := func(e history.Effect) bool { return e.Kind == history.RowEffect && e.Before != nil && e.ID != "" }
	for _, later := range without.restart.Effects {
		same := func(e history.Effect) bool { return e.Object == later.Object && e.ID == later.ID }
		other := func(e history.Effect) bool { return isUpdate(e) && e.Object == later.Object }
		if isUpdate(later) && !slices.ContainsFunc(without.start.Effects, same) &&
			slices.ContainsFunc(without.start.Effects, other) {
			return project.NeedsInputf(
				"your worker leaves jobs in table %s for its next run, so its runs can't be compared.\n"+
					"Give a --setup that adds no jobs: lostreply then adds one",
				later.Object,
			)
		}
	}
	return nil
}

// askForJob says what kind of job the workers seem to wait for.
func (t *learner) askForJob(without idle) error {
	requests := without.requestAdvice()
	for _, op := range without.restart.Operations {
		switch {
		case op.Kind == history.ServiceCall && op.Access == history.Reads && len(op.Names) > 0:
			return project.NeedsInputf("your worker looks for work with %s at %s, but the fake has none. "+
				"Give an answer with some work:\n  --answer '%[1]s={\"…\": […]}'%[3]s", op.Label(), op.Server, requests)
		case op.Kind == history.Query && !op.Transactional:
			return project.NeedsInputf(
				"your worker looks for work in %s. Give a command that adds a job:  --job 'COMMAND'%s",
				op.Server,
				requests,
			)
		}
	}
	if len(without.unseen) > 0 && requests == "" {
		return askForRow(without.unseen)
	}
	if requests != "" {
		return project.NeedsInputf("your worker does nothing without a job.%s", requests)
	}
	return project.NeedsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// ignoredJob is the error for a job that no worker takes, or that can't be added.
type ignoredJob struct{ project.NeedsInput }

func (i ignoredJob) Unwrap() error { return i.NeedsInput }

// valuesClause matches the values in a statement that adds a row.
var valuesClause = regexp.MustCompile(`(?s) (default values|values \(.*?\))(;|$)`)

// runBaseline runs the job without a fault.
func (t *learner) runBaseline(ctx context.Context, without idle) (*observation, error) {
	t.options.Stage("running the job without a fault")
	var added cut
	r, err := t.runValue(ctx, func(s *plan.Script) {
		s.AfterJob = []scenario.Step{added.probe()}
		s.Open(1)
		if t.job.Requests {
			s.Steps = append(s.Steps, probe(func(ctx context.Context, fx *fixture.Fixture) error {
				return cmp.Or(fx.AwaitRest(ctx, nil, plan.Moment), endIfCrashed(fx, t.isJob))
			}).step())
		}
	}, nil)
	if err != nil {
		return nil, err
	}
	if t.hasFailedJob(r.History) && !t.job.Requests { // it may be a test, which waits for the workers
		t.job.Requests = true
		t.arrange(t.job.Servers)
		if err := t.system.AddServers(nil, t.job.Name); err != nil {
			return nil, err
		}
		return t.runBaseline(ctx, without)
	}
	r.added = added.transactions
	err = t.checkBaseline(r, without)
	isIgnored := errors.As(err, new(ignoredJob))
	switch {
	case (isIgnored || err == nil && t.options.Jobs.Len() > 1) && t.worksItself(r.History):
		t.job.Works, t.job.Requests, t.job.Senders = true, true, nil
		t.say("its command does the work itself, so that gets the faults")
		t.arrange(t.job.Servers)
		if err := t.system.AddServers(nil, t.job.Name); err != nil {
			return nil, err
		}
		return t.runBaseline(ctx, without)
	case isIgnored && !t.job.IsSlow && t.job.IsAdded() && t.job.Guessed == "" && !t.date.IsZero() && !without.exits():
		t.job.IsSlow = true // a timer may need many ticks, or a cron line its very minute
		if r, slowErr := t.runBaseline(ctx, without); slowErr == nil {
			t.say("your programs take the job only if the first minutes pass without a jump, so each run takes longer")
			return r, nil
		}
		t.job.IsSlow = false
	}
	if err != nil {
		return nil, err
	}
	return r, nil
}

// worksItself reports whether the command of the job does more than to add one. It sends no request then, and calls a service. Beside other
// jobs, it is enough that it changes a row after a read.
func (t *learner) worksItself(h history.History) bool {
	own := h.Of(history.WorkerID{Worker: plan.JobProgram, Incarnation: 1})
	if t.job.Works || t.options.Scenario != nil ||
		own.Any(func(op *history.Operation) bool { return op.Kind == history.PeerCall }) {
		return false
	}
	return own.Any(plan.IsServiceChange) || t.options.Jobs.Len() > 1 && own.Any(func(write *history.Operation) bool {
		return plan.IsChange(write) && (write.Verb == "update" || write.Verb == "delete") &&
			own.Any(func(read *history.Operation) bool {
				return read.ID < write.ID && !read.MayChange() && read.Mentions(write.Object)
			})
	})
}

// checkBaseline rejects a run in which the workers have not done the job.
func (t *learner) checkBaseline(r *observation, without idle) error {
	if why := r.Problem; t.job.Guessed != "" && len(r.History.Workers) == 0 {
		return ignoredJob{
			project.NeedsInput{Reason: fmt.Errorf("%s\nlostreply could not add a row to table %s. If your worker "+
				"creates the table, give that command as --setup. Otherwise say how to add a row:\n  --job %s",
				why, t.job.Guessed, inDoubleQuotes(valuesClause.ReplaceAllString(t.job.SQL[0], " values (…)$2")))},
		}
	}
	if err := t.checkRun(r); err != nil {
		return err
	}
	everyone := func(history.Worker) bool { return true }
	if ignored := t.system.Loaded().Ignore; len(ignored) > without.ignored {
		if place := ignored[without.ignored]; place.IsLocal() && t.job.Command != "" && len(without.ports) == 0 {
			return project.NeedsInputf(
				"the job leads to a connection to %[1]s, but none of your programs listens on a port.%[2]s\n"+
					"Give the command that starts your server. If the job does not need it, add:  --ignore %[1]s",
				place,
				t.printed(r.History, everyone),
			)
		}
		if place := ignored[without.ignored]; place.IsLocal() &&
			strings.Contains(t.job.Command, fmt.Sprint(":", place.Port)) {
			return project.NeedsInputf(
				"the job calls %s, but your programs listen on port %s: change the port in --job",
				place,
				strings.Join(without.ports, " and "),
			)
		}
		return project.NeedsInputf("the job leads to a connection to %[1]s, for which lostreply has no fake.%[2]s\n"+
			"If the job does not need it, add:  --ignore %[1]s", ignored[without.ignored], t.printed(r.History, everyone))
	}
	mailOps := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool { return op.To == scenario.MailName }).Operations)
	}
	if mailOps(r.History) > mailOps(without.restart) && !r.History.Any(func(op *history.Operation) bool {
		return op.To == scenario.MailName && plan.IsServiceChange(op)
	}) {
		return project.NeedsInputf(
			"your worker talks to the mail server, but sends no mail.%s\nlostreply's mail server "+
				"takes any password. If the job lacks an address, give one with --job",
			t.printed(r.History, everyone),
		)
	}
	if !t.tookJob(r.History, without) {
		if err := t.checkRequests(r, without); err != nil {
			return err
		}
		return ignoredJob{
			project.NeedsInput{Reason: fmt.Errorf("your worker ignored the job. Add one that it handles: "+
				"--job \"insert into …\"%s%s", without.requestAdvice(), t.printed(r.History, everyone))},
		}
	}
	return nil
}

// heartbeatsIn returns what a first run with the job shows about timers.
func (t *learner) heartbeatsIn(h history.History, without idle) plan.Heartbeats {
	return t.job.HeartbeatsIn(judge.Experiments{Samples: core.Samples{
		Start: without.start, Restart: without.restart, Baseline: h, Job: t.job.TextIn(h),
	}})
}

// tookJob reports whether the workers have changed something more often than they do without the job.
func (t *learner) tookJob(h history.History, without idle) bool {
	heartbeats, anyway, withoutJob := t.heartbeatsIn(h, without), map[string]int{}, without.start
	if len(t.job.After) > 0 { // the start is over when it comes
		withoutJob = without.restart
	}
	for _, each := range plan.ChangesOf(withoutJob, heartbeats) {
		anyway[each.Shape]++
	}
	return slices.ContainsFunc(
		plan.ChangesOf(plan.AfterPreparation(t.job.UnderTest(h)), heartbeats),
		func(each plan.Change) bool {
			anyway[each.Shape]--
			return anyway[each.Shape] < 0 || !t.job.IsAdded()
		},
	)
}

// noTable matches the error for a table that does not exist.
var noTable = regexp.MustCompile(`(?i)(relation|table|schema) .*does( not|n't) exist|no such table`)

// checkRun rejects a run without a fault that did not finish, or in which a worker failed.
func (t *learner) checkRun(r *observation) error {
	t.system.Publish(r.History)
	if why := r.Problem; why != "" {
		return project.NeedsInputf("%s", why)
	}
	for _, worker := range r.History.Workers {
		if worker.Incarnation > 1 || !worker.Crashed() || t.isJob(worker) { // checkRequests knows more about the job
			continue
		}
		advice := t.jobAdvice(r.History)
		if !t.options.HasSetup() && noTable.MatchString(strings.Join(worker.Output, "\n")) {
			advice = "\nThe database is empty. Say how to create its tables: --setup 'npm run migrate'"
			if t.options.Application != nil {
				advice += ", or --setup SERVICE"
			}
		}
		return project.NeedsInputf(
			"%s ended with an error (%s), although there was no fault.%s%s",
			worker.Worker,
			worker.Ending,
			t.printed(r.History, func(w history.Worker) bool { return w.WorkerID == worker.WorkerID }),
			advice,
		)
	}
	return nil
}

// jobAdvice names the flags that replace what lostreply has made up for a job: the last reply, and the row.
func (t *learner) jobAdvice(h history.History) (advice string) {
	advice = t.answerAdvice(h)
	if t.job.Guessed != "" {
		advice += fmt.Sprintf(
			"\nlostreply has made up the job. Give a real one:\n  --job %s",
			inDoubleQuotes(t.job.SQL[0]),
		)
	}
	return advice
}

// skippedIDs is how far each sequence is moved for the renumbered run. It is odd, and fits into the smallest columns.
const skippedIDs = 37

func skipIDs(ctx context.Context, fx *fixture.Fixture) error {
	return fixture.SkipIDs(ctx, fx, skippedIDs)
}

// runAgain adds the further runs without a fault: at another date, with other ids, and with two jobs.
func (t *learner) runAgain(ctx context.Context, e *judge.Experiments) error {
	t.options.Stage("running the job again, and two jobs")
	pauses := t.pauses()
	var later *observation
	group, during := errgroup.WithContext(ctx)
	group.Go(func() (err error) {
		later, err = t.runLater(during, pauses)
		return err
	})
	group.Go(func() error {
		renumbered, err := t.runValue(during, func(s *plan.Script) {
			s.BeforeJob = []scenario.Step{probe(skipIDs).step()}
			s.Open(1)
		}, nil)
		if err == nil { // it may have failed, if the job names an id
			e.Renumbered = renumbered.History
		}
		return err
	})
	why := "put " + plan.JobNumber + " into --job"
	if !t.job.IsAdded() {
		why = "there is no --job"
	}
	if t.job.IsAdded() && !t.job.IsStripes() || t.job.Once {
		group.Go(func() error {
			two, err := t.runValue(during, (*plan.Script).OpenTwo, nil)
			if err == nil && !t.job.Requests && t.hasFailedJob(two.History) {
				why = "the command of the second fails"
			} else if err == nil && two.Problem == "" {
				e.Two = two.History
			} else if err == nil && t.job.IsMarked() {
				why, _, _ = strings.Cut(two.Problem, "\n")
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if (len(e.Two.Workers) == 0 || !t.job.IsMarked()) && !t.job.IsStripes() {
		t.remarks.NotTested = append(t.remarks.NotTested, "whether two jobs get an effect each ("+why+")")
	}
	return t.chooseLater(ctx, e, later, pauses)
}

// checkOutcome rejects a baseline whose job is saved as failed.
func (t *learner) checkOutcome(baseline history.History, without idle) error {
	anyway := without.start
	if !t.job.IsAdded() {
		anyway = without.restart
	}
	if how := propose.Failed(baseline, anyway); how != "" {
		return project.NeedsInputf("your worker %s, although there was no fault.%s%s", how,
			t.printed(baseline, func(w history.Worker) bool { return !slices.Contains(t.job.Senders, w.Program) }),
			cmp.Or(t.jobAdvice(baseline), "\nGive a job that succeeds with --job"))
	}
	return nil
}

// distrust stops if the baseline has left nothing, and notes what keeps it from being fully compared.
func (t *learner) distrust(e judge.Experiments, points []plan.Point, without idle) error {
	model := judge.Learn(e)
	baseline, compared := e.Baseline, model.Compared()
	t.remarks.Notes = append(t.remarks.Notes, model.Reservations()...)
	if len(compared) == 0 && len(e.Known.Declared) > 0 {
		return project.NeedsInputf(
			"with the roles in %s, nothing is left to compare. Remove the role ignore from what this job changes, "+
				"or give another job",
			t.system.Loaded().File,
		)
	}
	if len(compared) == 0 {
		return project.NeedsInputf(
			"two runs of your worker have no result in common, so there is nothing to compare. " +
				"Give a job that changes something with --job",
		)
	}
	for _, place := range sortedKeys(baseline.Incomplete) {
		unseen := slices.ContainsFunc(points, func(p plan.Point) bool {
			return p.To == place && !p.Routine && slices.ContainsFunc(p.Writes, func(table string) bool {
				return !slices.ContainsFunc(baseline.Effects, func(e history.Effect) bool {
					return strings.HasSuffix(table, e.Object)
				})
			})
		})
		if unseen {
			t.doubts = append(t.doubts, "the changes in "+place+": "+baseline.Incomplete[place])
		} else {
			t.remarks.NotTested = append(
				t.remarks.NotTested,
				"some changes in "+place+" ("+baseline.Incomplete[place]+")",
			)
		}
	}
	for i, place := range t.system.Loaded().Ignore { // first those of --ignore, then those of the run without a job
		call := route.RefusedConnection{Host: place.Host, Port: place.Port}
		if t.job.IsAdded() && i >= len(t.options.Ignore) && i < without.ignored && call.NeedsSidecar() == "" {
			t.remarks.Notes = append(
				t.remarks.Notes,
				"a call to "+place.String()+" was refused. Your worker also makes it without a job",
			)
		} else {
			t.remarks.NotTested = append(t.remarks.NotTested, place.String())
		}
	}
	if t.options.Scenario != nil &&
		slices.ContainsFunc(t.options.Scenario.Steps, func(s scenario.Step) bool { return s.Kind == "send" }) {
		t.remarks.NotTested = append(
			t.remarks.NotTested,
			"a client that sends its request again (give the request as --job)",
		)
	}
	return nil
}

// describeWork says what the workers do with a job: each thing once, in order.
func describeWork(points []plan.Point) string {
	var parts, tables []string
	described := map[string]bool{}
	flush := func() {
		if len(tables) > 0 {
			parts, tables = append(parts, "changes "+strings.Join(slices.Sorted(slices.Values(tables)), " and ")), nil
		}
	}
	for _, p := range points {
		part := story.QueryText(p.Operation)
		switch {
		case p.Place == plan.AtRead:
			continue
		case p.Transactional:
			for _, table := range p.Writes {
				if !described[table] {
					tables, described[table] = append(tables, table), true
				}
			}
			continue
		case p.To == scenario.MailName:
			part = p.Call.Does
		case p.Kind != history.Query:
			part = fmt.Sprintf("calls %s at %s", p.Label(), p.Server)
		}
		if !described[part] {
			flush()
			parts, described[part] = append(parts, part), true
		}
	}
	flush()
	return cmp.Or(strings.Join(parts, ", then "), "saves its work")
}

// arrange says how the workers start, once it is known which of them are servers and whether the job is their client.
func (t *runner) arrange(servers []string) {
	t.job.Servers = servers
	if t.options.Scenario != nil {
		return
	}
	t.job.Workers = plan.ServersFirst(t.job.Workers, servers)
	for _, worker := range t.job.Workers {
		// For the sake of another job, it may be ready only when it listens. By then it may have begun this one.
		worker.Early = t.options.Jobs.Len() > 1 && !t.job.Requests
	}
}
