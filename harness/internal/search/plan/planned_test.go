package plan

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// loadWorkload returns that of a search. keys has the programs and the services of its system.
func loadWorkload(t *testing.T, keys, faults, steps string) *Workload {
	t.Helper()
	system, err := scenario.LoadDraft(t.TempDir(), []byte("system: s\ndatabases: {main: {}}\nfacts: {jobs: {sql: select 1}}\n"+keys))
	if err != nil {
		t.Fatal(err)
	}
	text := "scenario: s\ntitle: t\nsystem: s\nfaults: " + faults + "\nsteps: [" + steps + "]\nexpect: [check: {fact: jobs, count: 1}]"
	s, err := scenario.LoadText(step.All(), filepath.Join(t.TempDir(), "s.yaml"), []byte(text), system)
	if err != nil {
		t.Fatal(err)
	}
	return WorkloadOf(s)
}

// planOf returns the plan for a search whose worker does its work a delay after the last step. program has further keys
// of its definition, and steps has the scenario's.
func planOf(t *testing.T, program, steps string, delay time.Duration, work func(*worker)) *Plan {
	t.Helper()
	workload, b := loadWorkload(t, "programs: {w: {command: [w]"+program+"}}", "transient", steps), historytest.New()
	b.Seed("jobs", 1, historytest.Fields{"state": "new"})
	var first *worker
	for _, each := range workload.Baseline() {
		start, isStart := each.Action.(*step.Start)
		if !isStart {
			b.Step(each.Kind, "")
		} else if w := b.StartAs(nameOf(start), "w"); first == nil {
			first = w
		}
	}
	b.Wait(delay)
	work(first)
	return New(workload, b.History())
}

const startsFirst, insertsFirst = "start: {program: w}, sql: {run: select 1}", "sql: {run: select 1}, start: {program: w}"

func sets(states ...string) func(*worker) {
	return func(w *worker) {
		for _, state := range states {
			w.Update("jobs", 1, historytest.Fields{"state": state})
		}
	}
}

func TestAddresses(t *testing.T) {
	for _, c := range []struct {
		name, steps string
		work        func(*worker)
		want        string // the workers, the step and the number of each address
	}{
		{"it counts from the step that gives work", startsFirst, sets("done"), "[w] 3#1"},
		{"or from the start", insertsFirst, sets("done"), "[w] 2#1"},
		{"instances count together", "start: {program: w, as: [a, b]}, sql: {run: select 1}", sets("done"), "[a b] 3#1"},
		{"a repeated statement has a number", startsFirst, sets("1", "2"), "[w] 3#1, [w] 3#2"},
		{"another statement does not shift it", startsFirst, func(w *worker) { w.Select("jobs"); sets("done")(w) }, "[w] 3#1"},
	} {
		var got []string
		for _, p := range planOf(t, "", c.steps, 0, c.work).Faults() {
			if p.FaultID == "crash-after-commit" {
				got = append(got, fmt.Sprintf("%v %d#%d", p.instances, p.address.Step, p.address.Nth))
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestEarlyRivals(t *testing.T) {
	for _, c := range []struct {
		name, program, steps string
		delay                time.Duration
		want                 string // the rivals, and the workers that the breakpoint covers
	}{
		{"one is added", "", startsFirst, time.Minute, "[w-2] [w w-2]"},
		{"the scenario has one", "", "start: {program: w, as: [a, b]}, sql: {run: select 1}", time.Minute, "[b] [a b]"},
		{"the work comes at the start", "", insertsFirst, 0, ""},
		{"the work comes later", "", insertsFirst, time.Minute, "[w-2] [w w-2]"},
		{"a step waits for the worker", "", startsFirst + ", wait: {worker: w, line: done}", time.Minute, ""},
		{"it never has two instances", ", one_instance: true", startsFirst, time.Minute, ""},
	} {
		faults, got := planOf(t, c.program, c.steps, c.delay, sets("done")).Faults(), ""
		if at := slices.IndexFunc(faults, func(p Planned) bool { return p.FaultID == "running-worker-at-write" }); at >= 0 {
			got = fmt.Sprint(faults[at].earlyRivals, faults[at].instances)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// names returns the faults in the order in which they run, each as its row and its point.
func names(faults []Planned, wanted func(Planned) bool) (all []string) {
	faults = InTableOrder(faults)
	for _, i := range RunOrder(faults) {
		if wanted(faults[i]) {
			all = append(all, fmt.Sprintf("%s at %s", faults[i].FaultID, faults[i].Place.label))
		}
	}
	return all
}

func TestQuickFaultsComeFirstAndPointsAndKindsTakeTurns(t *testing.T) {
	faults := planOf(t, "", startsFirst, 0, sets("taken", "done")).Faults()
	const taken, done = " at update jobs of jobs.state → taken", " at update jobs of jobs.state → done"
	want := []string{
		"crash-after-commit" + taken, "deadlock" + done, "reset-before-commit" + taken,
		"reset-after-commit" + done, "store-outage" + taken, "second-worker-at-write" + done,
		"crash-after-commit" + done, "deadlock" + taken, "reset-before-commit" + done,
		"reset-after-commit" + taken, "store-outage" + done, "second-worker-at-write" + taken,
	}
	quick, all := names(faults, Planned.IsQuick), names(faults, func(Planned) bool { return true })
	if !slices.Equal(quick, want) || !slices.Equal(all[:len(want)], want) || !strings.HasPrefix(all[len(all)-1], "plain-hold") {
		t.Errorf("the quick faults are %q, and all are %q", quick, all)
	}
}

func TestSlowWorkIsNotPeriodic(t *testing.T) {
	pl := planOf(t, "", startsFirst, 0, func(w *worker) {
		for instalment := range 6 {
			w.Update("jobs", 1, historytest.Fields{"paid": instalment})
			w.Builder().Wait(time.Minute)
		}
	})
	if got := names(pl.Faults(), func(p Planned) bool { return p.FaultID == "crash-after-commit" }); len(got) != 6 {
		t.Errorf("only these instalments get a crash: %q", got)
	}
}

func TestPeriodicStatements(t *testing.T) {
	beats := 0
	beat := func(w *worker, times int) {
		for range times {
			beats++
			w.Update("servers", 1, historytest.Fields{"load": beats, "free": beats})
			w.Builder().Wait(time.Minute)
		}
	}
	pl := planOf(t, "", startsFirst, 0, func(w *worker) {
		w.Builder().Seed("servers", 1, historytest.Fields{"load": 0, "free": 0})
		beat(w, 3)
		sets("taken")(w)
		beat(w, 1)
		sets("done")(w)
		for id := 2; id < 8; id++ { // the queue's own jobs have the same statements
			w.Builder().Wait(4 * time.Hour)
			beat(w, 1)
			w.Insert("jobs", id, historytest.Fields{"state": "new"})
			w.Update("jobs", id, historytest.Fields{"state": "done"})
		}
	})
	var got []string
	for _, p := range pl.points {
		if p.isOperation() {
			got = append(got, fmt.Sprint(p.Place.label, " ", p.isPeriodic))
		}
	}
	want := []string{
		"update servers true", "update servers (2nd time) true", "update jobs of jobs.state → taken false", "update servers (4th time) true",
		"update jobs of jobs.state → done false", "insert jobs true", "update jobs of jobs.state → done (3rd time) true",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

func TestAReleaseThatIsShutDownGetsFaultsAndTakesItsRivalAlong(t *testing.T) {
	pl := planOf(t, "", startsFirst+", kill: {worker: w, final: true}", 0, func(*worker) {})
	if pl.begins != 0 {
		t.Errorf("the first %d steps get no faults", pl.begins)
	}
	s := newScript(pl.Workload, window{})
	s.openUpTo(1)
	s.add("start", s.secondStart("w"))
	s.addAll(s.later)
	s.retireRivals()
	var killed []string
	for _, each := range s.steps {
		if kill, isKill := each.Action.(*step.Kill); isKill {
			killed = append(killed, kill.Worker.Value)
		}
	}
	if !slices.Equal(killed, []string{"w", "w-2"}) {
		t.Errorf("the run ends the workers %v, want w and w-2", killed)
	}
}

func TestASchemaChangeGetsOneQuickCrashAndComesLast(t *testing.T) {
	faults := planOf(t, "", startsFirst, 0, func(w *worker) {
		create := historytest.Statement("create table", "archive", "create table archive ()")
		create.Access = history.Changes
		w.Do(create)
		sets("done")(w)
	}).Faults()
	atSchema := names(faults, func(p Planned) bool { return p.Verb == "create table" && p.IsQuick() })
	quick := names(faults, Planned.IsQuick)
	if len(atSchema) != 1 || !strings.HasPrefix(atSchema[0], "crash-after-commit") || quick[len(quick)-1] != atSchema[0] {
		t.Errorf("the schema change gets %q, and the quick faults are %q", atSchema, quick)
	}
	// A job may change the schema as its work, and wrongly repeat that after a lost reply.
	if lost := names(faults, func(p Planned) bool { return p.Verb == "create table" && p.Kind == "lost-reply" }); len(lost) == 0 {
		t.Error("a complete search does not lose the reply to a schema change")
	}
}

func TestAJobGetsAQuickPauseAndQuickReadErrorsAfterItsClaim(t *testing.T) {
	faults := planOf(t, "", startsFirst, 0, func(w *worker) {
		w.Select("settings")
		sets("taken")(w)
		w.Select("customers")
		w.Call("pay.charge", "", nil)
		sets("done")(w)
	}).Faults()
	got := names(faults, func(p Planned) bool { return p.IsQuick() && (p.Kind == "pause" || p.FaultID == "failed-read") })
	slices.Sort(got)
	if want := []string{"failed-read at select customers", "pause-after-call at POST /charge"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWhichFaultsOfANamedKindAreQuick(t *testing.T) {
	pl := planOf(t, "", startsFirst, 0, sets("done"))
	for kinds, want := range map[string]string{
		"crash":             "crash-after-commit",
		"crashes":           "crash-after-commit",
		"crash store-error": "crash-after-commit deadlock",
		"crash delay":       "crash-after-commit slow-commit",
		"transient delay":   "crash-after-commit deadlock slow-commit",
		"transient crash":   "crash-after-commit deadlock crash-before-commit",
		"transient crashes": "crash-after-commit deadlock crash-before-commit",
	} {
		pl.scenario.Faults.Only = nil
		for kind := range strings.FieldsSeq(kinds) {
			pl.scenario.Faults.Only = append(pl.scenario.Faults.Only, text(kind))
		}
		var got []string
		for _, p := range pl.Faults() {
			if p.IsQuick() && (p.Kind == "crash" || p.FaultID == "deadlock" || p.FaultID == "slow-commit") {
				got = append(got, string(p.FaultID))
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("faults %s: got %q, want %s", kinds, got, want)
		}
	}
}

func TestCommandsOnManyNamedKeysAreALoop(t *testing.T) {
	points := func(keys int) int {
		return len(planOf(t, "", startsFirst, 0, func(w *worker) {
			for i := range keys {
				w.Redis("set", "user:"+strings.Repeat("a", 1+i%10)+strings.Repeat("b", i/10), "new")
			}
		}).Changes)
	}
	if few, many := points(4), points(60); few != 4 || many != maxCallsInLoop+maxPointsPerShape {
		t.Errorf("4 keys have %d points, and 60 keys have %d", few, many)
	}
}
