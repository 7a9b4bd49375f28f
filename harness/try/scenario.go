package try

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// followUp is what a run does after the fault.
type followUp struct {
	restarts     int    // how often to restart the worker after it crashes by itself
	advanceClock bool   // the clock moves past every lease and delay, and the programs do what is due then
	newWorker    bool   // after that, another worker starts
	awaited      string // after that, the call or view that a timer of a worker may still complete
	mustRun      bool   // at the end, no worker may have crashed
	mustEnd      bool   // the worker must end by itself, and nothing else is waited for
}

// clockAdvances are applied one after the other: a retry may come after a minute, or after a day.
var clockAdvances = []string{"1h", "25h"}

// scenarioText is the scenario of a fault and what follows it.
func (t *trial) scenarioText(name, title string, a plannedFault, then followUp, expected []expectation) string {
	var text strings.Builder
	write := func(format string, arguments ...any) {
		fmt.Fprintln(&text, t.restOrUntil(fmt.Sprintf(format, arguments...)))
	}
	write("scenario: %s\ntitle: %s\nsystem: %s\nsteps:", name, scalar(title), t.system.name)
	for _, text := range t.job.sql {
		write("  - sql: {run: %s}", scalar(text))
	}
	if t.job.command && !t.job.sendsRequest {
		write("  - run: {program: %s}", jobProgram)
	}
	var running []string
	start := func(program, as string) {
		running = append(running, as)
		if program == as {
			write("  - start: {program: %s}", program)
		} else {
			write("  - start: {program: %s, as: %s}", program, as)
		}
	}
	waitForRest := func() { write("  - wait: {worker: [%s], rest: true}", strings.Join(running, ", ")) }
	for _, each := range t.workers() {
		start(each.name, each.name)
	}
	if t.job.sendsRequest {
		write("  - start: {program: %s}", jobProgram)
	}
	worker := cmp.Or(a.worker, t.workers()[0].name)
	if a.steps != nil {
		nth := ""
		if a.nth > 1 {
			nth = ", nth: " + strconv.Itoa(a.nth)
		}
		write("  - breakpoint: {worker: %s, event: %s%s, phase: %s}", worker, scalar(a.event), nth, a.phase)
		a.steps(write, a)
	}
	if a.lateCommit {
		t.addTwoJobs(write, a.isFault(), waitForRest)
	}
	for range then.restarts {
		write("  - check: {worker: %s, ended: {any: true}, within: 30s}\n  - start: {program: %s}", worker, worker)
	}
	if a.twoWorkers {
		if a.isFault() { // its steps have started the second one
			running = append(running, secondWorker(worker))
		} else {
			waitForRest()
			start(worker, secondWorker(worker))
		}
		waitForRest()
		start(worker, thirdWorker(worker))
	}
	if then.advanceClock {
		for i, by := range clockAdvances {
			waitForRest()
			// With rows, it also works for a worker that uses its own clock.
			write("  - advance: {by: %s, rows: true} # leases and retry delays of up to %[1]s are over", by)
			for _, each := range t.cronWorkers { // as cron would
				start(each, fmt.Sprintf("%s-later-%d", each, i+1))
			}
		}
	}
	if then.newWorker { // libraries look for abandoned jobs at start-up, and rarely afterwards
		waitForRest()
		start(worker, worker+"-new")
	}
	if then.awaited != "" {
		waitForRest() // the timers begin only when the program is up
	}
	for _, each := range expected {
		if then.awaited != "" && each.name() == then.awaited {
			write("  - check: %s, within: %s}", strings.TrimSuffix(each.text, "}"), longestTimer)
		}
	}
	if then.mustRun || t.Until != "" && !then.mustEnd {
		waitForRest()
	}
	if then.mustEnd {
		write("ends: now")
	}
	write("expect:")
	if then.mustEnd {
		write("  - check: {worker: %s, ended: {exit: 0}, within: %s}", worker, exitTimeout)
	}
	for _, each := range expected {
		write("  - check: %s", each.text)
	}
	return text.String()
}

// runFault runs a fault and what follows it. The programs may call a service that they never called before, such as
// an alert hook. That call is refused, which no real service would do. So runFault adds a fake for the service, and
// starts over.
func (t *trial) runFault(ctx context.Context, a plannedFault, then followUp) (r run, err error) {
	const name = "tried"
	text := t.scenarioText(name, "what is left", a, then, t.normal.expected)
	for range maxHosts {
		system := t.current()
		s, err := scenario.LoadText(step.All(), t.fileOf(name), []byte(text), system)
		if err != nil {
			return run{}, fmt.Errorf("a generated scenario is invalid, which is a bug in lostreply: %w", err)
		}
		s.Deadline, s.Heartbeats = stepTimeout, t.quiet.heartbeats()
		if then.awaited != "" {
			s.Deadline += longestTimer
		}
		if r = t.observe(ctx, s); ctx.Err() != nil {
			break
		}
		if err := t.addNewServices(&r); err != nil {
			r.whyNoFake = err.Error()
			break
		}
		if t.current() == system {
			break
		}
	}
	return r, nil
}

// stepTimeout bounds each step. A busy machine must not cause a finding.
const stepTimeout = 2 * time.Minute

// exitTimeout is how long to wait for a worker that normally exits by itself.
const exitTimeout = time.Minute
