package step

import (
	"context"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Lag is the step that keeps the replica of a database from getting further commits for a while. At all other times, a
// query at the replica sees every commit. The step does not wait.
type Lag struct {
	At  yaml.Position `key:"-"`
	Of  yaml.Text     `key:"of" doc:"The database, which must have a replica. Default: the only one."`
	For time.Duration `key:"for,required" min:"1" doc:"How long the replica stays behind."`

	store scenario.Store
}

// Traits returns the step's properties.
func (*Lag) Traits() scenario.Traits { return 0 }

// Doc returns the step's description for the language reference.
func (*Lag) Doc() string { return "Let the read replica of a database stay behind for a while." }

// StoryText describes the lag.
func (s *Lag) StoryText() string {
	return "the replica of " + s.store.Name + " gets no commits for " + yaml.DurationText(s.For)
}

// Plan checks that the database has a replica, and asks for a standby to serve it.
func (s *Lag) Plan(p *scenario.Plan) {
	var found bool
	if s.store, found = p.Store(s.At, s.Of); !found {
		return
	}
	if !s.store.Kind.Standby {
		p.Problemf(s.At, "%s has no replica here: only PostgreSQL does", s.store.Kind.Name)
		return
	}
	if len(s.store.Replica) == 0 {
		p.Problemf(s.At, "%s has no replica: give its host in system.yaml, as in replica: replica.db.internal", s.store.Name)
		return
	}
	p.MarkLagging(s.store.Name)
}

// Do begins the lag.
func (s *Lag) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	return nil, fx.Lag(ctx, s.store.Name, s.For)
}
