package yaml

import (
	"reflect"
	"strings"

	"go.yaml.in/yaml/v3"
)

// isMap reports whether t is a Map of any type of value.
func isMap(t reflect.Type) bool {
	return t.PkgPath() == reflect.TypeFor[Position]().PkgPath() && strings.HasPrefix(t.Name(), "Map[")
}

func (c *Context) decodeMap(node *yaml.Node, m reflect.Value, r rules) {
	m.FieldByName("At").Set(reflect.ValueOf(c.PositionOf(node)))
	entries := m.FieldByName("Entries")
	pairs, _ := c.entries(node, r)
	for _, p := range pairs {
		entry := reflect.New(entries.Type().Elem()).Elem()
		entry.FieldByName("Name").SetString(p.key.Value)
		entry.FieldByName("At").Set(reflect.ValueOf(c.PositionOf(p.key)))
		c.decode(p.value, entry.FieldByName("Value"), r.elements())
		entries.Set(reflect.Append(entries, entry))
	}
}

func encodeMap(m reflect.Value) *Node {
	node := &Node{Kind: yaml.MappingNode}
	for _, entry := range m.FieldByName("Entries").Seq2() {
		name := textNode(entry.FieldByName("Name").String())
		node.Content = append(node.Content, name, encode(entry.FieldByName("Value")))
	}
	return node
}

func (g *Generator) mapSchema(t reflect.Type, r rules) map[string]any {
	entries, _ := t.FieldByName("Entries")
	value, _ := entries.Type.Elem().FieldByName("Value")
	schema := map[string]any{"type": "object", "additionalProperties": g.ofType(value.Type, r.elements())}
	if r.names {
		schema["propertyNames"] = map[string]any{"pattern": namePattern.String()}
	}
	return addBounds(schema, r, "minProperties", "maxProperties")
}
