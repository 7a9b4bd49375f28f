package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// edit changes one key of a mapping, whose value is on the same line. An edit with a name only replaces the text of the
// node in key. That node may also be a value, and mapping and value may then be nil.
type edit struct {
	mapping, key, value *yaml.Node
	name                string   // the key's new name; if empty, the whole pair is replaced
	replacement         []string // the pairs that replace it; if empty, it is removed
}

// removal returns an edit that removes a key, or nil if the mapping does not have it.
func removal(mapping *yaml.Node, key string) *edit {
	for name, value := range pairs(mapping) {
		if name.Value == key {
			return &edit{mapping: mapping, key: name, value: value}
		}
	}
	return nil
}

// byEdits returns a change that consists of edits. The function next returns the first edit that a file still needs, or
// nil.
func byEdits(summary string, next func(root *yaml.Node) *edit) change {
	findOld := func(root *yaml.Node) *yaml.Node {
		if edit := next(root); edit != nil {
			return edit.key
		}
		return nil
	}
	rewrite := func(source string, root, _ *yaml.Node) (string, error) { return applyEdits(source, root, next) }
	return change{summary, findOld, rewrite}
}

// applyEdits makes one edit at a time. It parses the text again after each, because an edit moves what is beside it.
func applyEdits(source string, root *yaml.Node, next func(root *yaml.Node) *edit) (string, error) {
	for edit := next(root); edit != nil; edit = next(root) {
		lines := strings.SplitAfter(source, "\n")
		edit.apply(lines)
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

// apply makes the edit in the lines of the file.
func (e *edit) apply(lines []string) {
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
	case len(e.replacement) > 0 && flow:
		lines[at] = before + strings.Join(e.replacement, ", ") + after
	case len(e.replacement) > 0:
		lines[at] = before + strings.Join(e.replacement, "\n"+strings.Repeat(" ", e.key.Column-1)) + after
	case !flow && strings.TrimSpace(before) == "":
		lines[at] = ""
	case !flow: // the key was beside the dash of a list, so the next key moves beside the dash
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
