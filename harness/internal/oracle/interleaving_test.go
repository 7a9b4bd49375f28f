package oracle

import (
	"strings"
	"testing"

	"lostreply/harness/history"
)

// Each failing row is a bug that the jobs' own calibration might let through.
func TestAPairIsJudgedByItsOwnCalibration(t *testing.T) {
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
	for name, c := range map[string]pairCase{
		"independent results": {order, receipt, order + receipt, receipt + order, true},
		"a lost result":       {order, receipt, order + receipt, order, false},
		"an id that only the pair generates": {
			order, receipt, order + receipt + token, order + receipt + replace(token, "DAY", "8"), true,
		},
		"a stale sum beside an id": {
			order, receipt, order + replace(receipt, "balance 100", "balance 150"), order + receipt, false,
		},
		"a token that the jobs must share": {
			token, `POST erp.note {"token": "uDAYxSEQ"};`,
			token + replace(token, "crm", "erp"), token + `POST erp.note {"token": "u8x1"};`, false,
		},
		"a wrong reference in a row that both update": {
			order + parcel + sent, order + parcel + byAir, order + parcel + sent + byAir,
			order + replace(parcel, `"order_id": SEQ`, `"order_id": 2`) + sent + byAir, false,
		},
		"a counter in the column of a token": {
			session, `kv b {"key": "count", "value": "n 5"};`,
			session + `kv b {"key": "count", "value": "n 6"};`, session + `kv b {"key": "count", "value": "n 7"};`,
			false,
		},
	} {
		c.check(t, name)
	}
}

func TestWhatOnlyAPairWritesIsChecked(t *testing.T) {
	t.Parallel()
	const (
		order   = `orders SEQ {"made": "DATE"};`
		payment = `payments 7SEQ {"order_id": SEQ};`
		note    = `POST crm.note {"about": SEQ};`
		code    = `POST sms.send {"code": 9DAYSEQ};`
		event   = `POST crm.event {"name": "cancelled:SEQ"};`
		mail    = `POST smtp.send {"text": "order SEQ has voucher vDAYx00SEQ"};`
		pass    = `passes 5 {"until": "DATE 12:00:00"};`
		line    = `lines 2SEQ {"batch": 5SEQ};`
		samples = `samples 1 {}; samples DAY {}; samples SEQ {}; tasks 9 {"log": "DATE new"};`
		done    = samples + `tasks 9 {"log": "DATE done"};`
		taken   = `request 409 POST /pay => {"payment": 7SEQ};`
	)
	replace, paid := strings.ReplaceAll, order+payment
	for name, c := range map[string]pairCase{
		"a reference to the other job's row": {
			paid, order + note, paid + replace(note, "SEQ", "7SEQ"), paid + note, false,
		},
		"a numeric code that the jobs must share": {
			code, `POST smtp.send {"code": 8DAYSEQ};`,
			code + replace(code, "sms", "smtp"), code + `POST smtp.send {"code": 855};`, false,
		},
		"a number that two rows must share": {
			order, line, order + line + replace(line, "2SEQ", "3SEQ"),
			order + line + `lines 31 {"batch": 52};`, false,
		},
		"an amount after an id": {order, event, order + replace(event, "SEQ", "SEQ:4900"), order + event, false},
		"a word in place of a code": {
			order, mail, order + replace(mail, "vDAYx00SEQ", "none"), order + mail, false,
		},
		"a date that only the pair extends": {
			pass, replace(pass, "12:", "03:"), pass + replace(pass, "12:", "14:"), pass, false,
		},
		"a text beside a varying number of rows": {
			done, order, done + order, replace(done, "done", "failed") + order, false,
		},
		"a wrong id in an error response":   {paid, paid, paid + taken, paid + replace(taken, "7SEQ", "72"), false},
		"the right id in an error response": {paid, paid, paid + taken, paid + taken, true},
	} {
		c.check(t, name)
	}
}

func TestAnOrdinaryPairIsLikelyValid(t *testing.T) {
	t.Parallel()
	order := func(random string) string {
		return strings.ReplaceAll(`orders SEQ {"uuid": "RND-DAYaSEQ", "made": "DATE 01:00:00"};`, "RND", random)
	}
	job := func(kind, nth, random string) string {
		return strings.NewReplacer("KIND", kind, "NTH", nth, "RND", random).Replace(
			`events SEQNTH {"kind": "KIND", "order_id": SEQ, "data": {"uuid": "RND-DAYaSEQ", "at": "DATE 01:00:00"}};
			outbox SEQNTH {"topic": "KIND", "event_id": SEQNTH};
			POST crm.KIND {"text": "event SEQNTH of order RND-DAYaSEQ"};`)
	}
	user := func(hash string) string { return `users 5 {"hash": "sha$` + hash + `DAYxSEQ"};` }
	c := pairCase{
		one:    user("DAY/b2") + order("a") + job("pay", "1", "a"),
		other:  user("DAY/d4") + order("b") + job("ship", "1", "b"),
		serial: user("e5f6") + order("c") + job("pay", "1", "c") + job("ship", "2", "c"),
		run:    user("g7h8") + order("d") + job("ship", "1", "d") + job("pay", "2", "d"),
		passes: true,
	}
	c.check(t, "two jobs with one prerequisite")
	if !c.judge(t, false).IsLikelyValid {
		t.Error("other ids made the run suspect, so its calibration would not be postponed")
	}
}

// pairCase contains the scripts of two jobs, of their serial orders and of an interleaving: see historyOf.
type pairCase struct {
	one, other, serial, run string
	passes                  bool
}

func (c pairCase) check(t *testing.T, name string) {
	t.Helper()
	if j := c.judge(t, true); j.Passes != c.passes {
		t.Errorf("%s: passes=%t. %s", name, j.Passes, verdict(j))
	}
	if c.judge(t, false).Passes {
		t.Errorf("%s: passes without the pair's calibration", name)
	}
}

func (c pairCase) judge(t *testing.T, isCalibrated bool) Judgement {
	t.Helper()
	model, serial := trial{baseline: c.one}.learn(t), trial{baseline: c.serial}.learn(t)
	model.rivals = map[string]OtherJob{"other": {Solo: trial{baseline: c.other}.learn(t).Solo()}}
	return model.With(func(e CalibrationRun) history.History {
		switch {
		case !e.Later && !e.Renumbered:
			return serial.Baseline
		case !isCalibrated:
			return history.History{}
		case e.Later:
			return serial.Later
		}
		return serial.Renumbered
	}).Judge(JudgedRun{
		History: historyOf(t, "2026-01-01", c.run), RunKind: Interleaving,
		Orders: []CalibrationRun{{With: "other"}, {With: "other", RivalFirst: true}},
	})
}
