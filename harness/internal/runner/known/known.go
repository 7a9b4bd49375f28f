// Package known tells failures apart by their value, and sets aside those that a check lists under `known`.
//
// value.go says when two failures have the same value. This file matches them with the entries, and finds the entries
// that are no longer needed. Package search adds what depends on injection points.
package known

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// Entry is a scenario.Known in a form that can be compared and saved.
type Entry struct {
	// At is the entry's position, as file:line. Lines says what to remove once it is fixed, such as "line 12".
	At, Lines string
	// Was is in the form of [ValueOf].
	Was           string
	Points, Kinds []string
	Title, Reason string
	IsFlaky       bool
}

// Check has the entries of the checks that begin in one line of a file.
type Check struct {
	// At is in the form of report.Entry.At.
	At      string
	Entries []Entry
}

// ChecksOf returns the checks among some steps of a scenario, in order.
func ChecksOf(s *scenario.Scenario, steps []scenario.Step) (all []Check) {
	for _, c := range step.ChecksIn(steps) {
		at := fmt.Sprintf("%s:%d", c.At.File, c.At.Line)
		index := slices.IndexFunc(all, func(other Check) bool { return other.At == at })
		if index < 0 {
			index, all = len(all), append(all, Check{At: at})
		}
		for _, each := range c.Known {
			all[index].Entries = append(all[index].Entries, entryOf(s, each))
		}
	}
	return all
}

// wholeLine matches a line that has one entry, and nothing else that the scenario needs.
var wholeLine = regexp.MustCompile(`^\s*(- \{was:.*\}|known: \[\{was:.*\}\])\s*(#.*)?$`)

func entryOf(s *scenario.Scenario, k scenario.Known) Entry {
	e := Entry{
		At: fmt.Sprintf("%s:%d", k.At.File, k.At.Line), Lines: fmt.Sprint("the entry in line ", k.At.Line),
		Was: normalize(k.Was.Node, false), Kinds: k.Kinds.Values(), Title: k.Check, Reason: k.Reason, IsFlaky: k.Flaky,
	}
	for _, name := range k.Points.Values() {
		e.Points = append(e.Points, PointName(name))
	}
	if k.At.Line <= len(s.Source) {
		if line := s.Source[k.At.Line-1]; wholeLine.MatchString(line) && strings.Count(line, "{was:") == 1 {
			e.Lines = fmt.Sprint("line ", k.At.Line)
		}
	}
	return e
}

// PointName returns the name of an injection point as lostreply prints it, given what a user has typed.
func PointName(typed string) string {
	return strings.Join(strings.Fields(strings.ReplaceAll(typed, "->", " → ")), " ")
}

// HasValue reports whether the entry is for this value of the line with this title.
func (e Entry) HasValue(title, value string) bool {
	return e.Was == value && (e.Title == "" || e.Title == title)
}

// WithAnyPoint returns the names of a point, and the name "*" that all points have.
func WithAnyPoint(names []string) []string { return append(slices.Clip(names), "*") }

// HasFault reports whether the entry is for a fault of this kind at a point with these names.
func (e Entry) HasFault(kind string, names []string) bool {
	isListed := func(name string) bool { return slices.Contains(e.Points, name) }
	return slices.ContainsFunc(WithAnyPoint(names), isListed) && (len(e.Kinds) == 0 || slices.Contains(e.Kinds, kind))
}

// SetAside returns a failed line as a known failure, which counts as a pass.
func (e Entry) SetAside(line check.Line) check.Line {
	line.Verdict, line.Known, line.Actual = check.Pass, cmp.Or(e.Reason, "no reason given"), e.Was
	line.Why, line.Columns, line.Difference = "", nil, nil
	return line
}

// Fixed returns the failure that asks the user to remove the entry.
func (e Entry) Fixed() report.Entry {
	why := "the check no longer fails with " + e.Was
	if len(e.Points) > 0 {
		why += " at " + strings.Join(e.Points, ", ")
	}
	line := check.Line{Verdict: check.Fail, Title: "this is fixed: remove " + e.Lines, Why: why}
	return report.Entry{Kind: report.Check, At: e.At, Line: line, IsAboutFile: true}
}

// Proposal returns the lines that tell the user how to mark a failure as known. title may be empty if the check has
// only one line, and points if there was no fault.
func (c Check) Proposal(title, value string, points []string) []string {
	if len(c.Entries) > 0 {
		return []string{"to mark it as known, add to the check's list under known:", "  - " + entryFor(title, value, points)}
	}
	return []string{"to mark it as known, add to the check:", "  known: [" + entryFor(title, value, points) + "]"}
}

// ProposalForImplied is like Check.Proposal, for a check with the given keys that the file does not contain.
func ProposalForImplied(keys, value string, points []string) []string {
	return []string{
		"to mark it as known, add under expect:",
		fmt.Sprintf("  - check: {%s, known: [%s]}", keys, entryFor("", value, points)),
	}
}

// ListOf returns the names of some points as a list in YAML's flow style.
func ListOf(points []string) string {
	quoted := make([]string, len(points))
	for i, name := range points {
		quoted[i] = Scalar(name)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

func entryFor(title, value string, points []string) string {
	entry := "{was: " + asYAML(value)
	if len(points) > 0 {
		entry += ", at: " + ListOf(points)
	}
	if title != "" {
		entry += ", check: " + Scalar(title)
	}
	return entry + ", reason: TODO}"
}

// Apply sets aside the known failures in the result of an ordinary scenario, whose secrets must be redacted. It fails
// each entry that is no longer needed.
func Apply(r *report.Result, s *scenario.Scenario) {
	isInconclusive := func(e report.Entry) bool {
		return e.Kind == report.Inconclusive || e.Kind == report.Check && e.Line.Verdict == check.Inconclusive
	}
	// A variant that must fail has other bugs, which may hide the known one.
	judgesEntries := !slices.ContainsFunc(r.Entries, isInconclusive) && len(s.MustFail) == 0
	for _, c := range ChecksOf(s, slices.Concat(s.Steps, s.Expect)) {
		isMet, failsOtherwise := make([]bool, len(c.Entries)), false
		for i, entry := range r.Entries {
			if entry.Kind != report.Check || entry.At != c.At || entry.Line.Verdict != check.Fail {
				continue
			}
			value := ValueOf(entry.Line)
			for k, each := range slices.Backward(c.Entries) {
				if each.HasValue(entry.Line.Title, value) {
					isMet[k], r.Entries[i] = true, report.Entry{
						Kind: report.Check, At: entry.At, After: entry.After, Line: each.SetAside(entry.Line),
					}
				}
			}
			if r.Entries[i].Line.Known == "" {
				failsOtherwise, r.Entries[i].Proposal = true, c.Proposal(TitleAmong(r.Entries, entry), value, nil)
			}
		}
		for k, each := range c.Entries {
			if judgesEntries && !isMet[k] && !each.IsFlaky && !failsOtherwise {
				r.Entries = append(r.Entries, each.Fixed())
			}
		}
	}
}

// TitleAmong returns the title of a check's line if the check has further lines among all, and otherwise "".
func TitleAmong(all []report.Entry, own report.Entry) string {
	if slices.ContainsFunc(all, func(e report.Entry) bool {
		return e.Kind == report.Check && e.At == own.At && e.Line.Title != own.Line.Title
	}) {
		return own.Line.Title
	}
	return ""
}
