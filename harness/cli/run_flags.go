package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/term"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/search"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/internal/variant/build"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// runFlags are the flags of every command that runs scenarios.
type runFlags struct {
	Parallel    int            `help:"Run N scenarios, or faults of a search, concurrently. Default: by cores and memory." placeholder:"N"`
	Variant     string         `help:"Use this variant of the system: one from system.yaml, or from the mutations directory." placeholder:"NAME"`
	Keep        bool           `help:"Keep the databases running until Ctrl-C, and print how to connect. Works only in a terminal."`
	Fresh       bool           `help:"Repeat the setup instead of using its cached result."`
	searches    search.Options // without Progress
	outDir      string         // see prepare.Options.Out
	saveResults bool           // --out saves the results, so they need each worker's whole output
}

// rerun describes the command that runs a scenario again with these flags.
func (f *runFlags) rerun() report.Rerun {
	return report.Rerun{Command: commandName(), Variant: f.Variant, Settings: all.Settings()}
}

// runScenarios runs the scenarios, and calls onResult with each result. It returns the number of these calls.
func (f *runFlags) runScenarios(
	ctx context.Context, chosen selected, onResult func(report.Result),
) (reported int, err error) {
	err = f.withRunner(ctx, chosen.scenarios, func(tests *search.Runner, view *overview) error {
		run := func(s *scenario.Scenario) report.Result { return tests.Run(ctx, s) }
		reported = runner.RunScenarios(ctx, chosen.scenarios, scenariosAtOnce(f.Parallel), run, view.update, onResult)
		return nil
	})
	return reported, err
}

// withRunner prepares the builds and servers of some scenarios, and keeps them while use runs.
func (f *runFlags) withRunner(
	ctx context.Context, scenarios []*scenario.Scenario, use func(*search.Runner, *overview) error,
) (err error) {
	shared, err := prepare.Open(prepare.Options{
		Variant: f.Variant, KeepDatabases: f.Keep, SaveResults: f.saveResults,
		Effects: f.saveResults,
		Log:     logToStderr, Advice: seeDoctor(), SetupCache: setupCache(f.Fresh), Out: f.outDir,
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, shared.Close(context.WithoutCancel(ctx))) }()
	view := &overview{total: len(scenarios), onFailure: f.searches.OnFailure}
	options := f.searches
	options.Progress = view.updateSearch
	tests := search.NewRunner(shared, runner.NewLimiter(f.Parallel, runtime.GOMAXPROCS(0)), options)
	if options.Continue { // before the setup, which runs on the day of the search
		if err := checkContinue(ctx, tests, scenarios); err != nil {
			return err
		}
	}
	if err := shared.Prepare(ctx, scenarios); err != nil {
		if ctx.Err() != nil {
			return context.Canceled
		}
		return err
	}
	err = use(tests, view)
	progress.show("")
	if f.Keep && err == nil {
		waitForInterrupt(ctx, shared)
	}
	return err
}

// checkContinue refuses to continue a search whose files have changed.
func checkContinue(ctx context.Context, tests *search.Runner, scenarios []*scenario.Scenario) error {
	for _, s := range items.Filter(scenarios, isSearch) {
		if hasBegun, err := tests.Resume(ctx, s); err != nil {
			return usageError{err}
		} else if !hasBegun {
			logToStderr("--continue: " + s.Name() + " has not run with these flags yet, so it starts from the beginning")
		}
	}
	return nil
}

func isSearch(s *scenario.Scenario) bool { return s.Faults != nil }

func setupCache(fresh bool) prepare.SetupCache {
	if fresh {
		return prepare.RefreshSetupCache
	}
	return prepare.UseSetupCache
}

// waitForInterrupt says how to connect to the databases, and waits for Ctrl-C, because the server ends with lostreply.
func waitForInterrupt(ctx context.Context, shared *prepare.Shared) {
	kept := shared.KeptDatabases()
	switch {
	case len(kept) == 0:
		fmt.Fprintln(os.Stderr, "--keep: there is no database to keep")
		return
	case os.Getenv("CI") != "" || !term.IsTerminal(int(os.Stdin.Fd())):
		fmt.Fprintln(os.Stderr, "--keep needs a terminal, to wait for Ctrl-C: the server stops when this run ends")
		return
	}
	fmt.Fprintln(os.Stderr, "kept, until Ctrl-C:")
	for _, line := range kept {
		fmt.Fprintln(os.Stderr, "  "+line)
	}
	<-ctx.Done()
}

func checkParallel(parallel int) error {
	if parallel < 0 {
		return usageError{fmt.Errorf("--parallel %d: expected 1 or more", parallel)}
	}
	return nil
}

// scenariosAtOnce returns how many scenarios are in progress at once. That is enough to use up the limit on runs, which
// runner.Limiter enforces.
func scenariosAtOnce(parallel int) int { return cmp.Or(parallel, 2*runtime.NumCPU()) }

// choose loads the scenarios that are to run with these flags.
func (f *runFlags) choose(s selection) (selected, error) {
	chosen, err := s.load()
	if err == nil {
		err = f.applyVariant(&chosen)
	}
	return chosen, err
}

// applyVariant checks --parallel and --variant. It fails if a system does not have the variant, or if a mutation does
// not fit the source.
//
// A scenario that a variant lists under `fails` is loaded twice: as it is, and as a copy that runs against that variant
// (see Scenario.MustFail). With --variant, all scenarios run against the chosen variant, so these copies are removed.
func (f *runFlags) applyVariant(chosen *selected) error {
	if err := checkParallel(f.Parallel); err != nil {
		return err
	}
	if f.Variant == "" {
		return checkScenarioVariants(chosen.scenarios)
	}
	checked := map[*scenario.System]bool{}
	for _, s := range chosen.scenarios {
		if checked[s.System] {
			continue
		}
		checked[s.System] = true
		names := s.System.VariantNames()
		if slices.Contains(names, f.Variant) {
			if err := checkVariant(s.System, f.Variant); err != nil {
				return err
			}
			continue
		}
		hint := "it has none"
		if len(names) > 0 {
			hint = "it has " + strings.Join(names, ", ")
		}
		if near, ok := yaml.Nearest(f.Variant, names); ok {
			hint = fmt.Sprintf("did you mean %s? %s", near, hint)
		}
		return usageError{fmt.Errorf("system %s has no variant %s: %s", s.System.Name.Value, f.Variant, hint)}
	}
	chosen.keep(isOriginal)
	chosen.ofAllShards = items.Filter(chosen.ofAllShards, isOriginal)
	return nil
}

// isOriginal reports whether a scenario is not a negative control.
func isOriginal(s *scenario.Scenario) bool { return len(s.MustFail) == 0 }

// checkVariant checks that a variant can be built: a mutation must fit the current source.
func checkVariant(system *scenario.System, name string) error {
	if !system.IsMutation(name) {
		return nil
	}
	mutation, err := build.LoadMutation(system.MutationsFolder(), name)
	if err == nil {
		err = build.CheckApplies(system, mutation)
	}
	if err != nil {
		return usageError{err}
	}
	return nil
}

// checkScenarioVariants checks the variants that the scenarios name, each once.
func checkScenarioVariants(scenarios []*scenario.Scenario) error {
	type use struct {
		system  *scenario.System
		variant string
	}
	seen := map[use]bool{}
	var errs []error
	for _, s := range scenarios {
		key := use{s.System, s.Variant.Value}
		if key.variant != "" && !seen[key] {
			seen[key] = true
			errs = append(errs, checkVariant(key.system, key.variant))
		}
	}
	return errors.Join(errs...)
}
