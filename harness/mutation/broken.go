package mutation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/report"
)

// panicLine matches the first line that a Go program prints when it panics.
var panicLine = regexp.MustCompile(`^\s*(panic|fatal error): `)

// syntaxErrorClass begins the SQLSTATEs for syntax errors and missing rights (appendix A of PostgreSQL's manual).
const syntaxErrorClass = "42"

// brokenReason says why a variant does not work at all: a worker panics, or its SQL has a syntax error. Every
// check fails then, so a failure proves nothing. The text is empty if the variant works.
func brokenReason(r report.Result) string {
	for _, worker := range r.Workers {
		at := slices.IndexFunc(worker.Lines, panicLine.MatchString)
		if at >= 0 {
			return fmt.Sprintf("worker %s crashes: %s", worker.Name,
				strings.TrimSpace(worker.Lines[at]))
		}
	}
	for _, e := range r.History {
		if strings.HasPrefix(e.ErrorCode, syntaxErrorClass) {
			return fmt.Sprintf("the server rejects the SQL of worker %s: %s (%s)", e.Worker,
				e.ErrorCode, e.Label)
		}
	}
	return ""
}
