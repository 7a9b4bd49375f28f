package yaml

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Kind is one form of a mapping with exactly one key, such as {run: {…}}.
type Kind struct {
	Name string     // the key
	Doc  string     // its description for the schema
	New  func() any // makes a pointer, into which the key's value is decoded
}

// DecodeOneKey decodes a mapping whose only key is one of the kinds. It returns the key, and its value as the
// pointer that Kind.New made. The value is nil if no kind fits.
func DecodeOneKey(c *Context, node *yaml.Node, kinds []Kind) (name string, body any) {
	names := make([]string, 0, len(kinds))
	for _, kind := range kinds {
		names = append(names, kind.Name)
	}
	wanted := fmt.Sprintf("a mapping with one key out of %s", strings.Join(names, ", "))
	if node.Kind != yaml.MappingNode {
		advice := ""
		if node.Kind == yaml.ScalarNode && kindOf(node) == textScalar {
			if nearest, near := Nearest(node.Value, names); near {
				advice = fmt.Sprintf("did you mean {%s: …}?", nearest)
			}
		}
		c.expected(node, wanted, advice)
		return "", nil
	}
	pairs, _ := c.entries(node, rules{})
	if len(pairs) == 0 {
		c.Problem(node, "expected %s, got no key", wanted)
		return "", nil
	}
	for i, p := range pairs {
		switch {
		case !slices.Contains(names, p.key.Value):
			c.Problem(p.key, "%s", Unknown("key", p.key.Value, names))
			if nearest, near := Nearest(p.key.Value, names); near && len(pairs) == 1 {
				name = nearest // to find further mistakes in the value
			}
		case i > 0:
			c.Problem(p.key, "%s beside %s: expected one key; check the indentation",
				quote(p.key.Value), quote(pairs[0].key.Value))
		default:
			name = p.key.Value
		}
	}
	if name != "" {
		body = kinds[slices.Index(names, name)].New()
		c.Decode(pairs[0].value, body)
	}
	return name, body
}
