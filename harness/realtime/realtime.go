// Package realtime waits in real time until a condition is true. If a deadline passes first, the wait returns an error,
// and the scenario is inconclusive: the condition might still have become true later. No other package of lostreply may
// sleep or use a timer.
//
// All its times are real. The virtual clock of a run is in package virtual, and may move only while there is no Work.
package realtime

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	// The pause between two checks of a condition is the time waited so far, divided by pauseDivisor, but within these
	// limits.
	pauseDivisor  = 50
	shortestPause = 2 * time.Millisecond
	longestPause  = 50 * time.Millisecond
)

// ErrDeadline is the error of a wait whose deadline has passed.
var ErrDeadline = errors.New("deadline passed")

// Now returns the machine's time. It is for reports, and must not decide whether a scenario passes.
func Now() time.Time { return time.Now() }

// Since returns the time that has passed since an earlier Now.
func Since(start time.Time) time.Duration { return time.Since(start) }

// WithDeadline makes a context that ends after limit, with ErrDeadline as its cause. Call the cancel function when it
// is no longer needed.
func WithDeadline(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("%w after %s", ErrDeadline, limit))
}

// WithBudget is like WithDeadline, but the caller measures the time. About once a second, spend is called with the real
// time since its last call, and returns the total that counts against limit.
func WithBudget(
	ctx context.Context, limit time.Duration, spend func(passed time.Duration) time.Duration,
) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for spent, last := time.Duration(0), time.Now(); spent < limit; {
			select {
			case <-ctx.Done():
				return
			case now := <-time.After(min(time.Second, max(limit-spent, longestPause))):
				spent, last = spend(now.Sub(last)), now
			}
		}
		cancel(fmt.Errorf("%w after %s", ErrDeadline, limit))
	}()
	return ctx, func() { cancel(nil) }
}

// Waiter waits for a condition. It is Until, or an equivalent that advances a virtual clock meanwhile.
type Waiter func(ctx context.Context, condition func(context.Context) (bool, error)) error

// Until checks a condition repeatedly, and returns nil when it is true. If the condition returns an error, so does
// Until. If the context ends, Until returns the context's cause.
//
// The longer Until has waited, the longer it pauses. So a condition that never becomes true costs little. And a wait
// takes at most 2 % longer than necessary, or 2 ms if that is more.
func Until(ctx context.Context, condition func(context.Context) (bool, error)) error {
	started := time.Now()
	for {
		isTrue, err := condition(ctx)
		if err != nil {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return err
		}
		if isTrue {
			return nil
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause(ctx, time.Since(started))):
		}
	}
}

// pause returns how long Until pauses before its next check. If the deadline is near, the pause is shorter, so that a
// last check comes just before it.
func pause(ctx context.Context, waited time.Duration) time.Duration {
	wait := min(waited/pauseDivisor, longestPause)
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, time.Until(deadline)-shortestPause)
	}
	return max(wait, shortestPause)
}

// Pause returns a channel that is closed when a polling loop should check its condition again, or when ctx ends. The
// delay grows with waited, as in Until. Call stop to release the timer.
func Pause(ctx context.Context, waited time.Duration) (over <-chan struct{}, stop func()) {
	ctx, cancel := context.WithTimeout(ctx, pause(ctx, waited))
	return ctx.Done(), cancel
}

// IsClosed reports whether a channel is closed, without waiting.
func IsClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
