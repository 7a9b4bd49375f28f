package scenario

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// Lint returns warnings about what is valid, but probably not meant.
func Lint(s *Scenario) yaml.Problems {
	if len(s.MustFail) > 0 {
		return nil // the scenario that it copies has the same warnings
	}
	warnings := problemList{list: s.warnings}
	warnTruncatedText(&warnings, s.File, s.document)
	return warnings.list.Sorted()
}

// probablyText matches a value and its comment if the comment was probably meant as part of the value. The # must have
// no space after it. After a single word, a digit must follow the #. So "see #12" and "see the #notes" match, but "see
// # a remark" and "frozen #real" don't.
var probablyText = regexp.MustCompile(`^\S+ #\d|^.* .* #[^\s#]`)

// warnTruncatedText warns of unquoted texts that end at a #.
func warnTruncatedText(warnings *problemList, file string, node *yaml.Node) {
	if node.Kind == yaml.ScalarNode && node.Style == 0 && probablyText.MatchString(node.Value+" "+node.LineComment) {
		warnings.addf(yaml.Position{File: file, Line: node.Line, Column: node.Column},
			"the text ends before %q, because a # after a space starts a comment: quote the text to keep the "+
				"rest", node.LineComment)
	}
	for _, inner := range node.Content {
		warnTruncatedText(warnings, file, inner)
	}
}

// shellOperators are words that only a shell understands.
var shellOperators = []string{"&&", "||", "|", ">", ">>", "<"}

// Lint returns warnings about what is valid, but probably not meant, or will fail on this machine.
func (s *System) Lint() yaml.Problems {
	var warnings problemList
	for _, entry := range s.Programs.Entries {
		command := entry.Value.Command[0]
		switch needed := s.RequirementsOf(&entry.Value, "").Commands; {
		case s.commandMayExist(&entry.Value) || slices.Contains(needed, command.Value):
		case strings.Contains(command.Value, "/"):
			warnings.addf(command.At, "program %s: no program %s, relative to its working folder %s",
				entry.Name, command.Value, filepath.Clean(s.Path(entry.Value.Folder.Value)))
		default:
			warnings.addf(command.At, "program %s: no command %s in PATH: install it; with "+
				"needs: {commands: [%s]}, scenarios are skipped where it is missing",
				entry.Name, command.Value, command.Value)
		}
		for _, word := range entry.Value.Command {
			if slices.Contains(shellOperators, word.Value) {
				warnings.addf(word.At, "program %s: %s needs a shell, but the command runs without one: "+
					"write [sh, -c, \"… %s …\"]", entry.Name, word.Value, word.Value)
			}
		}
	}
	warnTruncatedText(&warnings, s.File, s.document)
	return warnings.list.Sorted()
}
