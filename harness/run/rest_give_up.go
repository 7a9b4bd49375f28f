package run

import (
	"context"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/history"
)

// Restless says when to stop waiting for workers that keep repeating themselves, and so never come to rest.
type Restless struct {
	// After is how long the workers must have done nothing new before GiveUp is called.
	After time.Duration
	// GiveUp returns true to stop waiting. The argument repeated is the label that the workers repeat most, such as
	// "update heartbeat". If polled is true, a worker has also kept polling without finding work. If it is false, the
	// workers may still be busy.
	GiveUp func(repeated string, polled bool) bool
}

// Until returns a context that also ends if GiveUp returns true. GiveUp is called once at most.
func (restless Restless) Until(ctx context.Context, fx *Fixture) (context.Context, context.CancelFunc) {
	ctx, stop := context.WithCancel(ctx)
	go func() {
		newest, since := 0, clock.Now()
		_ = clock.Until(ctx, func(context.Context) (bool, error) {
			last, repeated, polled := mostRepeated(fx.History().Replies())
			if last != newest {
				newest, since = last, clock.Now()
			}
			if repeated == "" || clock.Since(since) < restless.After {
				return false, nil
			}
			if restless.GiveUp(repeated, polled) {
				stop()
			}
			return true, nil
		})
	}()
	return ctx, stop
}

// mostRepeated finds the last reply of a new kind, and returns its sequence number. Two replies are of one kind if they
// agree in worker, label and Idle.
//
// The other results describe what happened from then on. They count only kinds that occurred more than pollsAtRest
// times. The result repeated is the label of the most frequent kind that is neither idle nor a read; "" if there is
// none. The result polled is true if one of the kinds is idle.
func mostRepeated(replies []history.Event) (last int, repeated string, polled bool) {
	type kind struct {
		worker, label string
		idle          bool
	}
	known, reads, counts := map[kind]bool{}, map[string]bool{}, map[kind]int{}
	for _, e := range replies {
		key := kind{e.Worker, e.Label(), e.Idle}
		reads[key.label] = e.Access >= history.Reads
		switch {
		case e.Idle && e.Has(history.CommitName): // nothing was written
			continue
		case !known[key]:
			known[key], last = true, e.Sequence
			clear(counts)
		}
		counts[key]++
	}
	maxCount := pollsAtRest // with no more repeats than this, the worker may be about to rest
	for key, count := range counts {
		switch {
		case count <= pollsAtRest:
		case key.idle:
			polled = true
		case !reads[key.label] && (count > maxCount || count == maxCount && key.label < repeated):
			maxCount, repeated = count, key.label
		}
	}
	return last, repeated, polled
}
