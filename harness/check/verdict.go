// Package check compares actual values with what a scenario expects, and gives the results as lines of text. It reads
// nothing, waits for nothing and prints nothing. A check that had nothing to compare is inconclusive, never a pass.
//
// Read expectation.go first: Compare checks a Table, with one of the comparisons in column.go, count.go, matches.go,
// row.go, rows.go and since.go. The checks of a worker are in ending.go, output.go and reply.go. All return a Line.
package check

import "fmt"

// Verdict is the result of a check, a scenario or a whole run.
type Verdict int

// The three verdicts. Inconclusive is the zero value, so that a forgotten verdict is never a pass.
const (
	Inconclusive Verdict = iota // nothing was proved
	Pass                        // the value is as expected
	Fail                        // the value is not as expected
)

var verdictNames = [...]string{Inconclusive: "inconclusive", Pass: "pass", Fail: "fail"}

// String is the verdict's word: pass, fail or inconclusive.
func (v Verdict) String() string {
	if v < 0 || int(v) >= len(verdictNames) {
		return fmt.Sprintf("verdict %d", int(v))
	}
	return verdictNames[v]
}

// MarshalText writes the verdict's word, so that a saved result does not depend on numbers.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText reads a verdict's word. Any other word is an error.
func (v *Verdict) UnmarshalText(text []byte) error {
	for verdict, name := range verdictNames {
		if name == string(text) {
			*v = Verdict(verdict)
			return nil
		}
	}
	return fmt.Errorf("read verdict %q: expected pass, fail or inconclusive", text)
}

// Worst combines verdicts. It is Fail if any is Fail, and otherwise Inconclusive if any is Inconclusive or there are
// none.
func Worst(verdicts ...Verdict) Verdict {
	var summary Summary
	for _, verdict := range verdicts {
		summary.Add(verdict)
	}
	return summary.Verdict()
}
