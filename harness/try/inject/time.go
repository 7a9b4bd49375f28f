package inject

import (
	"fmt"
	"math"
	"slices"
	"time"

	"lostreply/harness/realtime"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/try/config"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/tell"
)

// This file says what --time has left, and how much would have been enough.

// hasTime reports whether new faults may begin.
func hasTime(o config.Options) bool { return o.Time == 0 || realtime.Since(o.Began()) < o.Time }

// leftByTime returns the faults that --time has left, in their order.
func (j *trial) leftByTime() []plan.Planned {
	wasBegun := func(p plan.Planned) bool { return !slices.Contains(j.outOfTime, p.Key()) }
	return slices.DeleteFunc(slices.Clone(j.chosen), wasBegun)
}

// withTimeLimit returns the remarks, with the faults that --time has left.
func (j *trial) withTimeLimit() tell.Remarks {
	remarks, left := j.remarks, j.leftByTime()
	remarks.Planned -= len(left)
	remarks.BeyondLimit += len(left)
	remarks.TimeForRest += j.timeFor(left)
	j.noteLeftOut(&remarks, left, "for which --time was too short")
	return remarks
}

// leftAtChanges returns the faults at changed points that --time has left. In a project's first try, all is new.
func (j *trial) leftAtChanges() []plan.Planned {
	isUnchanged := func(p plan.Planned) bool { return p.Tier != plan.AtChange && !j.changes.IsFirstTry }
	return slices.DeleteFunc(j.leftByTime(), isUnchanged)
}

// doubtAboutChanges says that --time was too short for the changes of a job. Enough is a time that would do.
func (j *trial) doubtAboutChanges(enough time.Duration) []string {
	left := j.leftAtChanges()
	if len(left) == 0 {
		return nil
	}
	advice := "Give it --time " + yaml.DurationText(enough)
	if j.changes.IsFirstTry {
		const format = "job %s: no try has finished yet, and --time has ended before its last faults. %s"
		return []string{fmt.Sprintf(format, j.plan.Job.Name, advice)}
	}
	return []string{
		fmt.Sprintf("%s%s: this is new or has changed, and --time has ended before %s that the change needs (%s). %s",
			j.plan.Job.Prefix(", "), left[0].Where(), tell.Faults(len(left)), countKinds(left), advice),
	}
}

// enoughTime returns a --time in which the faults at all changes would begin, at the pace of this try.
func (q *queue) enoughTime() time.Duration {
	const margin = 1.25
	left := 0
	for _, j := range q.trials {
		left += len(j.leftAtChanges())
	}
	spent := realtime.Since(q.options.Began())
	each := spent / firstFaults // the experiments take about as long as these
	if q.finished >= firstFaults {
		spent = q.timeUp.Sub(q.options.Began())
		each = q.timeUp.Sub(q.firstBegan) / time.Duration(q.finished)
	}
	return time.Duration(math.Ceil(margin*(spent+time.Duration(left)*each).Minutes())) * time.Minute
}
