package yaml

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
)

// Encoder is implemented by types that customize their YAML encoding.
type Encoder interface {
	// Encoded returns the value to encode instead of the receiver.
	Encoded() any
}

// Encode converts a value to a YAML node; it is the inverse of Decode. It omits zero fields, and uses flow style for
// short nested values.
func Encode(value any) *Node {
	node := encode(reflect.ValueOf(value))
	layOut(node, 0)
	return node
}

// Print serializes a node as YAML.
func Print(node *Node) string {
	var text strings.Builder
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	if err := encoder.Encode(node); err != nil {
		panic(err) // Encode makes only valid nodes
	}
	return text.String()
}

func encode(v reflect.Value) *Node {
	if !v.IsValid() {
		return &Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"}
	}
	if v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		return encode(v.Elem())
	}
	switch value := v.Interface().(type) {
	case Encoder:
		return encode(reflect.ValueOf(value.Encoded()))
	case time.Duration:
		return textNode(DurationText(value))
	case time.Time:
		if IsTimeOfDay(value) {
			return textNode(value.Format("15:04:05Z07:00"))
		}
		return &Node{Kind: yaml.ScalarNode, Value: value.Format(time.RFC3339)}
	case json.Number:
		return &Node{Kind: yaml.ScalarNode, Value: string(value)}
	}
	if isMap(v.Type()) {
		return encodeMap(v)
	}
	switch v.Kind() {
	case reflect.String:
		return textNode(v.String())
	case reflect.Slice:
		node := &Node{Kind: yaml.SequenceNode}
		for i := range v.Len() {
			node.Content = append(node.Content, encode(v.Index(i)))
		}
		return node
	case reflect.Struct:
		node := &Node{Kind: yaml.MappingNode}
		for _, f := range layoutOf(v.Type()).fields {
			value := v.FieldByIndex(f.index)
			if f.inMap {
				value = value.MapIndex(reflect.ValueOf(f.key))
			}
			if value.IsValid() && !value.IsZero() {
				node.Content = append(node.Content, textNode(f.key), encode(value))
			}
		}
		return node
	}
	return &Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(v.Interface())}
}

// DurationText writes a duration as files do: "2m", and not "2m0s".
func DurationText(length time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(length.String())
}

// textNode quotes a string if a reader could take it for something else.
func textNode(text string) *Node {
	node := &Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: strings.ToValidUTF8(text, "\uFFFD")}
	if yesNoPattern.MatchString(text) || strings.ContainsAny(text, "\n,[]{}#") {
		node.Style = yaml.DoubleQuotedStyle
	}
	if node.Style != 0 && strings.ContainsAny(text, `"\`) && !strings.Contains(text, "\n") { // needs fewer escapes
		node.Style = yaml.SingleQuotedStyle
	}
	return node
}

// Encoded returns the YAML form: the text alone.
func (t Text) Encoded() any { return t.Value }

// Encoded returns the YAML form: the data alone.
func (v Value) Encoded() any { return v.Data }

// Set gives a key a value. A new key comes last.
func Set[T any](m *Map[T], name string, value T) {
	for i := range m.Entries {
		if m.Entries[i].Name == name {
			m.Entries[i].Value = value
			return
		}
	}
	m.Entries = append(m.Entries, Entry[T]{Name: name, Value: value})
}

// layOut chooses block style or single-line flow style for node and its descendants.
func layOut(node *Node, depth int) {
	const topLevels, width = 2, 90
	nested := slices.ContainsFunc(node.Content, func(inner *Node) bool { return inner.Kind == yaml.MappingNode })
	if node.Kind == yaml.ScalarNode {
		return
	}
	node.Style = yaml.FlowStyle
	isStep := depth == topLevels && len(node.Content) == 2 && nested
	if depth == 0 || nested && (depth < topLevels || isStep) ||
		depth == topLevels && (nested || node.Kind == yaml.MappingNode) && len(Print(node)) > width {
		node.Style = 0
		for _, inner := range node.Content {
			layOut(inner, depth+1)
		}
	}
}
