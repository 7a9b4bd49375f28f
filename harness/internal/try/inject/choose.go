package inject

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/render"
)

// chooseFaults selects the faults to inject, in order, and records the omitted ones in j.remarks. It returns
// the progress messages that announce the selection.
func (j *jobState) chooseFaults() (lines []string) {
	s, pl, remarks := j.learned.Setting, j.plan, j.learned.Calibration.Remarks
	remarks.NotTested = slices.Concat(remarks.NotTested, pl.UntestedPairs)
	all := s.Options.InShard(pl.Applicable())
	take := func(matches func(plan.Planned) bool) (taken []plan.Planned) {
		taken = items.Filter(all, matches)
		all = slices.DeleteFunc(all, matches)
		return taken
	}
	if len(remarks.NotTested) > 0 { // an entire part of the job is untested, such as its webhooks
		remarks.WorstGap = render.Gap{Text: s.Job.Prefix(": ") + remarks.NotTested[0], Severity: classify.External}
	}
	j.noteLeftOut(&remarks, take(s.Options.Excludes), "that --only or --skip leave out")
	lacksClock := func(p plan.Planned) bool { return p.NeedsClock && s.Date.IsZero() }
	j.noteLeftOut(&remarks, take(lacksClock), "that need the virtual clock")
	extra := take(func(p plan.Planned) bool { // a fault that failed last time stays selected until it passes
		isKept := slices.Contains(j.earlier.Failed, p.Key()) || j.earlier.selected(p)
		return s.Options.NeedsAll(p) && !isKept
	})
	remarks.Extra, remarks.TimeForRest = len(extra), j.timeFor(extra)
	j.noteLeftOut(&remarks, extra, "that only --all injects")
	for _, line := range pl.GapsForSearches() {
		remarks.NotTested = append(slices.Clip(remarks.NotTested), line)
		remarks.WorstGap = remarks.WorstGap.Or(render.Gap{Text: s.Job.Prefix(": ") + line, Severity: classify.Result})
	}
	say := func(format string, arguments ...any) {
		if !s.IsRejudging {
			lines = append(lines, fmt.Sprintf(format, arguments...))
		}
	}
	if count := plan.FailedFirst(all, j.earlier.Failed); count > 0 {
		say("beginning with the %s that failed last time", render.Faults(count))
	}
	if count := plan.ChangedFirst(all); count > 0 {
		say("beginning with the %s at points that are new or have changed", render.Faults(count))
	}
	// A new role can reorder and extend the plan. A saved session is still judged by the faults that it selected.
	saved := take(j.earlier.selected)
	all = slices.Concat(saved, all)
	if limit := s.Options.MaxFaults; limit > 0 && limit < len(all) {
		say("trying %d of %d faults, the riskiest ones", limit, len(all))
		j.noteLeftOut(&remarks, all[limit:], "that --max-faults leaves out")
		remarks.TimeForRest += j.timeFor(all[limit:])
		all, remarks.BeyondLimit = all[:limit], len(all)-limit
	} else if len(all) > 0 {
		say("trying %s, such as crashes and lost replies", render.Faults(len(all)))
	}
	if len(saved) > 0 && !j.earlier.WasInterrupted {
		added := take(func(p plan.Planned) bool { return !j.earlier.selected(p) })
		remarks.Extra, remarks.TimeForRest = remarks.Extra+len(added), remarks.TimeForRest+j.timeFor(added)
		j.noteLeftOut(&remarks, added, "that the next try adds")
	}
	if s.Options.ListFaults {
		for _, each := range all {
			say("  %s [%s]", each, each.Name)
		}
	}
	remarks.Planned = len(all)
	j.chosen, j.remarks = all, remarks
	return lines
}

// noteLeftOut records in remarks that the given faults are not tested, and why.
func (j *jobState) noteLeftOut(remarks *render.Remarks, left []plan.Planned, why string) {
	if len(left) > 0 {
		line := fmt.Sprintf("%s %s: %s", render.Faults(len(left)), why, countKinds(left))
		remarks.NotTested = append(slices.Clip(remarks.NotTested), line)
		remarks.WorstGap = remarks.WorstGap.Or(render.GapOf(j.plan.Job, left))
	}
}

// countKinds summarizes faults by kind, such as "2 killed, 1 race".
func countKinds(all []plan.Planned) string {
	var parts []string
	for _, name := range plan.Kinds() {
		others := func(p plan.Planned) bool { return p.Name != name }
		if count := len(items.Without(all, others)); count > 0 {
			parts = append(parts, fmt.Sprint(count, " ", name))
		}
	}
	return strings.Join(parts, ", ")
}

// timeFor estimates the wall-clock time needed to inject the given faults on this machine.
func (j *jobState) timeFor(faults []plan.Planned) time.Duration {
	return j.learned.EstimateDuration(faults, j.executor.Measured().EffectiveParallel())
}
