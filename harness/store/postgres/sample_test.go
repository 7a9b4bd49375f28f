package postgres

import (
	"fmt"
	"testing"
)

// There are factorially many ways through tables that all refer to each other.
func TestASampleVisitsEachTableOnce(t *testing.T) {
	const tables = 30
	s, queries := sampler{nth: 1, begun: map[string]bool{}}, 0
	s.hasRows = func(string) bool {
		if queries++; queries > tables {
			t.Fatal("more queries than tables")
		}
		return false
	}
	for i := range tables * tables {
		parent := fmt.Sprint("t", i%tables)
		s.columns = append(s.columns, sampled{
			table: fmt.Sprint("t", i/tables), name: parent + "_id", needed: true, parent: parent, parentColumn: "id",
		})
	}
	if statements := s.insert("t0", nil); len(statements) != tables {
		t.Errorf("%d statements for %d tables", len(statements), tables)
	}
}
