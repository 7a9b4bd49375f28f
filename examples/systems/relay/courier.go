package relay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// Settings configure a courier. They are not part of the contract.
type Settings struct {
	// Timeout limits the wait for the sink's reply, counted from when the request was sent.
	Timeout time.Duration
	// Redelivery is the time from a claim until an unacked item is due again. It must exceed Timeout plus
	// program.RequestAllowance, or two relays could deliver an item at once.
	Redelivery time.Duration
	// ParkAfter is the number of permanent refusals that parks an item; at least 1.
	ParkAfter int
}

// ErrSettings reports invalid settings.
var ErrSettings = errors.New("courier settings")

func (s Settings) validate() error {
	switch {
	case s.Timeout <= 0:
		return fmt.Errorf("%w: timeout %v must be above 0", ErrSettings, s.Timeout)
	case s.Redelivery <= s.Timeout+program.RequestAllowance:
		return fmt.Errorf("%w: redelivery %v must be longer than a call, up to %v with a timeout of %v, "+
			"or an item is delivered again while a call for it lasts", ErrSettings, s.Redelivery,
			s.Timeout+program.RequestAllowance, s.Timeout)
	case s.ParkAfter < 1:
		return fmt.Errorf("%w: park-after %d must be at least 1", ErrSettings, s.ParkAfter)
	}
	return nil
}

// Courier delivers items and records ACKs. It is not safe for concurrent use, but several can share a database.
type Courier struct {
	database program.Database
	sink     *Sink
	settings Settings
}

// NewCourier returns a Courier, or ErrSettings.
func NewCourier(database program.Database, sink *Sink, settings Settings) (*Courier, error) {
	if err := settings.validate(); err != nil {
		return nil, err
	}
	return &Courier{database, sink, settings}, nil
}

// Buffer is the send buffer of the courier's connections; zero if no size was requested.
func (c *Courier) Buffer() SendBuffer { return c.sink.Buffer() }

// Delivery is the result of RunOnce.
type Delivery struct {
	// Item is the item's id; empty if nothing was due.
	Item string
	// Acked is true if the reply acknowledged this item. Fresh counts all newly acked items.
	Acked bool
	Fresh int
	// Problem says why there is no ACK, if known.
	Problem string
	// Parked means that the item was refused too often, and waits for an operator.
	Parked bool
}

// claimed is an item that this courier holds until it is due again.
type claimed struct {
	id     string
	tenant string
	body   []byte
}

// RunOnce claims the item that has been due longest, delivers it, and records the reply's ACKs. It returns only
// database errors; sink failures go into the Delivery.
func (c *Courier) RunOnce(ctx context.Context) (Delivery, error) {
	item, err := c.claim(ctx)
	if err != nil || item == nil {
		return Delivery{}, err
	}
	answer := c.sink.deliver(ctx, item, c.settings.Timeout)
	result := Delivery{
		Item: item.id, Problem: answer.problem, Acked: slices.Contains(answer.acks, item.id),
	}
	if result.Fresh, err = takeACKs(ctx, c.database, answer.acks); err != nil {
		return result, err
	}
	if !result.Acked && answer.problem != "" {
		result.Parked, err = c.noteProblem(ctx, item.id, answer)
	}
	return result, err
}

// claim commits before the call, so a slow sink holds no lock. The item's new due time acts as the lease.
func (c *Courier) claim(ctx context.Context) (item *claimed, err error) {
	err = pgx.BeginTxFunc(ctx, c.database, program.ReadCommitted(), func(tx pgx.Tx) (err error) {
		if item, err = claimIn(ctx, tx, c.settings.Redelivery); err == nil && item == nil {
			return errNothingDue
		}
		return err
	})
	if err != nil && !errors.Is(err, errNothingDue) {
		return nil, fmt.Errorf("claim an item: %w", err)
	}
	return item, nil
}

// errNothingDue rolls back an empty claim.
var errNothingDue = errors.New("nothing is due")

// claimIn returns nil if nothing is due.
func claimIn(ctx context.Context, tx pgx.Tx, redelivery time.Duration) (*claimed, error) {
	var item claimed
	err := tx.QueryRow(ctx, `
		UPDATE item
		   SET deliveries = deliveries + 1,
		       due_at = now() + make_interval(secs => $1::float8 / 1000)
		 WHERE id = (SELECT id FROM item WHERE due_at <= now()
		              ORDER BY due_at, admitted_as LIMIT 1 FOR UPDATE SKIP LOCKED)
		RETURNING id, tenant, body`,
		program.Milliseconds(redelivery)).Scan(&item.id, &item.tenant, &item.body)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return &item, err
}

// noteProblem records why an item has no ACK, and parks it after too many permanent refusals. A concurrent ACK wins.
func (c *Courier) noteProblem(ctx context.Context, id string, answer answer) (bool, error) {
	refusals := 0
	if answer.isRefusal {
		refusals = 1
	}
	var parked bool
	err := pgx.BeginTxFunc(ctx, c.database, program.ReadCommitted(), func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, `
			UPDATE item
			   SET last_error = $2, refusals = refusals + $3,
			       parked = parked OR refusals + $3 >= $4,
			       due_at = CASE WHEN refusals + $3 < $4 THEN due_at END
			 WHERE id = $1 AND acked_as IS NULL
			RETURNING parked`, id, answer.problem, refusals, c.settings.ParkAfter).Scan(&parked)
	})
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return false, fmt.Errorf("note the problem of item %s: %w", id, err)
	}
	return parked, nil
}

// Collect queries the sink once for each delivered but unacked item. This recovers late or lost ACKs without a
// redelivery. It ignores sink failures, and returns the number of items queried and newly acked.
func (c *Courier) Collect(ctx context.Context) (asked, fresh int, err error) {
	waiting, err := c.delivered(ctx)
	if err != nil {
		return 0, 0, err
	}
	for _, id := range waiting {
		answer := c.sink.ask(ctx, id, c.settings.Timeout)
		asked++
		taken, err := takeACKs(ctx, c.database, answer.acks)
		if err != nil {
			return asked, fresh, err
		}
		fresh += taken
	}
	return asked, fresh, nil
}

// delivered returns the unacked items that may have reached the sink, in admission order.
func (c *Courier) delivered(ctx context.Context) (ids []string, err error) {
	err = pgx.BeginTxFunc(ctx, c.database, program.ReadCommitted(), func(tx pgx.Tx) error {
		rows, err := tx.Query(ctx, `
			SELECT id FROM item WHERE acked_as IS NULL AND deliveries > 0 ORDER BY admitted_as`)
		if err != nil {
			return err
		}
		ids, err = pgx.CollectRows(rows, pgx.RowTo[string])
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("look for unacked items: %w", err)
	}
	return ids, nil
}

// ErrNotParked means that the item is not parked or doesn't exist.
var ErrNotParked = errors.New("the item is not parked")

// Resolve makes a parked item due at once and resets its refusal count. The item stays unacked. For any other item,
// Resolve returns ErrNotParked.
func Resolve(ctx context.Context, database program.Database, item, note string) error {
	err := pgx.BeginTxFunc(ctx, database, program.ReadCommitted(), func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, `
			UPDATE item SET parked = false, refusals = 0, due_at = now(), note = $2
			 WHERE id = $1 AND parked`, item, note)
		if err == nil && tag.RowsAffected() == 0 {
			err = ErrNotParked
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("resolve item %s: %w", item, err)
	}
	return nil
}
