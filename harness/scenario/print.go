package scenario

import (
	plainyaml "go.yaml.in/yaml/v3"

	"lostreply/harness/internal/sandbox/secret"
	"lostreply/harness/scenario/yaml"
)

// Print serializes a scenario or a system as YAML, with placeholders instead of secrets. Loading the text gives the
// same values.
func Print(value any, secrets *secret.Set) string {
	node := yaml.Encode(value)
	refer(node, secrets)
	return yaml.Print(node)
}

// refer replaces the secrets in a YAML tree with placeholders. A placeholder for a number must be unquoted, which YAML
// allows only in block style.
func refer(node *yaml.Node, secrets *secret.Set) (needsBlock bool) {
	if text := secrets.Parameterize(node.Value); text != node.Value {
		needsBlock = node.ShortTag() == "!!int"
		node.Value, node.Tag, node.Style = text, "!!str", plainyaml.DoubleQuotedStyle
	}
	for _, inner := range node.Content {
		needsBlock = refer(inner, secrets) || needsBlock
	}
	if needsBlock {
		node.Style = 0
	}
	return needsBlock
}
