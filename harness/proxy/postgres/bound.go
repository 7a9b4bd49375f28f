package postgres

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// Bound is a parameter that a worker has sent with a statement.
type Bound struct {
	Statement Statement
	Param     int       // its number, from 1
	Time      time.Time // zero if it is not a timestamp
	Text      string    // its value; empty if it is long, or neither text nor a number, boolean or UUID
}

// WatchBound makes the listener call Config.Bound from now on. Until then, it skips decoding the parameters.
func (l *Listener) WatchBound() { l.reader.bound.Store(true) }

// noteBound keeps the parameters of a statement for Config.Bound.
func (t *roundTrips) noteBound(s *script, params []value) {
	if len(s.statements) != 1 {
		return
	}
	for i, each := range params {
		own := Bound{Statement: s.statements[0].Statement, Param: i + 1}
		text, _ := each.text()
		if each.oid == 0 || each.oid == pgtype.TimestampOID || each.oid == pgtype.TimestamptzOID {
			own.Time, _ = ReadTime(text)
		}
		const longest = 200
		if len(text) <= longest && (!each.binary || hasOneSpelling(each.oid) || each.oid == pgtype.BoolOID) {
			own.Text = text
		}
		if !own.Time.IsZero() || own.Text != "" {
			t.bound = append(t.bound, own)
		}
	}
}

// timeForms are the ways in which drivers write timestamps.
var timeForms = []string{
	time.RFC3339Nano, "2006-01-02 15:04:05.999999999Z07:00", "2006-01-02 15:04:05.999999999-07",
	"2006-01-02T15:04:05.999999999", "2006-01-02 15:04:05.999999999",
}

// ReadTime reads a timestamp as drivers write it. If it has no time zone, it counts as UTC.
func ReadTime(text string) (time.Time, bool) {
	for _, form := range timeForms {
		if at, err := time.Parse(form, text); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}
