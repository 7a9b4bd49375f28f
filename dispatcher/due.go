package dispatcher

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// dueTask is a task as the claim finds it.
type dueTask struct {
	ID               int64
	Channel          string
	Token            string // of the attempt that holds or last held it
	Attempts         int
	MaxAttempts      int
	OutcomeUncertain bool
	LeaseExpired     bool
	Enabled          bool
	PreferredAddress string // empty when the user gave none
	Body             string
	Expired          bool
}

// selectDue locks the task that has been due longest, so that none starves. It skips locked rows, and returns nil if no
// task is due. It scans the index on due_at, so settled, parked and future tasks cost nothing.
//
// Two tricks keep the planner on that index. The statement is planned each time, because a plan cached for empty tables
// would later scan them in full. And coalesce hides the channel filter: without statistics, the planner expects it to
// match almost nothing, and prefers to read and sort the whole table.
func selectDue(ctx context.Context, tx pgx.Tx, channels []string) (*dueTask, error) {
	var due dueTask
	err := tx.QueryRow(ctx, `
		SELECT t.id, t.channel, coalesce(t.attempt_token, ''), t.attempt_count, t.max_attempts,
		       t.outcome_uncertain, t.state = 'SENDING' AS lease_expired,
		       coalesce(p.enabled, false), coalesce(p.address, ''),
		       n.body, n.expires_at <= now() AS expired
		  FROM delivery_task t
		  JOIN notification n ON n.id = t.notification_id
		  LEFT JOIN channel_pref p ON p.user_id = n.user_id AND p.channel = t.channel
		 WHERE t.due_at <= now()
		   AND (t.state <> 'SENDING' OR t.lease_until < now())
		   AND coalesce(t.channel = ANY ($1::text[]), false)
		 ORDER BY t.due_at, t.id
		 LIMIT 1
		   FOR UPDATE OF t SKIP LOCKED`, pgx.QueryExecModeExec, channels,
	).Scan(&due.ID, &due.Channel, &due.Token, &due.Attempts, &due.MaxAttempts,
		&due.OutcomeUncertain, &due.LeaseExpired, &due.Enabled, &due.PreferredAddress,
		&due.Body, &due.Expired)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("look for a due task: %w", err)
	}
	return &due, nil
}
