package history

import (
	"strings"
	"testing"
)

func TestTableNames(t *testing.T) {
	for name, row := range map[string]struct {
		changed          [][2]string // Object and OtherSpelling
		sent             string
		names, qualified string
	}{
		"the default schema":   {[][2]string{{"a", "public.a"}}, "a public.a", "a a", "public.a public.a"},
		"another schema":       {[][2]string{{"s.a", "a"}}, "a s.a", "a a", "s.a s.a"},
		"namesakes":            {[][2]string{{"a", "public.a"}, {"s.a", "s.a"}}, "public.a s.a", "a s.a", "public.a s.a"},
		"an unused namesake":   {[][2]string{{"s.a", "s.a"}}, "s.a", "s.a", "s.a"},
		"a namesake is read":   {[][2]string{{"a", "public.a"}}, "a s.a", "a s.a", "public.a s.a"},
		"a view of that name":  {[][2]string{{"s.a", "a"}}, "public.a s.a", "public.a a", "public.a s.a"},
		"only read":            {nil, "a public.a s.b", "a a b", "public.a public.a s.b"},
		"only read, and twice": {nil, "a s.a t.a", "a s.a t.a", "public.a s.a t.a"},
	} {
		var h History
		for _, each := range row.changed {
			h.Effects = append(h.Effects, Effect{Place: "main", Object: each[0], OtherSpelling: each[1]})
		}
		for table := range strings.FieldsSeq(row.sent) {
			h.Operations = append(h.Operations, &Operation{Kind: Query, To: "main", Server: "PostgreSQL", Command: Command{"select", table}})
		}
		tables := TableNamesIn(h)
		names := tables.Renamed(h).Operations
		var got, qualified []string
		for i, op := range h.Operations {
			got, qualified = append(got, names[i].Object), append(qualified, tables.Qualified("main", op.Object))
		}
		if strings.Join(got, " ") != row.names || strings.Join(qualified, " ") != row.qualified {
			t.Errorf("%s: got %v and %v", name, got, qualified)
		}
	}
}

func TestOnlyTablesLoseTheirSchema(t *testing.T) {
	h := History{
		Effects:    []Effect{{Place: "mongo", Kind: RowEffect, Object: "fs.files"}},
		Operations: []*Operation{{Kind: Query, To: "mongo", Server: "MongoDB", Command: Command{"insert", "fs.files"}}},
	}
	if h = TableNamesIn(h).Renamed(h); h.Effects[0].Object != "fs.files" || h.Operations[0].Object != "fs.files" {
		t.Errorf("got %s and %s", h.Effects[0].Object, h.Operations[0].Object)
	}
}
