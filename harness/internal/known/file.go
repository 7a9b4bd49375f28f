// Package known keeps the failures that a user has accepted, in a file beside the scenario. It runs nothing.
//
// file.go reads and writes that file, and changes.go applies the result of a run to it. fault.go has the names of faults,
// and older.go migrates those of older files. value.go and dates.go say when a failure has an accepted value. Package
// search decides which entries a run adds and removes.
package known

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario/yaml"
)

// Extension replaces that of a scenario in the name of its file of known failures.
const Extension = ".known"

// FileOf returns the path of the known failures of a scenario file: pay.known for pay.yaml.
func FileOf(scenario string) string {
	return strings.TrimSuffix(scenario, filepath.Ext(scenario)) + Extension
}

// WithoutFault is the Entry.Fault of an ordinary scenario, and of a search's run without a fault.
const WithoutFault = "without a fault"

// Entry says that one check fails with one value under one fault.
type Entry struct {
	// Case is the combination of the scenario's matrix, or empty.
	Case string `json:"case,omitempty"`
	// Check is the title of the check's line. A second line with that title has " (2)" appended.
	Check string `json:"check"`
	// Was is the check's value, in the form that [Masked] returns.
	Was string `json:"was"`
	// Day is that of the Value. It is also set if Fault has a date.
	Day Day `json:"day,omitempty"`
	// Fault is WithoutFault, or the name of a [Fault].
	Fault  string `json:"fault"`
	Reason string `json:"reason,omitempty"`
	// IsFlaky is true if the fault may also pass, or have another listed value.
	IsFlaky bool `json:"flaky,omitempty"`
	// Line is where the file lists the fault. It is 0 for an entry that no file has.
	Line int `json:"line,omitempty"`
}

// document is the format of the file.
type document struct {
	Known []struct {
		Case   string      `key:"case" doc:"The combination of the matrix."`
		Check  string      `key:"check,required" doc:"The check's title."`
		Was    string      `key:"was,required" doc:"Its actual value."`
		Day    string      `key:"day" pattern:"^\\d{4}-\\d\\d-\\d\\d$" doc:"The day on which that run began, from which the dates in the value count."`
		Reason string      `key:"reason" doc:"Why it is accepted."`
		Faults []yaml.Text `key:"faults" doc:"The faults under which it fails."`
		Flaky  []yaml.Text `key:"flaky" doc:"Those under which it fails by chance."`
	} `key:"known,required" doc:"The accepted failures."`
}

// remedy ends each message about a damaged file.
const remedy = "repair the file, or delete it and accept its failures again"

// conflictMarker matches a line that Git has put into a file.
var conflictMarker = regexp.MustCompile(`^(<{7}|={7}|>{7}|\|{7})( |\r?$)`)

// Read returns the entries of a file, in its order. A file that does not exist has none. One that is unreadable or
// damaged, or has a merge conflict, yields no entries, and problems with their lines.
func Read(file string) ([]Entry, yaml.Problems) {
	text, err := input.ReadConfig(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, yaml.Problems{{At: yaml.StartOf(file), Message: fmt.Sprintf("can't be read: %v", err)}}
	}
	return parse(file, text)
}

func parse(file string, text []byte) (entries []Entry, _ yaml.Problems) {
	if at := slices.IndexFunc(strings.Split(string(text), "\n"), conflictMarker.MatchString); at >= 0 {
		return nil, yaml.Problems{{
			At:      yaml.Position{File: file, Line: at + 1, Column: 1},
			Message: "a merge conflict: keep either side, run the scenario, and accept what it then reports",
		}}
	}
	var d document
	if problems := yaml.Load(file, text, &d); len(problems) > 0 {
		for i := range problems {
			problems[i].Message += "; " + remedy
		}
		return nil, problems
	}
	for _, each := range d.Known {
		for i, fault := range slices.Concat(each.Faults, each.Flaky) {
			entries = append(entries, Entry{
				Case: each.Case, Check: each.Check, Was: each.Was, Day: Day(each.Day), Reason: each.Reason,
				Fault: migrated(fault.Value), IsFlaky: i >= len(each.Faults), Line: fault.At.Line,
			})
		}
	}
	return entries, nil
}

const header = "# The accepted failures of the scenario beside this file. Any other failure is red.\n" +
	"# `lostreply accept` rewrites this file, and keeps the reasons but no comments.\nknown:\n"

// compareFailures orders entries by all that they share with the others of their item in the file.
func compareFailures(a, b Entry) int {
	return slices.Compare(
		[]string{a.Case, a.Check, a.Reason, a.Was, string(a.Day)}, []string{b.Case, b.Check, b.Reason, b.Was, string(b.Day)},
	)
}

func (e Entry) list() string {
	if e.IsFlaky {
		return "flaky"
	}
	return "faults"
}

// format returns the text of a file. It is sorted and has one line for each entry, so that its diffs are small.
func format(entries []Entry) []byte {
	entries = slices.SortedFunc(slices.Values(entries), func(a, b Entry) int {
		return cmp.Or(compareFailures(a, b), cmp.Compare(a.list(), b.list()), cmp.Compare(a.Fault, b.Fault))
	})
	text := []byte(header)
	for i, e := range entries {
		beginsItem := i == 0 || compareFailures(entries[i-1], e) != 0
		if beginsItem {
			text = fmt.Appendf(text, "  - check: %s\n", quoted(e.Check))
			if e.Case != "" {
				text = fmt.Appendf(text, "    case: %s\n", quoted(e.Case))
			}
			if text = fmt.Appendf(text, "    was: %s\n", quoted(e.Was)); e.Day != "" {
				text = fmt.Appendf(text, "    day: %s\n", quoted(string(e.Day)))
			}
			if e.Reason != "" {
				text = fmt.Appendf(text, "    reason: %s\n", quoted(e.Reason))
			}
		}
		if beginsItem || entries[i-1].IsFlaky != e.IsFlaky {
			text = fmt.Appendf(text, "    %s:\n", e.list())
		}
		text = fmt.Appendf(text, "      - %s\n", quoted(e.Fault))
	}
	return text
}

// quoted returns a text as a YAML string in one line.
func quoted(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return "'" + strings.ReplaceAll(text, "'", "''") + "'"
}

// Write replaces a file atomically, or removes it if there are no entries. Call it only after [Read] has accepted the
// file, so that it can't destroy one that the user has written for another purpose.
func Write(file string, entries []Entry) error {
	if target, err := filepath.EvalSymlinks(file); err == nil && len(entries) > 0 {
		file = target
	}
	if len(entries) == 0 {
		return os.Remove(file)
	}
	partial, err := os.CreateTemp(filepath.Dir(file), ".*"+Extension)
	if err != nil {
		return err
	}
	defer os.Remove(partial.Name())
	_, err = partial.Write(format(entries))
	if err = errors.Join(err, partial.Chmod(0o644), partial.Sync(), partial.Close()); err != nil {
		return err
	}
	return os.Rename(partial.Name(), file)
}
