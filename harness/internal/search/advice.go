package search

import (
	"fmt"
	"slices"

	"lostreply/harness/internal/faultkind"
	"lostreply/harness/scenario/yaml"
)

// This file says how to declare something that rules a failure out, and that lostreply can't see.

// givingUpAdvice is for a failure that needs a program's retries to run out.
const givingUpAdvice = "the call failed for longer than an SDK retries by default. If giving up is right then, add that " +
	"outcome to the checks, with `any`: docs/guides/SYSTEM.md#adjust-the-draft. If your design claims to survive only a shorter " +
	"outage, say so, as in `faults: {lasting: 30s}`"

// adviceFor returns advice that applies to all trials of a failure, or "".
func adviceFor(trials []*Trial, example *Trial) string {
	all := func(holds func(*Trial) bool) bool {
		return !slices.ContainsFunc(trials, func(t *Trial) bool { return !holds(t) })
	}
	switch {
	case all(func(t *Trial) bool { return t.Kind == faultkind.CallOutage }):
		return givingUpAdvice
	case all(func(t *Trial) bool { return t.LongHold.Length > 0 }):
		return fmt.Sprintf("the fault held %[1]s for %[2]s. If another worker rightly takes its job over sooner, add that "+
			"time to programs.%[1]s in system.yaml, such as lease: 30s",
			example.LongHold.Program, yaml.DurationText(example.LongHold.Length))
	case all(func(t *Trial) bool { return t.AddedInstance != "" && t.ShorterHold == 0 }): // a timeout needs no rival
		return oneInstanceAdvice(example.AddedInstance)
	}
	return ""
}

// oneInstanceAdvice prints the line that keeps a search from adding an instance of a program.
func oneInstanceAdvice(program string) string {
	return fmt.Sprintf("the fault added a second instance of %[1]s. If only one ever runs, even during a deployment, "+
		"add to programs.%[1]s in system.yaml: one_instance: true", program)
}
