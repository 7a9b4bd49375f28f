package baseline

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/source"
	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
)

// PointChanges lists the injection points of a job that a pull request changed, by their operation IDs in the baseline.
type PointChanges struct {
	// Unsaved points differ from the points file in the working tree. Changed points differ from that file or from the
	// base branch's version. Touched points have a modified source file on their call stack.
	Unsaved, Changed, Touched []int
	// IsFirstTry is true if the job is missing from the points file, both in the working tree and on the base branch.
	IsFirstTry bool `json:",omitempty"`
}

// ComparePoints finds the job's calls and writes that differ from those that an earlier `try` saved in the points file.
// It does not set PointChanges.Touched.
func ComparePoints(s config.Setting, pl *plan.Plan) (c PointChanges) {
	since := func(outlines map[string][]string) []int {
		if outlines == nil {
			return nil
		}
		return pl.ChangedSince(outlines[s.Job.Name], s.System.Conceal, s.Git.HasSameFiles)
	}
	c.IsFirstTry = savedOutlines(s)[s.Job.Name] == nil && outlinesIn(s.Git.Points)[s.Job.Name] == nil
	c.Unsaved = since(savedOutlines(s))
	c.Changed = slices.Concat(c.Unsaved, since(outlinesIn(s.Git.Points)))
	return c
}

// touchedPoints returns the operation IDs of the points with a modified source file on their call stack. That catches
// changes such as a new `catch` block, which leave the operations themselves unchanged.
func touchedPoints(
	ctx context.Context, maker runs.Executor, s config.Setting, cached *runs.Cache, pl *plan.Plan,
) (ids []int) {
	if len(s.Git.Files) == 0 || !HasTriedBefore(s) {
		return nil
	}
	var located source.Run
	if len(maker.Measured().Locatable) > 0 {
		located = maker.Locate(ctx, s, cached, runs.LocatedBaseline())
	}
	last := map[history.WorkerID][]string{}
	for _, op := range pl.Operations() {
		stack := located.StackOf(op)
		isFromLibrary := op.Has(history.CommitName) || !source.CanLocate(op)
		if len(stack) == 0 && isFromLibrary { // attribute the operation to the code of the previous point
			stack = last[op.WorkerID]
		}
		last[op.WorkerID] = stack
		if s.Git.Affects(stack) && (len(stack) > 0 || source.CanLocate(op)) {
			ids = append(ids, op.ID)
		}
	}
	return ids
}

// HasTriedBefore reports whether an earlier `try` saved its injection points (the points file), in the working tree or
// on the base branch. Otherwise no injection point counts as changed.
func HasTriedBefore(s config.Setting) bool { return savedOutlines(s) != nil || s.Git.Points != nil }

const pointsHeader = project.PointsMarker + ": the calls and writes of each job. Commit this file.\n" +
	"# The next try begins with the points that differ. In parentheses is a checksum of the SQL.\n"

// outlinesIn parses a points file into the plan.Plan.Outline of each job, by job name. It returns nil if text is nil.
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

func savedOutlines(s config.Setting) map[string][]string {
	text, _ := os.ReadFile(s.System.Dir.PointsFile()) // missing before the first try session
	return outlinesIn(text)
}

// SavePoints writes the job's injection points to the points file, from which the next `try` detects changes. It keeps
// the old list while a changed point is untested; otherwise simply rerunning an inconclusive `try` would pass.
func SavePoints(s config.Setting, pl *plan.Plan, c PointChanges, v verdict.Verdict) error {
	outlines := map[string][]string{}
	maps.Copy(outlines, savedOutlines(s))
	_, isSaved := outlines[s.Job.Name]
	isUntested := func(p plan.Planned) bool {
		isAtPoint := func(o verdict.Outcome) bool { return o.Fault.Operation == p.ID }
		isNeeded := p.Round != planner.Extra && slices.Contains(c.Unsaved, p.OperationID())
		return isNeeded && !slices.ContainsFunc(v.Outcomes(), isAtPoint)
	}
	isNew := len(c.Unsaved) > 0 || !isSaved
	lacksFaults := slices.ContainsFunc(pl.Applicable(), isUntested) || len(v.RunRequests()) > 0
	isRepeatOrShard := s.IsRejudging || s.Options.Shards > 0
	if isRepeatOrShard || !isNew || lacksFaults {
		return nil
	}
	outlines[s.Job.Name] = pl.Outline()
	text := pointsHeader
	for _, job := range slices.Sorted(maps.Keys(outlines)) {
		text += fmt.Sprintf("\n[%s]\n%s\n", job, s.System.Conceal(strings.Join(outlines[job], "\n")))
	}
	if err := os.WriteFile(s.System.Dir.PointsFile(), []byte(text), 0o644); err != nil {
		return fmt.Errorf("save the job's points: %w", err)
	}
	return nil
}
