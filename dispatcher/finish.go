package dispatcher

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// finish records the call's outcome. After an error it retries once, reconnecting if needed. The retry detects a COMMIT
// that succeeded but whose reply was lost.
func (d *Dispatcher) finish(ctx context.Context, held *claim, seen Observation) (Result, error) {
	decided := judge(seen, held.situation)
	result, err := d.finishOnce(ctx, held, seen, decided)
	if err != nil {
		result, err = d.finishOnce(ctx, held, seen, decided)
	}
	if err != nil {
		return "", fmt.Errorf("finish task %d (outcome %s; it is claimed again when its lease ends): %w",
			held.TaskID, seen.Outcome, err)
	}
	return result, nil
}

// finishOnce updates the task and its attempt row in one transaction.
func (d *Dispatcher) finishOnce(
	ctx context.Context, held *claim, seen Observation, decided verdict,
) (Result, error) {
	result := Result(decided.State)
	err := pgx.BeginTxFunc(ctx, d.database, program.ReadCommitted(), func(tx pgx.Tx) error {
		changed, err := d.updateTask(ctx, tx, held, seen, decided)
		if err != nil {
			return err
		}
		if changed > 0 {
			return writeOutcome(ctx, tx, held, seen)
		}
		superseded, err := wasSuperseded(ctx, tx, held)
		if err != nil || !superseded {
			return err
		}
		result = Stale
		return writeLateOutcome(ctx, tx, held, seen)
	})
	return result, err
}

// updateTask writes the task's new state, but only if it is still SENDING with this attempt's token. A NULL delay makes
// next_attempt_at NULL.
func (d *Dispatcher) updateTask(
	ctx context.Context, tx pgx.Tx, held *claim, seen Observation, decided verdict,
) (int64, error) {
	tag, err := tx.Exec(ctx, `
		UPDATE delivery_task
		   SET state = $3, outcome_uncertain = $4, needs_review = $5,
		       provider_msg_id = coalesce($6, provider_msg_id), last_error = $7,
		       lease_owner = NULL, lease_until = NULL,
		       next_attempt_at = now() + make_interval(secs => $8::float8 / 1000),
		       updated_at = now()
		 WHERE id = $1 AND state = 'SENDING' AND attempt_token = $2`,
		held.TaskID, held.Token, decided.State, decided.Uncertain, decided.Parked,
		orNull(seen.MessageID), lastError(seen), d.nextDelay(decided))
	if err != nil {
		return 0, fmt.Errorf("update task %d: %w", held.TaskID, err)
	}
	return tag.RowsAffected(), nil
}

// nextDelay returns the milliseconds until the next attempt, or nil if there is none.
func (d *Dispatcher) nextDelay(decided verdict) *float64 {
	if !decided.scheduled() {
		return nil
	}
	delay := d.settings.RetryDelay
	if decided.Wait > 0 {
		delay = decided.Wait
	}
	millis := program.Milliseconds(delay)
	return &millis
}

// lastError is nil after an acceptance.
func lastError(seen Observation) *string {
	if seen.Outcome.acceptance() {
		return nil
	}
	text := string(seen.Outcome)
	if seen.Detail != "" {
		text += ": " + seen.Detail
	}
	return &text
}

// writeOutcome records this attempt's outcome. It never overwrites one.
func writeOutcome(ctx context.Context, tx pgx.Tx, held *claim, seen Observation) error {
	_, err := tx.Exec(ctx, `
		UPDATE delivery_attempt
		   SET outcome = $2, provider_msg_id = $3, found_count = $4, detail = $5, finished_at = now()
		 WHERE attempt_token = $1 AND outcome IS NULL`,
		held.Token, seen.Outcome, orNull(seen.MessageID), foundCount(seen), orNull(seen.Detail))
	if err != nil {
		return fmt.Errorf("write the outcome of an attempt of task %d: %w", held.TaskID, err)
	}
	return nil
}

// foundCount is nil unless a query succeeded.
func foundCount(seen Observation) *int {
	if seen.Outcome != QueryFound && seen.Outcome != QueryNotFound {
		return nil
	}
	return &seen.Found
}

// wasSuperseded finds out why updateTask changed nothing. If the attempt has no outcome, or LEASE_EXPIRED, it lost the
// task. Any other outcome means that this finish already committed, and the reply was lost.
func wasSuperseded(ctx context.Context, tx pgx.Tx, held *claim) (bool, error) {
	var outcome Outcome
	err := tx.QueryRow(ctx, `
		SELECT coalesce(outcome, '') FROM delivery_attempt WHERE attempt_token = $1`, held.Token,
	).Scan(&outcome)
	if errors.Is(err, pgx.ErrNoRows) {
		return false, fmt.Errorf("the attempt of task %d is not on record any more", held.TaskID)
	}
	if err != nil {
		return false, fmt.Errorf("read the attempt of task %d: %w", held.TaskID, err)
	}
	return outcome == "" || outcome == LeaseExpired, nil
}

// writeLateOutcome records a superseded attempt's outcome without changing the task.
func writeLateOutcome(ctx context.Context, tx pgx.Tx, held *claim, seen Observation) error {
	_, err := tx.Exec(ctx, `
		UPDATE delivery_attempt
		   SET late_outcome = $2, late_msg_id = $3, late_found_count = $4, late_at = now()
		 WHERE attempt_token = $1 AND late_outcome IS NULL`,
		held.Token, seen.Outcome, orNull(seen.MessageID), foundCount(seen))
	if err != nil {
		return fmt.Errorf("write the late outcome of an attempt of task %d: %w", held.TaskID, err)
	}
	return nil
}
