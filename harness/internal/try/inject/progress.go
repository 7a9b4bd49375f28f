package inject

import (
	"context"
	"fmt"

	"lostreply/harness/internal/try/config"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/verdict"
)

// This file reports progress and early findings while faults are being injected.

func (q *queue) reportProgress(ctx context.Context) {
	p := config.Progress{IsCalibrating: q.isCalibrating}
	if q.options.Time > 0 {
		p.Deadline = q.options.Began().Add(q.options.Time)
	}
	for _, j := range q.complete() {
		for _, f := range j.input.Faults {
			if hasFault(f) {
				p.Planned++
			}
		}
		for _, o := range j.verdict.Outcomes() {
			if o.Counts() && o.Inconclusive == "" {
				p.Done++
			} else if o.Counts() {
				p.Planned--
			}
		}
		if !j.learned.Setting.IsRejudging && ctx.Err() == nil {
			q.reportNewResults(j)
		}
	}
	q.options.Progress(p)
}

// reportNewResults prints each inconclusive run and each finding once.
func (q *queue) reportNewResults(j *jobState) {
	v, pl, system := j.verdict, j.plan, j.learned.Setting.System
	isNew := func(key ...any) bool {
		text := fmt.Sprintln(key...)
		defer func() { j.reported[text] = true }()
		return !j.reported[text]
	}
	for _, o := range v.Outcomes() {
		if o.Counts() && o.Inconclusive != "" && isNew(o.Inconclusive) {
			line := fmt.Sprintf("no verdict for %s (%s): %s", o.Fault.Title, o.Fault.Kind, o.Inconclusive)
			q.options.Log(system.Conceal(line))
		}
	}
	requests := v.RunRequests()
	continues := len(requests) > 0 || q.running > 0 || q.isCalibrating
	for _, f := range v.Findings() {
		if f.Tries > 0 && continues && isNew("found", f.Name) {
			q.options.Found(render.Early(f, v, pl, system))
		}
	}
	for _, w := range requests {
		isUnfinished := w.Confirm != nil && w.IsLong() && !w.Confirm.Run.HadMoreTime
		if isUnfinished && isNew(w.Key) && isNew("unfinished", w.Confirm.Name) {
			q.options.Unfinished(render.Early(verdict.Finding{Reproduction: *w.Confirm}, v, pl, system))
		}
	}
}
