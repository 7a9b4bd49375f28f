package try

import (
	"context"
	"errors"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// earlyName is the name of the database session, or of the program, that adds a job first and commits it last.
const earlyName = "early"

// lateCommitFault adds two jobs, and commits the second before the first. A worker that looks only for higher ids than
// it has seen never finds the first job.
func (t *trial) lateCommitFault() plannedFault {
	const text = "gets two jobs that commit in reverse order"
	return plannedFault{
		point:     point{worker: t.workers()[0].name},
		faultType: faultType{name: "late-commit", lateCommit: true, callText: text, writeText: text},
	}
}

// canCommitLate reports whether lateCommitFault can be tried: two more jobs can be added while the worker runs, and
// they change the result. It also sets t.commits.
func (t *trial) canCommitLate(ctx context.Context) (bool, error) {
	if t.job.isEmpty() || t.job.sendsRequest || len(t.cronWorkers) > 0 {
		return false, nil
	}
	threeJobs, err := t.baselineWith(ctx, extras{lateCommit: true})
	if errors.As(err, new(NeedsInput)) {
		return false, nil // for example, the second job would have the same name as the first
	}
	t.commits = threeJobs.commits
	if t.job.command && t.commits == 0 {
		return false, nil
	}
	differs := !slices.EqualFunc(threeJobs.expected, t.baseline.expected, func(a, b expectation) bool {
		return a.text == b.text
	})
	return differs, err
}

// addTwoJobs adds two more jobs. If `late` is true, the first is committed after the second.
func (t *trial) addTwoJobs(w *scenarioWriter, late bool) {
	add := "run: {program: " + jobProgram + "}"
	if !t.job.command {
		add = "sql: {run: " + scalar(strings.Join(t.job.sql, ";\n")) + "}"
	}
	switch {
	case !late:
		w.item("%s", add)
		w.waitForAll()
		w.item("%s", add)
	case t.job.command:
		w.item("start: {program: %s, as: %s}", jobProgram, earlyName)
		w.item("breakpoint: {worker: %s, event: %s, nth: %d, phase: request}", earlyName, history.CommitName, t.commits)
		w.item("start: {program: %s, as: %s}", jobProgram, secondWorker(earlyName))
		w.waitFor(secondWorker(earlyName))
		w.waitForAll()
		w.item("release: {worker: %s}", earlyName)
	default:
		w.item("sql: {session: %s, run: %s}", earlyName, scalar("begin;\n"+strings.Join(t.job.sql, ";\n")))
		w.item("%s", add)
		w.waitForAll()
		w.item("sql: {session: %s, run: commit}", earlyName)
	}
}

// jobCommits counts the commits of the --job command in its last run. In its first run, it may also make its tables.
func jobCommits(replies []history.Event) (commits int) {
	latest := 0
	for _, e := range replies {
		if e.Worker != jobProgram {
			continue
		}
		if e.Incarnation > latest {
			latest, commits = e.Incarnation, 0
		}
		if e.Has(history.CommitName) && !e.Idle && !e.FailedOrAwaitsSync() {
			commits++
		}
	}
	return commits
}
