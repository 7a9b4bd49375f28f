package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lostreply/harness/input"
	"lostreply/harness/report"
)

// syncFile writes fresh to path if --write is given. Otherwise it compares fresh with the file, and prints the
// difference. The parameter source is the scenario's file; it is empty for the summary page.
func (e *evidenceRun) syncFile(path, source string, fresh []byte, difference func(old, new []byte) []string) {
	if e.command.Write {
		err := errors.Join(input.Check(path), os.MkdirAll(filepath.Dir(path), 0o755))
		if err == nil {
			err = os.WriteFile(path, fresh, 0o644)
		}
		if err != nil {
			e.errs = append(e.errs, fmt.Errorf("write evidence: %w", err))
		}
		return
	}
	committed, err := input.ReadFile(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		e.missing++
		fmt.Printf("NEW %s: no evidence yet, write it with `%s`\n", path, e.command.writeCommand(source))
	case err != nil:
		e.errs = append(e.errs, fmt.Errorf("read evidence: %w", err))
	case bytes.Equal(committed, fresh):
		e.equal++
		fmt.Printf("same %s\n", path)
	default:
		e.differ++
		fmt.Printf("DIFFERS %s\n", path)
		for _, line := range difference(committed, fresh) {
			fmt.Println("  " + line)
		}
	}
}

// writeCommand is the command line that writes the evidence of a scenario file. It keeps --into and --variant.
func (c *evidenceCommand) writeCommand(source string) string {
	words := []string{commandName(), "evidence --write"}
	if c.Into != "" {
		words = append(words, "--into "+report.ShellWord(relative(c.Into)))
	}
	if c.Variant != "" {
		words = append(words, "--variant "+report.ShellWord(c.Variant))
	}
	if source != "" {
		words = append(words, report.ShellWord(source))
	}
	return strings.Join(words, " ")
}

// finish prints the summary, and returns the exit status.
func (e *evidenceRun) finish(reported int) error {
	for _, path := range e.stale {
		fmt.Printf("STALE %s: no scenario produces this evidence any more: delete it\n", path)
	}
	if e.command.Write {
		fmt.Printf("wrote the evidence of %s\n", pluralise(reported-e.skipped-len(e.failing), "scenario"))
		if len(e.failing) > 0 {
			fmt.Printf("NOT WRITTEN, because it fails: %s: fix that and write again; to keep a failure for "+
				"comparison, write it elsewhere with --into DIR\n", strings.Join(e.failing, ", "))
		}
	} else {
		fmt.Println(e.summary())
	}
	if e.differ+e.missing+len(e.stale)+len(e.failing) > 0 {
		return status(exitFailed)
	}
	if e.skipped == reported {
		fmt.Println(allSkipped)
		return status(exitInconclusive)
	}
	return nil
}

// summary is the last line of a comparison. It leaves out counts that are 0.
func (e *evidenceRun) summary() string {
	line := fmt.Sprintf("EVIDENCE equal=%d", e.equal)
	for _, total := range []struct {
		name  string
		count int
	}{
		{"differs", e.differ}, {"new", e.missing}, {"stale", len(e.stale)},
		{"failing", len(e.failing)},
	} {
		if total.count > 0 {
			line += fmt.Sprintf(" %s=%d", total.name, total.count)
		}
	}
	if len(e.failing) > 0 {
		line += ": " + strings.Join(e.failing, ", ")
	} else if e.differ > 0 {
		line += ": to accept the changes, add --write"
	}
	return line
}

// preFixSuffix ends the name of an evidence file from before a bug was fixed.
const preFixSuffix = ".pre-fix.txt"

// findStale finds committed evidence whose scenario was renamed or removed. It looks only at systems whose scenarios
// are all loaded.
func (e *evidenceRun) findStale(chosen selected) {
	expected := map[string]bool{}
	for _, s := range chosen.loaded {
		path := filepath.Join(e.folders[s.File], report.FileName(s.Name()))
		expected[path+".txt"] = true
		if s.PreFix() != nil {
			expected[path+preFixSuffix] = true
		}
	}
	for _, system := range chosen.complete {
		folder := system.EvidenceFolder()
		entries, err := os.ReadDir(folder)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			e.errs = append(e.errs, fmt.Errorf("look for stale evidence: %w", err))
		}
		for _, entry := range entries {
			path := filepath.Join(folder, entry.Name())
			if strings.HasSuffix(path, ".txt") && !entry.IsDir() && !expected[path] && !slices.Contains(e.stale, path) {
				e.stale = append(e.stale, path)
			}
		}
	}
}
