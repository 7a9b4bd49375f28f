package verdict

import (
	"slices"
	"testing"

	"lostreply/harness/internal/oracle"
)

func TestRunsAreGroupedByCause(t *testing.T) {
	for name, c := range map[string]struct {
		second Observation
		route  string
		order  int
		want   []string // the keys of each finding's runs
	}{
		"the same bug":                  {chargedTwice, "", 1, []string{"ab"}},
		"the simpler fault comes first": {chargedTwice, "", -1, []string{"ba"}},
		"another request":               {chargedTwice, "refund-", 1, []string{"a", "b"}},
		"a duplicate and a loss":        {neverDone, "", 1, []string{"a", "b"}},
	} {
		in := shopInput(chargedTwice, c.second)
		in.Faults[1].Route, in.Faults[1].Order = c.route, c.order
		var got []string
		for _, f := range Decide(in, nil).Findings() {
			keys := ""
			for _, run := range f.Runs {
				keys += run.Key
			}
			got = append(got, keys)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: findings = %q, want %q", name, got, c.want)
		}
	}
}

func TestWhichCausesMerge(t *testing.T) {
	first := Cause{Mistake: "blind-retry", Kind: oracle.Twice, Program: "api"}
	in := func(program string) Cause { return Cause{Mistake: first.Mistake, Kind: first.Kind, Program: program} }
	for name, c := range map[string]struct {
		second           Cause
		subject          string
		same, isIncluded bool
	}{
		"identical":                       {first, "pay", true, false},
		"another duplicated call":         {first, "email", false, false},
		"another program":                 {in("worker"), "pay", false, false},
		"an unknown program":              {in(""), "pay", true, false},
		"undiagnosed":                     {Cause{Kind: oracle.Twice}, "pay", false, true},
		"undiagnosed, in another program": {Cause{Kind: oracle.Twice, Program: "worker"}, "pay", false, false},
		"undiagnosed, another call":       {Cause{Kind: oracle.Twice}, "email", false, false},
		"undiagnosed, a loss":             {Cause{Kind: oracle.Lost}, "pay", false, false},
	} {
		subjects, others, crash := []string{"pay"}, []string{c.subject}, []string{"crash"}
		if got := IsSameFinding(first, c.second, subjects, others); got != c.same {
			t.Errorf("%s: same finding = %t, want %t", name, got, c.same)
		}
		if got := Includes(Extent{first, subjects, crash}, Extent{c.second, others, crash}); got != c.isIncluded {
			t.Errorf("%s: included = %t, want %t", name, got, c.isIncluded)
		}
	}
}

func TestLosingADiagnosisMergesNoFindings(t *testing.T) {
	lost := func(mistake, trigger string, isRace bool) Extent {
		return Extent{Cause{Mistake: mistake, IsRace: isRace}, []string{"email"}, []string{trigger}}
	}
	dualWrite, race := lost("dual-write", "crash", false), lost("", "timing", true)
	if Includes(dualWrite, lost("", "error", false)) || Includes(lost("early-ack", "crash", false), race) {
		t.Error("a finding includes one that follows another class of fault")
	}
	plain := (Cause{Kind: oracle.Lost})
	if IsSameFinding(plain, plain, []string{"email"}, []string{"pay"}) || IsSameFinding(Cause{}, race.Cause, race.Subjects, race.Subjects) {
		t.Error("two findings without a diagnosis are merged, although they have other subjects, or one is a race")
	}
}
