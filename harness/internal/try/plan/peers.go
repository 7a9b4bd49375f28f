package plan

import (
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/step"
)

// This file handles peer calls: calls from one of the user's programs to another.

// peerCallsOf returns the calls between the user's programs that belong to the job. A call that also occurs without a
// job, such as a poll, counts only if the callee makes one of the changes in work while handling it.
func peerCallsOf(
	workers history.History, without oracle.CalibrationData, work []planner.Change,
) (calls []planner.Change) {
	polls := map[string]bool{}
	for _, op := range slices.Concat(without.Start.Operations, without.Restart.Operations) {
		polls[op.Shape()] = true
	}
	for _, op := range workers.Operations {
		isNamedCall := op.IsRouted() && op.Replied() && len(op.Names) > 0
		servesIt := func(each planner.Change) bool { return history.IsServing(each.Operation, op) }
		if isNamedCall && (!polls[op.Shape()] || slices.ContainsFunc(work, servesIt)) {
			calls = append(calls, planner.Change{Operation: op})
		}
	}
	return calls
}

// ServersFirst returns the workers in start order: servers come first, so that their clients can connect.
func ServersFirst(workers []*step.Start, servers []string) []*step.Start {
	return slices.SortedStableFunc(slices.Values(workers), func(a, b *step.Start) int {
		return CompareBools(!slices.Contains(servers, a.Program.Value), !slices.Contains(servers, b.Program.Value))
	})
}
