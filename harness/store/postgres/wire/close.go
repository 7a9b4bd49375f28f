package wire

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"lostreply/harness/clock"
)

// Close ends the listener. Call it after the worker has ended, and after the gate knows that. It returns when every
// backend has ended, so that all locks are released. It terminates a backend that waits for a lock. It waits for a busy
// one, unless GiveUp is called. If ctx ends first, Close closes the sockets, and its error names the backends left.
func (l *Listener) Close(ctx context.Context) error {
	l.mutex.Lock()
	l.closing = true
	open := slices.Collect(maps.Keys(l.connections))
	l.mutex.Unlock()
	l.stop(errClosed)
	done := make(chan struct{})
	go func() {
		l.serving.Wait()
		close(done)
	}()
	err := l.waitForEnd(ctx, open, done)
	if err == nil {
		return nil
	}
	remaining := l.Backends()
	for _, c := range open {
		c.forceClose()
	}
	<-done
	return fmt.Errorf("close the connections of worker %s to database %s: backends %v remain "+
		"(still busy, or the worker's sockets are still open in another process): %w",
		l.config.Worker, l.config.Database, remaining, err)
}

// GiveUp makes Close terminate busy backends too, as a statement can take forever. Close may already be waiting.
func (l *Listener) GiveUp() { l.givenUp.Store(true) }

// waitForEnd waits until every connection has ended. Meanwhile it terminates backends that would not end.
func (l *Listener) waitForEnd(ctx context.Context, open []*connection, done <-chan struct{}) error {
	ctx, cancel := context.WithCancel(ctx)
	var terminating sync.WaitGroup
	defer terminating.Wait()
	defer cancel()
	failed := make(chan error, 1)
	terminating.Go(func() {
		failed <- clock.Until(ctx, func(ctx context.Context) (bool, error) {
			return false, l.terminateOrphans(ctx, open)
		})
	})
	select {
	case <-done:
		return nil
	case err := <-failed:
		return err
	}
}

func (l *Listener) terminateOrphans(ctx context.Context, open []*connection) error {
	if l.config.Terminate == nil {
		return nil
	}
	pids := make([]uint32, 0, len(open))
	for _, c := range open {
		if pid := c.backend.Load(); pid != 0 && c.isOrphaned() {
			pids = append(pids, pid)
		}
	}
	slices.Sort(pids)
	for _, pid := range pids {
		if err := l.config.Terminate(ctx, pid, l.givenUp.Load()); err != nil {
			return fmt.Errorf("terminate backend %d, whose client has gone: %w", pid, err)
		}
	}
	return nil
}

// isOrphaned reports whether the backend still runs although the worker has gone.
func (c *connection) isOrphaned() bool {
	return !isClosed(c.serverDone) && (isClosed(c.clientDone) || c.blackholed.Load())
}

func isClosed(channel <-chan struct{}) bool {
	select {
	case <-channel:
		return true
	default:
		return false
	}
}
