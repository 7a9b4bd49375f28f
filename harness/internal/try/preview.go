package try

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/scenario"
)

// previewJobs returns the dry-run summary of each job, based only on one fault-free run with the job and one without.
// parallel is the number of concurrent runs that the time estimates assume.
func previewJobs(jobs []baseline.Job, parallel int) (previews []render.Preview) {
	jobs = slices.Clone(jobs)
	for i := range jobs {
		e := &jobs[i].Calibration.Data
		e.Later, e.Renumbered, e.Refusal = e.Baseline, history.History{}, history.History{}
		e.Two = e.Baseline // stand-in for the two-job run, so that races are counted
	}
	var written []string
	for i, pl := range baseline.Plans(jobs) {
		previews = append(previews, previewOf(jobs[i], pl.Calibration))
		previews[i].After, previews[i].Does = pl.Job.Predecessor(), summarizeActions(jobs[i], pl)
		previews[i].Pairs, written = pl.Pairs(), append(written, pl.Writes()...)
		estimate(jobs[i], parallel, &previews[i], pl)
	}
	if last := len(jobs) - 1; jobs[last].Setting.Options.HasAllJobs() {
		isWritten := func(table string) bool { return slices.Contains(written, table) }
		previews[last].Unwritten = items.Without(jobs[last].Calibration.FirstRun.Tables, isWritten)
	}
	last := &previews[len(jobs)-1]
	last.NotTested = append(last.NotTested, jobs[0].Setting.System.UntestedServices()...)
	return previews
}

// previewOf lists a job's requests, calls and tables. The caller fills in the fields that depend on the plan.
func previewOf(job baseline.Job, e oracle.CalibrationData) render.Preview {
	h, first, hide := e.Baseline, job.Calibration.FirstRun, job.Setting.System.Conceal
	p := render.Preview{
		Job:         job.Setting.Job.Name,
		NeverCalled: slices.Clone(first.NeverCalled),
		NotTested:   slices.Clone(first.NotTested),
	}
	for _, each := range plan.StripeJobsAfter(job.Setting.Job, e) {
		p.Followers = append(p.Followers, each.Name)
	}
	for _, op := range h.Operations {
		if op.Sending > 0 {
			p.Requests = append(p.Requests, op.Label()+": "+op.StatusText())
		} else if op.Webhook != nil && op.Replied() {
			p.Requests = append(p.Requests, op.Webhook.Type+" from "+op.Worker+": "+op.StatusText())
		}
	}
	for _, each := range oracle.Learn(e).Inventory() {
		item := render.Item{Name: hide(each.Name), Text: hide(each.Text), Role: each.Role, Reason: each.Reason}
		if each.Call == nil {
			p.Tables = append(p.Tables, item)
			continue
		}
		if job.Setting.System.InventsResponse(each.Call) {
			item.Text += "; its response is invented (see --answer)"
		}
		p.Calls = append(p.Calls, item)
	}
	for _, place := range job.Setting.System.Loaded().Ignore {
		p.Refused = append(p.Refused, place.String())
	}
	for _, list := range [][]string{p.Requests, p.Refused, p.NeverCalled, p.NotTested} {
		for i := range list {
			list[i] = hide(list[i])
		}
	}
	return p
}

// summarizeActions describes a job's calls, state transitions and written tables, for render.Preview.Does.
func summarizeActions(job baseline.Job, pl *plan.Plan) (does []string) {
	own, model := planner.AfterPreparation(pl.Baseline()), oracle.Learn(pl.Calibration)
	add := func(text string) {
		if text = job.Setting.System.Conceal(text); !slices.Contains(does, text) {
			does = append(does, text)
		}
	}
	tables := map[string]bool{}
	for _, p := range items.Filter(pl.Points, func(p plan.Point) bool { return !p.Routine }) {
		switch {
		case p.Call != nil && p.IsCall() && p.Call.Does != "":
			text := story.WithMoney(p.Call.Does, p.Call)
			if p.To != scenario.MailName {
				text += " at " + p.Server
			}
			add(text)
		case p.IsCall():
			add("calls " + cmp.Or(p.Server, p.To))
		case len(p.Writes) > 0:
			tables[p.Writes[0]] = true
		case p.Item != "":
			tables[history.WithoutIDs(p.Item)] = true
		}
	}
	isState := func(e history.Effect, column string) bool { return model.IsState(oracle.GroupOf(e), column) }
	lineOf := map[string]int{} // index in does, by table.column
	for _, e := range story.RelevantEffects(own, isState) {
		before, _ := e.Before.(map[string]any)
		after, _ := e.After.(map[string]any)
		for _, column := range slices.Sorted(maps.Keys(before)) {
			name := e.Object + "." + column
			text := fmt.Sprint(" → ", after[column])
			if _, isListed := lineOf[name]; !isListed {
				lineOf[name], does = len(does), append(does, "")
				text = fmt.Sprintf("changes %s: %v%s", name, cmp.Or(before[column], "empty"), text)
			}
			does[lineOf[name]] += job.Setting.System.Conceal(text)
		}
	}
	if names := slices.Sorted(maps.Keys(tables)); len(names) > 2 {
		add(fmt.Sprintf("writes to %d tables or keys", len(names)))
	} else if len(names) > 0 {
		add("writes to " + strings.Join(names, " and "))
	}
	return does
}

// estimate sets the fault counts and estimated durations in p, with and without --all.
func estimate(job baseline.Job, parallel int, p *render.Preview, pl *plan.Plan) {
	const calibrationRuns = 8 // approximate number of calibration and control runs
	all := slices.DeleteFunc(pl.Applicable(), job.Setting.Options.Excludes)
	needsAll := job.Setting.Options.NeedsAll
	chosen := items.Without(all, needsAll)
	if limit := job.Setting.Options.MaxFaults; limit > 0 {
		chosen = chosen[:min(limit, len(chosen))]
	}
	calibration := calibrationRuns * job.Calibration.FirstRun.Took / time.Duration(parallel)
	p.Faults, p.Seconds = len(chosen), render.Seconds(calibration+job.EstimateDuration(chosen, parallel))
	p.AllFaults, p.AllSeconds = len(all), render.Seconds(calibration+job.EstimateDuration(all, parallel))
}
