package scenario

import (
	"strings"

	"lostreply/harness/yaml"
)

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
