package try

import "testing"

func TestScenarioForAnotherCrashIsNotReplaced(t *testing.T) {
	t.Parallel()
	of := func(event string) string {
		return signed("# DONE TWICE\n", "steps:\n  - breakpoint: {worker: w, event: "+event+"}\n")
	}
	next := &trial{}
	if next.mayReplace("twice.yaml", []byte(of("mail.send")), of("COMMIT")) {
		t.Error("a later try replaces the test of another crash")
	}
	if !next.mayReplace("twice.yaml", []byte(of("mail.send")), of("mail.send")+"# new\n") {
		t.Error("a later try does not replace the test of the same crash")
	}
}
