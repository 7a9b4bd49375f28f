package step

import (
	"context"
	"time"

	"lostreply/harness/report"
	"lostreply/harness/run"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/store"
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
	p.Store(s.At, s.Database)
	if s.By <= 0 && p.Decoded {
		p.Problemf(s.At, "by must be more than 0: the clock only goes forward")
	}
	if p.Scenario.ClockMode() == scenario.ClockReal && !s.Rows {
		p.Problemf(s.At, "the clock is real and can't be advanced: set clock: frozen or clock: moving, or rows: true")
	}
}

// Do lets the time pass.
func (s *Advance) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	return nil, fx.Stores.Advance(ctx, s.Database, store.Advance{At: s.At, By: s.By, Rows: s.Rows, After: fx.Recorded()})
}
