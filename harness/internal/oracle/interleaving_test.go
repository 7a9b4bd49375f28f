package oracle

import (
	"strings"
	"testing"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// Each failing row is a bug that the jobs' own calibration might let through.
func TestAPairIsCalibratedOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	const (
		order   = `orders SEQ {"id": SEQ, "made": "DATE"};`
		receipt = `POST smtp.send {"text": "paid 100 balance 100 ref rDAYxSEQ"};`
		token   = `POST crm.note {"token": "tDAYxSEQ"};`
		parcel  = `parcels 7SEQ {"id": 7SEQ, "order_id": SEQ, "is": "new", "by": "sea"};`
		sent    = `parcels 7SEQ {"is": "sent"};`
		byAir   = `parcels 7SEQ {"by": "air"};`
		session = `kv a {"key": "session", "value": "9DAYSEQ"};`
	)
	replace := strings.ReplaceAll
	for name, c := range map[string]struct {
		one, other, serial, run string
		passes                  bool
		runs                    int
	}{
		"independent results": {order, receipt, order + receipt, receipt + order, true, 2},
		"a lost result":       {order, receipt, order + receipt, order, false, 6},
		"an id that only the pair generates": {
			order, receipt, order + receipt + token, order + receipt + replace(token, "DAY", "8"), true, 6,
		},
		"a stale sum beside an id": {
			order, receipt, order + replace(receipt, "balance 100", "balance 150"), order + receipt, false, 6,
		},
		"a token that the jobs must share": {
			token, `POST erp.note {"token": "uDAYxSEQ"};`,
			token + replace(token, "crm", "erp"), token + `POST erp.note {"token": "u8x1"};`, false, 6,
		},
		"a wrong reference in a row that both update": {
			order + parcel + sent, order + parcel + byAir, order + parcel + sent + byAir,
			order + replace(parcel, `"order_id": SEQ`, `"order_id": 2`) + sent + byAir, false, 6,
		},
		"a counter in the column of a token": {
			session, `kv b {"key": "count", "value": "n 5"};`,
			session + `kv b {"key": "count", "value": "n 6"};`, session + `kv b {"key": "count", "value": "n 7"};`,
			false, 6,
		},
	} {
		soloOf := func(script string) compare.Solo { return trial{baseline: script}.learn(t).Solo() }
		model, requested := trial{baseline: c.one}.learn(t), map[string]bool{}
		model.rivals = map[string]OtherJob{"other": {Solo: soloOf(c.other)}}
		serial := soloOf(c.serial)
		j := model.With(func(e CalibrationRun) history.History {
			requested[e.String()] = true
			switch {
			case e.Later:
				return serial.Later
			case e.Renumbered:
				return serial.Renumbered
			}
			return serial.Baseline
		}).Judge(JudgedRun{
			History: historyOf(t, "2026-01-01", c.run), RunKind: Interleaving,
			Orders: []CalibrationRun{{With: "other"}, {With: "other", RivalFirst: true}},
		})
		if j.Passes != c.passes || len(requested) != c.runs {
			t.Errorf("%s: passes=%t after %d fault-free runs, want %t after %d. %s",
				name, j.Passes, len(requested), c.passes, c.runs, verdict(j))
		}
	}
}
