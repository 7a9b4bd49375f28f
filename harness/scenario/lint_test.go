package scenario_test

import (
	"strings"
	"testing"

	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

const lintSystem = `system: post
databases: {main: {}}
events: {take: {contains: for update}}
services: {push: {calls: {send: {post: /send}}}}
programs:
  work: {command: [sh]}
  ready: {command: [sh], ready: {line: is up}}
`

// A running worker may print a line just after the check for it. There is no race if the check waits, or if the worker
// is held, stopped or has exited.
func TestALineThatMayComeLater(t *testing.T) {
	const line = "  - check: {worker: w, line: up}\n"
	for steps, warned := range map[string]bool{
		"  - start: {program: work, as: w}\n" + line:                                             true,
		"  - start: {program: work, as: w}\n  - wait: {worker: w, line: other}\n" + line:         true,
		"  - start: {program: work, as: w}\n  - wait: {worker: w, line: now up}\n" + line:        false,
		"  - start: {program: work, as: w}\n  - check: {worker: w, line: up, within: 3s}\n":      false,
		"  - start: {program: work, as: w}\n  - wait: {worker: w}\n" + line:                      false,
		"  - start: {program: work, as: w}\n  - stop: {worker: w}\n" + line + continued:          false,
		"  - start: {program: work, as: w}\n  - kill: {worker: w}\n" + line:                      false,
		"  - run: {program: work, as: w}\n" + line:                                               false,
		"  - start: {program: work, as: w}\n" + breakpoint + line + "  - release: {worker: w}\n": false,
		"  - start: {program: work, as: w}\n" + breakpoint + "  - release: {worker: w}\n" + line: true,
		"  - start: {program: work, as: w}\n  - wait: {worker: w, line: up}\n" + counted(2):      true,
		"  - start: {program: work, as: w}\n  - wait: {worker: w}\n" + counted(2):                false,
		"  - start: {program: work, as: w}\n  - wait: {worker: w, line: up}\n" + line + line:     false,
		"  - start: {program: ready, as: w}\n" + line:                                            false,
	} {
		warnings := linted(t, "steps:\n"+steps+
			"  - check: {journal: push, count: {requests: 1}}\n")
		if warned != (warnings != "") {
			t.Errorf("warned should be %t, got %q for\n%s", warned, warnings, steps)
		}
		if warned && !strings.Contains(warnings, "wait: {worker: w, line: …}") {
			t.Errorf("the warning does not say what to do: %s", warnings)
		}
	}
}

const (
	breakpoint = "  - breakpoint: {worker: w, event: push.send, phase: request}\n"
	continued  = "  - continue: {worker: w}\n"
)

func counted(n int) string {
	return strings.Replace("  - check: {worker: w, line: up, count: N}\n", "N", string(rune('0'+n)), 1)
}

// linted returns the warnings for a scenario.
func linted(t *testing.T, body string) string {
	t.Helper()
	suite, err := scenario.Load(step.All(), folderOf(t,
		"system.yaml", lintSystem, "a.yaml", "scenario: A\ntitle: a test\nsystem: post\n"+body))
	if err != nil {
		t.Fatalf("%v in\n%s", err, body)
	}
	return scenario.Lint(suite.Scenarios[0]).Error()
}
