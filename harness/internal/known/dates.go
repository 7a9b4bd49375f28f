package known

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// This file compares the values of runs that have begun on different days. A search starts on another Tuesday each week,
// and a due date that was known as the day after the start must stay known.

// Day is the date on which a run has begun, such as 2028-06-13. It is empty if the scenario fixes that date, or if a value
// has no date in it.
type Day string

// firstDay is the day of an entry that states none: every search began on it when such files were written.
const firstDay Day = "2027-01-12"

// DayOf returns the day of a time, and none for the zero time.
func DayOf(t time.Time) Day {
	if t.IsZero() {
		return ""
	}
	return Day(t.Format(time.DateOnly))
}

// Time returns the beginning of the day, or the zero time.
func (d Day) Time() time.Time {
	t, _ := time.Parse(time.DateOnly, string(d))
	return t
}

// move is the distance between the days of two runs. The zero value leaves all dates as they are.
type move struct{ from, to time.Time }

// moveTo returns the move from the day of an entry or of another value to that of v.
func (v Value) moveTo(from Day) move {
	if v.Day == "" {
		return move{}
	}
	return move{cmp.Or(from, firstDay).Time(), v.Day.Time()}
}

// parseTime reads a match of timePattern. A time without a zone counts as UTC.
func parseTime(text string) (time.Time, bool) {
	for _, rest := range []string{"", "T15:04", "T15:04Z07:00", "T15:04Z0700", "T15:04Z07"} {
		if t, err := time.Parse(time.DateOnly+rest, strings.Replace(text, " ", "T", 1)); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// explains reports whether a program that has had the time was on one day may have the time is on the other. It may be
// a literal, lie some days or months after the start, or be a certain day of a later month.
func (m move) explains(was, is string) bool {
	before, isTime := parseTime(was)
	after, isTimeToo := parseTime(is)
	if was == is || !isTime || !isTimeToo {
		return was == is
	}
	months := 12*(m.to.Year()-m.from.Year()) + int(m.to.Month()-m.from.Month())
	inThatMonth := before.AddDate(0, months, 0)
	candidates := []time.Time{
		before.Add(m.to.Sub(m.from)),
		before.AddDate(0, months, m.to.Day()-m.from.Day()),
		inThatMonth,
	}
	if next := before.AddDate(0, 0, 1); next.Day() == 1 { // the last day of a month
		candidates = append(candidates, next.AddDate(0, months, -1))
	}
	// Summer time moves a local time against UTC, and the reverse.
	const wallClock = "2006-01-02 15:04"
	return slices.ContainsFunc(candidates, func(t time.Time) bool {
		return t.Equal(after) || t.Format(wallClock) == after.Format(wallClock)
	})
}

// dayLayouts are the forms in which a date is part of a key or a text, as in digest:20280614, and periodLayouts those of
// its month or year, as in INV-2028-0001.
var (
	dayLayouts = []string{
		"20060102", "2006_01_02", "2006/01/02", "2006.01.02", "01/02/2006", "02/01/2006", "1/2/2006", "02.01.2006", "2.1.2006",
		"January 2, 2006", "Jan 2, 2006", "Jan 02 2006", "02 Jan 2006", "2 Jan 2006", "2 January 2006",
		"060102", "January 2", "Jan 2", "2 January", "2 Jan",
	}
	periodLayouts = []string{"January 2006", "2006-01", "2006_01", "2006/01", "200601", "2006"}
)

// respelledDays is how many days from the start on are recognised in dayLayouts. That covers a term of 30 days.
const respelledDays = 35

// spellings returns the ways to write the days of a run that begins on a day, the nearest first.
func spellings(day time.Time) (all []string) {
	for _, layout := range dayLayouts {
		for days := range respelledDays {
			all = append(all, day.AddDate(0, 0, days).Format(layout))
		}
		all = append(all, day.AddDate(0, 0, -1).Format(layout))
	}
	for days := range int64(3) { // as in time // 86400
		all = append(all, strconv.FormatInt(day.Unix()/(24*60*60)+days, 10))
	}
	year, week := day.ISOWeek()
	all = append(all, fmt.Sprintf("%d-W%02d", year, week), fmt.Sprintf("%d-Q%d", day.Year(), (day.Month()+2)/3))
	for _, layout := range periodLayouts {
		all = append(all, day.Format(layout))
	}
	return all
}

// replacers has a *strings.Replacer for each move, since a failing run evaluates its checks hundreds of times.
var replacers sync.Map

// respell moves the dates among the spellings. It leaves the matches of timePattern alone.
func (m move) respell(text string) string {
	replacer, exists := replacers.Load(m)
	if !exists {
		var pairs [][]string
		to := spellings(m.to)
		for i, from := range spellings(m.from) {
			pairs = append(pairs, []string{from, to[i]})
		}
		slices.SortStableFunc(pairs, func(a, b []string) int { return len(b[0]) - len(a[0]) }) // Feb 12 before Feb 1
		replacer, _ = replacers.LoadOrStore(m, strings.NewReplacer(slices.Concat(pairs...)...))
	}
	times := append(anyTime.FindAllString(text, -1), "")
	var moved strings.Builder
	for i, between := range anyTime.Split(text, -1) {
		moved.WriteString(replacer.(*strings.Replacer).Replace(between) + times[i])
	}
	return moved.String()
}

// apply returns a text in which all dates have moved by the same number of days.
func (m move) apply(text string) string {
	if m.from.Equal(m.to) {
		return text
	}
	return anyTime.ReplaceAllStringFunc(m.respell(text), func(match string) string {
		date := Day(match[:len(time.DateOnly)]).Time()
		if date.IsZero() {
			return match
		}
		return string(DayOf(date.Add(m.to.Sub(m.from)))) + match[len(time.DateOnly):]
	})
}

// Of returns the day if a text of a run that has begun on it would be another in a later year. Otherwise it returns none.
func (d Day) Of(text string) Day {
	if d == "" || (move{d.Time(), d.Time().AddDate(1, 0, 0)}).apply(text) == text {
		return ""
	}
	return d
}

// FaultOn returns the name that the entry's fault has in a run of another day. A point may have a date in its name, as in
// "insert events_2028_06".
func (e Entry) FaultOn(day Day) string {
	return Value{Text: e.Fault, Day: cmp.Or(e.Day, firstDay)}.textOn(day)
}
