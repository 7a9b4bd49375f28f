package upgrade

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// rootOf parses a file and returns its outermost node.
func rootOf(source []byte) (*yaml.Node, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(source, &document); err != nil {
		return nil, fmt.Errorf("not YAML: %w", err)
	}
	if len(document.Content) == 0 {
		return &document, nil // the file is empty
	}
	return document.Content[0], nil
}

// pairs returns the keys and values of a mapping. Other nodes have none.
func pairs(mapping *yaml.Node) iter.Seq2[*yaml.Node, *yaml.Node] {
	return func(yield func(*yaml.Node, *yaml.Node) bool) {
		if mapping == nil || mapping.Kind != yaml.MappingNode {
			return
		}
		for i := 0; i+1 < len(mapping.Content); i += 2 {
			if !yield(mapping.Content[i], mapping.Content[i+1]) {
				return
			}
		}
	}
}

// valueOf returns the value of a key, or nil.
func valueOf(mapping *yaml.Node, key string) *yaml.Node {
	for name, value := range pairs(mapping) {
		if name.Value == key {
			return value
		}
	}
	return nil
}

// find returns the nodes at a path, such as "steps.*.wait". * is each item of a list or mapping, and a|b is both keys.
func find(root *yaml.Node, path string) (found []*yaml.Node) {
	if path == "" {
		return []*yaml.Node{root}
	}
	first, rest, _ := strings.Cut(path, ".")
	for key, value := range pairs(root) {
		if first == "*" || slices.Contains(strings.Split(first, "|"), key.Value) {
			found = append(found, find(value, rest)...)
		}
	}
	if first == "*" && root.Kind == yaml.SequenceNode {
		for _, item := range root.Content {
			found = append(found, find(item, rest)...)
		}
	}
	return found
}

// matrixValues returns the values of a placeholder such as ${matrix.event}, or nil for any other name.
func matrixValues(root, name *yaml.Node) []*yaml.Node {
	key, is := strings.CutPrefix(name.Value, "${matrix.")
	if values := valueOf(valueOf(root, "matrix"), strings.TrimSuffix(key, "}")); is && values != nil {
		return values.Content
	}
	return nil
}

// countUses counts how many times a text occurs below a node.
func countUses(node *yaml.Node, text string) int {
	count := strings.Count(node.Value, text)
	for _, inner := range node.Content {
		count += countUses(inner, text)
	}
	return count
}

func textNode(value string) *yaml.Node {
	node := &yaml.Node{}
	node.SetString(value)
	return node
}

func flowMapping(key string, value *yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle, Content: []*yaml.Node{textNode(key), value}}
}
