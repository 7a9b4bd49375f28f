package generated

import "fmt"

// Outcome compares lostreply's verdict on a program with the truth.
type Outcome string

// The outcomes. All but the first are wrong.
const (
	Right Outcome = "right"
	// FalseFailure means that a search of a correct program is red.
	FalseFailure Outcome = "FALSE FAILURE"
	// Missed means that all searches of a broken program are green.
	Missed Outcome = "MISSED"
	// NoVerdict means an error, or a search that is inconclusive or skipped.
	NoVerdict Outcome = "NO VERDICT"
)

// Score is a program with the result of its searches.
type Score struct {
	Program Program
	Result
}

// Outcome says whether the verdict is right.
func (s Score) Outcome() Outcome {
	switch isBroken := s.Program.Bug != ""; {
	case s.Exit == exitPassed && isBroken:
		return Missed
	case s.Exit == exitFailed && !isBroken:
		return FalseFailure
	case s.Exit == exitPassed, s.Exit == exitFailed:
		return Right
	}
	return NoVerdict
}

// String formats the score as one line.
func (s Score) String() string {
	text := fmt.Sprintf("%11s  %-13s %4.0f s  %s: %d injected",
		s.Program.Name(), s.Outcome(), s.Took.Seconds(), s.Program, s.Faults)
	if s.NotInjected > 0 {
		text += fmt.Sprintf(", %d not", s.NotInjected)
	}
	if s.Why != "" {
		text += "; " + s.Why
	}
	return text
}
