package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// Books holds the totals of the three databases.
type Books struct {
	Contracts, Unsent, Sent    int64
	Deliveries, Acked, Unacked int64
	Dead, Redriven             int64 // dead letters: waiting, and resent
	Conflicts                  int64 // dead letters of either kind that are payload conflicts
	Inbox                      int64
	Ledger                     string // the account's amount; 0 when it has none

	lost   []string // ids that are marked sent but have no delivery
	booked string   // the sum of acknowledged amounts, counting each message id once
}

// ErrOutOfBalance means that the databases disagree.
var ErrOutOfBalance = errors.New("out of balance")

// Audit reads the totals. It takes a separate snapshot of each database, so it is exact only if no worker is active.
func Audit(ctx context.Context, sender, queue, receiver program.Database) (Books, error) {
	var books Books
	var sent []string
	err := inSnapshot(ctx, sender, func(tx pgx.Tx) (err error) {
		sent, err = books.readSender(ctx, tx)
		return err
	})
	if err != nil {
		return Books{}, fmt.Errorf("audit the sender: %w", err)
	}
	err = inSnapshot(ctx, queue, func(tx pgx.Tx) error { return books.readQueue(ctx, tx, sent) })
	if err != nil {
		return Books{}, fmt.Errorf("audit the queue: %w", err)
	}
	err = inSnapshot(ctx, receiver, func(tx pgx.Tx) error { return books.readReceiver(ctx, tx) })
	if err != nil {
		return Books{}, fmt.Errorf("audit the receiver: %w", err)
	}
	return books, nil
}

// AtRest reports whether nothing is unsent or unacknowledged.
func (b Books) AtRest() bool { return b.Unsent == 0 && b.Unacked == 0 }

// Balance returns ErrOutOfBalance if a message is marked sent but has no delivery. At rest, the ledger must also equal
// the sum of acknowledged amounts, counting each message id once.
func (b Books) Balance() error {
	var wrong []string
	if len(b.lost) > 0 {
		wrong = append(wrong, "marked sent and never delivered: "+strings.Join(b.lost, ", "))
	}
	if b.AtRest() && b.Ledger != b.booked {
		wrong = append(wrong, fmt.Sprintf("the ledger holds %s, and %s was acknowledged",
			b.Ledger, b.booked))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("%w: %s", ErrOutOfBalance, strings.Join(wrong, "; "))
	}
	return nil
}

func inSnapshot(ctx context.Context, database program.Database, read func(pgx.Tx) error) error {
	tx, err := database.BeginTx(ctx, pgx.TxOptions{
		IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly,
	})
	if err != nil {
		return fmt.Errorf("begin a snapshot: %w", err)
	}
	defer rollBack(ctx, tx)
	return read(tx)
}

// readSender returns the ids of the messages that are marked sent.
func (b *Books) readSender(ctx context.Context, tx pgx.Tx) (sent []string, err error) {
	err = tx.QueryRow(ctx, `
		SELECT (SELECT count(*) FROM contract),
		       count(*) FILTER (WHERE sent_at IS NULL), count(sent_at),
		       coalesce(array_agg(msg_id ORDER BY position) FILTER (WHERE sent_at IS NOT NULL), '{}')
		  FROM outbox`).Scan(&b.Contracts, &b.Unsent, &b.Sent, &sent)
	return sent, err
}

// readQueue also looks for the deliveries of messages that are marked sent.
func (b *Books) readQueue(ctx context.Context, tx pgx.Tx, sent []string) error {
	var delivered []string
	err := tx.QueryRow(ctx, `
		SELECT count(*), count(acked_at),
		       count(*) FILTER (WHERE acked_at IS NULL AND buried_at IS NULL),
		       coalesce(array_agg(DISTINCT msg_id), '{}'),
		       (SELECT coalesce(trim_scale(sum(amount)), 0)::text
		          FROM (SELECT DISTINCT ON (msg_id) amount
		                  FROM delivery WHERE acked_at IS NOT NULL
		                 ORDER BY msg_id, delivery_id) AS message)
		  FROM delivery`).Scan(&b.Deliveries, &b.Acked, &b.Unacked, &delivered, &b.booked)
	if err != nil {
		return err
	}
	for _, id := range sent {
		if !slices.Contains(delivered, id) {
			b.lost = append(b.lost, id)
		}
	}
	return tx.QueryRow(ctx, `
		SELECT count(*) FILTER (WHERE redriven_at IS NULL), count(redriven_at),
		       count(*) FILTER (WHERE reason = 'CONFLICT')
		  FROM dead_letter`).Scan(&b.Dead, &b.Redriven, &b.Conflicts)
}

func (b *Books) readReceiver(ctx context.Context, tx pgx.Tx) error {
	return tx.QueryRow(ctx, `
		SELECT (SELECT count(*) FROM inbox),
		       coalesce((SELECT trim_scale(amount)::text FROM ledger WHERE account = $1), '0')`,
		account).Scan(&b.Inbox, &b.Ledger)
}
