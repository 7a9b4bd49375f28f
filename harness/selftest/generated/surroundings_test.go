package generated

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestSurroundingsChangeNothingElse(t *testing.T) {
	for seed := 1; seed <= 100; seed++ {
		bare := Draw(seed)
		for _, selection := range []Selection{None, Drawn, All} {
			p := bare.Surround(selection)
			if !reflect.DeepEqual(p.Surround(None), bare) {
				t.Errorf("seed %d, %s: %s has become %s", seed, selection, bare, p)
			}
		}
	}
}

func TestSurroundingsThatFit(t *testing.T) {
	const settings = " more-retries full-pool slow-polls morning"
	for _, c := range []struct {
		program Program
		want    string
	}{
		{Program{Design: "worker", Bug: "no-key"}, "retries backlog poller long-job migrations concurrency" + settings + " ready"},
		{Program{Design: "outbox"}, "retries backlog poller long-job migrations concurrency" + settings + " ready"},
		{Program{Design: "worker", Bug: "no-timeout"}, "retries backlog poller long-job migrations" + settings + " ready"},
		{Program{Design: "request"}, "retries backlog poller migrations" + settings},
	} {
		if got := strings.Join(c.program.Surround(All).Correct().Surroundings, " "); got != c.want {
			t.Errorf("%s: got %s, want %s", c.program, got, c.want)
		}
	}
}

func TestSurroundingSteps(t *testing.T) {
	const third, fourth = "submit: {job: order, n: 3}", "submit: {job: order, n: 4}"
	for _, c := range []struct {
		design, surrounding string
		added               []string
	}{
		{"outbox", "retries", nil},
		{"outbox", "poller", list("start: {program: monitor}")},
		{"outbox", "backlog", list(third, fourth)},
		{"pay-cancel", "backlog", list(
			third, "send: {to: web, post: /pay, form: {ref: order-3}}",
			fourth, "send: {to: web, post: /pay, form: {ref: order-4}}")},
	} {
		p := Program{Design: c.design, Surroundings: list(c.surrounding)}
		got := p.surroundSteps(list(startWeb, startWorker, firstOrder))
		if want := slices.Concat(list(startWeb, startWorker), c.added, list(firstOrder)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", p, got, want)
		}
	}
}

func TestLongJobSharesTheHeartbeatTable(t *testing.T) {
	for _, own := range [][]string{nil, list("heartbeat")} {
		p := Program{Design: "worker", Way: "lease", Habits: own}.Surround(All)
		if n := strings.Count(p.Schema(), "seen_at"); n != 1 {
			t.Errorf("with the habits %v, the schema has %d columns seen_at", own, n)
		}
	}
}
