package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/report"
	"lostreply/harness/scenario"
	"lostreply/harness/try/tell"
)

// annotate lets GitHub show each finding and question at its line. GitHub also reads stderr, and stdout may be JSON.
func annotate(result tell.Report) {
	if os.Getenv("GITHUB_ACTIONS") == "" {
		return
	}
	if err := summarize(result, os.Getenv("GITHUB_STEP_SUMMARY")); err != nil {
		fmt.Fprintln(os.Stderr, "warning: write the step's summary:", err)
	}
	for _, f := range result.Findings {
		fmt.Fprintln(
			os.Stderr,
			report.Annotation(
				"error",
				f.Location,
				result.WorkDir,
				f.Headline,
				strings.TrimSpace(f.Text(commandName())),
			),
		)
	}
	for _, name := range result.Gone {
		fmt.Fprintln(
			os.Stderr,
			report.Annotation("notice", history.Location{}, "", "A known bug is gone", scenario.HowToForget(name)),
		)
	}
	for _, each := range result.Inconclusive {
		fmt.Fprintln(os.Stderr, report.Annotation("warning", history.Location{}, "", "No verdict", each))
	}
	for _, q := range result.Questions {
		fmt.Fprintln(
			os.Stderr,
			report.Annotation(
				"warning",
				q.Location,
				result.WorkDir,
				"UNSURE",
				strings.TrimSpace(q.Text(commandName())),
			),
		)
	}
}

// summarize adds the verdict to the Markdown file that GitHub shows below the step, if there is one.
func summarize(result tell.Report, path string) error {
	if path == "" {
		return nil
	}
	var blocks []string
	for _, f := range result.Findings {
		blocks = append(blocks, f.Text(commandName()))
	}
	for _, q := range result.Questions {
		blocks = append(blocks, q.Text(commandName()))
	}
	headings := []string{"Inconclusive", "Unused", "Known", "Gone", "Not tested"}
	for i, list := range [][]string{result.Inconclusive, result.Unused, result.Known, result.Gone, result.NotTested} {
		if len(list) > 0 {
			blocks = append(blocks, strings.Join(append([]string{"\n" + headings[i]}, list...), "\n   "))
		}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(
		file,
		"### lostreply try\n\n%s\n%s\n",
		result.Verdict(),
		strings.ReplaceAll(strings.Join(blocks, "\n"), "\n", "\n    "),
	)
	return errors.Join(err, file.Close())
}
