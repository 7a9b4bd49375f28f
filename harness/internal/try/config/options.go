// Package config defines the configuration that every stage of `try` reads. [Options] holds the command-line options.
// [Setting] combines them with one job and everything else that the job's runs depend on.
package config

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario/yaml"
)

// Options holds the command-line options and progress callbacks of a `try` session.
type Options struct {
	// Flags is what the command line says about the system. [Open] derives Subject from it and from system.yaml.
	Flags project.Flags `json:"-"`
	project.Subject
	render.Output
	// Variant names the variant of the system to test; empty for none.
	Variant string
	// MaxFaults limits the number of faults; 0 means no limit.
	MaxFaults int
	// Time is the time budget, counted from the end of the setup. No new fault starts after it. 0 means no limit.
	Time time.Duration
	// Began returns the start of the time budget. Package try sets it to a function that remembers the time of its
	// first call, at the first step of the first run.
	Began func() time.Time `json:"-"`
	// All also injects the low-priority faults, which rarely reveal a new bug: see planner.Extra.
	All bool
	// Base is the base branch or commit of the pull request. If empty, origin/main or a similar default is used.
	Base string
	// Scratch, if set, selects a separate run cache, so that the runs of the last session are not overwritten.
	Scratch string `json:"-"`
	// Fresh repeats the calibration runs even if those of the previous session could be reused.
	Fresh bool
	// Only and Skip filter faults by kind: see plan.Kinds. An empty Only selects all kinds.
	Only, Skip []string
	// Parallel is the number of concurrent runs. 0 derives it from the available cores and memory.
	Parallel int
	// ListFaults prints the planned faults before injecting them.
	ListFaults bool
	// Log receives progress messages for the user. It may be called from any goroutine.
	Log func(text string) `json:"-"`
	// Show is like Log, for lines that must not be wrapped or prefixed.
	Show func(text string) `json:"-"`
	// Found is called as soon as a finding is confirmed, from any goroutine. Later faults may extend the finding.
	Found func(render.Finding) `json:"-"`
	// Unfinished is like Found, for a provisional finding: the job is incomplete after one virtual day, and the 32-day
	// run is still pending.
	Unfinished func(render.Finding) `json:"-"`
	// Stage is called when a calibration stage begins. Progress is called before the first fault and after each run.
	// WaitsFor is called whenever the oldest active run starts waiting for something else. Progress and WaitsFor may be
	// called from any goroutine.
	Stage    func(name string) `json:"-"`
	Progress func(Progress)    `json:"-"`
	WaitsFor func(what string) `json:"-"`
}

// Progress is the state of fault injection.
type Progress struct {
	// Done and Planned count faults, without the inconclusive ones.
	Done, Planned int
	// IsCalibrating is true while calibration runs compete with the faults for CPU, and may add to Planned.
	IsCalibrating bool
	// Deadline is when --time expires. It is zero if there is no limit.
	Deadline time.Time
}

// Excludes reports whether --only or --skip filters out a planned fault. A fault in a job that Stripe initiates, such
// as a renewal, also has the kind "stripe". --only selects such a fault by that kind alone.
func (o Options) Excludes(p plan.Planned) bool {
	kind := p.Name
	if p.InvolvesStripe() {
		kind = planner.Stripe
	}
	return slices.Contains(o.Skip, p.Name) || o.Skips(kind)
}

// NeedsAll reports whether a planned fault is left out for lack of --all.
func (o Options) NeedsAll(p plan.Planned) bool {
	isNamed := p.IsRare && slices.Contains(o.Only, p.Name)
	return p.Round == planner.Extra && !o.All && !isNamed
}

// Skips reports whether Only or Skip filters out a kind of fault.
func (o Options) Skips(kind string) bool {
	return slices.Contains(o.Skip, kind) || len(o.Only) > 0 && !slices.Contains(o.Only, kind)
}

// CheckKinds returns a NeedsInput error if Only or Skip contains an unknown kind of fault.
func (o Options) CheckKinds() error {
	for _, name := range slices.Concat(o.Only, o.Skip) {
		if !slices.Contains(plan.Kinds(), name) {
			return project.NeedsInputf("%s", yaml.Unknown("kind of fault", name, plan.Kinds()))
		}
	}
	return nil
}

// Open builds the system description that all jobs share, and sets o.Subject. It returns a NeedsInput error if a file
// or a flag is invalid.
func Open(o *Options) (*project.System, error) {
	dir, err := project.OpenDir(o.Folder, len(o.Flags.Programs) == 0)
	if err != nil {
		return nil, project.NeedsInput{Reason: err}
	}
	if len(o.Flags.OpenAPI) > 0 {
		o.Stage("reading " + strings.Join(o.Flags.OpenAPI, " and "))
	}
	system, err := project.Open(dir, o.Flags)
	if err != nil {
		return nil, project.NeedsInput{Reason: err}
	}
	if variants := system.Loaded().VariantNames(); o.Variant != "" && !slices.Contains(variants, o.Variant) {
		return nil, project.NeedsInputf("%s", yaml.Unknown("variant", o.Variant, variants))
	}
	o.Subject = system.Subject
	return system, nil
}

// CacheKey returns the path that identifies the session's run cache.
func (o Options) CacheKey() string { return filepath.Join(o.Folder, o.Scratch) }

// HasTime reports whether --time still allows new work to start.
func (o Options) HasTime() bool { return o.Time == 0 || realtime.Since(o.Began()) < o.Time }
