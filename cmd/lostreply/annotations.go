package main

import (
	"fmt"
	"os"
	"strings"

	"lostreply/harness/report"
	"lostreply/harness/try/tell"
)

// annotate lets GitHub show each finding and question at its line. GitHub also reads stderr, and stdout may be JSON.
func annotate(result tell.Report) {
	if os.Getenv("GITHUB_ACTIONS") == "" {
		return
	}
	for _, f := range result.Findings {
		fmt.Fprintln(os.Stderr, report.Annotation("error", f.Location, result.WorkDir, f.Headline, strings.TrimSpace(findingText(f))))
	}
	for _, q := range result.Questions {
		fmt.Fprintln(os.Stderr, report.Annotation("warning", q.Location, result.WorkDir, "UNSURE", strings.TrimSpace(questionText(q))))
	}
}
