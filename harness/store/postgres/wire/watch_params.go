package wire

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// BoundParam is a parameter that a worker has sent with a statement.
type BoundParam struct {
	Statement Statement
	Param     int       // its number, from 1
	Time      time.Time // zero if it is not a timestamp
	Text      string    // its value; empty if it is long, or neither text nor a number, boolean or UUID
}

// recordParams keeps the parameters of a statement for Config.OnParams.
func (t *roundTrips) recordParams(b *batch, params []value) {
	if len(b.statements) != 1 {
		return
	}
	for i, v := range params {
		param := BoundParam{Statement: b.statements[0].Statement, Param: i + 1}
		text, _ := v.text()
		if v.oid == 0 || v.oid == pgtype.TimestampOID || v.oid == pgtype.TimestamptzOID {
			param.Time, _ = ParseTime(text)
		}
		const maxLength = 200
		if len(text) <= maxLength && (!v.binary || hasOneSpelling(v.oid) || v.oid == pgtype.BoolOID) {
			param.Text = text
		}
		if !param.Time.IsZero() || param.Text != "" {
			t.params = append(t.params, param)
		}
	}
}

// timeLayouts are the ways in which drivers write timestamps.
var timeLayouts = []string{
	time.RFC3339Nano, "2006-01-02 15:04:05.999999999Z07:00", "2006-01-02 15:04:05.999999999-07",
	"2006-01-02T15:04:05.999999999", "2006-01-02 15:04:05.999999999",
}

// ParseTime reads a timestamp as drivers write it. If it has no time zone, it counts as UTC.
func ParseTime(text string) (time.Time, bool) {
	for _, layout := range timeLayouts {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}
