package history

import "testing"

func TestFingerprint(t *testing.T) {
	sql := func(table, text string) *Operation {
		return &Operation{Kind: Query, Transactional: true, Command: Command{"update", table}, Request: Message{Text: text}}
	}
	key := func(item string) *Operation {
		return &Operation{Kind: Query, Command: Command{Verb: "hset"}, Item: item}
	}
	fees, cents := sql("a", "update a set fees = 1"), sql("a", "update a set cents = 1")
	for name, row := range map[string]struct {
		a, b    []*Operation
		isEqual bool
	}{
		"literals": {
			[]*Operation{sql("a", "update a set s = 'it''s' where id in (1) -- x")},
			[]*Operation{sql("a", "update a set s = 'b' where id in (2, 3) /* y */")}, true,
		},
		"parameters": {
			[]*Operation{sql("a", "update a set s = $1\n$1 = new")},
			[]*Operation{sql("a", "update a set s = $1\n$1 = old")}, true,
		},
		"columns":               {[]*Operation{fees}, []*Operation{cents}, false},
		"digits in a name":      {[]*Operation{sql("oauth2_a", "update")}, []*Operation{sql("oauth2_b", "update")}, false},
		"order and repetitions": {[]*Operation{fees, cents, fees}, []*Operation{cents, fees}, true},
		"a further write":       {[]*Operation{fees, cents}, []*Operation{cents}, false},
		"generated keys":        {[]*Operation{key("job:7f3a:state")}, []*Operation{key("job:QkxZ:state")}, true},
		"other keys":            {[]*Operation{key("job:1")}, []*Operation{key("worker:1")}, false},
	} {
		if a, b := Fingerprint(row.a), Fingerprint(row.b); a == "" || (a == b) != row.isEqual {
			t.Errorf("%s: %q and %q, want equal: %t", name, a, b, row.isEqual)
		}
	}
	if got := Fingerprint([]*Operation{fees, sql("a", "")}); got != "" {
		t.Errorf("a statement whose text is unknown has the fingerprint %s", got)
	}
}
