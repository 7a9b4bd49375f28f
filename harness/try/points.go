package try

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/source"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// This file finds the points that a pull request has changed, and says when --time was too short for them.

const pointsHeader = "# Written by `lostreply try`: the calls and writes of each job. Commit this file.\n" +
	"# The next try begins with the points that differ. In parentheses is a checksum of the SQL.\n"

// outlinesIn returns the outline of each job in a points file, or nil if there is no file.
func outlinesIn(text []byte) map[string][]string {
	if text == nil {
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

func (t *runner) readPoints() map[string][]string {
	text, _ := os.ReadFile(t.system.Folder.PointsFile()) // a first try has none
	return outlinesIn(text)
}

// wasPoint reports whether a saved outline has a call, such as stripe.pay.
func (t *runner) wasPoint(call string) bool {
	return slices.ContainsFunc(slices.Concat(slices.Collect(maps.Values(t.readPoints()))...), func(line string) bool {
		return strings.Contains(line+",", ": "+call+",")
	})
}

// changes has the IDs of the points of a job that a pull request has changed.
type changes struct {
	// Unsaved differ from the points file, and Changed from that or from the base branch's. Touched have changed code on their stack.
	Unsaved, Changed, Touched []int
	// IsFirstTry is true if the points file lacks the job, both here and on the base branch.
	IsFirstTry bool `json:",omitempty"`
}

// hasTriedBefore is false in a project's first try, where nothing counts as changed.
func (t *runner) hasTriedBefore() bool { return t.readPoints() != nil || t.git.Points != nil }

// outlineChanges compares a job with the saved outlines.
func (t *runner) outlineChanges(pl *plan.Plan) (c changes) {
	since := func(outlines map[string][]string) []int {
		if outlines == nil {
			return nil
		}
		return pl.ChangedSince(outlines[t.job.Name], t.system.Conceal, t.git.HasSameFiles)
	}
	c.IsFirstTry = t.readPoints()[t.job.Name] == nil && outlinesIn(t.git.Points)[t.job.Name] == nil
	c.Unsaved = since(t.readPoints())
	c.Changed = slices.Concat(c.Unsaved, since(outlinesIn(t.git.Points)))
	return c
}

// touchedPoints returns changes.Touched. A new `catch` changes no point, but it is in a file on the point's stack.
func (t *runner) touchedPoints(ctx context.Context, pl *plan.Plan) (ids []int) {
	if len(t.git.Files) == 0 || !t.hasTriedBefore() {
		return nil
	}
	var located source.Run
	if len(t.locatable()) > 0 {
		located = t.locatedBaseline(ctx)
	}
	last := map[history.WorkerID][]string{}
	for _, op := range pl.Operations() {
		stack := located.StackOf(op)
		if len(stack) == 0 &&
			(op.Has(history.CommitName) || !source.CanLocate(op)) { // a library sends it, on behalf of the point before
			stack = last[op.WorkerID]
		}
		if last[op.WorkerID] = stack; t.git.Touch(stack) && (len(stack) > 0 || source.CanLocate(op)) {
			ids = append(ids, op.ID)
		}
	}
	return ids
}

// leftAtChanges returns the faults at changed points that --time has left. In a project's first try, all is new.
func (j *trial) leftAtChanges() []plan.Planned {
	return slices.DeleteFunc(
		j.leftByTime(),
		func(p plan.Planned) bool { return p.Tier != plan.AtChange && !j.changes.IsFirstTry },
	)
}

// doubtAboutChanges says that --time was too short for the changes of a job. Enough is a time that would do.
func (j *trial) doubtAboutChanges(enough time.Duration) []string {
	left := j.leftAtChanges()
	if len(left) == 0 {
		return nil
	}
	advice := "Give it --time " + yaml.DurationText(enough)
	if j.changes.IsFirstTry {
		return []string{
			fmt.Sprintf(
				"job %s: no try has finished yet, and --time has ended before its last faults. %s",
				j.job.Name,
				advice,
			),
		}
	}
	return []string{
		fmt.Sprintf("%s%s: this is new or has changed, and --time has ended before %s that the change needs (%s). %s",
			j.job.Prefix(", "), left[0].Where(), tell.Faults(len(left)), countKinds(left), advice),
	}
}

// savePoints writes the job's outline, if that has changed. It keeps the old one while a change lacks faults, or else a second try
// would pass where the first had no verdict.
func (j *trial) savePoints() error {
	outlines, text := map[string][]string{}, pointsHeader
	maps.Copy(outlines, j.readPoints())
	_, isSaved := outlines[j.job.Name]
	isUntested := slices.ContainsFunc(j.plan.Applicable(), func(p plan.Planned) bool {
		return p.Tier != plan.Extra && slices.Contains(j.changes.Unsaved, p.OperationID()) &&
			!slices.ContainsFunc(
				j.verdict.Outcomes(),
				func(o verdict.Outcome) bool { return o.Fault.Operation == p.ID },
			)
	})
	isNew := len(j.changes.Unsaved) > 0 || !isSaved
	lacksFaults := isUntested || len(j.leftAtChanges()) > 0 || len(j.verdict.Wishes()) > 0
	if j.isRepeat || j.options.Shards > 0 || !isNew || lacksFaults {
		return nil
	}
	outlines[j.job.Name] = j.plan.Outline()
	for _, job := range sortedKeys(outlines) {
		text += fmt.Sprintf("\n[%s]\n%s\n", job, j.system.Conceal(strings.Join(outlines[job], "\n")))
	}
	if err := os.WriteFile(j.system.Folder.PointsFile(), []byte(text), 0o644); err != nil {
		return fmt.Errorf("save the job's points: %w", err)
	}
	return nil
}
