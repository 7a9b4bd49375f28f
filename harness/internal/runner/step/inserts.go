package step

import (
	"context"
	"errors"
	"fmt"
	"time"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// Inserts is the step that keeps a new row uncommitted after it has got its ID. The row waits inside the server, since
// no event lies between an autocommitted INSERT and its commit.
type Inserts struct {
	At yaml.Position
	// Action makes a coming row wait, waits until it does, or lets it commit. A scenario can hold one row.
	Action string
	// Into names the table.
	Into yaml.Text
	// Nth says which of the coming rows is held, from 1. 0 means the next one.
	Nth int
	// Database must be PostgreSQL. It may be empty if there is only one.
	Database yaml.Text

	store scenario.Store
}

// The values of Inserts.Action.
const (
	HoldRow    = "hold"
	AwaitRow   = "await"
	ReleaseRow = "release"
)

// Traits returns the step's properties.
func (*Inserts) Traits() scenario.Traits { return scenario.PlacesFault }

// StoryText says what happens to the row.
func (s *Inserts) StoryText() string {
	return map[string]string{
		HoldRow:    "a new row of " + s.Into.Value + " will get its ID, but commit late",
		ReleaseRow: "that row of " + s.Into.Value + " commits only now",
	}[s.Action]
}

func (*Inserts) hasOwnDeadline() bool { return true }

// Plan checks that the database can hold a row.
func (s *Inserts) Plan(p *scenario.Plan) {
	var found bool
	if s.store, found = p.Store(s.At, s.Database); found && s.store.Kind.HoldInsert == nil {
		p.Problemf(s.At, "%s can't hold a row: hold the commit of its transaction with a breakpoint", s.store.Kind.Name)
	}
}

// Do holds the row, waits for it, or releases it.
func (s *Inserts) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	const holder = "holder of a row"
	switch s.Action {
	case HoldRow:
		prepare, hold := s.store.Kind.HoldInsert(s.Into.Value, max(s.Nth, 1))
		if err := s.run(ctx, fx, "", prepare); err != nil {
			return nil, err
		}
		return nil, s.run(ctx, fx, holder, hold)
	case AwaitRow:
		return nil, s.await(ctx, fx)
	}
	return nil, s.run(ctx, fx, holder, "commit")
}

func (s *Inserts) await(ctx context.Context, fx *fixture.Fixture) error {
	const limit, growth = 5 * time.Minute, 16 // the intervals between two looks grow with the wait
	for began := fx.Time.Elapsed(); fx.Time.Elapsed()-began < limit; {
		if err := fx.FastForward(ctx, max(BriefQuiet, (fx.Time.Elapsed()-began)/growth)); err != nil {
			return err
		}
		if err := s.run(ctx, fx, "", s.store.Kind.InsertWaits); !errors.As(err, new(fixture.Inconclusive)) {
			return err
		}
	}
	reason := fmt.Sprintf("no row of %s came to wait within %s", s.Into.Value, yaml.DurationText(limit))
	return fixture.Inconclusive{Reason: reason}
}

func (s *Inserts) run(ctx context.Context, fx *fixture.Fixture, session, statements string) error {
	ctx, cancel := fx.Time.WithDeadline(ctx, fx.Scenario().StepTimeout())
	defer cancel()
	_, err := (&SQL{At: s.At, Database: s.Database, Session: session, Run: statements}).Do(ctx, fx)
	return err
}
