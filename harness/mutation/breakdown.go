package mutation

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/report"
)

// panicked matches the first line that a Go program prints when it panics.
var panicked = regexp.MustCompile(`^\s*(panic|fatal error): `)

// refusedSQL begins the SQLSTATEs for syntax errors and missing rights (appendix A of PostgreSQL's manual).
const refusedSQL = "42"

// breakdown says why a variant does not work at all: a worker panics, or its SQL has a syntax error. Every
// check fails then, so a failure proves nothing. The text is empty if the variant works.
func breakdown(r report.Result) string {
	for _, worker := range r.Workers {
		at := slices.IndexFunc(worker.Lines, panicked.MatchString)
		if at >= 0 {
			return fmt.Sprintf("worker %s crashes: %s", worker.Name,
				strings.TrimSpace(worker.Lines[at]))
		}
	}
	for _, e := range r.History {
		if strings.HasPrefix(e.ErrorCode, refusedSQL) {
			return fmt.Sprintf("the server rejects the SQL of worker %s: %s (%s)", e.Worker,
				e.ErrorCode, e.Label)
		}
	}
	return ""
}
