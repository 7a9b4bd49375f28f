package regression

import (
	"errors"
	"fmt"
	"slices"

	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Validate returns an error, with a remedy, if a saved test no longer matches its system.yaml. It starts no program,
// and returns nil for an ordinary scenario.
func Validate(test *scenario.Scenario) error {
	f := test.Finding
	if f == nil {
		return nil
	}
	if test.Variant.Value != "" { // the test would silently run against the unmodified system
		return scenario.ErrSavedTestInVariant
	}
	for _, kind := range f.Faults {
		if !slices.Contains(plan.Kinds(), kind) {
			return errors.New(yaml.Unknown("kind of fault", kind, plan.Kinds()))
		}
	}
	for _, each := range ClassesOf(f) {
		name := each.Subject
		if _, exists := yaml.Get(test.System.Invariants, name); each.Direction == compare.Violated && !exists {
			return fmt.Errorf("%s has no invariant %q. Restore it, rename it here, or delete this test",
				scenario.SystemFile, name)
		}
	}
	if _, err := scenario.ReadState(test.System.Folder, test.System.Variables()); err != nil {
		return err
	}
	return nil
}

// Selects reports whether a saved test injects the planned fault p. That includes faults that `try` injects only with
// --all, because an incorrect fix can move a bug to any injection point.
func Selects(test *scenario.Finding, pl *plan.Plan, p plan.Planned) bool {
	switch {
	case pl.Job.Prefix("") != test.Job:
		return false
	case !p.HasFault():
		return true
	case !slices.Contains(test.Faults, p.Name) || p.Pair != test.Pair:
		return false
	}
	isItsRequest := func(r *planner.ClientRequest) bool { return planner.LabelOf(r.Operation) == test.Request }
	from := slices.IndexFunc(pl.Requests, isItsRequest)
	return from < 0 || p.ClientRequest == nil || !slices.Contains(pl.Requests[:from], p.ClientRequest)
}

// ClassesOf returns the anomalies that a saved test lists.
func ClassesOf(test *scenario.Finding) (classes []compare.Class) {
	for _, each := range test.Anomalies {
		e, _ := compare.ParseException(each) // without a direction, it still names a subject
		classes = append(classes, e.Class)
	}
	return classes
}

// FirstFaults returns the key of the fault that originally failed for each saved test of a job. It skips tests whose
// bug is accepted.
func FirstFaults(system *project.System, job string) (keys []string) {
	for _, test := range system.Dir.SavedTests(system.Loaded()) {
		_, isAccepted := yaml.Get(system.Loaded().Accept, test.ID.Value)
		if f := test.Finding; f.Job == (plan.Job{Name: job}).Prefix("") && f.First != "" && !isAccepted {
			keys = append(keys, f.First+"\n")
		}
	}
	return keys
}
