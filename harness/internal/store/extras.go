package store

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/sandbox/virtual"
	"lostreply/harness/network"
)

// Seeder is a Driver whose stores can keep what setup programs write: see scenario.StoreKind.KeepsSetup.
type Seeder interface {
	// Seed calls fill with a store that has only its schema. If fill succeeds, each later store with the same Spec.Name and
	// Spec.SetupKey starts as a copy of that one. fill may call Seed for another store, but not Start.
	Seed(ctx context.Context, spec Spec, fill func(Store) error) error
}

// Saver is a Seeder that can persist a store for later lostreply invocations: see Spec.Saved.
type Saver interface {
	// Save creates the directory, and writes the result of Seed to it.
	Save(ctx context.Context, spec Spec, folder string) error
}

// Embedded is a Store that programs access as a file, such as SQLite. There is no network traffic, so its queries
// are invisible. Its methods are safe for concurrent use.
type Embedded interface {
	// Writes returns the writes committed since the previous call, as operations with Observed set and no worker. It is
	// called before every event, from any goroutine, so it must be fast if nothing has changed.
	Writes() []history.Operation
	// IsAtCommit reports whether a thread has stopped before or after a commit to this store.
	IsAtCommit(stop virtual.CommitStop) bool
	// BeforeCommit is called at the first stop. It returns the commit's operation without a worker, and the result of
	// Writes: changes whose commit had no stops.
	BeforeCommit(ctx context.Context) (commit history.Operation, missed []history.Operation)
	// AfterCommit is called at the second stop. It returns the transaction's writes, and adds their event names to
	// commit. It makes the reply Idle if nothing has changed, as after a rollback.
	AfterCommit(ctx context.Context, commit *history.Operation) []history.Operation
}

// Process is a Store whose server is a separate process, and so can die unexpectedly.
type Process interface {
	// Health returns a ServerError if the server has exited or refuses connections. See [HealthOf].
	Health(ctx context.Context) error
}

// Standby is a Store that supports failover to a replica. The replica exists only if scenario.Scenario.HasStandby is
// true.
type Standby interface {
	// Detach stops replication, so that the standby misses all later changes.
	Detach(ctx context.Context) error
	// Promote crashes the server, if it still runs. New connections then lead to the standby.
	Promote(ctx context.Context) error
	// Lag lets the standby get all commits so far, and no more for a while: see scenario.Scenario.Lags.
	Lag(ctx context.Context, length time.Duration) error
}

// ReplicaListener is the Listener of a Standby whose replica lags in this run.
type ReplicaListener interface {
	// ServeReplica is like Listener.Serve, for a connection to the replica.
	ServeReplica(conn net.Conn)
}

// Clock is a Store whose now() can be advanced directly. It is used if the machine does not support the virtual clock,
// or if the scenario freezes time.
type Clock interface {
	// Advance moves the store's clock forward. It does nothing if the store runs on Spec.Clock.
	Advance(ctx context.Context, by time.Duration) error
}

// Sessions is a Store in which scenario steps can execute SQL.
type Sessions interface {
	// Exec executes statements in the named session, which keeps its transaction and locks between calls. It returns
	// the result of the last INSERT, UPDATE or DELETE, or nil. It returns a Rejected error if the server rejects a
	// statement. The caller has called Spec.Work.Begin, and Exec must suspend that task while it waits for the server.
	Exec(ctx context.Context, session, statements string) (*Change, error)
}

// Change is the result of a statement that writes.
type Change struct {
	// Summary is the server's command tag, such as "UPDATE 2".
	Summary string
	Rows    int
}

// Rejected is the server's error message for a failed statement.
type Rejected string

// Error returns the message.
func (r Rejected) Error() string { return string(r) }

// Sampler is a SQL Store that can generate a sample row for a polling worker to pick up as a job. It learns from the
// worker's polling queries, which are recorded only if scenario.Scenario.NotesPolls is set.
type Sampler interface {
	// Tables lists the table names that Sample accepts.
	Tables(ctx context.Context) ([]string, error)
	// Sample returns statements that insert a row into the table named object, matching the polling queries observed so
	// far. Each nth (1-based) yields different values, with slightly higher amounts. It returns
	// "" if there is no such table.
	Sample(ctx context.Context, object string, nth int) (string, error)
}

// Broker is a Store with message queues. Its Query takes a queue name, and returns the remaining messages. Both methods
// inject behavior that a real broker may show at any time, and return false if it is not possible in the current state.
type Broker interface {
	// Redeliver requeues the most recently acknowledged messages.
	Redeliver(ctx context.Context) (bool, error)
	// Reorder reverses the messages that wait in each queue.
	Reorder(ctx context.Context) (bool, error)
}

// Rebalancer is a Broker whose consumers share partitions: see scenario.StoreKind.Rebalances.
type Rebalancer interface {
	Broker
	// Rebalance revokes the partitions of all consumers, even in the middle of processing. It returns false if there
	// are no consumers.
	Rebalance(ctx context.Context) (bool, error)
}

// Cache is a Store that may lose keys.
type Cache interface {
	// Evict atomically deletes the keys that match one of the patterns, in which * stands for any text. It returns false if
	// there are none.
	Evict(ctx context.Context, patterns []string) (bool, error)
}

// Locks is a Store that can report lock waits between sessions.
type Locks interface {
	// Blockers maps each of the given sessions that is waiting for a lock to the sessions that block it. It must be
	// safe for concurrent use.
	Blockers(ctx context.Context, sessions []uint32) (map[uint32][]uint32, error)
}

// ForceCloser is a Listener whose Close waits for running queries, which may never finish, and that can be told to
// abort them.
type ForceCloser interface {
	// GiveUp makes Close abort running queries. It may be called while Close is blocked.
	GiveUp()
}

// WriteWatcher is a Listener that can tell whether anybody has written to its server.
type WriteWatcher interface {
	// WatchWrites returns a function that reports whether a transaction that began after this call has written and
	// ended. In doubt, it reports true.
	WatchWrites(ctx context.Context) (mayHaveWritten func() bool)
}

// Snapshots is a Store that supports point-in-time reads.
type Snapshots interface {
	// Pause blocks all traffic from workers to the server until resume is called.
	Pause() (resume func())
	// Snapshot captures the current state. At most one snapshot per store is open at a time.
	Snapshot(ctx context.Context) (Snapshot, error)
}

// Valve implements Snapshots.Pause for the stores that embed it.
type Valve struct{ paused sync.RWMutex }

// Pause blocks writes to all connections wrapped by Through, until resume is called.
func (v *Valve) Pause() (resume func()) {
	v.paused.Lock()
	return v.paused.Unlock
}

// Through wraps a server connection so that Pause blocks writes to it.
func (v *Valve) Through(server net.Conn) net.Conn { return pausable{server, &v.paused} }

// pausable is a connection on which no write begins during a pause.
type pausable struct {
	net.Conn
	paused *sync.RWMutex
}

func (p pausable) Write(data []byte) (int, error) {
	p.paused.RLock()
	conn := p.Conn
	p.paused.RUnlock() // before the write, which may block for as long as the server is busy
	return conn.Write(data)
}

func (p pausable) CloseWrite() error { return network.CloseWrite(p.Conn) }
func (p pausable) NetConn() net.Conn { return p.Conn }

// Snapshot is the state of a store at one moment.
type Snapshot interface {
	// Query is like Store.Query. The snapshot can still be used after an error.
	Query(ctx context.Context, query ...string) (check.Table, error)
	Close(ctx context.Context) error
}

// SnapshotSet contains mutually consistent snapshots of several stores, keyed by store name.
type SnapshotSet map[string]Snapshot

// SnapshotAll takes a snapshot of each store that implements [Snapshots]. Close the result, even after an error.
//
// The snapshots are taken sequentially while all stores are paused. Requests that a server has already received may
// still complete. But if a worker wrote to one store and then to another, the set never contains the second write
// without the first.
func SnapshotAll(ctx context.Context, stores map[string]Store) (SnapshotSet, error) {
	able := map[string]Snapshots{}
	for name, each := range stores {
		if snapshots, ok := each.(Snapshots); ok {
			able[name] = snapshots
			defer snapshots.Pause()()
		}
	}
	moment := SnapshotSet{}
	for name, each := range able {
		snapshot, err := each.Snapshot(ctx)
		if err != nil {
			return moment, err
		}
		moment[name] = snapshot
	}
	return moment, nil
}

// Close releases all snapshots.
func (m SnapshotSet) Close(ctx context.Context) error {
	var failures []error
	for name, snapshot := range m {
		if err := snapshot.Close(ctx); err != nil {
			failures = append(failures, fmt.Errorf("end the snapshot of %s: %w", name, err))
		}
	}
	return errors.Join(failures...)
}
