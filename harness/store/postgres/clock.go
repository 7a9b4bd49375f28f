package postgres

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/clock"
	"lostreply/harness/store"
	"lostreply/harness/store/postgres/dbclock"
	"lostreply/harness/store/postgres/sqltext"
	"lostreply/harness/store/postgres/wire"
)

// Advance moves the database's clock forward, or its timestamps back. A worker that filters rows by its own clock would
// not notice a moved clock. So from then on, the database watches for such workers.
func (d *Database) Advance(ctx context.Context, step store.Advance) error {
	conn, err := d.session(ctx, defaultSession)
	if err != nil {
		return err
	}
	d.noteAdvance(step)
	if step.Rows {
		return dbclock.Age(ctx, conn, step.By)
	}
	return dbclock.Advance(ctx, conn, step.By)
}

// statements tracks by which clock, and by which values, the workers' statements filter the rows of a database.
type statements struct {
	advanced atomic.Bool // the clock has been moved

	mutex       sync.Mutex
	sent        map[string]bool // the texts that workers have sent since the last `advance`
	advance     store.Advance   // the last one that moved the clock
	advancedAt  time.Time       // in real time
	rowsMovedAt int             // the number of events before the last `advance` that moved the rows
	unnoticed   map[string]store.Advance
	filters     map[wire.Statement]*rowFilter
	timestamps  map[string]boundTime // the last value of each parameter: see tracksRealTime
}

// boundTime is a parameter that is a timestamp, and when it was bound.
type boundTime struct{ value, boundAt time.Time }

// Conditions has, by column, the value that a row must have for a statement to find it.
type Conditions map[string]string

// rowFilter holds the values that a statement filters by.
type rowFilter struct {
	conditions Conditions
	order      int // how many other statements were sent before it
	count      int // how many times it was sent
}

func newStatements() *statements {
	return &statements{
		sent: map[string]bool{}, unnoticed: map[string]store.Advance{},
		filters: map[wire.Statement]*rowFilter{}, timestamps: map[string]boundTime{},
	}
}

func (s *statements) noteAdvance(step store.Advance) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	clear(s.sent) // inspect each text again
	if step.Rows {
		s.rowsMovedAt = step.After
		return
	}
	s.advance, s.advancedAt = step, clock.Now()
	s.advanced.Store(true)
}

// maxTexts limits the distinct texts that are inspected: a worker may inline values in its SQL.
const maxTexts = 4096

// noteStatement inspects each text of a worker once. After an `advance`, it looks for statements that find rows by the
// server's real clock, or by the program's own. A statement that only stores such a time does no harm.
func (s *statements) noteStatement(statement wire.Statement) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if filter := s.filters[statement]; filter != nil {
		filter.count++
	}
	if s.sent[statement.Text] || len(s.sent) >= maxTexts {
		return
	}
	s.sent[statement.Text] = true
	s.noteConditions(statement, "", "")
	if !s.advanced.Load() {
		return
	}
	for _, spelling := range sqltext.RealTimeUsesInConditions(statement.Text) {
		s.addUnnoticed(statement, spelling, ", or write now()")
	}
	if sqltext.FindsRowsBy(statement.Text, func(value string) bool {
		at, ok := wire.ParseTime(value)
		return ok && s.fromWorkerClock(at)
	}) {
		s.addUnnoticed(statement, workerClock, "")
	}
}

const workerClock = "its own clock"

// noteBound inspects the parameters that a worker has bound, as noteStatement inspects a text.
func (s *statements) noteBound(bound []wire.BoundParam) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, each := range bound {
		parameter := "$" + strconv.Itoa(each.Param)
		s.noteConditions(each.Statement, parameter, each.Text)
		if s.advanced.Load() && (s.fromWorkerClock(each.Time) || s.tracksRealTime(each)) &&
			sqltext.FindsRowsBy(each.Statement.Text, func(value string) bool { return value == parameter }) {
			s.addUnnoticed(each.Statement, workerClock, "")
		}
	}
}

// fromWorkerClock reports whether a time lies between the advance and now, in real time. If so, the worker has read it
// from its own clock. The database's clock has jumped ahead, so its times are from before the advance, or in the
// future.
func (s *statements) fromWorkerClock(at time.Time) bool {
	return at.After(s.advancedAt) && at.Before(clock.Now())
}

// tracksRealTime reports whether a timestamp parameter has kept pace with real time since it was last bound. If so, the
// program computes it from its own clock, as in "an hour ago". Times in the future do not count: after an `advance`,
// they may come from the database's clock.
func (s *statements) tracksRealTime(bound wire.BoundParam) bool {
	if bound.Time.IsZero() {
		return false
	}
	const toleranceDivisor = 10 // allow a tenth of the interval for latency
	key := fmt.Sprint(bound.Param, bound.Statement.Text)
	previous, now := s.timestamps[key], clock.Now()
	s.timestamps[key] = boundTime{bound.Time, now}
	elapsed := now.Sub(previous.boundAt)
	return !previous.boundAt.IsZero() && bound.Time.Before(now) &&
		(bound.Time.Sub(previous.value)-elapsed).Abs() < elapsed/toleranceDivisor
}

func (s *statements) addUnnoticed(statement wire.Statement, clockName, otherRemedy string) {
	s.unnoticed[fmt.Sprintf("a worker looks for rows by %s, which advance does not move: %q. Add rows: true%s",
		clockName, check.Shorten(statement.Shape()), otherRemedy)] = s.advance
}

// Unnoticed has a reason for each statement that finds rows by a clock which `advance` has not moved. The worker may
// have missed rows that are due by now.
func (s *statements) Unnoticed() map[string]store.Advance {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return maps.Clone(s.unnoticed)
}

// RecentStatements returns the texts that workers have sent since the last `advance`, or since the start. The result
// after is the number of events before the rows were last moved back; 0 if they never were.
func (s *statements) RecentStatements() (texts []string, after int) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Collect(maps.Keys(s.sent)), s.rowsMovedAt
}

// PollConditions returns the values by which the workers have filtered rows, by the label of the statement. If several
// statements have the same label, the most frequent one counts. Bound values are known only if the scenario is
// DiscoveryOnly, or after an `advance`.
func (s *statements) PollConditions() map[string]Conditions {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	mostFrequent, conditions := map[string]*rowFilter{}, map[string]Conditions{}
	for statement, filter := range s.filters {
		other := mostFrequent[statement.Label()]
		if other == nil || cmp.Or(cmp.Compare(filter.count, other.count), cmp.Compare(other.order, filter.order)) > 0 {
			mostFrequent[statement.Label()], conditions[statement.Label()] = filter, filter.conditions
		}
	}
	return conditions
}

// noteConditions notes which values a statement filters by. If parameter is empty, it notes the values in the
// statement's text. If parameter is a name such as "$1", it notes the given value for each column that must equal that
// parameter. For each column, the first value stays.
func (s *statements) noteConditions(statement wire.Statement, parameter, value string) {
	filter := s.filters[statement]
	if filter == nil {
		filter = &rowFilter{conditions: Conditions{}, order: len(s.filters), count: 1}
		s.filters[statement] = filter
	}
	for _, equation := range sqltext.Equations(statement.Text) {
		switch _, known := filter.conditions[equation.Column]; {
		case known:
		case parameter == "" && !strings.HasPrefix(equation.Value, "$"):
			filter.conditions[equation.Column] = equation.Value
		case equation.Value == parameter:
			filter.conditions[equation.Column] = value
		}
	}
}
