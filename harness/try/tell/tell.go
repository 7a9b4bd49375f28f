package tell

import (
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/verdict"
)

// This file chooses what the story of a run tells: how it differs from the baseline.

// forStory returns a run without secrets, and without what would distract from its harms. Heartbeats are marked as idle,
// and not removed, because a step may refer to one. Of the exits of later starts, only one stays, if it is the finding.
//
//nolint:gocognit,gocyclo // split it when you change it
func (r *teller) forStory(o *outcome, harms []judge.Harm) report.Result {
	result, h := report.Result{}, o.marked()
	work, showsExit := map[int]bool{}, len(harms) > 0 && harms[0].Kind == judge.WontStart
	for _, each := range plan.ChangesOf(r.Job.UnderTest(h), r.Heartbeats) {
		work[each.ID] = each.Incarnation <= 2 // later starts show only what is new
	}
	for _, op := range h.Operations {
		work[op.ID] = work[op.ID] || op.Call != nil && (op.Call.ByBuyer || op.Call.ByService || op.Call.Rejected) ||
			op.Worker == plan.JobProgram && o.Place == plan.AtSender
	}
	recurring := plan.Heartbeats{Shapes: r.Model.Restart.Heartbeats(), JobValues: r.Heartbeats.JobValues}
	for _, each := range plan.ChangesOf(r.Job.UnderTest(h), recurring) {
		work[each.ID] = true
	}
	polls := r.Model.Restart.Heartbeats()
	for id, changesNothing := range unchanging(h) {
		work[id] = work[id] && !changesNothing
	}
	hasQueue := h.Any(func(op *history.Operation) bool { return op.Pops })
	for _, op := range h.Operations {
		// The other commands of a queue library only keep its books.
		isUpkeep := hasQueue && op.Kind == history.Query && !op.Transactional && op.Object == "" &&
			op.Story+op.PushesTo == "" &&
			!op.Pops
		work[op.ID] = work[op.ID] && !isUpkeep || op.Shown || op.Pops && op.Blocking && op.TakesJob() ||
			slices.ContainsFunc(harms, func(d judge.Harm) bool { return isAbout(op, d) })
	}
	h.Effects = r.tellingEffects(o, harms)
	for _, e := range h.Effects {
		work[e.Operation] = true
	}
	result.History = h.Where(func(op *history.Operation) bool {
		switch {
		case op.Kind == history.Exit && r.System.Scenario == nil && slices.ContainsFunc(h.Workers, func(w history.Worker) bool {
			return w.WorkerID == op.WorkerID &&
				(w.Program == plan.JobProgram || strings.HasPrefix(w.Program, plan.ProgramOfJob("")))
		}):
			return false // a client may fail after a fault
		case op.Kind != history.Exit || op.Incarnation == 1:
			return true
		}
		stays := showsExit
		showsExit = false
		return stays
	}).Edit(func(op *history.Operation) {
		isPoll := op.Access == history.Reads && len(op.Writes) > 0 // see History.WithKnownReads
		isEmpty := isPoll || plan.IsChange(op) && !work[op.ID]
		if op.Webhook != nil { // most programs ignore most types
			isEmpty = !slices.ContainsFunc(
				[]history.History{h, r.Baseline()},
				func(run history.History) bool { return handles(run, op.Webhook.Type) },
			)
		} else if op.Kind == history.PeerCall {
			isEmpty = op.Sending == 0 && op.Replied() && op.Status < http.StatusBadRequest && polls[op.Shape()] &&
				!h.Any(func(other *history.Operation) bool { return work[other.ID] && history.IsServing(other, op) })
		}
		if isEmpty && op.Fault == "" {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	result.History.Workers = slices.Clone(h.Workers)
	for i, w := range h.Workers {
		if _, lines := w.Telling(); len(w.ErrorLines()) > 0 {
			result.History.Workers[i].LastLines = lines[len(lines)-1:]
		}
		result.History.Workers[i].Output = nil
	}
	result.Conceal(r.System.Conceal)
	return result
}

// handles reports whether a program does anything after an event of a type, before the next request or event.
func handles(h history.History, eventType string) bool {
	for i, op := range h.Operations[:max(0, len(h.Operations)-1)] {
		if op.Webhook != nil && op.Webhook.Type == eventType && h.Operations[i+1].Worker == op.To {
			return true
		}
	}
	return false
}

// tellingEffects returns the changes of the job's state and of what is harmed.
func (r *teller) tellingEffects(o *outcome, harms []judge.Harm) []history.Effect {
	return story.Telling(o.marked(), func(e history.Effect, column string) bool {
		group := judge.GroupOf(e)
		return column != "" && r.Model.ShowsProgress(group, column) ||
			slices.ContainsFunc(harms, func(d judge.Harm) bool {
				subject, _, _ := strings.Cut(d.Subject, "[")
				return subject == group && (d.Field == column || e.Kind == history.KeyEffect) ||
					column != "" && d.Money && r.Model.HoldsAmounts(group, column)
			})
	})
}

// marked returns the run, with the queries marked that show its mistake.
func (o *outcome) marked() history.History {
	return o.History.Edit(func(op *history.Operation) {
		op.Shown = op.Kind == history.Query && slices.Contains(o.Diagnosis.Operations, op.ID)
	})
}

// unchanging returns the operations of the transactions that have only saved what was there.
func unchanging(h history.History) map[int]bool {
	commits, ids := h.Commits(), map[int]bool{}
	for _, e := range h.Effects {
		for _, op := range commits.Of(e.Place, e.Transaction).Statements {
			before, isKnown := ids[op.ID]
			ids[op.ID] = (before || !isKnown) && !story.Changes(e)
		}
	}
	return ids
}

// Focus returns what the story of a finding tells, for its test.
func Focus(f verdict.Finding, v verdict.Verdict, pl *plan.Plan, system *project.System) story.Focus {
	r := &teller{Plan: pl, Model: v.Model(), System: system}
	o := r.outcomeOf(f.Run)
	return story.FocusOf(o.History, r.storyOf(o, o.Caused), r.tellingEffects(o, o.Caused))
}

// isAbout reports whether an operation changes the queue or the bucket that is harmed.
func isAbout(op *history.Operation, d judge.Harm) bool {
	return op.Kind == history.Query && !op.Transactional && (op.Handling != "" || op.MayChange()) &&
		(d.Subject == op.To+"."+op.Object || d.Subject == op.To+"."+op.PushesTo)
}

// fewCalls is how many calls of one kind a job may make, for all of them to be told. Of more, a story tells the repeats.
const fewCalls = 3

// storyOf tells a run from the first line that is needed. These are the fault, the request that it hits, each change of
// the job's state, and each operation that does harm.
//
//nolint:gocognit,gocyclo // split it when you change it
func (r *teller) storyOf(o *outcome, harms []judge.Harm) []story.Line {
	result := r.forStory(o, harms)
	needed := map[int]bool{} // by the events' sequence
	for _, e := range result.History.Events() {
		needed[e.Sequence] = e.Fault != "" && e.Fault != history.OutageFault || e.Call != nil && e.Call.Rejected ||
			slices.Contains(o.Diagnosis.Operations, e.ID) ||
			e.Webhook != nil && o.Test.MustNotMatter() ||
			e.Sending > 0 && o.JobRequest != nil && (e.Sending == o.JobRequest.Sending || len(e.Names) == 0) ||
			slices.ContainsFunc(
				result.History.Effects,
				func(effect history.Effect) bool { return effect.Operation == e.ID },
			) ||
			slices.ContainsFunc(harms, func(d judge.Harm) bool {
				return e.Has(d.Subject) && e.Call != nil && e.Call.Accepted &&
					len(r.Baseline().Calls(d.Subject)) <= fewCalls ||
					isAbout(e.Operation, d)
			})
	}
	for _, call := range result.History.Operations { // and the calls between programs that lead to those
		if call.IsRouted() && call.Sending == 0 && result.History.Any(func(op *history.Operation) bool {
			return (needed[op.Request.Sequence] || needed[op.Reply.Sequence]) &&
				(history.IsServing(op, call) || !call.Replied() && op.Worker == call.To && op.ID > call.ID)
		}) {
			needed[call.Request.Sequence] = true
		}
	}
	lines := result.Story()
	for i, each := range lines {
		followsFault := i+1 < len(lines) && lines[i+1].Fault && !each.TimePasses && each.Step == ""
		isRepeated := slices.ContainsFunc(
			lines[i:],
			func(later story.Line) bool { return later.Again && later.What == each.What },
		)
		lines[i].Needed = each.Fault || each.Step == history.MarkStep || each.Step == history.StripeStep ||
			followsFault ||
			isRepeated ||
			each.Main && each.Receiver.Worker == "" ||
			slices.ContainsFunc(each.Events, func(sequence int) bool { return needed[sequence] })
		lines[i].Main = lines[i].Needed
	}
	// What was saved last before the fault is often the mistake.
	for i := slices.IndexFunc(lines, func(l story.Line) bool { return l.Fault }) - 1; i >= 0; i-- {
		isSaved := lines[i].Done != "" && result.History.Any(func(op *history.Operation) bool {
			return op.Kind == history.Query && slices.Contains(lines[i].Events, op.Reply.Sequence)
		}) && o.Diagnosis.Mistake == ""
		if isSaved && o.Operation != nil && lines[i].Worker == o.Worker {
			lines[i].Needed, lines[i].Main = true, true
			break
		}
	}
	return lines[max(0, slices.IndexFunc(lines, func(l story.Line) bool { return l.Needed })):]
}
