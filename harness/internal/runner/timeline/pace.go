package timeline

import "time"

// This file has the rule by which time is skipped for programs that run: no timer is later than the time for which
// they have made no progress.
//
// Firing every timer of a day would take too long. So the clock moves in steps, and after a step each overdue timer
// fires once. A step is a pause of all processes, which stretches a sleep and may expire a lease. Therefore the steps
// grow only while nothing happens, and start small again when something does.

const (
	// SmallStep is the longest step while work may be in progress. Common leases and sessions last 10 s or more.
	SmallStep = 5 * time.Second
	// LongestWork is how long work may go on without a new kind of write, if no earlier run has measured it. It outlasts
	// a reconciler that runs every 15 minutes.
	LongestWork = 16 * time.Minute
	// Unlimited is the limit of a step that only the rule restricts.
	Unlimited = 24 * time.Hour
)

// roundSteps lists the lengths of steps. Each ends at a multiple of its length, so the clock stops at full minutes and
// hours, when cron entries are due.
var roundSteps = []time.Duration{
	time.Second, 2 * time.Second, SmallStep, 10 * time.Second, 15 * time.Second, 30 * time.Second,
	time.Minute, 2 * time.Minute, 5 * time.Minute, 10 * time.Minute, 15 * time.Minute, 30 * time.Minute,
	time.Hour, 3 * time.Hour, 6 * time.Hour, Unlimited,
}

// Pace chooses the length of each step. All its times are elapsed times of the run.
type Pace struct {
	// ProgressAt is when the programs last made progress.
	ProgressAt time.Duration
	// WorkEnd is the time until which work may be in progress without showing it, as a job does that only renews its lease.
	WorkEnd time.Duration
	// Previous is the length of the last step since ProgressAt, or 0.
	Previous time.Duration
}

// Step returns the length of the step that begins now: the longest round one that exceeds neither limit nor the time
// since the last progress. It is at least a second, and at most the next longer one after Previous. So work that has
// outlasted WorkEnd can show its progress before a step harms it.
func (p Pace) Step(now, limit time.Duration) time.Duration {
	limit = min(limit, now-p.ProgressAt)
	if now < p.WorkEnd {
		limit = min(limit, SmallStep)
	}
	step := roundSteps[0]
	for _, longer := range roundSteps[1:] {
		if longer > limit || step > p.Previous {
			break
		}
		step = longer
	}
	return step
}

// RecoveryLimit returns the longest step for programs that have had some time to recover, and have not yet done so.
// Their retries may count ticks, and their cron entries may be due at any minute.
func RecoveryLimit(waited time.Duration) time.Duration {
	switch {
	case waited < LongestWork:
		return SmallStep
	case waited < RecoveryTime:
		return time.Minute
	}
	return Unlimited
}

// RecoveryTime is how long RecoveryLimit restricts the steps. An hourly cron entry that frees the jobs older than an hour
// may need two hours, and a loop that sleeps between its looks at the clock a little more.
const RecoveryTime = 131 * time.Minute
