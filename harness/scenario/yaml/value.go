package yaml

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Text is a string with its position, for messages after Decode.
type Text struct {
	Value string
	At    Position
}

// String returns the text alone.
func (t Text) String() string { return t.Value }

func (t *Text) decodeWithRules(c *Context, node *yaml.Node, r rules) {
	t.At = c.PositionOf(node)
	c.decodeWithRules(node, &t.Value, r)
}

// Entry is one key of a Map, with its value.
type Entry[T any] struct {
	Name  string
	At    Position // of the key
	Value T
}

// Map is a mapping with the order and the positions of its keys. It has functions instead of methods, which would be
// compiled again for each T in each package that can reach such a map.
type Map[T any] struct {
	At      Position
	Entries []Entry[T]
}

// Get returns the value of a key. It returns false if there is no such key.
func Get[T any](m Map[T], name string) (T, bool) {
	for _, entry := range m.Entries {
		if entry.Name == name {
			return entry.Value, true
		}
	}
	var none T
	return none, false
}

// Names returns the keys, in the order of the file.
func Names[T any](m Map[T]) []string {
	names := make([]string, 0, len(m.Entries))
	for _, entry := range m.Entries {
		names = append(names, entry.Name)
	}
	return names
}

// Value is any value, for example one that a check expects.
type Value struct {
	At Position
	// Source is the text of a scalar as in the file, without quotes. For example, 1.50 keeps its 0.
	Source string
	// Data is nil, a bool, int64, string, []Value or Map[Value]. It is a json.Number if an int64 can't hold the
	// number.
	Data any
}

// Given reports whether the value is in the file. That is also true for null.
func (v Value) Given() bool { return v.At != Position{} }

// Plain returns the value without positions: lists are []any, and mappings map[string]any.
func (v Value) Plain() any {
	switch data := v.Data.(type) {
	case []Value:
		list := make([]any, 0, len(data))
		for _, item := range data {
			list = append(list, item.Plain())
		}
		return list
	case Map[Value]:
		mapping := make(map[string]any, len(data.Entries))
		for _, entry := range data.Entries {
			mapping[entry.Name] = entry.Value.Plain()
		}
		return mapping
	}
	return v.Data
}

// String returns the value as YAML in one line.
func (v Value) String() string {
	switch data := v.Data.(type) {
	case nil:
		return "null"
	case string:
		return strconv.Quote(data)
	case []Value:
		items := make([]string, 0, len(data))
		for _, item := range data {
			items = append(items, item.String())
		}
		return "[" + strings.Join(items, ", ") + "]"
	case Map[Value]:
		items := make([]string, 0, len(data.Entries))
		for _, entry := range data.Entries {
			items = append(items, entry.Name+": "+entry.Value.String())
		}
		return "{" + strings.Join(items, ", ") + "}"
	}
	return fmt.Sprint(v.Data)
}

const valueWanted = "a value"

func (v *Value) decodeWithRules(c *Context, node *yaml.Node, _ rules) {
	v.At = c.PositionOf(node)
	switch node.Kind {
	case yaml.SequenceNode:
		var list []Value
		c.Decode(node, &list)
		v.Data = list
	case yaml.MappingNode:
		var mapping Map[Value]
		c.Decode(node, &mapping)
		v.Data = mapping
	case yaml.ScalarNode:
		v.Source = node.Value
		v.Data = c.literal(node)
	default:
		c.expected(node, valueWanted, "")
	}
}

// literal reads a scalar as the kind of value that it looks like: see scalarKind.
func (c *Context) literal(node *yaml.Node) any {
	switch kindOf(node) {
	case textScalar:
		return node.Value
	case boolScalar:
		value, _ := c.bool(node)
		return value
	case integerScalar, decimalScalar:
		if number, err := strconv.ParseInt(node.Value, 10, 64); err == nil {
			return number
		}
		return json.Number(node.Value)
	case nullScalar:
		return nil
	case emptyScalar:
		c.expected(node, valueWanted, `write null, or "" for empty text`)
	case yesNoScalar:
		c.expected(node, valueWanted, "quote it, or write true or false")
	case oddNumberScalar:
		c.expected(node, valueWanted, "quote it, or "+plainDigits)
	default:
		c.expected(node, valueWanted, "quote it")
	}
	return nil
}
