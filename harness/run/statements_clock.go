package run

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/store/postgres/sqltext"
	"lostreply/harness/store/postgres/wire"
)

// noteClock notes a statement that finds rows by a time which `advance` has not moved: the server's real clock, or
// the program's own. A statement that only stores such a time does no harm.
func (s *statementTracker) noteClock(database string, statement wire.Statement) {
	last, advanced := s.advances[database]
	if !advanced {
		return
	}
	for _, spelling := range sqltext.RealTimeUsesInConditions(statement.Text) {
		s.addClockProblem(spelling, "Add rows: true, or write now()", last, statement)
	}
	if sqltext.FindsRowsBy(statement.Text, func(value string) bool {
		at, ok := wire.ParseTime(value)
		return ok && last.fromWorkerClock(at)
	}) {
		s.addClockProblem(workerClock, moveRowsHint, last, statement)
	}
}

// noteBound inspects the parameters that a worker has bound. It notes which values the worker filters by, and whether
// it finds rows by its own clock after an `advance`.
func (s *statementTracker) noteBound(database string, bound []wire.BoundParam) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	last := s.advances[database]
	for _, each := range bound {
		parameter := "$" + strconv.Itoa(each.Param)
		s.noteConditions(each.Statement, parameter, each.Text)
		fromWorkerClock := last.fromWorkerClock(each.Time) || s.tracksRealTime(database, each)
		if fromWorkerClock &&
			sqltext.FindsRowsBy(each.Statement.Text, func(value string) bool { return value == parameter }) {
			s.addClockProblem(workerClock, moveRowsHint, last, each.Statement)
		}
	}
}

// tracksRealTime reports whether a timestamp parameter has kept pace with real time since it was last bound. If so, the
// program computes it from its own clock, as in "an hour ago". Times in the future do not count: after an `advance`,
// they may come from the database's clock.
func (s *statementTracker) tracksRealTime(database string, bound wire.BoundParam) bool {
	if _, advanced := s.advances[database]; !advanced || bound.Time.IsZero() {
		return false
	}
	const toleranceDivisor = 10 // allow a tenth of the interval for latency
	key := fmt.Sprint(database, bound.Param, bound.Statement.Text)
	previous, now := s.timestamps[key], clock.Now()
	s.timestamps[key] = boundTime{bound.Time, now}
	elapsed := now.Sub(previous.boundAt)
	return !previous.boundAt.IsZero() && bound.Time.Before(now) &&
		(bound.Time.Sub(previous.value)-elapsed).Abs() < elapsed/toleranceDivisor
}

// boundTime is a parameter that is a timestamp, and when it was bound.
type boundTime struct{ value, boundAt time.Time }

// fromWorkerClock reports whether a time lies between the advance and now, in real time. If so, the worker has read it
// from its own clock. The database's clock has jumped ahead, so its times are from before the advance, or in the
// future.
func (a advance) fromWorkerClock(at time.Time) bool {
	return at.After(a.when) && at.Before(clock.Now())
}

const (
	workerClock  = "its own clock"
	moveRowsHint = "Add rows: true"
)

// addClockProblem notes a statement that finds rows by a clock which `advance` does not move.
func (s *statementTracker) addClockProblem(clockName, remedy string, last advance, statement wire.Statement) {
	s.clockProblems[fmt.Sprintf("a worker looks for rows by %s, which advance does not move: %q. %s", clockName,
		check.Shorten(statement.Shape()), remedy)] = last
}

// unmovedClocks returns a reason for each statement that finds rows by a clock which `advance` has not moved. The
// worker may have missed rows that are due by now.
func (s *statementTracker) unmovedClocks() []Inconclusive {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var reasons []Inconclusive
	for _, text := range slices.Sorted(maps.Keys(s.clockProblems)) {
		reasons = append(reasons, Inconclusive{At: s.clockProblems[text].at, Reason: text})
	}
	return reasons
}
