package try

import "testing"

func TestUntilMustReturnTrue(t *testing.T) {
	for want, rows := range map[string][][]any{
		"":                                    {{true}, {true}},
		"it has no rows":                      nil,
		"it is false":                         {{true}, {false}},
		"it returns [[1]], not true or false": {{[]any{1}}},
		"it returns [], not true or false":    {{}}, // select from orders
	} {
		if got := whyNotTrue(rows); got != want {
			t.Errorf("%v: got %q, want %q", rows, got, want)
		}
	}
}
