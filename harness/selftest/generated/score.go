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
	Tests   SavedTests
}

// Outcome says how right a try was.
type Outcome string

// The outcomes. All but the first are wrong.
const (
	Right Outcome = "right"
	// FalseFinding is a correct program with a finding, before or after the answers.
	FalseFinding Outcome = "FALSE FINDING"
	// SilentPass is a bug that gets no finding, and no question that the correct program does not get.
	SilentPass Outcome = "SILENT PASS"
	// Missed is a bug that had a question of its own, and has no finding after the answers.
	Missed Outcome = "MISSED"
	// WrongMistake is a bug whose findings name another mistake, or none.
	WrongMistake Outcome = "WRONG MISTAKE"
	// WrongTest is a bug with a saved test that is not red with it, or not green without it.
	WrongTest Outcome = "WRONG TEST"
	// NoVerdict is an error, an inconclusive try, or a question that stays.
	NoVerdict Outcome = "NO VERDICT"
)

// Score is what counts of a try.
type Score struct {
	Program Program
	Outcome Outcome
	// Findings are those of the bug after all answers, or the false ones of a correct program.
	Findings []Finding
	// IsAtOnce is true if one of those was there before any answer.
	IsAtOnce bool
	// LacksTwin is true for a broken program if the correct one has no result. A false finding then counts for the bug.
	LacksTwin bool
	// Questions counts those that were answered, and Faults those that had a verdict.
	Questions, Faults int
	// Why says why there is no verdict.
	Why   string
	Took  time.Duration
	Tests SavedTests
}

// ScoreOf scores a try. For a broken program, twin is the try of the same program without its bug, or the zero value.
// What that is told or asked too says nothing about the bug.
func ScoreOf(t, twin Try) Score {
	s := Score{Program: t.Program, Took: t.Took, Why: t.Problem, Tests: t.Tests}
	if len(t.Reports) == 0 {
		s.Outcome = NoVerdict
		return s
	}
	first, last := t.Reports[0], t.Reports[len(t.Reports)-1]
	for _, answered := range t.Reports[:len(t.Reports)-1] {
		s.Questions += len(answered.Questions)
	}
	s.Findings = t.allFindings() // an answer does not undo an accusation
	if t.Program.Bug != "" {
		s.Findings, s.LacksTwin = without(last.Findings, twin.allFindings()), len(twin.Reports) == 0
	}
	for i, f := range s.Findings {
		if at := slices.IndexFunc(first.Findings, f.hasNameOf); at >= 0 {
			// The answers change the order of the faults, but the user has waited for them in the first one.
			s.Findings[i].FirstFault, s.IsAtOnce = first.Findings[at].FirstFault, true
		}
	}
	isNew := func(subject string) bool { return !slices.Contains(twin.subjects(), subject) }
	s.Faults, s.Why = last.Judged, cmp.Or(s.Why, whyNoVerdict(last))
	s.Outcome = s.outcome(slices.ContainsFunc(t.subjects(), isNew))
	return s
}

// allFindings returns each finding that any report has, once.
func (t Try) allFindings() (all []Finding) {
	for _, r := range t.Reports {
		all = append(all, without(r.Findings, all)...)
	}
	return all
}

// subjects returns the names about which any report asks.
func (t Try) subjects() (names []string) {
	for _, r := range t.Reports {
		for _, q := range r.Questions {
			for _, each := range q.Subjects {
				names = append(names, each.Name)
			}
		}
	}
	return names
}

func (f Finding) hasNameOf(other Finding) bool { return f.Name == other.Name }

func without(findings, known []Finding) []Finding {
	isKnown := func(f Finding) bool { return slices.ContainsFunc(known, f.hasNameOf) }
	return slices.DeleteFunc(slices.Clone(findings), isKnown)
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

func (s Score) outcome(asksMoreThanTwin bool) Outcome {
	isBroken := s.Program.Bug != ""
	namesMistake := func(f Finding) bool {
		return slices.Contains(s.Program.Mistakes, f.Mistake) || len(s.Program.Mistakes) == 0 && len(f.Rows) > 0
	}
	switch {
	case !isBroken && len(s.Findings) > 0:
		return FalseFinding
	case s.Why != "":
		return NoVerdict
	case len(s.Tests.Wrong) > 0:
		return WrongTest
	case !isBroken, slices.ContainsFunc(s.Findings, namesMistake):
		return Right
	case len(s.Findings) > 0:
		return WrongMistake
	case asksMoreThanTwin:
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
	if t := s.Tests; t.Count > 0 {
		times := fmt.Sprintf(" (red %.0f s, green %.0f s)", t.Red.Seconds(), t.Green.Seconds())
		details = slices.Concat(details, list(count(t.Count, "test")+times), t.Wrong)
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
