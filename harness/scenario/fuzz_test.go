package scenario_test

import (
	"testing"

	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// No text may make the loader panic.
func FuzzLoadText(f *testing.F) {
	const head = "scenario: a\ntitle: t\nsystem: dispatcher\n"
	f.Add(head + "matrix: {a: &m [*m]}\nsteps: [{start: {program: work}}]\n")
	f.Add(head + "steps: &s [{concurrently: *s}]\nexpect: [{check: {fact: f, count: 1, known: [{was: &r [*r], reason: x}]}}]\n")
	f.Add(head + "faults: race\nsteps:\n- start: {program: work}\n- concurrently:\n  - send: {to: work, post: /}\n" +
		"  - advance: {by: 1m}\nexpect:\n- any: {a: [{title: t, never: calls, of: calls}], b: [{journal: push, count: 1}]}\n")
	f.Add(head + "steps:\n- start: {program: work}\n" +
		"- breakpoint: {worker: work, event: commit, phase: reply}\n- kill: {worker: work}\n")
	system, err := scenario.LoadSystem("../../scenarios/dispatcher")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(_ *testing.T, text string) { _, _ = scenario.LoadText(step.All(), "a.yaml", []byte(text), system) })
}
