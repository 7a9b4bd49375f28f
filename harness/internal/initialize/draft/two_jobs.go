package draft

import (
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/faultkind"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/search/plan"
)

const refusedKind, idleKind = faultkind.PermanentError, faultkind.IdleDisconnect

const secondJobAdvice = "Let the setup create what the job needs when ${n} is 2, such as a second user or enough stock, " +
	"and run init again"

// twoJobs drafts the search for the bugs that only a second job shows. It leaves the other kinds to oneJob, whose runs
// and plan are smaller.
func (d *drafter) twoJobs() (*file, string) {
	r, err := d.withTwo()
	if err != nil {
		return nil, "with a second job, " + err.Error() + "\n" + secondJobAdvice
	}
	if r.hasFailedCommand() {
		return nil, "the command of a second job fails, even without a fault\n" + secondJobAdvice
	}
	steps := d.job.steps(d.System, 2)
	kinds := []string{refusedKind, faultkind.OutOfOrder, idleKind}
	isInBatch := func(f plan.Planned) bool { return f.FaultID == "partial-batch-failure" }
	if len(r.requests()) == 0 { // the jobs are in one batch, or go to two workers. Requests have a race instead.
		kinds = append(kinds, faultkind.SecondWorker, faultkind.ServiceError, faultkind.ConnectionReset)
	} else if slices.ContainsFunc(d.faultsIn(r, steps, faultkind.ServiceError), isInBatch) {
		kinds = append(kinds, faultkind.ServiceError)
	}
	f := &file{title: "no " + d.job.description() + " keeps another from being done", steps: steps, checks: noRequestFails(r)}
	for _, q := range d.own(r) {
		f.checks = append(f.checks, d.restateForTwo(r, q, true)...)
	}
	otherIsDone := d.otherIsDone(r)
	var faults []plan.Planned
	for _, each := range d.faultsIn(r, steps, kinds...) {
		// The second job is spared only if it makes a call of its own, and a word tells the two apart.
		sparesOther := each.Params.Word != "" && len(r.Calls(each.Event)) > len(d.first.Calls(each.Event))
		switch {
		case each.Kind != refusedKind || len(otherIsDone) > 0 && sparesOther:
			faults = append(faults, each)
		case len(otherIsDone) > 0:
			f.faults.NotAt = append(f.faults.NotAt, text(refusedKind+" at "+each.Place.Names[0]))
		}
	}
	// Only its run shows whether a connection is idle. If none is, a search with no other kind would be inconclusive.
	if !f.hasCheck() || len(items.Without(kindsOf(faults), func(kind string) bool { return kind == idleKind })) == 0 {
		return nil, ""
	}
	if f.faults.Only = names(kindsOf(faults)...); !f.faults.Names(refusedKind) {
		f.faults.NotAt = nil
		return f, ""
	}
	otherIsDone = append([]check{faultIs("a service rejects one for good", refusedKind)}, otherIsDone...)
	f.checks, f.outcomes = nil, []outcome{{name: "the other", checks: otherIsDone}, {name: "both", checks: f.checks}}
	return f, ""
}

// otherIsDone returns the enabled checks that at least the second of two jobs is done.
func (d *drafter) otherIsDone(r *run) (checks []check) {
	prepared, alone := r.prepared(), d.first.prepared()
	for _, q := range d.own(r) {
		ofFirst := d.first.value(q) - alone.value(q)
		ofSecond := r.value(q) - prepared.value(q) - ofFirst
		if ofSecond <= 0 || ofFirst <= 0 || q.measure == days || q.measure == updated || d.varying()[q.group] {
			continue // such as a balance, which depends on both jobs
		}
		b := atLeast(prepared.value(q) + ofSecond)
		if call, _ := d.System.Call(q.group); q.measure == calls && call.Does.TakesMoney() {
			b.max = r.value(q)
		}
		if c := d.check(q, b, ""); !c.IsDisabled {
			checks = append(checks, c)
		}
	}
	return checks
}

// restateForTwo is like restate for a run with two jobs. It expects twice the calls of one job if the service has taken
// the second job's call for a retry of the first one's.
func (d *drafter) restateForTwo(r *run, q quantity, mayCrash bool) []check {
	alone := d.first.value(q)
	if q.measure != calls || !d.sharesKey(r, q.group) || 2*alone <= r.value(q) {
		return d.restate(r, q, r.value(q), mayCrash)
	}
	checks := d.restate(r, q, 2*alone, mayCrash)
	checks[0].Comment = fmt.Sprintf("one job alone makes %v, but two made only %v: they share a key", alone, r.value(q))
	checks[0].ShowsBug = true
	return checks
}

// sharesKey reports whether two jobs use one idempotency key for calls that differ, or for a payment. Otherwise they may
// rightly need the same thing, such as their customer.
func (d *drafter) sharesKey(r *run, name string) bool {
	call, _ := d.System.Call(name)
	isDeduplicated := func(op *history.Operation) bool { return op.Call.Key != "" && (op.Call.Replayed || op.Call.Conflict) }
	all := r.Calls(name)
	if call.Does.MayBeSpare() {
		return false
	}
	if slices.ContainsFunc(d.first.Calls(name), isDeduplicated) || !slices.ContainsFunc(all, isDeduplicated) {
		return false
	}
	hasOtherContent := func(op *history.Operation) bool {
		return slices.ContainsFunc(all, func(other *history.Operation) bool {
			return other.Call.Key == op.Call.Key && other.Call.Body != op.Call.Body
		})
	}
	return call.Does.IsPayment() || slices.ContainsFunc(all, hasOtherContent)
}

// exitStatuses returns the different statuses with which the commands of some runs have ended, sorted.
func exitStatuses(runs ...*run) (statuses []int) {
	for _, r := range runs {
		for _, w := range r.Workers {
			var status int
			if _, err := fmt.Sscanf(w.Ending, "exit %d", &status); err == nil && w.Expected != "" {
				statuses = append(statuses, status)
			}
		}
	}
	slices.Sort(statuses)
	return slices.Compact(statuses)
}

func (r *run) hasFailedCommand() bool {
	return slices.ContainsFunc(exitStatuses(r), func(status int) bool { return status != 0 })
}
