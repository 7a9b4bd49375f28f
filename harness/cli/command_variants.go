package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"lostreply/harness/check"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/variant/build"
	"lostreply/harness/internal/variant/mutation"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// variantsCommand does mutation testing: it runs each deliberately buggy variant of a system against the scenarios that
// must detect it.
type variantsCommand struct {
	Targets  []string `arg:"" optional:"" name:"target" help:"Scenario files, directories, or names of systems. Default: the directory 'scenarios'."`
	Match    string   `name:"run" help:"Only variants whose SYSTEM/NAME matches this regular expression." placeholder:"REGEX"`
	Tag      []string `help:"Only scenarios with one of these tags, and the variants that they catch." placeholder:"TAG"`
	Full     bool     `help:"Run all scenarios against each variant, not only those that it names. This finds every check that catches it, and obsolete entries in unfailed.yaml."`
	Parallel int      `help:"Run N scenarios concurrently. Default: by cores and memory." placeholder:"N"`
	Out      string   `help:"Also write the table to variants.html in this directory." placeholder:"DIR" type:"path"`
}

func (c *variantsCommand) Run(ctx context.Context) error {
	if err := checkParallel(c.Parallel); err != nil {
		return err
	}
	plan, err := c.plan()
	if err != nil {
		return err
	}
	if err := ensureWritable("--out", c.Out); err != nil {
		return err
	}
	run := &variantsRun{plan: plan, tally: mutation.Tally{}, table: mutation.NewTable(os.Stdout, plan.variants)}
	err = run.run(ctx, c.Parallel)
	if ctx.Err() != nil {
		return status(exitInterrupted)
	}
	if err != nil {
		return err
	}
	return run.finish(c.Out)
}

// finish prints the results of the checks, writes the page, and returns the exit status.
func (r *variantsRun) finish(dir string) error {
	coverage := r.coverage.Report(r.plan.excuses, r.plan.notChosen, r.plan.complete && r.skipped == 0)
	summary := mutation.Summary(r.tally, coverage)
	printf("%s", coverage.Listing(r.plan.complete))
	printf("%s", r.plan.note())
	fmt.Println(summary)
	if dir != "" {
		page := mutation.Page{Rows: r.rows, Coverage: coverage, Complete: r.plan.complete, Summary: summary}
		if err := writePage(filepath.Join(dir, "variants.html"), page); err != nil {
			return err
		}
	}
	hasGaps := r.plan.complete && coverage.HasGaps()
	switch {
	case r.tally[mutation.Survived] > 0, r.clean.Failed > 0, hasGaps:
		return status(exitFailed)
	case r.tally[mutation.Inconclusive] > 0, r.clean.Verdict() == check.Inconclusive && r.cleanRuns+r.skipped > 0:
		return status(exitInconclusive)
	}
	return nil
}

func writePage(path string, page mutation.Page) error {
	var text bytes.Buffer
	if err := page.Write(&text); err != nil {
		return err
	}
	return replaceFile(path, text.Bytes())
}

// addCleanRun counts the result of a clean run: a run without a variant. It prints a result that did not pass, because
// such a scenario proves nothing by failing against a variant.
func (r *variantsRun) addCleanRun(run mutation.VariantRun) {
	r.clean = r.clean.Plus(report.Count(run.Result))
	r.coverage.Add(run, mutation.Clean, true) // true: the scenario was written for the clean build
	if run.Result.Skipped != "" {
		r.skipped++
		printf("skip %s: %s\n", run.Result.Scenario, run.Result.Skipped)
		return
	}
	r.cleanRuns++
	if run.Result.Verdict != check.Pass {
		fmt.Println("the unchanged system does not pass:")
		report.NewText(os.Stdout, report.Options{}).Result(run.Result)
	}
}

// variantsPlan lists the runs that `lostreply variants` will execute.
type variantsPlan struct {
	variants []mutation.Variant
	runs     [][]mutation.VariantRun      // by variant
	clean    []mutation.VariantRun        // without a variant
	controls []mutation.VariantRun        // negative controls without their bug, which are expected to fail
	excuses  map[string][]scenario.Excuse // entries of unfailed.yaml, by system
	// complete is true if neither --run nor a scenario file narrows the selection. Each check of the selected scenarios
	// must then fail against some variant, or be listed in unfailed.yaml.
	complete bool
	// notChosen lists the systems' scenarios that are not selected.
	notChosen []*scenario.Scenario
}

// plan loads and checks everything, before anything runs.
func (c *variantsCommand) plan() (*variantsPlan, error) {
	chosen, namedFiles, err := c.load()
	if err != nil {
		return nil, err
	}
	pattern, err := regexp.Compile(c.Match)
	if err != nil {
		return nil, usageError{fmt.Errorf("--run is not a regular expression: %w", err)}
	}
	plan := &variantsPlan{excuses: map[string][]scenario.Excuse{}, complete: c.Match == "" && len(namedFiles) == 0}
	picked := c.pickScenarios(chosen.scenarios, namedFiles)
	plan.notChosen = items.Filter(chosen.scenarios, func(s *scenario.Scenario) bool {
		return !slices.Contains(picked, s) && len(s.MustFail) == 0
	})
	var problems yaml.Problems
	var applyErrs []error
	var labels []string
	for _, system := range chosen.systems {
		variants, mutations, err := variantsOf(system)
		if err != nil {
			return nil, usageError{err}
		}
		if plan.excuses[system.Name.Value], err = scenario.LoadUnfailed(system); err != nil {
			return nil, usageError{err}
		}
		for _, variant := range variants {
			problems = append(problems, variant.UnknownScenarios(chosen.scenarios)...)
			variant = variant.RestrictTo(picked)
			if len(variant.Fails) == 0 {
				continue
			}
			labels = append(labels, variant.Label())
			if !pattern.MatchString(variant.Label()) {
				continue
			}
			plan.variants = append(plan.variants, variant)
			if m := mutations[variant.Name]; m != nil {
				applyErrs = append(applyErrs, build.CheckApplies(system, m))
			}
		}
	}
	if err := errors.Join(problems.Err(), errors.Join(applyErrs...)); err != nil {
		return nil, usageError{err}
	}
	if len(plan.variants) == 0 {
		return nil, noVariantError(c.Match, labels)
	}
	plan.addRuns(picked, c.Full)
	return plan, nil
}

// noVariantError says why there is nothing to run, with an example of a name.
func noVariantError(match string, labels []string) error {
	text := "no variant selected, so nothing was tested"
	if len(labels) > 0 {
		text += fmt.Sprintf("; --run %s matches none of %s, which are named like %s", match,
			pluralise(len(labels), "variant"), labels[0])
	}
	return usageError{errors.New(text)}
}

// addRuns fills in p.runs, p.clean and p.controls. A scenario that runs against a buggy variant also runs against the
// unmodified build. If p.complete is true, every picked scenario does; the runs of scenarios that expect a bug go into
// p.controls.
func (p *variantsPlan) addRuns(picked []*scenario.Scenario, full bool) {
	needed := map[string]bool{}
	for _, variant := range p.variants {
		runs := variant.Runs(picked, full)
		p.runs = append(p.runs, runs)
		for _, run := range runs {
			needed[run.Scenario.File+run.Scenario.Name()] = true
		}
	}
	for _, s := range picked {
		switch {
		case len(s.MustFail) > 0 || !p.complete && !needed[s.File+s.Name()]:
		case s.Variant.Value == "":
			p.clean = append(p.clean, mutation.VariantRun{Scenario: s})
		case p.complete:
			control := *s
			control.Variant = yaml.Text{}
			p.controls = append(p.controls, mutation.VariantRun{Scenario: &control})
		}
	}
}

// pickScenarios returns the scenarios that are in namedFiles (if there are any) and have a tag of --tag (if it is
// given). Without files and tags, it omits slow scenarios, unless their system has only slow ones.
func (c *variantsCommand) pickScenarios(all []*scenario.Scenario, namedFiles map[string]bool) []*scenario.Scenario {
	hasQuick := map[*scenario.System]bool{}
	for _, s := range all {
		hasQuick[s.System] = hasQuick[s.System] || !s.IsSlow()
	}
	return items.Without(all, func(s *scenario.Scenario) bool {
		switch {
		case len(namedFiles) > 0 && !namedFiles[s.File]:
			return true
		case len(c.Tag) > 0:
			return !hasAnyTag(s, c.Tag)
		}
		return len(namedFiles) == 0 && s.IsSlow() && hasQuick[s.System]
	})
}

// note says which scenarios were omitted, and how to include them.
func (p *variantsPlan) note() string {
	var leftOut []string
	for _, s := range p.notChosen {
		if p.complete && s.IsSlow() {
			leftOut = append(leftOut, s.Name())
		}
	}
	if len(leftOut) == 0 {
		return ""
	}
	return fmt.Sprintf("note %d left out (%s): use --tag slow to cover their checks\n",
		len(leftOut), summariseNames(leftOut))
}

// load loads all scenarios of the systems that the targets name. If at least one target is a scenario file, it also
// returns the set of scenario files that the targets and --tag choose. Otherwise that set is empty.
func (c *variantsCommand) load() (selected, map[string]bool, error) {
	targets := c.Targets
	if len(targets) == 0 {
		targets = defaultDirs()[:1] // `init` writes no variants
	}
	namedFiles, hasFile := map[string]bool{}, false
	var dirs []string
	var loaded []*scenario.Scenario
	for _, target := range targets {
		path, system, err := resolveTarget(target)
		if err != nil {
			return selected{}, nil, err
		}
		suite, err := scenario.Load(step.All(), path)
		if err != nil {
			return selected{}, nil, usageError{err}
		}
		info, err := os.Stat(path)
		isFile := err == nil && !info.IsDir() && filepath.Base(path) != scenario.SystemFile
		loaded = append(loaded, suite.Scenarios...)
		hasFile = hasFile || isFile
		askedForSlow := len(c.Targets) > 0 && (isFile || allSlow(suite.Scenarios))
		for _, s := range suite.Scenarios {
			if system != "" && s.System.Name.Value != system {
				continue // a system's directory may contain other systems
			}
			if hasAnyTag(s, c.Tag) || len(c.Tag) == 0 && (askedForSlow || !s.IsSlow()) {
				dirs = append(dirs, s.System.Folder)
				namedFiles[s.File] = true
			}
		}
	}
	if err := (selection{Tag: c.Tag}).checkTags(tagsOf(loaded)); err != nil {
		return selected{}, nil, err
	}
	if !hasFile {
		clear(namedFiles)
	}
	slices.Sort(dirs)
	dirs = slices.Compact(dirs)
	suite, err := scenario.Load(step.All(), dirs...)
	if err != nil {
		return selected{}, nil, usageError{err}
	}
	return selectDirs(suite, dirs), namedFiles, nil
}

// selectDirs keeps the systems in these directories, without systems in directories below.
func selectDirs(suite *scenario.Suite, dirs []string) selected {
	var chosen selected
	for _, system := range suite.Systems {
		if slices.Contains(dirs, system.Folder) && !slices.Contains(chosen.systems, system) {
			chosen.systems = append(chosen.systems, system)
		}
	}
	for _, s := range distinct(suite.Scenarios) {
		if slices.Contains(dirs, s.System.Folder) {
			chosen.scenarios = append(chosen.scenarios, s)
		}
	}
	return chosen
}

// variantsOf returns the variants that say which checks they break: a system's mutations, and some variants of its
// system.yaml. It also returns the mutations by name.
func variantsOf(system *scenario.System) (all []mutation.Variant, byName map[string]*scenario.Mutation, err error) {
	for _, entry := range system.Variants.Entries {
		if len(entry.Value.Fails) > 0 {
			all = append(all, mutation.Variant{System: system, Name: entry.Name,
				Title: entry.Value.Title, Fails: entry.Value.Fails})
		}
	}
	if len(system.VariantNames()) == len(system.Variants.Entries) {
		return all, nil, nil // it has no mutations
	}
	mutations, err := build.LoadMutations(system.MutationsFolder())
	if err != nil {
		return nil, nil, err
	}
	byName = map[string]*scenario.Mutation{}
	for _, m := range mutations {
		if m.System.Value != system.Name.Value {
			return nil, nil, fmt.Errorf("%s: the mutation is for system %s, but is in the directory of %s", m.System.At,
				m.System.Value, system.Name.Value)
		}
		byName[m.Name.Value] = m
		all = append(all, mutation.Variant{System: system, Name: m.Name.Value,
			Title: m.Title, Fails: m.Fails, Also: m.Also})
	}
	return all, byName, nil
}
