package run

import (
	"context"
	"fmt"
	"path"
	"runtime"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/scenario"
	"lostreply/harness/variant/build"
)

// buildKey identifies a built program. Its mutation is empty for the unchanged program.
type buildKey struct {
	build.Program
	mutationsFolder, mutation string
}

// VariantOf returns the variant that a scenario runs against; empty for the system without changes.
func (shared *Shared) VariantOf(s *scenario.Scenario) string {
	if shared.options.Variant != "" {
		return shared.options.Variant
	}
	return s.Variant.Value
}

// programOf returns a program with the scenario's variant applied.
func (shared *Shared) programOf(s *scenario.Scenario, name string) scenario.Program {
	return s.System.ProgramWithVariant(name, shared.VariantOf(s))
}

// Build builds the Go programs of the scenarios' systems before any scenario runs.
func (shared *Shared) Build(ctx context.Context, scenarios []*scenario.Scenario) error {
	return shared.prepareBuilds(ctx, shared.runnable(ctx, scenarios), func(string) {})
}

// prepareBuilds builds every Go program of the scenarios' systems. It logs a line for each build.
func (shared *Shared) prepareBuilds(ctx context.Context, scenarios []*scenario.Scenario, log func(line string)) error {
	names := map[buildKey]string{}
	for _, s := range scenarios {
		for _, name := range s.System.Programs.Names() {
			program := shared.programOf(s, name)
			if program.Build == nil {
				continue
			}
			key, err := shared.buildKey(s, &program)
			if err != nil {
				return err
			}
			names[key] = buildName(s, key)
		}
	}
	var building errgroup.Group
	building.SetLimit(runtime.NumCPU())
	var started atomic.Int64 // how many builds have begun, or needed no work
	for key, name := range names {
		building.Go(func() error {
			number := started.Add(1)
			_, err := shared.build(ctx, key, func() {
				log(fmt.Sprintf("building %s (%d of %d)", name, number, len(names)))
			})
			return err
		})
	}
	return building.Wait()
}

// buildName is the name of a build in the log.
func buildName(s *scenario.Scenario, key buildKey) string {
	if key.mutation == "" {
		return s.System.Name.Value
	}
	return s.System.Name.Value + " with mutation " + key.mutation
}

func (shared *Shared) buildKey(s *scenario.Scenario, program *scenario.Program) (buildKey, error) {
	root, err := scenario.ModuleRoot(s.System.Folder)
	if err != nil {
		return buildKey{}, fmt.Errorf("build %s: %w", program.Build.Go.Value, err)
	}
	key := buildKey{mutationsFolder: s.System.MutationsFolder(), Program: build.Program{
		Root: root, Package: program.Build.Go.Value, Settings: strings.Join(program.BuildSettings(), "\n"),
	}}
	if variant := shared.VariantOf(s); s.System.IsMutation(variant) {
		key.mutation = variant
	}
	return key, nil
}

// build returns the path of a built program. It calls onStart first, unless the program is in the cache.
func (shared *Shared) build(ctx context.Context, key buildKey, onStart func()) (string, error) {
	var mutation *scenario.Mutation
	if key.mutation != "" {
		var err error
		if mutation, err = build.LoadMutation(key.mutationsFolder, key.mutation); err != nil {
			return "", err
		}
	}
	return shared.builder.Build(ctx, key.Program, mutation, onStart)
}

// buildFor builds a scenario's programs in advance, so that build time does not count against the steps' deadlines. It
// ignores errors: the step that starts the program reports them.
func (shared *Shared) buildFor(ctx context.Context, s *scenario.Scenario) {
	for _, name := range s.ProgramsUsed() {
		if program := shared.programOf(s, name); program.Build != nil {
			_, _ = shared.executable(ctx, s, &program, path.Base(program.Build.Go.Value))
		}
	}
}

// executable returns the file to execute for the first word of a program's command. If that word names the program's Go
// package, the result is the built binary. Otherwise the word is returned unchanged.
func (shared *Shared) executable(
	ctx context.Context, s *scenario.Scenario, program *scenario.Program, word string,
) (string, error) {
	if program.Build == nil || word != path.Base(program.Build.Go.Value) {
		return word, nil
	}
	key, err := shared.buildKey(s, program)
	if err != nil {
		return "", err
	}
	return shared.build(ctx, key, func() { shared.options.Log("building " + buildName(s, key)) })
}
