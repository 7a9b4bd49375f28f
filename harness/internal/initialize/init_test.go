package initialize

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/historytest"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/store/all"
	"lostreply/harness/scenario"
)

// application is an executor that plays a worker, which charges each row of the table orders and marks it as paid.
type application struct {
	// needs returns the connection that a run with an order opens first, and that the system lacks. It may be nil.
	needs func(*scenario.System) []route.RefusedConnection
	// storeFailure is that of each run, and draftLine is the only entry in the run of each draft.
	storeFailure error
	draftLine    check.Line
	cache        string

	mutex sync.Mutex
	// aborted counts the runs that have ended at a refused connection.
	aborted int
}

func (a *application) observe(_ context.Context, base *scenario.Scenario, steps []scenario.Step) *run {
	r, b := &run{isComplete: true, hasTables: true, storeFailure: a.storeFailure}, historytest.New()
	var w *historytest.Worker
	var waiting []string // the table of each new row
	for _, each := range steps {
		switch action := each.Action.(type) {
		case *probe:
		case *step.Start:
			w = b.Start(action.Program.Value)
		case *step.Run: // the command of a job
			b.Start(action.Program.Value).Exit(1)
		case *step.Mark:
			b.Mark(action.As.Value)
		case *step.SQL:
			table := strings.Fields(action.Run)[2]
			b.Insert(table, len(waiting), historytest.Fields{"status": "due"})
			waiting = append(waiting, table)
		default:
			b.Step(each.Kind, "")
		}
	}
	for id, table := range waiting {
		if table == "poison" {
			w.Exit(1)
		} else if table == "orders" && !a.charge(r, base.System, w, id) {
			break
		}
	}
	r.History = b.History()
	return r
}

// charge handles one order, or returns false if the run ends at a refused connection.
func (a *application) charge(r *run, system *scenario.System, w *historytest.Worker, id int) bool {
	if a.needs != nil {
		r.refused = a.needs(system)
	}
	if _, hasFake := system.Call("pay.charge"); !hasFake && len(r.refused) == 0 {
		r.refused = callTo("/charge")
	}
	if len(r.refused) > 0 {
		a.mutex.Lock()
		defer a.mutex.Unlock()
		a.aborted++
		r.isComplete, r.problem = false, "refused"
		return false
	}
	w.Call("pay.charge", fmt.Sprint("order-", id), nil)
	w.Update("orders", id, historytest.Fields{"status": "paid"})
	return true
}

func callTo(path string) []route.RefusedConnection {
	return []route.RefusedConnection{{Host: "api.pay.example", Port: 443, Request: history.Command{Verb: "POST", Object: path}}}
}

func (a *application) runWithoutFault(context.Context, *scenario.Scenario) report.Result {
	result := report.Result{Entries: []report.Entry{{Kind: report.Check, Line: a.draftLine}}}
	result.Judge()
	return result
}

func (*application) GetImages(context.Context, *scenario.System) error { return nil }

func (*application) WhyRealClock(context.Context) string { return "" }

func (a *application) CacheDir() string { return a.cache }

// newApplication returns one whose drafts pass, and changes to its empty directory.
func newApplication(t *testing.T) *application {
	t.Chdir(t.TempDir())
	return &application{draftLine: check.Line{Verdict: check.Pass}, cache: t.TempDir()}
}

// initialize runs `init` with the given values of --job.
func (a *application) initialize(t *testing.T, jobs ...string) (Result, error) {
	t.Helper()
	dir, dirErr := project.OpenDir(project.DefaultDir)
	parsed, err := project.ParseJobs(jobs)
	if err := errors.Join(dirErr, err); err != nil {
		t.Fatal(err)
	}
	flags := project.Flags{Programs: []project.Program{{Name: "worker", Command: "sh worker.sh"}}, Jobs: parsed}
	options := Options{Dir: dir, Flags: flags, Log: func(string) {}, Stage: func(string) {}}
	return runWith(t.Context(), a, runner.NewLimiter(1, 1), options)
}

// fileText returns the content of a file in the project's directory, or "" if there is none.
func fileText(name string) string {
	text, _ := os.ReadFile(filepath.Join(project.DefaultDir, name))
	return string(text)
}

const payJob = "pay: insert into orders values (${n})"

func TestARunIsRepeatedUntilTheSystemLacksNothing(t *testing.T) {
	a := newApplication(t)
	a.needs = func(system *scenario.System) []route.RefusedConnection {
		if system.Stores().Have("Redis") {
			return nil
		}
		return []route.RefusedConnection{{Host: "localhost", Port: 6379, Store: all.Named("Redis")}}
	}
	if _, err := a.initialize(t, payJob); err != nil || a.aborted != 2 {
		t.Fatalf("got %v after %d aborted runs, want one for the store and one for the service", err, a.aborted)
	}
	for file, parts := range map[string][]string{
		"system.yaml":     {"redis", "pay"},
		"pay-search.yaml": {"journal: pay.charge", "status: paid"}, // only the last run has them
	} {
		for _, part := range parts {
			if !strings.Contains(fileText(file), part) {
				t.Errorf("%s lacks %q:\n%s", file, part, fileText(file))
			}
		}
	}
}

func TestAProblemLeavesNoSystemAndNoDraft(t *testing.T) {
	needing := func(call route.RefusedConnection) func(*application) {
		return func(a *application) {
			a.needs = func(*scenario.System) []route.RefusedConnection { return []route.RefusedConnection{call} }
		}
	}
	endless := func(a *application) {
		a.needs = func(system *scenario.System) []route.RefusedConnection {
			return callTo("/call" + strings.Repeat("s", len(system.CallNames())))
		}
	}
	const ignored, poison = "note: insert into notes values (${n})", "bad: insert into poison values (${n})"
	for name, row := range map[string]struct {
		change     func(*application)
		jobs, want []string
		needsInput bool
	}{
		"an ignored job":         {nil, []string{payJob, ignored}, []string{"job note: your worker ignored the job"}, true},
		"a command that fails":   {nil, []string{payJob, "typo: false"}, []string{"job typo: the job's command fails"}, true},
		"a crash":                {nil, []string{poison}, []string{"job bad: worker ended with an error (exit 1)"}, true},
		"all jobs are reported":  {nil, []string{ignored, poison}, []string{"job note: ", "job bad: "}, true},
		"a predecessor fails":    {nil, []string{poison, "pay after bad: insert into orders values (${n})"}, []string{"job bad: "}, true},
		"ever new calls":         {endless, []string{payJob}, []string{"more than 40 different calls"}, true},
		"a rejected certificate": {needing(route.RefusedConnection{Host: "pay.example", Port: 443, Distrust: "unknown CA"}), []string{payJob}, []string{"TLS to pay.example"}, true},
		"a store's server fails": {func(a *application) { a.storeFailure = errors.New("disk full") }, []string{payJob}, []string{"disk full"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			a := newApplication(t)
			if row.change != nil {
				row.change(a)
			}
			_, err := a.initialize(t, row.jobs...)
			isMissing := func(part string) bool { return !strings.Contains(fmt.Sprint(err), part) }
			if slices.ContainsFunc(row.want, isMissing) || errors.As(err, new(project.NeedsInput)) != row.needsInput {
				t.Errorf("got %T %v, want %q", err, err, row.want)
			}
			if files, _ := filepath.Glob(filepath.Join(project.DefaultDir, "*.yaml")); len(files) > 0 {
				t.Errorf("it has written %q", files)
			}
		})
	}
}

func TestADraftThatDoesNotPassWithoutAFaultIsOnlyNoted(t *testing.T) {
	for _, verdict := range []check.Verdict{check.Fail, check.Inconclusive} {
		a := newApplication(t)
		a.draftLine = check.Line{Verdict: verdict, Title: "paid"}
		result, err := a.initialize(t, payJob)
		isNoted := strings.Contains(strings.Join(result.Notes, "\n"), "pay-search is not drafted: it does not pass without a fault")
		if err != nil || !isNoted || fileText("pay-search.yaml") != "" {
			t.Errorf("%v: got %+v, %v", verdict, result, err)
		}
	}
}

func TestASecondInitKeepsTheFiles(t *testing.T) {
	a := newApplication(t)
	first, err := a.initialize(t, payJob)
	const edited = "# mine\n"
	if err := errors.Join(err, os.WriteFile(filepath.Join(project.DefaultDir, "pay-search.yaml"), []byte(edited), 0o600)); err != nil {
		t.Fatal(err)
	}
	second, err := a.initialize(t, payJob)
	if err != nil || len(second.Written) > 0 || len(second.Kept) != len(first.Written) || fileText("pay-search.yaml") != edited {
		t.Errorf("after %+v: got %+v, %v", first, second, err)
	}
	// A draft would run what system.yaml says.
	_, err = a.initialize(t, "rush: insert into orders values (${n} + 10)")
	if !strings.Contains(fmt.Sprint(err), "Add or change them in") || fileText("rush-search.yaml") != "" {
		t.Errorf("a job that only a flag defines: got %v", err)
	}
}
