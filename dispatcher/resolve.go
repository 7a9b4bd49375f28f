package dispatcher

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// ResolveManually records an operator's decision on a parked task. It returns ErrInvalid unless finalState is Sent or
// Failed. rows is 1, or 0 if the task is not parked. Only one of several concurrent calls changes the task: the others
// wait for its lock, and then no longer match.
func (d *Dispatcher) ResolveManually(
	ctx context.Context, taskID int64, finalState State, note string,
) (rows int64, err error) {
	if finalState != Sent && finalState != Failed {
		return 0, fmt.Errorf("%w: a task is resolved as SENT or FAILED, not %q", ErrInvalid, finalState)
	}
	err = pgx.BeginTxFunc(ctx, d.database, program.ReadCommitted(), func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `
			WITH settled AS (
				UPDATE delivery_task
				   SET state = $2, needs_review = false, outcome_uncertain = false,
				       next_attempt_at = NULL, updated_at = now()
				 WHERE id = $1 AND state = 'UNKNOWN' AND needs_review
				RETURNING id)
			INSERT INTO delivery_attempt
			       (task_id, attempt_token, worker, action, outcome, note, finished_at)
			SELECT id, $3, $4, 'NONE', 'MANUAL_' || $2, $5, now() FROM settled`,
			taskID, finalState, rand.Text(), d.settings.Name, note)
		rows = tag.RowsAffected()
		return err
	})
	if err != nil {
		return 0, fmt.Errorf("resolve task %d as %s: %w", taskID, finalState, err)
	}
	return rows, nil
}
