package run

import (
	"maps"
	"sync"
	"time"

	"lostreply/harness/clock"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/wire"
)

// statementTracker tracks two things about the workers' statements: by which clock they filter rows
// (statements_clock.go), and by which values (statements_conditions.go).
type statementTracker struct {
	mutex    sync.Mutex
	sent     map[sentText]bool  // the statements that workers have sent since the last `advance`
	advances map[string]advance // by database: the last one
	// clockProblems has a message for each statement that finds rows by a clock which an `advance` did not move. The
	// message is the key, and that `advance` is the value.
	clockProblems map[string]advance
	filters       map[wire.Statement]*rowFilter // the values that each statement filters by
	timestamps    map[string]boundTime          // the last value of each parameter: see tracksRealTime
	rowsMovedAt   int                           // the length of the history at the last NoteRowsMovedBack
}

// advance is an `advance` step that has moved a database's clock.
type advance struct {
	at   yaml.Position
	when time.Time
}

// sentText is the text of a statement, and the database that got it.
type sentText struct{ database, text string }

func newStatementTracker() *statementTracker {
	return &statementTracker{
		sent: map[sentText]bool{}, advances: map[string]advance{}, clockProblems: map[string]advance{},
		filters: map[wire.Statement]*rowFilter{}, timestamps: map[string]boundTime{},
	}
}

// maxTexts limits the distinct texts that the tracker inspects: a worker may inline values in its SQL.
const maxTexts = 4096

// noteStatement records a worker's statement. It inspects each text once.
func (s *statementTracker) noteStatement(database string, statement wire.Statement) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if filter := s.filters[statement]; filter != nil {
		filter.count++
	}
	key := sentText{database, statement.Text}
	if s.sent[key] || len(s.sent) >= maxTexts {
		return
	}
	s.sent[key] = true
	s.noteClock(database, statement)
	s.noteConditions(statement, "", "")
}

// wasAdvanced reports whether a database's clock has been moved.
func (s *statementTracker) wasAdvanced(database string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	_, advanced := s.advances[database]
	return advanced
}

// NoteClockAdvanced notes that an `advance` step moves a database's clock. The argument at is the step's place in the
// scenario. From now on, lostreply checks which clock the workers use to filter that database's rows.
func (fx *Fixture) NoteClockAdvanced(name yaml.Text, at yaml.Position) {
	database := fx.system.DatabaseOf(name)
	fx.statements.mutex.Lock()
	fx.statements.advances[database] = advance{at: at, when: clock.Now()}
	clear(fx.statements.sent) // inspect each text again
	fx.statements.mutex.Unlock()
	for _, worker := range fx.Workers() {
		if listener := worker.dbListeners[database]; listener != nil {
			listener.WatchParams()
		}
	}
}

// NoteRowsMovedBack records that the timestamps in a database's rows move back. This resets RecentStatements for that
// database.
func (fx *Fixture) NoteRowsMovedBack(name yaml.Text) {
	fx.statements.mutex.Lock()
	defer fx.statements.mutex.Unlock()
	fx.statements.rowsMovedAt = fx.Recorded()
	database := fx.system.DatabaseOf(name)
	maps.DeleteFunc(fx.statements.sent, func(sent sentText, _ bool) bool { return sent.database == database })
}

// RecentStatements returns the texts of the statements that workers have sent since the last `advance`, or since the
// start. The result after is the length of the history at the last NoteRowsMovedBack; 0 if there was none.
func (fx *Fixture) RecentStatements() (texts []string, after int) {
	fx.statements.mutex.Lock()
	defer fx.statements.mutex.Unlock()
	for sent := range fx.statements.sent {
		texts = append(texts, sent.text)
	}
	return texts, fx.statements.rowsMovedAt
}
