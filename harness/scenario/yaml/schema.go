package yaml

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"
)

// Generator makes a JSON Schema, draft 2020-12, from Go types.
type Generator struct {
	names       map[reflect.Type]string // of the definitions
	types       map[string]reflect.Type // the same, by name
	defs        map[string]any
	placeholder string // see Schema
	kinds       []Kind
}

// Kinds returns the kinds that the caller gave to Schema.
func (g *Generator) Kinds() []Kind { return g.kinds }

// Schema returns the JSON Schema for files that Decode accepts for the type of root. Decode is stricter: it also
// refuses duplicate keys, 1.0 as an integer, and durations outside min and max. Schema panics if Decode can't decode
// the type.
//
// The argument placeholder is a regular expression, or empty for none. The schema allows a string that matches it in
// place of any scalar. The caller must replace such texts before Decode. Pass the same kinds as to Decode.
func Schema(root any, title, description, placeholder string, kinds ...Kind) []byte {
	g := &Generator{
		names: map[reflect.Type]string{}, types: map[string]reflect.Type{}, defs: map[string]any{},
		placeholder: placeholder, kinds: kinds,
	}
	schema := map[string]any{
		"$schema": "https://json-schema.org/draft/2020-12/schema",
		"title":   title,
	}
	if description != "" {
		schema["description"] = description
	}
	maps.Copy(schema, g.SchemaOf(root))
	if len(g.defs) > 0 {
		schema["$defs"] = g.defs
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(schema); err != nil {
		panic(fmt.Sprintf("yaml: the schema is not valid JSON: %v", err))
	}
	return out.Bytes()
}

// SchemaOf returns the schema of a value's type. For a named type, it is a reference to a definition.
func (g *Generator) SchemaOf(value any) map[string]any {
	return g.ofType(reflect.TypeOf(value), rules{})
}

// OneKey returns the schema of what DecodeOneKey accepts.
func (g *Generator) OneKey(kinds []Kind) map[string]any {
	forms := make([]any, 0, len(kinds))
	for _, kind := range kinds {
		form := map[string]any{
			"type":                 "object",
			"properties":           map[string]any{kind.Name: g.SchemaOf(kind.New())},
			"required":             []string{kind.Name},
			"additionalProperties": false,
		}
		if kind.Doc != "" {
			form["description"] = kind.Doc
		}
		forms = append(forms, form)
	}
	return map[string]any{"oneOf": forms}
}

// orPlaceholder changes the schema of a scalar so that it also allows a placeholder: see Schema.
func (g *Generator) orPlaceholder(scalar map[string]any) map[string]any {
	if g.placeholder == "" {
		return scalar
	}
	if len(scalar) == 1 && scalar["type"] == "string" {
		return scalar // it allows any text
	}
	placeholder := map[string]any{"type": "string", "pattern": g.placeholder}
	return map[string]any{"anyOf": []any{scalar, placeholder}}
}

func (g *Generator) ofType(t reflect.Type, r rules) map[string]any {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	zero := reflect.New(t).Interface()
	if custom, ok := zero.(ruleDecoder); ok {
		return custom.schemaWithRules(g, r)
	}
	if custom, ok := zero.(Decoder); ok {
		return g.define(t, func() map[string]any { return custom.StrictSchema(g) })
	}
	if isMap(t) {
		return g.mapSchema(t, r)
	}
	if t == dateType {
		return g.orPlaceholder(map[string]any{"type": "string", "anyOf": []any{
			map[string]any{"format": "date-time"}, map[string]any{"pattern": timeOfDayPattern},
		}})
	}
	if t == durationType {
		return g.orPlaceholder(map[string]any{"type": "string", "pattern": durationPattern.String()})
	}
	switch t.Kind() {
	case reflect.Struct:
		return g.define(t, func() map[string]any { return g.structSchema(t) })
	case reflect.Slice:
		schema := map[string]any{"type": "array", "items": g.ofType(t.Elem(), r.elements())}
		return addBounds(schema, r, "minItems", "maxItems")
	}
	return g.orPlaceholder(scalarSchema(t, r))
}

func scalarSchema(t reflect.Type, r rules) map[string]any {
	switch t.Kind() {
	case reflect.String:
		return textSchema(r)
	case reflect.Bool:
		return map[string]any{"type": "boolean"}
	case reflect.Int, reflect.Int64:
		return addBounds(map[string]any{"type": "integer"}, r, "minimum", "maximum")
	}
	panic(fmt.Sprintf("yaml: can't decode into the Go type %s", t))
}

func textSchema(r rules) map[string]any {
	schema := map[string]any{"type": "string"}
	if r.enum != nil {
		schema["enum"] = r.enum
	}
	if r.pattern != nil {
		schema["pattern"] = r.pattern.String()
	}
	return addBounds(schema, r, "minLength", "maxLength")
}

// addBounds adds the tags min and max to a schema, under the keys for its type.
func addBounds(schema map[string]any, r rules, minKey, maxKey string) map[string]any {
	if r.min != nil {
		schema[minKey] = *r.min
	}
	if r.max != nil {
		schema[maxKey] = *r.max
	}
	return schema
}

// define adds the schema of a named type to the definitions, unless it is there, and returns a reference to it.
// It stores the name before it makes the schema, so that a type may contain itself.
func (g *Generator) define(t reflect.Type, schema func() map[string]any) map[string]any {
	if t.Name() == "" || strings.Contains(t.Name(), "[") {
		return schema() // the type has no name, or type parameters
	}
	name, known := g.names[t]
	if !known {
		name = t.Name()
		if _, taken := g.types[name]; taken {
			name = path.Base(t.PkgPath()) + "." + name
		}
		if other, taken := g.types[name]; taken {
			panic(fmt.Sprintf("yaml: %s and %s have the same name: rename one", t, other))
		}
		g.names[t], g.types[name] = name, t
		g.defs[name] = schema()
	}
	return map[string]any{"$ref": "#/$defs/" + name}
}

func (g *Generator) structSchema(t reflect.Type) map[string]any {
	l := layoutOf(t)
	properties := map[string]any{}
	required := []string{}
	for _, f := range l.fields {
		valueType := t.FieldByIndex(f.index).Type
		if f.inMap {
			valueType = valueType.Elem()
		}
		property := g.ofType(valueType, f.rules)
		if f.doc != "" {
			property["description"] = f.doc
		}
		properties[f.key] = property
		if f.required {
			required = append(required, f.key)
		}
	}
	schema := map[string]any{
		"type":                 "object",
		"properties":           properties,
		"additionalProperties": false,
	}
	if len(required) > 0 {
		schema["required"] = required
	}
	for _, g := range l.groups() {
		schema = addGroup(schema, g)
	}
	return schema
}

// addGroup adds the constraint for a set of mutually exclusive keys to an object's schema.
func addGroup(schema map[string]any, g group) map[string]any {
	var forms []any
	for _, key := range g.keys {
		forms = append(forms, map[string]any{"required": []string{key}})
	}
	if !g.required {
		none := map[string]any{"not": map[string]any{"anyOf": slices.Clone(forms)}}
		forms = append(forms, none)
	}
	all, _ := schema["allOf"].([]any)
	schema["allOf"] = append(all, map[string]any{"oneOf": forms})
	return schema
}

func (t *Text) schemaWithRules(g *Generator, r rules) map[string]any {
	return g.orPlaceholder(textSchema(r))
}

func (v *Value) schemaWithRules(*Generator, rules) map[string]any { return map[string]any{} }
