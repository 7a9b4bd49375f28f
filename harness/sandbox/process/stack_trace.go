package process

import (
	"regexp"
	"slices"
	"strings"
)

// longestTrace is how many of the last lines are searched for stack traces.
const longestTrace = 400

// framesShown is how many frames of a stack trace are shown: those nearest to the error.
const framesShown = 2

// Lines of the stack traces of Node.js, Java, Ruby, Python and Go.
var (
	traceLine   = regexp.MustCompile(`^(\s|[\])}]|goroutine \d|created by |panic\(|[\w./*()-]+\.\S*\(.*\)$)`)
	frameLine   = regexp.MustCompile(`^\s+(at |from |File "|\S+\.go:\d)`)
	libraryPath = regexp.MustCompile(
		`node_modules/|node:|<anonymous>|site-packages/|/lib/(python|ruby)|/go/src/|/pkg/mod/`)
	causeLine = regexp.MustCompile(`^\s+(\[cause\]|\w*Error): `)
)

// withoutTraces removes blank lines and most lines of stack traces, so that an error message stands out. Of a
// trace, it keeps the causes and a few frames in the program's own code.
func withoutTraces(lines []Line) []Line {
	lines = slices.DeleteFunc(slices.Clone(lines), func(l Line) bool { return strings.TrimSpace(l.Text) == "" })
	var kept []Line
	for len(lines) > 0 {
		end := max(1, slices.IndexFunc(append(lines, Line{}), func(l Line) bool { return !traceLine.MatchString(l.Text) }))
		kept = append(kept, shortenTrace(lines[:end])...)
		lines = lines[end:]
	}
	return kept
}

// shortenTrace removes most lines of a stack trace. It keeps all lines if they have no frame, and so are not a trace.
func shortenTrace(trace []Line) []Line {
	var frames, selected []int
	for i, line := range trace {
		if frameLine.MatchString(line.Text) {
			frames = append(frames, i)
			if !libraryPath.MatchString(line.Text) {
				selected = append(selected, i)
			}
		}
	}
	if len(frames) == 0 {
		return trace
	}
	if len(selected) == 0 {
		selected = frames
	}
	if strings.Contains(trace[selected[0]].Text, `File "`) { // Python prints the frame nearest to the error last
		selected = selected[max(0, len(selected)-framesShown):]
	}
	selected = selected[:min(len(selected), framesShown)]
	var kept []Line
	for i, line := range trace {
		if slices.Contains(selected, i) || causeLine.MatchString(line.Text) {
			kept = append(kept, line)
		}
	}
	return kept
}
