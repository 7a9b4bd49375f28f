// Package try finds out by itself what a worker does, and what goes wrong after a crash or a lost reply. For each
// finding it writes a scenario, which fails until the worker is fixed.
//
// Start reading at Run. Its stages are in these files:
//
//   - learn.go and job.go run the worker, add a fake for each service that it calls, and give it a job
//   - baseline.go and facts.go learn what a run without a fault leaves behind
//   - points.go and faults.go choose the faults; scenario.go turns each into a scenario, and inject.go runs them
//   - judge.go compares each run with the baseline; leases.go lets time pass if work is left
//   - report.go and explain.go describe the findings; secrets.go keeps secrets out of all that is written
package try

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario"
)

// Options say what to try, and how.
type Options struct {
	// Programs are the workers, in the order in which they are started.
	Programs []Program
	// Setup is the command that makes the tables, such as 'npm run migrate'. It is empty if the worker makes them.
	Setup string
	// Jobs are SQL or a command that gives the worker something to do. Without any, Run finds out by itself.
	Jobs []string
	// Answers are the fakes' reply bodies, by method and path: "POST /v1/x".
	Answers map[string]string
	// ExactlyOnce counts a replay as a second call, because the real service may ignore idempotency keys. It does not
	// apply to ready-made services, which are known to honour keys.
	ExactlyOnce bool
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// ListFaults makes Run name each fault before it tries them.
	ListFaults bool
	// Shard is the part of the faults that is tried, from 1 to Shards. Both are 0 to try all.
	Shard, Shards int
	// Folder is the folder for the scenarios and the report.
	Folder string
	// Rerun is the command that runs a scenario again, for the report.
	Rerun report.Rerun
	// Say is called with each thing that Run has found out about the worker.
	Say func(text string)
	// Found is called for each finding as soon as it is confirmed. Finding.Faults is still 0 then.
	Found func(Finding)
	// Progress is called after each fault, and never twice at the same time. `activity` is a short text to show.
	Progress func(done, planned int, activity string)
}

// Program is a command with a name.
type Program struct {
	Name, Command string
	// Compose is FILE:SERVICE, if the command and its variables come from a Compose file.
	Compose string
}

// Finding is one thing that goes wrong, with all faults that lead to it.
type Finding struct {
	Headline string   `json:"headline"`      // CHARGED TWICE
	Summary  string   `json:"summary"`       // 1 order, 2 charges
	Story    []string `json:"story"`         // what the workers did, and what went wrong, line by line
	Why      string   `json:"why,omitempty"` // empty if no rule applies
	Fix      string   `json:"fix,omitempty"`
	Faults   int      `json:"faults"` // how many faults end like this
	File     string   `json:"file"`   // the scenario that shows it
}

// Report is the result of Run.
type Report struct {
	// Tried is how many of the Planned faults were tried: fewer after an interruption.
	Tried    int       `json:"tried"`
	Planned  int       `json:"planned"`
	Findings []Finding `json:"findings"`
	// Picture is the file of the page that shows the findings; empty without any.
	Picture string `json:"picture,omitempty"`
	// Repeats counts, by service, the faults after which a call was repeated with the same key and took effect once.
	Repeats map[string]int `json:"repeats,omitempty"`
	// NotTested is what was left out, such as an address for which there is no fake.
	NotTested []string `json:"not_tested,omitempty"`
	// Inconclusive lists the faults that proved nothing, each with the reason.
	Inconclusive []string `json:"inconclusive,omitempty"`
}

// trial is the state of one call of Run.
type trial struct {
	Options
	started time.Time

	shared  *run.Shared
	system  system           // what system.yaml says
	loaded  *scenario.System // the same, as scenarios use it
	secrets *secret.Set      // what no file and no message may contain; only learn changes it
	mutex   sync.Mutex       // for system, loaded and baselines

	job         job
	jobTable    string   // the table that the worker polls; empty if it polls elsewhere, or --job adds the job
	jobNoun     string   // what messages call a job: order, letter, job, run
	commits     int      // how often the --job command commits; the last commit makes the job visible
	cronWorkers []string // workers that do what is due and exit; restarted after the clock moves

	beforeNoJobRun observation     // the database before noJobRun's workers start; see also learnHeartbeats
	noJobRun       observation     // shows the heartbeats
	beforeJobRun   observation     // the database with the job, before any worker starts
	jobRun         observation     // shows what the workers do with the job
	facts          []fact          // the values that show whether the work was done
	heartbeatCalls map[string]bool // calls that occur without a job, or whose number varies; they are not compared
	baseline       baseline        // the final state without a fault

	baselines   map[extras]func() (baseline, error) // for runs with more workers, jobs or time
	findings    map[string]*Finding                 // by outcome.findingKey
	notTested   []string
	written     map[string]bool // the scenario files that this trial has written
	findingRuns []report.Result // a run of each finding

}

func (t *trial) say(format string, arguments ...any) {
	t.Say(t.secrets.Conceal(fmt.Sprintf(format, arguments...)))
}

// workers returns the programs under test: all except those of --setup and --job.
func (t *trial) workers() []program {
	return slices.DeleteFunc(slices.Clone(t.system.programs), func(p program) bool {
		return p.name == setupProgram || p.name == jobProgram
	})
}

func (t *trial) fileOf(name string) string { return filepath.Join(t.Folder, name+".yaml") }

// Run tries a worker. Its error is NeedsInput if the caller must supply more options.
func Run(ctx context.Context, shared *run.Shared, options Options) (result Report, err error) {
	t := &trial{
		Options: options, started: time.Now(), shared: shared, heartbeatCalls: map[string]bool{},
		baselines: map[extras]func() (baseline, error){},
		findings:  map[string]*Finding{}, written: map[string]bool{},
	}
	if err := checkFolder(t.Folder); err != nil {
		return Report{}, NeedsInput{err}
	}
	if err := t.findSecrets(); err != nil {
		return Report{}, NeedsInput{err}
	}
	if err := t.initSystem(); err != nil {
		return Report{}, err
	}
	old, _ := os.ReadFile(filepath.Join(t.Folder, scenario.SystemFile))
	if err = t.saveSystem(); err != nil {
		return Report{}, err
	}
	defer func() {
		if err != nil {
			t.restoreFolder(old)
		}
		if errors.As(err, new(NeedsInput)) {
			err = NeedsInput{errors.New(t.secrets.Conceal(err.Error()))}
		}
	}()
	if err := t.learn(ctx); err != nil {
		return Report{}, err
	}
	points := t.jobRun.points(t.noJobRun.heartbeats())
	if len(points) == 0 {
		hint := ""
		if hosts := t.hosts(); hosts != "" {
			hint = "\nA --job command can send requests to " + hosts
		}
		return Report{}, needsInputf("your worker ignored the job. Add one that it handles: --job \"insert into …\"%s%s",
			hint, t.jobRun.jobOutput())
	}
	t.say("it %s", t.describeWork())
	if err := t.learnBaseline(ctx); err != nil {
		return Report{}, err
	}
	if err := t.removeStaleScenarios(); err != nil {
		return Report{}, err
	}
	if hosts := t.hosts(); hosts != "" && !t.job.command {
		t.notTested = append(t.notTested, "requests to "+hosts+" (--job 'curl …' sends one)")
	}
	planned, err := t.plan(ctx, points)
	if err != nil {
		return Report{}, err
	}
	outcomes, err := t.injectAll(ctx, planned)
	if err != nil {
		return Report{}, err
	}
	result, err = t.report(outcomes)
	result.Planned = len(planned)
	picture, drawErr := t.writePictures()
	result.Picture = picture
	return result, errors.Join(err, drawErr)
}

// hosts returns the addresses to which a job can send requests; empty if no program listens.
func (t *trial) hosts() string {
	var hosts []string
	for _, each := range t.system.programs {
		if each.listens {
			hosts = append(hosts, "http://"+each.name)
		}
	}
	return strings.Join(hosts, " and ")
}
