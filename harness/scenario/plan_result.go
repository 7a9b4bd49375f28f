package scenario

import (
	"maps"
	"slices"

	"lostreply/harness/history"
)

// planResult is what a Plan has learnt from all steps. The scenario keeps it for the run.
type planResult struct {
	incarnations []*Worker // every incarnation of every worker, in the order of the steps that start them
	breakpoints  []*Breakpoint
	programs     map[string]bool
	events       map[string]bool // that a step names
	servers      map[string]bool // databases whose server no other scenario may share; true if they have a standby
	endsByFact   bool            // see Scenario.EndsByFact

	// A negative control needs one of these two, to show that its variant was in effect.
	exposes      bool // a check has the key exposes
	expectsError bool // a step expects an exit status other than 0
}

func newPlanResult() *planResult {
	return &planResult{programs: map[string]bool{}, events: map[string]bool{}, servers: map[string]bool{}}
}

// worker returns an incarnation of a worker, or an empty Worker if no step starts it.
func (r *planResult) worker(id history.WorkerID) Worker {
	for _, worker := range r.incarnations {
		if worker.WorkerID == id {
			return *worker
		}
	}
	return Worker{}
}

// WorkerIDs returns every incarnation of every worker, in the order of the steps that start them.
func (s *Scenario) WorkerIDs() []history.WorkerID {
	incarnations := make([]history.WorkerID, len(s.planned.incarnations))
	for i, worker := range s.planned.incarnations {
		incarnations[i] = worker.WorkerID
	}
	return incarnations
}

// Breakpoints returns all breakpoints of the scenario, in the order of its steps.
func (s *Scenario) Breakpoints() []*Breakpoint { return s.planned.breakpoints }

// Uses returns true if a step names the event.
func (s *Scenario) Uses(event string) bool { return s.planned.events[event] }

// Labels returns the events that steps name by their label, such as "update orders".
func (s *Scenario) Labels() []string {
	var labels []string
	for _, event := range slices.Sorted(maps.Keys(s.planned.events)) {
		if s.System.isLabel(event) {
			labels = append(labels, event)
		}
	}
	return labels
}

// IsScheduled returns true if schedule steps say when this incarnation of a worker goes on.
func (s *Scenario) IsScheduled(id history.WorkerID) bool { return s.planned.worker(id).Scheduled }

// RunsInContainer returns true if this incarnation of a worker must be the first process of a container, because it
// gets a signal.
func (s *Scenario) RunsInContainer(id history.WorkerID) bool { return s.planned.worker(id).inContainer }

// NeedsContainer returns true if any worker must be the first process of a container.
func (s *Scenario) NeedsContainer() bool {
	return slices.ContainsFunc(s.planned.incarnations, func(worker *Worker) bool { return worker.inContainer })
}

// Competes returns true if this incarnation of a worker runs beside others without a breakpoint, or races with them for
// one. The order of its events can then differ from run to run.
func (s *Scenario) Competes(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return worker.concurrent && worker.breakpoints == 0 || worker.raced
}

// MustRest returns true if the checks under expect must wait until this incarnation of a worker is at rest. That
// applies to a worker that keeps running after the last step, with two exceptions. One is EndsByFact. The other is a
// worker that is Awaited and gets no requests from steps.
func (s *Scenario) MustRest(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return s.KeepsRunning(id) && !s.planned.endsByFact && (!worker.Awaited || worker.Serves)
}

// EndsByFact returns true if an await step with `within` shows that the work is done, and only passiveSteps follow it.
// The workers then need not come to rest.
func (s *Scenario) EndsByFact() bool { return s.planned.endsByFact }

// KeepsRunning returns true if this incarnation of a worker can do more after the last step.
func (s *Scenario) KeepsRunning(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return s.Ends == "" && worker.RunsFreely()
}

// AffectsAllWorkers returns true if a fault may hit any running worker, not only one at a breakpoint.
func (s *Scenario) AffectsAllWorkers() bool {
	globalFaults := []string{"continue", "database", "refuse"}
	return len(s.Services.Entries) > 0 ||
		slices.ContainsFunc(s.Steps, func(step Step) bool { return slices.Contains(globalFaults, step.Kind) })
}

// Serves returns true if this incarnation of a worker goes on after the last step, and steps send it requests.
// lostreply then assumes that it works only when it gets one.
func (s *Scenario) Serves(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return worker.Serves && worker.RunsFreely()
}

// MayFail returns true if this incarnation of a worker may end with an error: a step checks or causes its end, or the
// worker is started again.
func (s *Scenario) MayFail(id history.WorkerID) bool {
	worker := s.planned.worker(id)
	return !worker.Alive || worker.ExitReleased || worker.ExitChecked || worker.Grace > 0 || worker.restarted
}

// Crashes returns true if a step crashes or restarts the server of this store.
func (s *Scenario) Crashes(store string) bool {
	_, crashes := s.planned.servers[store]
	return crashes
}

// CrashesAnyStore returns true if a step crashes or restarts any server.
func (s *Scenario) CrashesAnyStore() bool { return len(s.planned.servers) > 0 }

// HasStandby returns true if a step lets the standby of this database take over.
func (s *Scenario) HasStandby(database string) bool { return s.planned.servers[database] }

// ProgramsUsed returns the sorted names of the programs that the scenario starts, including sidecars and those that
// set up databases.
func (s *Scenario) ProgramsUsed() []string {
	used := maps.Clone(s.planned.programs)
	for _, program := range s.System.Programs.Entries {
		if program.Value.Sidecar {
			used[program.Name] = true
		}
	}
	for _, database := range s.System.Databases.Entries {
		for _, program := range database.Value.Setup {
			used[program.Value] = true
		}
	}
	return slices.Sorted(maps.Keys(used))
}
