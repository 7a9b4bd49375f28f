package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
)

// shop builds the runs of a worker that charges for an order and then marks it as paid.
type shop struct {
	b *historytest.Builder
	w *historytest.Worker
}

type action func(*shop)

func charge(s *shop)   { s.w.Call("bank.pay", "", historytest.Fields{"order": 1, "amount": 4900}) }
func markPaid(s *shop) { s.w.Update("orders", 1, historytest.Fields{"status": "paid"}) }
func logRetry(s *shop) { s.w.Insert("attempts", 1, historytest.Fields{"note": "retry"}) }
func waitWeek(s *shop) { s.b.Wait(7 * 24 * time.Hour) }

// crash kills the worker at its last operation, and restarts it.
func crash(s *shop) {
	operations := s.b.History().Operations
	s.w.Kill(operations[len(operations)-1])
	s.w = s.b.Start("worker")
}

func shopRun(actions ...action) Observation {
	s := &shop{b: historytest.New()}
	s.b.Insert("orders", 1, historytest.Fields{"status": "new"})
	s.w = s.b.Start("worker")
	s.w.Select("orders")
	for _, act := range actions {
		act(s)
	}
	return Observation{History: s.b.History(), Complete: true}
}

var (
	correct      = shopRun(charge, crash, markPaid)
	chargedTwice = shopRun(charge, crash, charge, markPaid)
	neverDone    = shopRun(crash)
	doneLate     = shopRun(crash, waitWeek, charge, markPaid)
	extraRow     = shopRun(charge, crash, logRetry, markPaid)
	broken       = Observation{Problem: "the breakpoint was not reached\ndetails"}
)

// shopInput returns an input with one crash for each given run. The faults have the keys "a", "b", and so on.
func shopInput(runs ...Observation) Input {
	in := Input{Runs: map[string]Observation{}}
	idle := historytest.New()
	idle.Start("worker").SelectNone("orders")
	e, usual := &in.Calibration, shopRun(charge, markPaid).History
	e.Start, e.Restart, e.Baseline, e.Later = idle.History(), idle.History(), usual, usual
	e.Noun, e.Added = "order", map[string]int{historytest.Database: 1}
	for i, run := range runs {
		key := string(rune('a' + i))
		f := Fault{Key: key, Title: key, Kind: "killed", Order: i, Origin: "worker", To: "bank", Operation: 2}
		f.Family = planner.Crash
		in.Faults, in.Runs[key] = append(in.Faults, f), run
	}
	return in
}

// finalVerdict serves run requests until none is left. Calibration runs get the baseline. Other requests get the
// given reruns in order, and the test fails unless exactly that many are requested.
func finalVerdict(t *testing.T, in Input, reruns ...Observation) Verdict {
	t.Helper()
	cache := &Cache{}
	v := Decide(in, cache)
	for ; len(v.RunRequests()) > 0; v = Decide(in, cache) {
		switch next := v.RunRequests()[0]; {
		case next.Calibration != nil:
			in.Runs[next.Key] = Observation{History: in.Calibration.Baseline, Complete: true}
		case len(reruns) == 0:
			t.Fatalf("unexpected run request %q", next.Key)
		default:
			in.Runs[next.Key], reruns = reruns[0], reruns[1:]
		}
	}
	if len(reruns) > 0 {
		t.Errorf("%d reruns were never requested", len(reruns))
	}
	if Decide(in, nil).Status() != v.Status() {
		t.Error("the status depends on the cache")
	}
	return v
}

func wantStatus(t *testing.T, v Verdict, want Status) {
	t.Helper()
	if v.Status() != want {
		t.Fatalf("status = %s, want %s (%d findings, %d questions, inconclusive: %q)",
			v.Status(), want, len(v.Findings()), len(v.Questions()), v.InconclusiveReasons())
	}
}

type runList = []Observation

func TestExitStatus(t *testing.T) {
	for name, c := range map[string]struct {
		runs    runList
		untried int
		want    Status
		exit    int
	}{
		"no fault was injected":                   {nil, 0, Empty, 3},
		"every run is valid":                      {runList{correct, correct}, 0, Passed, 0},
		"an inconclusive run prevents a pass":     {runList{correct, broken}, 0, Inconclusive, 3},
		"a question outranks an inconclusive run": {runList{broken, extraRow}, 0, Unsure, 4},
		"an interruption prevents a pass":         {runList{correct}, 1, Unfinished, 130},
		"an interruption outranks a question":     {runList{extraRow}, 1, Unfinished, 130},
		"a finding outranks everything":           {runList{broken, extraRow, chargedTwice}, 1, Failed, 1},
	} {
		t.Run(name, func(t *testing.T) {
			in := shopInput(c.runs...)
			in.Untried = c.untried
			v := Decide(in, nil)
			wantStatus(t, v, c.want)
			if got := v.Status().Exit(); got != c.exit {
				t.Errorf("exit status = %d, want %d", got, c.exit)
			}
		})
	}
}

func TestAValidRunIsNotAlwaysAPass(t *testing.T) {
	invented := []InventedRead{{Server: "rates", Label: "GET /latest"}}
	readsInvented := correct
	readsInvented.Guesses = invented
	for name, c := range map[string]struct {
		change func(*Input)
		want   Status
	}{
		"another run is missing": {func(in *Input) {
			in.Faults = append(in.Faults, Fault{Key: "b"})
		}, Unfinished},
		"the run had no fault":         {func(in *Input) { in.Faults[0].Kind = "" }, Empty},
		"calibration was inconclusive": {func(in *Input) { in.Doubts = []string{"job: unstable"} }, Inconclusive},
		"a response was invented":      {func(in *Input) { in.Runs["a"] = readsInvented }, Unsure},
		"every SQLite commit was seen": {func(in *Input) { in.Calibration.Baseline = onSQLite(false) }, Passed},
		"one SQLite commit was missed": {func(in *Input) { in.Calibration.Baseline = onSQLite(true) }, Inconclusive},
		"no write can get a fault": {func(in *Input) {
			e := &in.Calibration
			e.Baseline = e.Baseline.Edit(func(op *history.Operation) { op.Observed = op.Kind == history.Query })
		}, Inconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			in := shopInput(correct)
			c.change(&in)
			wantStatus(t, Decide(in, nil), c.want)
		})
	}
}

// onSQLite returns the shop's baseline with an SQLite commit, and optionally a later write whose commit was not seen.
func onSQLite(missesCommit bool) history.History {
	return shopRun(charge, func(s *shop) {
		s.w.Begin()
		markPaid(s)
		s.w.Commit()
		if missesCommit {
			markPaid(s)
		}
	}).History.Edit(func(op *history.Operation) { op.Observed = op.Kind == history.Query && op.MayChange() })
}

func TestAnInventedResponseExplainsOnlyARelatedAnomaly(t *testing.T) {
	for about, want := range map[string]Status{"bank.pay": Unsure, "bank.refund": Failed} {
		t.Run(about, func(t *testing.T) {
			run := chargedTwice
			run.Guesses = []InventedRead{{Server: "bank", Label: "GET /search", About: []string{about}}}
			wantStatus(t, Decide(shopInput(run), nil), want)
		})
	}
}

func TestRunRequestsAreOrderedByUrgency(t *testing.T) {
	in := shopInput(neverDone, chargedTwice, correct)
	delete(in.Runs, "c")
	got := Decide(in, nil).RunRequests()
	if len(got) != 3 {
		t.Fatalf("got %d run requests, want 3", len(got))
	}
	if !got[0].OnlyConfirms() || !got[1].IsFirstRun() || !got[2].IsLong() || got[2].OnlyConfirms() {
		t.Errorf("got %q, %q, %q; want a confirmation, a new fault, a long run", got[0].Key, got[1].Key, got[2].Key)
	}
}

func TestAFollowUpFaultRunsOnlyAfterAPass(t *testing.T) {
	for name, c := range map[string]struct {
		runs map[string]Observation
		want bool
	}{
		"passed":  {map[string]Observation{"a": correct}, true},
		"failed":  {map[string]Observation{"a": chargedTwice}, false},
		"pending": {nil, false},
	} {
		in := shopInput(correct, correct)
		in.Runs, in.Faults[1].Follows = c.runs, "a"
		got := slices.ContainsFunc(Decide(in, nil).RunRequests(), func(r RunRequest) bool { return r.Key == "b" })
		if got != c.want {
			t.Errorf("first fault %s: follow-up requested = %t, want %t", name, got, c.want)
		}
	}
}

func TestOnlyAVerdictWithoutFindingsOffersAPassingRun(t *testing.T) {
	if got, _ := finalVerdict(t, shopInput(broken, extraRow, correct)).PassingRun(); got.Run.Key != "c" {
		t.Errorf("passing run = %q, want c", got.Run.Key)
	}
	if _, ok := finalVerdict(t, shopInput(correct, chargedTwice), chargedTwice).PassingRun(); ok {
		t.Error("a failed verdict offers a passing run")
	}
}

func TestImpossibleFaultsAreNotTested(t *testing.T) {
	stoppedAt := func(kind string, wasHeld bool, before ...action) Observation {
		run := shopRun(append(before, func(s *shop) { s.b.Step(kind, "") })...)
		run.Problem, run.WasHeld = "stopped", wasHeld
		return run
	}
	secondCrashes := func(s *shop) { s.b.StartAs(plan.SecondOf("worker"), "worker").Exit(1) }
	emptyQueue := stoppedAt("broker", true)
	emptyQueue.LackedMessages = true
	race := Fault{Traits: planner.Traits{Family: planner.Race}}
	pair := Fault{Pair: "pay" + plan.PairSeparator + "cancel", Judged: oracle.JudgedRun{RunKind: oracle.Interleaving}}
	for name, c := range map[string]struct {
		fault Fault
		run   Observation
		want  string // part of the "not tested" message; empty if the run must be inconclusive instead
	}{
		"an occasional operation is missed":  {Fault{Routine: true}, stoppedAt("breakpoint", false), "some runs"},
		"a regular operation is missed":      {Fault{}, stoppedAt("breakpoint", false), ""},
		"the broker has no messages":         {Fault{}, emptyQueue, "no such messages"},
		"the broker fails":                   {Fault{}, stoppedAt("broker", true), ""},
		"the second worker crashes":          {race, stoppedAt("start", true, secondCrashes), "second worker"},
		"a start fails for another reason":   {race, stoppedAt("start", true), ""},
		"the second job waits for a lock":    {race, stoppedAt("sql", true), "second job"},
		"the first job cannot be added":      {race, stoppedAt("sql", false), ""},
		"the other job takes another path":   {pair, stoppedAt("breakpoint", true), "no longer reaches"},
		"neither job reaches its breakpoint": {pair, stoppedAt("breakpoint", false), ""},
	} {
		t.Run(name, func(t *testing.T) {
			in := shopInput(c.run)
			c.fault.Key, c.fault.Kind, c.fault.Origin = "a", "race", "worker"
			in.Faults[0] = c.fault
			v := Decide(in, nil)
			if c.want == "" {
				wantStatus(t, v, Inconclusive)
				return
			}
			wantStatus(t, v, Empty)
			if got := v.Outcomes()[0].NotTested; !strings.Contains(got, c.want) {
				t.Errorf("not tested: %q, want it to contain %q", got, c.want)
			}
		})
	}
}

func TestARaceThatMayHavePassedByLuckIsRerun(t *testing.T) {
	timedOut := shopRun(func(s *shop) { s.b.Step("release", "").GivenUp = true }, charge, markPaid)
	twoThreads := shopRun(func(s *shop) {
		s.b.Step("breakpoint", "")
		s.w.Select("orders")
		s.b.Step("release", "")
	}, charge, markPaid)
	twoThreads.Held = 1
	for name, c := range map[string]struct {
		first  Observation
		reruns runList
		want   Status
	}{
		"an unambiguous race runs once":     {correct, nil, Passed},
		"two threads, and all runs pass":    {twoThreads, runList{correct, correct, correct, correct}, Passed},
		"two threads, and the third fails":  {twoThreads, runList{correct, chargedTwice, chargedTwice}, Failed},
		"a timeout, and a brief hold fails": {timedOut, runList{chargedTwice, chargedTwice}, Failed},
		"a timeout even with a brief hold":  {timedOut, runList{timedOut}, Empty},
	} {
		t.Run(name, func(t *testing.T) {
			in := shopInput(c.first)
			in.Faults[0].Family = planner.Race
			wantStatus(t, finalVerdict(t, in, c.reruns...), c.want)
		})
	}
}

func TestARoleAnswersAQuestion(t *testing.T) {
	for role, want := range map[compare.Role]Status{compare.Ignore: Passed, compare.Result: Failed} {
		t.Run(string(role), func(t *testing.T) {
			in := shopInput(extraRow)
			in.Calibration.Known.Declared = compare.Roles{"attempts": role}
			wantStatus(t, Decide(in, nil), want)
		})
	}
}
