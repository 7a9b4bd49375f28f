package history

import (
	"cmp"
	"slices"
	"strings"
)

// This file gives each table of PostgreSQL one name. A program may write orders, public.orders or "public"."orders", and the
// server's log has its own spelling. The history keeps them all, since breakpoints and evidence refer to what was sent.

// DefaultSchema is the schema that an Effect.Object leaves out.
const DefaultSchema = "public"

// WithoutDefaultSchema returns a table's spelling without DefaultSchema.
func WithoutDefaultSchema(table string) string { return strings.TrimPrefix(table, DefaultSchema+".") }

// WithoutSchema returns a table's spelling without any schema.
func WithoutSchema(table string) string { return table[strings.LastIndex(table, ".")+1:] }

// TableNames has the names of the tables in some histories. It changes no other object, such as the key cache.orders.
type TableNames struct {
	tables map[objectAt]tableName // by each spelling
}

type objectAt struct{ store, object string }

type tableName struct{ short, qualified string }

// TableNamesIn returns the names of the tables that some runs use.
func TableNamesIn(all ...History) TableNames {
	n := TableNames{tables: map[objectAt]tableName{}}
	spellings := map[objectAt][]string{} // by the name without a schema
	add := func(store, spelling string) {
		bare := objectAt{store, WithoutSchema(spelling)}
		if spelling != "" && !slices.Contains(spellings[bare], spelling) {
			spellings[bare] = append(spellings[bare], spelling)
		}
	}
	for _, h := range all {
		for _, e := range h.Effects {
			if e.OtherSpelling != "" {
				add(e.Place, e.Object)
				n.addChanged(e)
			}
		}
		for _, op := range h.Operations {
			for _, command := range op.Commands() {
				if op.Kind == Query && op.Server == "PostgreSQL" {
					add(op.To, command.Object)
				}
			}
		}
	}
	for bare, own := range spellings {
		n.addUnchanged(bare, own)
	}
	return n
}

// addChanged names a table as its store does, which knows all other tables.
func (n TableNames) addChanged(e Effect) {
	name := tableName{e.Object, e.OtherSpelling}
	if len(name.qualified) < len(name.short) {
		name = tableName{e.OtherSpelling, e.Object}
	}
	n.tables[objectAt{e.Place, name.short}], n.tables[objectAt{e.Place, name.qualified}] = name, name
}

// addUnchanged names the remaining spellings of one bare name, which are those of views, functions and tables that are only
// read. Nothing shows whether settings and app.settings are the same then, so they stay apart.
func (n TableNames) addUnchanged(bare objectAt, spellings []string) {
	isTaken := n.Has(bare.store, bare.object)
	for _, spelling := range spellings {
		name := tableName{spelling, spelling}
		switch {
		case n.Has(bare.store, spelling):
			continue
		case WithoutDefaultSchema(spelling) == bare.object && !isTaken:
			name = tableName{bare.object, DefaultSchema + "." + bare.object}
		case len(spellings) == 1:
			name.short = bare.object
		}
		n.tables[objectAt{bare.store, spelling}] = name
	}
}

// Has reports whether an object of a store is a spelling of a table.
func (n TableNames) Has(store, object string) bool {
	_, has := n.tables[objectAt{store, object}]
	return has
}

// Name returns the name of a table in any of its spellings. It has a schema only if another table has the same name, and never
// has DefaultSchema.
func (n TableNames) Name(store, object string) string {
	return cmp.Or(n.tables[objectAt{store, object}].short, object)
}

// Qualified is like Name, but always has the schema.
func (n TableNames) Qualified(store, object string) string {
	return cmp.Or(n.tables[objectAt{store, object}].qualified, object)
}

// Rename gives the tables of a query their Name. See History.Edit.
func (n TableNames) Rename(op *Operation) {
	name := func(object string) string { return n.Name(op.To, object) }
	op.Object, op.Writes = name(op.Object), mapped(op.Writes, name)
	op.Then = mapped(op.Then, func(c Command) Command { return Command{c.Verb, name(c.Object)} })
}

// Renamed returns a history for display, in which each table has its Name.
func (n TableNames) Renamed(h History) History {
	h.Effects = mapped(h.Effects, func(e Effect) Effect {
		if e.OtherSpelling != "" {
			e.Object, e.OtherSpelling = n.Name(e.Place, e.Object), n.Qualified(e.Place, e.Object)
		}
		return e
	})
	return h.Edit(n.Rename)
}
