package project

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"

	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/input"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// Folder is where try writes. The user may have written files there, or changed files that try wrote. Those stay as
// they are.
type Folder struct {
	path      string
	oldSystem []byte          // the system.yaml of an earlier try; nil if there is none
	shared    bool            // other shards may write there too
	written   map[string]bool // the scenarios that this try has written
}

// generatedHeader is the first line of a system.yaml that try may replace.
const generatedHeader = "# Written by `lostreply try`, which replaces this file unless you delete this line."

// OpenFolder returns an error if the system.yaml in a folder belongs to the user, or if a file there is a FIFO. If the
// job is a scenario of the user, the folder gets a link to its system.
func OpenFolder(path string, job *scenario.Scenario, shared, keepsSystem bool) (*Folder, error) {
	f := &Folder{path: path, shared: shared, written: map[string]bool{}}
	entries, _ := os.ReadDir(path) // it may not exist yet
	for _, entry := range entries {
		if err := input.Check(filepath.Join(path, entry.Name())); err != nil {
			return nil, err
		}
	}
	if job != nil {
		return f, f.link(job.System.File)
	}
	text, err := os.ReadFile(f.SystemFile())
	if err == nil && !keepsSystem && !strings.HasPrefix(string(text), generatedHeader) {
		return nil, fmt.Errorf(
			"%s has a system.yaml of your own: name another folder with --out, or delete this file",
			path,
		)
	}
	f.oldSystem = text
	return f, os.MkdirAll(path, 0o755)
}

func (f *Folder) link(system string) error {
	if have, err := os.Stat(f.SystemFile()); err == nil {
		if want, err := os.Stat(system); err != nil || !os.SameFile(have, want) {
			return fmt.Errorf("%s has another system.yaml: name another folder with --out", f.path)
		}
		f.written[f.SystemFile()] = true // so it is never removed
		return nil
	}
	target, err := relativeTo(f.path, system)
	if err == nil {
		err = os.MkdirAll(f.path, 0o755)
	}
	if err != nil {
		return err
	}
	return os.Symlink(target, f.SystemFile())
}

// relativeTo returns the path of a file as it is written in a folder.
func relativeTo(folder, file string) (string, error) {
	from, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	to, err := filepath.Abs(file)
	if err != nil {
		return "", err
	}
	return filepath.Rel(from, to)
}

// SystemFile returns the path of system.yaml.
func (f *Folder) SystemFile() string { return filepath.Join(f.path, scenario.SystemFile) }

// PointsFile returns the path of the text with the jobs' points.
func (f *Folder) PointsFile() string { return filepath.Join(f.path, "points.txt") }

// FileOf returns the path of the test with a name.
func (f *Folder) FileOf(name string) string { return filepath.Join(f.path, name+".yaml") }

// HasNone reports whether the folder has no scenario whose name begins with a prefix.
func (f *Folder) HasNone(prefix string) bool {
	files, _ := filepath.Glob(f.FileOf(prefix + "*")) // the pattern is valid
	return !slices.ContainsFunc(files, func(file string) bool { return file != f.SystemFile() })
}

// signature matches the line with a checksum. It shows whether the user has changed a scenario.
var signature = regexp.MustCompile(
	"(?m)^# `lostreply try` may replace this file, unless you change it: ([0-9a-f]{8})\n")

// signed returns the content of a scenario's file: `comment`, the signature, and then `text`.
func signed(comment, text string) string {
	return fmt.Sprintf("%s# `lostreply try` may replace this file, unless you change it: %08x\n%s", comment,
		crc32.ChecksumIEEE([]byte(comment+text)), text)
}

// isOurs reports whether a scenario is as try wrote it.
func isOurs(text []byte) bool {
	found := signature.FindIndex(text)
	return found != nil && signed(string(text[:found[0]]), string(text[found[1]:])) == string(text)
}

// IsAsWritten reports whether try has written a test, and the user has not changed it.
func IsAsWritten(file string) bool {
	text, err := os.ReadFile(file)
	return err == nil && isOurs(text)
}

// faultSteps matches the steps that say where a scenario has its fault, and which that is.
var faultSteps = regexp.MustCompile(`\n  - breakpoint: .*(\n  - wait: .*)?\n  - \w+`)

// incidental matches the lines of a scenario that depend on the day, the machine's load or the order of threads.
var incidental = regexp.MustCompile(`(?m)^(#|clock: \{start:|deadline:|finding:).*\n`)

// essenceOf returns what a scenario does and checks.
func essenceOf(text string) string { return incidental.ReplaceAllString(text, "") }

// Save writes the scenario that print returns for a name, and returns its file. It replaces a scenario that an earlier
// try wrote with the same fault. If the name is taken by any other, it gets a number. One that does and checks the same
// stays as it is.
func (f *Folder) Save(base, comment string, print func(name string) string) (string, error) {
	for number, name := 2, base; ; number, name = number+1, fmt.Sprint(base, "-", number) {
		file, text := f.FileOf(name), signed(comment, print(name))
		old, err := os.ReadFile(file)
		mayBeReplaced := !f.shared && !f.written[file] && isOurs(old)
		replaces := mayBeReplaced && faultSteps.FindString(string(old)) == faultSteps.FindString(text)
		if err == nil && string(old) != text && !replaces {
			continue
		}
		f.written[file] = true
		if isOurs(old) && essenceOf(string(old)) == essenceOf(text) {
			return file, nil
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			return file, fmt.Errorf("write the findings: %w", err)
		}
		return file, nil
	}
}

// Rewrite lets save replace the test with a name, whatever its fault. It reports whether the new one does or checks
// anything else. If not, the old one stays.
func (f *Folder) Rewrite(name string, save func() (file string, _ error)) (isNew bool, _ error) {
	before, _ := os.ReadFile(f.FileOf(name)) // without it, the test is new
	f.Remove(name)
	file, err := save()
	if after, _ := os.ReadFile(file); err != nil || essenceOf(string(before)) != essenceOf(string(after)) {
		return true, err
	}
	return false, os.WriteFile(file, before, 0o644)
}

// Remove removes the test with a name, unless the user has changed it. It reports whether it has.
func (f *Folder) Remove(name string) bool {
	return IsAsWritten(f.FileOf(name)) && os.Remove(f.FileOf(name)) == nil
}

// Findings returns the tests of findings that are as an earlier try has written them. It has one case of each file.
func (f *Folder) Findings(system *scenario.System) (tests []*scenario.Scenario) {
	files, _ := filepath.Glob(f.FileOf("*")) // the pattern is valid
	for _, file := range files {
		if text, _ := os.ReadFile(file); isOurs(text) && !f.written[file] {
			if s, err := scenario.LoadText(step.All(), file, text, system); err == nil && s.Finding != nil {
				tests = append(tests, s)
			}
		}
	}
	return tests
}

// KeepOrder puts the earlier system.yaml back if the new one says the same. The calls that only faults lead to are
// found in any order.
func (f *Folder) KeepOrder() error {
	text, err := os.ReadFile(f.SystemFile())
	if err != nil || bytes.Equal(text, f.oldSystem) || !saySame(f.oldSystem, text) {
		return err
	}
	return os.WriteFile(f.SystemFile(), f.oldSystem, 0o644)
}

// saySame reports whether two texts are valid YAML with equal values.
func saySame(one, other []byte) bool {
	var first, second any
	areValid := plainyaml.Unmarshal(one, &first) == nil && plainyaml.Unmarshal(other, &second) == nil
	return areValid && reflect.DeepEqual(first, second)
}

// RemoveStale removes old scenarios that name something that the system no longer has, such as a program. They would
// keep all scenarios in the folder from running.
func (f *Folder) RemoveStale(system *scenario.System) (removed []string, err error) {
	files, _ := filepath.Glob(f.FileOf("*"))
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil || !isOurs(text) {
			continue
		}
		s, err := scenario.LoadText(step.All(), file, text, system)
		if err == nil && s.SystemName.Value == system.Name.Value {
			continue
		}
		if err := os.Remove(file); err != nil {
			return removed, fmt.Errorf("remove a scenario of an earlier try: %w", err)
		}
		removed = append(removed, file)
	}
	return removed, nil
}

// Restore restores the folder after an error, unless scenarios were written.
func (f *Folder) Restore() {
	switch {
	case len(f.written) > 0:
	case f.oldSystem != nil:
		_ = os.WriteFile(f.SystemFile(), f.oldSystem, 0o644) // if it fails, the next try writes the file again
	default:
		_ = os.Remove(f.SystemFile())
		_ = os.Remove(f.path) // unless it holds something else
	}
}

// Checksum returns a short hash of a text.
func Checksum(text string) string { return fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))) }
