package check_test

import (
	"testing"

	"pgregory.net/rapid"

	"lostreply/harness/check"
)

// anyValue draws a value that a fact may have.
func anyValue() *rapid.Generator[any] {
	return rapid.OneOf(
		rapid.Just[any](nil),
		rapid.Bool().AsAny(),
		rapid.Int64Range(-3, 3).AsAny(),
		rapid.SampledFrom([]any{0.5, check.Number("1.00"), "1", "", "A", "B", "two words"}),
		rapid.SampledFrom([]any{[]any{int64(1), "A"}, map[string]any{"a": nil, "b": int64(1)}}),
	)
}

func anyValues(t *rapid.T) []any { return rapid.SliceOfN(anyValue(), 0, 8).Draw(t, "values") }

func verdictOf(table check.Table, comparison check.Comparison) check.Verdict {
	return check.Compare("t", table, expecting(comparison))[0].Verdict
}

func TestEverythingEqualsItself(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		values := anyValues(t)
		table := outcomes(values...)
		var rows, maps check.Rows
		for _, value := range values {
			rows = append(rows, []any{value})
			maps = append(maps, check.Map{{Key: "outcome", Value: value}})
		}
		shuffled := rapid.Permutation(values).Draw(t, "shuffled")
		for _, comparison := range []check.Comparison{
			column(values...), set(shuffled...), rows, maps, check.RowCount(exactly(int64(len(values)))),
		} {
			if got := verdictOf(table, comparison); got != check.Pass {
				t.Errorf("%s of itself: %s", comparison.Keyword(), got)
			}
		}
		if len(values) == 0 {
			return
		}
		if got := verdictOf(table, check.Since{Before: table}); got != check.Pass {
			t.Errorf("unchanged since itself: %s", got)
		}
		if got := verdictOf(table, check.Since{Before: outcomes(shuffled...), Changed: true}); got != check.Fail {
			t.Errorf("changed since itself: %s", got)
		}
	})
}

// A failed check must never print (expected=X, actual=X).
func TestValuesThatPrintAlikeAreEqual(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		expected, actual := anyValue().Draw(t, "expected"), anyValue().Draw(t, "actual")
		if check.Text(expected) == check.Text(actual) && !check.Equal(expected, actual) {
			t.Fatalf("%#v and %#v both print as %s", expected, actual, check.Text(expected))
		}
		if check.Equal(expected, actual) != check.Equal(actual, expected) {
			t.Fatalf("equality of %#v and %#v depends on their order", expected, actual)
		}
	})
}
