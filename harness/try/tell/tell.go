package tell

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/try/plan"
)

// This file chooses what the story of a run tells: how it differs from the baseline.

// forStory returns a run without secrets, and without what would distract from its harms. Heartbeats are marked as idle,
// and not removed, because a step may refer to one. Of the exits of later starts, only one stays, if it is the finding.
func (r *teller) forStory(o *outcome, harms []judge.Difference) report.Result {
	result, h := report.Result{}, o.History
	work, showsExit := map[int]bool{}, len(harms) > 0 && harms[0].Kind == judge.WontStart
	for _, each := range plan.ChangesOf(r.Job.UnderTest(h), r.Heartbeats) {
		work[each.ID] = each.Incarnation <= 2 // later starts show only what is new
	}
	for _, op := range h.Operations {
		work[op.ID] = work[op.ID] || op.Call != nil && op.Call.ByBuyer || op.Worker == plan.JobProgram && o.Place == plan.AtSender
	}
	for _, each := range plan.ChangesOf(r.Job.UnderTest(h), judge.Heartbeats(r.Model.Restart)) {
		work[each.ID] = true
	}
	polls := judge.Heartbeats(r.Model.Restart)
	h.Effects = r.tellingEffects(h, harms)
	for _, e := range h.Effects {
		work[e.Operation] = true
	}
	result.History = h.Where(func(op *history.Operation) bool {
		switch {
		case op.Kind == history.Exit && r.System.Scenario == nil && strings.TrimSuffix(op.Worker, "-2") == plan.JobProgram:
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
			isEmpty = !slices.ContainsFunc([]history.History{h, r.Baseline()}, func(run history.History) bool { return handles(run, op.Webhook.Type) })
		} else if op.Kind == history.PeerCall {
			isEmpty = op.Sending == 0 && op.Replied() && op.Status < http.StatusBadRequest && polls[judge.ShapeOf(op)] &&
				!h.Any(func(other *history.Operation) bool { return work[other.ID] && plan.IsServing(other, op) })
		}
		if isEmpty && op.Fault == "" {
			op.Request.Idle, op.Reply.Idle = true, true
		}
	})
	result.History.Workers = slices.Clone(h.Workers)
	for i, w := range h.Workers {
		if _, lines := Telling(w); len(ErrorLines(w)) > 0 {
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

// tellingEffects returns the changes of the job's state and of what is harmed, each with its operation, and with only
// the columns that matter.
func (r *teller) tellingEffects(h history.History, harms []judge.Difference) (telling []history.Effect) {
	for _, e := range withOperations(h) {
		group := judge.GroupOf(e)
		isHarmed := func(field string) bool {
			return slices.ContainsFunc(harms, func(d judge.Difference) bool {
				subject, _, _ := strings.Cut(d.Subject, "[")
				return subject == group && (d.Field == field || e.Kind == history.KeyEffect)
			})
		}
		before, _ := e.Before.(map[string]any)
		after, hasFields := e.After.(map[string]any)
		_, isList := e.After.([]any)
		if e.Kind == history.KeyEffect && !hasFields {
			if isHarmed("") && !isList && e.After != nil {
				telling = append(telling, e)
			}
			continue
		}
		old, now := map[string]any{}, map[string]any{}
		for name, value := range after {
			_, isDocument := value.(map[string]any)
			matters := isHarmed(name) || r.Model.IsState(group, name) ||
				r.Model.HoldsAmounts(group, name) && slices.ContainsFunc(harms, func(d judge.Difference) bool { return d.Money })
			isChanged := fmt.Sprint(value) != fmt.Sprint(before[name])
			// In a race, a write does harm by saving the value that is there already.
			if matters && !isDocument && (isChanged || isHarmed(name) && isUnchanged(before, after)) {
				old[name], now[name] = before[name], value
			}
		}
		if len(now) == 0 && (!isHarmed("") || e.Before != nil && e.After != nil) {
			continue
		}
		if e.Before != nil || e.Kind == history.KeyEffect {
			e.Before = old
		}
		if e.After != nil {
			e.After = now
		}
		telling = append(telling, e)
	}
	return telling
}

func isUnchanged(before, after map[string]any) bool { return fmt.Sprint(before) == fmt.Sprint(after) }

// withOperations returns the changes of rows and keys for which it can be told which operation has made them last.
func withOperations(h history.History) (linked []history.Effect) {
	commits := h.Commits()
	for _, e := range h.Effects {
		if commit := commits.Of(e.Place, e.Transaction); commit.Operation != nil && (e.Kind == history.RowEffect || e.Kind == history.KeyEffect) {
			e.Operation = commit.ID
			linked = append(linked, e)
		}
	}
	return linked
}

// fewCalls is how many calls of one kind a job may make, for all of them to be told. Of more, a story tells the repeats.
const fewCalls = 3

// storyOf tells a run from the first line that is needed. These are the fault, the request that it hits, each change of
// the job's state, and each operation that does harm.
func (r *teller) storyOf(o *outcome, harms []judge.Difference) []story.Line {
	result := r.forStory(o, harms)
	needed := map[int]bool{} // by the events' sequence
	for _, e := range result.History.Events() {
		needed[e.Sequence] = e.Fault != "" && e.Fault != history.OutageFault || slices.Contains(o.Diagnosis.Operations, e.ID) || e.Webhook != nil && o.Test == judge.AnyOrder ||

			e.Sending > 0 && o.JobRequest != nil && (e.Sending == o.JobRequest.Sending || len(e.Names) == 0) ||
			slices.ContainsFunc(result.History.Effects, func(effect history.Effect) bool { return effect.Operation == e.ID }) ||
			slices.ContainsFunc(harms, func(d judge.Difference) bool {
				_, object, _ := strings.Cut(d.Subject, ".")
				return e.Has(d.Subject) && e.Call != nil && e.Call.Accepted && len(r.Baseline().Calls(d.Subject)) <= fewCalls ||
					(e.Handling != "" || d.Shape == judge.Discarded && e.MayChange()) && e.Object == object
			})
	}
	for _, call := range result.History.Operations { // and the calls between programs that lead to those
		if call.IsRouted() && call.Sending == 0 && result.History.Any(func(op *history.Operation) bool {
			return (needed[op.Request.Sequence] || needed[op.Reply.Sequence]) &&
				(plan.IsServing(op, call) || !call.Replied() && op.Worker == call.To && op.ID > call.ID)
		}) {
			needed[call.Request.Sequence] = true
		}
	}
	lines := result.Story()
	for i, each := range lines {
		followsFault := i+1 < len(lines) && lines[i+1].Fault && !each.TimePasses && each.Step == ""
		isRepeated := slices.ContainsFunc(lines[i:], func(later story.Line) bool { return later.Again && later.What == each.What })
		lines[i].Needed = each.Fault || followsFault || isRepeated || each.Main && each.Receiver.Worker == "" ||
			slices.ContainsFunc(each.Events, func(sequence int) bool { return needed[sequence] })
		lines[i].Main = lines[i].Needed
	}
	// What was saved last before the fault is often the mistake.
	for i := slices.IndexFunc(lines, func(l story.Line) bool { return l.Fault }) - 1; i >= 0; i-- {
		isSaved := lines[i].Done != "" && result.History.Any(func(op *history.Operation) bool {
			return op.Kind == history.Query && slices.Contains(lines[i].Events, op.Reply.Sequence)
		})
		if isSaved && o.Operation != nil && lines[i].Worker == o.Worker {
			lines[i].Needed, lines[i].Main = true, true
			break
		}
	}
	return lines[max(0, slices.IndexFunc(lines, func(l story.Line) bool { return l.Needed })):]
}
