// Package try finds out by itself what a worker does, and what goes wrong after a crash or a lost reply. For each
// finding it writes a scenario, which fails until the worker is fixed.
//
// Start reading at Run. judge.go decides what is a finding, and inconclusive.go what is inconclusive. leases.go handles
// work that waits for a lease or a timer.
package try

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/fixture"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/story"
)

// Options say what to try, and how.
type Options struct {
	// Programs are the workers, in the order in which they are started.
	Programs []Program
	// Setup is the command that makes the tables, such as 'npm run migrate'. It is empty if the worker makes them.
	Setup string
	// Jobs are SQL or a command that gives the worker something to do. Without any, Run finds out by itself.
	Jobs []string
	// Until is SQL that is true once the work is done. Only a worker that never comes to rest needs it.
	Until string
	// Answers are the fakes' reply bodies, by method and path: "POST /v1/x".
	Answers map[string]string
	// ExactlyOnce also reports calls that are repeated with the same idempotency key, except at ready-made services:
	// others may ignore keys.
	ExactlyOnce bool
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// ListFaults makes Run name each fault before it tries them.
	ListFaults bool
	// RecordOnly makes Run write a scenario of what the worker does without a fault, and try nothing.
	RecordOnly bool
	// Shard is the part of the faults that is tried, from 1 to Shards. Both are 0 to try all.
	Shard, Shards int
	// Folder is the folder for the scenarios and the report.
	Folder string
	// Rerun is the command that runs a scenario again, for the report.
	Rerun report.Rerun
	// Say is called with each thing that Run has found out about the worker.
	Say func(text string)
	// Found is called for each finding as soon as it is confirmed. Its Times is still 0.
	Found func(Finding)
	// Progress is called after each fault, and never twice at the same time. Now says what was or is being done.
	Progress func(done, planned int, now string)
}

// Program is a command with a name.
type Program struct {
	Name, Command string
	// Env is added to the environment.
	Env map[string]string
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

	shared *fixture.Shared
	system system           // what system.yaml says
	loaded *scenario.System // the same, as scenarios use it
	mutex  sync.Mutex       // for system, loaded and baselines

	job         job
	table       string   // in which the worker looks for work; empty if it looks elsewhere, or --job gives it some
	unit        string   // the noun for a piece of work: order, letter, job, run
	commits     int      // how often the --job command commits; the last commit makes the job visible
	cronWorkers []string // workers that do what is due and exit; restarted after the clock moves

	beforeQuiet    run             // the database before the workers of quiet start
	quiet          run             // the workers, with nothing to do
	beforeBusy     run             // the database with the job, before any worker starts
	busy           run             // the workers, with work
	views          []view          // the values that show whether the work was done
	heartbeatCalls map[string]bool // calls that do not depend on the work, such as a heartbeat: they are not compared
	normal         baseline        // the final state without a fault

	baselines   map[extras]func() (baseline, error) // for runs with more workers, jobs or time
	findings    map[string]*Finding                 // by outcome.findingKey
	notTested   []string
	written     map[string]bool // files of scenarios
	findingRuns []report.Result // a run of each finding

	sayTimer, sayRestless sync.Once // each notice about a long wait is printed once
}

func (t *trial) say(format string, arguments ...any) { t.Say(fmt.Sprintf(format, arguments...)) }

// workers returns the programs that are tried.
func (t *trial) workers() []program {
	return slices.DeleteFunc(slices.Clone(t.system.programs), func(p program) bool {
		return p.name == setupProgram || p.name == jobProgram
	})
}

// current is the system as it is known now. It is replaced when the workers call a new service.
func (t *trial) current() *scenario.System {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	return t.loaded
}

// saveSystem writes system.yaml, and loads it.
func (t *trial) saveSystem() (err error) {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.loaded, err = t.system.save(t.Folder)
	return err
}

func (t *trial) fileOf(name string) string { return filepath.Join(t.Folder, name+".yaml") }

// Run tries a worker. Its error is NeedsInput if the caller must supply more options.
func Run(ctx context.Context, shared *fixture.Shared, options Options) (result Report, err error) {
	t := &trial{
		Options: options, started: time.Now(), shared: shared, heartbeatCalls: map[string]bool{},
		baselines: map[extras]func() (baseline, error){},
		findings:  map[string]*Finding{}, written: map[string]bool{},
	}
	if err := checkFolder(t.Folder); err != nil {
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
	}()
	if err := t.learn(ctx); err != nil {
		return Report{}, err
	}
	points := pointsIn(&t.busy, &t.quiet)
	if len(points) == 0 {
		hint := ""
		if hosts := t.hosts(); hosts != "" {
			hint = "\nA --job command can send requests to " + hosts
		}
		return Report{}, needsInputf("your worker ignored the job. Add one that it handles: --job \"insert into …\"%s%s",
			hint, t.busy.jobOutput())
	}
	t.say("it %s", t.describeWork())
	if err := t.learnBaseline(ctx); err != nil {
		return Report{}, err
	}
	if err := t.removeStaleScenarios(); err != nil {
		return Report{}, err
	}
	if t.RecordOnly {
		file, err := t.writeScenario(&outcome{normal: t.normal},
			"# What the worker does when nothing goes wrong. Add a breakpoint and a kill to it.\n")
		t.say("wrote %s and %s", t.current().File, file)
		return Report{}, err
	}
	if hosts := t.hosts(); hosts != "" && !t.job.command {
		t.notTested = append(t.notTested, "requests to "+hosts+" (--job 'curl …' sends one)")
	}
	planned, err := t.plan(ctx, points)
	if err != nil {
		return Report{}, err
	}
	outcomes, err := t.explore(ctx, planned)
	if err != nil {
		return Report{}, err
	}
	result, err = t.report(outcomes)
	result.Planned = len(planned)
	picture, drawErr := t.draw()
	result.Picture = picture
	return result, errors.Join(err, drawErr)
}

// initSystem fills in the system from the options.
func (t *trial) initSystem() error {
	workDir, err := os.Getwd()
	if err != nil {
		return fmt.Errorf("locate the worker's folder: %w", err)
	}
	folder, err := filepath.Abs(t.Folder)
	if err == nil {
		t.system.workDir, err = filepath.Rel(folder, workDir)
	}
	if err != nil {
		return fmt.Errorf("locate the worker's folder: %w", err)
	}
	t.system.name = nameFrom(filepath.Base(workDir), "-")
	if t.Setup != "" {
		t.system.setup = true
		t.system.programs = append(t.system.programs, program{name: setupProgram, command: t.Setup})
	}
	for _, each := range t.Programs {
		t.system.programs = append(t.system.programs, program{name: each.Name, command: each.Command, env: each.Env})
	}
	for _, each := range t.Jobs {
		t.parseJob(each)
		t.unit = "job"
	}
	for _, name := range scenario.ReadyMadeNames() {
		t.system.services = append(t.system.services, service{name: name})
	}
	if t.Until != "" {
		t.system.facts = []fact{{allDone, "sql: " + scalar(t.Until)}}
	}
	return nil
}

// plan chooses the faults, the most harmful first.
func (t *trial) plan(ctx context.Context, points []point) ([]plannedFault, error) {
	all := planFaults(points)
	if ok, err := t.canCommitLate(ctx); err != nil {
		return nil, err
	} else if ok {
		all = append(all, t.lateCommitFault())
	}
	all = t.inShard(all)
	if limit := cmp.Or(t.MaxFaults, len(all)); limit < len(all) {
		t.say("trying %d of %d faults, the most harmful ones (--max-faults 0 tries all)", limit, len(all))
		t.notTested = append(t.notTested, fmt.Sprintf("%d less harmful faults (--max-faults 0)", len(all)-limit))
		all = all[:limit]
	} else {
		t.say("trying %d faults, such as crashes and lost replies", len(all))
	}
	if t.ListFaults {
		for _, each := range all {
			t.say("  %s", each)
		}
	}
	return all, nil
}

// hosts returns the addresses to which a job can send requests; empty if no program listens.
func (t *trial) hosts() string {
	var hosts []string
	for _, each := range t.system.programs {
		if each.serves {
			hosts = append(hosts, "http://"+each.name)
		}
	}
	return strings.Join(hosts, " and ")
}

// inShard returns the faults of the shard. It selects them by a hash, not by their position in the list: a worker with
// several connections does things in another order on each machine.
func (o Options) inShard(all []plannedFault) []plannedFault {
	if o.Shards == 0 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(a plannedFault) bool {
		sum := sha256.Sum256(fmt.Append(nil, a.worker, a.event, a.nth, a.name))
		return int(binary.BigEndian.Uint32(sum[:]))%o.Shards != o.Shard-1
	})
}

// describeWork says what the worker does with its work: each thing once, in order.
func (t *trial) describeWork() string {
	var parts, tables []string
	seen, heartbeats := map[string]bool{}, t.quiet.heartbeats()
	flushTables := func() {
		if len(tables) > 0 {
			parts = append(parts, "changes "+strings.Join(slices.Compact(slices.Sorted(slices.Values(tables))), " and "))
			tables = nil
		}
	}
	for _, e := range t.busy.result.History {
		table, writes := story.Writes(e.Label)
		switch {
		case e.Phase != fault.Reply || e.Idle || seen[e.Label] || heartbeats[e.Worker+" "+e.Label]:
		case e.Kind == fault.Call && !story.Reads(e.Label) && len(e.Names) > 0:
			flushTables()
			seen[e.Label] = true
			service, _, _ := strings.Cut(e.Names[0], ".")
			if call, _ := t.current().Call(e.Names[0]); service == scenario.MailName && len(call.Says) > 0 {
				parts = append(parts, call.Says[0])
			} else {
				parts = append(parts, fmt.Sprintf("calls %s at %s", e.Label, t.current().ServiceName(service)))
			}
		case e.Server != "" && e.Access == fault.Changes:
			flushTables()
			parts, seen[e.Label] = append(parts, story.RequestText(e)), true
		case e.Kind == fault.Query && writes && !seen[table]:
			tables, seen[table] = append(tables, table), true
		}
	}
	flushTables()
	return strings.Join(parts, ", then ")
}
