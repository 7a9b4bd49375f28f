package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Some words of the language were removed, because other words do the same. Each edit replaces one of them.

// editor returns the first edit that a file needs, or nil.
type editor func(root *yaml.Node) *edit

// old returns the first key that needs an edit, or nil.
func (next editor) old(root *yaml.Node) *yaml.Node {
	if edit := next(root); edit != nil {
		return edit.key
	}
	return nil
}

// rewrite makes one edit at a time. It parses the text again after each, because an edit moves what is beside it.
func (next editor) rewrite(source string, root, _ *yaml.Node) (string, error) {
	for edit := next(root); edit != nil; edit = next(root) {
		lines := strings.SplitAfter(source, "\n")
		edit.do(lines)
		edited := strings.Join(lines, "")
		if edited == source {
			return "", fmt.Errorf("line %d: write %s on one line, without quotes", edit.key.Line, edit.key.Value)
		}
		source = edited
		var err error
		if root, err = rootOf([]byte(source)); err != nil {
			return "", err
		}
	}
	return source, nil
}

// nextEdit returns the first edit that a file needs, or nil.
func nextEdit(root *yaml.Node) *edit {
	for _, program := range pairs(valueOf(root, "programs")) {
		if found := editOf(valueOf(program, "build"), "static"); found != nil {
			return found // users can say env: {CGO_ENABLED: "0"} instead
		}
	}
	for _, event := range pairs(valueOf(root, "events")) {
		if found := editOf(event, "command"); found != nil {
			if valueOf(event, "label") == nil {
				found.instead = []string{"label: " + onOneLine(found.value)}
			}
			return found
		}
	}
	for _, section := range []string{"steps", "expect"} {
		steps := valueOf(root, section)
		if steps == nil {
			continue
		}
		for _, step := range steps.Content {
			if found := editOfStep(step, section == "expect"); found != nil {
				return found
			}
		}
	}
	return nil
}

// editOfStep returns the edit that a step needs, or nil. All old ways to wait until a worker finds no more work become
// `wait: {rest: true}`. Expected is true under expect, where lostreply now waits by itself.
func editOfStep(step *yaml.Node, expected bool) *edit {
	wait, check := valueOf(step, "wait"), valueOf(step, "check")
	if found := editOf(wait, "idle"); found != nil {
		found.instead = []string{"rest: true"}
		return found
	}
	for _, key := range []string{"title", "as", "within", "of", "exposes"} { // left over from a check that became a wait
		if found := editOf(wait, key); found != nil {
			return found
		}
	}
	if found := editOf(check, "polls"); found != nil {
		return found
	}
	found := editOf(check, "idle")
	if found == nil {
		return nil
	}
	if expected {
		found.instead = []string{"event: " + onOneLine(found.value), "count: {min: 1}"}
		return found
	}
	return &edit{mapping: step, key: editOf(step, "check").key, name: "wait"}
}

// UsesPolls returns true if a check among the steps has `polls`, which made it poll. It now reads once.
func UsesPolls(source []byte) bool {
	root, err := rootOf(source)
	steps := valueOf(root, "steps")
	return err == nil && steps != nil && slices.ContainsFunc(steps.Content, func(step *yaml.Node) bool {
		return valueOf(valueOf(step, "check"), "polls") != nil
	})
}

// edit changes one key of a mapping, whose value is on the same line.
type edit struct {
	mapping, key, value *yaml.Node
	name                string   // the key's new name; if empty, the whole pair is replaced
	instead             []string // the pairs that replace it; if empty, it is removed
}

// editOf returns an edit that removes a key, or nil if the mapping does not have it.
func editOf(mapping *yaml.Node, key string) *edit {
	for name, value := range pairs(mapping) {
		if name.Value == key {
			return &edit{mapping: mapping, key: name, value: value}
		}
	}
	return nil
}

// do makes the edit in the lines of the file.
func (e *edit) do(lines []string) {
	at := e.key.Line - 1
	line := []rune(lines[at])
	before, after := string(line[:e.key.Column-1]), string(line[e.key.Column-1:])
	if e.name != "" {
		lines[at] = before + strings.Replace(after, e.key.Value, e.name, 1) // it may be in quotes
		return
	}
	after = string(line[e.value.Column-1+e.width(line):])
	flow := e.mapping.Style&yaml.FlowStyle != 0
	switch {
	case len(e.instead) > 0 && flow:
		lines[at] = before + strings.Join(e.instead, ", ") + after
	case len(e.instead) > 0:
		lines[at] = before + strings.Join(e.instead, "\n"+strings.Repeat(" ", e.key.Column-1)) + after
	case !flow && strings.TrimSpace(before) == "":
		lines[at] = ""
	case !flow: // it is beside the dash of a list, where the next key must now be
		lines[at], lines[at+1] = "", before+strings.TrimLeft(lines[at+1], " ")
	case strings.HasPrefix(after, ","):
		lines[at] = before + strings.TrimLeft(after[1:], " ")
	default:
		lines[at] = strings.TrimRight(before, ", ") + after
	}
}

// width returns the length of the value on its line, with its quotes.
func (e *edit) width(line []rune) int {
	if e.value.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) == 0 {
		return len([]rune(e.value.Value))
	}
	from := e.value.Column
	return slices.Index(line[from:], line[from-1]) + len(`""`)
}
