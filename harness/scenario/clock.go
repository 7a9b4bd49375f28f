package scenario

import (
	"cmp"
	"time"

	"lostreply/harness/scenario/yaml"
)

// Clock configures the clock of a run.
type Clock struct {
	At     yaml.Position `key:"-"`
	Start  time.Time     `key:"start" doc:"When the run begins: a time of day on the coming Tuesday, such as 12:00, or a date, such as 2027-03-28T00:59:00Z. A time of day is in UTC, unless it has an offset. Default: now, and in a search 23:50."`
	Frozen *bool         `key:"frozen" doc:"The databases' now() moves only by advance, and exactly as far, also on machines without a virtual clock. So no row comes due while a step waits."`
}

// firstDate and lastDate are the limits of Clock.Start. Certificates are valid for ten years more on either side.
var (
	firstDate = time.Date(1990, 1, 1, 0, 0, 0, 0, time.UTC)
	lastDate  = time.Date(2090, 1, 1, 0, 0, 0, 0, time.UTC)
)

func (c Clock) validate(problems *problemList) {
	if !c.Start.IsZero() && !yaml.IsTimeOfDay(c.Start) && (c.Start.Before(firstDate) || c.Start.After(lastDate)) {
		problems.addf(c.At, "start must lie between the years %d and %d", firstDate.Year(), lastDate.Year())
	}
}

// IsFrozen reports whether the databases' now() moves only in `advance` steps. The default is false.
func (c Clock) IsFrozen() bool { return c.Frozen != nil && *c.Frozen }

// ClockOf returns the scenario's clock settings, with the system's as defaults. Its Start is a date, or zero for the
// current time.
func (s *Scenario) ClockOf() Clock {
	start := s.statedStart()
	if yaml.IsTimeOfDay(start) {
		day := s.DayOfRuns()
		start = start.AddDate(day.Year(), int(day.Month())-1, day.Day()-1)
	}
	return Clock{Start: start.UTC(), Frozen: cmp.Or(s.Clock.Frozen, s.System.Clock.Frozen)}
}

// statedStart returns the start as the files give it, or its default.
func (s *Scenario) statedStart() time.Time {
	start := cmp.Or(s.Clock.Start, s.System.Clock.Start)
	if start.IsZero() && s.Faults != nil {
		return StartOfSearches
	}
	return start
}

// DayOfRuns returns the day on which the runs begin, if the scenario leaves that to lostreply. Otherwise it is zero.
func (s *Scenario) DayOfRuns() time.Time {
	if !yaml.IsTimeOfDay(s.statedStart()) {
		return time.Time{}
	}
	return cmp.Or(s.Day, comingTuesday())
}

const (
	defaultQuiet   = 2 * time.Minute
	defaultMaxWait = 2 * time.Hour
)

// QuietPeriod returns how long a run must have no new effect to count as quiescent.
func (s *Scenario) QuietPeriod() time.Duration { return cmp.Or(s.Quiet, defaultQuiet) }

// WaitLimit returns how much virtual time a step may spend waiting for a condition.
func (s *Scenario) WaitLimit() time.Duration { return cmp.Or(s.MaxWait, defaultMaxWait) }

// StartOfSearches is the default time of day of a search. From 23:50, an outage of 15 minutes crosses midnight, which
// exposes idempotency keys derived from the hour or the date.
var StartOfSearches = time.Date(0, time.January, 1, 23, 50, 0, 0, time.UTC)
