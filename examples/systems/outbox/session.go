package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// begin starts a Read Committed transaction, which this package's locking relies on.
func begin(ctx context.Context, database program.Database) (pgx.Tx, error) {
	tx, err := database.BeginTx(ctx, program.ReadCommitted())
	if err != nil {
		return nil, fmt.Errorf("begin a transaction: %w", err)
	}
	return tx, nil
}

// rollbackLimit keeps a rollback from hanging on an unresponsive server.
const rollbackLimit = 5 * time.Second

// rollBack does nothing after a commit. It ignores errors, because the server rolls back anyway when the connection
// closes.
func rollBack(ctx context.Context, tx pgx.Tx) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackLimit)
	defer cancel()
	_ = tx.Rollback(ctx)
}
