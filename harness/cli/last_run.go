package cli

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"lostreply"
	"lostreply/harness/history"
	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/report"
	"lostreply/harness/scenario"
)

// This file keeps the results of a run for `accept`, and finds them again.

// lastRun collects the results of `run` or `join`.
type lastRun struct {
	results  []report.Result
	failures int
}

// add numbers the failures of a result after those of the earlier ones, gives it this build, and returns it.
func (l *lastRun) add(r report.Result) report.Result {
	r = r.NumberedAfter(l.failures)
	r.Build = lostreply.Build()
	l.failures += len(r.Failures())
	kept := r
	kept.File, kept.History = absolute(r.File), history.History{}
	l.results = append(l.results, kept)
	return r
}

// save replaces the last run of the working directory, and that of each scenario file.
func (l *lastRun) save() {
	byPath := map[string][]report.Result{absolute("."): l.results}
	for _, r := range l.results {
		byPath[r.File] = append(byPath[r.File], r)
	}
	for path, results := range byPath {
		cache.WriteJSON(lastRunFile(path), results)
	}
}

func lastRunFile(path string) string {
	return cache.FileFor(cache.DefaultDir(), "results", absolute(path))
}

func absolute(path string) string {
	if whole, err := filepath.Abs(path); err == nil {
		return whole
	}
	return path
}

// earlierResults returns the results that some arguments of `accept` stand for.
func earlierResults(paths []string) (all []report.Result, _ error) {
	if len(paths) == 0 {
		if !cache.ReadJSON(lastRunFile("."), &all) {
			return nil, fmt.Errorf("nothing has run in this directory yet: first run `%s run`", commandName())
		}
		return all, nil
	}
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return nil, fmt.Errorf("%s is no number, file or directory", path)
		}
		files := []string{path}
		if filepath.Ext(path) == ".json" {
			files = nil
		} else if isDirectory(path) {
			files, _ = scenario.FilesBelow(path) // an unreadable directory has no results
		}
		read := lastResultsOf
		if len(files) == 0 {
			read, files = savedResultsBelow, []string{path}
		}
		results, err := read(files)
		if err != nil {
			return nil, err
		}
		all = append(all, results...)
	}
	return all, nil
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// lastResultsOf returns the results of the last run of each scenario file that has had one.
func lastResultsOf(files []string) (all []report.Result, _ error) {
	for _, file := range files {
		var results []report.Result
		cache.ReadJSON(lastRunFile(file), &results)
		all = append(all, results...)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has not run on this machine yet: first run it, or name the report of a CI run", files[0])
	}
	return all, nil
}

// dayOfLastRun returns the day on which the last run of a scenario began, or zero if that is unknown.
func dayOfLastRun(s *scenario.Scenario) time.Time {
	results, _ := lastResultsOf([]string{s.File})
	for _, r := range results {
		if r.Scenario == s.Name() && r.Version == s.Version {
			return r.Day.Time()
		}
	}
	return time.Time{}
}

// savedResultsBelow returns the results in a JSON report, or in the files that --out has written to a directory.
func savedResultsBelow(roots []string) (all []report.Result, _ error) {
	root := roots[0]
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".json" {
			return err
		}
		if strings.HasPrefix(filepath.Base(path), "run-shard-") {
			return fmt.Errorf("%s has shards: first run `%s join %[1]s`, and then accept without a path", root, commandName())
		}
		var saved struct {
			report.Result
			Results []report.Result `json:"results"`
		}
		if text, err := input.ReadFile(path); err != nil {
			return err
		} else if err := json.Unmarshal(text, &saved); err != nil {
			return fmt.Errorf("%s is damaged, or is no report of this build of lostreply: %w", path, err)
		}
		all = append(all, items.Filter(append(saved.Results, saved.Result), func(r report.Result) bool {
			isRepeated := slices.ContainsFunc(all, func(other report.Result) bool {
				return other.File == r.File && other.Scenario == r.Scenario
			})
			return r.Scenario != "" && !isRepeated
		})...)
		return nil
	})
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no scenario and no result: name the directory of `run --out`, or a JSON report", root)
	}
	return all, err
}
