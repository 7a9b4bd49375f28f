package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// workIn has the work of a worker during the steps of each kind, in the order of those steps.
type workIn map[string][]func(*worker)

// afterSteps is the work of a daemon that comes after the last step.
func afterSteps(work func(*worker)) workIn { return workIn{"settle": {work}} }

// searchOf returns the plan of a search. Its system has the daemon w, the server web and the service pay. The work is that
// of the worker that has started last, and a `send` step is a request that lasts as long as its work.
func searchOf(t *testing.T, faults, steps string, work workIn) *Plan {
	t.Helper()
	const system = `
services: {pay: {calls: {charge: {post: /charge}, rate: {get: /rate}}}}
programs: {w: {command: [w]}, web: {command: [web], ready: {port: 3000}}}`
	workload, b := loadWorkload(t, system, faults, steps), historytest.New()
	b.Seed("jobs", 1, historytest.Fields{"state": "new"})
	var w *worker
	seen := map[string]int{}
	for _, each := range workload.Baseline() {
		if start := step.StartOf(each.Action); start != nil {
			w = b.StartAs(nameOf(start), start.Program.Value)
		} else {
			b.Step(each.Kind, "")
		}
		var request *history.Operation
		if each.Kind == "send" {
			request = w.Request(w.Worker, "POST /orders")
			request.WorkerID, request.Sent = history.TestClient, &history.Sent{URL: "/orders"}
		}
		if nth := seen[each.Kind]; nth < len(work[each.Kind]) {
			work[each.Kind][nth](w)
		}
		seen[each.Kind]++
		if request != nil {
			b.Respond(request, 200, "")
		}
	}
	return New(workload, b.History())
}

// The pieces of a worker's work.
func charges(w *worker) { w.Call("pay.charge", "", nil) }
func reads(w *worker)   { w.Select("jobs") }
func rests(*worker)     {}

func inOrder(work ...func(*worker)) func(*worker) {
	return func(w *worker) {
		for _, each := range work {
			each(w)
		}
	}
}

func waits(d time.Duration) func(*worker) { return func(w *worker) { w.Builder().Wait(d) } }

func repeats(times int, work ...func(*worker)) func(*worker) {
	return inOrder(slices.Repeat(work, times)...)
}

// logs inserts a new row.
func logs(w *worker) {
	w.Insert("log", len(w.Builder().History().Operations), historytest.Fields{"n": 1})
}

const (
	oneRequest = "start: {program: web}, send: {to: web, post: /orders}"
	oneRun     = "run: {program: w}"
	twoSides   = "concurrently: [run: {program: w}, run: {program: w}]"
)

func TestWhichOperationsGetARow(t *testing.T) {
	const day = 23 * time.Hour
	polls := func(w *worker) { w.SelectNone("jobs") }
	transaction := func(end func(*worker) *history.Operation) func(*worker) {
		return func(w *worker) { w.Begin(); sets("done")(w); logs(w); end(w) }
	}
	for name, c := range map[string]struct {
		faults, steps string
		work          workIn
		row           FaultID
		want          string // the numbers of the operations, from 1
		omitted       string
	}{
		"each write":                        {"transient", startsFirst, afterSteps(inOrder(sets("taken"), charges, sets("done"))), "crash-after-commit", "[1 3]", ""},
		"each call":                         {"transient", startsFirst, afterSteps(inOrder(sets("taken"), charges, sets("done"))), "crash-after-call", "[2]", ""},
		"a transaction at its commit":       {"transient", startsFirst, afterSteps(transaction((*worker).Commit)), "crash-after-commit", "[4]", ""},
		"but a deadlock at its statements":  {"transient", startsFirst, afterSteps(transaction((*worker).Commit)), "deadlock", "[2 3]", ""},
		"a rollback is no commit":           {"transient", startsFirst, afterSteps(transaction((*worker).Rollback)), "crash-after-commit", "[]", ""},
		"a read":                            {"transient", startsFirst, afterSteps(inOrder(reads, sets("done"))), "failed-read", "[1]", ""},
		"a read that finds nothing":         {"transient", startsFirst, afterSteps(inOrder(polls, sets("done"))), "failed-read", "[1]", ""},
		"a poll":                            {"transient", startsFirst, afterSteps(inOrder(polls, waits(day), polls)), "failed-read", "[]", onlyPolls},
		"a poll that finds work":            {"transient", startsFirst, afterSteps(inOrder(reads, sets("done"), waits(day), polls)), "failed-read", "[1]", ""},
		"a poll's query in a handler":       {"transient", oneRequest, workIn{"send": {inOrder(polls, logs)}, "settle": {inOrder(waits(day), polls)}}, "failed-read", "[2]", ""},
		"late in the first half":            {"transient", startsFirst, afterSteps(inOrder(waits(11*time.Hour), charges)), "crash-after-call", "[1]", ""},
		"the second half of the horizon":    {"transient", startsFirst, afterSteps(inOrder(waits(12*time.Hour), charges)), "crash-after-call", "[1]", ""},
		"a server's start gets a crash":     {"transient", oneRequest, workIn{"start": {logs}, "send": {sets("done")}}, "crash-at-startup", "[1]", ""},
		"and every other fault":             {"transient", oneRequest, workIn{"start": {inOrder(reads, logs)}, "send": {sets("done")}}, "reset-after-commit", "[2 4]", ""},
		"a worker's start is work":          {"transient", startsFirst, workIn{"start": {logs}}, "reset-after-commit", "[1]", ""},
		"a loop of writes":                  {"transient", startsFirst, afterSteps(repeats(5, logs)), "crash-after-commit", "[1 2]", isInLoop},
		"every":                             {"{every: log}", startsFirst, afterSteps(repeats(12, logs)), "crash-after-commit", "[1 2 3 4 5 6 7 8 9 10 11 12]", ""},
		"a loop of calls":                   {"transient", startsFirst, afterSteps(repeats(12, charges)), "crash-after-call", "[1 2 3 4 5 6 7 8 11 12]", isInLoop},
		"a loop of reading calls":           {"transient", startsFirst, afterSteps(repeats(5, func(w *worker) { w.Get("pay.rate", "{}") })), "transient-error", "[1 2]", isInLoop},
		"the stages of one row":             {"transient", startsFirst, afterSteps(sets("a", "b", "c", "d", "e")), "crash-after-commit", "[1 2 3 4 5]", ""},
		"the runs of a command are no loop": {"transient", strings.Repeat(oneRun+", ", 3), workIn{"run": {logs, logs, logs}}, "crash-after-commit", "[1 2 3]", ""},
		"nor are requests":                  {"transient", oneRequest + strings.Repeat(", send: {to: web, post: /orders}", 2), workIn{"send": {logs, logs, logs}}, "crash-after-commit", "[2 4 6]", ""},
		"since":                             {"{since: ready}", oneRun + ", mark: {as: ready}, " + oneRun, workIn{"run": {logs, logs}}, "crash-after-commit", "[2]", ""},
		"a request that writes":             {"transient", oneRequest, workIn{"send": {logs}}, "duplicate-request", "[1]", ""},
		"a request that only reads":         {"transient", oneRequest, workIn{"send": {reads}}, "duplicate-request", "[]", ""},
		"a request whose work comes later":  {"transient", oneRequest, workIn{"send": {rests}, "settle": {charges}}, "duplicate-request", "[1]", ""},
		"a duplicate during a handler":      {"transient", oneRequest, workIn{"send": {inOrder(charges, logs)}}, "concurrent-request", "[2 3]", ""},
		"and at a second instance":          {"transient", oneRequest, workIn{"send": {inOrder(charges, logs)}}, "concurrent-request-at-second-server", "[2 3]", ""},
		"a daemon gets a second worker":     {"transient", startsFirst, afterSteps(charges), "second-worker-at-call", "[1]", ""},
		"a claim gets a pause":              {"transient", startsFirst, afterSteps(inOrder(sets("taken"), charges, sets("done"))), "process-pause", "[1]", ""},
		"a command gets none":               {"transient", oneRun, workIn{"run": {charges}}, "second-worker-at-call", "[]", ""},
		"a side of a race":                  {"race", twoSides, workIn{"run": {inOrder(reads, charges, sets("a")), inOrder(reads, charges, sets("b"))}}, "side-during-side", "[1 2 3]", ""},
		"a kind that is not named":          {"transient", startsFirst, afterSteps(charges), "permanent-error", "[]", ""},
		"a kind that is named":              {"[transient, permanent-error]", startsFirst, afterSteps(charges), "permanent-error", "[1]", ""},
		"a kind that is skipped":            {"{skip: crash}", startsFirst, afterSteps(charges), "crash-after-call", "[]", ""},
		"a family":                          {"network", startsFirst, afterSteps(charges), "reset-after-call", "[1]", ""},
	} {
		pl := searchOf(t, c.faults, c.steps, c.work)
		got := []int{}
		for _, p := range pl.Faults() {
			if p.FaultID == c.row {
				got = append(got, p.Operation.ID)
			}
		}
		if omitted := strings.Join(pl.Omitted(), "\n"); fmt.Sprint(got) != c.want || !strings.Contains(omitted, c.omitted) {
			t.Errorf("%s: %s is at %v, want %s\nomitted: %q, want %q", name, c.row, got, c.want, omitted, c.omitted)
		}
	}
}

func TestTheRowsOfAPoint(t *testing.T) {
	const (
		sigterms     = "deployment-in-flight deployment-just-in-time "
		duplicates   = "concurrent-request concurrent-request-at-second-server "
		expiredLocks = "expired-lock expired-lock-at-second-server "

		lastingErrors = "call-ignored call-throttled call-unreachable "

		quickAtCall  = "transient-error call-fails-briefly call-timeout crash-after-call reset-after-call second-worker-at-call "
		othersAtCall = sigterms + "deployment crash-before-call reset-before-call brief-network-outage brief-service-outage " +
			"gateway-timeout html-page rate-limit slow-connect plain-hold unanswered-call " + lastingErrors
		quickAtCommit  = "crash-after-commit reset-before-commit reset-after-commit store-outage "
		othersAtCommit = sigterms + "outage-after-commit read-only-store slow-commit plain-hold "
	)
	rate := func(w *worker) { w.Get("pay.rate", "{}") }
	job := afterSteps(inOrder(waits(time.Minute), sets("taken"), reads, charges, rate, sets("done")))
	handler := workIn{"send": {inOrder(reads, charges, sets("done"))}}
	for name, c := range map[string]struct {
		steps         string
		work          workIn
		operation     int
		quick, others string
	}{
		"a job's read":         {startsFirst, job, 2, "failed-read", "outage-at-read"},
		"a job's call":         {startsFirst, job, 3, quickAtCall + "pause-after-call running-worker-at-call", othersAtCall + "pause-before-change reply-after-lease slow-service slow-service-with-worker"},
		"a job's reading call": {startsFirst, job, 4, "call-fails-briefly call-timeout transient-error", sigterms + lastingErrors + "html-page rate-limit reply-after-lease reset-before-call"},
		"a job's commit":       {startsFirst, job, 5, quickAtCommit + "deadlock second-worker-at-write", othersAtCommit + "crash-before-commit pause-before-change running-worker-at-write"},
		"a request":            {oneRequest, handler, 1, "duplicate-request", ""},
		"a handler's read":     {oneRequest, handler, 2, "", "failed-read outage-at-read"},
		"a handler's call":     {oneRequest, handler, 3, quickAtCall + duplicates, othersAtCall + expiredLocks + "disconnect-during-call"},
		"a handler's commit":   {oneRequest, handler, 4, quickAtCommit + duplicates, othersAtCommit + expiredLocks + "deadlock crash-after-response disconnect-before-commit"},
		"a loop's second call": {oneRun, workIn{"run": {repeats(3, charges)}}, 2, "call-fails-briefly crash-after-call error-in-batch", ""},
	} {
		rows := map[bool][]string{}
		for _, p := range searchOf(t, "transient", c.steps, c.work).Faults() {
			if p.Operation.ID == c.operation {
				rows[p.IsQuick()] = append(rows[p.IsQuick()], string(p.FaultID))
			}
		}
		for isQuick, text := range map[bool]string{true: c.quick, false: c.others} {
			got, want := slices.Sorted(slices.Values(rows[isQuick])), slices.Sorted(strings.FieldsSeq(text))
			if !slices.Equal(got, want) {
				t.Errorf("%s, quick = %t: got %s\nwant %s", name, isQuick, got, want)
			}
		}
	}
}

func TestTheNamesOfAPoint(t *testing.T) {
	for want, work := range map[string]func(*worker){
		"commit of jobs.state → done": func(w *worker) { w.Begin(); sets("done")(w); w.Commit() },
		"commit of new log":           func(w *worker) { w.Begin(); logs(w); w.Commit() },
		"update jobs.state → done":    func(w *worker) { w.Update("jobs", 1, historytest.Fields{"state": "done"}).Request.Text += " [1, done]" },
		"update jobs.total":           func(w *worker) { w.Update("jobs", 1, historytest.Fields{"total": 7}) },
		"pay.charge":                  charges,
	} {
		changes := searchOf(t, "transient", oneRun, workIn{"run": {work}}).points
		if got := changes[len(changes)-1].Place.Names; got[0] != want {
			t.Errorf("got %q, want %q first", got, want)
		}
	}
}

// Shards, --continue and --fault find a fault by its ID, so two faults with one ID would share a verdict.
func TestIDsDifferAndSurviveOtherQueries(t *testing.T) {
	idsOf := func(first func(*worker)) (ids []string) {
		work := inOrder(first, sets("taken"), repeats(3, charges), sets("done"))
		for _, p := range searchOf(t, "crash", oneRun, workIn{"run": {work}}).Faults() {
			if p.Phase == history.Reply {
				ids = append(ids, p.ID())
			}
		}
		return ids
	}
	plain := idsOf(rests)
	if len(plain) != 5 {
		t.Errorf("%d of 5 crashes have their own ID", len(plain))
	}
	withOthers := idsOf(inOrder(reads, logs))
	if lost := items.Without(plain, func(id string) bool { return slices.Contains(withOthers, id) }); len(lost) > 0 {
		t.Errorf("other queries have changed %d of %d IDs", len(lost), len(plain))
	}
}

func TestTheRunOfAFault(t *testing.T) {
	const work = 90 * time.Second
	pl := searchOf(t, "transient", startsFirst, afterSteps(inOrder(sets("taken"), waits(work), charges, sets("done"))))
	pl.MeasureWork()
	faults := pl.Faults()
	for row, want := range map[FaultID]string{
		"crash-after-call":    "reply kill",
		"crash-before-call":   "request kill",
		"crash-after-commit":  "reply kill",
		"crash-before-commit": "request kill",
		"reset-after-call":    "reply sever",
		"reset-before-call":   "request sever",
		"reset-after-commit":  "reply sever",
		"reset-before-commit": "request sever",
		"call-timeout":        "reply blackhole",
		"transient-error":     "request fail",
		"gateway-timeout":     "reply fail",
	} {
		steps := faults[slices.IndexFunc(faults, func(p Planned) bool { return p.FaultID == row })].Steps()
		inject := steps[slices.IndexFunc(steps, func(s scenario.Step) bool { return s.Kind == "inject" })].Action.(*step.Inject)
		acts := items.Without(inject.Steps, func(s scenario.Step) bool { return s.Kind == "wait" })
		got := acts[0].Action.(*step.Breakpoint).Phase + " " + acts[1].Kind
		if got != want || inject.Work != work {
			t.Errorf("%s: got %q after work of %s, want %q", row, got, inject.Work, want)
		}
		if end := steps[len(steps)-1].Action.(*step.Settle); end.Horizon != 23*time.Hour || !slices.Equal(end.Worker.Values(), []string{"w"}) {
			t.Errorf("%s: the run lasts %s, and restarts %v", row, end.Horizon, end.Worker.Values())
		}
	}
}

// Otherwise both requests would go to the first instance, whose lock in memory would keep them apart.
func TestTheSecondInstanceGetsTheRivalRequest(t *testing.T) {
	pl := searchOf(t, "concurrent-duplicate", oneRequest, workIn{"send": {inOrder(reads, sets("a"))}})
	faults := items.Filter(pl.Faults(), func(f Planned) bool { return strings.HasSuffix(string(f.FaultID), "-at-second-server") })
	if len(faults) == 0 || slices.ContainsFunc(faults, func(f Planned) bool { return !f.Params.SecondServes }) {
		t.Errorf("the second instance is idle in some of %v", faults)
	}
}
