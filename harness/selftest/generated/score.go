package generated

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Try is all that lostreply has said about a program.
type Try struct {
	Program Program
	// Reports has the first one, and then one after each round of answers.
	Reports []Report
	// Problem says why there is no last report; empty if there is.
	Problem string
	Took    time.Duration
}

// Outcome says how right a try was.
type Outcome string

// The outcomes. All but the first are wrong.
const (
	Right Outcome = "right"
	// FalseFinding is a correct program with a finding, before or after the answers.
	FalseFinding Outcome = "FALSE FINDING"
	// SilentPass is a bug without a finding or a question.
	SilentPass Outcome = "SILENT PASS"
	// Missed is a bug that had questions, and has no finding after their answers.
	Missed Outcome = "MISSED"
	// WrongMistake is a bug whose findings name another mistake, or none.
	WrongMistake Outcome = "WRONG MISTAKE"
	// NoVerdict is an error, an inconclusive try, or a question that stays.
	NoVerdict Outcome = "NO VERDICT"
)

// Score is what counts of a try.
type Score struct {
	Program Program
	Outcome Outcome
	// Findings are those of the bug after all answers, or the false ones of a correct program.
	Findings []Finding
	// IsAtOnce is true if there was such a finding before any answer.
	IsAtOnce bool
	// Questions counts those that were answered, and Faults those that had a verdict.
	Questions, Faults int
	// Why says why there is no verdict.
	Why  string
	Took time.Duration
}

// ScoreOf scores a try. A finding that the same program has without its bug does not show that bug. So for a broken
// program, pass the findings of the correct one, if they are known.
func ScoreOf(t Try, ofCorrect []Finding) Score {
	s := Score{Program: t.Program, Took: t.Took, Why: t.Problem}
	if len(t.Reports) == 0 {
		s.Outcome = NoVerdict
		return s
	}
	first, last := t.Reports[0], t.Reports[len(t.Reports)-1]
	for _, answered := range t.Reports[:len(t.Reports)-1] {
		s.Questions += len(answered.Questions)
	}
	s.Faults, s.Findings = last.Judged, without(last.Findings, ofCorrect)
	s.IsAtOnce = len(without(first.Findings, ofCorrect)) > 0
	if t.Program.Bug == "" && len(s.Findings) == 0 { // an answer does not undo an accusation
		s.Findings = first.Findings
	}
	s.Why = cmp.Or(s.Why, whyNoVerdict(last))
	s.Outcome = s.outcome()
	return s
}

func without(findings, known []Finding) []Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool {
		return slices.ContainsFunc(known, func(other Finding) bool { return other.Name == f.Name })
	})
}

// whyNoVerdict returns an empty text if the last report of a try is a verdict.
func whyNoVerdict(r Report) string {
	switch {
	case len(r.Questions) > 0:
		return "the question " + r.Questions[0].Name + " stays after its answer"
	case r.Exit == exitPassed, r.Exit == exitFinding:
		return ""
	}
	reasons := slices.Concat(r.Unused, r.Inconclusive, list("no reason is given"))
	return fmt.Sprintf("exit status %d: %s", r.Exit, reasons[0])
}

func (s Score) outcome() Outcome {
	isBroken := s.Program.Bug != ""
	namesMistake := func(f Finding) bool { return slices.Contains(s.Program.Mistakes, f.Mistake) }
	switch {
	case !isBroken && len(s.Findings) > 0:
		return FalseFinding
	case s.Why != "":
		return NoVerdict
	case !isBroken, slices.ContainsFunc(s.Findings, namesMistake):
		return Right
	case len(s.Findings) > 0:
		return WrongMistake
	case s.Questions > 0:
		return Missed
	}
	return SilentPass
}

// isFound reports whether the program has a bug with a finding, whichever mistake that names.
func (s Score) isFound() bool { return s.Program.Bug != "" && len(s.Findings) > 0 }

// firstFault returns the first fault that has led to a finding. There must be one.
func (s Score) firstFault() Fault {
	isEarlier := func(a, b Finding) int { return a.FirstFault.Position - b.FirstFault.Position }
	return slices.MinFunc(s.Findings, isEarlier).FirstFault
}

// String returns one line.
func (s Score) String() string {
	details := list(count(s.Faults, "fault"))
	if s.Questions > 0 {
		details = append(details, count(s.Questions, "question"))
	}
	if len(s.Findings) > 0 {
		details = append(details, s.describeFindings())
	}
	if s.Outcome == WrongMistake {
		details = append(details, "expected "+strings.Join(s.Program.Mistakes, " or "))
	}
	if s.Why != "" {
		details = append(details, s.Why)
	}
	return fmt.Sprintf("%11s  %-13s %4.0f s  %s: %s",
		s.Program.Name(), s.Outcome, s.Took.Seconds(), s.Program, strings.Join(details, "; "))
}

func (s Score) describeFindings() string {
	var names []string
	for _, f := range s.Findings {
		names = append(names, cmp.Or(f.Mistake, "unnamed "+f.Name))
	}
	text := strings.Join(names, ", ")
	if first := s.firstFault(); first.Position > 0 {
		text += fmt.Sprintf(" by fault %d (%s)", first.Position, first.Kind)
	} else {
		text += " without a fault"
	}
	if !s.IsAtOnce {
		text += " after an answer"
	}
	return text
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprint(n, " ", noun, "s")
}
