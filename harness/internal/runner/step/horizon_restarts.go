package step

import (
	"context"
	"slices"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/runner/fixture"
)

// This file decides when exited workers are restarted on the way to the horizon. Restarts are expensive. So a worker that
// has exited with status 0, or keeps failing, gets an early restart only after progress, and a regular one each day and
// shortly before the horizon.

const (
	// restartDelay is the time from progress to an early restart.
	restartDelay = 5 * time.Minute
	// maxEarlyRestarts is how many may come between two regular ones.
	maxEarlyRestarts = 7
	// longAgo precedes all times of a run.
	longAgo = -day
)

// restarts is a horizon's schedule for settling.restartAll.
type restarts struct {
	restartedAt   time.Duration // the last one
	restartAt     time.Duration // the next early one, or the horizon
	dailyAt       time.Duration // the next daily one
	earlyRestarts int
}

// lastRestart returns the time of the last regular restart, which leaves time for the work that it finds.
func (h *horizon) lastRestart() time.Duration { return h.end - min(exactTime, (h.end-h.began)/10) }

// restartDue restarts the exited workers whose time has come, after a step that has begun at the date before.
func (h *horizon) restartDue(ctx context.Context, before time.Time) error {
	now := h.fx.Elapsed()
	isRegular := h.restartedAt < h.lastRestart() && now >= h.lastRestart()
	if now >= h.dailyAt && now < h.end {
		isRegular = true
		h.dailyAt += day
	}
	if isRegular {
		h.earlyRestarts = 0
	}
	if isRegular || now >= h.restartAt && now < h.end {
		hasChanged, err := h.restartAll(ctx)
		h.restartedAt, h.restartAt = h.fx.Elapsed(), h.end
		if hasChanged {
			h.restartSoon()
		}
		return err
	}
	if h.skipper.ProgressAt() > h.restartedAt {
		h.restartSoon()
	}
	if !h.fx.Time.Now().Truncate(time.Hour).After(before) {
		return nil
	}
	// A daemon that is down would miss its hourly cron entries.
	return h.restartAndRun(ctx, func(w history.Worker) bool {
		return !w.Succeeded() && (h.need != NoNeed || slices.Contains(h.daemons.Values(), w.Worker))
	})
}

// restartSoon schedules an early restart, unless there is one, or no worker has exited.
func (h *horizon) restartSoon() {
	hasEnded := slices.ContainsFunc(h.fx.Workers(), (*fixture.Worker).HasEnded)
	if hasEnded && h.restartAt == h.end && h.earlyRestarts < maxEarlyRestarts {
		h.earlyRestarts++
		now := h.fx.Elapsed()
		h.restartAt = now + min(restartDelay, (h.end-now)/2)
	}
}
