package run

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// blockingSQL takes a list of server process ids as $1. It returns a row for each process that waits for a lock: its
// id, and the ids of the processes that it waits for.
const blockingSQL = `select pid, pg_blocking_pids(pid) from unnest($1::int[]) pid
	where cardinality(pg_blocking_pids(pid)) > 0`

// lockHolders returns the running workers that wait for a lock, each with the lock's holders: worker names, or "" for
// any other session.
func (fx *Fixture) lockHolders(ctx context.Context, running map[string]bool) (map[string][]string, error) {
	fx.lockQueryMutex.Lock() // a session takes one query at a time
	defer fx.lockQueryMutex.Unlock()
	holders := map[string][]string{}
	for _, database := range slices.Sorted(maps.Keys(fx.databases)) {
		owners := fx.backends(database)
		var pids []int32
		for pid, worker := range owners {
			if running[worker] {
				pids = append(pids, int32(pid))
			}
		}
		if len(pids) == 0 {
			continue
		}
		connection, err := fx.DefaultSession(ctx, yaml.Text{Value: database})
		if err != nil {
			return nil, err
		}
		rows, err := connection.Query(ctx, blockingSQL, pids)
		if err != nil {
			return nil, fmt.Errorf("ask which backends wait for locks: %w", err)
		}
		var pid int32
		var blocking []int32
		_, err = pgx.ForEachRow(rows, []any{&pid, &blocking}, func() error {
			waiting := owners[uint32(pid)]
			for _, holder := range blocking {
				holders[waiting] = append(holders[waiting], owners[uint32(holder)])
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("ask which backends wait for locks: %w", err)
		}
	}
	return holders, nil
}

// backends returns the server processes that serve workers in a database now, with the workers' names.
func (fx *Fixture) backends(database string) map[uint32]string {
	owners := map[uint32]string{}
	for _, worker := range fx.Workers() {
		if worker.HasEnded() || worker.dbListeners[database] == nil {
			continue
		}
		for _, pid := range worker.dbListeners[database].Backends() {
			owners[pid] = worker.Name
		}
	}
	return owners
}

var stateTexts = map[fault.State]string{
	fault.Running: "runs; its last event", fault.RequestHeld: "waits for its turn", fault.ReplyHeld: "is held at",
	fault.Ended: "has ended",
}

// workerStates says what each scheduled worker does now. The argument locks is a result of lockHolders, or nil.
func (fx *Fixture) workerStates(locks map[string][]string) []string {
	lines := []string{"state of each worker:"}
	for _, status := range fx.scheduler.Statuses() {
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
