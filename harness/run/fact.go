package run

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"lostreply/harness/check"
	"lostreply/harness/scenario/yaml"
)

// Fact reads the fact with this name. Its error is Inconclusive if the query fails.
//
// Inside InSnapshot, Fact reads from the snapshot, and repeats its first result for each SQL fact. A second query could
// give another result, because a snapshot does not cover everything, such as locks. If fresh is true, Fact reads the
// current state instead.
func (fx *Fixture) Fact(ctx context.Context, name string, fresh bool) (check.Table, error) {
	table, err := fx.readFact(ctx, name, fresh, readTable)
	if err != nil && ctx.Err() != nil {
		// Say why the context ended. For example, the query waited for a lock until the deadline.
		err = context.Cause(ctx)
	}
	if err != nil {
		err = Inconclusive{Reason: fmt.Sprintf("fact %s could not be read: %v", name, err)}
	}
	return table, err
}

// ShowsFacts reports whether a failed check should list all facts.
func (fx *Fixture) ShowsFacts() bool { return !fx.shared.options.HideFacts }

// FactInSavepoint is like Fact, but the snapshot can still be used if the query fails.
func (fx *Fixture) FactInSavepoint(ctx context.Context, name string, fresh bool) (check.Table, error) {
	return fx.readFact(ctx, name, fresh, readInSavepoint)
}

func (fx *Fixture) readFact(
	ctx context.Context, name string, fresh bool,
	read func(context.Context, querier, string) (check.Table, error),
) (check.Table, error) {
	if cached, found := fx.snapshotFacts[name]; found && !fresh {
		return cached, nil
	}
	definition, _ := fx.system.Facts.Get(name)
	if len(definition.Redis) > 0 {
		return fx.redis.Read(ctx, definition.Redis...) // Redis has no snapshots
	}
	reader, err := fx.reader(ctx, definition.Database, fresh)
	if err != nil {
		return check.Table{}, err
	}
	table, err := read(ctx, reader, definition.SQL)
	if err == nil && fx.snapshotFacts != nil && !fresh {
		fx.snapshotFacts[name] = table
	}
	return table, err
}

// reader returns the querier for a database's facts: the snapshot if there is one, unless fresh is true.
func (fx *Fixture) reader(ctx context.Context, database yaml.Text, fresh bool) (querier, error) {
	snapshot := fx.snapshots[fx.system.DatabaseOf(database)]
	if snapshot != nil && !fresh {
		return snapshot, nil
	}
	if snapshot != nil { // the snapshot occupies the default session, so use another one
		connection, err := fx.Session(ctx, database, freshSession)
		return readOnly{connection}, err
	}
	connection, err := fx.DefaultSession(ctx, database)
	return readOnly{connection}, err
}

// readInSavepoint wraps the query in a savepoint if the reader is a transaction, so that an error does not abort it.
func readInSavepoint(ctx context.Context, reader querier, sql string) (check.Table, error) {
	outer, ok := reader.(pgx.Tx)
	if !ok {
		return readTable(ctx, reader, sql)
	}
	inner, err := outer.Begin(ctx)
	if err != nil {
		return check.Table{}, err
	}
	table, err := readTable(ctx, inner, sql)
	if rollbackErr := inner.Rollback(ctx); err == nil {
		err = rollbackErr
	}
	return table, err
}

// freshSession is the session that reads the current state while the default session has a snapshot open.
const freshSession = "(fresh)"

// InSnapshot calls judge. Until judge returns, Fact reads from one snapshot of each database. So all facts are from the
// same moment, even if workers go on.
func (fx *Fixture) InSnapshot(ctx context.Context, judge func() error) error {
	fx.snapshots, fx.snapshotFacts = map[string]pgx.Tx{}, map[string]check.Table{}
	defer func() { fx.snapshots, fx.snapshotFacts = nil, nil }()
	return fx.openSnapshots(ctx, slices.Sorted(maps.Keys(fx.databases)), judge)
}

func (fx *Fixture) openSnapshots(ctx context.Context, names []string, judge func() error) error {
	if len(names) == 0 {
		return judge()
	}
	connection, err := fx.DefaultSession(ctx, yaml.Text{Value: names[0]})
	if err != nil {
		return err
	}
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	return pgx.BeginTxFunc(ctx, connection, options, func(tx pgx.Tx) error {
		fx.snapshots[names[0]] = tx
		return fx.openSnapshots(ctx, names[1:], judge)
	})
}

// Rows runs a query in the system's only database: in the snapshot if there is one. The query can't write.
func (fx *Fixture) Rows(ctx context.Context, sql string) (check.Table, error) {
	reader, err := fx.reader(ctx, yaml.Text{}, false)
	if err != nil {
		return check.Table{}, err
	}
	return readTable(ctx, reader, sql)
}
