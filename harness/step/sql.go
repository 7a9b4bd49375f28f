package step

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/harness/report"
	"lostreply/harness/run"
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
	Changes  *int          `key:"changes" min:"0" doc:"How many rows the last statement must change. Default: at least 1."`
}

// Doc is the step's line in the reference.
func (*SQL) Doc() string { return "Run SQL directly, not through a worker." }

// StoryText returns the statements on one line.
func (s *SQL) StoryText() string { return strings.Join(strings.Fields(s.Run), " ") }

// Plan checks that the system has the database.
func (s *SQL) Plan(p *scenario.Plan) { p.Database(s.At, s.Database) }

// Do runs the statements.
func (s *SQL) Do(ctx context.Context, fx *run.Fixture) ([]report.Entry, error) {
	connection, err := fx.Session(ctx, s.Database, s.Session)
	if err != nil {
		return nil, err
	}
	results, err := connection.PgConn().Exec(ctx, s.Run).ReadAll()
	if err != nil {
		return nil, inconclusiveSQL(ctx, err)
	}
	return nil, s.checkRowCount(results)
}

// inconclusiveSQL returns run.Inconclusive if PostgreSQL refused a statement, or if the time ran out.
func inconclusiveSQL(ctx context.Context, err error) error {
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return run.Inconclusive{Reason: fmt.Sprintf("sql: %s (SQLSTATE %s)", pgErr.Message, pgErr.Code)}
	}
	if ctx.Err() != nil {
		return run.Inconclusive{Reason: fmt.Sprintf("sql did not end: %v", context.Cause(ctx))}
	}
	return fmt.Errorf("sql: %w", err)
}

// checkRowCount returns run.Inconclusive if the last INSERT, UPDATE or DELETE did not change as many rows as
// expected.
func (s *SQL) checkRowCount(results []*pgconn.Result) error {
	for _, result := range slices.Backward(results) {
		tag := result.CommandTag
		if !tag.Insert() && !tag.Update() && !tag.Delete() {
			continue
		}
		rows := tag.RowsAffected()
		switch {
		case s.Changes == nil && rows == 0:
			return run.Inconclusive{Reason: fmt.Sprintf(
				"sql: %s changed no row; if you expect that, add changes: 0", tag)}
		case s.Changes != nil && rows != int64(*s.Changes):
			return run.Inconclusive{Reason: fmt.Sprintf("sql: %s changed %d rows, not %d", tag, rows, *s.Changes)}
		}
		return nil
	}
	if s.Changes != nil {
		return run.Inconclusive{Reason: "sql: changes is given, but there is no INSERT, UPDATE or DELETE"}
	}
	return nil
}
