package baseline

import (
	"context"
	"time"

	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/runs"
	"lostreply/harness/scenario"
)

// nearDate is how far to advance the clock for the later-date calibration run if the setup's data, such as a voucher,
// has expired by runs.OtherDate. That run may then fall in the same year as the baseline, but so do the longest fault
// runs, which last 32 days.
const nearDate = runs.OtherDate - 365*24*time.Hour

// pauses returns the clock jumps, best first, with which the job can run at a later date without repeating a slow
// --setup. A second setup reveals more nondeterministic values, so the list is empty if the setup is fast or has
// already run for that date.
func (c *calibrator) pauses() []time.Duration {
	if c.date.IsZero() || !c.options.HasSetup {
		return nil
	}
	if !c.hadSlowSetup(c.date) || c.hadSlowSetup(c.date.Add(runs.OtherDate)) {
		return nil
	}
	return []time.Duration{runs.OtherDate, nearDate}
}

// runLater runs the job at a later date: after a clock jump of pauses[0], or with a new setup if pauses is empty.
// Queries are slowed down, so that a duration which the job measures and stores does not look like a constant.
func (c *calibrator) runLater(ctx context.Context, pauses []time.Duration) (*runs.Observation, error) {
	return c.run(ctx, oneJob, func(s *scenario.Scenario) {
		s.Clock.Slower = true
		if len(pauses) > 0 {
			s.Clock.Pause = pauses[0]
		} else if !c.date.IsZero() {
			s.Clock.Start = s.Clock.Start.Add(runs.OtherDate)
		}
	})
}

// chooseLater stores later, the job's run at a later date, in e. If the clock jump pauses[0] changed the job's
// behavior, as when a voucher has expired, it reruns the job with the next jump, and finally with a new setup.
func (c *calibrator) chooseLater(
	ctx context.Context,
	e *oracle.CalibrationData,
	later *runs.Observation,
	pauses []time.Duration,
) error {
	e.Later, e.OneSetup, e.Known = later.History, len(pauses) > 0, c.system.Knowledge()
	err := c.checkRun(later)
	if c.hasFailedJob(e.Later) { // the job may hard-code a date
		err = project.NeedsInputf("the job fails when the clock is set more than a year ahead.%s",
			c.outputExcerpt(e.Later, c.isJob))
	}
	if len(pauses) == 0 {
		return err
	}
	why := "the job fails"
	if err == nil {
		aged := oracle.Learn(*e).Aged()
		if aged == "" {
			return nil
		}
		why = aged + " ends differently"
	}
	if len(pauses) == 1 {
		c.logf("%s a month after the setup, so the setup runs again for a later date", why)
	}
	if later, err = c.runLater(ctx, pauses[1:]); err != nil {
		return err
	}
	return c.chooseLater(ctx, e, later, pauses[1:])
}
