package plan

import (
	"strings"
	"testing"
)

func TestDistinguishingFields(t *testing.T) {
	type values = map[string]string
	own := values{"(statement)": "s1", "job": "1", "type": "mail", "cents": "5"}
	for _, c := range []struct {
		name   string
		others []values
		want   string
	}{
		{"the only request needs none", nil, ""},
		{"another job", []values{{"(statement)": "s1", "job": "2", "type": "mail", "cents": "5"}}, "job"},
		{"no single field is unique", []values{
			{"(statement)": "s1", "job": "2", "type": "mail", "cents": "5"},
			{"(statement)": "s1", "job": "1", "type": "push", "cents": "5"},
		}, "job type"},
		{"another statement has other words anyway", []values{{"(statement)": "s2", "job": "2"}}, "(statement)"},
		{"an equal request may be of another job", []values{own}, "none"},
	} {
		fields, isDistinct := distinguishingFields(own, c.others)
		got := strings.Join(fields, " ")
		if !isDistinct {
			got = "none"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
