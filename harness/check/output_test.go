package check_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"lostreply/harness/check"
)

func TestCompareOutput(t *testing.T) {
	output := []string{"W b CLAIMED task=1 attempt=12 action=SEND", "W b RESULT STALE", ""}
	for _, c := range []struct {
		name, text string
		lines      []string
		want       string
	}{
		{"holds", "RESULT STALE", output, `
ok   b prints (expected="RESULT STALE", actual="W b RESULT STALE")
`},
		{"shortens a long line", "degraded", []string{strings.Repeat("x ", 100) + "degraded"}, `
ok   b prints (expected=degraded, actual="… degraded …")
`},
		{"fails and shows the nearest line", "RESULT SENT", output, `
FAIL b prints (expected="RESULT SENT", actual="W b RESULT STALE")
     printed: "W b CLAIMED task=1 attempt=12 action=SEND"
     printed: "W b RESULT STALE"
     printed: ""
`},
		{"a beginning of a word is not the word", "attempt=1", output[:1], `
FAIL b prints (expected="attempt=1", actual="W b CLAIMED task=1 attempt=12 action=SEND")
     printed: "W b CLAIMED task=1 attempt=12 action=SEND"
`},
		{"the word after its beginning", "ab", []string{"abc ab"}, `
ok   b prints (expected=ab, actual="abc ab")
`},
		{"the words overlap a part of a word", "1 1 1", []string{"21 1 1 1"}, `
ok   b prints (expected="1 1 1", actual="21 1 1 1")
`},
		{"no output", "RESULT SENT", nil, `
FAIL b prints (expected="RESULT SENT", actual=no output)
`},
		{"empty text", " ", output, `
INCONCLUSIVE b prints (expected=" ", actual=)
     an empty string matches every line
`},
	} {
		t.Run(c.name, func(t *testing.T) {
			line := check.CompareOutput("b", c.text, c.lines)
			got := printed([]check.Line{line})
			if diff := cmp.Diff(strings.TrimPrefix(c.want, "\n"), got); diff != "" {
				t.Errorf("output differs (-want +got):\n%s", diff)
			}
			if line.Verdict != check.Inconclusive && !line.AboutOutput {
				t.Error("AboutOutput is not set")
			}
		})
	}
}

func TestCompareOutputCount(t *testing.T) {
	output := []string{"W a created=true", "W b created=false", "W c created=false"}
	for _, c := range []struct {
		name     string
		lines    []string
		expected int64
		want     string
	}{
		{"holds", output, 1, `
ok   creators prints "created=true" (expected=1, actual=1)
`},
		{"fails", output[1:], 1, `
FAIL creators prints "created=true" (expected=1, actual=0)
     printed: "W b created=false"
     printed: "W c created=false"
`},
		{"none of no output", nil, 0, `
INCONCLUSIVE creators prints "created=true" (expected=0, actual=no output)
     there was no line to check
`},
	} {
		t.Run(c.name, func(t *testing.T) {
			line := check.CompareOutputCount("creators", "created=true", c.lines, exactly(c.expected))
			if diff := cmp.Diff(strings.TrimPrefix(c.want, "\n"), printed([]check.Line{line})); diff != "" {
				t.Errorf("output differs (-want +got):\n%s", diff)
			}
			if !line.AboutOutput {
				t.Error("AboutOutput is not set")
			}
		})
	}
}
