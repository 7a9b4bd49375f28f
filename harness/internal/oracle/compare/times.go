package compare

import (
	"math"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
)

// span is the interval between two dates. Either may be zero, meaning unknown.
type span struct{ from, to time.Time }

func (s span) isKnown() bool { return !s.from.IsZero() && !s.to.IsZero() }

func (s span) length() time.Duration { return s.to.Sub(s.from) }

// months returns the length of s in calendar months, or 0 if it is not a whole number within slack. A month after
// January 31 is the end of February in SQL, and early March in Go, PHP and JavaScript.
func (s span) months(slack time.Duration) int {
	const hoursPerMonth = 730.5
	count := int(math.Round(s.length().Hours() / hoursPerMonth))
	overflown := s.from.AddDate(0, count, 0)
	clamped := overflown
	if overflown.Day() != s.from.Day() {
		clamped = overflown.AddDate(0, 0, -overflown.Day())
	}
	if min(s.to.Sub(overflown).Abs(), s.to.Sub(clamped).Abs()) > slack {
		return 0
	}
	return count
}

// isLike reports whether two spans have the same length within slack, as a duration or in calendar months.
func (s span) isLike(other span, slack time.Duration) bool {
	if !s.isKnown() || !other.isKnown() {
		return false
	}
	isAsLong := (s.length() - other.length()).Abs() <= slack
	return isAsLong || s.months(slack) != 0 && s.months(slack) == other.months(slack)
}

const day = 24 * time.Hour

func isDate(text string) bool { return !history.DateOf(text).IsZero() }

// isTime reports whether value is a formatted date, or a Unix time within a week of the run's start. Other large
// numbers may be ids or amounts.
func isTime(run history.History, value string) bool {
	_, isNumber := history.Number(value)
	return isDate(value) && (!isNumber || history.DateOf(value).Sub(run.Start).Abs() < 7*day)
}

// dateChange describes how a date field reached its final value. All three spans end at that value.
type dateChange struct {
	whole, lastStep span // from the initial value, and from the previous value
	lead            span // from the time of the last write
}

func dateChangeOf(f *Entity, name string) dateChange {
	at, last := f.LastChange(name), history.DateOf(f.Final()[name])
	c := dateChange{whole: span{history.DateOf(f.States[0][name]), last}, lead: span{f.Dates[at], last}}
	if at > 0 {
		c.lastStep = span{history.DateOf(f.States[at-1][name]), last}
	}
	return c
}

// daysAfter returns the time from the calendar day of other's last write to that of c's.
func (c dateChange) daysAfter(other dateChange) time.Duration {
	return c.lead.from.Truncate(day).Sub(other.lead.from.Truncate(day))
}

// hasLeadOf reports whether both dates lie equally far from their writes, as with now() + 30 days or current_date + 30.
func (c dateChange) hasLeadOf(other dateChange) bool {
	if !c.lead.isKnown() || !other.lead.isKnown() {
		return false
	}
	return c.lead.isLike(other.lead, entity.CommitSlack) || c.lead.to.Sub(other.lead.to) == c.daysAfter(other)
}

// hasStepOf reports whether both dates have moved, and equally far, as with expires_at + 30 days.
func (c dateChange) hasStepOf(other dateChange) bool {
	return other.whole.length() != 0 && c.whole.isLike(other.whole, 0)
}

// equalDates reports whether two generated dates are equivalent. If the job extends expires_at by a month, got may
// start from a different date than want, but must not advance by two months. The parameter more is the number of
// updates to got minus that to want.
func (v *variation) equalDates(want, got dateChange, more int) bool {
	later, delay := got.lead.to.Sub(want.lead.to), got.lead.from.Sub(want.lead.from)
	days := got.daysAfter(want)
	// A subscription that lapsed on March 1 and is renewed on March 10 runs until April 10, counted from now. A second
	// renewal counts from the old value, and gives May 10. So the last step of c may match either the last step of
	// once, or its lead over the time of the write.
	isRenewed := func(c, once dateChange) bool {
		liesAhead := once.lead.length() > 2*entity.CommitSlack
		return c.lastStep.isLike(once.lastStep, 0) || liesAhead && c.lastStep.isLike(once.lead, entity.CommitSlack)
	}
	// A date derived from the clock can be later only by as much as its write was delayed.
	isWithinDelay := later.Abs() <= delay.Abs()+day
	switch {
	case got.hasStepOf(want), got.hasLeadOf(want) && (v.isNearClock || !v.byStep):
		return true
	case v.byStep && (!v.isNearClock || got.lead.isKnown()),
		more > 0 && isRenewed(got, want),
		more < 0 && isRenewed(want, got):
		return false
	case !got.lead.isKnown():
		return true
	case v.isNearClock:
		return isWithinDelay
	case v.isDated: // e.g. the end of next year, which shifts only with the day of the write
		movesWithDay := days > 0 && later > 0 || days < 0 && later < 0
		return isWithinDelay || movesWithDay
	}
	return true
}

// DaysLate returns how many calendar days later than expected the run wrote or sent a date-dependent number, such as a
// prorated amount. It returns 0 for any other difference.
func (m *Model) DaysLate(d Difference) int {
	isAboutValue := d.Field != Whole && d.Link == nil
	if !isAboutValue || !m.DependsOnDate(d.Want.Group, d.Field) || !history.IsNumber(d.Want.Final()[d.Field]) {
		return 0
	}
	want, got := dateChangeOf(d.Want, d.Field).lead, dateChangeOf(d.Got, d.Field).lead
	if want.from.IsZero() || got.from.IsZero() || !want.to.IsZero() { // want.to is set for a Unix time
		return 0
	}
	return int(got.from.Truncate(day).Sub(want.from.Truncate(day)) / day)
}
