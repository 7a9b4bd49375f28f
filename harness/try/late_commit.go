package try

import (
	"context"
	"errors"
	"slices"
	"strings"

	"lostreply/harness/fault"
)

// earlyName is the name of the database session, or of the program, that adds a job first and commits it last.
const earlyName = "early"

// lateCommitFault is the fault that hits a job instead of a worker: a later job is committed before it. A worker that
// remembers the highest id that it has read never sees the early one.
func (t *trial) lateCommitFault() plannedFault {
	const text = "gets two jobs that commit in reverse order"
	return plannedFault{
		point:     point{worker: t.workers()[0].name},
		faultType: faultType{name: "late-commit", lateCommit: true, callText: text, writeText: text},
	}
}

// canCommitLate reports whether two more jobs can be added one after the other, and both get done.
func (t *trial) canCommitLate(ctx context.Context) (bool, error) {
	if t.job.isEmpty() || t.job.sendsRequest || len(t.cronWorkers) > 0 {
		return false, nil
	}
	threeJobs, err := t.baseline(ctx, extras{lateCommit: true})
	if errors.As(err, new(NeedsInput)) {
		return false, nil // for example, the second job would have the same name as the first
	}
	t.commits = threeJobs.commits
	if t.job.command && t.commits == 0 {
		return false, nil
	}
	differs := !slices.EqualFunc(threeJobs.expected, t.normal.expected, func(a, b expectation) bool {
		return a.text == b.text
	})
	return differs, err
}

// addTwoJobs adds two more jobs. If late is true, the first is committed after the second.
func (t *trial) addTwoJobs(write writer, late bool, waitForRest func()) {
	add := "  - run: {program: " + jobProgram + "}"
	if !t.job.command {
		add = "  - sql: {run: " + scalar(strings.Join(t.job.sql, ";\n")) + "}"
	}
	switch {
	case !late:
		write("%s", add)
		waitForRest()
		write("%s", add)
	case t.job.command:
		write("  - start: {program: %s, as: %s}", jobProgram, earlyName)
		write("  - breakpoint: {worker: %s, event: %s, nth: %d, phase: request}", earlyName, fault.CommitName, t.commits)
		write("  - start: {program: %s, as: %s}", jobProgram, secondWorker(earlyName))
		write("  - wait: {worker: %s, rest: true}", secondWorker(earlyName))
		waitForRest()
		write("  - release: {worker: %s}", earlyName)
	default:
		write("  - sql: {session: %s, run: %s}", earlyName, scalar("begin;\n"+strings.Join(t.job.sql, ";\n")))
		write("%s", add)
		waitForRest()
		write("  - sql: {session: %s, run: commit}", earlyName)
	}
}
