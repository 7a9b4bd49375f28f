package judge

import (
	"testing"

	"lostreply/harness/judge/core"
)

func TestLikelyAnswer(t *testing.T) {
	for name, want := range map[string]core.Role{
		"accounts.generation_credits": core.Result, "lease_payments": core.Result,
		"payment_attempts": core.Ignore, "jobs.lastError": core.Ignore, "things.n": "",
	} {
		var got core.Role
		for _, answer := range Answers(Harm{Name: name, Topic: AboutValue}) {
			if answer.Likely {
				got = answer.Role
			}
		}
		if got != want {
			t.Errorf("%s: the likely answer is %q, want %q", name, got, want)
		}
	}
}
