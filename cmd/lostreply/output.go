package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/report"
)

// githubFormat is text with annotations, and a step summary.
const githubFormat = "github"

// textFormat is the default format.
const textFormat = "text"

// stepSummaryVariable is the environment variable with the name of the file that GitHub shows below the step.
const stepSummaryVariable = "GITHUB_STEP_SUMMARY"

// workspaceVariable is the environment variable with the repository's folder on GitHub.
const workspaceVariable = "GITHUB_WORKSPACE"

// workDirInRepo is the working folder, relative to the repository on GitHub. It is empty anywhere else.
func workDirInRepo() string {
	workDir, err := os.Getwd()
	if err != nil {
		return ""
	}
	rel, err := filepath.Rel(os.Getenv(workspaceVariable), workDir)
	if err != nil || !filepath.IsLocal(rel) {
		return ""
	}
	return rel
}

// outputFlags are the flags for the formats and files of the results.
type outputFlags struct {
	Format []string `help:"Print the results as text, junit, json, html or github. For several formats, such as junit,html, add --out." placeholder:"FORMAT"`
	Out    string   `help:"Write a file for each --format into this folder. Also save each scenario's result (JSON) and events (JSONL)." placeholder:"DIR" type:"path"`
}

// reports writes the results of one run in all chosen formats.
type reports struct {
	folder    string // for results and histories; empty to save none
	reporters []report.Reporter
	files     []io.Closer
	saveErr   error
}

// open makes the reporters, before anything runs. It fails if the flags are wrong, or if a file can't be written.
func (o outputFlags) open(options report.Options) (*reports, error) {
	var formats []report.Format
	for _, name := range o.Format {
		format, err := report.FormatNamed(name)
		if err != nil {
			return nil, usageError{fmt.Errorf("--format: %w", err)}
		}
		if !slices.ContainsFunc(formats, func(f report.Format) bool { return f.Name == name }) {
			formats = append(formats, format)
		}
	}
	if len(formats) > 1 && o.Out == "" {
		return nil, usageError{fmt.Errorf("--format %s: several formats need a folder for "+
			"their files: add --out DIR", strings.Join(o.Format, ","))}
	}
	if err := ensureOutWritable(o.Out); err != nil {
		return nil, usageError{err}
	}
	options.WorkDir = workDirInRepo()
	r := &reports{folder: o.Out}
	r.addStdout(formats, o.Out == "", options)
	err := r.addStepSummary(formats, options)
	for _, format := range formats {
		if o.Out != "" && err == nil {
			err = r.addFile(filepath.Join(o.Out, format.File), os.O_TRUNC, format.New, options)
		}
	}
	if err != nil {
		return nil, errors.Join(err, r.closeFiles())
	}
	return r, nil
}

// ensureOutWritable checks the folder of --out.
func ensureOutWritable(folder string) error {
	if err := ensureWritable(folder); err != nil {
		return fmt.Errorf("--out %s: %w", folder, err)
	}
	return nil
}

// ensureWritable makes a folder, and checks that it can write files there. Call it before anything runs, so that no
// result is lost. An empty name is fine: then, nothing is saved.
func ensureWritable(folder string) error {
	if folder == "" {
		return nil
	}
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return fmt.Errorf("can't create the folder: %w; name another", err)
	}
	probe, err := os.CreateTemp(folder, ".lostreply-*")
	var pathErr *os.PathError
	if errors.As(err, &pathErr) {
		err = pathErr.Err // without the name of the temporary file
	}
	if err != nil {
		return fmt.Errorf("can't write there: %w; name another folder", err)
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// addStdout chooses what goes to standard output. If there are no files and only one format, it is that format, or else
// text. With the format github, it is always text with annotations.
func (r *reports) addStdout(formats []report.Format, noFiles bool, options report.Options) {
	names := []string{textFormat}
	for _, format := range formats {
		names = append(names, format.Name)
	}
	switch {
	case slices.Contains(names, githubFormat):
		r.reporters = append(r.reporters, report.NewAnnotated(os.Stdout, options))
	case noFiles && len(formats) == 1:
		r.reporters = append(r.reporters, formats[0].New(os.Stdout, options))
	default:
		text, _ := report.FormatNamed(textFormat)
		r.reporters = append(r.reporters, text.New(os.Stdout, options))
	}
}

// addStepSummary adds the page that GitHub shows below the step.
func (r *reports) addStepSummary(formats []report.Format, options report.Options) error {
	path := os.Getenv(stepSummaryVariable)
	for _, format := range formats {
		if format.Name == githubFormat && path != "" {
			return r.addFile(path, os.O_APPEND, format.New, options)
		}
	}
	return nil
}

func (r *reports) addFile(
	path string, mode int, open func(io.Writer, report.Options) report.Reporter,
	options report.Options,
) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return usageError{fmt.Errorf("write a report: %w", err)}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|mode, 0o644)
	if err != nil {
		return usageError{fmt.Errorf("write a report: %w", err)}
	}
	r.files = append(r.files, file)
	r.reporters = append(r.reporters, open(file, options))
	return nil
}

// addResult gives a result to every format, and saves it if --out was given.
func (r *reports) addResult(result report.Result) {
	for _, reporter := range r.reporters {
		reporter.Result(result)
	}
	if r.folder != "" && r.saveErr == nil {
		r.saveErr = saveResult(r.folder, result)
	}
}

// close closes every reporter, and returns their write errors.
func (r *reports) close(end report.End) error {
	errs := []error{r.saveErr}
	for _, reporter := range r.reporters {
		errs = append(errs, reporter.Close(end))
	}
	return errors.Join(append(errs, r.closeFiles())...)
}

func (r *reports) closeFiles() error {
	var errs []error
	for _, file := range r.files {
		errs = append(errs, file.Close())
	}
	return errors.Join(errs...)
}
