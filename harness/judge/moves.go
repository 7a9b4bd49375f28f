package judge

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// This file judges numbers and dates that differ from run to run, such as the end of a subscription. What they must be
// is not known. But how far the job moves them is.

// motion is how the job moves a value from its old one, as the runs at two dates show.
type motion int

const (
	irregular motion = iota
	// byStepOrClock is the same step at both dates, but the new date is also equally far from the clock. If the setup has
	// saved now(), nothing tells old + 1 month from now() + 1 month.
	byStepOrClock
	byStep
)

// span is the way from one date to another.
type span struct{ from, to time.Time }

func (s span) isKnown() bool { return !s.from.IsZero() && !s.to.IsZero() }

func (s span) length() time.Duration { return s.to.Sub(s.from) }

// months returns how many months of the calendar the span has, or 0 if that is no whole number. A month after January 31
// is the end of February in SQL, and early March in Go, PHP and JavaScript.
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

// isLike reports whether two spans are equally long, in time or in months.
func (s span) isLike(other span, slack time.Duration) bool {
	return s.isKnown() && other.isKnown() &&
		((s.length()-other.length()).Abs() <= slack || s.months(slack) != 0 && s.months(slack) == other.months(slack))
}

const day = 24 * time.Hour

// commitSlack is how long before its commit a program may have read the clock. Some stores know that time only roughly.
const commitSlack = time.Minute

// dateOf reads a date, or a Unix time in s, ms, µs or ns. It returns zero for any other text.
func dateOf(text string) time.Time {
	if !timestamp.MatchString(text) {
		return time.Time{}
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02 15:04:05Z07", "2006-01-02 15:04:05Z07:00", time.DateTime, "2006-01-02T15:04:05", time.DateOnly} {
		if date, err := time.Parse(layout, text); err == nil {
			return date
		}
	}
	seconds, isNumber := number(text)
	for seconds >= 1e10 {
		seconds /= 1000
	}
	if !isNumber || seconds < 1e9 {
		return time.Time{}
	}
	return time.UnixMilli(int64(math.Round(seconds * 1000))).UTC()
}

// course is how a field has come to its last date.
type course struct {
	whole, lastStep span // from its first value, and from the one before the last
	lead            span // from the time of its last change
}

func (r *Record) courseOf(name string) course {
	at, last := len(r.states)-1, dateOf(r.Final()[name])
	for at > 0 && r.states[at-1][name] == r.Final()[name] {
		at--
	}
	c := course{whole: span{dateOf(r.states[0][name]), last}, lead: span{r.dates[at], last}}
	if at > 0 {
		c.lastStep = span{dateOf(r.states[at-1][name]), last}
	}
	return c
}

// learnMotions finds the values that the job moves by the same step at both dates.
func (b *Model) learnMotions() {
	b.motions = map[field]motion{}
	for group, records := range b.baseline {
		for _, r := range records {
			for _, name := range filter(r.Changed(), func(name string) bool { return r.states[0][name] != "" && !r.isStamp(name) }) {
				for _, later := range b.later[group] {
					b.motions[field{group, name}] = max(b.motions[field{group, name}], b.motionOf(r, later, name))
				}
			}
		}
	}
}

func (b *Model) motionOf(r, later *Record, name string) motion {
	one, other := r.courseOf(name), later.courseOf(name)
	switch {
	case r.id != later.id && len(b.later[r.Group]) > 1 && firstOf(b.later[r.Group], func(each *Record) bool { return each.id == r.id }) != nil:
		return irregular // it is another row
	case !one.whole.isKnown() && r.shift(name) != 0 && r.shift(name) == later.shift(name) && !b.numbered[field{r.Group, name}]:
		return byStep
	case one.whole.length() == 0 || !one.whole.isLike(other.whole, 0):
		return irregular
	case one.leadSince(b.Baseline.Start).isLike(other.leadSince(b.Later.Start), commitSlack):
		return byStepOrClock
	}
	return byStep
}

// leadSince is the lead in a run without a fault. If the store does not say when a change was made, the start stands in.
func (c course) leadSince(start time.Time) span { return span{cmp.Or(c.lead.from, start), c.lead.to} }

// shift returns how far a number has moved from its first value.
func (r *Record) shift(name string) float64 {
	first, _ := number(r.states[0][name])
	last, _ := number(r.Final()[name])
	return rounded(last - first)
}

// withoutEqual removes the pairs of records that end alike, and judges their generated values. Those that agree in these too
// are paired first, so that the order of the records does not matter.
func (c *comparison) withoutEqual(wanted, got []*Record) (wantedLeft, gotLeft []*Record) {
	wanted, got = unmatched(wanted, got, func(want, got *Record) bool {
		agree := c.equal(want, got)
		if agree {
			c.forOtherMoves(want, got, func(Difference, bool) { agree = false })
		}
		return agree
	}, nil)
	return unmatched(wanted, got, c.equal, c.compareMoves)
}

// forOtherMoves calls do for each generated value that a run has moved otherwise than the allowed end.
func (c *comparison) forOtherMoves(want, got *Record, do func(d Difference, isResult bool)) {
	for _, name := range keysOf(want.Final()) {
		value, isDeclared := got.Final()[name], c.declared(want, name) == Result
		if c.isWhole(want, name) || value == "" || value == want.Final()[name] || want.isStamp(name) && !isDeclared {
			continue
		}
		var d Difference
		isDate, isResult := !dateOf(value).IsZero(), false
		switch {
		case !want.added && want.states[0][name] != want.Final()[name] && got.moves(name) == 0:
			d = about(Lost, want, name, "%s stays as it was", want.nameOf(name))
			isResult = isDate && c.motions[field{want.Group, name}] == byStep
		case hasGrown(want, got, name):
			d = aboutMoves(want, got, name)
		case c.numbered[field{want.Group, name}]:
		case isDate:
			d, isResult = c.compareDates(want, got, name)
		default:
			d = c.compareNumbers(want, got, name)
		}
		if d.Kind != 0 {
			do(d, isResult)
		}
	}
}

// compareMoves judges the generated values of a record and its partner in the allowed end.
func (c *comparison) compareMoves(want, got *Record) {
	c.forOtherMoves(want, got, func(d Difference, isResult bool) {
		name, value := d.Field, got.Final()[d.Field]
		d.Expectation = Expectation{Group: want.Group, With: State{name: value}}
		if len(d.Expectation.Matching(c.records[1])) == 0 { // the run has not touched the row
			d.Expectation = Expectation{Group: want.Group, Count: len(c.want[want.Group]), OrMore: true}
		}
		role := c.roleOfField(want, got, name)
		if role == "" && isResult && !c.own[want.Group] { // in the job's own row, it may be the time of the next attempt
			role = Result
		}
		c.add(entry{Difference: d, want: want, got: got, lacks: d.Kind == Lost && !c.isAboutOrder()}, role, AboutValue)
	})
}

// aboutMoves describes a value that has moved too often, too seldom, or by another step.
func aboutMoves(want, got *Record, name string) Difference {
	wanted, moves := want.moves(name), got.moves(name)
	d := about(Wrong, want, name, "%s is %s instead of %s", want.nameOf(name), shown(got.Final()[name]), shown(want.Final()[name]))
	if moves > wanted {
		d.Kind = Twice
	} else if moves < wanted {
		d.Kind = Lost
	}
	return d
}

// compareDates returns how a generated date differs, or the zero value. It also reports whether the date is a result.
func (c *comparison) compareDates(want, got *Record, name string) (_ Difference, isResult bool) {
	wanted, course, motion := want.courseOf(name), got.courseOf(name), c.motions[field{want.Group, name}]
	d, later := aboutMoves(want, got, name), course.lead.to.Sub(wanted.lead.to)
	startsLater := c.History.Start.Sub(c.allowed.Start) // as a warm run does
	// A date such as current_date + 30 follows the clock only at midnight.
	followsDays := course.lead.isKnown() && wanted.lead.isKnown() && later == course.lead.from.Truncate(day).Sub(wanted.lead.from.Truncate(day))
	// The first renewal of a subscription that has ended counts from now, and only the second one from the old value.
	addsLead := func(step, lead span) bool { return lead.length() > 2*commitSlack && step.isLike(lead, commitSlack) }
	switch {
	case course.whole.isLike(wanted.whole, 0), motion != byStep && course.lead.isLike(wanted.lead, commitSlack):
	case d.Kind == Twice && course.lastStep.isLike(wanted.lastStep, 0):
		return d, !followsDays && (motion == byStep || motion == byStepOrClock && course.lead.isKnown())
	case followsDays:
	case d.Kind == Twice && addsLead(course.lastStep, wanted.leadSince(c.allowed.Start)),
		d.Kind == Lost && addsLead(wanted.lastStep, course.lead):
		return d, false
	case motion == byStep:
		return d, d.Kind != Wrong
	case course.lead.isKnown() && (motion == byStepOrClock || c.declared(want, name) == Result && d.Kind != Wrong):
		return d, false
	// A date that is set from the clock can only be as much later as its write is.
	case course.lead.isKnown() && c.hasFixedLead(want.Group, name, wanted.lead) &&
		(later-startsLater).Abs() > (course.lead.from.Sub(wanted.lead.from)-startsLater).Abs()+day:
		return d, false
	}
	return Difference{}, false
}

// hasFixedLead reports whether a date is as far from the clock at the other date, give or take the time of day.
func (b *Model) hasFixedLead(group, name string, lead span) bool {
	return slices.ContainsFunc(b.later[group], func(r *Record) bool { return r.courseOf(name).lead.isLike(lead, day) })
}

// compareNumbers returns how a generated number differs, or the zero value.
func (c *comparison) compareNumbers(want, got *Record, name string) Difference {
	d, excess := aboutMoves(want, got, name), math.Abs(got.distance(name))-math.Abs(want.distance(name))
	_, isNumber := number(want.Final()[name])
	switch f := (field{want.Group, name}); {
	case !isNumber:
	case c.motions[f] == byStep:
		if got.shift(name) != want.shift(name) {
			return d
		}
	case d.Kind == Twice && excess > 0, d.Kind == Lost && excess < 0:
		return d
	// A prorated amount is another one on another day. But on the same day, two runs without a fault agree.
	case c.dated[f] && !valuesOf(c.got[want.Group], name)[want.Final()[name]] &&
		(c.declared(want, name) == Result || isSameDay(want.courseOf(name).lead.from, got.courseOf(name).lead.from)):
		return d
	}
	return Difference{}
}

func isSameDay(a, b time.Time) bool { return !a.IsZero() && a.Truncate(day).Equal(b.Truncate(day)) }

// DatedNumbers returns the names of the job's numbers that depend on the date and are no dates, such as a prorated amount.
// They can be compared only on the baseline's day.
func (b *Model) DatedNumbers() (names []string) {
	for _, r := range b.ofJob(b.baseline) {
		for _, name := range keysOf(r.Final()) {
			f, value := field{r.Group, name}, r.Final()[name]
			if b.dated[f] && b.motions[f] != byStep && plainNumber.MatchString(value) && dateOf(value).IsZero() && (r.added || r.moves(name) > 0) {
				names = append(names, r.nameOf(name))
			}
		}
	}
	return names
}
