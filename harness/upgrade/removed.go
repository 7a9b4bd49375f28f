package upgrade

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// nextRemovedKey returns the edit for the first key that the language no longer has, or nil.
func nextRemovedKey(root *yaml.Node) *edit {
	for _, build := range find(root, "programs.*.build") {
		if found := removal(build, "static"); found != nil {
			return found // users can say env: {CGO_ENABLED: "0"} instead
		}
	}
	for _, event := range pairs(valueOf(root, "events")) {
		if found := removal(event, "command"); found != nil {
			if valueOf(event, "label") == nil {
				found.replacement = []string{"label: " + onOneLine(found.value)}
			}
			return found
		}
	}
	for _, section := range []string{"steps", "expect"} {
		for _, step := range find(root, section+".*") {
			if found := removedKeyOfStep(step, section == "expect"); found != nil {
				return found
			}
		}
	}
	return nil
}

// removedKeyOfStep returns the next edit that a step needs, or nil. A wait or check with `idle` becomes a wait with
// `rest: true`. Under expect, lostreply now waits for rest by itself, so such a check only requires that its event
// happened. The key `polls` is just removed: see UsesPolls.
func removedKeyOfStep(step *yaml.Node, underExpect bool) *edit {
	wait, check := valueOf(step, "wait"), valueOf(step, "check")
	if found := removal(wait, "idle"); found != nil {
		found.replacement = []string{"rest: true"}
		return found
	}
	for _, key := range []string{"title", "as", "within", "of", "exposes"} { // left over from a check that became a wait
		if found := removal(wait, key); found != nil {
			return found
		}
	}
	if found := removal(check, "polls"); found != nil {
		return found
	}
	found := removal(check, "idle")
	if found == nil {
		return nil
	}
	if underExpect {
		found.replacement = []string{"event: " + onOneLine(found.value), "count: {min: 1}"}
		return found
	}
	return &edit{mapping: step, key: removal(step, "check").key, name: "wait"}
}

// UsesPolls returns true if a check among the steps has `polls`, which made it retry. It now reads once.
func UsesPolls(source []byte) bool {
	root, err := rootOf(source)
	return err == nil && len(find(root, "steps.*.check.polls")) > 0
}

// recoverKey returns the key `recover` of a system file, or nil. It was for `try`, which no longer needs it.
func recoverKey(root *yaml.Node) *yaml.Node {
	for key := range pairs(root) {
		if key.Value == "recover" && valueOf(root, "system") != nil && valueOf(root, "scenario") == nil {
			return key
		}
	}
	return nil
}

// removeRecover removes the lines of the key, and the comment above it.
func removeRecover(source string, root, _ *yaml.Node) (string, error) {
	key := recoverKey(root)
	if key == nil {
		return source, nil
	}
	lines := strings.SplitAfter(source, "\n")
	from, to := key.Line-1, key.Line
	for from > 0 && strings.HasPrefix(lines[from-1], "#") {
		from--
	}
	for to < len(lines) && (strings.HasPrefix(lines[to], " ") || strings.TrimSpace(lines[to]) == "") {
		to++
	}
	return strings.Join(slices.Delete(lines, from, to), ""), nil
}
