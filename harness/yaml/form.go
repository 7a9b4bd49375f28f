package yaml

import (
	"fmt"

	"go.yaml.in/yaml/v3"
)

// formCheck looks for YAML that the package refuses, in a whole document.
type formCheck struct {
	file     string
	problems Problems
}

func (f *formCheck) problem(node *yaml.Node, format string, args ...any) {
	f.problems = append(f.problems, problemAt(f.file, node, format, args...))
}

func (f *formCheck) check(node *yaml.Node) {
	if why := nodeProblem(node); why != "" {
		f.problem(node, "%s", why)
	}
	if node.Kind == yaml.MappingNode {
		f.checkKeys(node)
	}
	for i, inner := range node.Content {
		if node.Kind != yaml.MappingNode || i%2 == 1 {
			f.check(inner)
		}
	}
}

// nodeProblem says why a node is not part of the language. It is empty if it is.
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

func (f *formCheck) checkKeys(node *yaml.Node) {
	first := make(map[string]*yaml.Node, len(node.Content)/2)
	for i := 0; i+1 < len(node.Content); i += 2 {
		key := node.Content[i]
		if message := keyProblem(key); message != "" {
			f.problem(key, "%s", message)
			continue
		}
		if earlier, ok := first[key.Value]; ok {
			f.problem(key, "duplicate key %s: first used on line %d",
				quote(key.Value), earlier.Line)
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

func problemAt(file string, node *yaml.Node, format string, args ...any) Problem {
	return Problem{
		At:      Position{File: file, Line: max(node.Line, 1), Column: max(node.Column, 1)},
		Message: fmt.Sprintf(format, args...),
	}
}
