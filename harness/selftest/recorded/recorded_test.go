package recorded

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
)

// recording is what a file has, and its verdict.
type recording struct {
	all     verdict.Input
	verdict verdict.Verdict
}

// recordings has a function for each file that reads it only once.
var recordings sync.Map

// recordingOf returns the runs of a case's broken or fixed program. The caller may add and remove runs.
func recordingOf(t testing.TB, c Case, fixed bool) recording {
	t.Helper()
	read, _ := recordings.LoadOrStore(c.File(fixed), sync.OnceValues(func() (recording, error) {
		all, err := Read(filepath.Join("testdata", c.File(fixed)))
		if err != nil {
			return recording{}, err
		}
		return recording{all, verdict.Decide(all, nil)}, nil
	}))
	r, err := read.(func() (recording, error))()
	if err != nil {
		t.Fatalf("%v\nRecord it: see README.md", err)
	}
	r.all.Runs = maps.Clone(r.all.Runs)
	return r
}

// allCases returns the cases of the benchmark.
func allCases(t testing.TB) []Case {
	t.Helper()
	cases, err := Cases("../testdata/bench")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no case: %v", err)
	}
	return cases
}

// selectedCases returns all cases, or as a sample the one that illustrates each mistake, with its fixed version.
func selectedCases(t testing.TB) []Case {
	isExample := map[string]bool{}
	for _, m := range diagnose.All {
		isExample[m.Case], isExample[m.Case+"-fixed"] = true, true
	}
	return slices.DeleteFunc(allCases(t), func(c Case) bool { return !replaysAll && !isExample[c.Name()] })
}

// caseTest is a test of one program. Finds is as in the file `case`.
type caseTest func(t testing.TB, c Case, finds string, all verdict.Input, v verdict.Verdict)

// forEach runs a test for the broken and the fixed program of each case.
func forEach(t *testing.T, test caseTest) {
	name := t.Name()
	for _, c := range selectedCases(t) {
		for _, fixed := range c.Programs() {
			if !c.IsRecorded() {
				continue
			}
			t.Run(c.Program(fixed), func(t *testing.T) {
				t.Parallel()
				r := recordingOf(t, c, fixed)
				Expect(t, c.Miss(name, fixed), func(t testing.TB) { test(t, c, c.Finds(fixed), r.all, r.verdict) })
			})
		}
	}
}

// describe lists the findings, questions, doubts and wishes of a verdict.
func describe(v verdict.Verdict) string {
	lines := []string{fmt.Sprint("exit status ", v.Status().Exit())}
	for _, f := range v.Findings() {
		lines = append(lines, fmt.Sprintf("%s   %s   [%s]", f.Anomaly.Headline(), f.Anomaly.Text(), f.Run.Fault.Title))
	}
	for _, q := range v.Questions() {
		for _, d := range q.Subjects {
			lines = append(lines,
				fmt.Sprintf("question %s   %s   %s   [%s]", q.Name, d.AnswerKey(), d.Text(), q.Run.Fault.Title))
		}
	}
	for _, w := range v.RunRequests() {
		lines = append(lines, "not recorded: "+strings.TrimSpace(w.Key))
	}
	return strings.Join(append(lines, v.InconclusiveReasons()...), "\n")
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, c Case, finds string, _ verdict.Input, v verdict.Verdict) {
		t.Log(describe(v))
		isFound := slices.ContainsFunc(v.Findings(), func(f verdict.Finding) bool {
			return regexp.MustCompile(finds).MatchString(f.Anomaly.Headline())
		})
		switch status := v.Status().Exit(); {
		case len(v.RunRequests()) > 0:
			t.Fatal("the verdict needs a run that is not recorded: see README.md") // no known miss covers that
		case status == 4 && c.Keys["unsure"] != "":
		case finds == "NOTHING" && status != c.ExitIfCorrect():
			t.Errorf("exit status %d for a correct program", status)
		case finds != "NOTHING" && (status != 1 || !isFound):
			t.Errorf("exit status %d, want 1 and %s", status, finds)
		}
		for _, o := range v.Outcomes() {
			if o.Inconclusive+o.NotTested == "" && o.Passes != (len(o.Open()) == 0) {
				t.Errorf("%s: the comparison says %t, but %d anomalies are reported",
					o.Fault.Title, o.Passes, len(o.Open()))
			}
		}
	})
}

// Yes must lead to a finding, and no must end all questions.
func TestAnswers(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Input, asked verdict.Verdict) {
		if asked.Status() != verdict.Unsure {
			return // there is nothing to answer
		}
		// A new job follows only a fault that has passed. One that passes only with the answer has no such run in the
		// recording.
		all.Faults = items.Filter(all.Faults, func(f verdict.Fault) bool {
			_, isRecorded := all.Runs[f.Key]
			return f.Follows == "" || isRecorded
		})
		for _, isBug := range []bool{true, false} {
			all.Calibration.Known.Declared = compare.Roles{}
			v, want := answer(all, asked.Questions(), isBug), verdict.Passed
			switch {
			case isBug && !slices.ContainsFunc(asked.Questions(), isAboutDifference):
				want = verdict.Unsure // until the real response is supplied
			case !isBug && slices.ContainsFunc(asked.Outcomes(), lacksDuplicate):
				want = verdict.Failed // if both calls are meant, one is lost
			case isBug:
				want = verdict.Failed
				if v.Status() == verdict.Unsure { // another allowed end may be the nearest now, with a question of its own
					v = answer(all, v.Questions(), isBug)
				}
			case !slices.ContainsFunc(v.Outcomes(), verdict.Outcome.IsJudged):
				want = verdict.Empty // the answer says that its only fault can't happen
			case len(asked.InconclusiveReasons()) > 0:
				want = verdict.Inconclusive // no answer mends a run that has failed
			}
			if v.Status() != want {
				t.Errorf("with the roles %v:\n%s", all.Calibration.Known.Declared, describe(v))
			}
		}
	})
}

// isAboutDifference is false for an invented response, which can neither become a finding nor be accepted as one.
func isAboutDifference(q verdict.Question) bool { return q.Subjects[0].Topic != oracle.AboutInvented }

func lacksDuplicate(o verdict.Outcome) bool {
	return slices.ContainsFunc(o.Anomalies, func(h oracle.Anomaly) bool { return h.Rule == "baseline-duplicate" })
}

// answer gives some questions the same answer, and decides again. It adds the roles to the input, and the
// runs that they make necessary.
func answer(all verdict.Input, questions []verdict.Question, isBug bool) verdict.Verdict {
	for _, q := range questions {
		question := render.Question{Subjects: render.SubjectsOf(q, func(text string) string { return text })}
		maps.Copy(all.Calibration.Known.Declared, question.Roles(isBug))
	}
	cache := &verdict.Cache{}
	for _, w := range verdict.Decide(all, cache).RunRequests() {
		switch {
		case w.RunOptions.Brief: // only a race that passes gets this run, so the recording can't have it
			all.Runs[w.Key] = all.Runs[w.Fault]
		case w.Calibration == nil:
		case w.Calibration.Delay > 0: // no case with a question depends on the hour
			all.Runs[w.Key] = verdict.Observation{History: all.Calibration.Baseline, Complete: true}
		case len(w.Calibration.Withheld) == all.Job.Requests: // nothing arrives
			all.Runs[w.Key] = verdict.Observation{History: all.Calibration.Start, Complete: true}
		}
	}
	return verdict.Decide(all, cache)
}

// misleading are names that make a table, a column, a key or a path look harmless.
var misleading = strings.Fields(`attempts log version generation errors lock lease stats history worker token search ` +
	`completions retries heartbeat audit runs meta duration id status failed review pending events`)

// renamer gives each name another one, the same each time.
type renamer struct {
	random *rand.Rand
	names  map[string]string
}

var letters = regexp.MustCompile(`[A-Za-z_]+\d?`)

func (r renamer) name(old string) string {
	return letters.ReplaceAllStringFunc(old, func(word string) string {
		if strings.ContainsAny(word, "0123456789") { // a part of an id
			return word
		}
		for r.names[word] == "" {
			name := misleading[r.random.IntN(len(misleading))] + "_" + misleading[r.random.IntN(len(misleading))]
			if r.names["taken "+name] == "" {
				r.names[word], r.names["taken "+name] = name, word
			}
		}
		return r.names[word]
	})
}

func (r renamer) keys(value any) any {
	fields, isMap := value.(map[string]any)
	if !isMap {
		return value
	}
	renamed := map[string]any{}
	for name, each := range fields {
		renamed[r.name(name)] = each
	}
	return renamed
}

func (r renamer) history(h history.History) history.History {
	h.Effects = slices.Clone(h.Effects)
	for i := range h.Effects {
		switch e := &h.Effects[i]; e.Kind {
		case history.CallEffect:
			isByService := func(op *history.Operation) bool {
				return op.ID == e.Operation && op.Call != nil && op.Call.ByService
			}
			if h.Any(isByService) {
				continue // the fake names the fields of its own bill, and no program does
			}
			call := e.After.(map[string]any)
			e.After = map[string]any{
				"path":   r.name(fmt.Sprint(call["path"])),
				"fields": r.keys(call["fields"]),
				"body":   call["body"],
			}
		case history.MessageEffect:
			e.Object = r.name(e.Object)
		default:
			e.Object, e.Before, e.After = r.name(e.Object), r.keys(e.Before), r.keys(e.After)
		}
	}
	return h.Edit(func(op *history.Operation) {
		op.Object, op.Writes = r.name(op.Object), slices.Clone(op.Writes)
		for i, table := range op.Writes {
			op.Writes[i] = r.name(table)
		}
	})
}

// A name never makes a difference disappear.
func TestNamesHideNothing(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Input, before verdict.Verdict) {
		if before.Status() <= verdict.Inconclusive {
			return // there is nothing to hide
		}
		for seed := range uint64(2) {
			r := renamer{rand.New(rand.NewPCG(seed, 0)), map[string]string{}}
			edit(&all, r.history)
			known := &all.Calibration.Known
			hasRoles := len(known.Declared) > 0 ||
				slices.ContainsFunc(before.Model().Excluded(), func(line string) bool {
					return strings.Contains(line, "role")
				})
			if seed == 1 { // as if each path were that of a search
				known.MayRead = known.UnknownKeys
			}
			after := verdict.Decide(all, nil)
			if len(after.Findings())+len(after.Questions())+len(after.RunRequests()) == 0 &&
				after.Status() != before.Status() ||
				seed == 0 && !hasRoles && before.Status() == verdict.Failed && after.Status() != verdict.Failed {
				t.Errorf("before:\n%s\nwith the names %v:\n%s", describe(before), r.names, describe(after))
			}
		}
	})
}

// Each rule names a broken program that comes near to what it excuses. That must not pass.
func TestRules(t *testing.T) {
	t.Parallel()
	cases, err := Cases("../testdata/bench")
	for _, rule := range compare.Rules {
		at := slices.IndexFunc(cases, func(c Case) bool { return c.Name() == rule.Broken })
		if err != nil || at < 0 || cases[at].Keys["finds"] == "NOTHING" || len(cases[at].Misses()) > 0 {
			t.Errorf("the rule %s needs a broken program in the benchmark, which TestVerdicts then judges (%v)",
				rule.Name, err)
		}
	}
}

// Each check of the core finds the bug of some broken program. TestVerdicts shows that it accuses no correct one.
func TestChecks(t *testing.T) {
	requireAll(t)
	t.Parallel()
	hasFound := map[string]bool{}
	for _, c := range allCases(t) {
		if c.Finds(false) == Nothing || !c.IsRecorded() {
			continue
		}
		for _, o := range recordingOf(t, c, false).verdict.Outcomes() {
			for _, anomaly := range o.Open() {
				hasFound[anomaly.Check] = true
			}
		}
	}
	for _, check := range compare.Checks {
		if !hasFound[check] {
			t.Errorf("the check %s finds nothing in any broken program of the benchmark", check)
		}
	}
}

// If the program's threads decide where a race is held, one run that fails is enough.
func TestRaceOfThreadsRunsAgain(t *testing.T) {
	t.Parallel()
	all, err := Read("testdata/cases/threads-book-a-transfer.tar.zst")
	if err != nil {
		t.Fatal(err)
	}
	keys := slices.DeleteFunc(slices.Collect(maps.Keys(all.Runs)), func(key string) bool {
		return !strings.HasPrefix(key, "run 5 of race")
	})
	if len(keys) == 0 {
		t.Fatalf("no race has run five times: %q", slices.Sorted(maps.Keys(all.Runs)))
	}
	last := all.Runs[keys[0]]
	last.History.Effects = last.History.Effects[:len(last.History.Effects)-1]
	all.Runs[keys[0]] = last
	v := verdict.Decide(all, nil)
	for len(v.RunRequests()) > 0 && v.RunRequests()[0].Calibration != nil { // the two jobs end alike in each order
		all.Runs[v.RunRequests()[0].Key] = verdict.Observation{History: all.Calibration.Two, Complete: true}
		v = verdict.Decide(all, nil)
	}
	isOpen := func(o verdict.Outcome) bool { return o.Key == keys[0] && len(o.Open()) > 0 }
	if !slices.ContainsFunc(v.Outcomes(), isOpen) {
		t.Errorf("the fifth run has lost a write, but does not count:\n%s", describe(v))
	}
}

// On the real clock, a stuck job can't be told from a slow one. That is no finding, but no pass either.
func TestRealClockGivesNoPass(t *testing.T) {
	t.Parallel()
	all, err := Read("testdata/cases/job-beside-a-recurring-one.tar.zst")
	if err != nil {
		t.Fatal(err)
	}
	all.Calibration.Known.Declared = compare.Roles{"*:invented": compare.Ignore}
	edit(&all, func(h history.History) history.History {
		h.RealTime = true
		return h
	})
	v := verdict.Decide(all, nil)
	if v.Status() == verdict.Passed || !strings.Contains(describe(v), "on the real clock") {
		t.Error(describe(v))
	}
}
