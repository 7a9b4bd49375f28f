package generated

import (
	"fmt"
	"slices"
)

// declaresInvariants is the entry in Program.Habits that adds invariants to the generated system.yaml. It does not
// change the application's code.
const declaresInvariants = "invariants"

// invariants lists the SQL invariants of generated programs. Each holds in every bug-free program that has the optional
// feature (habit) named by needs.
var invariants = []struct{ name, needs, sql string }{
	{name: "no order is placed twice", sql: `select ref from orders group by ref having count(*) > 1`},
	{
		name: "each ledger entry has the amount of its order", needs: "ledger",
		sql: `select l.cents, o.amount_cents from ledger l join orders o on o.id = l.order_id ` +
			`where l.cents <> o.amount_cents`,
	},
	{
		name: "revenue is the sum of the charged orders", needs: "revenue",
		sql: `select cents from revenue ` +
			`where cents <> (select coalesce(sum(amount_cents), 0) from orders where charge_id is not null)`,
	},
}

// invariantsText returns the lines that the program's user would add to system.yaml, or "" if it declares no
// invariants.
func (p Program) invariantsText() string {
	if !slices.Contains(p.Habits, declaresInvariants) {
		return ""
	}
	text := "invariants:\n"
	for _, each := range invariants {
		if each.needs == "" || slices.Contains(p.Habits, each.needs) {
			text += fmt.Sprintf("  %s:\n    sql: %s\n", each.name, p.spell(each.sql))
		}
	}
	return text
}
