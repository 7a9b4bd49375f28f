package try

import (
	"context"
	"slices"

	"lostreply/harness/fault"
)

// findQuiet finds out what the workers do without work, such as a heartbeat. That is neither attacked nor compared.
//
// Usually the first run shows it. But the set-up may have left jobs, and their calls must not count as heartbeats. Then
// a second worker of each program starts when these jobs are done, and only what happens from then on counts.
func (t *trial) findQuiet(ctx context.Context, first run) {
	if !first.mayHaveWorked(&t.beforeQuiet) {
		t.quiet = first
		return
	}
	r := t.watch(ctx, job{alreadyThere: true}, t.workers()...)
	programs := map[string]string{} // by the name of the second worker
	for _, each := range t.workers() {
		programs[second(each.name)] = each.name
	}
	from := slices.IndexFunc(r.result.History, func(e fault.Event) bool { return programs[e.Worker] != "" })
	if !r.whole || from < 0 { // the report lists the calls under "Not tested"
		t.quiet = first
		return
	}
	r.result.History = r.result.History[from:]
	for i, e := range r.result.History {
		if program := programs[e.Worker]; program != "" {
			r.result.History[i].Worker = program
		}
	}
	t.beforeQuiet, t.quiet = first, r
}

// mayHaveWorked tells whether the workers have called a service, or changed rows that were in the table in which they
// look for work.
func (r *run) mayHaveWorked(before *run) bool {
	if len(r.done()) > 0 {
		return true
	}
	tables := r.lookedIn()
	if len(tables) == 0 {
		return false
	}
	was := before.tables[tables[0]].Rows
	return len(was) > 0 && !slices.EqualFunc(was, r.tables[tables[0]].Rows, same)
}
