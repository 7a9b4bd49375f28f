package scenario

import (
	"slices"

	"lostreply/harness/yaml"
)

// PreFix returns a copy of the scenario that runs against the bug it was written for (pre_fix in
// system.yaml). It returns nil if the system file names none.
func (s *Scenario) PreFix() *Scenario {
	variant, ok := s.System.PreFix.Get(s.ID.Value)
	if !ok || len(s.MustFail) > 0 {
		return nil
	}
	before := *s
	before.Variant = variant
	return &before
}

// validatePreFix reports unknown variants under pre_fix.
func (s *System) validatePreFix(problems *problemList) {
	for _, entry := range s.PreFix.Entries {
		if names := s.VariantNames(); !slices.Contains(names, entry.Value.Value) {
			problems.addf(entry.Value.At, "%s", yaml.Unknown("variant", entry.Value.Value, names))
		}
	}
}

// validatePreFixScenarios reports unknown scenarios under pre_fix, and those that already run against a variant. All scenarios
// of the system must be loaded.
func (l *loader) validatePreFixScenarios(system *System) {
	var names []string
	for _, s := range l.suite.Scenarios {
		if s.System == system && s.Variant.Value == "" {
			names = append(names, s.ID.Value)
		}
	}
	for _, entry := range system.PreFix.Entries {
		if !slices.Contains(names, entry.Name) {
			l.problems.addf(entry.At, "pre_fix: %s (only scenarios without a variant count)",
				yaml.Unknown("scenario", entry.Name, slices.Compact(names)))
		}
	}
}
