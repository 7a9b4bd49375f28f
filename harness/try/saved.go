package try

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"lostreply/harness/cache"
	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/prepare"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
	"lostreply/harness/timeline"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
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
	Date         time.Time
	Deadline     time.Duration
	Needs        timeline.Needs
	FailedBefore []string // see trial
	Failed       []string // the keys of the faults that have done harm
	Report       tell.Report
	Experiments  judge.Experiments
	Sent         [2]map[int]*history.Sent // of Baseline and Later, by operation: a history's own JSON leaves these out
	Experimented []string                 // the keys of the experiments that the judge has asked for
	Judged       []savedVerdict           // the runs that count, in order
}

// savedVerdict names a run, and says how it is judged. The history in Run is empty.
type savedVerdict struct {
	Key, Fault string
	Run        judge.TestRun
}

type savedJob struct {
	Name, Noun, Database, Guessed string
	SQL                           []string
	Senders, Servers              []string
	Requests, Once                bool
}

type savedRun struct {
	Result             report.Result
	Complete, TimedOut bool
	Problem            string
}

const (
	indexFile     = "try"
	experimentKey = "experiment: "
)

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
	return os.RemoveAll(filepath.Dir(s.path))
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

func (s *saved) recall(key string) (*observation, error) {
	var r savedRun
	err := s.read(project.Checksum(key), &r)
	return &observation{Result: r.Result, complete: r.Complete, timedOut: r.TimedOut, savedProblem: r.Problem}, err
}

func (s *saved) has(key string) bool {
	_, err := os.Stat(filepath.Join(s.path, project.Checksum(key)))
	return err == nil
}

// remember returns the run that is saved under a key. If there is none, it makes and saves it.
func (s *saved) remember(key string, makeRun func() (*observation, error)) (*observation, error) {
	if s.has(key) {
		return s.recall(key)
	}
	r, err := makeRun()
	if errors.As(err, new(project.NeedsInput)) { // a worker calls something that can have no fake
		r, err = &observation{savedProblem: err.Error()}, nil
	}
	if err != nil {
		return nil, err
	}
	err = s.write(project.Checksum(key), savedRun{r.Result, r.complete, r.timedOut, r.problem()})
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.err == nil {
		s.err = err
	}
	if strings.HasPrefix(key, experimentKey) {
		s.index.Experimented = append(s.index.Experimented, key)
	}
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

// noteLessons keeps what the experiments have taught.
func (s *saved) noteLessons(t *trial) (err error) {
	j, e := t.Job, t.Model.Experiments
	s.index.Options, s.index.Date, s.index.Report, s.index.Experiments = t.Options, t.date, *t.Report, e
	s.index.Report.NotTested, s.index.Report.Notes = slices.Clone(t.NotTested), slices.Clone(t.Notes)
	s.index.Deadline, s.index.Needs, s.index.FailedBefore = t.limits.Deadline, t.meter.needs, t.failedBefore
	s.index.Job = savedJob{j.Name, j.Noun, j.Database, j.Guessed, j.SQL[:], j.Senders, j.Servers, j.Requests, j.Once}
	for _, each := range t.Jobs.Entries {
		s.index.Jobs = append(s.index.Jobs, append([]string{each.Name}, each.Value...))
	}
	s.index.Sent = [2]map[int]*history.Sent{sentOf(e.Baseline), sentOf(e.Later)}
	if t.Scenario != nil {
		s.index.ScenarioFile, err = filepath.Abs(t.Scenario.File)
	}
	return err
}

// close writes the index. Only then can the try be judged again.
func (s *saved) close(known judge.Knowledge) error {
	s.index.Experiments.Known = known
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
	for i := 0; i < len(last.Options.JobNames()); i++ {
		s, err := savedAt(folder, i)
		if err == nil {
			err = s.read(indexFile, &s.index)
		}
		if _, statErr := os.Stat(filepath.Join(folder, scenario.SystemFile)); errors.Is(err, fs.ErrNotExist) || statErr != nil {
			return nil, project.NeedsInputf("this machine has no finished try for %s: run `try` first, or name its folder with --out", folder)
		} else if err != nil {
			return nil, project.NeedsInputf("the last try for %s can't be read (%v): run `try` again", folder, err)
		}
		cache.Touch(filepath.Dir(s.path))
		for i, h := range []history.History{s.index.Experiments.Baseline, s.index.Experiments.Later} {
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

// failedIn returns, by job, the keys of the faults that did harm in the last try of a folder.
func failedIn(folder string) map[string][]string {
	failed := map[string][]string{}
	if last, err := LastIn(folder); err == nil { // otherwise there was none
		for _, s := range last.saved {
			failed[s.index.Job.Name] = s.index.Failed
		}
	}
	return failed
}

// Histories is all that the judge gets to see in a try.
type Histories struct {
	Experiments judge.Experiments
	// Lab has the experiments that it has asked for, by judge.Experiment.String.
	Lab map[string]history.History
	// Runs are those that it has judged, and Faults describes each.
	Runs   []judge.TestRun
	Faults []string
}

// Histories reads the runs of the try's first job. They may have secrets.
func (l *Last) Histories() (Histories, error) { return l.saved[0].histories() }

func (s *saved) histories() (Histories, error) {
	all := Histories{Experiments: s.index.Experiments, Lab: map[string]history.History{}}
	for _, key := range s.index.Experimented {
		r, err := s.recall(key)
		if err != nil {
			return Histories{}, err
		}
		if !r.complete {
			r.History = history.History{}
		}
		all.Lab[strings.TrimPrefix(key, experimentKey)] = r.History
	}
	for _, each := range s.index.Judged {
		r, err := s.recall(each.Key)
		if err != nil {
			return Histories{}, err
		}
		each.Run.History = r.History
		all.Runs, all.Faults = append(all.Runs, each.Run), append(all.Faults, each.Fault)
	}
	return all, nil
}

// Declare saves roles in system.yaml. Its error is NeedsInput if one matches nothing, and it then saves none.
func (l *Last) Declare(roles judge.Roles) error {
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
func (l *Last) unused(roles judge.Roles) ([]string, error) {
	var runs []history.History
	for _, s := range l.saved {
		runs = append(runs, s.index.Experiments.Baseline, s.index.Experiments.Restart)
	}
	if unused := roles.Unused(runs...); len(unused) == 0 {
		return nil, nil
	}
	for _, s := range l.saved {
		all, err := s.histories()
		if err != nil {
			return nil, err
		}
		for _, each := range all.Runs {
			runs = append(runs, each.History)
		}
		runs = slices.AppendSeq(runs, maps.Values(all.Lab))
	}
	return roles.Unused(runs...), nil
}

// Judge judges the try again, with the roles that system.yaml has now. It makes only the runs that are not saved, such
// as the one that confirms a new finding.
func (l *Last) Judge(ctx context.Context, shared *prepare.Shared) (tell.Report, error) {
	options := l.Options
	if file := l.saved[0].index.ScenarioFile; file != "" {
		suite, err := scenario.Load(step.All(), file)
		if err != nil {
			return tell.Report{}, err
		}
		options.Scenario = suite.Scenarios[0]
	}
	trials, _, err := open(shared, options, true)
	if err != nil {
		return tell.Report{}, err
	}
	for i, t := range trials {
		index := l.saved[i].index
		*t.Report, t.date, t.saved = index.Report, index.Date, l.saved[i]
		for _, list := range t.Lists() {
			*list = slices.Clone(*list)
		}
		t.failedBefore, t.meter.needs = index.FailedBefore, index.Needs
		t.setLimits(index.Deadline)
		j := index.Job
		if t.Scenario != nil {
			t.Job = t.Job.WithoutSenders(j.Senders)
		}
		t.Job.Noun, t.Job.Database, t.Job.Guessed, t.Job.Requests, t.Job.Once = j.Noun, j.Database, j.Guessed, j.Requests, j.Once
		copy(t.Job.SQL[:], j.SQL)
		t.arrange(j.Servers)
		t.system.Publish(index.Experiments.Baseline)
		t.Study(index.Experiments)
		t.adopt(ctx, index.Experiments)
	}
	return tryAndReport(ctx, trials)
}
