// Package scenario reads the files of lostreply (scenarios, systems, mutations), and finds their mistakes
// before anything is started.
//
// The structs in scenario.go, system.go and service.go define the files. Their doc tags become docs/LANGUAGE.md. Read
// them first. Then read load.go, which finds and decodes the files, and plan.go, which validates a scenario's steps.
package scenario

import (
	"cmp"
	"slices"
	"time"

	"lostreply/harness/scenario/yaml"
)

// defaultDeadline is the longest that a step may take if the scenario sets no deadline.
const defaultDeadline = 30 * time.Second

// Scenario is one scenario file. If the file has a matrix, each combination of its values is a Scenario.
type Scenario struct {
	At         yaml.Position           `key:"-"`
	ID         yaml.Text               `key:"scenario,required" pattern:"^[A-Za-z0-9][A-Za-z0-9_.-]*$" doc:"The scenario's short name, unique in its system."`
	Title      string                  `key:"title,required" doc:"One line: what happens, and what must be true then."`
	SystemName yaml.Text               `key:"system,required" doc:"The system's name."`
	Variant    yaml.Text               `key:"variant" doc:"The variant that a negative control runs against."`
	Clock      string                  `key:"clock" enum:"frozen,moving,real" doc:"How the databases' clock runs. Default: the system's."`
	Deadline   time.Duration           `key:"deadline" doc:"Time limit for each step. Default: 30s."`
	Tags       []yaml.Text             `key:"tags" doc:"For --tag. A scenario tagged slow runs only if you name its path or tag."`
	Limits     []string                `key:"limits" doc:"What the scenario does not prove."`
	Matrix     yaml.Map[[]yaml.Value]  `key:"matrix" doc:"Values for ${matrix.NAME}. The scenario runs once for each combination, as ID[NAME=VALUE]."`
	Services   yaml.Map[[]ScriptEntry] `key:"services" doc:"Scripts of answers for calls, such as stripe.pay."`
	Ends       string                  `key:"ends" enum:"now" doc:"Run expect at once, even if workers are still busy."`
	Steps      []Step                  `key:"steps,required" doc:"The steps, in order."`
	Expect     []Step                  `key:"expect" doc:"Checks at the end. All read the same snapshot."`

	// File is the path of the scenario file.
	File string `key:"-"`
	// Case names the combination of the matrix, such as "reply=hang". It is empty without a matrix.
	Case string `key:"-"`
	// Source holds the lines of the file.
	Source []string `key:"-"`
	// Version is a hash of what the scenario does and checks. See versionOf.
	Version string `key:"-"`
	// MustFail are the titles of the checks that must fail. It is set if the scenario is a copy that runs against a
	// variant (see variantCases). All other checks must pass.
	MustFail []string `key:"-"`
	// DiscoveryOnly is true for a run of `try` that checks nothing. It only shows how the workers poll for jobs.
	DiscoveryOnly bool `key:"-"`
	// Heartbeats are the writes and calls that programs make even without a job. Each key is the name of a program, a
	// space, and the label of an event. Only `try` sets them.
	Heartbeats map[string]bool `key:"-"`
	// System is the system that the scenario is for.
	System *System `key:"-"`

	planned  *planResult
	document *yaml.Node    // the outermost mapping, with the values of the matrix put in
	warnings yaml.Problems // for lint
}

// Name returns the scenario's short name, with its combination of the matrix.
func (s *Scenario) Name() string {
	if s.Case == "" {
		return s.ID.Value
	}
	return s.ID.Value + "[" + s.Case + "]"
}

// HasTag returns true if the scenario has the tag.
func (s *Scenario) HasTag(tag string) bool {
	return slices.ContainsFunc(s.Tags, func(t yaml.Text) bool { return t.Value == tag })
}

// SlowTag marks scenarios that run only if a user names their path or tag.
const SlowTag = "slow"

// IsSlow returns true if the scenario has the SlowTag.
func (s *Scenario) IsSlow() bool { return s.HasTag(SlowTag) }

// ClockMode returns how the databases' clock runs: ClockFrozen, ClockMoving or ClockReal.
func (s *Scenario) ClockMode() string {
	return cmp.Or(s.Clock, s.System.Clock, ClockMoving)
}

// StepTimeout returns the longest that a step of the scenario may take.
func (s *Scenario) StepTimeout() time.Duration {
	return cmp.Or(s.Deadline, defaultDeadline)
}
