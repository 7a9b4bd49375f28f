package yaml

import (
	"fmt"

	"go.yaml.in/yaml/v3"
)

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
