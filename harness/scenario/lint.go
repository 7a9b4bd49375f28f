package scenario

import (
	"regexp"

	"lostreply/harness/yaml"
)

// Lint returns warnings about what is valid, but probably not meant.
func Lint(s *Scenario) yaml.Problems {
	if len(s.MustFail) > 0 {
		return nil // the scenario that it copies has the same warnings
	}
	warnings := problemList{list: s.warnings}
	warnTruncatedText(&warnings, s.File, s.Document)
	return warnings.list.Sorted()
}

// probablyText matches a value with a comment that was probably meant as text: "see #12", but not "see # a remark".
// After a single word, only a number is taken for text: "frozen #real" has a comment.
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
