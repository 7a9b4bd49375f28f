package try

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"lostreply/harness/try/plan"
	"lostreply/harness/try/verdict"
)

const pointsHeader = "# Written by `lostreply try`: the calls and writes of each job. Commit this file.\n" +
	"# The next try begins with the points that differ. In parentheses is a checksum of the SQL.\n"

// readPoints returns the saved outline of each job, or nil if there is no file.
func (t *runner) readPoints() map[string][]string {
	text, err := os.ReadFile(t.system.Folder.PointsFile())
	if err != nil {
		return nil
	}
	outlines, job := map[string][]string{}, ""
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, "[") {
			job = strings.Trim(line, "[]\r\n")
		} else if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			outlines[job] = append(outlines[job], line)
		}
	}
	return outlines
}

// wasPoint reports whether a saved outline has a call, such as stripe.pay.
func (t *runner) wasPoint(call string) bool {
	return slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(t.readPoints()))...), func(line string) bool {
		return strings.Contains(line+",", ": "+call+",")
	})
}

// untestedChanges returns the faults at the changed points that none of some faults has hit.
func (t *runner) untestedChanges(pl *plan.Plan, tried []verdict.Fault) []plan.Planned {
	return slices.DeleteFunc(pl.Applicable(), func(p plan.Planned) bool {
		return !slices.Contains(t.saved.index.Changed, p.ID) || slices.ContainsFunc(tried, func(f verdict.Fault) bool { return f.Operation == p.ID })
	})
}

// changesOutOfTime returns a doubt for each changed point that --time has left without a fault.
func (t *runner) changesOutOfTime(pl *plan.Plan, tried []verdict.Fault) (doubts []string) {
	for _, p := range t.untestedChanges(pl, tried) {
		doubt := t.job.Prefix(", ") + p.Where() + ": this point is new or has changed, and --time has ended before its first fault"
		if slices.Contains(t.saved.index.OutOfTime, p.Key()) && !slices.Contains(doubts, doubt) {
			doubts = append(doubts, doubt)
		}
	}
	return doubts
}

// savePoints writes the job's outline. It keeps the old one while a change has had no fault, or else a second try would pass
// where the first had no verdict.
func (t *runner) savePoints(pl *plan.Plan, v verdict.Verdict) error {
	var tried []verdict.Fault
	for _, o := range v.Outcomes() {
		tried = append(tried, o.Fault)
	}
	if t.isRepeat || t.options.Shards > 0 || len(t.untestedChanges(pl, tried)) > 0 {
		return nil
	}
	outlines, text := map[string][]string{}, pointsHeader
	maps.Copy(outlines, t.readPoints())
	outlines[t.job.Name] = pl.Outline()
	for _, job := range sortedKeys(outlines) {
		text += fmt.Sprintf("\n[%s]\n%s\n", job, t.system.Conceal(strings.Join(outlines[job], "\n")))
	}
	if err := os.WriteFile(t.system.Folder.PointsFile(), []byte(text), 0o644); err != nil {
		return fmt.Errorf("save the job's points: %w", err)
	}
	return nil
}
