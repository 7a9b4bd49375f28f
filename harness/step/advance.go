package step

import (
	"context"
	"fmt"
	"time"

	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store/postgres/dbclock"
)

// Advance moves the clock of one database forward, and Redis's expiry times.
type Advance struct {
	At       yaml.Position `key:"-"`
	Database yaml.Text     `key:"database" doc:"The database, or redis. Default: the only database, and Redis."`
	By       time.Duration `key:"by,required" doc:"How far, such as 3001ms."`
	Rows     bool          `key:"rows" doc:"Move timestamps in the tables back instead, for workers that use their own clock."`
}

// Doc is the step's line in the reference.
func (*Advance) Doc() string {
	return "Move a database's clock forward, so that leases and delays expire at once."
}

// Plan checks that the clock can be moved.
func (s *Advance) Plan(p *scenario.Plan) {
	if !p.System.MeansRedis(s.Database) {
		p.Database(s.At, s.Database)
	}
	if s.By <= 0 && p.Decoded {
		p.Problemf(s.At, "by must be more than 0: the clock only goes forward")
	}
	if p.Scenario.ClockMode() == scenario.ClockReal && !s.Rows {
		p.Problemf(s.At, "the clock is real and can't be advanced: set clock: frozen or clock: moving, or rows: true")
	}
}

// Do moves the clock forward, or with Rows, the timestamps back. A worker that filters rows by its own clock would not
// notice a moved clock. So after a move without Rows, lostreply watches for such workers.
func (s *Advance) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	if s.Database.Value == "" || fx.System().MeansRedis(s.Database) {
		if err := fx.AdvanceRedis(ctx, s.By); err != nil {
			return nil, err
		}
	}
	if fx.System().MeansRedis(s.Database) {
		return nil, nil
	}
	connection, err := fx.DefaultSession(ctx, s.Database)
	if err != nil {
		return nil, err
	}
	if s.Rows {
		fx.NoteRowsMovedBack(s.Database)
		return nil, dbclock.Age(ctx, connection, s.By)
	}
	fx.NoteClockAdvanced(s.Database, s.At)
	if err := dbclock.Advance(ctx, connection, s.By); err != nil {
		return nil, fmt.Errorf("advance by %s: %w", s.By, err)
	}
	return nil, nil
}
