package cli

import (
	"errors"
	"maps"
	"slices"

	"lostreply/harness/internal/variant/build"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// lintCommand checks files without running anything.
type lintCommand struct {
	selection `embed:""`
	Strict    bool `help:"Exit with status 1 if there are warnings."`
}

func (c *lintCommand) Run() error {
	chosen, err := c.load()
	if err != nil {
		return err
	}
	for _, system := range chosen.systems {
		if err := lintMutations(system); err != nil {
			return usageError{err}
		}
	}
	var warnings yaml.Problems
	for _, s := range chosen.systems {
		warnings = append(warnings, s.Lint()...)
	}
	for _, s := range chosen.scenarios {
		warnings = append(warnings, scenario.Lint(s)...)
	}
	warnings = warnings.Sorted() // also deduplicates: the cases of a matrix have the same warnings
	for _, warning := range warnings {
		printf("%s: warning: %s\n", warning.At, warning.Message)
	}
	printf("checked %s of %s: no errors, %s\n", pluralise(len(chosen.scenarios), "scenario"),
		pluralise(len(chosen.systems), "system"), pluralise(len(warnings), "warning"))
	if c.Strict && len(warnings) > 0 {
		return status(exitFailed)
	}
	return nil
}

// lintMutations checks the files of a system's mutations, and whether each mutation can be applied to the source.
func lintMutations(system *scenario.System) error {
	_, mutations, err := variantsOf(system)
	if err != nil {
		return err
	}
	_, err = scenario.LoadUnfailed(system)
	problems := []error{err}
	for _, name := range slices.Sorted(maps.Keys(mutations)) {
		problems = append(problems, build.CheckApplies(system, mutations[name]))
	}
	return errors.Join(problems...)
}
