package scenario

import (
	"cmp"
	"time"

	"lostreply/harness/scenario/yaml"
)

// Clock configures the clock of a run.
type Clock struct {
	At     yaml.Position `key:"-"`
	Start  time.Time     `key:"start" doc:"The date at which the run begins, such as 2027-03-28T00:59:00Z. Default: now, and in a search 2027-01-12T23:50:00Z, a Tuesday."`
	Frozen *bool         `key:"frozen" doc:"The databases' now() moves only by advance, and exactly as far, also on machines without a virtual clock. So no row comes due while a step waits."`
}

// firstDate and lastDate are the limits of Clock.Start. Certificates are valid for ten years more on either side.
var (
	firstDate = time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC)
	lastDate  = time.Date(2090, 1, 1, 0, 0, 0, 0, time.UTC)
)

func (c Clock) validate(problems *problemList) {
	if !c.Start.IsZero() && (c.Start.Before(firstDate) || c.Start.After(lastDate)) {
		problems.addf(c.At, "start must lie between the years %d and %d", firstDate.Year(), lastDate.Year())
	}
}

// IsFrozen reports whether the databases' now() moves only in `advance` steps. The default is false.
func (c Clock) IsFrozen() bool { return c.Frozen != nil && *c.Frozen }

// ClockOf returns the scenario's clock settings, with the system's as defaults.
func (s *Scenario) ClockOf() Clock {
	own, system := s.Clock, s.System.Clock
	return Clock{
		Start:  cmp.Or(own.Start, system.Start).UTC(),
		Frozen: cmp.Or(own.Frozen, system.Frozen),
	}
}

const (
	defaultQuiet   = 2 * time.Minute
	defaultMaxWait = 2 * time.Hour
)

// QuietPeriod returns how long a run must have no new effect to count as quiescent.
func (s *Scenario) QuietPeriod() time.Duration { return cmp.Or(s.Quiet, defaultQuiet) }

// WaitLimit returns how much virtual time a step may spend waiting for a condition.
func (s *Scenario) WaitLimit() time.Duration { return cmp.Or(s.MaxWait, defaultMaxWait) }

// StartOfSearches is the default date of a search. It is fixed, so that a verdict does not depend on the day. It is a
// Tuesday in the middle of a month, so that the horizon contains no weekend, holiday or change of daylight saving time.
// From 23:50, an outage of 15 minutes crosses midnight, which exposes idempotency keys derived from the hour or the date.
var StartOfSearches = time.Date(2027, time.January, 12, 23, 50, 0, 0, time.UTC)
