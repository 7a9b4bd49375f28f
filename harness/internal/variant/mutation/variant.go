package mutation

import (
	"slices"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Variant is a build of a system with a deliberate bug, together with the checks that must fail against it.
type Variant struct {
	System      *scenario.System
	Name, Title string
	Fails       []scenario.Failure
	Also        []yaml.Text // patterns for further scenarios to run against it
}

// Label is the variant's name with its system.
func (v Variant) Label() string { return v.System.Name.Value + "/" + v.Name }

// isLinkedTo reports whether scenario s should run against the variant: v lists s in Fails or Also, or s names v in
// order to demonstrate its bug.
func (v Variant) isLinkedTo(s *scenario.Scenario) bool {
	fails := slices.ContainsFunc(v.Fails, func(f scenario.Failure) bool {
		return isNamed(f.Scenario, s)
	})
	also := slices.ContainsFunc(v.Also, func(name yaml.Text) bool {
		return matches(name.Value, s.ID.Value) || matches(name.Value, s.Name())
	})
	return fails || also || s.Variant.Value == v.Name
}

// RestrictTo returns a copy of the variant whose Fails refer only to the given scenarios.
func (v Variant) RestrictTo(scenarios []*scenario.Scenario) Variant {
	v.Fails = items.Filter(v.Fails, func(f scenario.Failure) bool {
		return slices.ContainsFunc(scenarios, func(s *scenario.Scenario) bool {
			return s.System == v.System && isNamed(f.Scenario, s)
		})
	})
	return v
}

// isNamed reports whether name refers to s, either by its scenario ID or by its full name with the matrix parameters.
func isNamed(name yaml.Text, s *scenario.Scenario) bool {
	return name.Value == s.ID.Value || name.Value == s.Name()
}

// UnknownScenarios reports the scenarios that the variant names, but that do not exist.
func (v Variant) UnknownScenarios(all []*scenario.Scenario) yaml.Problems {
	var valid []string
	for _, s := range all {
		if s.System.File == v.System.File {
			valid = append(valid, s.ID.Value, s.Name())
		}
	}
	var problems yaml.Problems
	unknown := func(name yaml.Text) {
		problems = append(problems, yaml.Problem{At: name.At,
			Message: yaml.Unknown("scenario", name.Value, slices.Compact(valid))})
	}
	for _, f := range v.Fails {
		if !slices.Contains(valid, f.Scenario.Value) {
			unknown(f.Scenario)
		}
	}
	for _, also := range v.Also {
		if !slices.ContainsFunc(valid, func(s string) bool { return matches(also.Value, s) }) {
			unknown(also)
		}
	}
	return problems
}

// VariantRun is a run of one scenario against one build.
type VariantRun struct {
	Scenario *scenario.Scenario
	// IsControl means that the scenario is a negative control, and that this build is the variant with its bug. The
	// check with `exposes` then passes if it detects the bug.
	IsControl bool
	Result    report.Result
}

// Runs returns a run against the variant for each scenario that the variant names, or that names the variant. If full
// is true, it adds the system's other scenarios that name no variant.
func (v Variant) Runs(all []*scenario.Scenario, full bool) []VariantRun {
	var runs []VariantRun
	for _, s := range all {
		isControl := s.Variant.Value == v.Name
		wanted := v.isLinkedTo(s) || full && s.Variant.Value == ""
		if s.System != v.System || len(s.MustFail) > 0 || !wanted {
			continue
		}
		copied := *s
		copied.Variant = yaml.Text{Value: v.Name, At: s.At}
		runs = append(runs, VariantRun{Scenario: &copied, IsControl: isControl})
	}
	return runs
}
