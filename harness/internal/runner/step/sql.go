package step

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/fixture"
	"lostreply/harness/internal/store"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// SQL runs statements over a connection of lostreply. A named session has its own connection until the scenario
// ends, so it can keep a lock. Steps without a session name share one connection for each database. If the last
// INSERT, UPDATE or DELETE changes no row, the scenario is inconclusive, unless changes: 0 is given.
type SQL struct {
	At       yaml.Position `key:"-"`
	Database yaml.Text     `key:"database" doc:"The database. Default: the only one."`
	Session  string        `key:"session" doc:"Name of a session that stays open."`
	Run      string        `key:"run,required" min:"1" doc:"The statements."`
	// Background lets the step end without waiting for the statements, which may need a held worker's lock. Their result is
	// ignored. Only a search sets it.
	Background bool
	Changes    *int `key:"changes" min:"0" doc:"How many rows the last statement must change. Default: at least 1."`
}

// Traits returns the step's properties.
func (*SQL) Traits() scenario.Traits { return scenario.NeedsProgress | scenario.GivesWork }

// Doc returns the step's description for the language reference.
func (*SQL) Doc() string { return "Run SQL directly, not through a worker." }

// StoryText returns the statements on one line.
func (s *SQL) StoryText() string { return strings.Join(strings.Fields(s.Run), " ") }

// Plan checks that the system has the database.
func (s *SQL) Plan(p *scenario.Plan) {
	p.Database(s.At, s.Database)
	if target, found := p.System.StoreOf(s.Database); found && target.Kind.Server != "" && !target.Kind.SQL {
		p.Problemf(s.At, "%s takes no SQL: run a program that makes this change", target.Kind.Name)
	}
}

// Do runs the statements. The scenario is inconclusive if the server refuses one, if the time runs out, or if the last
// INSERT, UPDATE or DELETE does not change as many rows as expected.
func (s *SQL) Do(ctx context.Context, fx *fixture.Fixture) ([]report.Entry, error) {
	if s.Background {
		s.runInBackground(fx)
		return nil, nil
	}
	var change *store.Change
	var err error
	fx.Time.During(ctx, func(during context.Context) {
		change, err = fx.Stores.Get(s.Database).(store.Sessions).Exec(during, s.Session, s.Run)
		if err != nil && during.Err() != nil {
			err = fixture.Inconclusive{Reason: fmt.Sprintf("sql did not end: %v", context.Cause(during))}
		}
	})
	var reason string
	switch rejected, isRejected := errors.AsType[store.Rejected](err); {
	case isRejected:
		reason = "sql: " + rejected.Error()
	case errors.As(err, new(fixture.Inconclusive)):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("sql: %w", err)
	case change == nil && s.Changes != nil:
		reason = "sql: changes is given, but there is no INSERT, UPDATE or DELETE"
	case change != nil && s.Changes == nil && change.Rows == 0:
		reason = fmt.Sprintf("sql: %s changed no row; if you expect that, add changes: 0", change.Summary)
	case change != nil && s.Changes != nil && change.Rows != *s.Changes:
		reason = fmt.Sprintf("sql: %s changed %d rows, not %d", change.Summary, change.Rows, *s.Changes)
	default:
		return nil, nil
	}
	return nil, fixture.Inconclusive{Reason: reason}
}

// runInBackground runs the statements in a session of their own. If the server rejects them, as it does the victim of a
// deadlock, they run once more.
func (s *SQL) runInBackground(fx *fixture.Fixture) {
	sessions, name := fx.Stores.Get(s.Database).(store.Sessions), cmp.Or(s.Session, fileAndLine(s.At))
	fx.Time.During(context.Background(), func(ctx context.Context) {
		_, _ = sessions.Exec(ctx, name, "select 1") // opens the session, which is not safe in the background
	})
	fx.Go(func(ctx context.Context) {
		if _, err := sessions.Exec(ctx, name, s.Run); errors.As(err, new(store.Rejected)) {
			_, _ = sessions.Exec(ctx, name, "rollback")
			_, _ = sessions.Exec(ctx, name, s.Run)
		}
	})
}
