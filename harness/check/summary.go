package check

import "fmt"

// Summary counts checks by their verdicts, and the scenarios that were skipped or never begun.
type Summary struct {
	Passed       int `json:"passed"`
	Failed       int `json:"failed"`
	Inconclusive int `json:"inconclusive"`
	Skipped      int `json:"skipped"`
	// NotRun counts the chosen scenarios without a result, because the run was interrupted or could not begin.
	NotRun int `json:"not_run"`
}

// Add counts one more verdict.
func (s *Summary) Add(verdict Verdict) {
	switch verdict {
	case Pass:
		s.Passed++
	case Fail:
		s.Failed++
	default:
		s.Inconclusive++
	}
}

// Plus is the sum of two summaries.
func (s Summary) Plus(other Summary) Summary {
	return Summary{
		Passed:       s.Passed + other.Passed,
		Failed:       s.Failed + other.Failed,
		Inconclusive: s.Inconclusive + other.Inconclusive,
		Skipped:      s.Skipped + other.Skipped,
		NotRun:       s.NotRun + other.NotRun,
	}
}

// Verdict is the verdict of the whole run. If nothing was checked, it is inconclusive.
func (s Summary) Verdict() Verdict {
	switch {
	case s.Failed > 0:
		return Fail
	case s.Inconclusive > 0, s.NotRun > 0, s.Passed == 0:
		return Inconclusive
	}
	return Pass
}

// String is the last line of a run, such as "SUMMARY passed=76 failed=0". It has the other counts only if they are not
// 0.
func (s Summary) String() string {
	text := fmt.Sprintf("SUMMARY passed=%d failed=%d", s.Passed, s.Failed)
	if s.Inconclusive > 0 {
		text += fmt.Sprintf(" inconclusive=%d", s.Inconclusive)
	}
	if s.Skipped > 0 {
		text += fmt.Sprintf(" skipped=%d", s.Skipped)
	}
	if s.NotRun > 0 {
		text += fmt.Sprintf(" not_run=%d", s.NotRun)
	}
	return text
}
