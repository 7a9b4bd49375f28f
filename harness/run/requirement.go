package run

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/variant/build"
)

// WhySkipped returns why a scenario can't run on this machine. For example, a command is missing, or its programs would
// call real services. It returns "" if the scenario can run.
func (shared *Shared) WhySkipped(ctx context.Context, s *scenario.Scenario) (string, error) {
	if reason, err := shared.whyNeedsPrivateNetwork(ctx, s.System); reason != "" || err != nil {
		return reason, err
	}
	for _, definition := range s.System.Stores() {
		if missing := kindOf(definition).Missing; missing != nil && missing() != nil {
			return missing().Error(), nil
		}
	}
	if s.NeedsContainer() {
		isolation, err := shared.isolation.get(ctx)
		if err != nil {
			return "", err
		}
		if isolation.maker == nil {
			return "signalling a worker as in a container needs a private network " +
				"(docs/ENVIRONMENT.md). If it doesn't run in a container, set `container: false` on its program", nil
		}
	}
	for _, name := range s.ProgramsUsed() {
		program, _ := s.System.Programs.Get(name)
		err := shared.provideRequirements(ctx, s, &program, placeholders{})
		var unmet build.Unmet
		if errors.As(err, &unmet) {
			return fmt.Sprintf("program %s: %s", name, unmet.Reason), nil
		}
		if err != nil {
			return "", fmt.Errorf("prepare program %s: %w", name, err)
		}
	}
	return "", nil
}

// provideRequirements adds ${install}, the folder with the program's npm packages, and ${python}, an interpreter that
// has its modules. It installs the packages if no program has needed them before. Its error is build.Unmet if the
// machine lacks something.
func (shared *Shared) provideRequirements(
	ctx context.Context, s *scenario.Scenario, program *scenario.Program, values placeholders,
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
		python, err := shared.python(required.Python).get(ctx)
		if err != nil {
			return err
		}
		values[scenario.PythonName] = python
	}
	if len(required.Packages) > 0 {
		folder, err := shared.packages(required.Packages).get(ctx)
		if err != nil {
			return err
		}
		values[scenario.InstallName] = folder
	}
	return nil
}

func (shared *Shared) python(modules []string) *once[string] {
	return shared.installOnce("python "+strings.Join(modules, " "), func(ctx context.Context) (string, error) {
		isolation, err := shared.isolation.get(ctx)
		if err != nil {
			return "", err
		}
		return build.FindPython(ctx, environmentOf(isolation.whyShared == nil, nil), modules)
	})
}

func (shared *Shared) packages(packages map[string]string) *once[string] {
	list := make([]string, 0, len(packages))
	for name, version := range packages {
		list = append(list, name+"@"+version)
	}
	slices.Sort(list)
	return shared.installOnce("npm "+strings.Join(list, " "), func(ctx context.Context) (string, error) {
		return shared.installer.Install(ctx, packages)
	})
}

// installOnce returns a lazy value that finds or installs something once. Calls with the same name share it.
func (shared *Shared) installOnce(name string, find func(context.Context) (string, error)) *once[string] {
	shared.mutex.Lock()
	defer shared.mutex.Unlock()
	if shared.installs[name] == nil {
		shared.installs[name] = newOnce(find)
	}
	return shared.installs[name]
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
