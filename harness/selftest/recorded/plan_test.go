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

	"lostreply/harness/try/plan"
)

// TestPlans shows what today's code plans for the baselines of the short benchmark and of the applications.
func TestPlans(t *testing.T) {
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
		check(name, applicationFile(name, tryExtension), fstest.MapFS{})
	}
	if !isWhole {
		return
	}
	for i, row := range plan.Faults {
		if !isUsed[i] {
			t.Errorf("no plan has the fault %s, in which the program %s. Add a case for it to ../testdata/bench/short",
				row.Name, row.Words)
		}
	}
}

// describePlan lists the faults of a job in their order, and then what the plan leaves out.
func describePlan(pl *plan.Plan) string {
	var text strings.Builder
	all := pl.Applicable()
	byDefault := slices.DeleteFunc(slices.Clone(all), func(p plan.Planned) bool { return p.Tier == plan.Extra })
	fmt.Fprintf(&text, "JOB %s: %d of %d faults\n", pl.Job.Name, len(byDefault), len(all))
	for _, p := range pl.WithoutFault() {
		fmt.Fprintf(&text, "%-18s %s\n", "(none)", p)
	}
	for i, p := range all {
		if i == 0 || p.Tier != all[i-1].Tier {
			fmt.Fprintf(&text, "-- %s\n", p.Tier)
		}
		fmt.Fprintf(&text, "%-18s %s\n", p.Name, p)
	}
	for _, each := range pl.LeftOut() {
		fmt.Fprintln(&text, "No fault, because", each)
	}
	for _, each := range slices.Concat(pl.Unreached, pl.Unmet) {
		fmt.Fprintln(&text, "Not tested:", each)
	}
	if why := pl.WhyCold(); why != "" {
		fmt.Fprintln(&text, "No run is warm, as", why)
	}
	if !pl.Job.IsStripes() {
		for _, job := range plan.StripesJobsAfter(pl.Job, pl.Baseline()) {
			fmt.Fprintf(&text, "Stripe's job %s follows %s: %s\n", job.Name, job.Predecessor(), job.Acts)
		}
	}
	return text.String()
}
