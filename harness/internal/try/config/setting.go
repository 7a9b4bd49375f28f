package config

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Setting is the configuration for running one job. It is passed by value; the settings of all jobs point to the same
// System.
type Setting struct {
	Options Options
	System  *project.System
	// Git describes the files changed by the pull request.
	Git project.Changes
	// Date is the virtual time at which each run starts. It is zero if the virtual clock is unavailable.
	Date time.Time
	// IsRejudging is true when a saved session is being re-evaluated, as by the `judge` command.
	IsRejudging bool

	Job plan.Job
	// IsDiscovering is true during the job's first fault-free runs, which may add stores to the system and whose
	// resource usage is measured.
	IsDiscovering bool
	// Purpose is the category to which the time of a run is charged.
	Purpose Purpose
	// StartCost is the CPU time that the programs need to start.
	StartCost time.Duration
	// Deadline is the real-time limit of each step: see timeline.Timeline.WithDeadline. It is generous until the first
	// runs have been timed.
	Deadline time.Duration

	invariant string // set by WithInvariant
	until     time.Duration
}

// Purpose is a category in the time breakdown that -v prints.
type Purpose int

// The purposes of runs.
const (
	ForCalibration Purpose = iota // any fault-free run without a more specific purpose
	ForSetup                      // --setup, and the creation of each run's stores
	ForBaseline
	ForFault
	ForConfirmation
	ForSourceLines
	Discarded // canceled, or repeated because a fake or store was missing
)

// For returns a copy of s with the given purpose.
func (s Setting) For(purpose Purpose) Setting {
	s.Purpose = purpose
	return s
}

// WithInvariant returns a copy of s whose scenarios check the named invariant, and keep advancing the clock while it is
// violated. For until, see step.Settle.
func (s Setting) WithInvariant(invariant string, until time.Duration) Setting {
	s.invariant, s.until = invariant, until
	return s
}

// firstDeadline is the step timeout used before any run has been timed.
const firstDeadline = 15 * time.Minute

// NewSetting returns a Setting with no job. It uses the real clock until Date is set.
func NewSetting(o Options, system *project.System) Setting {
	return Setting{Options: o, System: system, Deadline: firstDeadline}
}

// UseVirtualClock sets Date to the system's `clock.start`, or else to a time of today.
func (s *Setting) UseVirtualClock() {
	if s.Date = s.System.Loaded().Clock.Start.UTC(); s.Date.IsZero() {
		s.Date = scenario.StartOfRunsOn(realtime.Now())
	}
}

// Logf prints a progress message, prefixed with the job's name and with secrets redacted.
func (s Setting) Logf(format string, arguments ...any) {
	s.Options.Log(s.Job.Prefix(": ") + s.System.Conceal(fmt.Sprintf(format, arguments...)))
}

// WrapError adds the job's name and any pending advice to a NeedsInput error, and redacts secrets. Other errors are
// returned unchanged.
func (s Setting) WrapError(err error) error {
	cause, needsInput := errors.AsType[project.NeedsInput](err)
	if !needsInput {
		return err
	}
	text := s.System.Conceal(err.Error() + s.System.LastAdvice)
	if s.Job.Prefix("") != "" {
		text = fmt.Sprintf("job %s: %s", s.Job.Name, strings.ReplaceAll(text, "--job '", "--job '"+s.Job.Prefix(": ")))
	}
	return project.NeedsInput{Reason: errors.New(text), Job: s.Job.Name, AffectsAllJobs: cause.AffectsAllJobs}
}

// OrderWorkers records which programs are servers, and makes those start first. Job.Requests must be set before the
// call.
func (s *Setting) OrderWorkers(servers []string) {
	s.Job.Servers = servers
	s.Job.Workers = plan.ServersFirst(s.Job.Workers, servers)
	for _, worker := range s.Job.Workers {
		// Don't wait for readiness: another job may have defined that as listening on a port, and by then the worker
		// may already be processing this job.
		worker.Early = len(s.Options.Jobs.Entries) > 1 && !s.Job.Requests
	}
}

// Patience is how much virtual time may pass while a step waits for a breakpoint. If the baseline run took longer to
// reach the event, the script advances the clock first.
const Patience = 5 * time.Minute

// ScenarioOf builds a scenario from the steps that write adds, followed by one virtual day for the workers to finish.
func (s Setting) ScenarioOf(write func(*plan.Script)) *scenario.Scenario {
	script := plan.NewScript(s.Job)
	if len(s.System.Loaded().Databases.Entries) < 2 {
		script.Job.Database = ""
	}
	write(script)
	var checks []scenario.Step
	if s.invariant != "" {
		script.Thorough, script.Until = true, s.until
		checks = []scenario.Step{{Kind: "check", Action: &step.Check{Invariants: yaml.Text{Value: s.invariant}}}}
	}
	script.Settle()
	result := &scenario.Scenario{
		ID:       yaml.Text{Value: "tried"},
		Title:    "what is left",
		Deadline: s.Deadline,
		MaxWait:  Patience,
		Steps:    script.Steps,
		Expect:   checks,
	}
	if s.Job.IsSlow {
		result.MaxWait = plan.SlowJobTime
	}
	result.Clock.Start = s.Date
	return result
}
