package prepare

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/variant/build"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// buildKey identifies a built program. Its mutation is empty for the unchanged program.
type buildKey struct {
	build.Program
	mutationsFolder, mutation string
}

// VariantOf returns the name of the modified build or configuration (variant) that a scenario runs against, or "" for
// the unmodified system.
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

// Expect tells the builder which mutations (source edits that introduce a bug) these scenarios need, so that it can
// build several at once. It returns an error if a mutation can't be read.
func (shared *Shared) Expect(scenarios []*scenario.Scenario) error {
	keys, err := shared.buildKeys(scenarios)
	for key := range keys {
		if key.mutation == "" {
			continue
		}
		mutation, err := build.LoadMutation(key.mutationsFolder, key.mutation)
		if err != nil {
			return err
		}
		shared.builder.Expect(key.Program, mutation)
	}
	return err
}

// Build builds the Go programs of the scenarios' systems.
func (shared *Shared) Build(ctx context.Context, scenarios []*scenario.Scenario) error {
	return shared.buildAll(ctx, shared.runnable(ctx, scenarios), func(string) {})
}

// buildAll is Build, and logs a line for each build.
func (shared *Shared) buildAll(ctx context.Context, scenarios []*scenario.Scenario, log func(line string)) error {
	names, err := shared.buildKeys(scenarios)
	if err != nil {
		return err
	}
	var building errgroup.Group
	building.SetLimit(runtime.NumCPU())
	for key, name := range names {
		building.Go(func() error {
			_, err := shared.build(ctx, key, func() { log("building " + name) })
			return err
		})
	}
	return building.Wait()
}

// buildKeys returns the Go programs of the scenarios' systems, each with its name in the log.
func (shared *Shared) buildKeys(scenarios []*scenario.Scenario) (map[buildKey]string, error) {
	names := map[buildKey]string{}
	for _, s := range scenarios {
		for _, name := range yaml.Names(s.System.Programs) {
			program := shared.programOf(s, name)
			if program.Build == nil {
				continue
			}
			key, err := shared.buildKey(s, &program)
			if err != nil {
				return nil, err
			}
			names[key] = buildName(s, key)
		}
	}
	return names, nil
}

// buildName returns the name of a build in the log.
func buildName(s *scenario.Scenario, key buildKey) string {
	if key.mutation == "" {
		return s.System.Name.Value
	}
	return s.System.Name.Value + " with its mutations"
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
	lazy, _ := shared.builds.LoadOrStore(key, newOnce(func(ctx context.Context) (_ string, err error) {
		var mutation *scenario.Mutation
		if key.mutation != "" {
			if mutation, err = build.LoadMutation(key.mutationsFolder, key.mutation); err != nil {
				return "", err
			}
		}
		return shared.builder.Build(ctx, key.Program, mutation, onStart)
	}))
	return lazy.(*once[string]).get(ctx)
}

// program builds a program of a scenario, and provides what it requires.
func (shared *Shared) program(ctx context.Context, s *scenario.Scenario, name string) Program {
	p := Program{Program: shared.programOf(s, name), system: s.System, required: Placeholders{}}
	p.trust, p.Err = shared.authority.get(ctx)
	if p.Err == nil {
		p.Err = shared.provideRequirements(ctx, s, &p.Program, p.required)
	}
	if p.Err == nil {
		p.container, p.Err = shared.containerOf(ctx, s.System, name)
	}
	if p.Err != nil || p.Build == nil {
		return p
	}
	key, err := shared.buildKey(s, &p.Program)
	if err == nil {
		p.built, err = shared.build(ctx, key, func() { shared.options.Log("building " + buildName(s, key)) })
	}
	p.Err = err
	return p
}

// WhySkipped returns why a scenario can't run on this machine. For example, a command is missing, or its programs would
// call real services. It returns "" if the scenario can run.
func (shared *Shared) WhySkipped(ctx context.Context, s *scenario.Scenario) (string, error) {
	if reason, err := shared.whyNeedsPrivateNetwork(ctx, s.System); reason != "" || err != nil {
		return reason, err
	}
	for _, definition := range s.System.Stores() {
		if missing := all.KindOf(definition).Missing; missing != nil && missing() != nil {
			return missing().Error(), nil
		}
		if why := shared.RequireSandbox(ctx); why != nil && definition.Kind.Embedded {
			return fmt.Sprintf("its programs would change the real %s, as they get no sandbox: %v",
				s.System.FileOf(definition), why), nil
		}
	}
	if why := shared.RequireSandbox(ctx); why != nil && len(s.System.Compose) > 0 {
		return fmt.Sprintf("the services of a Compose file need a sandbox: %v", why), nil
	}
	if why := shared.WhyRealClock(ctx); why != "" && (s.Faults != nil || s.Injects()) {
		return "a search needs a virtual clock, but programs run in real time: " + why, nil
	}
	if why := shared.WhyRealClock(ctx); why != "" && !s.ClockOf().Start.IsZero() {
		return "it sets the date, which needs a virtual clock, but programs run in real time: " + why, nil
	}
	if s.NeedsContainer() {
		isolation, err := shared.isolation.get(ctx)
		if err != nil {
			return "", err
		}
		if isolation.maker == nil {
			return "signalling a worker as in a container needs a private network " +
				"(docs/reference/ENVIRONMENT.md). If it doesn't run in a container, set `container: false` on its program", nil
		}
	}
	for _, name := range s.ProgramsUsed() {
		program, _ := yaml.Get(s.System.Programs, name)
		err := shared.provideRequirements(ctx, s, &program, Placeholders{})
		if unmet, ok := errors.AsType[build.Unmet](err); ok {
			return fmt.Sprintf("program %s: %s", name, unmet.Reason), nil
		}
		if err != nil {
			return "", fmt.Errorf("prepare program %s: %w", name, err)
		}
	}
	return "", nil
}

// provideRequirements adds ${install}, the directory with the program's npm packages, and ${python}, an interpreter
// that has its modules. It installs the packages if no program has needed them before. It returns a build.Unmet error
// if the machine lacks something.
func (shared *Shared) provideRequirements(
	ctx context.Context, s *scenario.Scenario, program *scenario.Program, values Placeholders,
) error {
	required := s.System.RequirementsOf(program, shared.VariantOf(s))
	for i, command := range required.Commands {
		if strings.Contains(command, "/") && !filepath.IsAbs(command) {
			required.Commands[i] = filepath.Join(s.System.Path(program.Folder.Value), command)
		}
	}
	if err := build.NeedCommands(required.Commands); err != nil {
		return err
	}
	if required.Interpreter {
		python, err := shared.installs.python(ctx, shared.RequireSandbox(ctx) == nil, required.Python)
		if err != nil {
			return err
		}
		values[scenario.PythonName] = python
	}
	if len(required.Packages) > 0 {
		folder, err := shared.installs.packages(ctx, required.Packages)
		if err != nil {
			return err
		}
		values[scenario.InstallName] = folder
	}
	return nil
}

// installs locates or installs each dependency of the programs at most once.
type installs struct {
	npm    build.Installer
	byName sync.Map // *once[string]
}

func (i *installs) python(ctx context.Context, hasSandbox bool, modules []string) (string, error) {
	return i.get(ctx, "python "+strings.Join(modules, " "), func(ctx context.Context) (string, error) {
		return build.FindPython(ctx, environmentOf(hasSandbox, nil), modules)
	})
}

func (i *installs) packages(ctx context.Context, packages map[string]string) (string, error) {
	name := fmt.Sprint("npm ", packages) // a map is printed in the order of its keys
	return i.get(ctx, name, func(ctx context.Context) (string, error) { return i.npm.Install(ctx, packages) })
}

func (i *installs) get(ctx context.Context, name string, find func(context.Context) (string, error)) (string, error) {
	lazy, _ := i.byName.LoadOrStore(name, newOnce(find))
	return lazy.(*once[string]).get(ctx)
}

// runnable returns the scenarios that can run on this machine. The others are reported when their turn comes.
func (shared *Shared) runnable(ctx context.Context, scenarios []*scenario.Scenario) []*scenario.Scenario {
	var kept []*scenario.Scenario
	for _, s := range scenarios {
		if reason, err := shared.WhySkipped(ctx, s); reason == "" && err == nil {
			kept = append(kept, s)
		}
	}
	return kept
}
