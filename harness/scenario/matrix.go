package scenario

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// matrixCase is one combination of a scenario's matrix. Its document has the values in place of the placeholders.
type matrixCase struct {
	name     string
	document *yaml.Document
}

// matrixPrefix begins the placeholders for parameters of the matrix: ${matrix.NAME}.
const matrixPrefix = "matrix."

// maxCases is the greatest number of combinations. More are probably a mistake.
const maxCases = 256

// matrixCases returns a case for each combination of the matrix. Without a matrix, there is one case with no name.
func matrixCases(document *yaml.Document, problems *problemList) []matrixCase {
	matrix := child(document.Root(), "matrix")
	if matrix == nil || matrix.Kind != yaml.MappingNode {
		validateMatrixPlaceholders(document, document.Root(), nil, problems)
		return []matrixCase{{document: document}}
	}
	combinations := []map[string]*yaml.Node{{}}
	labels := map[*yaml.Node]string{}
	var names []string
	for i := 0; i+1 < len(matrix.Content); i += 2 {
		name, values := matrix.Content[i].Value, matrix.Content[i+1]
		at := document.PositionOf(values)
		if values.Kind != yaml.SequenceNode || len(values.Content) == 0 {
			problems.addf(at, "matrix parameter %s: expected a list of values", name)
			return nil
		}
		if duplicate := labelValues(values.Content, labels); duplicate != nil {
			problems.addf(document.PositionOf(duplicate), "matrix parameter %s: a second value is called %s",
				name, labels[duplicate])
			return nil
		}
		names = append(names, name)
		combinations = product(combinations, name, values.Content)
		if len(combinations) > maxCases {
			problems.addf(at, "the matrix has more than %d combinations", maxCases)
			return nil
		}
	}
	result := make([]matrixCase, 0, len(combinations))
	for _, combination := range combinations {
		root := substitute(document.Root(), combination)
		validateMatrixPlaceholders(document, root, names, problems)
		result = append(result, matrixCase{
			name: caseName(names, combination, labels), document: document.WithRoot(root),
		})
	}
	return result
}

// product extends each combination by each value of one more parameter.
func product(combinations []map[string]*yaml.Node, name string, values []*yaml.Node) []map[string]*yaml.Node {
	var all []map[string]*yaml.Node
	for _, combination := range combinations {
		for _, value := range values {
			extended := maps.Clone(combination)
			extended[name] = value
			all = append(all, extended)
		}
	}
	return all
}

// labelValues adds a label for each value of a parameter to labels. The names of cases use these labels. A label is the
// value's text. For a list, a mapping or a text of several lines, it is the value's position, from 1. If two values get
// the same label, their cases would have the same name. labelValues then returns the second value, otherwise nil.
func labelValues(values []*yaml.Node, labels map[*yaml.Node]string) *yaml.Node {
	taken := map[string]bool{}
	for i, value := range values {
		labels[value] = value.Value
		if value.Kind != yaml.ScalarNode || strings.ContainsAny(value.Value, "\n\r\x00") {
			labels[value] = strconv.Itoa(i + 1)
		}
		if taken[labels[value]] {
			return value
		}
		taken[labels[value]] = true
	}
	return nil
}

// caseName returns the name of a case, such as "reply=hang,kind=http".
func caseName(names []string, combination map[string]*yaml.Node, labels map[*yaml.Node]string) string {
	parts := make([]string, 0, len(names))
	for _, name := range names {
		parts = append(parts, fmt.Sprintf("%s=%s", name, labels[combination[name]]))
	}
	return strings.Join(parts, ",")
}

// child returns the value of a key, or nil.
func child(mapping *yaml.Node, key string) *yaml.Node {
	if mapping.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return mapping.Content[i+1]
		}
	}
	return nil
}

// substitute copies a tree, with the values in place of their placeholders. If a scalar is only ${matrix.NAME}, it
// becomes the value with its type. Within a longer text, the placeholder becomes the value's text. Positions stay
// as in the file.
func substitute(node *yaml.Node, combination map[string]*yaml.Node) *yaml.Node {
	copied := *node
	if node.Kind == yaml.ScalarNode {
		for name, value := range combination {
			placeholder := "${" + matrixPrefix + name + "}"
			if node.Value == placeholder {
				replaced := *value
				replaced.Line, replaced.Column = node.Line, node.Column
				return &replaced
			}
			copied.Value = strings.ReplaceAll(copied.Value, placeholder, value.Value)
		}
		return &copied
	}
	copied.Content = make([]*yaml.Node, len(node.Content))
	for i, inner := range node.Content {
		copied.Content[i] = substitute(inner, combination)
	}
	return &copied
}

// validateMatrixPlaceholders reports placeholders for parameters that the matrix does not have.
func validateMatrixPlaceholders(document *yaml.Document, node *yaml.Node, names []string, problems *problemList) {
	for _, name := range Placeholders(node.Value) {
		if parameter, ok := strings.CutPrefix(name, matrixPrefix); ok {
			problems.addf(document.PositionOf(node), "%s", yaml.Unknown("matrix parameter", parameter, names))
		}
	}
	for _, inner := range node.Content {
		validateMatrixPlaceholders(document, inner, names, problems)
	}
}
