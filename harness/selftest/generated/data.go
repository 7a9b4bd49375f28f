package generated

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
)

// datum describes a table, column, view or Redis key of a generated program.
type datum struct {
	name string // orders, or orders.status
	// columns lists the SQL column definitions to add to the table. It is empty for a Redis key or a view.
	columns []string
}

// table describes a table, which also gets the column id.
func table(name string, columns ...string) datum {
	return datum{name, append([]string{"id serial primary key"}, columns...)}
}

// ofOrder describes a column of the table orders.
func ofOrder(definition string) datum {
	return datum{"orders." + firstWord(definition), []string{definition}}
}

// other describes a key in Redis, or a view.
func other(name string) datum { return datum{name: name} }

func firstWord(text string) string { return strings.Fields(text)[0] }

// orders is the table common to all designs. state_type is a placeholder for the SQL type of a status.
var orders = []datum{
	table("orders", "ref text not null", "email text not null", "amount_cents int not null"),
	ofOrder("status state_type not null default 'pending'"),
	ofOrder("charge_id text"),
	ofOrder("due_at timestamptz not null default now()"),
}

// bulk is the extra schema for Program.Bulk, which adds requests and writes unrelated to the payment. Carts don't
// affect the outcome, since the order request is self-contained.
var bulk = []datum{
	table("sessions", "token text unique", "address text", "expires_at timestamptz"),
	table("thumbnails", "cache_key text", "image text"),
	table("carts", "token text unique", "item text"),
	ofOrder("is_tracked boolean not null default false"),
}

// states lists the statuses of an order. The index is the status's numeric encoding.
var states = []string{"open", "pending", "charging", "paid", "failed", "cancelled"}

func (p Program) data() []datum {
	all := slices.Concat(orders, p.design().data)
	if p.Bulk {
		all = append(all, bulk...)
	}
	for _, h := range p.habits() {
		all = append(all, h.data...)
	}
	for _, s := range p.surroundings() {
		all = append(all, s.data...)
	}
	return all
}

// habits returns the program's own habits, and those that its surroundings use.
func (p Program) habits() []habit {
	names := slices.Clone(p.Habits)
	for _, s := range p.surroundings() {
		names = append(names, s.uses)
	}
	return items.Filter(habits, func(h habit) bool { return slices.Contains(names, h.name) })
}

func (p Program) surroundings() []surrounding {
	return items.Filter(surroundings, func(s surrounding) bool { return p.isSurroundedBy(s.name) })
}

// spellings computes Program.Words, the substitutions for identifiers and statuses.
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

// meaningless returns a pseudo-random replacement for name, such as xkrtb. It has no vowels, so it can't be an English
// word or an SQL keyword.
func meaningless(seed int, name string) string {
	const letters = "bcdfghjklmnpqrstvwz"
	text := "x"
	for i := range 5 {
		text += string(letters[roll(seed, fmt.Sprint("letter ", i, name))%uint64(len(letters))])
	}
	return text
}

var word = regexp.MustCompile(`'[^']*'|\w+`)

// spell applies the substitutions in p.Words to text, as package shop does.
func (p Program) spell(text string) string {
	return word.ReplaceAllStringFunc(text, func(each string) string { return cmp.Or(p.Words[each], each) })
}

// Schema returns the SQL that creates and seeds the program's tables. It is the same with and without the bug.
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
