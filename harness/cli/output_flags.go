package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/renameio/v2"

	"lostreply/harness/internal/input"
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
	dir         string // for results and histories; empty to save none
	reporters   []report.Reporter
	files       []*reportFile
	stepSummary *os.File // nil outside GitHub Actions
	saveErr     error
}

// reportFile collects a report until the run ends. The previous one stays until the new one is on the disk, which may be
// full.
type reportFile struct {
	path string
	text bytes.Buffer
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
	for _, format := range formats {
		if err := errors.Join(r.addStepSummary(format, options), r.addFile(format, options)); err != nil {
			return nil, errors.Join(usageError{fmt.Errorf("write a report: %w", err)}, r.closeFiles())
		}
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

// addStepSummary appends the format github to the file that GitHub shows below the step.
func (r *reports) addStepSummary(format report.Format, options report.Options) (err error) {
	path := os.Getenv("GITHUB_STEP_SUMMARY")
	if format.Name != "github" || path == "" {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if r.stepSummary, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644); err == nil {
		r.reporters = append(r.reporters, format.New(r.stepSummary, options))
	}
	return err
}

func (r *reports) addFile(format report.Format, options report.Options) error {
	if r.dir == "" {
		return nil
	}
	file := &reportFile{path: filepath.Join(r.dir, format.File)}
	if info, err := os.Stat(file.path); err == nil && info.IsDir() {
		return fmt.Errorf("%s is a directory", file.path)
	}
	r.files = append(r.files, file)
	r.reporters = append(r.reporters, format.New(&file.text, options))
	return input.Check(file.path)
}

// replaceFile writes a file, or leaves the previous one as it is.
func replaceFile(path string, data []byte) error {
	if err := input.Check(path); err != nil { // a rename would replace a device such as /dev/null
		return err
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	if err := renameio.WriteFile(path, data, 0o644); err != nil {
		return fmt.Errorf("%s is unchanged: %w", path, err)
	}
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
	for _, file := range r.files {
		errs = append(errs, replaceFile(file.path, file.text.Bytes()))
	}
	return errors.Join(append(errs, r.closeFiles())...)
}

func (r *reports) closeFiles() error {
	if r.stepSummary == nil {
		return nil
	}
	return r.stepSummary.Close()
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
	return replaceFile(name+".json", append(data, '\n'))
}
