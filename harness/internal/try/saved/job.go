package saved

import (
	"errors"
	"fmt"
	"time"

	"lostreply/fakes/stripe"
	"lostreply/harness/history"
	"lostreply/harness/internal/runner/timeline"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
)

// Job is the on-disk record of one job in a saved session.
type Job struct {
	Index Index
	// Cache stores the job's runs and its index file.
	Cache *runs.Cache
}

const indexFile = "try"

// Index is the serialized state of one job: its options, calibration results, and the keys of its cached runs.
type Index struct {
	Options   config.Options
	Job       savedJob
	Count     int // number of jobs in the session, including Stripe-initiated ones
	Date      time.Time
	Deadline  time.Duration
	StartCost time.Duration
	Needs     timeline.Needs
	// Failed lists the keys of the faults that caused anomalies. FailedBefore is the same for the previous session.
	Failed, FailedBefore []string
	OutOfTime            []string      // keys of the faults skipped because --time ran out
	Pace                 time.Duration // real time per fault until --time ran out; 0 if unknown
	IsUnfinished         bool          `json:",omitempty"` // --time or an interruption left runs to do
	Untried              int           // number of faults not injected, for any reason
	Accepted             []string      // names of the `accept` entries that a run reproduced
	Changes              baseline.PointChanges
	Doubts               []string // calibration problems that make the verdict inconclusive
	Remarks              render.Remarks
	FirstRun             baseline.FirstRun
	Input                verdict.Input `json:"Facts"` // without its runs. The key is that of the recordings
	Runs                 []string      // cache keys of the runs
	// Sent holds Operation.Sent by operation ID, for the baseline run and the run at a later date. A history's JSON
	// omits that field.
	Sent [2]map[int]*history.Sent
	// The remaining fields describe the whole session, and are set only in the first job's index.
	System    string // see project.System.Description; empty in a recording, where it is system.yaml
	Stamp     Stamp
	Locatable []string // programs whose source lines can be located
	Answered  []string // keys of the --answer stubs that matched a call
	Unused    []string
	Questions []render.Question
	Includes  map[string][]string // maps a finding's name to the names merged into it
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
		Name: j.Name, Noun: j.Noun, Database: j.Database, Guessed: j.Guessed, SQL: j.SQL[:],
		Senders: j.Senders, Servers: j.Servers,
		Requests: j.Requests, Once: j.Once, Works: j.Works, IsSlow: j.IsSlow,
		Acts: j.Acts, Meets: j.Interleaves, IsInChain: j.IsInChain,
	}
	for _, before := range j.After {
		s.After = append(s.After, savedJobOf(before))
	}
	return s
}

// restore rebuilds the plan.Job as it was after calibration.
func (s savedJob) restore(system *project.System) (plan.Job, error) {
	j := system.JobNamed(s.Name)
	j.Senders = s.Senders
	j.Noun, j.Database, j.Guessed = s.Noun, s.Database, s.Guessed
	j.Requests, j.Once, j.Works, j.IsSlow = s.Requests, s.Once, s.Works, s.IsSlow
	j.Acts, j.Interleaves, j.IsInChain = s.Acts, s.Meets, s.IsInChain
	copy(j.SQL[:], s.SQL)
	for _, each := range s.After {
		before, err := each.restore(system)
		if err != nil {
			return j, err
		}
		j.After = append(j.After, before.Named())
	}
	if j.Requests {
		return j, system.RestoreClient(j.Name)
	}
	return j, nil
}

// NewJob creates the on-disk record for a job of a new session, including its calibration results. failedBefore lists
// the faults that caused anomalies in the previous session.
func NewJob(r inject.Result, needs timeline.Needs, failedBefore []string) *Job {
	s, calibration := r.Job.Setting, r.Job.Calibration
	index := Index{
		Options: s.Options, Job: savedJobOf(s.Job),
		Date: s.Date, Deadline: s.Deadline, StartCost: s.StartCost, Needs: needs,
		FailedBefore: failedBefore, OutOfTime: r.OutOfTime, Pace: r.Pace, Changes: r.Changes,
		Doubts: calibration.Doubts, Remarks: calibration.Remarks, FirstRun: calibration.FirstRun,
		Sent: [2]map[int]*history.Sent{sentOf(calibration.Data.Baseline), sentOf(calibration.Data.Later)},
	}
	return &Job{Index: index, Cache: r.Job.Cache}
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

// SetVerdict updates the index with the verdict's input and the faults that caused anomalies.
func (s *Job) SetVerdict(r inject.Result) {
	index := &s.Index
	index.Input = r.VerdictInput
	index.IsUnfinished = len(r.OutOfTime)+len(r.Verdict.RunRequests())+index.Input.Untried > 0 || index.Input.NoLongRuns
	index.Input.Runs, index.Runs = nil, s.Cache.Keys()
	index.Failed, index.Accepted, index.Untried = nil, r.Verdict.Accepted(), len(r.Plan.Applicable())
	for _, o := range r.Verdict.Outcomes() {
		if len(o.Proven()) > 0 {
			index.Failed = append(index.Failed, o.Fault.Key)
		}
		if o.Counts() {
			index.Untried--
		}
	}
}

// Close writes the index file. The session can't be loaded until all its jobs are closed.
func (s *Job) Close() error {
	if err := errors.Join(s.Cache.Err(), s.Cache.Write(indexFile, s.Index)); err != nil {
		return fmt.Errorf("save the histories: %w", err)
	}
	return nil
}

// readJob reads the nth job (zero-based) of the last session for an output directory.
func readJob(dir string, nth int) (*Job, error) {
	cached, err := runs.CacheAt(dir, nth)
	if err != nil {
		return nil, err
	}
	s := &Job{Cache: cached}
	if err := cached.Read(indexFile, &s.Index); err != nil {
		return nil, err
	}
	cached.SetKeys(s.Index.Runs)
	e := s.Index.Input.Calibration
	for i, h := range []history.History{e.Baseline, e.Later} {
		for _, op := range h.Operations {
			op.Sent = s.Index.Sent[i][op.ID]
		}
	}
	return s, nil
}

// verdictInput returns the saved input of verdict.Decide, with the runs loaded from the cache.
func (s *Job) verdictInput() (_ verdict.Input, err error) {
	input := s.Index.Input
	if input.Runs, err = s.Cache.All(); err != nil {
		return verdict.Input{}, err
	}
	return input, nil
}
