package try

import (
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"lostreply/harness/input"
	"lostreply/harness/scenario"
	"lostreply/harness/step"
)

// The user may have written files in the folder, or changed files that try wrote. Those stay as they are.

// generatedHeader is the first line of a system.yaml that try may replace.
const generatedHeader = "# Written by `lostreply try`, which replaces this file unless you delete this line."

// checkFolder returns an error if the system.yaml in a folder belongs to the user, or if a file there is a FIFO.
func checkFolder(folder string) error {
	entries, _ := os.ReadDir(folder) // it may not exist yet
	for _, entry := range entries {
		if err := input.Check(filepath.Join(folder, entry.Name())); err != nil {
			return err
		}
	}
	text, err := os.ReadFile(filepath.Join(folder, scenario.SystemFile))
	if err == nil && !strings.HasPrefix(string(text), generatedHeader) {
		return fmt.Errorf("%s has a system.yaml of your own: name another folder with --out, or delete this file",
			folder)
	}
	return nil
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
	found := signature.FindSubmatchIndex(text)
	if found == nil {
		return false
	}
	rest := append(append([]byte{}, text[:found[0]]...), text[found[1]:]...)
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE(rest)) == string(text[found[2]:found[3]])
}

// mayReplace reports whether the new scenario `text` may replace the scenario `old`. It may if an earlier try wrote
// `old`, with the same breakpoint. With shards it never may: another shard may just have written the file.
func (t *trial) mayReplace(file string, old []byte, text string) bool {
	return t.Shards == 0 && !t.written[file] && isOurs(old) &&
		breakpointStep.FindString(string(old)) == breakpointStep.FindString(text)
}

// breakpointStep matches the step that says where a scenario has its fault.
var breakpointStep = regexp.MustCompile(`\n  - breakpoint: .*`)

// removeStaleScenarios removes old scenarios that name something that the system no longer has, such as a
// program. They would keep all scenarios in the folder from running.
func (t *trial) removeStaleScenarios() error {
	files, err := filepath.Glob(t.fileOf("*"))
	if err != nil {
		return fmt.Errorf("look for scenarios: %w", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil || !isOurs(text) {
			continue
		}
		s, err := scenario.LoadText(step.All(), file, text, t.loadedSystem())
		if err == nil && s.SystemName.Value == t.system.name {
			continue
		}
		if err := os.Remove(file); err != nil {
			return fmt.Errorf("remove a scenario of an earlier try: %w", err)
		}
		t.say("removed %s, which names what your worker no longer has", file)
	}
	return nil
}

// restoreFolder restores the folder after an error, unless scenarios were written. `old` is the content of the
// folder's earlier system.yaml; nil if there was none.
func (t *trial) restoreFolder(old []byte) {
	if len(t.written) > 0 {
		return
	}
	if old != nil {
		_ = os.WriteFile(t.loadedSystem().File, old, 0o644) // if it fails, the next try writes the file again
		return
	}
	_ = os.Remove(t.loadedSystem().File)
	_ = os.Remove(t.Folder) // unless it holds something else
}
