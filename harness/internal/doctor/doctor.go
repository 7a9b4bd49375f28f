// Package doctor checks whether a machine can run lostreply. Instead of inspecting settings, it actually starts a
// program in a sandbox, and each kind of server.
package doctor

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Capability is the result of checking one requirement, such as Linux namespaces or PostgreSQL.
type Capability struct {
	Name string
	// Problem explains why the capability is unavailable, with a remedy if one is known. It is empty if the check
	// passed.
	Problem string
	// Optional is true if lostreply can test at least some programs without the capability.
	Optional bool
	// Purpose describes what the capability is used for.
	Purpose string
}

// Examine checks each capability, and calls found as soon as its result is known. It reports slow steps, such as
// downloads, to log.
func Examine(ctx context.Context, log func(string), found func(Capability)) (err error) {
	clock := Capability{Name: "clock", Purpose: "virtual time skips long waits", Optional: true}
	if problem := listenProblem(); problem != "" { // every other check would fail for the same reason
		found(Capability{Name: "listen", Problem: problem})
		if clock.Problem = ptraceProblem(); clock.Problem != "" {
			found(clock)
		}
		return nil
	}
	var mutex sync.Mutex
	var layerProblems []string
	addLayerProblem := func(problem string) {
		mutex.Lock()
		defer mutex.Unlock()
		if !slices.Contains(layerProblems, problem) {
			layerProblems = append(layerProblems, problem)
		}
	}
	shared, err := prepare.Open(prepare.Options{
		Effects: true, Log: log, HideMachineWarnings: true, OnLayerProblem: addLayerProblem,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()

	sandbox := Capability{Name: "namespaces", Purpose: "isolate programs from real services"}
	if err := shared.RequireSandbox(ctx); err != nil {
		sandbox.Problem = err.Error()
	} else {
		sandbox.Problem, _ = start(ctx, shared, "")
	}
	found(sandbox)
	layers := Capability{Name: "layers", Purpose: "isolate programs from real files", Optional: true}
	mutex.Lock()
	layers.Problem = strings.Join(layerProblems, "; ")
	mutex.Unlock()
	if sandbox.Problem != "" {
		layers.Problem = "they need namespaces"
	}
	found(layers)
	if why := shared.WhyRealClock(ctx); why != "" {
		clock.Problem = cmp.Or(ptraceProblem(), "programs run in real time: "+why)
	}
	found(clock)
	for _, kind := range all.Kinds {
		if kind.Magic != "" { // an embedded store has no server
			continue
		}
		store := Capability{Name: kind.Name, Purpose: "starts"}
		if store.Problem, store.Optional = start(ctx, shared, kind.Name); ctx.Err() != nil {
			return context.Cause(ctx)
		}
		found(store)
	}
	return nil
}

const startAndEnd = `{scenario: doctor, title: a program starts, system: doctor, steps: [start: {program: shell}],
expect: [check: {worker: shell, ended: {exit: 0}}]}`

// start runs a trivial program with a store of the given kind, or with none if kind is empty. It returns the problem,
// if any, and whether the cause is only that the server is not installed.
func start(ctx context.Context, shared *prepare.Shared, kind string) (problem string, isMissing bool) {
	dir, err := os.MkdirTemp("", "lostreply-doctor-")
	if err != nil {
		return err.Error(), false
	}
	defer os.RemoveAll(dir)
	s, err := scenarioIn(dir, kind)
	if err == nil {
		err = shared.Prepare(ctx, []*scenario.Scenario{s})
	}
	if err != nil {
		return err.Error(), false
	}
	result := runner.RunScenario(ctx, shared, s, runner.Hooks{})
	if result.Skipped != "" || result.Verdict == check.Pass {
		return result.Skipped, result.Skipped != ""
	}
	for _, entry := range result.Entries {
		if entry.Kind == report.Inconclusive {
			return entry.Text, false
		}
	}
	return "`sh -c :` has failed", false
}

func scenarioIn(dir, kind string) (*scenario.Scenario, error) {
	described := scenario.System{Name: yaml.Text{Value: "doctor"}, SafeWithoutSandbox: true}
	yaml.Set(&described.Programs, "shell", scenario.Program{
		Command: []yaml.Text{{Value: "sh"}, {Value: "-c"}, {Value: ":"}}, Databases: &[]yaml.Text{},
	})
	switch {
	case kind == "":
	case all.Named(kind).Key != "":
		described.AddServer(all.Named(kind).Key)
	default:
		yaml.Set(&described.Databases, "main", all.Named(kind).NewDatabase())
	}
	text := yaml.Print(yaml.Encode(described))
	if err := os.WriteFile(filepath.Join(dir, scenario.SystemFile), []byte(text), 0o600); err != nil {
		return nil, err
	}
	system, err := scenario.LoadSystem(dir)
	if err != nil {
		return nil, err
	}
	return scenario.LoadText(step.All(), filepath.Join(dir, "doctor.yaml"), []byte(startAndEnd), system)
}
