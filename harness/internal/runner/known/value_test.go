package known

import (
	"strings"
	"testing"

	"lostreply/harness/check"
	"lostreply/harness/scenario/yaml"
)

// Each value must also match the entry that is proposed for it.
func TestValueOf(t *testing.T) {
	long := "[" + strings.Repeat("paying, ", 50)
	for _, row := range []struct {
		actual, want  string
		hasViolations bool
	}{
		{actual: "2", want: "2"},
		{actual: "no rows", want: "no rows"},
		{actual: `"a: b"`, want: "a: b"},
		{actual: "#412", want: "#412"},
		{actual: `""`, want: ""},
		{actual: "null", want: "null"},
		{actual: "[]", want: "[]"},
		{actual: "2 rows: [a, b]", want: "2 rows: [a, b]"},
		{actual: `[25.00, -1, null, "a, b", ""]`, want: `[25.00, -1, null, "a, b", ""]`},
		{actual: "[#1, *2]", want: "[#1, *2]"},
		{actual: "[[7, paying], [3, paid]]", want: "[[7, paying], [3, paid]]"},
		{actual: "[{state: new, id: 17, charge_id: ch_2}]", want: "[{charge_id: <id>, id: <id>, state: new}]"},
		{actual: "[{status_id: 3, why: threeDS2Failed}]", want: "[{status_id: 3, why: threeDS2Failed}]"},
		{actual: "[ord_642ca6bd]", want: "[ord_<id>]"},
		{actual: "[{id: null}]", want: "[{id: null}]"},
		{actual: "[0b0e6f9c-6a0e-4d57-9d53-0c5a2d1b7e11, pi_3MtwBwLkdIwHu7ix28a3tqPa]", want: "[<id>, pi_<id>]"},
		{actual: `["2027-03-01 05:10:00.004", 2027-03-01T05:10:00Z, 1803877800]`, want: "[<time>, <time>, <time>]"},
		{actual: "[order_1, acknowledgement, 123456789012345]", want: "[order_1, acknowledgement, 123456789012345]"},
		{actual: "[{a: 2}, {a: 1}]", hasViolations: true, want: "[{a: 1}, {a: 2}]"},
		{actual: long + "a]"},
	} {
		value := ValueOf(check.Line{Value: row.actual, HasViolations: row.hasViolations})
		if value != row.want && !strings.HasPrefix(row.actual, long) {
			t.Errorf("the value of %s is %s, want %s", row.actual, value, row.want)
		}
		document, problems := yaml.Parse("", []byte("{was: "+asYAML(value)+", reason: TODO}"))
		if len(problems) > 0 {
			t.Errorf("the entry for %s is invalid: %v", row.actual, problems)
		} else if pasted := normalize(document.Root().Content[1], false); pasted != value {
			t.Errorf("the entry for %s has the value %s, want %s", row.actual, pasted, value)
		}
	}
	if a, b := ValueOf(check.Line{Value: long + "a]"}), ValueOf(check.Line{Value: long + "b]"}); a == b {
		t.Errorf("two long values that differ at the end are both %s", a)
	}
}
