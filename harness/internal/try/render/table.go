package render

import (
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
)

// questionTable returns the list of all questions, with the commands that answer them. It suggests no answer: a user
// who agrees with a wrong "no" gets a false pass.
func (p Printer) questionTable(r Report) string {
	heading := "UNSURE   Is this a bug? Only you can tell"
	if len(r.Questions) > 1 {
		heading = "UNSURE   Which of these are bugs? Only you can tell. The most severe come first"
	}
	if !p.Verbose {
		heading += " (-v shows what happened)"
	}
	return heading + "\n" + tableOf(r.Questions, judgeCommand(p.Command, p.Folder))
}

// tableOf formats the questions, followed by the commands that answer them. command comes from [judgeCommand].
func tableOf(questions []Question, command string) string {
	var lines []string
	for _, q := range questions {
		lines = append(lines, q.rows()...)
	}
	needsTime := func(q Question) bool { return q.NeedsTime }
	switch open := items.Without(questions, needsTime); {
	case len(open) == 1 && len(open[0].Subjects) == 1:
		lines = append(lines, fmt.Sprintf("   To answer:  %s --yes %d   or --no %[2]d", command, open[0].Number))
	case len(open) > 0:
		lines = append(lines,
			"   To answer one by one, on a terminal:  "+command,
			"   Or at once, with lists such as 1,4-9:  "+command+" --yes LIST --no LIST")
	}
	if slices.ContainsFunc(questions, needsTime) {
		lines = append(lines, "   --time ran out before unfinished jobs got 32 simulated days. To continue:  "+command)
	}
	return strings.Join(lines, "\n")
}

// rows formats the question with one entry per difference that it asks about. None is truncated or omitted, since an
// answer covers them all.
func (q Question) rows() (lines []string) {
	prefix := fmt.Sprintf("%5d  ", q.Number)
	if q.NeedsTime {
		return wrap(prefix, q.Summary, Width)
	}
	for i, s := range q.Subjects {
		text := s.Text
		if len(q.Subjects) > 1 {
			text = s.Number + "  " + text
		}
		// For a plain value, the condition ("something depends on it") is too obvious to print.
		if condition := s.Answers[0].If; i == 0 && s.Topic != oracle.AboutValue {
			text += "   (yes if " + condition + ")"
		}
		lines = append(lines, wrap(prefix, text, Width)...)
		prefix = strings.Repeat(" ", len(prefix))
	}
	return lines
}
