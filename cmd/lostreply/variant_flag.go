package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/variant/build"
)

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
	chosen.keep(func(s *scenario.Scenario) bool { return len(s.MustFail) == 0 })
	return nil
}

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
