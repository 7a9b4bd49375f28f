package draft

import (
	"fmt"
	"slices"
	"strings"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/internal/property"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// file is a draft before it is printed.
type file struct {
	title  string
	faults scenario.Search
	steps  []scenario.Step
	// checks must always hold, and so must all checks of one of the outcomes, if there are any.
	checks   []check
	outcomes []outcome
	// routine has the tables and keys that also change without a job.
	routine []string
}

// outcome is one way in which a run may end.
type outcome struct {
	name, comment string
	checks        []check
}

// check is a check with its comment. It has the keys of step.Check that drafts use, in the order in which they read
// best.
type check struct {
	Title   string           `key:"title"`
	Of      string           `key:"of"`
	Never   string           `key:"never"`
	Journal string           `key:"journal"`
	Effects string           `key:"effects"`
	With    yaml.Map[string] `key:"with"`
	Count   any              `key:"count"`

	Comment string `key:"-"`
	// IsDisabled makes the whole check a comment.
	IsDisabled bool `key:"-"`
	// ShowsBug is true if the check demands something other than the runs without a fault have done.
	ShowsBug bool `key:"-"`
}

func isEnabled(c check) bool { return !c.IsDisabled }

func (f *file) hasCheck() bool {
	return slices.ContainsFunc(f.checks, isEnabled) || len(f.outcomes) > 0
}

func (f *file) showsBug() bool {
	checks := slices.Clone(f.checks)
	for _, each := range f.outcomes {
		checks = append(checks, each.checks...)
	}
	return slices.ContainsFunc(checks, func(c check) bool { return c.ShowsBug })
}

const header = `# A draft by "lostreply init". Its checks restate runs without a fault, and must now hold after every fault.
# Keep those that matter, loosen or delete the others, and add what is missing. See docs/guides/SYSTEM.md.
`

// text returns the content of the file, without secrets.
func (f *file) text(app Application, name string) string {
	lines := []string{
		"scenario: " + name, "title: " + flow(f.title), "system: " + flow(app.System.Name), "faults: " + f.faultsText(),
	}
	if narrower := *f; len(f.routine) > 0 {
		narrower.faults.NotAt = names(f.routine...)
		lines = append(lines, "# faults: "+narrower.faultsText()+" # faster, but leaves untested what also changes without a job")
	}
	lines = append(lines, "steps:")
	for _, each := range f.steps {
		lines = append(lines, indent(2, stepLines(app, each))...)
	}
	var checks []string
	for _, c := range f.checks {
		checks = append(checks, c.lines(app, "check:")...)
	}
	if len(f.outcomes) > 0 {
		checks = append(checks, "- any:")
	}
	for _, each := range f.outcomes {
		checks = append(checks, withComment("    "+each.name+":", each.comment))
		for _, c := range each.checks {
			checks = append(checks, indent(6, c.lines(app, ""))...)
		}
	}
	if f.hasCheck() {
		lines = append(lines, "expect:")
	} else {
		lines = append(lines, "# This run has no call or row that a draft is sure of. Say what must hold, such as:", "# expect:")
		checks = append(checks, "# - check: {file: out.txt, count: 1}")
	}
	return header + strings.Join(append(lines, indent(2, checks)...), "\n") + "\n"
}

// faultsText returns the value of the key `faults`, in its shortest form. What prepares a job gets no faults.
func (f *file) faultsText() string {
	search := f.faults
	if slices.ContainsFunc(f.steps, func(s scenario.Step) bool { return markOf(s) == PreparedMark }) {
		search.Since = text(PreparedMark)
	}
	if search.Since.Value == "" && len(search.NotAt) == 0 {
		return flow(search.Only)
	}
	return flow(search)
}

// markOf returns the name that a step marks, or "".
func markOf(s scenario.Step) string {
	if action, isMark := s.Action.(*step.Mark); isMark {
		return action.As.Value
	}
	return ""
}

func stepLines(app Application, s scenario.Step) []string {
	switch action := s.Action.(type) {
	case *step.Mark:
		if action.As.Value != PreparedMark {
			return nil
		}
	case *step.SQL:
		concealed := *action
		concealed.Run = app.Parameterize(action.Run)
		return []string{withComment("- sql: "+flow(concealed), "made-up values")}
	case *step.Concurrently:
		lines := []string{"- concurrently:"}
		for _, side := range action.Sides {
			lines = append(lines, indent(4, stepLines(app, side))...)
		}
		return lines
	}
	return []string{fmt.Sprintf("- %s: %s", s.Kind, flow(s.Action))}
}

// lines returns the check as an item of a list. key is "check:" if the item is a step. A query gets lines of its own.
func (c check) lines(app Application, key string) (lines []string) {
	c.Effects = app.Parameterize(c.Effects)
	if c.Never == "" {
		lines = []string{withComment("- "+strings.TrimSpace(key+" "+flow(c)), c.Comment)}
	} else {
		keys := []string{withComment("title: "+flow(c.Title), c.Comment), "of: " + flow(c.Of), "never: >"}
		keys = append(keys, indent(2, strings.Split(app.Parameterize(c.Never), "\n"))...)
		if key == "" {
			lines = append([]string{"- " + keys[0]}, indent(2, keys[1:])...)
		} else {
			lines = append([]string{"- " + key}, indent(4, keys)...)
		}
	}
	if c.IsDisabled {
		for i := range lines {
			lines[i] = "# " + lines[i]
		}
	}
	return lines
}

// flow returns a value as YAML on one line.
func flow(value any) string {
	list := &yaml.Node{Kind: plainyaml.SequenceNode, Style: plainyaml.FlowStyle, Content: []*yaml.Node{yaml.Encode(value)}}
	printed := strings.TrimSpace(yaml.Print(list)) // within brackets, a text is quoted as it must be within braces
	return printed[1 : len(printed)-1]
}

func withComment(line, comment string) string {
	if comment == "" {
		return line
	}
	return line + " # " + comment
}

func indent(spaces int, lines []string) (indented []string) {
	for _, each := range lines {
		indented = append(indented, strings.Repeat(" ", spaces)+each)
	}
	return indented
}

// isOneOf returns the SQL condition that a column has one of some values.
func isOneOf(column string, values []string) string {
	var literals []string
	for _, each := range values {
		literals = append(literals, property.Literal(each))
	}
	if len(literals) == 1 {
		return column + " = " + literals[0]
	}
	return column + " in (" + strings.Join(literals, ", ") + ")"
}
