package try

import (
	"context"
	"slices"

	"lostreply/harness/history"
)

// heartbeats returns the queries and calls of a run without a job, by workerAndLabel. It leaves out SELECTs, commits
// and idle queries.
func (r *observation) heartbeats() map[string]bool {
	found := map[string]bool{}
	for _, op := range r.result.History.Operations {
		done := op.Replied() && op.Kind != history.Exit && !op.Reply.Idle
		if done && !op.Has(history.CommitName) && op.Verb != "select" {
			found[workerAndLabel(op)] = true
		}
	}
	return found
}

func workerAndLabel(op *history.Operation) string { return op.Worker + " " + op.Label() }

// learnHeartbeats sets noJobRun, the run that shows the heartbeats. Heartbeats get no fault, and are not compared.
//
// Usually noJobRun is just the first run. But the setup may have left jobs, and their calls must not count as
// heartbeats. Then a new run is made, in which a second worker starts when the jobs are done. noJobRun gets a history
// of two parts: the first run up to its first poll, and the new run from the second worker's start on. beforeNoJobRun
// becomes the first run, which has done these jobs.
func (t *trial) learnHeartbeats(ctx context.Context, first observation) {
	t.noJobRun = first
	table := first.seededTable(&t.beforeNoJobRun)
	if table == "" {
		return
	}
	operations := first.result.History.Operations
	firstPoll := slices.IndexFunc(operations, func(op *history.Operation) bool {
		return op.Kind == history.Query && namesTable(table, op.Commands()[len(op.Then)].Object)
	})
	operations = slices.Clone(operations[:max(firstPoll, 0)])

	t.beforeNoJobRun, t.noJobRun = first, t.runWithoutFault(ctx, job{seeded: true}, t.workers()...)
	secondStarted := false
	t.noJobRun.result.History.Edit(func(op *history.Operation) {
		for _, each := range t.workers() {
			if op.Worker == secondWorker(each.name) {
				op.Worker, secondStarted = each.name, true
			}
		}
		if secondStarted {
			operations = append(operations, op)
		}
	})
	t.noJobRun.result.History.Operations = operations
}

// seededTable is the table in which the setup has left jobs that this run has worked on; empty if there is none.
func (r *observation) seededTable(before *observation) string {
	if tables := r.polledTables(); len(tables) > 0 {
		if len(before.tables[tables[0]].Rows) > 0 && len(r.callsWithEffect()) > 0 || r.changedRows(before, tables[0]) > 0 {
			return tables[0]
		}
	}
	for _, table := range tablesOf(before.columns) { // a cron job may end before its first empty poll
		if r.ranOnce() && r.changedRows(before, table) > 0 {
			return table
		}
	}
	return ""
}

// changedRows counts the rows that a table had before, and that were changed or removed.
func (r *observation) changedRows(before *observation, table string) int {
	count := 0
	for _, old := range before.tables[table].Rows {
		if !slices.ContainsFunc(r.tables[table].Rows, func(row []any) bool { return same(old, row) }) {
			count++
		}
	}
	return count
}

// checkSeededJobs rejects a cron job that does only some of the setup's jobs in each run. After a crash and a restart,
// it would do the next ones, which looks like duplicate work.
func (t *trial) checkSeededJobs(ctx context.Context, first *observation) error {
	table := first.seededTable(&t.beforeNoJobRun)
	if table == "" || !first.ranOnce() {
		return nil
	}
	again := t.runWithoutFault(ctx, job{seeded: true}, t.workers()...)
	if again.complete && again.changedRows(&t.beforeNoJobRun, table) > first.changedRows(&t.beforeNoJobRun, table) {
		return needsInputf("your worker leaves jobs in table %s for its next run, so its runs can't be compared.\n"+
			"Give a --setup that adds no jobs: lostreply then adds one", table)
	}
	return nil
}
