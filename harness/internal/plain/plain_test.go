package plain_test

import (
	"testing"

	"lostreply/harness/internal/plain"
)

func TestText(t *testing.T) {
	for _, test := range []struct{ text, want, line string }{
		{"a\n \u00a0::error::b\n", "a\n \u00a0: :error::b\n", "a \u00a0::error::b"},
		{"a\r::error file=x::b", `a\r::error file=x::b`, "a ::error file=x::b"},
		{"###[error]", "## #[error]", "## #[error]"},
		{"\x1b[2J\x9b\u009b\u202e", `\x1b[2J\x9b\u009b\u202e`, `\x1b[2J\x9b\u009b\u202e`},
		{"::1\tid::int → 支付", "::1\tid::int → 支付", "::1\tid::int → 支付"},
	} {
		if got := plain.Text(test.text); got != test.want {
			t.Errorf("Text(%q) = %q", test.text, got)
		}
		if got := plain.Line(test.text); got != test.line {
			t.Errorf("Line(%q) = %q", test.text, got)
		}
	}
}
