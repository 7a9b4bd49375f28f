package scenario

import (
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Step is one step of a scenario. Kind is its key in the file, such as "kill", and Action holds the values below
// the key.
type Step struct {
	At     yaml.Position
	Kind   string
	Action Action
}

// Action is what this package needs to know of a step. The steps themselves are in package step, which imports this
// package. So this package can't import them, and Load gets them as an argument.
type Action interface {
	// Plan reports the step's mistakes, and notes what later steps must know.
	Plan(p *Plan)
}

// DecodeStrict reads a step: a mapping of one key, its kind.
func (s *Step) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	s.At = dec.PositionOf(node)
	name, body := yaml.DecodeOneKey(dec, node, dec.Kinds())
	s.Kind = name
	s.Action, _ = body.(Action)
}

// StrictSchema describes a step.
func (Step) StrictSchema(g *yaml.Generator) map[string]any { return g.OneKey(g.Kinds()) }

// maxStepLines is how many lines of a step are shown.
const maxStepLines = 8

// StepText returns the lines of the step at a position, as they are in the file. It returns nil if no step begins
// there.
func (s *Scenario) StepText(at yaml.Position) []string {
	if at.File != s.File || at.Line < 1 || at.Line > len(s.Source) {
		return nil
	}
	first := s.Source[at.Line-1]
	indent := indentOf(first)
	if !strings.HasPrefix(first[indent:], "- ") {
		return nil
	}
	lines := []string{first[indent:]}
	for _, line := range s.Source[at.Line:] {
		if strings.TrimSpace(line) == "" || indentOf(line) <= indent {
			break
		}
		if len(lines) == maxStepLines {
			return append(lines, "  …")
		}
		lines = append(lines, line[indent:])
	}
	return lines
}

func indentOf(line string) int { return len(line) - len(strings.TrimLeft(line, " ")) }
