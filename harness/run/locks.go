package run

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/history"
)

var stateTexts = map[fault.State]string{
	fault.Running: "runs; its last event", fault.RequestHeld: "waits for its turn", fault.ReplyHeld: "is held at",
	fault.Ended: "has ended",
}

// workerStates says what each scheduled worker does now. The argument locks is a result of lockHolders, or nil.
func (s Schedule) workerStates(locks map[string][]string) []string {
	lines := []string{"state of each worker:"}
	for _, status := range s.scheduler.Statuses() {
		state := stateTexts[status.State]
		if holders := locks[status.Worker]; len(holders) > 0 && status.State == fault.Running {
			state = "waits for a lock held by " + holderNames(holders)
		}
		lines = append(lines, fmt.Sprintf("  %s.%d %s: %s",
			status.Worker, status.Incarnation, state, describeEvent(status.Event)))
	}
	return lines
}

func holderNames(holders []string) string {
	names := slices.Compact(slices.Sorted(slices.Values(holders)))
	if i := slices.Index(names, ""); i >= 0 {
		names[i] = "an unscheduled session"
	}
	return strings.Join(names, ", ")
}

// describeEvent returns an event's names (or else its label) and its phase.
func describeEvent(e history.Event) string {
	if e.Operation == nil {
		return "its start"
	}
	var names []string
	for _, address := range fault.AddressesOf(e) {
		names = append(names, fmt.Sprintf("%s#%d", address.Event, address.Nth))
	}
	if len(names) == 0 {
		names = append(names, e.Label())
	}
	return fmt.Sprintf("%s %s", strings.Join(names, " "), e.Phase)
}

// blockedWorkers returns the workers that wait, directly or through others, for a database lock whose owner can't go
// on. It leaves out deadlocks, which PostgreSQL ends.
//
// The argument blockers maps each waiting worker to the owners of the lock. The function canProceed reports whether an
// owner can go on. For example, a worker can't while the gate holds its event. It is called only for owners that do not
// wait for a lock themselves.
func blockedWorkers(blockers map[string][]string, canProceed func(worker string) bool) map[string]bool {
	blocked := map[string]bool{}
	for changed := true; changed; {
		changed = false
		for worker, owners := range blockers {
			if blocked[worker] {
				continue
			}
			for _, owner := range owners {
				_, waits := blockers[owner]
				if blocked[owner] || !waits && !canProceed(owner) {
					blocked[worker], changed = true, true
				}
			}
		}
	}
	return blocked
}
