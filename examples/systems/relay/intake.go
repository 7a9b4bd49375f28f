package relay

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// Intake admits events. It is not safe for concurrent use, but several can share a database.
type Intake struct {
	database program.Database
	contract *Contract
}

// Admission is the result of Push.
type Admission struct {
	// Item is the item's id; empty when the event has none.
	Item string
	// Refused and Detail say why the event was refused. Both are empty if it was admitted.
	Refused Reason
	Detail  string
	// Repeated means that the same event was already queued.
	Repeated bool
}

// OpenIntake returns an Intake. It creates the queue and the contract's tenants if they don't exist.
func OpenIntake(ctx context.Context, database program.Database, contract *Contract) (*Intake, error) {
	err := pgx.BeginTxFunc(ctx, database, program.ReadCommitted(), func(tx pgx.Tx) error {
		if err := makeQueue(ctx, tx, contract.QueueSizeBytes); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `
			INSERT INTO tenant (name) SELECT unnest($1::text[]) ORDER BY 1
			    ON CONFLICT (name) DO NOTHING`, contract.Tenants)
		if err != nil {
			return fmt.Errorf("write the contract's tenants: %w", err)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("open the intake: %w", err)
	}
	return &Intake{database, contract}, nil
}

// Push offers an event and updates the counters in one transaction. After an error nothing is saved, unless only the
// reply to the COMMIT was lost. It is safe to retry, because Push detects duplicates.
func (i *Intake) Push(ctx context.Context, body []byte) (Admission, error) {
	e, wrong := readEvent(body, i.contract)
	var result Admission
	err := pgx.BeginTxFunc(ctx, i.database, program.ReadCommitted(), func(tx pgx.Tx) (err error) {
		counted := changes{{pushed, 1}}
		if wrong == nil {
			result, wrong, err = i.admit(ctx, tx, e, &counted)
			if err != nil {
				return err
			}
		}
		if wrong != nil {
			result = Admission{Refused: wrong.reason, Detail: wrong.detail}
			counted.refuse(wrong.reason)
		}
		return counted.write(ctx, tx, e.tenant)
	})
	if err != nil {
		return Admission{}, fmt.Errorf("push an event of tenant %q: %w", e.tenant, err)
	}
	return result, nil
}

// admit runs the four steps of admission. The tenant stays locked until the commit, so two relays can't both take its
// last slot.
func (i *Intake) admit(
	ctx context.Context, tx pgx.Tx, e *event, counted *changes,
) (Admission, *fault, error) {
	unacked, err := lockAndCount(ctx, tx, e.tenant)
	if err != nil {
		return Admission{}, nil, err
	}
	if unacked >= i.contract.UnackedLimit {
		return Admission{}, faultOf(TenantOverlimit, "tenant %s has %d unacked items of at most %d",
			e.tenant, unacked, i.contract.UnackedLimit), nil
	}
	actual, err := capacityOf(ctx, tx)
	if err != nil {
		return Admission{}, nil, err
	}
	if actual != i.capacity() {
		counted.add(capacityMismatch, 1)
	}
	if wrong := e.validate(i.contract); wrong != nil {
		return Admission{}, wrong, nil
	}
	repeated, wrong, err := findEarlier(ctx, tx, e)
	if err != nil || wrong != nil || repeated {
		if repeated {
			counted.add(eventsRepeated, 1)
		}
		return Admission{Item: e.id(), Repeated: repeated}, wrong, err
	}
	wrong, err = i.write(ctx, tx, e, unacked, counted)
	return Admission{Item: e.id()}, wrong, err
}

// capacity returns the effective capacity, not the requested one.
func (i *Intake) capacity() int64 { return i.contract.QueueSizeBytes }

// write offers the event to the queue, and counts the bytes written or dropped.
func (i *Intake) write(
	ctx context.Context, tx pgx.Tx, e *event, unacked int64, counted *changes,
) (*fault, error) {
	offered := int64(len(e.body))
	counted.add(offeredBytes, offered)
	taken, err := writeItem(ctx, tx, e, i.contract.UnackedLimit)
	if err != nil {
		return nil, err
	}
	if taken != offered {
		counted.add(droppedEntries, 1)
		counted.add(droppedBytes, offered-taken)
		return faultOf(QueueFull, "the queue took %d of %d bytes", taken, offered), nil
	}
	counted.add(writtenBytes, taken)
	if unacked >= i.contract.UnackedLimit {
		counted.add(overlimitPushes, 1)
	}
	counted.add(unackedPeak, unacked+1)
	return nil, nil
}

// lockAndCount locks a tenant and counts its unacked rows.
func lockAndCount(ctx context.Context, tx pgx.Tx, tenant string) (int64, error) {
	_, err := tx.Exec(ctx, `SELECT FROM tenant WHERE name = $1 FOR UPDATE`, tenant)
	if err != nil {
		return 0, fmt.Errorf("lock tenant %s: %w", tenant, err)
	}
	var unacked int64
	err = tx.QueryRow(ctx, `
		SELECT count(*) FROM item WHERE tenant = $1 AND acked_as IS NULL`, tenant).Scan(&unacked)
	if err != nil {
		return 0, fmt.Errorf("count the unacked items of tenant %s: %w", tenant, err)
	}
	return unacked, nil
}
