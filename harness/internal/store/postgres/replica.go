package postgres

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"lostreply/harness/fault"
	"lostreply/harness/internal/store"
)

// replica is the standby of a database, as the workers read it. It exists only in a run with a `lag` step; otherwise
// the replica's host leads to the primary.
//
// Replication is asynchronous, so chance would decide what a query sees. Each query therefore waits until the standby
// has caught up, unless a lag is injected.
type replica struct {
	*database
	primary *database

	lagging   sync.Mutex // guards lagsUntil and the primary's standby
	lagsUntil time.Time  // zero unless the replay is paused
}

// Lag pauses the standby's replay: see store.Standby.
func (d *database) Lag(ctx context.Context, length time.Duration) error {
	d.replica.lagging.Lock()
	defer d.replica.lagging.Unlock()
	isPaused := !d.replica.lagsUntil.IsZero()
	if d.replica.lagsUntil = d.spec.Time.Now().Add(length); isPaused {
		return nil
	}
	return d.standby.PauseReplay(ctx)
}

// catchUp is called before each query of a worker at the replica.
func (r *replica) catchUp(ctx context.Context) error {
	r.lagging.Lock()
	defer r.lagging.Unlock()
	if r.spec.Time.Now().Before(r.lagsUntil) {
		return nil
	}
	if !r.lagsUntil.IsZero() {
		r.lagsUntil = time.Time{}
		if err := r.primary.standby.ResumeReplay(ctx); err != nil {
			return err
		}
	}
	return r.primary.standby.CatchUp(ctx)
}

// replicated is the listener of a database with a replica. It implements store.ReplicaListener.
type replicated struct {
	listener
	replica listener
}

func (l replicated) ServeReplica(conn net.Conn) { l.replica.Serve(conn) }

func (l replicated) Connection(session uint32) (fault.Connection, bool) {
	if conn, unused := l.listener.Connection(session); conn != nil {
		return conn, unused
	}
	return l.replica.Connection(session)
}

func (l replicated) IdleConnections() []fault.Connection {
	return slices.Concat(l.listener.IdleConnections(), l.replica.IdleConnections())
}

func (l replicated) Activity() store.Activity {
	activity, other := l.listener.Activity(), l.replica.Activity()
	activity.Connections += other.Connections
	activity.Lingers = activity.Lingers || other.Lingers
	return activity
}

func (l replicated) Problems() store.Problems {
	problems, other := l.listener.Problems(), l.replica.Problems()
	problems.Violations = append(problems.Violations, other.Violations...)
	problems.EventGaps = append(problems.EventGaps, other.EventGaps...)
	return problems
}

func (l replicated) GiveUp() {
	l.listener.GiveUp()
	l.replica.GiveUp()
}

func (l replicated) Close(ctx context.Context) error {
	return errors.Join(l.listener.Close(ctx), l.replica.Close(ctx))
}
