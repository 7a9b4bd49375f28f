package recorded

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/try/diagnose"
	"lostreply/harness/internal/try/verdict"
)

// Each broken case gets the mistake of its label, and no finding or question names one that the program does not have.
func TestMistakes(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, c Case, finds string, _ verdict.Input, v verdict.Verdict) {
		if finds == "NOTHING" {
			return
		}
		want := c.Keys["mistake"]
		var told []verdict.Outcome
		for _, f := range v.Findings() {
			told = append(told, f.Run)
		}
		for _, q := range v.Questions() {
			if q.Stake() < classify.Unknown || q.Cause.Mistake == want { // not the advice for a mere counter
				told = append(told, q.Run)
			}
		}
		for _, o := range told {
			got := o.Cause.Mistake
			if got != "" && got != want && !slices.Contains(strings.Fields(c.Keys["also"]), got) {
				t.Errorf("%s is no mistake of this case, but is named for %s: %s",
					got, o.Fault.Title, o.Caused[0].Text())
			}
		}
		isNamed := slices.ContainsFunc(told, func(o verdict.Outcome) bool { return o.Cause.Mistake == want })
		if isShown := want != "none" && c.Keys["unnamed"] == ""; isNamed != isShown {
			t.Errorf("the mistake %q is named: %t, want %t\n%s", want, isNamed, isShown, describe(v))
		}
	})
}

// The code on a mistake's page is that of a case whose correct program passes.
func TestPages(t *testing.T) {
	t.Parallel()
	cases, err := Cases("../testdata/bench")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range diagnose.All {
		at := slices.IndexFunc(cases, func(c Case) bool { return c.Name() == m.Case && c.Keys["mistake"] == m.Name })
		if at < 0 || !strings.Contains(m.Incident, "https://") || m.Broken == m.Fixed {
			t.Errorf("%s needs a case with this mistake, its two versions, and an incident", m.Name)
			continue
		}
		fixed := cases[at].Folder + "-fixed"
		if cases[at].Keys["fixed"] != "" {
			fixed = cases[at].Folder
		}
		for code, folder := range map[string]string{m.Broken: cases[at].Folder, m.Fixed: fixed} {
			files, _ := filepath.Glob(filepath.Join(folder, "*.*")) // the pattern is valid
			source := "…"
			for _, file := range files {
				text, _ := os.ReadFile(file) // its lines are then missed
				source += string(text)
			}
			for line := range strings.Lines(code) {
				if !strings.Contains(source, strings.TrimSpace(line)) {
					t.Errorf("%s: %s has no line %q", m.Name, folder, line)
				}
			}
		}
	}
}

// After `accept --all`, nothing is left. After accepting one finding, that is gone. Each other one stays, unless it has
// the same differences after the same faults.
func TestAccept(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, finds string, all verdict.Input, before verdict.Verdict) {
		if finds == "NOTHING" {
			return
		}
		accepting := func(only string) verdict.Verdict {
			input := all
			input.Known = before.Accepting(func(name string) bool { return only == "" || name == only }, only == "")
			for name, old := range all.Known {
				merged := verdict.Acceptance{After: maps.Clone(old.After)}
				for trigger, summaries := range input.Known[name].After {
					merged.After[trigger] = slices.Concat(merged.After[trigger], summaries)
				}
				input.Known[name] = merged
			}
			return verdict.Decide(input, nil)
		}
		if v := accepting(""); len(v.Findings()) > 0 || slices.ContainsFunc(v.Questions(), isAboutDifference) {
			t.Errorf("after accept --all:\n%s", describe(v))
		}
		if found := before.Findings(); len(found) > 1 {
			if v := accepting(found[0].Name); len(v.Findings()) != len(found)-1 {
				t.Errorf("of %d findings, %s is accepted:\n%s", len(found), found[0].Name, describe(v))
			}
		}
	})
}

// TestWithoutWeeks takes the runs of 32 days from each try, as --time may. What they had to decide must then be a
// question.
func TestWithoutWeeks(t *testing.T) {
	t.Parallel()
	forEach(t, func(t testing.TB, _ Case, _ string, all verdict.Input, before verdict.Verdict) {
		count := len(all.Runs)
		maps.DeleteFunc(all.Runs, func(key string, _ verdict.Observation) bool {
			return strings.HasPrefix(key, "repeat") && strings.Contains(key, "(true)")
		})
		if len(all.Runs) == count {
			return
		}
		all.NoLongRuns = true
		v := verdict.Decide(all, nil)
		switch {
		case slices.ContainsFunc(v.RunRequests(), verdict.RunRequest.IsLong):
			t.Errorf("it still wishes for weeks:\n%s", describe(v))
		case v.Status() < verdict.Unsure:
			t.Errorf("unfinished work raises no question:\n%s\nWith 32 days:\n%s", describe(v), describe(before))
		case slices.ContainsFunc(v.Findings(), lacksWork):
			t.Errorf("work that has had only a day is a finding:\n%s", describe(v))
		}
	})
}

func lacksWork(f verdict.Finding) bool {
	return verdict.IsUnfinished(f.Anomaly) && !f.Run.Fault.OutlivesLease
}
