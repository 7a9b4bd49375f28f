package try

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// followUp is what a run does after the fault.
type followUp struct {
	restarts     int  // how often to restart the worker after it crashes by itself
	advanceClock bool // the clock moves past every lease and delay, and the programs do what is due then
	newWorker    bool // after that, another worker starts
	mustRun      bool // at the end, no worker may have crashed
	mustEnd      bool // the worker must end by itself, and nothing else is waited for
}

// clockAdvances are applied one after the other: a retry may come after a minute, or after a day.
var clockAdvances = []string{"1h", "22h"}

// scenarioWriter writes the YAML of a scenario.
type scenarioWriter struct {
	strings.Builder
	running []string // the workers that it has started
}

// item writes a step or a check.
func (w *scenarioWriter) item(format string, arguments ...any) {
	fmt.Fprintf(w, "  - "+format+"\n", arguments...)
}

func (w *scenarioWriter) start(program, as string) {
	if !slices.Contains(w.running, as) {
		w.running = append(w.running, as)
	}
	if program == as {
		w.item("start: {program: %s}", program)
	} else {
		w.item("start: {program: %s, as: %s}", program, as)
	}
}

// waitFor waits until a worker, or a YAML list of workers, has nothing more to do.
func (w *scenarioWriter) waitFor(workers string) {
	w.item("wait: {worker: %s, rest: true}", workers)
}

func (w *scenarioWriter) waitForAll() { w.waitFor("[" + strings.Join(w.running, ", ") + "]") }

// scenarioText is the scenario of a fault and what follows it.
func (t *trial) scenarioText(name, title string, f plannedFault, then followUp, expected []expectation) string {
	w := &scenarioWriter{}
	worker := cmp.Or(f.worker, t.workers()[0].name)
	fmt.Fprintf(w, "scenario: %s\ntitle: %s\nsystem: %s\nquiet: %s\nsteps:\n", name, scalar(title), t.system.name, quiet)
	t.writeStart(w)
	t.writeFault(w, worker, f, then.restarts)
	t.writeFollowUp(w, worker, then)
	if then.mustEnd {
		w.WriteString("ends: now\n")
	}
	w.WriteString("expect:\n")
	if then.mustEnd {
		w.item("check: {worker: %s, ended: {exit: 0}, within: %s}", worker, exitTimeout)
	}
	for _, each := range expected {
		w.item("check: %s", each.text)
	}
	return withPlaceholders(w.String(), t.secrets)
}

// writeStart adds the job, and starts the workers.
func (t *trial) writeStart(w *scenarioWriter) {
	for _, text := range t.job.sql {
		w.item("sql: {run: %s}", scalar(text))
	}
	if t.job.command && !t.job.sendsRequest {
		w.item("run: {program: %s}", jobProgram)
	}
	for _, each := range t.workers() {
		w.start(each.name, each.name)
	}
	if t.job.sendsRequest {
		w.item("start: {program: %s}", jobProgram)
	}
}

// writeFault writes the steps of the fault. For a baseline, it adds the same workers and jobs, but no fault.
func (t *trial) writeFault(w *scenarioWriter, worker string, f plannedFault, restarts int) {
	if f.steps != nil {
		nth := ""
		if f.nth > 1 {
			nth = ", nth: " + strconv.Itoa(f.nth)
		}
		w.item("breakpoint: {worker: %s, event: %s%s, phase: %s}", worker, scalar(f.event), nth, f.phase)
		f.steps(w, worker)
	}
	if f.lateCommit {
		t.addTwoJobs(w, f.isFault())
	}
	for range restarts {
		w.item("check: {worker: %s, ended: {any: true}, within: 30s}", worker)
		w.start(worker, worker)
	}
	if f.twoWorkers {
		if !f.isFault() { // with a fault, f.steps has already started the second worker
			w.waitForAll()
			w.start(worker, secondWorker(worker))
		}
		w.waitForAll()
		w.start(worker, thirdWorker(worker))
	}
}

// writeFollowUp gives the workers the chance to finish the work.
func (t *trial) writeFollowUp(w *scenarioWriter, worker string, then followUp) {
	if then.advanceClock {
		for i, by := range clockAdvances {
			w.waitForAll()
			w.item("advance: {by: %s, pause: true} # leases and retry delays of up to %[1]s are over", by)
			for _, each := range t.cronWorkers { // as cron would
				w.start(each, fmt.Sprintf("%s-later-%d", each, i+1))
			}
		}
	}
	if then.newWorker { // libraries look for abandoned jobs at start-up, and rarely afterwards
		w.waitForAll()
		w.start(worker, worker+"-new")
	}
	if then.mustRun {
		w.waitForAll()
	}
}

// runFault runs a fault and what follows it. The programs may call a service that they never called before, such as
// an alert hook. That call is refused, which no real service would do. So runFault adds a fake for the service, and
// starts over.
func (t *trial) runFault(ctx context.Context, f plannedFault, then followUp) (r observation, err error) {
	const name = "tried"
	text := t.scenarioText(name, "what is left", f, then, t.baseline.expected)
	for range maxHosts {
		system := t.loadedSystem()
		s, err := scenario.LoadText(step.All(), t.fileOf(name), []byte(text), system)
		if err != nil {
			return observation{}, fmt.Errorf("a generated scenario is invalid, which is a bug in lostreply: %w", err)
		}
		s.Deadline = stepTimeout
		if r = t.observe(ctx, s); ctx.Err() != nil {
			break
		}
		if err := t.addNewServices(&r); err != nil {
			r.whyNoFake = err.Error()
			break
		}
		if t.loadedSystem() == system {
			break
		}
	}
	return r, nil
}

// quiet is how long no new effect must have come, for the workers to be at rest.
const quiet = 15 * time.Second

// stepTimeout bounds each step. A busy machine must not cause a finding.
const stepTimeout = 2 * time.Minute

// exitTimeout is how long to wait for a worker that normally exits by itself.
const exitTimeout = time.Minute
