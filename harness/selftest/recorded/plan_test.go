package recorded

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/verdict"
)

// TestPlans shows what today's code plans for the baselines of the short benchmark and of the applications.
func TestPlans(t *testing.T) {
	requireAll(t)
	t.Parallel()
	isUsed, isWhole := map[int]bool{}, true
	check := func(name, file string, files fs.FS) {
		hasRun := false // -run may leave it out
		t.Run(name, func(t *testing.T) {
			project := t.TempDir()
			if err := os.CopyFS(project, files); err != nil { // system.yaml may name them
				t.Fatal(err)
			}
			var texts []string
			for _, pl := range replayIn(t, project, file).Plans() {
				texts = append(texts, describePlan(pl))
				for _, p := range pl.Applicable() {
					isUsed[p.Row()] = true
				}
			}
			hasRun = true
			expectGolden(t, filepath.Join("testdata", "plans", name+".txt"), strings.Join(texts, "\n"))
		})
		isWhole = isWhole && hasRun
	}
	for _, c := range allCases(t) {
		if c.IsShort {
			check(filepath.Base(c.Folder), filepath.Join("testdata", c.BaselinesFile()), os.DirFS(c.Folder))
		}
	}
	for _, name := range applications {
		check(name, applicationFile(name, extension), fstest.MapFS{})
	}
	if !isWhole {
		return
	}
	for i, row := range planner.Faults {
		if !isUsed[i] && row.IsOfTry() {
			t.Errorf("no plan has the fault %s (%s). Add a case for it to ../testdata/bench/short",
				row.Name, row.Description)
		}
	}
}

// TestDefaultPlans checks that each bug of the short benchmark is shown by a fault that needs no --all.
func TestDefaultPlans(t *testing.T) {
	requireAll(t)
	t.Parallel()
	for _, c := range allCases(t) {
		if !c.IsShort || c.Finds(false) == Nothing || !c.IsRecorded() {
			continue
		}
		t.Run(filepath.Base(c.Folder), func(t *testing.T) {
			project, isPlanned := t.TempDir(), map[string]bool{}
			if err := os.CopyFS(project, os.DirFS(c.Folder)); err != nil {
				t.Fatal(err)
			}
			for _, pl := range replayIn(t, project, filepath.Join("testdata", c.BaselinesFile())).Plans() {
				for _, p := range slices.Concat(pl.FaultFreeRuns(), pl.Applicable()) {
					isPlanned[p.Key()] = isPlanned[p.Key()] || p.Round != planner.Extra
				}
			}
			v := recordingOf(t, c, false).verdict
			for _, f := range v.Findings() {
				if !slices.ContainsFunc(f.Runs, func(o verdict.Outcome) bool { return isPlanned[o.Fault.Key] }) {
					t.Errorf("no fault of the default plan has shown %s. This one has: %s", f.Name, f.Run.Fault.Key)
				}
			}
			asks := func(o verdict.Outcome) bool { return len(o.Questions()) > 0 && isPlanned[o.Fault.Key] }
			if len(v.Findings()) == 0 && !slices.ContainsFunc(v.Outcomes(), asks) {
				t.Errorf("no fault of the default plan has raised a question:\n%s", describe(v))
			}
		})
	}
}

// describePlan lists the faults of a job in their order, and then what the plan leaves out.
func describePlan(pl *plan.Plan) string {
	var text strings.Builder
	all := pl.Applicable()
	byDefault := items.Filter(all, func(p plan.Planned) bool { return p.Round != planner.Extra })
	fmt.Fprintf(&text, "JOB %s: %d of %d faults\n", pl.Job.Name, len(byDefault), len(all))
	for _, p := range pl.FaultFreeRuns() {
		fmt.Fprintf(&text, "%-18s %s\n", "(none)", p)
	}
	for i, p := range all {
		if i == 0 || p.Round != all[i-1].Round {
			fmt.Fprintf(&text, "-- %s\n", p.Round)
		}
		fmt.Fprintf(&text, "%-18s %s\n", p.Name, p)
	}
	for _, each := range pl.LeftOut() {
		fmt.Fprintln(&text, "No fault, because", each)
	}
	for _, each := range slices.Concat(pl.Unreachable, pl.UntestedPairs) {
		fmt.Fprintln(&text, "Not tested:", each)
	}
	if !pl.Job.IsStripeJob() {
		for _, job := range plan.StripeJobsAfter(pl.Job, pl.Calibration) {
			fmt.Fprintf(&text, "Stripe's job %s follows %s: %s\n", job.Name, job.Predecessor(), job.Acts)
		}
	}
	return text.String()
}
