package report

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/internal/input"
)

// FileName makes a file name from a scenario's name.
func FileName(scenario string) string {
	return strings.NewReplacer("[", "_", "]", "", "=", "-", ",", "_", "/", "_").Replace(scenario)
}

// Difference lists the lines that differ between two evidence files; empty if none do.
func Difference(old, new []byte) []string {
	return slices.DeleteFunc(check.Changes(evidenceLines(old), evidenceLines(new)), func(line string) bool {
		return strings.HasPrefix(line, "  ")
	})
}

// evidenceLines splits evidence into lines, with one line for each event.
func evidenceLines(evidence []byte) []string {
	var lines []string
	for line := range strings.Lines(string(evidence)) {
		line = strings.TrimSpace(line)
		if worker, events, found := strings.Cut(line, ": "); found && strings.HasPrefix(line, "events ") {
			for event := range strings.SplitSeq(events, ", ") {
				lines = append(lines, worker+": "+event)
			}
		} else {
			lines = append(lines, line)
		}
	}
	return lines
}

// DiffPaths compares two evidence files, or two directories file by file. It returns the changed lines and the number
// of files. It fails if a file is not evidence, or if two files can't be compared.
func DiffPaths(old, new string) (changes []string, files int, err error) {
	before, err := evidenceFiles(old)
	if err != nil {
		return nil, 0, err
	}
	after, err := evidenceFiles(new)
	if err != nil {
		return nil, 0, err
	}
	_, oldIsFile := before[""]
	if _, newIsFile := after[""]; oldIsFile != newIsFile {
		return nil, 0, fmt.Errorf("%s and %s: one is a file and the other a folder: name two files, "+
			"or two folders", old, new)
	}
	changes, err = diffSets(before, after)
	return changes, len(after), err
}

// diffSets compares evidence files that have the same name. The error lists all files that can't be compared.
func diffSets(before, after map[string][]byte) ([]string, error) {
	names := slices.Sorted(maps.Keys(before))
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if _, ok := before[name]; !ok {
			names = append(names, name)
		}
	}
	var lines []string
	var problems []error
	for _, name := range names {
		problems = append(problems, checkComparable(before[name], after[name]))
		changes := Difference(before[name], after[name])
		if len(changes) > 0 && name != "" {
			lines = append(lines, name)
		}
		lines = append(lines, changes...)
	}
	return lines, errors.Join(problems...)
}

// checkComparable returns an error if two evidence files are for different scenarios, or different versions of one: a
// diff then says nothing about the program.
func checkComparable(old, new []byte) error {
	if len(old) == 0 || len(new) == 0 {
		return nil
	}
	before, _, _ := strings.Cut(valueOf(old, "CASE"), " :: ")
	after, _, _ := strings.Cut(valueOf(new, "CASE"), " :: ")
	if before != after {
		return fmt.Errorf("evidence of two scenarios, %s and %s", before, after)
	}
	if oldVersion, newVersion := valueOf(old, "version"), valueOf(new, "version"); oldVersion != newVersion {
		return fmt.Errorf("evidence of two versions of scenario %s, %s and %s: run both sides with one version of "+
			"the scenario", before, oldVersion, newVersion)
	}
	return nil
}

// valueOf returns the rest of the first line that begins with the word.
func valueOf(evidence []byte, word string) string {
	for line := range strings.Lines(string(evidence)) {
		if value, found := strings.CutPrefix(line, word+" "); found {
			return strings.TrimSuffix(value, "\n")
		}
	}
	return ""
}

// evidenceFiles reads the evidence in a directory, by the names of the files. A single file has an empty name.
func evidenceFiles(path string) (map[string][]byte, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("no evidence: %w", err)
	}
	files := map[string][]byte{}
	if !info.IsDir() {
		read := input.ReadFile
		if info.Mode().Type() == fs.ModeNamedPipe { // diff <(git show …) FILE
			read = os.ReadFile
		}
		files[""], err = readEvidence(path, read)
		return files, err
	}
	err = filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(file) != ".txt" {
			return err
		}
		name, err := filepath.Rel(path, file)
		if err != nil {
			return err
		}
		files[name], err = readEvidence(file, input.ReadFile)
		return err
	})
	if err == nil && len(files) == 0 {
		err = errors.New("it contains no *.txt")
	}
	if err != nil {
		return nil, fmt.Errorf("read evidence folder %s: %w", path, err)
	}
	return files, nil
}

// readEvidence fails if the file is not evidence: two empty files would be equal, and prove nothing.
func readEvidence(file string, read func(string) ([]byte, error)) ([]byte, error) {
	text, err := read(file)
	if err == nil && (!bytes.HasPrefix(text, []byte("CASE ")) || valueOf(text, "VERDICT") == "") {
		err = fmt.Errorf("%s is not an evidence file, which begins with CASE and ends with VERDICT: "+
			"lostreply evidence --write --into DIR writes one", file)
	}
	return text, err
}
