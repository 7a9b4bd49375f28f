package try

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"

	"lostreply/harness/history"
)

// faultType is one way to disturb a worker, such as a kill.
type faultType struct {
	name string
	// phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	phase history.Phase
	// callRank and writeRank rank the fault at a call and at a write. The lowest is tried first.
	callRank, writeRank int
	// steps writes the scenario's steps at the breakpoint; nil without a breakpoint.
	steps func(w *scenarioWriter, worker string)
	// callText describes the fault where a change lasts at once, and writeText where it needs a COMMIT.
	callText, writeText string
	// kills: the worker is killed, and started again.
	kills bool
	// twoWorkers: a second worker like the first one runs beside it, and a third one starts when both are done.
	twoWorkers bool
	// lateCommit: two more jobs are added while the worker runs.
	lateCommit bool
}

// faultTypes returns all faults that are tried at a point. To add one, add it here.
func faultTypes() []faultType {
	return []faultType{
		{name: "killed", phase: history.Reply, callRank: 0, writeRank: 4, steps: killAndRestart, kills: true,
			callText: "is killed before the reply arrives", writeText: "is killed before it hears that this is saved"},
		{name: "second-worker", phase: history.Request, callRank: 2, writeRank: 5, steps: startSecondWorker, twoWorkers: true,
			callText: "is slow here, and a second worker starts", writeText: "is slow here, and a second worker starts"},
		{name: "lost-reply", phase: history.Reply, callRank: 1, writeRank: 3, steps: sever,
			callText: "never gets the reply", writeText: "loses its connection, and does not hear that this is saved"},
		{name: "cut-off", phase: history.Request, callRank: 6, writeRank: 7, steps: sever,
			callText: "loses its connection before this arrives", writeText: "loses its connection before this is saved"},
	}
}

func killAndRestart(w *scenarioWriter, worker string) {
	w.item("kill: {worker: %s}", worker)
	w.start(worker, worker)
}

func sever(w *scenarioWriter, worker string) { w.item("sever: {worker: %s}", worker) }

// startSecondWorker lets a second worker run while the first one is held.
func startSecondWorker(w *scenarioWriter, worker string) {
	w.start(worker, secondWorker(worker))
	w.waitFor(secondWorker(worker))
	w.item("release: {worker: %s}", worker)
}

// secondWorker is the name of the second worker of a program.
func secondWorker(worker string) string { return worker + "-2" }

// thirdWorker is the name of the third one.
func thirdWorker(worker string) string { return worker + "-3" }

// isFault is false for the plannedFault of a baseline. That one injects nothing: its twoWorkers and lateCommit only add
// workers and jobs.
func (f plannedFault) isFault() bool { return f.name != "" }

// faultText describes what happens to the worker.
func (f plannedFault) faultText() string {
	if !f.transactional {
		return f.callText
	}
	return f.writeText
}

// plan chooses the faults, the most harmful first.
func (t *trial) plan(ctx context.Context, points []point) ([]plannedFault, error) {
	all := planFaults(points)
	if ok, err := t.canCommitLate(ctx); err != nil {
		return nil, err
	} else if ok {
		all = append(all, t.lateCommitFault())
	}
	all = t.inShard(all)
	if limit := t.MaxFaults; limit > 0 && limit < len(all) {
		t.say("trying %d of %d faults, the most harmful ones (--max-faults 0 tries all)", limit, len(all))
		t.notTested = append(t.notTested, fmt.Sprintf("%d less harmful faults (--max-faults 0)", len(all)-limit))
		all = all[:limit]
	} else {
		t.say("trying %d faults, such as crashes and lost replies", len(all))
	}
	if t.ListFaults {
		for _, each := range all {
			t.say("  %s", each)
		}
	}
	return all, nil
}

// inShard returns the faults of the shard. It selects them by a hash, not by their position in the list: a worker with
// several connections does things in another order on each machine.
func (o Options) inShard(all []plannedFault) []plannedFault {
	if o.Shards == 0 {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(f plannedFault) bool {
		sum := sha256.Sum256(fmt.Append(nil, f.worker, f.event, f.nth, f.name))
		return int(binary.BigEndian.Uint32(sum[:]))%o.Shards != o.Shard-1
	})
}
