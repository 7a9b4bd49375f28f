package history

import "time"

// ClockSteps lists the periods in which the clock has moved in steps, in order. Each overdue timer fires only once after
// a step, so a worker's sleep may have lasted that much longer than it had asked for.
type ClockSteps []SteppedPeriod

// SteppedPeriod is a series of steps of about one length. Its times are relative to History.Start.
type SteppedPeriod struct {
	From time.Duration `json:"from_ns"`
	To   time.Duration `json:"to_ns"`
	// Length is that of each step, rounded to seconds.
	Length time.Duration `json:"length_ns"`
}

// With returns the list with a further step. It leaves out one that rounds to 0 s.
func (c ClockSteps) With(from, to time.Duration) ClockSteps {
	length := (to - from).Round(time.Second)
	if length == 0 {
		return c
	}
	if last := len(c) - 1; last >= 0 && c[last].Length == length && from-c[last].To < time.Second {
		c[last].To = to
		return c
	}
	return append(c, SteppedPeriod{From: from, To: to, Length: length})
}

// Longest returns the length of the longest step between two times, or 0 if all timers were exact.
func (c ClockSteps) Longest(from, to time.Duration) (longest time.Duration) {
	for _, period := range c {
		if period.From < to && from < period.To {
			longest = max(longest, period.Length)
		}
	}
	return longest
}
