package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"lostreply/examples/systems/program"
)

// Inbox books amounts in the database of schema/receiver.sql. It is as safe for concurrent use as its Database.
type Inbox struct{ database program.Database }

const account = "contracts"

// NewInbox returns an Inbox that uses the database.
func NewInbox(database program.Database) *Inbox { return &Inbox{database: database} }

// Receive books a message. For a known id it returns DUPLICATE, or ErrConflict if the payload differs. For a malformed
// payload it returns ErrUnreadable. After any other error the message may have been booked; it is safe to retry.
func (i *Inbox) Receive(ctx context.Context, message Message) (Result, error) {
	if err := message.check(); err != nil {
		return "", err
	}
	result, err := i.book(ctx, message)
	if lostTheRace(err) {
		// Another consumer committed between the lookup and the insert. Its row is visible now.
		result, err = i.book(ctx, message)
	}
	if err != nil {
		return "", fmt.Errorf("receive message %s: %w", message.ID, err)
	}
	return result, nil
}

// book writes the message's id and amount in one transaction.
func (i *Inbox) book(ctx context.Context, message Message) (Result, error) {
	tx, err := begin(ctx, i.database)
	if err != nil {
		return "", err
	}
	defer rollBack(ctx, tx)
	if known, err := i.lookUp(ctx, tx, message); known || err != nil {
		return Duplicate, err
	}
	if err := i.remember(ctx, tx, message); err != nil {
		return "", err
	}
	if err := i.addToLedger(ctx, tx, message); err != nil {
		return "", err
	}
	if err := tx.Commit(ctx); err != nil {
		return "", fmt.Errorf("commit the booking: %w", err)
	}
	return Booked, nil
}

// lookUp reports whether the message was processed, and returns ErrConflict if the payload differs. Payloads are
// compared as jsonb: field order doesn't matter, and 25, 25.0 and 2.5e1 are equal.
func (i *Inbox) lookUp(ctx context.Context, tx pgx.Tx, message Message) (bool, error) {
	var processed string
	var same bool
	err := tx.QueryRow(ctx, `SELECT payload::text, payload = $2::jsonb FROM inbox WHERE msg_id = $1`,
		message.ID, message.Payload).Scan(&processed, &same)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("look the message up: %w", err)
	case !same:
		return true, fmt.Errorf("%w: message %s was processed as %s and came again as %s",
			ErrConflict, message.ID, processed, message.Payload)
	}
	return true, nil
}

// remember inserts the message's id. It waits for a concurrent insert of the same id, and fails on
// the unique constraint if that one was committed.
func (i *Inbox) remember(ctx context.Context, tx pgx.Tx, message Message) error {
	_, err := tx.Exec(ctx, `INSERT INTO inbox (msg_id, payload) VALUES ($1, $2::jsonb)`,
		message.ID, message.Payload)
	if err != nil {
		return fmt.Errorf("insert into the inbox: %w", err)
	}
	return nil
}

func (i *Inbox) addToLedger(ctx context.Context, tx pgx.Tx, message Message) error {
	_, err := tx.Exec(ctx, `
		INSERT INTO ledger (account, amount) VALUES ($1, ($2::jsonb ->> 'amount')::numeric)
		    ON CONFLICT (account) DO UPDATE SET amount = ledger.amount + excluded.amount`,
		account, message.Payload)
	if err != nil {
		return fmt.Errorf("book to account %s: %w", account, err)
	}
	return nil
}

// uniqueViolation is the SQLSTATE of a unique constraint (PostgreSQL documentation, appendix A).
const uniqueViolation = "23505"

func lostTheRace(err error) bool {
	var refused *pgconn.PgError
	return errors.As(err, &refused) && refused.Code == uniqueViolation &&
		refused.TableName == "inbox"
}

// Purge deletes inbox rows older than retention, and returns their number. A purged message is booked again if it is
// redelivered. So retention must exceed the time that any message spends in transit or as a dead letter.
func (i *Inbox) Purge(ctx context.Context, retention time.Duration) (int64, error) {
	if retention < 0 {
		return 0, fmt.Errorf("%w: retention %s is below 0", ErrInvalid, retention)
	}
	tx, err := begin(ctx, i.database)
	if err != nil {
		return 0, err
	}
	defer rollBack(ctx, tx)
	tag, err := tx.Exec(ctx, `
		DELETE FROM inbox WHERE processed_at < now() - make_interval(secs => $1::float8 / 1000)`,
		program.Milliseconds(retention))
	if err == nil {
		err = tx.Commit(ctx)
	}
	if err != nil {
		return 0, fmt.Errorf("purge the inbox: %w", err)
	}
	return tag.RowsAffected(), nil
}
