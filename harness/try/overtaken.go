package try

import (
	"context"
	"errors"
	"slices"
	"strings"

	"lostreply/harness/fault"
)

// early is the name of the database session, or of the program, that adds a job first and commits it last.
const early = "early"

// lateCommitAttack is the attack that hits a job instead of a worker: a later job is committed before it. A worker that
// remembers the highest id that it has read never sees the early one.
func (t *trial) lateCommitAttack() attack {
	const says = "gets two jobs in the wrong order"
	return attack{
		place: place{worker: t.workers()[0].name},
		act:   act{name: "overtaken", overtakes: true, says: says, saysWrite: says},
	}
}

// canOvertake reports whether two more jobs can be added one after the other, and both get done.
func (t *trial) canOvertake(ctx context.Context) (bool, error) {
	if t.job.none() || t.job.sendsRequest || len(t.cronWorkers) > 0 {
		return false, nil
	}
	with, err := t.baseline(ctx, setting{overtakes: true})
	if stuck := (Stuck{}); errors.As(err, &stuck) {
		return false, nil // for example, the second job would have the same name as the first
	}
	t.commits = with.commits
	if t.job.command && t.commits == 0 {
		return false, nil
	}
	more := !slices.EqualFunc(with.expected, t.normal.expected, func(a, b expectation) bool { return a.text == b.text })
	return more, err
}

// addTwo adds two more jobs. If the first is to be overtaken, it is committed after the second.
func (t *trial) addTwo(write writer, overtaken bool, rest func()) {
	add := "  - run: {program: " + jobProgram + "}"
	if !t.job.command {
		add = "  - sql: {run: " + scalar(strings.Join(t.job.sql, ";\n")) + "}"
	}
	switch {
	case !overtaken:
		write("%s", add)
		rest()
		write("%s", add)
	case t.job.command:
		write("  - start: {program: %s, as: %s}", jobProgram, early)
		write("  - breakpoint: {worker: %s, event: %s, nth: %d, phase: request}", early, fault.CommitName, t.commits)
		write("  - start: {program: %s, as: %s}", jobProgram, secondWorker(early))
		write("  - wait: {worker: %s, rest: true}", secondWorker(early))
		rest()
		write("  - release: {worker: %s}", early)
	default:
		write("  - sql: {session: %s, run: %s}", early, scalar("begin;\n"+strings.Join(t.job.sql, ";\n")))
		write("%s", add)
		rest()
		write("  - sql: {session: %s, run: commit}", early)
	}
}
