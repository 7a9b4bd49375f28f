package recorded

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/propose"
	"lostreply/harness/try"
)

// forEach runs a test for the broken and the fixed program of each case. Finds is as in the file `case`.
func forEach(t *testing.T, test func(t *testing.T, c Case, finds string, all try.Histories)) {
	cases, err := Cases("../testdata/bench")
	if err != nil || len(cases) == 0 {
		t.Fatalf("no case: %v", err)
	}
	for _, c := range cases {
		for _, fixed := range []bool{false, true} {
			if c.Keys["asks"] != "" || fixed && c.Keys["fixed"] == "" { // try stops before it judges, or there is no such program
				continue
			}
			t.Run(strings.TrimSuffix(c.File(fixed), ".json.zst"), func(t *testing.T) {
				if c.Keys["missed"] != "" {
					t.Skip("a known miss: " + c.Keys["missed"])
				}
				t.Parallel()
				all, err := Read(filepath.Join("testdata", c.File(fixed)))
				if err != nil {
					t.Fatalf("%v\nRecord it: see the top of recorded.go", err)
				}
				test(t, c, map[bool]string{false: c.Keys["finds"], true: "NOTHING"}[fixed], all)
			})
		}
	}
}

// verdict is what the judge says about all runs of a try, with a line for each difference.
type verdict struct{ findings, questions, doubts []string }

func judgeAll(t *testing.T, all try.Histories) (v verdict) {
	t.Helper()
	baseline := judge.Learn(all.Experiments, func(e judge.Experiment) history.History {
		h, isRecorded := all.Lab[e.String()]
		if !isRecorded {
			v.doubts = append(v.doubts, "this experiment is not recorded: "+e.String())
		}
		return h
	})
	for i, run := range all.Runs {
		one := baseline.Judge(run)
		for _, d := range one.Findings {
			v.findings = append(v.findings, fmt.Sprintf("%s   %s   [%s]", d.Headline(), d.Text, all.Faults[i]))
		}
		for _, d := range one.Questions {
			v.questions = append(v.questions, fmt.Sprintf("%s   %s   [%s]", d.Name, d.Text, all.Faults[i]))
		}
		if one.Doubt != "" {
			v.doubts = append(v.doubts, one.Doubt+" ["+all.Faults[i]+"]")
		}
	}
	return v
}

func (v verdict) String() string {
	return fmt.Sprintf("findings:\n%s\nquestions:\n%s\ndoubts:\n%s", strings.Join(v.findings, "\n"),
		strings.Join(v.questions, "\n"), strings.Join(v.doubts, "\n"))
}

func TestVerdicts(t *testing.T) {
	t.Parallel()
	forEach(t, func(t *testing.T, c Case, finds string, all try.Histories) {
		v := judgeAll(t, all)
		t.Log(v)
		switch {
		case len(v.doubts) > 0:
			t.Error("a run has no verdict")
		case len(v.findings) == 0 && len(v.questions) > 0:
			if c.Keys["unsure"] == "" {
				t.Error("it asks, but the case has no key `unsure`")
			}
		case finds == "NOTHING" && len(v.findings) > 0:
			t.Error("a correct program has a finding")
		case finds != "NOTHING" && !slices.ContainsFunc(v.findings, regexp.MustCompile(`^[A-Z' ]*(`+finds+`)`).MatchString):
			t.Errorf("no finding is %s", finds)
		}
	})
}

// An answer must end its question, whichever it is.
func TestAnswers(t *testing.T) {
	t.Parallel()
	forEach(t, func(t *testing.T, _ Case, _ string, all try.Histories) {
		if v := judgeAll(t, all); len(v.findings) > 0 || len(v.questions) == 0 {
			return // there is nothing to answer, which TestVerdicts has checked
		}
		baseline := judge.Learn(all.Experiments, func(e judge.Experiment) history.History { return all.Lab[e.String()] })
		for choice, wantsFinding := range []bool{true, false} {
			all.Experiments.Known.Declared = judge.Roles{}
			for _, run := range all.Runs {
				for _, d := range baseline.Judge(run).Questions {
					all.Experiments.Known.Declared[d.Name] = propose.Answers(d)[choice].Role
				}
			}
			if v := judgeAll(t, all); len(v.findings) > 0 != wantsFinding || !wantsFinding && len(v.questions) > 0 {
				t.Errorf("with the roles %v:\n%s", all.Experiments.Known.Declared, v)
			}
		}
	})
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
			call := e.After.(map[string]any)
			e.After = map[string]any{"path": r.name(fmt.Sprint(call["path"])), "fields": r.keys(call["fields"]), "body": call["body"]}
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

// Rule 5: a name never makes a difference disappear.
func TestNamesHideNothing(t *testing.T) {
	t.Parallel()
	forEach(t, func(t *testing.T, _ Case, _ string, all try.Histories) {
		before := judgeAll(t, all)
		for seed := range uint64(3) {
			r := renamer{rand.New(rand.NewPCG(seed, 0)), map[string]string{}}
			Edit(&all, r.history)
			known := &all.Experiments.Known
			if seed == 2 { // as if each path were that of a search
				known.MayRead = known.UnknownKeys
			}
			after := judgeAll(t, all)
			if len(before.findings) > 0 && len(after.findings)+len(after.questions) == 0 ||
				seed < 2 && (len(after.findings) > 0) != (len(before.findings) > 0) ||
				len(before.questions) > 0 && len(after.findings)+len(after.questions) == 0 {
				t.Errorf("before:\n%s\nwith the names %v:\n%s", before, r.names, after)
			}
		}
	})
}
