package try

import (
	"lostreply/harness/fault"
)

// faultType is one way to disturb a worker, such as a kill.
type faultType struct {
	name string
	// phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	phase fault.Phase
	// callRank and writeRank rank the fault at a call and at a write. The lowest is tried first.
	callRank, writeRank int
	// steps writes the scenario's steps at the breakpoint; nil without a breakpoint.
	steps func(write writer, a plannedFault)
	// callText describes the fault at a call or a Redis command, and writeText at a write to PostgreSQL.
	callText, writeText string
	// kills: the worker is killed, and started again.
	kills bool
	// twoWorkers: a second worker like the first one runs beside it, and a third one starts when both are done.
	twoWorkers bool
	// lateCommit: two more jobs are added while the worker runs.
	lateCommit bool
}

// writer writes a line of a scenario.
type writer func(format string, arguments ...any)

// faultTypes returns all faults that are tried at a point. To add one, add it here.
func faultTypes() []faultType {
	return []faultType{
		{name: "killed", phase: fault.Reply, callRank: 0, writeRank: 4, steps: killAndRestart, kills: true,
			callText: "is killed before the reply arrives", writeText: "is killed before it hears that this is saved"},
		{name: "twins", phase: fault.Request, callRank: 2, writeRank: 5, steps: startSecondWorker, twoWorkers: true,
			callText: "is slow here, and a second worker starts", writeText: "is slow here, and a second worker starts"},
		{name: "lost-reply", phase: fault.Reply, callRank: 1, writeRank: 3, steps: sever,
			callText: "never gets the reply", writeText: "loses its connection, and does not hear that this is saved"},
		{name: "cut-off", phase: fault.Request, callRank: 6, writeRank: 7, steps: sever,
			callText: "loses its connection before this arrives", writeText: "loses its connection before this is saved"},
	}
}

func killAndRestart(write writer, a plannedFault) {
	write("  - kill: {worker: %s}", a.worker)
	write("  - start: {program: %s}", a.worker)
}

func sever(write writer, a plannedFault) { write("  - sever: {worker: %s}", a.worker) }

// startSecondWorker lets a second worker run while the first one is held.
func startSecondWorker(write writer, a plannedFault) {
	write("  - start: {program: %s, as: %s}", a.worker, secondWorker(a.worker))
	write("  - wait: {worker: %s, rest: true}", secondWorker(a.worker))
	write("  - release: {worker: %s}", a.worker)
}

// secondWorker is the name of the second worker of a program.
func secondWorker(worker string) string { return worker + "-2" }

// thirdWorker is the name of the third one.
func thirdWorker(worker string) string { return worker + "-3" }

// isFault reports whether anything goes wrong. If not, the value still says how many workers and jobs there
// are.
func (a plannedFault) isFault() bool { return a.name != "" }

// faultText describes what happens to the worker.
func (a plannedFault) faultText() string {
	if a.isCall || a.server != "" {
		return a.callText
	}
	return a.writeText
}
