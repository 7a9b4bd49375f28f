package upgrade

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// maxWidth is the limit for the length of a line.
const maxWidth = 120

// writer writes YAML like a person: what was on one line stays on one line if it fits. The library's own writer makes
// lines of any length, and puts commas before comments.
type writer struct {
	strings.Builder
	indentBy int // spaces for each level
}

// pair writes a key and its value. The argument lead goes before the key: "- " at the start of a list's element,
// otherwise nothing. For the element itself, key is nil.
func (w *writer) pair(indent int, lead string, key, value *yaml.Node) {
	var name, above, beside, below string
	if key != nil {
		name = onOneLine(key) + ":"
		above, beside, below = key.HeadComment, key.LineComment, key.FootComment
	}
	above, beside = joinComments(above, value.HeadComment), joinComments(beside, value.LineComment)
	below = joinComments(value.FootComment, below)
	text := onOneLine(value)
	start := strings.Repeat(" ", indent) + strings.TrimSuffix(lead+name, " ")
	length := utf8.RuneCountInString(start + " " + text)
	short := value.Kind == yaml.ScalarNode || value.Style&yaml.FlowStyle != 0 || len(value.Content) == 0
	switch {
	case short && !hasTextBlock(value) && (length <= maxWidth || value.Kind == yaml.ScalarNode):
		above = joinComments(above, commentsIn(value.Content...))
		if length+1+utf8.RuneCountInString(beside) > maxWidth || strings.Contains(beside, "\n") {
			above, beside = joinComments(above, beside), ""
		}
		w.comment(indent, above)
		w.line(joinWords(start, text, beside))
	case value.Kind == yaml.ScalarNode:
		w.comment(indent, joinComments(above, beside))
		newLine := "\n" + strings.Repeat(" ", indent+len(lead))
		w.line(joinWords(start, strings.ReplaceAll(encoded(value, w.indentBy), "\n", newLine)))
	case key == nil && value.Kind == yaml.MappingNode: // the first key is beside the dash
		w.comment(indent, joinComments(above, beside))
		column := indent
		for key, inner := range pairs(value) {
			w.pair(column, lead, key, inner)
			column, lead = indent+len("- "), ""
		}
	default:
		w.comment(indent, above)
		w.line(joinWords(start, beside))
		for key, inner := range pairs(value) {
			w.pair(indent+len(lead)+w.indentBy, "", key, inner)
		}
		if value.Kind == yaml.SequenceNode {
			for _, element := range value.Content {
				w.pair(indent+w.indentBy, "- ", nil, element)
			}
		}
	}
	w.comment(indent, below)
}

func (w *writer) line(text string) { w.WriteString(text + "\n") }

func (w *writer) comment(indent int, text string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			w.line(strings.Repeat(" ", indent) + line)
		}
	}
}

// joinWords joins the texts that are not empty with spaces.
func joinWords(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}

// joinComments puts comments below each other.
func joinComments(comments ...string) string {
	return strings.Trim(strings.Join(comments, "\n"), "\n")
}

// commentsIn returns all comments of the nodes, and of the nodes below them.
func commentsIn(nodes ...*yaml.Node) string {
	var all string
	for _, node := range nodes {
		all = joinComments(all, node.HeadComment, node.LineComment, commentsIn(node.Content...), node.FootComment)
	}
	return all
}

// hasTextBlock returns true if a node has a block of text (| or >).
func hasTextBlock(node *yaml.Node) bool {
	if node.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 {
		return true
	}
	return slices.ContainsFunc(node.Content, hasTextBlock)
}

func onOneLine(node *yaml.Node) string {
	bare := withoutComments(node)
	bare.Style |= yaml.FlowStyle
	return encoded(bare, 2)
}

// encoded returns a node as the library writes it, without comments.
func encoded(node *yaml.Node, indentBy int) string {
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(indentBy)
	if err := encoder.Encode(withoutComments(node)); err != nil {
		return node.Value // can't happen: the node was parsed from a file
	}
	return strings.TrimSuffix(out.String(), "\n")
}

// withoutComments returns a deep copy of a node, without its comments.
func withoutComments(node *yaml.Node) *yaml.Node {
	bare := *node
	bare.HeadComment, bare.LineComment, bare.FootComment = "", "", ""
	bare.Content = make([]*yaml.Node, len(node.Content))
	for i, inner := range node.Content {
		bare.Content[i] = withoutComments(inner)
	}
	return &bare
}
