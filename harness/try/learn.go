package try

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/propose"
	"lostreply/harness/report/story"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/store"
)

// idle is what the workers do without a job: at their first start, and after a restart.
type idle struct {
	start, restart history.History
	listening      []string            // the programs that listen on a port
	ports          []string            // where they listen
	addresses      map[string][]uint16 // by program, those ports that it has at each start; only if there are several programs
	guesses        []job               // jobs for the tables that they poll, the most likely first
	unseen         []job               // jobs for the tables that they may poll unseen: see findPolled
	hasJava        bool
	ignored        int // how many addresses they call in vain
}

// exits reports whether all workers end by themselves, as cron jobs do.
func (i idle) exits() bool {
	return !slices.ContainsFunc(i.start.Workers, func(w history.Worker) bool {
		return w.Incarnation == 1 && !w.Succeeded()
	})
}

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

// learner is a trial during its experiments without a fault.
type learner struct{ *trial }

// learn makes the experiments without a fault. It stops if they can't be trusted.
func (t learner) learn(ctx context.Context) error {
	t.system.hasLearnt = false
	without, err := t.runIdle(ctx)
	if len(without.addresses) > 0 && t.Scenario == nil {
		t.arrange(without.listening)
		wasStranger, changeErr := t.system.addAddresses(without.addresses)
		if changeErr != nil {
			return changeErr
		}
		if wasStranger || err != nil {
			without, err = t.runIdle(ctx)
		}
	}
	if errors.As(err, new(NeedsInput)) && t.system.addRedis() { // a program may fail because it has no REDIS_URL
		without, err = t.runIdle(ctx)
	}
	if err == nil && t.Scenario != nil {
		without, err = t.findSenders(ctx, without)
	}
	if err == nil && without.hasJava {
		err = t.archiveClasses(ctx)
	}
	if err != nil {
		return err
	}
	if t.job.requests = t.job.command != "" && len(without.listening) > 0; t.job.requests {
		err = t.system.addServers(without.listening, t.job.name)
	} else if len(without.listening) > 0 && t.Scenario == nil && len(t.Programs) == 1 {
		t.NotTested = append(t.NotTested, fmt.Sprintf("requests to port %s (--job 'curl http://localhost:%s/…' sends one)",
			strings.Join(without.ports, " and "), without.ports[0]))
	}
	if err != nil {
		return err
	}
	t.arrange(without.listening)
	clean, err := t.findJob(ctx, &without)
	if err != nil {
		return err
	}
	if err := t.checkRequests(clean, without); err != nil {
		return err
	}
	if unused := without.unusedServers(clean.History); len(unused) > 0 && len(t.Programs) > 1 && t.Jobs.Len() < 2 {
		t.NotTested = append(t.NotTested, "requests to "+strings.Join(unused, " and ")+" (--job 'curl http://localhost:PORT/…' sends one)")
	}
	e := judge.Experiments{
		Start: without.start, Restart: without.restart, Plain: clean.History, Added: clean.added,
		Job: t.job.textIn(clean.History), Noun: t.job.noun, Senders: t.job.senders, Seeded: !t.job.isAdded(),
	}
	if t.job.isMarked() {
		e.Marks = t.job.marks()
	}
	t.study(e)
	t.NotTested = append(t.NotTested, t.unseen(clean)...)
	t.say("it %s", describeWork(t.points))
	t.setLimits(t.meter.deadline())
	if err := t.runAgain(ctx, &e); err != nil {
		return err
	}
	t.adopt(ctx, e)
	return t.distrust(without)
}

// heartbeatsOf returns the shapes of the requests that get no fault.
func (t *trial) heartbeatsOf(without idle) map[string]bool {
	if !t.job.isAdded() && without.exits() { // a start is the job, with all that it does
		return nil
	}
	return judge.Heartbeats(without.restart)
}

// study finds the points of the baseline.
func (t *trial) study(e judge.Experiments) {
	without := idle{start: e.Start, restart: e.Restart}
	t.heartbeats = t.heartbeatsOf(without)
	t.findPoints(e.Plain, without)
}

// adopt gives the experiments to the judge.
func (t *trial) adopt(ctx context.Context, e judge.Experiments) {
	e.Known = t.system.knowledge(e.Plain)
	t.baseline, t.system.hasLearnt = judge.Learn(e, t.lab(ctx)), true
	t.job.takesOneAtATime = t.takesOneAtATime()
}

const (
	maxGuesses = 3 // how many of the polled tables are tried
	// maxCronReads is about how often a cron job is started in a day.
	maxCronReads = 10
)

// runIdle runs the workers without a job, twice over.
func (t learner) runIdle(ctx context.Context) (without idle, err error) {
	t.Stage("running without a job")
	var middle cut
	listeners := probe(func(_ context.Context, fx *run.Fixture) error {
		without.listening, without.ports, without.addresses = nil, nil, map[string][]uint16{}
		without.hasJava = len(fx.JavaProcesses()) > 0
		for _, worker := range fx.Workers() {
			if len(worker.Ports()) > 0 {
				without.listening = append(without.listening, worker.Program)
			}
			if len(worker.Ports()) > 0 && len(t.Programs) > 1 {
				without.addresses[worker.Program] = worker.Ports()
			}
			for _, port := range worker.Ports() {
				without.ports = append(without.ports, fmt.Sprint(port))
			}
		}
		return nil
	})
	sameAgain := probe(func(_ context.Context, fx *run.Fixture) error { // the kernel may have chosen a port
		for name, ports := range without.addresses {
			if worker, err := fx.Worker(name); err == nil && !worker.HasEnded() {
				without.addresses[name] = slices.DeleteFunc(ports, func(port uint16) bool { return !slices.Contains(worker.Ports(), port) })
			}
		}
		return nil
	})
	guess := probe(func(ctx context.Context, fx *run.Fixture) (err error) {
		if h := fx.History(); !t.job.isAdded() && t.Scenario == nil {
			h.Start, h.RealTime, h.Effects = fx.Time.Start, t.date.IsZero(), slices.Concat(h.Effects, fx.Stores.AllEffects(ctx))
			_, restart := middle.split(h.WithKnownReads())
			without.guesses, err = t.guessJobs(ctx, fx, pollsOf(restart), maxGuesses)
			tables, tablesErr := tablesOfFiles(ctx, fx)
			if err = cmp.Or(err, tablesErr); err == nil {
				without.unseen, err = t.guessJobs(ctx, fx, tables, len(tables))
			}
		} else if t.job.sql[0] != "" {
			t.job.database = t.job.findDatabase(ctx, fx)
		}
		return err
	})
	r, err := t.runValue(ctx, func(s *script) {
		if s.open(); t.Scenario != nil { // any of its programs may add a job each time, so only the last is run again
			s.job.workers = s.job.workers[len(s.job.workers)-1:]
		}
		s.rest()
		s.steps = append(s.steps, listeners.step())
		s.settle()
		s.steps = append(s.steps, middle.probe())
		for _, worker := range t.job.workers {
			s.add("start", worker)
		}
		if len(t.Programs) > 1 {
			s.rest()
			s.steps = append(s.steps, sameAgain.step())
		}
	}, func(s *scenario.Scenario) { s.DiscoveryOnly, s.Steps = true, append(s.Steps, guess.step()) })
	if err != nil {
		return idle{}, err
	}
	without.start, without.restart = middle.split(r.History)
	without.ignored = len(t.system.loaded().Ignore)
	return without, t.checkRun(r)
}

// archiveClasses makes the run in which Java saves its classes. If that has no result, later runs are only slower.
func (t learner) archiveClasses(ctx context.Context) error {
	t.Stage("letting Java save its classes")
	_, err := t.runValue(ctx, func(s *script) {
		s.steps = append(s.steps, probe(func(_ context.Context, fx *run.Fixture) error {
			fx.WritesClassArchives = true
			return nil
		}).step())
		s.startWorkers()
		s.rest()
		s.steps = append(s.steps, probe(func(ctx context.Context, fx *run.Fixture) error {
			return cmp.Or(fx.EndJava(ctx), errors.New("the run has done its work")) // which spares it the day
		}).step())
	}, nil)
	return err
}

// guessJobs makes up jobs for the tables that the workers poll.
func (t learner) guessJobs(ctx context.Context, fx *run.Fixture, polls []poll, limit int) (guesses []job, err error) {
	for _, each := range polls {
		sampler, ok := fx.Stores.Get(text(each.store)).(store.Sampler)
		guess := t.job
		guess.database = each.store
		guess.guessed, guess.noun = strings.TrimPrefix(each.object, "public."), rowNoun(each.object)
		for i := 0; ok && i < len(guess.sql) && err == nil; i++ {
			guess.sql[i], err = sampler.Sample(ctx, each.object, i+1)
		}
		// A cron job reads many tables. Only one in which it finds nothing can be that of its jobs.
		if guess.isAdded() && len(guesses) < limit && (each.empty || each.count > maxCronReads) {
			guesses = append(guesses, guess)
		}
	}
	return guesses, err
}

// findSenders finds the programs of the user's scenario that add a job each time they run. They are not under test.
func (t learner) findSenders(ctx context.Context, without idle) (idle, error) {
	var senders []string
	for _, worker := range without.restart.Workers {
		changes := without.restart.Of(worker.WorkerID).Any(func(op *history.Operation) bool {
			return isChange(op) && (op.Access == history.Changes || len(op.Writes) > 0 || op.Kind == history.PeerCall)
		})
		if worker.Crashed() || worker.Succeeded() && changes {
			senders = append(senders, worker.Program)
		}
	}
	if rest := t.job.withoutSenders(senders); len(senders) > 0 && len(rest.workers) > 0 {
		t.job = rest
		return t.runIdle(ctx)
	}
	return without, nil
}

// findJob settles what the job is, and returns a run with it.
func (t learner) findJob(ctx context.Context, without *idle) (*observation, error) {
	if t.job.isAdded() {
		return t.runClean(ctx, *without)
	}
	exits := without.exits()
	hasWork := len(changesOf(without.start, judge.Heartbeats(without.restart))) > 0
	var problem, noRow error
	if len(without.unseen) > 0 {
		polled, err := t.findPolled(ctx, without.unseen)
		if err != nil {
			return nil, err
		}
		if without.guesses = append(polled, without.guesses...); len(polled) == 0 {
			noRow = askForRow(without.unseen)
		}
	}
	for _, guess := range without.guesses {
		if exits && hasWork {
			t.NotTested = append(t.NotTested, "new rows in table "+guess.guessed+" (--job 'insert …' adds one)")
			break
		}
		if flag := libraryJob(guess.guessed); flag != "" {
			return nil, needsInputf("your worker looks for work in %s. Give it something to do:\n  --job %s",
				guess.guessed, flag)
		}
		given := t.job
		t.job = guess
		t.say("your worker looks for work in table %s, so lostreply adds a row", guess.guessed)
		clean, err := t.runClean(ctx, *without)
		if !errors.As(err, new(ignoredJob)) {
			return clean, err
		}
		t.job, problem = given, cmp.Or(problem, err)
	}
	if exits {
		if err := leavesJobs(*without); err != nil {
			return nil, err
		}
		t.job.noun = map[bool]string{true: "run", false: "job"}[t.Scenario == nil]
		calls := slices.ContainsFunc(judge.Records(without.restart), (*judge.Record).IsCall)
		if t.job.once = calls || !hasWork; t.job.once { // what it does at each start is the job, and no background
			*without = idle{ignored: without.ignored}
		}
	} else if !hasWork || problem != nil && !without.start.Any(isServiceChange) {
		return nil, cmp.Or(problem, t.askForJob(*without))
	}
	clean, err := t.runClean(ctx, *without)
	if errors.As(err, new(ignoredJob)) { // it has no work of its own either, so the guess explains more
		err = cmp.Or(problem, noRow, err)
	}
	if noRow != nil {
		t.NotTested = append(t.NotTested, "new rows in a database without a server (--job 'insert …' adds one)")
	}
	return clean, err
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
			return needsInputf("your worker leaves jobs in table %s for its next run, so its runs can't be compared.\n"+
				"Give a --setup that adds no jobs: lostreply then adds one", later.Object)
		}
	}
	return nil
}

// askForJob says what kind of job the workers seem to wait for.
func (t learner) askForJob(without idle) error {
	requests := without.requestAdvice()
	for _, op := range without.restart.Operations {
		switch {
		case op.Kind == history.ServiceCall && op.Access == history.Reads && len(op.Names) > 0:
			return needsInputf("your worker looks for work with %s at %s, but the fake has none. "+
				"Give an answer with some work:\n  --answer '%[1]s={\"…\": […]}'%[3]s", op.Label(), op.Server, requests)
		case op.Kind == history.Query && !op.Transactional:
			return needsInputf("your worker looks for work in %s. Give a command that adds a job:  --job 'COMMAND'%s",
				op.Server, requests)
		}
	}
	if len(without.unseen) > 0 && requests == "" {
		return askForRow(without.unseen)
	}
	if requests != "" {
		return needsInputf("your worker does nothing without a job.%s", requests)
	}
	return needsInputf("lostreply saw no query that looks for work. Say how to add a job:\n" +
		"  --job \"insert into …\"    or a command:  --job 'curl -X POST http://worker/orders -d …'")
}

// ignoredJob is the error for a job that no worker takes, or that can't be added.
type ignoredJob struct{ NeedsInput }

func (i ignoredJob) Unwrap() error { return i.NeedsInput }

// valuesClause matches the values in a statement that adds a row.
var valuesClause = regexp.MustCompile(`(?s) (default values|values \(.*?\))(;|$)`)

// runClean runs the job without a fault.
func (t learner) runClean(ctx context.Context, without idle) (*observation, error) {
	t.Stage("running the job without a fault")
	var added cut
	r, err := t.runValue(ctx, func(s *script) {
		s.afterJob = []scenario.Step{added.probe()}
		s.open(1)
	}, nil)
	if err != nil {
		return nil, err
	}
	if t.hasFailedJob(r.History) && !t.job.requests { // it may be a test, which waits for the workers
		t.job.requests = true
		t.arrange(t.job.servers)
		if err := t.system.addServers(nil, t.job.name); err != nil {
			return nil, err
		}
		return t.runClean(ctx, without)
	}
	r.added = added.transactions
	if why := r.problem(); t.job.guessed != "" && len(r.History.Workers) == 0 {
		return nil, ignoredJob{NeedsInput{fmt.Errorf("%s\nlostreply could not add a row to table %s. If your worker "+
			"creates the table, give that command as --setup. Otherwise say how to add a row:\n  --job %s",
			why, t.job.guessed, inDoubleQuotes(valuesClause.ReplaceAllString(t.job.sql[0], " values (…)$2")))}}
	}
	if err := t.checkRun(r); err != nil {
		return nil, err
	}
	everyone := func(history.Worker) bool { return true }
	if ignored := t.system.loaded().Ignore; len(ignored) > without.ignored {
		if place := ignored[without.ignored]; place.IsLocal() && t.job.command != "" && len(without.ports) == 0 {
			return nil, needsInputf("the job leads to a connection to %[1]s, but none of your programs listens on a port.%[2]s\n"+
				"Give the command that starts your server. If the job does not need it, add:  --ignore %[1]s",
				place, t.printed(r.History, everyone))
		}
		if place := ignored[without.ignored]; place.IsLocal() && strings.Contains(t.job.command, fmt.Sprint(":", place.Port)) {
			return nil, needsInputf("the job calls %s, but your programs listen on port %s: change the port in --job",
				place, strings.Join(without.ports, " and "))
		}
		return nil, needsInputf("the job leads to a connection to %[1]s, for which lostreply has no fake.%[2]s\n"+
			"If the job does not need it, add:  --ignore %[1]s", ignored[without.ignored], t.printed(r.History, everyone))
	}
	mailOps := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool { return op.To == scenario.MailName }).Operations)
	}
	if mailOps(r.History) > mailOps(without.restart) && !r.History.Any(func(op *history.Operation) bool {
		return op.To == scenario.MailName && isServiceChange(op)
	}) {
		return nil, needsInputf("your worker talks to the mail server, but sends no mail.%s\nlostreply's mail server "+
			"takes any password. If the job lacks an address, give one with --job",
			t.printed(r.History, everyone))
	}
	if !t.tookJob(r.History, without) {
		if err := t.checkRequests(r, without); err != nil {
			return nil, err
		}
		return nil, ignoredJob{NeedsInput{fmt.Errorf("your worker ignored the job. Add one that it handles: "+
			"--job \"insert into …\"%s%s", without.requestAdvice(), t.printed(r.History, everyone))}}
	}
	return r, nil
}

// tookJob reports whether the workers have changed something more often than they do without the job.
func (t learner) tookJob(h history.History, without idle) bool {
	heartbeats, anyway := judge.Heartbeats(without.restart), map[string]int{}
	for _, each := range changesOf(without.start, heartbeats) {
		anyway[each.shape]++
	}
	return slices.ContainsFunc(changesOf(t.withoutSenders(h), heartbeats), func(each change) bool {
		anyway[each.shape]--
		return anyway[each.shape] < 0 || !t.job.isAdded()
	})
}

func (t *trial) withoutSenders(h history.History) history.History {
	return h.Where(func(op *history.Operation) bool {
		return !slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == op.WorkerID && slices.Contains(t.job.senders, w.Program)
		})
	})
}

// noTable matches the error for a table that does not exist.
var noTable = regexp.MustCompile(`(?i)(relation|table|schema) .*does( not|n't) exist|no such table`)

// checkRun rejects a run without a fault that did not finish, or in which a worker failed.
func (t learner) checkRun(r *observation) error {
	t.system.publish(r.History)
	if why := r.problem(); why != "" {
		return needsInputf("%s", why)
	}
	for _, worker := range r.History.Workers {
		if worker.Incarnation > 1 || !worker.Crashed() || t.isJob(worker) { // checkRequests knows more about the job
			continue
		}
		advice := t.jobAdvice(r.History)
		if t.Setup == "" && noTable.MatchString(strings.Join(worker.Output, "\n")) {
			advice = "\nThe database is empty. Say how to create its tables: --setup 'npm run migrate'"
		}
		return needsInputf("%s ended with an error (%s), although there was no fault.%s%s", worker.Worker, worker.Ending,
			t.printed(r.History, func(w history.Worker) bool { return w.WorkerID == worker.WorkerID }), advice)
	}
	return nil
}

// jobAdvice names the flags that replace what lostreply has made up for a job: the last reply, and the row.
func (t learner) jobAdvice(h history.History) (advice string) {
	advice = t.answerAdvice(h)
	if t.job.guessed != "" {
		advice += fmt.Sprintf("\nlostreply has made up the job. Give a real one:\n  --job %s", inDoubleQuotes(t.job.sql[0]))
	}
	return advice
}

// otherDate is added to the date of the second baseline. Each part of the two dates differs.
const otherDate = 398*24*time.Hour - 9*time.Hour - 17*time.Minute - 23*time.Second

// skippedIDs is how far each sequence is moved for the renumbered run. It is odd, and fits into the smallest columns.
const skippedIDs = 37

// runAgain adds the further runs without a fault: at another date, with other ids, and with two jobs.
func (t learner) runAgain(ctx context.Context, e *judge.Experiments) error {
	t.Stage("running the job again, and two jobs")
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error {
		again, err := t.runValue(ctx, func(s *script) { s.open(1) }, func(s *scenario.Scenario) {
			if !t.date.IsZero() {
				s.Clock.Start = s.Clock.Start.Add(otherDate)
			}
		})
		if err != nil {
			return err
		}
		e.Later = again.History
		if t.hasFailedJob(again.History) { // it may have a date in it
			return needsInputf("the job fails at a date that is over a year later.%s", t.printed(again.History, t.isJob))
		}
		return t.checkRun(again)
	})
	group.Go(func() error {
		skip := probe(func(ctx context.Context, fx *run.Fixture) error { return run.SkipIDs(ctx, fx, skippedIDs) })
		renumbered, err := t.runValue(ctx, func(s *script) {
			s.beforeJob = []scenario.Step{skip.step()}
			s.open(1)
		}, nil)
		if err == nil { // it may have failed, if the job names an id
			e.Renumbered = renumbered.History
		}
		return err
	})
	why := "put " + jobNumber + " into --job"
	if !t.job.isAdded() {
		why = "there is no --job"
	}
	if t.job.isAdded() || t.job.once {
		group.Go(func() error {
			two, err := t.runValue(ctx, (*script).openTwo, nil)
			if err == nil && !t.job.requests && t.hasFailedJob(two.History) {
				why = "the command of the second fails"
			} else if err == nil && two.problem() == "" {
				e.Two = two.History
			} else if err == nil && t.job.isMarked() {
				why, _, _ = strings.Cut(two.problem(), "\n")
			}
			return err
		})
	}
	err := group.Wait()
	if len(e.Two.Workers) == 0 || !t.job.isMarked() {
		t.NotTested = append(t.NotTested, "whether two jobs get an effect each ("+why+")")
	}
	return err
}

// distrust stops if the baseline has failed or has left nothing, and notes what keeps it from being fully compared.
func (t learner) distrust(without idle) error {
	clean := t.clean()
	anyway := without.start
	if !t.job.isAdded() {
		anyway = without.restart
	}
	if how := propose.Failed(clean, anyway); how != "" {
		return needsInputf("your worker %s, although there was no fault.%s%s", how,
			t.printed(clean, func(w history.Worker) bool { return !slices.Contains(t.job.senders, w.Program) }),
			cmp.Or(t.jobAdvice(clean), "\nGive a job that succeeds with --job"))
	}
	if len(t.baseline.Compared()) == 0 && len(t.baseline.Known.Declared) > 0 {
		return needsInputf("with the roles in %s, nothing is left to compare. Remove the role ignore from what this job changes, "+
			"or give another job", t.system.loaded().File)
	}
	if len(t.baseline.Compared()) == 0 {
		return needsInputf("two runs of your worker have no result in common, so there is nothing to compare. " +
			"Give a job that changes something with --job")
	}
	for _, group := range t.baseline.Uneven() {
		t.Inconclusive = append(t.Inconclusive, group+": two runs without a fault have a different number of these. If they don't matter, give them the role ignore")
	}
	for _, place := range sortedKeys(clean.Incomplete) {
		unseen := slices.ContainsFunc(t.points, func(p point) bool {
			return p.To == place && !p.routine && slices.ContainsFunc(p.Writes, func(table string) bool {
				return !slices.ContainsFunc(clean.Effects, func(e history.Effect) bool {
					return strings.HasSuffix(table, e.Object)
				})
			})
		})
		if unseen {
			t.Inconclusive = append(t.Inconclusive, "the changes in "+place+": "+clean.Incomplete[place])
		} else {
			t.NotTested = append(t.NotTested, "some changes in "+place+" ("+clean.Incomplete[place]+")")
		}
	}
	for i, place := range t.system.loaded().Ignore { // first those of --ignore, then those of the run without a job
		call := run.RefusedConnection{Host: place.Host, Port: place.Port}
		if t.job.isAdded() && i >= len(t.Ignore) && i < without.ignored && call.NeedsSidecar() == "" {
			t.Notes = append(t.Notes, "a call to "+place.String()+" was refused. Your worker also makes it without a job")
		} else {
			t.NotTested = append(t.NotTested, place.String())
		}
	}
	if t.Scenario != nil && slices.ContainsFunc(t.Scenario.Steps, func(s scenario.Step) bool { return s.Kind == "send" }) {
		t.NotTested = append(t.NotTested, "a client that sends its request again (give the request as --job)")
	}
	return nil
}

// takesOneAtATime reports whether a worker that finds two jobs makes its first change once for each. It then leaves the
// second job to another worker.
func (t *trial) takesOneAtATime() bool {
	at := slices.IndexFunc(t.points, func(p point) bool { return !p.routine })
	if at < 0 || !t.ranTwoJobs() || t.job.requests {
		return false
	}
	count := func(h history.History) int {
		return len(h.Where(func(op *history.Operation) bool {
			return !op.Reply.Idle && judge.ShapeOf(op) == judge.ShapeOf(t.points[at].Operation)
		}).Operations)
	}
	return count(t.baseline.Two) > count(t.clean())
}

// describeWork says what the workers do with a job: each thing once, in order.
func describeWork(points []point) string {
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
		case p.place == atRead:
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
