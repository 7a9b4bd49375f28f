package relay

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"

	"lostreply/examples/systems/program"
)

// Figures are the relay's counts, for one tenant or in total.
type Figures struct {
	Pushed                int64 `json:"pushed"`
	PushesDelivered       int64 `json:"pushes_delivered"`
	Acked                 int64 `json:"acked"`
	SinkReceived          int64 `json:"sink_received"`
	Unacked               int64 `json:"unacked"`
	UnackedPeak           int64 `json:"unacked_peak"` // in the total: the highest of any tenant
	OverlimitRejected     int64 `json:"overlimit_rejected"`
	OverlimitPushes       int64 `json:"overlimit_pushes"`
	QueueOfferedBytes     int64 `json:"queue_offered_bytes"`
	QueueWrittenBytes     int64 `json:"queue_written_bytes"`
	QueueDroppedBytes     int64 `json:"queue_dropped_bytes"`
	QueueDroppedEntries   int64 `json:"queue_dropped_entries"`
	QueueCapacityMismatch int64 `json:"queue_capacity_mismatch"`
	VersionMismatchAcked  int64 `json:"version_mismatch_acked"` // refused for their version
	FieldMissingAcked     int64 `json:"field_missing_acked"`    // refused for a missing field
	EventsRepeated        int64 `json:"events_repeated"`
	ACKsRepeated          int64 `json:"acks_repeated"`
	Parked                int64 `json:"parked"`
	// Refused counts the refused events by reason.
	Refused map[Reason]int64 `json:"refused"`
	// LastACKedSeq is for display only. It is nil before the first ACK, and in the total.
	LastACKedSeq *int64 `json:"last_acked_seq,omitempty"`
}

// Report holds the relay's own, unverified figures.
type Report struct {
	Figures
	// QueueUsedBytes is the size of the unacked items. QueueCapacityBytes is the actual capacity.
	QueueUsedBytes     int64 `json:"queue_used_bytes"`
	QueueCapacityBytes int64 `json:"queue_capacity_bytes"`
	// SendBuffer is nil if the reporting relay requested no size.
	*SendBuffer
	Tenants map[string]Figures `json:"tenants"`
}

// WriteReport writes the current figures to a file. buffer is nil if no size was requested. A lock keeps a slow relay
// from overwriting a newer report.
func WriteReport(
	ctx context.Context, database program.Database, file string, buffer *SendBuffer,
) error {
	options := pgx.TxOptions{IsoLevel: pgx.RepeatableRead}
	err := pgx.BeginTxFunc(ctx, database, options, func(tx pgx.Tx) error {
		// LOCK takes no snapshot, so the reads below see all commits up to when it is granted:
		// https://www.postgresql.org/docs/current/sql-lock.html
		if _, err := tx.Exec(ctx, "LOCK TABLE queue IN SHARE UPDATE EXCLUSIVE MODE"); err != nil {
			return err
		}
		report, err := readReport(ctx, tx)
		if err != nil {
			return err
		}
		report.SendBuffer = buffer
		return report.Save(file)
	})
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}

func readReport(ctx context.Context, tx pgx.Tx) (*Report, error) {
	report := &Report{Tenants: map[string]Figures{}}
	if err := report.readTallies(ctx, tx); err != nil {
		return nil, err
	}
	if err := report.readUnacked(ctx, tx); err != nil {
		return nil, err
	}
	if err := report.readQueue(ctx, tx); err != nil {
		return nil, err
	}
	report.sum()
	return report, nil
}

func (r *Report) readTallies(ctx context.Context, tx pgx.Tx) error {
	rows, err := tx.Query(ctx, `SELECT tenant, name, amount FROM tally`)
	if err != nil {
		return fmt.Errorf("read the counts: %w", err)
	}
	var tenant, name string
	var amount int64
	_, err = pgx.ForEachRow(rows, []any{&tenant, &name, &amount}, func() error {
		figures := r.Tenants[tenant]
		figures.take(name, amount)
		r.Tenants[tenant] = figures
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the counts: %w", err)
	}
	return nil
}

// readUnacked counts rows instead of relying on a counter.
func (r *Report) readUnacked(ctx context.Context, tx pgx.Tx) error {
	rows, err := tx.Query(ctx, `
		SELECT t.name, t.last_acked_seq,
		       (SELECT count(*) FROM item i WHERE i.tenant = t.name AND i.acked_as IS NULL),
		       (SELECT count(*) FROM item i WHERE i.tenant = t.name AND i.parked)
		  FROM tenant t`)
	if err != nil {
		return fmt.Errorf("count the unacked items: %w", err)
	}
	var tenant string
	var last *int64
	var unacked, parked int64
	_, err = pgx.ForEachRow(rows, []any{&tenant, &last, &unacked, &parked}, func() error {
		figures := r.Tenants[tenant]
		figures.Unacked, figures.Parked, figures.LastACKedSeq = unacked, parked, last
		r.Tenants[tenant] = figures
		return nil
	})
	if err != nil {
		return fmt.Errorf("count the unacked items: %w", err)
	}
	return nil
}

func (r *Report) readQueue(ctx context.Context, tx pgx.Tx) error {
	err := tx.QueryRow(ctx, `
		SELECT coalesce((SELECT capacity_bytes FROM queue), 0),
		       (SELECT coalesce(sum(bytes), 0) FROM item WHERE acked_as IS NULL)`,
	).Scan(&r.QueueCapacityBytes, &r.QueueUsedBytes)
	if err != nil {
		return fmt.Errorf("read the queue: %w", err)
	}
	return nil
}

// take stores a counter in its field.
func (f *Figures) take(name string, amount int64) {
	if reason, isRefusal := strings.CutPrefix(name, refusedPrefix); isRefusal {
		f.refuse(Reason(reason), amount)
		return
	}
	if place := f.placeOf(name); place != nil {
		*place = amount
	}
}

func (f *Figures) refuse(reason Reason, amount int64) {
	if f.Refused == nil {
		f.Refused = map[Reason]int64{}
	}
	f.Refused[reason] += amount
	switch reason {
	case TenantOverlimit:
		f.OverlimitRejected += amount
	case CoreVersionMismatch:
		f.VersionMismatchAcked += amount
	case RequiredFieldMissing:
		f.FieldMissingAcked += amount
	}
}

func (f *Figures) placeOf(name string) *int64 {
	return map[string]*int64{
		pushed: &f.Pushed, eventsRepeated: &f.EventsRepeated, offeredBytes: &f.QueueOfferedBytes,
		writtenBytes: &f.QueueWrittenBytes, droppedBytes: &f.QueueDroppedBytes,
		droppedEntries: &f.QueueDroppedEntries, capacityMismatch: &f.QueueCapacityMismatch,
		overlimitPushes: &f.OverlimitPushes, unackedPeak: &f.UnackedPeak, acked: &f.Acked,
		pushesDelivered: &f.PushesDelivered, sinkReceived: &f.SinkReceived,
		acksRepeated: &f.ACKsRepeated,
	}[name]
}

// sum adds the tenants up.
func (r *Report) sum() {
	for _, figures := range r.Tenants {
		for _, name := range []string{
			pushed, eventsRepeated, offeredBytes, writtenBytes, droppedBytes, droppedEntries,
			capacityMismatch, overlimitPushes, acked, pushesDelivered, sinkReceived, acksRepeated,
		} {
			*r.placeOf(name) += *figures.placeOf(name)
		}
		r.UnackedPeak = max(r.UnackedPeak, figures.UnackedPeak)
		r.Unacked += figures.Unacked
		r.Parked += figures.Parked
		for reason, amount := range figures.Refused {
			r.refuse(reason, amount)
		}
	}
}

// Save writes the report to a file atomically.
func (r *Report) Save(file string) error {
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	temporary, err := os.CreateTemp(filepath.Dir(file), ".report-*")
	if err != nil {
		return fmt.Errorf("write the report %s: %w", file, err)
	}
	defer os.Remove(temporary.Name())
	_, err = temporary.Write(append(content, '\n'))
	if closing := temporary.Close(); err == nil {
		err = closing
	}
	if err == nil {
		err = os.Rename(temporary.Name(), file)
	}
	if err != nil {
		return fmt.Errorf("write the report %s: %w", file, err)
	}
	return nil
}
