package search

import (
	"context"
	"fmt"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/internal/search/plan"
	"lostreply/harness/scenario"
)

// This file tests the checks of a search that would pass, in one more run without a fault: see step.Probe.

const (
	// maxUnchecked is how many lines a result has.
	maxUnchecked = 5
	// maxEdits is how many calls of one name are dropped and repeated.
	maxEdits = 10
)

// needsProbe reports whether the search is about to pass, or is a dry run. Of several shards, the first one makes that run.
func (x *search) needsProbe() bool {
	s := x.state
	if !s.passesWithoutFault() || s.Shard.Index > 1 || len(s.MustFail.Titles) > 0 || x.options.Fault != "" {
		return false
	}
	return x.options.DryRun || len(s.with(report.FaultNotRun, report.FaultFailed)) == 0
}

// probe adds to the state what the checks would not notice.
func (x *search) probe(ctx context.Context) {
	baseline := plan.New(x.workload, x.baseline.History)
	work := baseline.Work()
	if len(work) == 0 {
		return
	}
	release := x.limiter.Acquire()
	hooks := runner.Hooks{KeepSecrets: true, Needed: x.limiter.Note}
	from, to := baseline.WorkBegins(), work[len(work)-1].Reply.Time+time.Minute
	result, found := x.executor.probe(ctx, x.scenarioOf(x.workload.Baseline()), hooks, from, to)
	release()
	if found.edits.isComplete && ctx.Err() == nil {
		x.reportProbe(found, plan.New(x.workload, result.History))
		return
	}
	problem := report.Entry{Kind: report.Inconclusive, At: x.state.At, Text: "the run that tests the checks did not complete"}
	if why := report.FirstFailure(result); why != "" {
		problem.Context = []string{x.secrets.Redact(why)}
	}
	x.state.Problems = append(x.state.Problems, problem)
}

// findings is what a step.Probe has found out in its run.
type findings struct {
	before            map[int]step.Moment
	comparesResponses bool
	edits             callEdits
}

// callEdits has the IDs of the calls that no check misses if they are dropped, or notices if they are repeated.
type callEdits struct {
	mayDrop, mayRepeat map[int]bool
	isComplete         bool
}

func editCalls(ctx context.Context, probe *step.Probe, h history.History, system *scenario.System) callEdits {
	edits := callEdits{map[int]bool{}, map[int]bool{}, true}
	seen := map[string]int{}
	for _, op := range h.Operations {
		if !hasSideEffect(op) {
			continue
		}
		name := scenario.CallName(op.To, op.Call.Name)
		call, _ := system.Call(name)
		if call.Does.MayBeSpare() { // it only prepares a payment, which shows its loss
			continue
		}
		seen[name]++
		if seen[name] <= maxEdits {
			edits.mayDrop[op.ID] = probe.HoldsWith(ctx, withoutCall(h, op))
			edits.mayRepeat[op.ID] = !probe.HasLowerBound(op.To, op.Call.Name) && probe.HoldsWith(ctx, withRepeatOf(h, op))
		}
	}
	return edits
}

func hasSideEffect(op *history.Operation) bool {
	if op.Call == nil || !op.MayChange() {
		return false
	}
	return op.Call.Accepted && !op.Call.Replayed && !op.Call.Declined
}

func withoutCall(h history.History, call *history.Operation) history.History {
	h.Operations = items.Without(h.Operations, func(op *history.Operation) bool { return op.ID == call.ID })
	h.Effects = items.Without(h.Effects, func(e history.Effect) bool { return e.Operation == call.ID })
	return h
}

// withRepeatOf returns a history in which a call has its effect again, as it does with a new idempotency key.
func withRepeatOf(h history.History, call *history.Operation) history.History {
	repeat := *call
	repeat.ID, repeat.Call = h.Operations[len(h.Operations)-1].ID+1, new(*call.Call)
	for _, unique := range []*string{&repeat.Call.ID, &repeat.Call.Key} {
		if *unique != "" {
			*unique += "-2"
		}
	}
	h.Operations = append(slices.Clip(h.Operations), &repeat)
	for _, e := range items.Filter(h.Effects, func(e history.Effect) bool { return e.Operation == call.ID }) {
		e.Operation = repeat.ID
		h.Effects = append(slices.Clip(h.Effects), e)
	}
	return h
}

// reportProbe adds the results of a probe to the state, given the plan for the history of its run.
func (x *search) reportProbe(found findings, pl *plan.Plan) {
	work := pl.Work()
	// No moment precedes a write to SQLite, of which only the commit is seen in time, or a read that was already blocking.
	probed := items.Filter(work, func(w plan.Work) bool {
		_, isKnown := found.before[w.Operation.ID]
		return isKnown
	})
	if len(probed) > 0 && found.before[probed[0].Operation.ID].AllApply && !x.scenario.SafetyOnly {
		x.state.Problems = append(x.state.Problems, report.Entry{
			Kind: report.Inconclusive, At: x.state.At, Text: report.ChecksHoldAtOnce,
			Context: []string{
				"add a check that the work is done. In a query, a <> b is not true if one is NULL: write a is not b",
				"if the first steps only prepare the work, put a mark after them, and name it in faults: {since: NAME}",
				"a check with a deadline, such as `created < now() - interval '1 hour'`, holds at first too: leave that condition out",
				"if the checks are only meant to forbid damage, add to the scenario: safety_only: true",
			},
		})
	}
	excluded := filter{skip: patternsOf(x.scenario.Faults.NotAt.Values())}
	isWanted := func(w plan.Work) bool { return !excluded.skips(w.Planned) }
	lines := uncheckedCalls(items.Filter(work, isWanted), found.edits, pl.History, x.scenario.SafetyOnly)
	if !x.scenario.SafetyOnly {
		late := items.Filter(afterChecksHold(probed, found, pl.History), isWanted)
		late = items.Without(late, func(w plan.Work) bool { return w.Recurs })
		lines = append(lines, uncheckedWrites(late, excluded, pl)...)
	}
	if len(lines) > maxUnchecked {
		x.state.Notes = append(x.state.Notes, fmt.Sprintf("%d more effects are unchecked", len(lines)-maxUnchecked))
		lines = lines[:maxUnchecked]
	}
	x.state.Unchecked = x.concealed(lines)
}

// afterChecksHold returns the work from which on the checks always hold.
func afterChecksHold(work []plan.Work, found findings, h history.History) []plan.Work {
	lastResponse := 0
	if found.comparesResponses {
		for _, op := range h.Where((*history.Operation).IsInput).Operations {
			lastResponse = max(lastResponse, op.Reply.Sequence)
		}
	}
	for i, w := range slices.Backward(work) {
		if !found.before[w.Operation.ID].Holds || w.Request.Sequence < lastResponse {
			return work[i+1:]
		}
	}
	return work
}

func uncheckedLine(text, suggestion string) report.Entry {
	return report.Entry{Kind: report.Unchecked, Text: text, Context: []string{"- check: " + suggestion}}
}

// uncheckedCalls returns a line for each name of which a call may be dropped or repeated. If mayLoseWork is true, only repeats
// count.
func uncheckedCalls(work []plan.Work, edits callEdits, h history.History, mayLoseWork bool) (lines []report.Entry) {
	nameOf := func(op *history.Operation) string { return scenario.CallName(op.To, op.Call.Name) }
	calls := items.Filter(work, func(w plan.Work) bool { return hasSideEffect(w.Operation) })
	var seen []string
	for _, call := range calls {
		name := nameOf(call.Operation)
		mayDrop, mayRepeat := edits.mayDrop[call.Operation.ID] && !mayLoseWork, edits.mayRepeat[call.Operation.ID]
		if slices.Contains(seen, name) || !mayDrop && !mayRepeat {
			continue
		}
		seen = append(seen, name)
		count := len(h.Where(func(op *history.Operation) bool { return hasSideEffect(op) && nameOf(op) == name }).Operations)
		var edit, amount string
		switch {
		case !mayDrop:
			edit, amount = "repeated", fmt.Sprintf("{max: %d}", count)
		case !mayRepeat:
			edit, amount = "dropped", fmt.Sprintf("{min: %d}", count)
		default:
			edit, amount = "dropped or repeated", fmt.Sprint(count)
		}
		suggestion := fmt.Sprintf("{journal: %s, count: {effects: %s}}", name, amount)
		if call.Call.Key == "" && mayRepeat { // no program can avoid that after a lost reply
			suggestion = atLeastOnce(name, count, mayDrop)
		}
		lines = append(lines, uncheckedLine(fmt.Sprintf("%s: no check fails if this call is %s", name, edit), suggestion))
	}
	return lines
}

// atLeastOnce returns a check for calls without an idempotency key, which allows the repeats that a fault forces.
func atLeastOnce(name string, count int, needsMinimum bool) string {
	condition := fmt.Sprintf("made > %d + (select total(repeats) from fault)", count)
	if needsMinimum {
		condition = fmt.Sprintf("made < %d or %s", count, condition)
	}
	return fmt.Sprintf(`{title: %s is made as often as needed, of: select 1, `+
		`never: "select count(*) as made from calls where call = '%[1]s' and effect having %s"}`, name, condition)
}

// uncheckedWrites returns a line for each table or key that some work writes, at its last write. It leaves out messages, whose
// loss or acknowledgement shows only in what their consumers do, and deleted keys, which no check can tell from expired ones.
func uncheckedWrites(work []plan.Work, excluded filter, pl *plan.Plan) (lines []report.Entry) {
	var seen []string
	for _, w := range slices.Backward(work) {
		isNew := func(e history.Effect) bool {
			if e.Kind == history.CallEffect || e.Kind == history.MessageEffect {
				return false
			}
			if e.Kind == history.KeyEffect && e.After == nil {
				return false
			}
			own := w.Planned
			own.Place = pl.PlaceOfTable(e.Place, dataOf(e))
			return !excluded.skips(own) && !slices.Contains(seen, dataOf(e))
		}
		if at := slices.IndexFunc(w.Effects, isNew); at >= 0 {
			text := w.Place.Names[0] + ": all checks hold before this write"
			lines = append(lines, uncheckedLine(text, checkOfWrite(w.Effects[at], pl.History)))
		}
		for _, e := range w.Effects {
			seen = append(seen, dataOf(e))
		}
	}
	slices.Reverse(lines)
	return lines
}

// dataOf returns the name of an effect's table, or the pattern of its key.
func dataOf(e history.Effect) string {
	if e.Kind == history.KeyEffect {
		return history.KeyPattern(e.Object)
	}
	return e.Object
}

// checkOfWrite returns a check that holds in a run, and fails without one of its effects.
func checkOfWrite(e history.Effect, h history.History) string {
	column, state := plan.MainColumn(e)
	rows := entity.Selection{Group: e.Place + "." + e.Object}
	subject := "effects: " + rows.Group
	if state != "" {
		rows.With = entity.State{column: state}
		subject += fmt.Sprintf(", with: {%s: %q}", column, state)
	}
	isNewRow := e.Kind == history.RowEffect && e.Before == nil
	if count := len(rows.In(entity.AllIn(h))); count > 0 && (isNewRow || state != "") { // it shows in the final state
		return fmt.Sprintf("{%s, count: {min: %d}}", subject, count)
	}
	title := e.Action() + " of " + dataOf(e)
	condition := fmt.Sprintf("name glob %s and action = '%s'", property.Literal(dataOf(e)), e.Action())
	if column != "" {
		title += "." + column
		condition += fmt.Sprintf(" and new ->> %s is not old ->> %[1]s", property.Literal(column))
	}
	alike := items.Filter(h.Effects, func(other history.Effect) bool {
		changesColumn := column == "" || entity.StateOf(other.Before)[column] != entity.StateOf(other.After)[column]
		return dataOf(other) == dataOf(e) && other.Action() == e.Action() && changesColumn
	})
	query := fmt.Sprintf("select count(*) as made from changes where %s having made < %d", condition, max(1, len(alike)))
	return fmt.Sprintf("{title: %q, of: select 1, never: %q}", title, query)
}
