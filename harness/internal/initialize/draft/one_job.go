package draft

import (
	"fmt"
	"reflect"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
)

// oneJob drafts the job's main search: whatever fails, it is done, or refused with nothing done.
func (d *drafter) oneJob() (*file, string) {
	r := d.first
	f := &file{
		title:  "whatever fails, the " + d.job.description() + " is done",
		faults: scenario.Search{Only: names(faultkind.Transient)},
		steps:  d.job.steps(d.System, 1),
		checks: noRequestFails(r),
	}
	if d.reportsEventTwice(r, f.steps) {
		f.faults.Only = names(faultkind.Transient, faultkind.WebhookDuringRequest)
	}
	f.routine = d.routineData()
	duplicates := d.duplicates()
	for _, q := range d.own(r) {
		value := r.value(q)
		checks := d.restate(r, q, value-duplicates[q.group], true)
		if duplicates[q.group] > 0 {
			checks[0].Comment = fmt.Sprintf("the job makes %v, but some are identical", value)
			checks[0].ShowsBug = true
		}
		f.checks = append(f.checks, checks...)
	}
	if refusal := d.refusal(r); len(refusal) > 0 && f.hasCheck() {
		f.title += ", or refused with nothing done"
		f.checks, f.outcomes = nil, []outcome{
			{name: "done", checks: f.checks},
			{name: "refused", checks: refusal, comment: "delete this outcome if a refusal is not acceptable"},
		}
	}
	return f, ""
}

// routineData returns the tables and keys that change without a job, unless a check reads them.
func (d *drafter) routineData() (all []string) {
	objectsOf := func(r *run, wanted func(history.Effect) bool) (objects []string) {
		for _, e := range items.Filter(r.Effects, wanted) {
			objects = append(objects, history.KeyPattern(e.Object))
		}
		return objects
	}
	isData := func(e history.Effect) bool { return e.Kind == history.RowEffect || e.Kind == history.KeyEffect }
	all = slices.Compact(slices.Sorted(slices.Values(objectsOf(d.restart, isData))))
	return items.Without(all, func(object string) bool {
		return slices.ContainsFunc(d.own(d.first), func(q quantity) bool { return q.table == object && !d.isRoutine(q) })
	})
}

// refusal returns the checks that the job is refused with nothing done, or none if it has no client to tell.
func (d *drafter) refusal(r *run) []check {
	request := d.decisiveRequest(r)
	if request == nil || slices.ContainsFunc(r.requests(), hasFailed) {
		return nil
	}
	since := r.markBefore(request[0])
	traces := d.traces(r, since)
	if payment := d.firstPayment(r); payment != nil {
		// A buyer may always leave without paying, so the new rows that only prepare a payment are no work done.
		unpaid := r.until(r.markBefore(payment))
		traces = items.Without(traces, func(q quantity) bool {
			return q.measure == records && unpaid.value(q) >= r.value(q) || q.isOnTheWay && unpaid.value(q) > 0
		})
	}
	for _, q := range d.own(r) { // an earlier request may be the one that pays
		if call, _ := d.System.Call(q.group); q.measure == calls && call.Does.IsPayment() {
			traces = withQuantity(traces, q)
		}
	}
	nothingDone := d.undone(r, since, traces)
	if len(nothingDone) == 0 {
		return nil
	}
	return append([]check{clientIsTold(r, request[0])}, nothingDone...)
}

// firstPayment returns the first call with which the job takes money, or nil.
func (d *drafter) firstPayment(r *run) *history.Operation {
	for _, op := range r.work().Operations {
		if op.Call != nil && op.Call.Accepted {
			if call, _ := d.System.Call(scenario.CallName(op.To, op.Call.Name)); call.Does.TakesMoney() {
				return op
			}
		}
	}
	return nil
}

// duplicates counts, by the call's name, the messages that the job sends again with the same content although nothing
// has failed.
func (d *drafter) duplicates() map[string]float64 {
	counts, after := map[string]float64{}, d.first.Marked(PreparedMark).After
	for _, name := range d.System.CallNames() {
		if call, _ := d.System.Call(name); call.Does != scenario.DoesSend || d.isRoutine(quantity{group: name}) {
			continue
		}
		all := d.first.effectsOf(name)
		for i, op := range all {
			isSame := func(other *history.Operation) bool {
				return other.Request.Sequence > after && other.Object == op.Object && other.Call.Ref == op.Call.Ref &&
					reflect.DeepEqual(other.Call.Fields, op.Call.Fields)
			}
			if len(op.Call.Fields) > 0 && slices.ContainsFunc(all[:i], isSame) {
				counts[name]++
			}
		}
	}
	return counts
}
