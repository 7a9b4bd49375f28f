package yaml

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"sort"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Node is a node of a YAML document.
type Node = yaml.Node

// The kinds of nodes.
const (
	ScalarNode   = yaml.ScalarNode
	SequenceNode = yaml.SequenceNode
	MappingNode  = yaml.MappingNode
)

// Document is a parsed file.
type Document struct {
	file string
	root *yaml.Node
}

// Root returns the outermost node.
func (d *Document) Root() *yaml.Node { return d.root }

// WithRoot returns the same file with another root, for example after placeholders were replaced.
func (d *Document) WithRoot(root *yaml.Node) *Document { return &Document{file: d.file, root: root} }

// PositionOf returns the position of a node of the document.
func (d *Document) PositionOf(node *yaml.Node) Position { return positionOf(d.file, node) }

func positionOf(file string, node *yaml.Node) Position {
	return Position{File: file, Line: max(node.Line, 1), Column: max(node.Column, 1)}
}

// Load parses a file and decodes it. It returns the errors of both.
func Load(file string, source []byte, target any) Problems {
	document, problems := Parse(file, source)
	if document != nil {
		problems = append(problems, Decode(document, target)...)
	}
	return problems.Sorted()
}

// Parse parses a file, and reports invalid YAML and YAML that the package refuses. After some errors it still returns a
// document, so that the caller can report errors in the content, too.
func Parse(file string, source []byte) (*Document, Problems) {
	at := func(line, column int, format string, args ...any) Problems {
		return Problems{{Position{file, line, column}, fmt.Sprintf(format, args...)}}
	}
	source = bytes.TrimPrefix(source, []byte("\ufeff"))
	if line, ok := lineOfTab(source); ok {
		return nil, at(line, 1, "tab as indentation: use spaces")
	}
	root, second, err := readNodes(source)
	if err != nil {
		line, message := explainSyntax(err, source)
		return nil, at(line, 1, "not YAML: %s", message)
	}
	if root == nil || (root.Kind == yaml.ScalarNode && kindOf(root) == emptyScalar) {
		return nil, at(1, 1, "the file is empty: expected one YAML document")
	}
	if second != nil {
		return nil, at(
			max(second.Line, 1),
			max(second.Column, 1),
			"a second YAML document: expected exactly one in a file",
		)
	}
	detachAliases(root)
	c := &Context{file: file}
	c.reportUnsupported(root)
	return &Document{file: file, root: root}, c.problems.Sorted()
}

// detachAliases makes each alias stand for nothing. Aliases are refused, but the document is still decoded for its other
// errors, and one that contains itself would never end.
func detachAliases(node *yaml.Node) {
	if node.Kind == yaml.AliasNode {
		node.Alias = &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null"}
	}
	for _, inner := range node.Content {
		detachAliases(inner)
	}
}

// readNodes reads the first document, and the second one if there is one. It does not expand aliases.
func readNodes(source []byte) (root, second *yaml.Node, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(source))
	var first, next yaml.Node
	if err := decoder.Decode(&first); errors.Is(err, io.EOF) {
		return nil, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	root = content(&first)
	if err := decoder.Decode(&next); errors.Is(err, io.EOF) {
		return root, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	return root, content(&next), nil
}

// content returns the node inside a document node.
func content(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.DocumentNode && len(node.Content) > 0 {
		return node.Content[0]
	}
	return node
}

var syntaxMessage = regexp.MustCompile(`(?s)^yaml: (?:line (\d+): )?(.*)$`)

// explainSyntax finds the line of an error of the YAML library, and adds advice for frequent errors.
func explainSyntax(err error, source []byte) (line int, message string) {
	line, message = 1, err.Error()
	if match := syntaxMessage.FindStringSubmatch(message); match != nil {
		message = match[2]
		if number, err := strconv.Atoi(match[1]); err == nil {
			line = number
		}
		switch {
		case strings.Contains(match[2], "did not find expected key"),
			strings.Contains(match[2], "did not find expected '-' indicator"):
			line = firstLineWith(err, source)
		case strings.Contains(match[2], "did not find expected ',' or"):
			line++ // for this error, the library counts lines from 0
		}
	}
	hints := []struct{ about, hint string }{
		{"mapping values are not allowed", `quote text that contains ": "`},
		{"cannot start any token", "quote text that begins with one of @ ` % or a tab"},
		{"did not find expected key", "check the indentation of this line"},
		{"did not find expected '-' indicator", "check the indentation of this line"},
		{"could not find expected ':'", "write key: value, with a space after the colon"},
	}
	for _, h := range hints {
		if strings.Contains(message, h.about) {
			return line, fmt.Sprintf("%s: %s", message, h.hint)
		}
	}
	return line, message
}

// firstLineWith finds the true line of a syntax error. For some errors, the library gives only the line where the
// surrounding mapping or list begins. So this finds the fewest lines from the top of the file that give the same error.
func firstLineWith(err error, source []byte) int {
	lines := bytes.SplitAfter(source, []byte("\n"))
	return 1 + sort.Search(len(lines)-1, func(i int) bool {
		_, _, prefixErr := readNodes(bytes.Join(lines[:i+1], nil))
		return prefixErr != nil && prefixErr.Error() == err.Error()
	})
}

// lineOfTab finds the first line that begins with a tab. The library accepts some of them, and has an unclear
// error for others.
func lineOfTab(source []byte) (int, bool) {
	for i, line := range strings.Split(string(source), "\n") {
		if strings.HasPrefix(line, "\t") && strings.TrimSpace(line) != "" {
			return i + 1, true
		}
	}
	return 0, false
}

// reportUnsupported reports YAML that the package refuses, in a node and all nodes below it.
func (c *Context) reportUnsupported(node *yaml.Node) {
	if why := nodeProblem(node); why != "" {
		c.Problem(node, "%s", why)
	}
	if node.Kind == yaml.MappingNode {
		c.checkKeys(node)
	}
	for i, inner := range node.Content {
		if node.Kind != yaml.MappingNode || i%2 == 1 {
			c.reportUnsupported(inner)
		}
	}
}

// nodeProblem says why this package refuses a node. It returns an empty string if the node is allowed.
func nodeProblem(node *yaml.Node) string {
	what := ""
	switch {
	case node.Kind == yaml.AliasNode:
		what = "aliases"
	case node.Anchor != "":
		what = "anchors"
	case node.Style&yaml.TaggedStyle != 0:
		what = "tags"
	default:
		return ""
	}
	return what + " are not supported: write the value out"
}

func (c *Context) checkKeys(node *yaml.Node) {
	first := make(map[string]*yaml.Node, len(node.Content)/2)
	for i := 0; i+1 < len(node.Content); i += 2 {
		key := node.Content[i]
		if message := keyProblem(key); message != "" {
			c.Problem(key, "%s", message)
			continue
		}
		if earlier, ok := first[key.Value]; ok {
			c.Problem(key, "duplicate key %s: first used on line %d", quote(key.Value), earlier.Line)
			continue
		}
		first[key.Value] = key
	}
}

// keyProblem says why a node can't be a key. It is empty if it can. Unlike as a value, an unquoted yes is
// allowed: a column may have that name.
func keyProblem(key *yaml.Node) string {
	switch {
	case nodeProblem(key) != "":
		return nodeProblem(key)
	case key.Kind != yaml.ScalarNode:
		return fmt.Sprintf("expected text as a key, got %s", describe(key))
	case key.Tag == "!!merge":
		return "merge keys are not supported: write the keys out"
	}
	switch kindOf(key) {
	case textScalar, yesNoScalar:
		return ""
	case emptyScalar:
		return "expected text as a key, got nothing"
	}
	return fmt.Sprintf("expected text as a key, got %s: quote it", describe(key))
}
