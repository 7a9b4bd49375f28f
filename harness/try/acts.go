package try

import (
	"lostreply/harness/fault"
)

// act is a kind of fault that can hit a worker at a place.
type act struct {
	name string
	// phase is Request before the other side has done anything, and Reply when it is done but the worker has no reply.
	phase fault.Phase
	// atCall and atWrite rank the act at a call and at a write. The lowest is tried first.
	atCall, atWrite int
	// steps writes the scenario's steps at the breakpoint; nil without a breakpoint.
	steps func(write writer, a attack)
	// says describes the fault at a call or a Redis command, and saysWrite at a write to PostgreSQL.
	says, saysWrite string
	// kills: the worker is killed, and started again.
	kills bool
	// twins: a second worker like the first one runs beside it, and a third one starts when both are done.
	twins bool
	// overtakes: two more jobs are added while the worker runs.
	overtakes bool
}

// writer writes a line of a scenario.
type writer func(format string, arguments ...any)

// acts returns all acts that are tried at a place. To add one, add it here.
func acts() []act {
	return []act{
		{name: "killed", phase: fault.Reply, atCall: 0, atWrite: 4, steps: killed, kills: true,
			says: "is killed before the reply arrives", saysWrite: "is killed before it hears that this is saved"},
		{name: "twins", phase: fault.Request, atCall: 2, atWrite: 5, steps: startSecondWorker, twins: true,
			says: "is slow here, and a second worker starts", saysWrite: "is slow here, and a second worker starts"},
		{name: "lost-reply", phase: fault.Reply, atCall: 1, atWrite: 3, steps: severed,
			says: "never gets the reply", saysWrite: "loses its connection, and does not hear that this is saved"},
		{name: "cut-off", phase: fault.Request, atCall: 6, atWrite: 7, steps: severed,
			says: "loses its connection before this arrives", saysWrite: "loses its connection before this is saved"},
	}
}

func killed(write writer, a attack) {
	write("  - kill: {worker: %s}", a.worker)
	write("  - start: {program: %s}", a.worker)
}

func severed(write writer, a attack) { write("  - sever: {worker: %s}", a.worker) }

// startSecondWorker lets a second worker run while the first one is held.
func startSecondWorker(write writer, a attack) {
	write("  - start: {program: %s, as: %s}", a.worker, secondWorker(a.worker))
	write("  - wait: {worker: %s, rest: true}", secondWorker(a.worker))
	write("  - release: {worker: %s}", a.worker)
}

// secondWorker is the name of the second worker of a program.
func secondWorker(worker string) string { return worker + "-2" }

// thirdWorker is the name of the third one.
func thirdWorker(worker string) string { return worker + "-3" }

// isFault reports whether anything goes wrong. Without a fault, an attack still says how many workers and jobs there
// are.
func (a attack) isFault() bool { return a.name != "" }

// what describes what happens to the worker.
func (a attack) what() string {
	if a.call || a.server != "" {
		return a.says
	}
	return a.saysWrite
}
