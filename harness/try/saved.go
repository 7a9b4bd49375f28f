package try

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"lostreply/fakes/stripe"
	"lostreply/harness/cache"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/prepare"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/step"
	"lostreply/harness/timeline"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// saved is one job of the last try of a folder, with each of its runs. It lies in the private cache, since histories have secrets.
type saved struct {
	path string

	mutex sync.Mutex
	index savedIndex
	err   error // the first error in writing a run
}

// savedIndex is all that a try knows after its experiments, and the names of its runs.
type savedIndex struct {
	Options      Options
	Jobs         [][]string // of the options: the name of each, and its parts
	ScenarioFile string
	Job          savedJob
	Count        int // of all jobs, with Stripe's own
	Date         time.Time
	Deadline     time.Duration
	StartCost    time.Duration
	Needs        timeline.Needs
	// Failed has the keys of the faults that have done harm, and FailedBefore those of the try before.
	Failed, FailedBefore []string
	OutOfTime            []string // the keys of the faults that --time has left
	Untried              int      // how many faults were not tried, for any reason
	Accepted             []string // the names under `accept` that a run has shown
	Changes              changes
	Doubts               []string // those of the experiments
	Remarks              tell.Remarks
	FirstRun             firstRun
	Facts                verdict.Facts            // without their runs
	Runs                 []string                 // the keys of those
	Sent                 [2]map[int]*history.Sent // of Baseline and Later, by operation: a history's own JSON leaves these out
	// These are about all jobs, and only the first has them.
	Stamp     stamp
	Locatable []string // see runner.locatable
	Answered  []string // the keys of the answers that a call has got
	Unused    []string
	Questions []tell.Question
	Includes  map[string][]string // tell.Finding.Includes, by the name of each finding
}

type savedJob struct {
	Name, Noun, Database, Guessed string
	SQL                           []string
	Senders, Servers              []string
	Requests, Once, Works, IsSlow bool
	After                         []savedJob
	Acts                          []stripe.Act
	Meets, IsInChain              bool
}

func savedJobOf(j plan.Job) savedJob {
	s := savedJob{
		j.Name,
		j.Noun,
		j.Database,
		j.Guessed,
		j.SQL[:],
		j.Senders,
		j.Servers,
		j.Requests,
		j.Once,
		j.Works,
		j.IsSlow,
		nil,
		j.Acts,
		j.Meets,
		j.IsInChain,
	}
	for _, before := range j.After {
		s.After = append(s.After, savedJobOf(before))
	}
	return s
}

// restore returns the job as the experiments have left it.
func (s savedJob) restore(options Options) (plan.Job, error) {
	j, err := options.JobNamed(s.Name)
	if j.Senders = s.Senders; options.Scenario != nil {
		j = j.WithoutSenders(s.Senders)
	}
	j.Noun, j.Database, j.Guessed, j.Requests, j.Once, j.Works, j.IsSlow = s.Noun, s.Database, s.Guessed, s.Requests, s.Once, s.Works, s.IsSlow
	j.Acts, j.Meets, j.IsInChain = s.Acts, s.Meets, s.IsInChain
	copy(j.SQL[:], s.SQL)
	for _, each := range s.After {
		before, _ := each.restore(options) // only a scenario can be invalid, and that follows no job
		j.After = append(j.After, before.Named())
	}
	return j, err
}

const indexFile = "try"

// savedAt returns the place for the nth job, from 0, of a try that writes into a folder.
func savedAt(folder string, nth int) (*saved, error) {
	path, err := filepath.Abs(folder)
	return &saved{path: filepath.Join(cache.Folder(), "tries", project.Checksum(path), fmt.Sprint(nth))}, err
}

// removeSaved removes the last try of a folder. So no verdict can come from the runs of two.
func removeSaved(folder string) error {
	s, err := savedAt(folder, 0)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Dir(s.path)); err != nil {
		return fmt.Errorf("make room for the histories: %w", err)
	}
	return nil
}

// These are safe for concurrent use. Without a stream, their constructors can't fail.
var (
	packer, _   = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest))
	unpacker, _ = zstd.NewReader(nil)
)

func (s *saved) write(name string, value any) error {
	text, err := json.Marshal(value)
	if err == nil {
		err = os.WriteFile(filepath.Join(s.path, name), packer.EncodeAll(text, nil), 0o600)
	}
	return err
}

func (s *saved) read(name string, into any) error {
	text, err := os.ReadFile(filepath.Join(s.path, name))
	if err == nil {
		text, err = unpacker.DecodeAll(text, nil)
	}
	if err == nil {
		err = json.Unmarshal(text, into)
	}
	return err
}

func (s *saved) recall(key string) (r verdict.Observation, err error) {
	err = s.read(project.Checksum(key), &r)
	return r, err
}

func (s *saved) has(key string) bool {
	_, err := os.Stat(filepath.Join(s.path, project.Checksum(key)))
	return err == nil
}

// remember returns the run that is saved under a key. If there is none, it makes and saves it.
func (s *saved) remember(key string, makeRun func() (verdict.Observation, error)) (verdict.Observation, error) {
	if s.has(key) {
		return s.recall(key)
	}
	r, err := makeRun()
	if err != nil {
		return r, err
	}
	err = s.write(project.Checksum(key), r)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.err, s.index.Runs = cmp.Or(s.err, err), append(s.index.Runs, key)
	return r, nil
}

func sentOf(h history.History) map[int]*history.Sent {
	all := map[int]*history.Sent{}
	for _, op := range h.Operations {
		if op.Sent != nil {
			all[op.ID] = op.Sent
		}
	}
	return all
}

// note keeps what the experiments have taught, the facts, and which faults have done harm.
func (s *saved) note(j *trial) (err error) {
	e, index := j.lessons.Experiments, &s.index
	if !j.isRepeat {
		index.Options, index.Date, index.Remarks, index.Doubts = j.options, j.date, j.lessons.Remarks, j.lessons.Doubts
		index.Deadline, index.StartCost, index.Needs = j.deadline, j.startCost, j.meter.measured()
		index.FirstRun = j.lessons.FirstRun
		index.Job, index.Changes, index.OutOfTime = savedJobOf(j.job), j.changes, j.outOfTime
		for _, each := range j.options.Jobs.Entries {
			index.Jobs = append(index.Jobs, append([]string{each.Name}, each.Value...))
		}
		index.Sent = [2]map[int]*history.Sent{sentOf(e.Baseline), sentOf(e.Later)}
	}
	index.Facts, index.Failed, index.Accepted, index.Untried = j.facts, nil, j.verdict.Accepted(), len(
		j.plan.Applicable(),
	)
	index.Facts.Runs = nil
	for _, o := range j.verdict.Outcomes() {
		if len(o.Proven()) > 0 {
			index.Failed = append(index.Failed, o.Fault.Key)
		}
		if o.Counts() {
			index.Untried--
		}
	}
	if j.options.Scenario != nil {
		index.ScenarioFile, err = filepath.Abs(j.options.Scenario.File)
	}
	return err
}

// close writes the index. Only then can the try be judged again.
func (s *saved) close() error {
	if err := errors.Join(s.err, s.write(indexFile, s.index)); err != nil {
		return fmt.Errorf("save the histories: %w", err)
	}
	return nil
}

// Last is the last try of a folder.
type Last struct {
	// Options are those that it had. Set their functions and Rerun before you call Judge.
	Options Options
	saved   []*saved // for each job that it has tried
}

// LastIn returns the last try that has written into a folder. Its error is NeedsInput if there is none.
func LastIn(folder string) (*Last, error) {
	last := &Last{}
	for i := 0; i == 0 || i < last.saved[0].index.Count; i++ {
		s, err := savedAt(folder, i)
		if err == nil {
			err = s.read(indexFile, &s.index)
		}
		if _, statErr := os.Stat(
			filepath.Join(folder, scenario.SystemFile),
		); errors.Is(err, fs.ErrNotExist) ||
			statErr != nil {
			return nil, project.NeedsInputf(
				"this machine has no finished try for %s: run `try` first, or name its folder with --out",
				folder,
			)
		} else if err != nil {
			return nil, project.NeedsInputf("the last try for %s can't be read (%v): run `try` again", folder, err)
		}
		cache.Touch(filepath.Dir(s.path))
		for i, h := range []history.History{s.index.Facts.Experiments.Baseline, s.index.Facts.Experiments.Later} {
			for _, op := range h.Operations {
				op.Sent = s.index.Sent[i][op.ID]
			}
		}
		last.Options, last.saved = s.index.Options, append(last.saved, s)
		for _, each := range s.index.Jobs {
			last.Options.Jobs.Set(each[0], each[1:])
		}
	}
	last.Options.Folder = folder
	return last, nil
}

// Facts reads all that the verdict on a job rests on, or on the try's first job if it has none of this name. It may have secrets.
func (l *Last) Facts(job string) (verdict.Facts, error) {
	return l.saved[max(0, slices.IndexFunc(l.saved, func(s *saved) bool { return s.index.Job.Name == job }))].facts()
}

func (s *saved) facts() (_ verdict.Facts, err error) {
	facts := s.index.Facts
	facts.Runs = map[string]verdict.Observation{}
	for _, key := range s.index.Runs {
		if facts.Runs[key], err = s.recall(key); err != nil {
			return verdict.Facts{}, err
		}
	}
	return facts, nil
}

// AsGuessed returns the roles that agree with each guess. A question without one stays open.
func (l *Last) AsGuessed() core.Roles {
	roles := core.Roles{}
	for _, row := range slices.Backward(tell.Rows(l.saved[0].index.Questions)) {
		maps.Copy(roles, row.Guessed())
	}
	return roles
}

// answerRow is Answer for the row with a number.
func (l *Last) answerRow(number int, isBug bool) (core.Roles, error) {
	switch rows := tell.Rows(l.saved[0].index.Questions); {
	case number < 1 || number > len(rows):
		return nil, project.NeedsInputf(
			"%d: the last try has %s. `judge` without flags lists them",
			number,
			tell.Questions(len(rows)),
		)
	case rows[number-1].NeedsTime:
		return nil, project.NeedsInputf("%d needs no answer, but more time: run `judge` without flags", number)
	case isBug:
		return rows[number-1].Roles(0), nil
	default:
		return rows[number-1].Roles(1), nil
	}
}

// Answer returns the roles that answer a question. It takes the number of a row in the table, or a name from the JSON. Its error is
// NeedsInput if the try has no such question.
func (l *Last) Answer(name string, isBug bool) (core.Roles, error) {
	if number, err := strconv.Atoi(name); err == nil {
		return l.answerRow(number, isBug)
	}
	var names []string
	for _, q := range l.saved[0].index.Questions {
		if names = append(names, q.Name); q.Name == name && q.NeedsTime {
			return nil, project.NeedsInputf("%s needs no answer, but more time: run `judge` without flags", name)
		} else if q.Name == name {
			return q.Roles(isBug), nil
		}
	}
	if len(names) == 0 {
		return nil, project.NeedsInputf(
			"%s: the last try has no open question. To change an answer, edit `roles` in %s, and run `judge` without flags. For a finding, use the command `accept`",
			name,
			filepath.Join(l.Options.Folder, scenario.SystemFile),
		)
	}
	return nil, project.NeedsInputf("%s", yaml.Unknown("question", name, names))
}

// Declare saves roles in system.yaml. Its error is NeedsInput if one matches nothing, and it then saves none.
func (l *Last) Declare(roles core.Roles) error {
	if len(roles) == 0 {
		return nil
	}
	unused, err := l.unused(roles)
	if err != nil {
		return err
	}
	if len(unused) > 0 {
		return project.NeedsInputf("--role %s: %s", unused[0], matchesNothing)
	}
	return project.SaveRoles(filepath.Join(l.Options.Folder, scenario.SystemFile), roles)
}

const matchesNothing = "no run has a call, a table, a key or a column of this name. Write it as a question does, such as " +
	"orders, orders.status or stripe.pay"

// unused returns the names of the roles that match nothing in any run.
func (l *Last) unused(roles core.Roles) ([]string, error) {
	var runs []history.History
	for _, s := range l.saved {
		runs = append(runs, s.index.Facts.Experiments.Baseline, s.index.Facts.Experiments.Restart)
	}
	if unused := judge.UnusedRoles(roles, runs...); len(unused) == 0 {
		return nil, nil
	}
	for _, s := range l.saved {
		all, err := s.facts()
		if err != nil {
			return nil, err
		}
		for _, each := range all.Runs {
			runs = append(runs, each.History)
		}
	}
	return judge.UnusedRoles(roles, runs...), nil
}

// open returns the try's options, and its system as it is now.
func (l *Last) open() (Options, *project.System, error) {
	options := l.Options
	options.Time, options.began = 0, realtime.Now
	if file := l.saved[0].index.ScenarioFile; file != "" {
		suite, err := scenario.Load(step.All(), file)
		if err != nil {
			return options, nil, err
		}
		options.Scenario = suite.Scenarios[0]
	}
	system, _, err := open(options, true)
	return options, system, err
}

// Acceptance is the result of Last.Accept.
type Acceptance struct {
	// Findings and Questions are the names that were saved.
	Findings, Questions []string
	// Covers has, by name, what passes from now on: "after error at smtp: smtp.send: fewer".
	Covers map[string][]string
	// Untried is how many faults the try has left out.
	Untried int
}

// Accept saves some of the try's findings and questions under `accept`, or all if no name is given. Its error is NeedsInput for a
// name that the try does not have, and it then saves none. Before it saves questions with all, it calls warn.
func (l *Last) Accept(names []string, reason string, warn func([]tell.Question)) (result Acceptance, _ error) {
	_, system, err := l.open()
	if err != nil {
		return result, err
	}
	for _, name := range slices.Clone(names) {
		names = slices.Concat(names, l.saved[0].index.Includes[name])
	}
	var existing []string
	result.Covers = map[string][]string{}
	entries := map[string]scenario.Acceptance{}
	for _, s := range l.saved {
		facts, err := s.facts()
		if err != nil {
			return result, err
		}
		job := plan.Job{Name: s.index.Job.Name}
		system.Publish(facts.Experiments.Baseline)
		facts.Known, facts.Conceal, result.Untried = knownIn(
			system,
			job,
		), system.Conceal, result.Untried+s.index.Untried
		v := verdict.Decide(facts, nil)
		for name, known := range v.Accepting(func(name string) bool {
			existing = append(existing, name)
			return len(names) == 0 || slices.Contains(names, name)
		}, len(names) == 0) {
			entry, isOld := system.Loaded().Accept.Get(name) // other faults may have shown it before
			if entry.Job = job.Prefix(""); !isOld || reason != "" {
				entry.Reason = cmp.Or(reason, "known since "+realtime.Now().Format(time.DateOnly))
			}
			for _, trigger := range sortedKeys(known.After) {
				summaries, _ := entry.After.Get(trigger)
				for _, each := range known.After[trigger] {
					summaries = append(summaries, system.Conceal(each))
				}
				summaries = slices.Compact(slices.Sorted(slices.Values(summaries)))
				entry.After.Set(trigger, summaries)
				result.Covers[name] = append(result.Covers[name], "after "+trigger+": "+strings.Join(summaries, "; "))
			}
			if entries[name] = entry; slices.ContainsFunc(
				v.Findings(),
				func(f verdict.Finding) bool { return f.Name == name },
			) {
				result.Findings = append(result.Findings, name)
			} else {
				result.Questions = append(result.Questions, name)
			}
		}
	}
	for _, name := range names {
		if _, isKnown := system.Loaded().Accept.Get(name); !isKnown && entries[name].Reason == "" {
			return Acceptance{}, project.NeedsInputf(
				"%s",
				yaml.Unknown("finding", name, slices.Compact(slices.Sorted(slices.Values(existing)))),
			)
		}
	}
	slices.Sort(result.Findings)
	if slices.Sort(result.Questions); len(entries) == 0 {
		return result, nil
	} else if len(names) == 0 && len(result.Questions) > 0 {
		warn(l.saved[0].index.Questions)
	}
	return result, project.SaveAccepted(system.Folder.SystemFile(), entries)
}

// Judge judges the try again, with the roles that system.yaml has now. It makes only the runs that are not saved, such
// as the one that confirms a new finding.
func (l *Last) Judge(ctx context.Context, shared *prepare.Shared) (tell.Report, error) {
	options, system, err := l.open()
	if err != nil {
		return tell.Report{}, err
	}
	s := newSession(ctx, shared, system, options)
	s.isRepeat = true
	jobs, err := l.jobs(s.runner)
	if err != nil {
		return tell.Report{}, err
	}
	for _, job := range jobs {
		job.guardNewRuns(ctx)
	}
	return s.tryAll(ctx, func(_ context.Context, publish func([]learnt)) error {
		publish(handedOver(jobs))
		return nil
	})
}

// jobs returns the jobs as the experiments have left them. Each gets a copy of a runner.
func (l *Last) jobs(like runner) (jobs []learnt, err error) {
	for _, name := range l.saved[0].index.Locatable {
		like.preloaded.Store(name, true)
	}
	for _, s := range l.saved {
		t, index := new(like), s.index
		if t.job, err = index.Job.restore(t.options); err != nil {
			return nil, project.NeedsInput{Reason: err}
		}
		t.saved, t.date, t.deadline, t.startCost = s, index.Date, index.Deadline, index.StartCost
		t.meter.note(index.Needs)
		t.arrange(index.Job.Servers)
		t.system.Publish(index.Facts.Experiments.Baseline)
		learned := lessons{
			Experiments: index.Facts.Experiments,
			Remarks:     index.Remarks,
			Doubts:      index.Facts.Doubts,
			FirstRun:    index.FirstRun,
		}
		jobs = append(jobs, learnt{t, learned, complete})
	}
	return jobs, nil
}
