package sample

import (
	"fmt"
	"strings"
	"testing"
)

// There are factorially many ways through tables that all refer to each other.
func TestASampleVisitsEachTableOnce(t *testing.T) {
	const tables = 30
	s, queries := Schema{}, 0
	s.HasRows = func(string) bool {
		if queries++; queries > tables {
			t.Fatal("more queries than tables")
		}
		return false
	}
	for i := range tables * tables {
		parent := fmt.Sprint("t", i%tables)
		s.Columns = append(s.Columns, Column{
			Table: fmt.Sprint("t", i/tables), Name: parent + "_id", Needed: true, Parent: parent, ParentColumn: "id",
		})
	}
	if statements := strings.Count(s.Row("t0", 1, &Polls{}), "insert"); statements != tables {
		t.Errorf("%d statements for %d tables", statements, tables)
	}
}

// In a race, the newest customer may be the other side's, and then both orders would be that customer's.
func TestASampleRefersToItsOwnParent(t *testing.T) {
	for _, c := range []struct {
		column Column
		want   string
	}{
		{Column{Name: "email"}, "(select id from customers where email = 'bob@example.com' newest limit 1)"},
		{Column{Name: "number", Number: true}, "(select id from customers where number = 5300 newest limit 1)"},
		{Column{Name: "currency"}, "(select id from customers newest limit 1)"},
		{Column{Name: "token", Value: "gen_random_uuid()"}, "(select id from customers newest limit 1)"},
	} {
		c.column.Table, c.column.Needed = "customers", true
		s := Schema{
			Columns: []Column{c.column, {Table: "orders", Name: "customer", Needed: true, Parent: "customers", ParentColumn: "id"}},
			HasRows: func(string) bool { return false },
			Literal: func(text string) string { return "'" + text + "'" },
			Newest:  "newest",
		}
		if got := s.Row("orders", 2, &Polls{}); !strings.Contains(got, c.want) {
			t.Errorf("with the column %s, the sample is\n%s\nand lacks\n%s", c.column.Name, got, c.want)
		}
	}
}
