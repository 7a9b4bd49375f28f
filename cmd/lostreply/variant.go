package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/build"
	"lostreply/harness/scenario"
	"lostreply/harness/yaml"
)

// against checks the flags, and prepares the scenarios to run against the variant of --variant. It fails if a system
// does not have this variant. It removes scenarios that exist only to fail against another variant.
func (s *runFlags) against(chosen *selected) error {
	if err := validParallel(s.Parallel); err != nil {
		return err
	}
	if s.Variant == "" {
		return ownVariantsFit(chosen.scenarios)
	}
	known := map[*scenario.System]bool{}
	for _, each := range chosen.scenarios {
		if known[each.Under] {
			continue
		}
		known[each.Under] = true
		names := each.Under.VariantNames()
		if slices.Contains(names, s.Variant) {
			if err := fit(each.Under, s.Variant); err != nil {
				return err
			}
			continue
		}
		valid := "it has none"
		if len(names) > 0 {
			valid = "it has " + strings.Join(names, ", ")
		}
		if near, ok := yaml.Nearest(s.Variant, names); ok {
			valid = fmt.Sprintf("did you mean %s? %s", near, valid)
		}
		return usageError{fmt.Errorf("system %s has no variant %s: %s",
			each.Under.Name.Value, s.Variant, valid)}
	}
	chosen.keep(func(each *scenario.Scenario) bool { return len(each.Failing) == 0 })
	return nil
}

// fit checks that a variant can be built: a mutation must fit the current source.
func fit(system *scenario.System, name string) error {
	if !system.IsMutation(name) {
		return nil
	}
	mutation, err := build.LoadMutation(system.MutationsFolder(), name)
	if err == nil {
		err = build.Fit(system, mutation)
	}
	if err != nil {
		return usageError{err}
	}
	return nil
}

// ownVariantsFit does the same for the variants that the scenarios name.
func ownVariantsFit(scenarios []*scenario.Scenario) error {
	type build struct {
		system  *scenario.System
		variant string
	}
	seen := map[build]bool{}
	var mistakes []error
	for _, each := range scenarios {
		of := build{each.Under, each.Variant.Value}
		if of.variant != "" && !seen[of] {
			seen[of] = true
			mistakes = append(mistakes, fit(of.system, of.variant))
		}
	}
	return errors.Join(mistakes...)
}

func validParallel(parallel int) error {
	if parallel < 0 {
		return usageError{fmt.Errorf("--parallel %d: expected 1 or more", parallel)}
	}
	return nil
}
