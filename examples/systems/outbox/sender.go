package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// Sender accepts contracts into the database of schema/sender.sql. It is as safe for concurrent use as its Database.
type Sender struct{ database program.Database }

// NewSender returns a Sender that uses the database.
func NewSender(database program.Database) *Sender { return &Sender{database: database} }

// ErrInvalid reports invalid arguments.
var ErrInvalid = errors.New("invalid request")

// Contract is a contract to accept, with the id for its message.
type Contract struct {
	ID        string
	Amount    string // a decimal number above 0
	MessageID string
}

func (c Contract) validate() error {
	if c.ID == "" || c.MessageID == "" {
		return fmt.Errorf("%w: a contract and its message need ids", ErrInvalid)
	}
	return nil
}

// Accept writes the contract and its outbox message in one transaction, unless they exist. It returns ErrConflict if
// the contract exists with a different amount or message id, and ErrInvalid if an id is missing. After any other error,
// both or neither were written; it is safe to retry.
func (s *Sender) Accept(ctx context.Context, contract Contract) (created bool, err error) {
	if err := contract.validate(); err != nil {
		return false, err
	}
	created, err = s.accept(ctx, contract)
	if err != nil {
		return false, fmt.Errorf("accept contract %s: %w", contract.ID, err)
	}
	return created, nil
}

func (s *Sender) accept(ctx context.Context, contract Contract) (bool, error) {
	tx, err := begin(ctx, s.database)
	if err != nil {
		return false, err
	}
	defer rollBack(ctx, tx)
	created, err := insertContract(ctx, tx, contract)
	if err != nil {
		return false, err
	}
	if !created {
		return false, compareAccepted(ctx, tx, contract)
	}
	if err := insertMessage(ctx, tx, contract); err != nil {
		return false, err
	}
	if err := tx.Commit(ctx); err != nil {
		return false, fmt.Errorf("commit: %w", err)
	}
	return true, nil
}

// insertContract waits for a concurrent insert of the same contract and reports whether this one won.
func insertContract(ctx context.Context, tx pgx.Tx, contract Contract) (bool, error) {
	tag, err := tx.Exec(ctx, `
		INSERT INTO contract (id, amount) VALUES ($1, $2::numeric) ON CONFLICT (id) DO NOTHING`,
		contract.ID, contract.Amount)
	if err != nil {
		return false, fmt.Errorf("insert the contract: %w", err)
	}
	return tag.RowsAffected() > 0, nil
}

func insertMessage(ctx context.Context, tx pgx.Tx, contract Contract) error {
	_, err := tx.Exec(ctx, `
		INSERT INTO outbox (msg_id, contract_id, amount) VALUES ($1, $2, $3::numeric)`,
		contract.MessageID, contract.ID, contract.Amount)
	if err != nil {
		return fmt.Errorf("insert the outbox message: %w", err)
	}
	return nil
}

// compareAccepted returns ErrConflict if the stored contract differs.
func compareAccepted(ctx context.Context, tx pgx.Tx, contract Contract) error {
	var amount, messageID string
	var same bool
	err := tx.QueryRow(ctx, `
		SELECT c.amount::text, o.msg_id, c.amount = $2::numeric AND o.msg_id = $3
		  FROM contract c JOIN outbox o ON o.contract_id = c.id
		 WHERE c.id = $1`, contract.ID, contract.Amount, contract.MessageID,
	).Scan(&amount, &messageID, &same)
	if err != nil {
		return fmt.Errorf("read the contract that was there: %w", err)
	}
	if !same {
		return fmt.Errorf("%w: it was accepted with amount %s and message %s, not with %s and %s",
			ErrConflict, amount, messageID, contract.Amount, contract.MessageID)
	}
	return nil
}
