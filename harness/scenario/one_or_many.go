package scenario

import (
	"lostreply/harness/scenario/yaml"
)

// Names is a list of names. A file may give a single name without a list.
type Names []yaml.Text

// DecodeStrict reads a text or a list of texts.
func (n *Names) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	*n = decodeOneOrMany[yaml.Text](dec, node)
}

// StrictSchema describes a text or a list of texts.
func (Names) StrictSchema(*yaml.Generator) map[string]any { return oneOrMany() }

// Values returns the names without their positions.
func (n Names) Values() []string {
	values := make([]string, len(n))
	for i, name := range n {
		values[i] = name.Value
	}
	return values
}

// Or returns the names, or the given one if there are none.
func (n Names) Or(other yaml.Text) Names {
	if len(n) == 0 {
		return Names{other}
	}
	return n
}

// Strings is a list of texts. A file may give a single text without a list.
type Strings []string

// DecodeStrict reads a text or a list of texts.
func (s *Strings) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	*s = decodeOneOrMany[string](dec, node)
}

// StrictSchema describes a text or a list of texts.
func (Strings) StrictSchema(*yaml.Generator) map[string]any { return oneOrMany() }

// decodeOneOrMany reads a list, or a single value as a list of one. An empty list is a mistake: a step would do
// nothing.
func decodeOneOrMany[T any](dec *yaml.Context, node *yaml.Node) []T {
	if node.Kind == yaml.SequenceNode {
		if len(node.Content) == 0 {
			dec.Problem(node, "the list is empty")
		}
		var many []T
		dec.Decode(node, &many)
		return many
	}
	var one T
	dec.Decode(node, &one)
	return []T{one}
}

func oneOrMany() map[string]any {
	text := map[string]any{"type": "string"}
	return map[string]any{"oneOf": []any{
		text, map[string]any{"type": "array", "items": text, "minItems": 1},
	}}
}
