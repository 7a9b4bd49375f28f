package selftest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/testinput"
	"lostreply/harness/postgrestest"
	"lostreply/harness/scenario"
)

// rounds runs scenarios of the system in testdata/rounds.
type rounds struct {
	shared *prepare.Shared
	system *scenario.System
}

func openRounds(t testing.TB) rounds {
	testinput.Need(t, "redis-server")
	if err := errors.Join(lookAtSources(), testinput.Track("testdata/rounds")); err != nil {
		t.Fatal(err)
	}
	suite, err := scenario.Load(step.All(), "testdata/rounds")
	if err != nil {
		t.Fatal(err)
	}
	shared, err := prepare.Open(prepare.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := shared.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return rounds{shared, suite.Systems[0]}
}

// run runs steps, which must pass. Its result is how much virtual time they took.
func (r rounds) run(t testing.TB, steps ...string) time.Duration {
	t.Helper()
	text := "scenario: rounds\ntitle: rounds\nsystem: rounds\ndeadline: 20m\nends: now\nsteps:\n  - " +
		strings.Join(steps, "\n  - ") + "\nexpect: [check: {fact: one, column: [1]}]\n"
	s, err := scenario.LoadText(step.All(), "testdata/rounds/steps.yaml", []byte(text), r.system)
	if err != nil {
		t.Fatal(err)
	}
	result := runner.RunScenario(t.Context(), r.shared, s, runner.Hooks{})
	if result.Verdict != check.Pass {
		var output strings.Builder
		report.NewText(&output, report.Options{}).Result(result)
		t.Fatal(output.String()[:min(output.Len(), 2000)])
	}
	return result.History.Steps[len(result.History.Steps)-1].Time
}

func runRounds(kind string, count int) string {
	return fmt.Sprintf("run: {program: rounds, args: {kind: %s, count: %d}}", kind, count)
}

// The clock must never move while a message is on its way, or while a program ends. Some mistakes show only on a quiet
// machine, and others only under load.
func TestNoFalseJump(t *testing.T) {
	r := openRounds(t)
	if why := r.shared.WhyRealClock(t.Context()); why != "" {
		testinput.Skip(t, why)
	}
	stress := func(t *testing.T) {
		for kind, count := range map[string]int{
			"query": 10_000, "redis": 10_000, "call": 10_000, "peer": 10_000, "grpc": 10_000,
			"login": 1000, "connect": 1000, "mail": 1000, "print": 1000, "exit": 1000,
		} {
			t.Run(kind, func(t *testing.T) {
				r.run(t, "start: {program: api}", runRounds(kind, testinput.Rounds(count/50, count)))
			})
		}
		t.Run("workers", func(t *testing.T) {
			steps := []string{"start: {program: api}"}
			for range testinput.Rounds(10, 1000) {
				steps = append(steps, runRounds("threads", 0))
			}
			if took := r.run(t, steps...); took > 30*time.Second { // the server's first timer comes after a minute
				t.Errorf("%s passed while workers ended", took)
			}
		})
	}
	t.Run("quiet", stress)
	if testinput.Long {
		// Each message then waits for a core. More loops would only make that wait longer.
		for range runtime.NumCPU() {
			busy := exec.CommandContext(
				t.Context(),
				"sh",
				"-c",
				"while kill -0 $PPID; do :; done",
			) // never outlives the test
			if err := busy.Start(); err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = busy.Wait() })
		}
		t.Run("loaded", stress)
	}
}

// onEachClock runs a benchmark in real time and on the virtual clock. The time of a scenario without work is not part
// of the result.
func onEachClock(b *testing.B, steps func(count int) []string) {
	for _, clock := range []string{"real", "virtual"} {
		b.Run(clock, func(b *testing.B) {
			b.Setenv("LOSTREPLY_CLOCK", clock)
			b.Setenv("BENCHMARK", "1")
			r := openRounds(b)
			measure := func(count int) time.Duration {
				before := b.Elapsed()
				r.run(b, steps(count)...)
				return b.Elapsed() - before
			}
			measure(1) // it starts the servers
			b.ReportMetric(float64(measure(1+b.N)-measure(1))/float64(b.N), "ns/op")
		})
	}
}

func BenchmarkStart(b *testing.B) {
	b.Run("direct", func(b *testing.B) {
		for b.Loop() {
			if err := exec.Command("rounds", "tick", "0").Run(); err != nil {
				b.Fatal(err)
			}
		}
	})
	onEachClock(b, func(count int) (steps []string) {
		for range count {
			steps = append(steps, runRounds("tick", 0))
		}
		return steps
	})
}

func BenchmarkQuery(b *testing.B) {
	b.Run("direct", func(b *testing.B) {
		client := exec.Command("rounds", "query", fmt.Sprint(b.N))
		client.Env = append(os.Environ(),
			"BENCHMARK=1", "DATABASE_URL="+postgrestest.StartDedicated(b).ConnString("postgres"))
		b.ResetTimer()
		if output, err := client.CombinedOutput(); err != nil {
			b.Fatalf("%v: %s", err, output)
		}
	})
	onEachClock(b, func(count int) []string { return []string{runRounds("query", count)} })
}

// BenchmarkAdvance lets seconds pass for a worker that wakes every 10 ms, and for one that only serves.
func BenchmarkAdvance(b *testing.B) {
	for name, start := range map[string]string{
		"ticking": "start: {program: rounds, args: {kind: tick, count: 1000000000}}", "waiting": "start: {program: api}",
	} {
		b.Run(name, func(b *testing.B) {
			b.Setenv("BENCHMARK", "1")
			r := openRounds(b)
			r.run(b, start)
			b.ResetTimer()
			r.run(b, start, fmt.Sprintf("advance: {by: %ds}", b.N))
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "virtual-s/s")
		})
	}
}
