package cli

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/internal/report"
)

// workDirInRepo is the working directory, relative to the repository's root. It is empty outside GitHub Actions.
func workDirInRepo() string {
	workDir, err := os.Getwd()
	if err != nil {
		return ""
	}
	rel, err := filepath.Rel(os.Getenv("GITHUB_WORKSPACE"), workDir)
	if err != nil || !filepath.IsLocal(rel) {
		return ""
	}
	return rel
}

// outputFlags are the flags for the formats and files of the results.
type outputFlags struct {
	Format []string `help:"Print the results as text, junit, json, html or github. For several formats, such as junit,html, add --out." placeholder:"FORMAT"`
	Out    string   `help:"Write a file for each --format into this directory. Also save each scenario's result with its history (JSON)." placeholder:"DIR" type:"path"`
}

// reports writes the results of one run in all chosen formats.
type reports struct {
	dir       string // for results and histories; empty to save none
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
		return nil, usageError{fmt.Errorf("--format %s: several formats need a directory for "+
			"their files: add --out DIR", strings.Join(o.Format, ","))}
	}
	if err := ensureWritable("--out", o.Out); err != nil {
		return nil, err
	}
	options.WorkDir = workDirInRepo()
	r := &reports{dir: o.Out}
	switch {
	case slices.Contains(o.Format, "github"):
		r.reporters = append(r.reporters, report.NewAnnotated(os.Stdout, options))
	case o.Out == "" && len(formats) == 1:
		r.reporters = append(r.reporters, formats[0].New(os.Stdout, options))
	default:
		r.reporters = append(r.reporters, report.NewText(os.Stdout, options))
	}
	stepSummary := os.Getenv("GITHUB_STEP_SUMMARY") // GitHub shows this file below the step
	var err error
	for _, format := range formats {
		if format.Name == "github" && stepSummary != "" && err == nil {
			err = r.addFile(stepSummary, os.O_APPEND, format, options)
		}
		if o.Out != "" && err == nil {
			err = r.addFile(filepath.Join(o.Out, format.File), os.O_TRUNC, format, options)
		}
	}
	if err != nil {
		return nil, errors.Join(err, r.closeFiles())
	}
	return r, nil
}

// ensureWritable makes the directory that a flag names, and checks that files can be written there. Call it before
// anything runs, so that no result is lost. It does nothing if dir is empty, which means that the flag was not
// given.
func ensureWritable(flag, dir string) error {
	if dir == "" {
		return nil
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return usageError{fmt.Errorf("%s %s: can't create the directory: %w; name another", flag, dir, err)}
	}
	probe, err := os.CreateTemp(dir, ".lostreply-*")
	if pathErr, ok := errors.AsType[*os.PathError](err); ok {
		err = pathErr.Err // without the name of the temporary file
	}
	if err != nil {
		return usageError{fmt.Errorf("%s %s: can't write there: %w; name another directory", flag, dir, err)}
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

func (r *reports) addFile(path string, mode int, format report.Format, options report.Options) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return usageError{fmt.Errorf("write a report: %w", err)}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|mode, 0o644)
	if err != nil {
		return usageError{fmt.Errorf("write a report: %w", err)}
	}
	r.files = append(r.files, file)
	r.reporters = append(r.reporters, format.New(file, options))
	return nil
}

// addResult gives a result to every format, and saves it if --out was given.
func (r *reports) addResult(result report.Result) {
	for _, reporter := range r.reporters {
		reporter.Result(result)
	}
	if r.dir != "" && r.saveErr == nil {
		r.saveErr = saveResult(r.dir, result)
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

// saveResult writes a result, with its history, as JSON.
func saveResult(dir string, r report.Result) error {
	name := filepath.Join(dir, r.System, report.FileName(r.Scenario))
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return fmt.Errorf("save the result of %s: %w", r.Scenario, err)
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("save the result of %s: %w", r.Scenario, err)
	}
	return os.WriteFile(name+".json", append(data, '\n'), 0o644)
}
