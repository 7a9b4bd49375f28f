package render

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/report/story"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// This file selects the events for a run's story: the fault, the operations in the diagnosis, and the anomaly.

// forStory returns a copy of the run with secrets masked and irrelevant operations hidden. Periodic background
// operations are marked as idle rather than removed, because a step may refer to them.
func (r *renderer) forStory(o *outcome, anomalies []oracle.Anomaly) report.Result {
	h := r.marked(o)
	work := r.workIn(h, o, anomalies)
	h.Effects = r.relevantEffects(o, anomalies)
	for _, e := range h.Effects {
		work[e.Operation] = true
	}
	polls, result := r.Model.Restart.Heartbeats(), report.Result{}
	result.History = r.withRelevantExits(h, anomalies).Edit(func(op *history.Operation) {
		if op.Fault == "" && r.isNoise(op, h, work, polls) {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	result.History.Workers = slices.Clone(h.Workers)
	for i, w := range h.Workers {
		if _, lines := w.FailureLog(); len(w.ErrorLines()) > 0 {
			result.History.Workers[i].LastLines = lines[len(lines)-1:]
		}
		result.History.Workers[i].Output = nil
	}
	result.Conceal(r.System.Conceal)
	return result
}

// workIn returns the set of IDs of the operations that do work for the job, as opposed to background activity.
func (r *renderer) workIn(h history.History, o *outcome, anomalies []oracle.Anomaly) map[int]bool {
	work, ofWorkers := map[int]bool{}, r.Job.UnderTest(h)
	for _, each := range planner.ChangesOf(ofWorkers, r.Heartbeats) {
		work[each.ID] = each.Incarnation <= 2 // after further restarts, show only new operations
	}
	ofEachStart := planner.Heartbeats{Shapes: r.Model.Restart.Heartbeats(), JobValues: r.Heartbeats.JobValues}
	for _, each := range planner.ChangesOf(ofWorkers, ofEachStart) {
		work[each.ID] = true
	}
	hasQueue, savesNothing := h.Any(func(op *history.Operation) bool { return op.Pops }), noOpWrites(h)
	for _, op := range h.Operations {
		isOutside := op.Call != nil && (op.Call.ByBuyer || op.Call.ByService || op.Call.Rejected)
		isOfHeldSender := op.Worker == plan.JobProgram && o.PointKind == planner.AtSender
		switch {
		case op.Shown, op.Pops && op.Blocking && op.TakesJob(), isAboutAny(op, anomalies):
			work[op.ID] = true
		case savesNothing[op.ID], hasQueue && isQueueHousekeeping(op):
			work[op.ID] = false
		case isOutside, isOfHeldSender:
			work[op.ID] = true
		}
	}
	return work
}

// isQueueHousekeeping reports whether op is a queue library's internal command, which neither enqueues nor dequeues a
// job.
func isQueueHousekeeping(op *history.Operation) bool {
	isCommand := op.Kind == history.Query && !op.Transactional
	addsOrTakesJob := op.PushesTo != "" || op.Pops
	hasSubject := op.Object != "" || op.Story != ""
	return isCommand && !addsOrTakesJob && !hasSubject
}

// withRelevantExits removes the exits of clients, which may legitimately fail after a fault. It also removes the exits
// of restarted programs, except for the first one if the anomaly is a failure to start.
func (r *renderer) withRelevantExits(h history.History, anomalies []oracle.Anomaly) history.History {
	showsExit := len(anomalies) > 0 && anomalies[0].Kind == oracle.WontStart
	isClient := func(id history.WorkerID) bool {
		return slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == id && addsJob(w.Program)
		})
	}
	return h.Where(func(op *history.Operation) bool {
		switch {
		case op.Kind != history.Exit:
			return true
		case isClient(op.WorkerID):
			return false
		case op.Incarnation == 1:
			return true
		}
		stays := showsExit
		showsExit = false
		return stays
	})
}

// addsJob reports whether program is a client that submits a job, rather than a program under test.
func addsJob(program string) bool {
	return program == plan.JobProgram || strings.HasPrefix(program, scenario.ProgramOfJob(""))
}

// isNoise reports whether op should be hidden from a run's printed timeline. work contains the IDs of the operations
// that belong to the job, and polls the normalized calls that also occur without a job.
func (r *renderer) isNoise(op *history.Operation, h history.History, work map[int]bool, polls map[string]bool) bool {
	switch {
	case op.Webhook != nil: // most programs ignore most event types
		return !handles(h, op.Webhook.Type) && !handles(r.Baseline(), op.Webhook.Type)
	case op.Kind == history.PeerCall:
		hasSucceeded := op.Replied() && op.Status < http.StatusBadRequest
		isPoll := op.Sending == 0 && hasSucceeded && polls[op.Shape()]
		isWorkForIt := func(other *history.Operation) bool { return work[other.ID] && history.IsServing(other, op) }
		return isPoll && !h.Any(isWorkForIt)
	case op.Shown && op.Reply.ErrorCode != "":
		return false
	case op.Access == history.Reads && len(op.Writes) > 0: // a write that matched no row
		return true
	}
	return planner.IsChange(op) && !work[op.ID]
}

// handles reports whether the receiver of a webhook of the given type ever reacts with an operation of its own.
func handles(h history.History, eventType string) bool {
	for i, op := range h.Operations[:max(0, len(h.Operations)-1)] {
		if op.Webhook != nil && op.Webhook.Type == eventType && h.Operations[i+1].Worker == op.To {
			return true
		}
	}
	return false
}

// relevantEffects returns the data changes that a run's printed timeline shows: those to significant data, to the job's
// state, and to data with an anomaly. Long lines are truncated, so each transaction lists the data with the first
// anomaly first, then balances.
func (r *renderer) relevantEffects(o *outcome, anomalies []oracle.Anomaly) []history.Effect {
	effects := story.RelevantEffects(r.marked(o), func(e history.Effect, column string) bool {
		group := oracle.GroupOf(e)
		showsAnomaly := func(d oracle.Anomaly) bool {
			holdsItsMoney := column != "" && d.Money && r.Model.HoldsAmounts(group, column)
			isItsField := d.Field == column || e.Kind == history.KeyEffect
			return holdsItsMoney || isOfSubject(e, d) && isItsField
		}
		showsProgress := column != "" && r.Model.ShowsProgress(group, column)
		return showsProgress || r.isResult(group, column) || slices.ContainsFunc(anomalies, showsAnomaly)
	})
	for from := 0; from < len(effects) && len(anomalies) > 0; {
		to := from + 1
		for to < len(effects) && effects[to].Operation == effects[from].Operation {
			to++
		}
		slices.SortStableFunc(effects[from:to], func(a, b history.Effect) int {
			return cmp.Or(
				plan.CompareBools(isOfSubject(b, anomalies[0]), isOfSubject(a, anomalies[0])),
				plan.CompareBools(story.UpdatesNumber(b), story.UpdatesNumber(a)),
			)
		})
		from = to
	}
	return effects
}

// isResult reports whether a column is a result of the job. An empty column stands for the whole row or key.
func (r *renderer) isResult(group, column string) bool {
	entities := r.Model.BaselineState.Groups[group]
	if len(entities) == 0 {
		return false
	}
	if column == "" && entities[0].Kind == history.KeyEffect && r.isResult(group, compare.ValueField) {
		return true
	}
	return r.Model.IsResult(entities[0], column) && !r.Model.Ignores(entities[0], column)
}

func isOfSubject(e history.Effect, d oracle.Anomaly) bool {
	subject, _, _ := strings.Cut(d.Subject, "[")
	return subject == oracle.GroupOf(e)
}

// marked returns the run's history with Shown set on the queries that its printed timeline must include: those that the
// diagnosis points to, and those that failed unexpectedly.
func (r *renderer) marked(o *outcome) history.History {
	shown := append(unusualErrors(o.History, r.Baseline(), r.Model.Restart), o.Diagnosis.Operations...)
	return o.History.Edit(func(op *history.Operation) {
		op.Shown = op.Kind == history.Query && slices.Contains(shown, op.ID)
	})
}

// unusualErrors returns the IDs of the queries that failed without an injected fault, one per statement and error code.
// It omits errors that also occur in the baselines, and errors in an already aborted transaction.
func unusualErrors(h history.History, baselines ...history.History) (ids []int) {
	kindOf := func(op *history.Operation) string { return op.Label() + " " + op.Reply.ErrorCode }
	seen, aborted := map[string]bool{}, map[string]bool{}
	for _, each := range baselines {
		for _, op := range each.Operations {
			seen[kindOf(op)] = true
		}
	}
	for _, op := range h.Operations {
		session, failed := fmt.Sprintln(op.WorkerID, op.To, op.Session), op.Reply.ErrorCode != ""
		if failed && op.Transactional && op.Fault == "" && !aborted[session] && !seen[kindOf(op)] {
			ids, seen[kindOf(op)] = append(ids, op.ID), true
		}
		aborted[session] = op.Fault != "" || failed && op.Reply.InTransaction
	}
	return ids
}

// noOpWrites returns the set of IDs of the statements whose transaction only rewrote existing values.
func noOpWrites(h history.History) map[int]bool {
	commits, ids := h.Commits(), map[int]bool{}
	for _, e := range h.Effects {
		for _, op := range commits.Of(e.Place, e.Transaction).Statements {
			before, isKnown := ids[op.ID]
			ids[op.ID] = (before || !isKnown) && !story.Changes(e)
		}
	}
	return ids
}

// Story returns the timeline of a run, reduced to the events that explain the given anomalies. Secrets are masked.
func Story(
	o verdict.Outcome,
	anomalies []oracle.Anomaly,
	v verdict.Verdict,
	pl *plan.Plan,
	system *project.System,
) []story.Line {
	r := &renderer{Plan: pl, Model: v.Model(), System: system}
	return r.storyOf(r.outcomeOf(o), anomalies)
}

// isAboutAny reports whether op changes a queue or a bucket that is the subject of one of the anomalies.
func isAboutAny(op *history.Operation, anomalies []oracle.Anomaly) bool {
	isCommand := op.Kind == history.Query && !op.Transactional
	if !isCommand || op.Handling == "" && !op.MayChange() {
		return false
	}
	return slices.ContainsFunc(anomalies, func(d oracle.Anomaly) bool {
		return d.Subject == op.To+"."+op.Object || d.Subject == op.To+"."+op.PushesTo
	})
}

// weight is the priority of an operation when a run's printed timeline must be shortened.
type weight int

const (
	optional  weight = iota
	needed           // a change of the job's state, a secondary anomaly, or their cause
	essential        // the fault, the diagnosis, and the anomaly in the headline
)

// fewCalls is the largest number of calls of one kind that a run's printed timeline shows in full. If there are more,
// only duplicates are shown.
const fewCalls = 3

// weightOf returns how important it is to show op in the printed timeline of the run h.
func (r *renderer) weightOf(op *history.Operation, h history.History, o *outcome, anomalies []oracle.Anomaly) weight {
	isAccepted := op.Call != nil && op.Call.Accepted
	shows := func(d oracle.Anomaly) bool {
		isCall := op.Has(d.Subject) && isAccepted && len(r.Baseline().Calls(d.Subject)) <= fewCalls
		savesSubject := func(e history.Effect) bool { return e.Operation == op.ID && isOfSubject(e, d) }
		saves := slices.ContainsFunc(h.Effects, savesSubject)
		return isCall || saves || isAboutAny(op, []oracle.Anomaly{d})
	}
	isRejected := op.Call != nil && op.Call.Rejected
	isHit := op.Fault != "" && op.Fault != history.OutageFault || isRejected
	isHitRequest := op.Sending > 0 && o.ClientRequest != nil && (op.Sending == o.ClientRequest.Sending || len(op.Names) == 0)
	takesMoney := isAccepted && slices.ContainsFunc(r.Model.Known.Charging, op.Has)
	switch {
	case isHit, op.Shown, slices.Contains(o.Diagnosis.Operations, op.ID), len(anomalies) > 0 && shows(anomalies[0]):
		return essential
	case isHitRequest, takesMoney && len(anomalies) > 0 && anomalies[0].Money:
		return essential
	case op.Webhook != nil && o.RunKind.MustNotMatter(), slices.ContainsFunc(anomalies, shows):
		return needed
	case slices.ContainsFunc(h.Effects, func(e history.Effect) bool { return e.Operation == op.ID }):
		return needed
	}
	return optional
}

// weightsIn maps the sequence number of each event in h to how important it is to show that event in the printed
// timeline.
func (r *renderer) weightsIn(h history.History, o *outcome, anomalies []oracle.Anomaly) map[int]weight {
	weights := map[int]weight{}
	for _, op := range h.Operations {
		w := r.weightOf(op, h, o, anomalies)
		weights[op.Request.Sequence], weights[op.Reply.Sequence] = w, w
	}
	for _, call := range h.Operations { // a call between programs inherits the weight of its handler's operations
		if !call.IsRouted() || call.Sending > 0 || call.Webhook != nil {
			continue
		}
		for _, op := range h.Operations {
			followsOpenCall := !call.Replied() && op.Worker == call.To && op.ID > call.ID
			if history.IsServing(op, call) || followsOpenCall {
				weights[call.Request.Sequence] = max(weights[call.Request.Sequence], weights[op.Request.Sequence])
			}
		}
	}
	return weights
}

// storyOf returns the lines of a run's printed timeline. Each is marked with a priority, which decides what is dropped
// if space is short.
func (r *renderer) storyOf(o *outcome, anomalies []oracle.Anomaly) []story.Line {
	result := r.forStory(o, anomalies)
	weights, lines := r.weightsIn(result.History, o, anomalies), r.withoutPredecessors(result.Story(), o)
	lines = withoutWorseDuplicates(lines, o, anomalies)
	for i, each := range lines {
		w := optional
		for _, sequence := range each.Events {
			w = max(w, weights[sequence])
		}
		precedesFault := i+1 < len(lines) && lines[i+1].Fault
		isHit := precedesFault && !each.TimePasses && each.Step == ""
		repeatsIt := func(later story.Line) bool { return later.Again && later.What == each.What }
		isRepeated := slices.ContainsFunc(lines[i:], repeatsIt)
		switch {
		case each.Fault, isHit, each.Step == history.MarkStep, each.Step == history.StripeStep:
			w = essential
		case isRepeated, each.Main && each.Receiver.Worker == "":
			w = max(w, needed)
		}
		lines[i].Essential = w == essential
		lines[i].Needed = w >= needed
		lines[i].Main = w >= needed
	}
	if len(anomalies) > 0 {
		markAnomaly(lines, result.History, anomalies[0])
	}
	if o.Diagnosis.Mistake == "" {
		keepLastCommit(lines, o)
	}
	return trimmed(lines, o)
}

// markAnomaly sets ShowsAnomaly on the last timeline line that writes to the table or key with the anomaly.
func markAnomaly(lines []story.Line, h history.History, anomaly oracle.Anomaly) {
	writes := h.Where(func(op *history.Operation) bool {
		isItsWrite := func(e history.Effect) bool { return e.Operation == op.ID && isOfSubject(e, anomaly) }
		return slices.ContainsFunc(h.Effects, isItsWrite)
	})
	for i, line := range slices.Backward(lines) {
		if writes.Any(func(op *history.Operation) bool { return slices.Contains(line.Events, op.Reply.Sequence) }) {
			lines[i].ShowsAnomaly = true
			return
		}
	}
}

// withoutPredecessors removes the timeline lines of prerequisite jobs, such as placing the order before paying for it,
// unless the diagnosis refers to them.
func (r *renderer) withoutPredecessors(lines []story.Line, o *outcome) []story.Line {
	begins := o.History.Marked(history.PreparedMark).After
	for _, op := range o.History.Operations {
		if slices.Contains(o.Diagnosis.Operations, op.ID) && op.Request.Sequence > 0 {
			begins = min(begins, op.Request.Sequence-1)
		}
	}
	last := -1
	for i, each := range lines {
		if len(each.Events) > 0 && slices.Max(each.Events) <= begins && !each.Fault {
			last = i
		}
	}
	return lines[last+1:]
}

// withoutWorseDuplicates removes the duplicate calls that belong to another, more severe finding. The timeline for a
// duplicate email must not show a duplicate charge.
func withoutWorseDuplicates(lines []story.Line, o *outcome, anomalies []oracle.Anomaly) []story.Line {
	if len(anomalies) == 0 {
		return lines
	}
	isOfOtherFinding := func(op *history.Operation) bool {
		return slices.ContainsFunc(o.Findings(), func(d oracle.Anomaly) bool {
			return op.Has(d.Subject) && d.Subject != anomalies[0].Subject && oracle.Compare(d, anomalies[0]) < 0
		})
	}
	return slices.DeleteFunc(lines, func(l story.Line) bool {
		return l.Again && o.History.Any(func(op *history.Operation) bool {
			isOfLine := slices.Contains(l.Events, op.Request.Sequence) || slices.Contains(l.Events, op.Reply.Sequence)
			return isOfLine && op.Call != nil && isOfOtherFinding(op)
		})
	})
}

// keepLastCommit keeps the worker's last commit before the fault in a shortened timeline, because the bug is often
// there.
func keepLastCommit(lines []story.Line, o *outcome) {
	if o.Operation == nil {
		return
	}
	fault := slices.IndexFunc(lines, func(l story.Line) bool { return l.Fault })
	for i := fault - 1; i >= 0; i-- {
		isQuery := o.History.Any(func(op *history.Operation) bool {
			return op.Kind == history.Query && slices.Contains(lines[i].Events, op.Reply.Sequence)
		})
		if isQuery && lines[i].Done != "" && lines[i].Worker == o.Worker {
			lines[i].Needed, lines[i].Main = true, true
			return
		}
	}
}

// trimmed removes the unimportant lines at the start of a run's timeline, and those after time passes at its end. For a
// job with several requests, it starts at the first essential line, to skip steps such as the login.
func trimmed(lines []story.Line, o *outcome) []story.Line {
	hasRequests := o.History.Any(func(op *history.Operation) bool { return op.Sending > 1 })
	from := max(0, slices.IndexFunc(lines, func(l story.Line) bool { return l.Essential || l.Needed && !hasRequests }))
	to := len(lines)
	for i := len(lines) - 1; i > from && !lines[i].Needed; i-- {
		if lines[i].TimePasses {
			to = i
		}
	}
	return lines[from:to]
}
