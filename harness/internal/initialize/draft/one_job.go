package draft

import (
	"fmt"
	"reflect"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// oneJob drafts the job's main search: whatever fails, it is done, or refused with nothing done.
func (d *drafter) oneJob() (*file, string) {
	r := d.first
	f := &file{
		title:  "whatever fails, the " + d.job.description() + " is done",
		faults: scenario.Search{Only: names(scenario.Transient)},
		steps:  d.job.steps(d.System, 1),
		checks: noRequestFails(r),
	}
	duplicates := d.duplicates()
	for _, q := range d.own(r) {
		value := r.value(q)
		checks := d.restate(r, q, value-duplicates[q.group], true)
		if duplicates[q.group] > 0 {
			checks[0].Comment = fmt.Sprintf("the job makes %v, but some are identical", value)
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

// refusal returns the checks that the job is refused with nothing done, or none if it has no client to tell.
func (d *drafter) refusal(r *run) []check {
	request := d.decisiveRequest(r)
	if request == nil || slices.ContainsFunc(r.requests(), hasFailed) {
		return nil
	}
	since := r.markBefore(request[0])
	traces := d.traces(r, since)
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
