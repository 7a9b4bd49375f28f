package step

import (
	"context"
	"time"

	"lostreply/harness/history"
)

// These limit followRetries for a program that never gives up: the attempts without a jump, the short jumps, and the
// restarts of workers that exit.
const maxFollowed, maxRetryStops, maxRetryRestarts = 200, 100, 24

// followRetries passes the outages that last as long as they say, so that a program gets all its attempts. While it
// keeps retrying, all timers fire for continuousMinutes. After that, the jumps grow only if they have led to no
// attempt.
func (s settling) followRetries(ctx context.Context) error {
	const growth = 1.5
	length, minutes, stops, previous := time.Minute, 0, 0, 0
	for i := 1; !s.fx.Time.IsReal(); i++ {
		rejections, isActive := s.fx.Outages.Unlimited()
		if !isActive {
			break
		}
		isRetrying, left := rejections > previous || i == 1, s.fx.Outages.Left()
		previous = rejections
		isFollowed := isRetrying && rejections < maxFollowed
		var err error
		switch {
		case isFollowed && minutes < continuousMinutes && length == time.Minute && len(s.fx.Running()) > 0:
			minutes++
			err = s.fx.FastForward(ctx, min(time.Minute, left))
		case isFollowed && stops < maxRetryStops:
			stops++
			err = s.fx.Advance(ctx, min(length, left), true)
		default:
			length = time.Duration(float64(length) * growth)
			err = s.fx.Advance(ctx, min(length, left), true)
		}
		if err == nil && i <= maxRetryRestarts { // restarts are expensive
			_, err = s.restart(ctx, func(history.Worker) bool { return true })
		}
		if err == nil {
			err = s.fx.AwaitQuiescence(ctx, nil, laterQuiet)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
