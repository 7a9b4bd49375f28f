package inject

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/realtime"
)

// This file reports which faults were skipped because --time expired, and estimates a sufficient limit.

// leftByTime returns the faults skipped because --time expired, in schedule order.
func (j *jobState) leftByTime() []plan.Planned {
	wasBegun := func(p plan.Planned) bool { return !slices.Contains(j.outOfTime, p.Key()) }
	return items.Without(j.chosen, wasBegun)
}

// withTimeLimit returns the job's remarks, extended by the faults skipped because --time expired. pace is the measured
// time per fault, or 0 if unknown.
func (j *jobState) withTimeLimit(pace time.Duration) render.Remarks {
	remarks, left := j.remarks, j.leftByTime()
	remarks.Planned -= len(left)
	remarks.BeyondLimit += len(left)
	remarks.IsOutOfTime = len(left) > 0
	remarks.TimeForRest += j.timeFor(left)
	if pace > 0 {
		remarks.TimeForRest = pace * time.Duration(remarks.BeyondLimit+remarks.Extra)
	}
	j.noteLeftOut(&remarks, left, "for which --time was too short")
	return remarks
}

// leftAtChanges returns the skipped faults whose injection points are new or changed. In a project's first try session,
// every point is new.
func (j *jobState) leftAtChanges() []plan.Planned {
	isUnchanged := func(p plan.Planned) bool { return p.Round != planner.AtChange && !j.changes.IsFirstTry }
	return slices.DeleteFunc(j.leftByTime(), isUnchanged)
}

// untestedChanges returns the message that makes the verdict inconclusive if --time expired before changed code was
// tested, or nil. advice is the remedy.
func (j *jobState) untestedChanges(advice string) []string {
	left := j.leftAtChanges()
	if len(left) == 0 {
		return nil
	}
	if j.changes.IsFirstTry {
		const format = "%s--time ran out before its last faults, and a first try must inject them all. %s"
		return []string{fmt.Sprintf(format, j.plan.Job.Prefix(": "), advice)}
	}
	return []string{
		fmt.Sprintf("%s%s: this is new or has changed, and --time ran out before %s that the change needs (%s). %s",
			j.plan.Job.Prefix(", "), left[0].Where(), render.Faults(len(left)), countKinds(left), advice),
	}
}

// pace returns the average wall-clock time per fault until --time expired: 6 s if 150 faults took 15 minutes. That
// includes their calibration and confirmation runs. It returns 0 if --time has not expired or too few faults ran.
func (q *queue) pace() time.Duration {
	if q.timeUp.IsZero() || q.finished < firstFaults {
		return 0
	}
	return q.timeUp.Sub(q.firstBegan) / time.Duration(q.finished)
}

// enoughTime estimates a --time value that would cover all faults at new or changed injection points.
func (q *queue) enoughTime() time.Duration {
	const margin = 1.25
	left := 0
	for _, j := range q.jobs {
		left += len(j.leftAtChanges())
	}
	spent := realtime.Since(q.options.Began())
	each := spent / firstFaults // calibration takes about as long as this many faults
	if pace := q.pace(); pace > 0 {
		spent, each = q.timeUp.Sub(q.options.Began()), pace
	}
	return time.Duration(math.Ceil(margin*(spent+time.Duration(left)*each).Minutes())) * time.Minute
}
