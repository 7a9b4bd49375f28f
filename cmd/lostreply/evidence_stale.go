package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"lostreply/harness/report"
)

// preFixSuffix is the end of the file name of evidence against an old bug.
const preFixSuffix = ".pre-fix.txt"

// findStale finds committed evidence whose scenario was renamed or removed. It looks only at systems whose scenarios
// are all loaded.
func (e *evidenceRun) findStale(chosen selected) {
	expected, folders := map[string]bool{}, []string{}
	for _, s := range chosen.loaded {
		path := filepath.Join(e.folders[s.File], report.FileName(s.Name()))
		expected[path+".txt"] = true
		if s.PreFix() != nil {
			expected[path+preFixSuffix] = true
		}
	}
	seen := map[string]bool{}
	for _, system := range chosen.complete {
		folder := filepath.Clean(system.EvidenceFolder())
		if !seen[folder] {
			folders = append(folders, folder)
		}
		seen[folder] = true
	}
	for _, folder := range folders {
		entries, err := os.ReadDir(folder)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			e.errs = append(e.errs, fmt.Errorf("look for stale evidence: %w", err))
		}
		for _, entry := range entries {
			path := filepath.Join(folder, entry.Name())
			if strings.HasSuffix(path, ".txt") && !entry.IsDir() && !expected[path] {
				e.stale = append(e.stale, path)
			}
		}
	}
}
