package generated

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Worth is what a table, a column or a key means to the program's owner. A column without one has that of its table.
type Worth string

// The worths.
const (
	// Note may differ in any way.
	Note Worth = "note"
	// Result must end as it does without a fault. It is also right if the payment is refused.
	Result Worth = "result"
	// Paid is a result that says that the buyer has paid.
	Paid Worth = "paid"
)

// datum is a table, a column, or another name that the program uses.
type datum struct {
	name  string // orders, or orders.status
	worth Worth
	// columns has the definitions that it adds to its table. It is empty for a key or a view.
	columns []string
}

// table describes a table, which also gets the column id.
func table(name string, worth Worth, columns ...string) datum {
	return datum{name, worth, append([]string{"id serial primary key"}, columns...)}
}

// ofOrder describes a column of the table orders.
func ofOrder(definition string, worth Worth) datum {
	return datum{"orders." + firstWord(definition), worth, []string{definition}}
}

// other describes a key in Redis, or a view.
func other(name string, worth Worth) datum { return datum{name: name, worth: worth} }

func firstWord(text string) string { return strings.Fields(text)[0] }

// orders is what each design has. The word state_type stands for the type of a status.
var orders = []datum{
	table("orders", Result, "ref text not null", "email text not null", "amount_cents int not null"),
	ofOrder("status state_type not null default 'pending'", Paid),
	ofOrder("charge_id text", Paid),
	ofOrder("due_at timestamptz not null default now()", Note),
}

// bulk is what a program with bulk has. A cart is only a draft, as the request for an order has all that this needs.
var bulk = []datum{
	table("sessions", Note, "token text unique", "address text", "expires_at timestamptz"),
	table("thumbnails", Note, "cache_key text", "image text"),
	table("carts", Note, "token text unique", "item text"),
	ofOrder("is_tracked boolean not null default false", Note),
}

// states are those of an order, in the order of their numbers.
var states = []string{"open", "pending", "charging", "paid", "failed", "cancelled"}

func (p Program) data() []datum {
	all := slices.Concat(orders, p.design().data)
	if p.Bulk {
		all = append(all, bulk...)
	}
	for _, h := range p.habits() {
		all = append(all, h.data...)
	}
	return all
}

func (p Program) habits() []habit {
	return slices.DeleteFunc(slices.Clone(habits), func(h habit) bool { return !slices.Contains(p.Habits, h.name) })
}

// spellings returns Program.Words.
func (p Program) spellings() map[string]string {
	words := map[string]string{"state_type": "text"}
	if slices.Contains(p.Habits, "numbers") {
		words["state_type"] = "int"
		for i, state := range states {
			words["'"+state+"'"] = fmt.Sprint(i)
		}
	}
	if !p.Meaningless {
		return words
	}
	for _, d := range p.data() {
		name, _, _ := strings.Cut(d.name, ".")
		words[name] = meaningless(p.Seed, name)
		for _, column := range d.columns {
			words[firstWord(column)] = meaningless(p.Seed, firstWord(column))
		}
	}
	delete(words, "id")
	return words
}

// meaningless returns a name such as xkrtb. Without vowels, it is no word of English or SQL.
func meaningless(seed int, name string) string {
	const letters = "bcdfghjklmnpqrstvwz"
	text := "x"
	for i := range 5 {
		text += string(letters[roll(seed, fmt.Sprint("letter ", i, name))%uint64(len(letters))])
	}
	return text
}

// worths returns Program.Names.
func (p Program) worths() map[string]Worth {
	names := map[string]Worth{}
	for _, d := range p.data() {
		names[p.spell(d.name)] = d.worth
	}
	if p.way().savesOnlyPaid {
		names[p.spell("orders")] = Paid
	}
	return names
}

var word = regexp.MustCompile(`'[^']*'|\w+`)

// spell puts the program's names and states into a text, as the shop does.
func (p Program) spell(text string) string {
	return word.ReplaceAllStringFunc(text, func(each string) string { return cmp.Or(p.Words[each], each) })
}

// Schema returns the SQL that makes the program's tables and first rows. It is the same with and without the bug.
func (p Program) Schema() string {
	var tables, statements []string
	columns := map[string][]string{}
	for _, d := range p.data() {
		name, _, _ := strings.Cut(d.name, ".")
		if columns[name] == nil && d.columns != nil {
			tables = append(tables, name)
		}
		columns[name] = append(columns[name], d.columns...)
	}
	for _, name := range tables {
		statements = append(statements, "create table "+name+" (\n  "+strings.Join(columns[name], ",\n  ")+"\n);")
	}
	if !p.way().hasNoUniqueRef {
		statements = append(statements, "create unique index on orders (ref);")
	}
	statements = append(statements, p.design().sql)
	for _, h := range p.habits() {
		statements = append(statements, h.sql)
	}
	statements = slices.DeleteFunc(statements, func(each string) bool { return each == "" })
	return p.spell(strings.Join(statements, "\n") + "\n")
}
