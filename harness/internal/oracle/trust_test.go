package oracle

import (
	"strings"
	"testing"

	"lostreply/harness/internal/oracle/compare"
)

func TestResponseFields(t *testing.T) {
	t.Parallel()
	const (
		body     = `{"seat": "12A", "status": "paid", "cents": 49, "day": "DAY"}`
		baseline = `bookings 1 {"seat": "12A", "status": "paid", "cents": 49}; request 200 POST /book => ` + body
		wrong    = "WRONG: the response to POST /book has seat 12B, but bookings.seat is 12A"
	)
	for _, each := range []struct {
		old, new string
		answer   compare.Role
		want     string
	}{
		{"DAY", "9", "", ""},
		{"12A", "12B", "", wrong},
		{"12A", "12B", compare.Ignore, wrong},
		{"12A", "", "", "/book:response?"},
		{"49", "0", "", "/book:response?"},
		{"paid", "duplicate", "", "/book:response?"},
		{"paid", "duplicate", compare.Ignore, ""},
		{"paid", "duplicate", compare.Result, "WRONG: the response to POST /book has status duplicate instead of paid"},
	} {
		model := trial{baseline: baseline, roles: compare.Roles{"/book:response": each.answer}}.learn(t)
		retry := "; again 200 POST /book => " + strings.Replace(body, each.old, each.new, 1)
		judged := model.Judge(JudgedRun{History: historyOf(t, "2026-01-01", baseline+retry)})
		if got := verdict(judged); got != each.want {
			t.Errorf("%+v: got %q", each, got)
		}
	}
}

func TestDuplicateInBaseline(t *testing.T) {
	t.Parallel()
	const ann, bob = `POST smtp.send {"to": "ann"};`, `POST smtp.send {"to": "bob"};`
	for _, each := range []struct {
		run    string
		answer compare.Role
		passes bool
	}{
		{ann + bob, "", true},
		{ann + bob, compare.Result, true},
		{ann + bob, compare.Ignore, false},
		{ann + ann, "", false},
		{bob, "", false},
	} {
		model := trial{baseline: ann + ann + bob, roles: compare.Roles{"smtp.send:twice": each.answer}}.learn(t)
		run := JudgedRun{History: historyOf(t, "2026-01-01", each.run)}
		if j := model.Judge(run); j.Passes != each.passes {
			t.Errorf("%+v: got %q", each, verdict(j))
		}
		for _, e := range model.Expectations(run, Anomaly{}) {
			if each.passes && !(e.holds(run.History) && e.holds(model.Baseline)) {
				t.Errorf("%+v: a saved test would demand %+v", each, e)
			}
		}
	}
}

func TestUnreachedBuyerExcusesNoOwnCharge(t *testing.T) {
	t.Parallel()
	const fee = `POST stripe.pay {"amount": 500};`
	const purchase = `POST stripe.buy {"amount": 4900}; ledger 1 {"cents": 4900}`
	roles := compare.Roles{"stripe.buy:unreached": compare.Ignore}
	model := trial{baseline: fee + purchase, charging: "stripe.pay", roles: roles}.learn(t)
	if j := model.Judge(JudgedRun{History: historyOf(t, "2026-01-01", "")}); !strings.HasPrefix(verdict(j), "LOST") {
		t.Errorf("without the program's own charge, got %q", verdict(j))
	}
}

func TestExactRoleWins(t *testing.T) {
	t.Parallel()
	const row, call = `audit_fees 1 {"note": "due"};`, `POST crm.add {"to": "ann"};`
	const other = `audit_fees 1 {"note": "void"};`
	for _, each := range []struct {
		run, ignored, result string
		passes               bool
	}{
		{other + call, "audit_*", "crm.add", true},
		{other + call, "audit_*", "audit_fees", false},
		{call, "audit_fees*", "audit_fees", false},
		{other + call, "*.note", "audit_fees", true},
		{other + call, "audit_fees.note: other words", "crm.add", true},
		{other + call, "audit_fees.note: other words", "audit_fees.note", false},
		{call, "audit_fees: fewer", "audit_fees", false},
		{row + call + `POST crm.drop {"id": "x"}`, "crm.*", "crm.add", true},
		{row + call + `POST crm.drop {"id": "x"}`, "crm.*", "crm.drop", false},
		{row + call + `POST crm.drop {"id": "x"}`, "*:extra", "crm.drop", true},
		{row + `POST crm.add {"to": "bob"}`, "crm.*", "crm.add", false},
		{row + `POST crm.add {"to": "bob"}`, "crm.add.to: other words", "crm.add.to", false},
	} {
		roles := compare.Roles{each.ignored: compare.Ignore, each.result: compare.Result}
		model := trial{baseline: row + call, roles: roles}.learn(t)
		if j := model.Judge(JudgedRun{History: historyOf(t, "2026-01-01", each.run)}); j.Passes != each.passes {
			t.Errorf("%+v: got %q", each, verdict(j))
		}
	}
}
