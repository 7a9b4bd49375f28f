package generated

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// manySeeds is enough for each bug, way, habit and surrounding to be drawn.
const manySeeds = 1000

func allBugs() []bug {
	all := slices.Clone(sharedBugs)
	for _, d := range designs {
		all = append(all, d.bugs...)
	}
	return all
}

// namesOf returns the names in the lists, by the function with which the shop asks for them.
func namesOf() map[string][]string {
	names := map[string][]string{}
	for _, b := range allBugs() {
		names["bug"] = append(names["bug"], b.name)
	}
	for _, h := range habits {
		names["habit"] = append(names["habit"], h.name)
	}
	for _, s := range surroundings {
		names["surrounding"] = append(names["surrounding"], s.name)
	}
	for _, d := range designs {
		for _, w := range d.ways {
			names["way"] = append(names["way"], w.name)
		}
	}
	return names
}

// A misspelt bug would make a correct program, whose pass is then blamed on the search.
func TestShopAndListsHaveTheSameNames(t *testing.T) {
	files, err := filepath.Glob("shop/*.go")
	if err != nil {
		t.Fatal(err)
	}
	calls := regexp.MustCompile(`\b(bug|habit|way|surrounding)\("(.*?)"\)`)
	names, asked := namesOf(), map[string]bool{}
	for _, file := range files {
		code, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, call := range calls.FindAllStringSubmatch(string(code), -1) {
			if asked[call[2]] = true; !slices.Contains(names[call[1]], call[2]) {
				t.Errorf("%s has %s, which is in no list", file, call[0])
			}
		}
	}
	for i, name := range names["bug"] {
		if !asked[name] || slices.Index(names["bug"], name) != i {
			t.Errorf("the bug %s has no code, or is listed twice", name)
		}
	}
	for _, h := range habits {
		needsNoCode := h.data != nil || h.name == "numbers"
		if !asked[h.name] && !needsNoCode {
			t.Errorf("the habit %s has no code", h.name)
		}
	}
}

func TestSomeSeedDrawsEachName(t *testing.T) {
	var drawn []string
	for seed := 1; seed <= manySeeds; seed++ {
		p := Draw(seed)
		drawn = append(append(drawn, p.Bug, p.Way, DrawMollie(seed).Bug), p.Habits...)
		drawn = append(drawn, p.Surround(Drawn).Surroundings...)
	}
	for kind, names := range namesOf() {
		for _, name := range names {
			if !slices.Contains(drawn, name) {
				t.Errorf("no seed draws the %s %s", kind, name)
			}
		}
	}
}

func TestAny25SeedsAreMixed(t *testing.T) {
	var programs []Program
	for seed := 1; seed <= manySeeds; seed++ {
		programs = append(programs, Draw(seed))
	}
	for first := range manySeeds - 25 {
		designs, bugs, bulky := map[string]int{}, map[string]bool{}, 0
		for _, p := range programs[first : first+25] {
			designs[p.Design]++
			bugs[p.Bug] = true
			if p.Bulk {
				bulky++
			}
		}
		want := map[string]int{"worker": 5, "request": 5, "checkout": 5, "outbox": 5, "pay-cancel": 5}
		if !reflect.DeepEqual(designs, want) || len(bugs) < 16 || bulky < 8 || bulky > 9 {
			t.Fatalf("the 25 seeds from %d have %v, %d bugs, and %d with bulk", first+1, designs, len(bugs), bulky)
		}
	}
}

func TestAdditionsChangeOnlyTheSeedsThatDrawThem(t *testing.T) {
	var before []Program
	for seed := 1; seed <= 100; seed++ {
		before = append(before, Draw(seed))
	}
	oldHabits, oldBugs := habits, sharedBugs
	t.Cleanup(func() { habits, sharedBugs = oldHabits, oldBugs })
	habits = slices.Concat([]habit{{name: "new"}}, habits)
	sharedBugs = slices.Concat(sharedBugs, []bug{{name: "new"}})
	for _, old := range before {
		p := Draw(old.Seed)
		p.Habits = slices.DeleteFunc(p.Habits, func(name string) bool { return name == "new" })
		if p.Bug != "new" && !reflect.DeepEqual(p, old) && len(old.Habits) > 0 {
			t.Errorf("seed %d was %s %v, and is %s %v", p.Seed, old, old.Habits, p, p.Habits)
		}
	}
}

func TestOnlyTheVariantTellsOfTheBug(t *testing.T) {
	for seed := 1; seed <= 100; seed++ {
		p := Draw(seed).Surround(Drawn)
		if p.Schema() != p.Correct().Schema() || !maps.Equal(testsOf(t, p), testsOf(t, p.Correct())) {
			t.Errorf("seed %d: the schema or the scenarios differ with the bug", seed)
		}
	}
}

func testsOf(t *testing.T, p Program) map[string]string {
	t.Helper()
	files, err := p.tests()
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func TestScenariosAreValid(t *testing.T) {
	shop := filepath.Join(t.TempDir(), "shop")
	if err := os.WriteFile(shop, nil, 0o755); err != nil {
		t.Fatal(err)
	}
	programs := []Program{DrawMollie(1), DrawMollie(2), DrawMollie(3).Surround(All)}
	for seed := 1; seed <= 30; seed++ {
		programs = append(programs, Draw(seed).Surround(Drawn))
	}
	for _, p := range programs {
		dir := t.TempDir()
		if err := p.write(dir, shop); err != nil {
			t.Fatal(err)
		}
		if _, err := scenario.Load(step.All(), dir); err != nil {
			t.Errorf("seed %d, %s: %v", p.Seed, p, err)
		}
	}
}

func TestMeaninglessNames(t *testing.T) {
	for seed := 1; seed <= 100; seed++ {
		p := Draw(seed)
		seen := p.Schema()
		for _, name := range []string{"orders", "amount_cents", "status"} {
			if strings.Contains(seen, name) == p.Meaningless {
				t.Errorf("seed %d, %s: is %s in\n%s", seed, p, name, seen)
			}
		}
	}
}
