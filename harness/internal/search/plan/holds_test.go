package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/scenario"
)

type (
	builder = historytest.Builder
	worker  = historytest.Worker
)

// plannedAt returns a row of the table, at an update of the worker web.
func plannedAt(t *testing.T, id FaultID, kind PointKind) Planned {
	t.Helper()
	at := slices.IndexFunc(Faults, func(f Fault) bool { return f.FaultID == id })
	if at < 0 {
		t.Fatalf("the table has no row %s", id)
	}
	s := &scenario.Scenario{}
	s.Prepare()
	op := &history.Operation{WorkerID: history.WorkerID{Worker: "web", Incarnation: 1}}
	p := Point{Operation: op, PointKind: kind, provenance: provenance{Origin: "web"}}
	return Planned{Fault: Faults[at], Point: p, workload: &Workload{scenario: s}}
}

// phases are the parts of a run in which an update of the worker web is held. Each may be nil.
type phases struct{ before, during, after func(*builder, *worker) }

func (p phases) history() history.History {
	b := historytest.New()
	web := b.Start("web")
	run := func(phase func(*builder, *worker)) {
		if phase != nil {
			phase(b, web)
		}
	}
	run(p.before)
	held := web.Send(historytest.Statement("update", "jobs", "update jobs set done = true"))
	b.Step("breakpoint", "")
	run(p.during)
	b.StepAt("release", held.At(history.Request))
	b.Reply(held)
	run(p.after)
	return b.History()
}

func TestReviewOfASecondWorker(t *testing.T) {
	polls := func(b *builder, _ *worker) { b.StartAs("web-2", "web").SelectNone("jobs") }
	sleeps := func(b *builder, _ *worker) { b.StartAs("web-2", "web"); b.Wait(5 * time.Minute) }
	exits := func(b *builder, _ *worker) { b.StartAs("web-2", "web").Exit(1) }
	joins := func(b *builder, w *worker) { sleeps(b, w); b.History().Workers[1].HasConnected = true }
	checks := func(_ *builder, w *worker) { w.Select("locks").Reply.Detail = "t" }
	exitsAfter := func(answer string) func(*builder, *worker) {
		return func(b *builder, _ *worker) {
			rival := b.StartAs("web-2", "web")
			rival.Select("locks").Reply.Detail = answer
			rival.Exit(1)
		}
	}
	checksAndExits, isDeniedAndExits := exitsAfter("t"), exitsAfter("f")
	crashes := func(alone func(*builder, *worker)) func(*Planned) {
		b := historytest.New()
		alone(b, nil)
		h := b.History()
		return func(p *Planned) { p.rivalry.crashes = []string{crashOf(h, h.Operations[len(h.Operations)-1])} }
	}
	early := func(p *Planned) { p.earlyRivals = []string{"web-2"} }
	for _, c := range []struct {
		name   string
		adjust func(*Planned)
		run    phases
		want   string
	}{
		{"it polls", nil, phases{during: polls}, ""},
		{"it exits at a local lock", nil, phases{during: exits}, "missed: the second worker ended (exit 1)"},
		{"it does so after a query", nil, phases{before: checks, during: checksAndExits}, "missed: the second worker ended (exit 1), although"},
		{"it crashes where a single worker does", crashes(checksAndExits), phases{before: checks, during: checksAndExits}, ""},
		{"a single worker crashes elsewhere", crashes(exits), phases{before: checks, during: checksAndExits}, "missed"},
		{"it exits at a lock in the store", nil, phases{before: checks, during: isDeniedAndExits}, ""},
		{"it waits for a local lock", nil, phases{during: sleeps}, "missed: the second worker used no store in 5m"},
		{"a late rival polls only later", nil, phases{during: sleeps, after: polls}, ""},
		{"an early rival polls only later", early, phases{before: sleeps, after: polls}, "missed"},
		{"an early rival waits for a notification", early, phases{before: polls}, ""},
		{"a server waits for requests", func(p *Planned) { p.rivalry.isServer = true }, phases{during: sleeps}, "impossible"},
		{"a consumer gets no partition", func(p *Planned) { p.rivalry.ownsPartition = true }, phases{during: joins}, "impossible"},
		{"a consumer never connects", func(p *Planned) { p.rivalry.ownsPartition = true }, phases{during: sleeps}, "missed"},
		{"a connection alone proves nothing", nil, phases{during: joins}, "missed"},
		{"reads of SQLite are unseen", func(p *Planned) { p.rivalry.isUnseen = true }, phases{during: sleeps}, ""},
	} {
		p := plannedAt(t, "second-worker-at-write", atWrite)
		if c.adjust != nil {
			c.adjust(&p)
		}
		r, got := p.Review(c.run.history()), ""
		if r.Missed != "" {
			got = "missed: " + r.Missed
		} else if r.Impossible != "" {
			got = "impossible: " + r.Impossible
		}
		if !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestReviewOfARivalRequest(t *testing.T) {
	var request *history.Operation
	// sends sends the request, which gets a status after a delay. With 0, it is still waiting.
	sends := func(delay time.Duration, status int) func(*builder, *worker) {
		return func(b *builder, _ *worker) {
			request = b.Start("job").Request("web", "POST /orders")
			if b.Wait(delay); status != 0 {
				b.Respond(request, status, "")
			}
		}
	}
	isBlocked := func(b *builder, web *worker) {
		sends(0, 0)(b, web)
		web.Send(historytest.Statement("update", "jobs", "update jobs set done = true"))
	}
	failsLater := func(b *builder, _ *worker) { b.Respond(request, 500, "") }
	for _, c := range []struct {
		name        string
		kind        PointKind
		oneInstance bool
		run         phases
		want        string
	}{
		{"it is served", inTransaction, false, phases{during: sends(0, 200)}, "done"},
		{"it is rejected", inTransaction, false, phases{during: sends(0, 409)}, "done"},
		{"it fails at once", inTransaction, false, phases{during: sends(0, 500)}, "failed"},
		{"it waits for a lock in the store", inTransaction, false, phases{during: isBlocked}, "done"},
		{"it times out", inTransaction, false, phases{during: sends(4*time.Second, 503)}, "failed, shorter 2s"},
		{"it waits in the server", inTransaction, false, phases{during: sends(0, 0)}, "done"}, // another row has a second instance
		{"it waits in the only server", atWrite, true, phases{during: sends(0, 0)}, "impossible"},
		{"it notices its deadline late", atWrite, false, phases{during: sends(4*time.Second, 0), after: failsLater}, "failed, least"},
	} {
		p, h := plannedAt(t, "concurrent-request", c.kind), c.run.history()
		p.rivalry.allowsSecond = !c.oneInstance
		r, got := p.Review(h), []string(nil)
		for _, each := range []struct {
			word   string
			isTrue bool
		}{
			{"failed", r.HasFailedRequest && request.Replied()}, {fmt.Sprint("shorter ", r.ShorterHold), r.ShorterHold > 0},
			{"least", r.LeastHold > 0}, {"impossible", r.Impossible != ""},
		} {
			if each.isTrue {
				got = append(got, each.word)
			}
		}
		if text := cmp.Or(strings.Join(got, ", "), "done"); text != c.want {
			t.Errorf("%s: got %q, want %q", c.name, text, c.want)
		}
	}
}

func TestWhyUnreachable(t *testing.T) {
	standby := func(isHeld bool, work func(*worker)) history.History {
		b := historytest.New()
		b.Start("web")
		if isHeld {
			b.Step("breakpoint", "")
		}
		work(b.StartAs("web-2", "web"))
		return b.History()
	}
	blocks := func(w *worker) { w.Send(historytest.Statement("select", "locks", "select pg_advisory_lock(1)")) }
	second := plannedAt(t, "concurrent-request-at-second-server", atWrite)
	second.Params.SecondServes = true
	delayed := plannedAt(t, "webhooks-after-commit", atWrite)
	lastDelayed := delayed
	lastDelayed.misses = MaxAttempts - 1
	for _, c := range []struct {
		name string
		p    Planned
		h    history.History
		want bool
	}{
		{"a second server waits for a lock", second, standby(false, blocks), true},
		{"the hold may be what it waits for", second, standby(true, blocks), false},
		{"it never uses a store", second, standby(false, func(*worker) {}), false},
		{"it crashes", second, standby(false, func(w *worker) { w.Select("locks"); w.Exit(1) }), false},
		{"a write is missed once", delayed, history.History{}, false},
		{"it is missed in each attempt", lastDelayed, history.History{}, true},
		{"it is held, and a later step fails", lastDelayed, standby(true, blocks), false},
	} {
		if got := c.p.Review(c.h).Unreachable; (got != "") != c.want {
			t.Errorf("%s: got %q, want a reason: %t", c.name, got, c.want)
		}
	}
}

func TestWhyNotOvertaken(t *testing.T) {
	tick := func(_ *builder, w *worker) { w.Select("due") }
	p := plannedAt(t, "side-during-side", atWrite)
	p.workload.timer.shapes = []string{historytest.New().Start("web").Select("due").Shape()}
	if why := p.Review(phases{during: tick}.history()).Impossible; why != "" {
		t.Errorf("the timer runs during the hold, but: %s", why)
	}
	if p.Review(phases{after: tick}.history()).Impossible == "" {
		t.Error("the timer runs only after the hold, and the race counts as tested")
	}
}

func TestAttemptsEnd(t *testing.T) {
	for shorterHold, want := range map[time.Duration]int{0: MaxAttempts, time.Second: MaxAttempts + 1} {
		runs := 1
		for p, exists := plannedAt(t, "concurrent-request", atWrite).Again(shorterHold); exists; p, exists = p.Again(shorterHold) {
			runs++
		}
		if runs != want {
			t.Errorf("with a shorter hold of %s, there are %d runs, want %d", shorterHold, runs, want)
		}
	}
}

func TestASideThatLosesItsLockMayGiveUp(t *testing.T) {
	h := phases{during: func(b *builder, _ *worker) {
		request := b.Start("job").Request("web", "POST /orders")
		b.Wait(time.Second)
		b.Respond(request, 503, "")
	}}.history()
	for id, isJudged := range map[FaultID]bool{"concurrent-request": false, "keys-lost-with-request": true} {
		p := plannedAt(t, id, atWrite)
		if p.shortenings = MaxAttempts; (p.Review(h).ShorterHold == 0) != isJudged {
			t.Errorf("%s: the last attempt has the review %+v", id, p.Review(h))
		}
	}
}
