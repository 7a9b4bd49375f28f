package yaml

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Decoder is a type that decodes itself, because tags can't describe what it accepts. The methods have a
// pointer receiver.
type Decoder interface {
	// DecodeStrict decodes a node, and reports errors to the context.
	DecodeStrict(c *Context, node *yaml.Node)
	// StrictSchema is the JSON Schema of what DecodeStrict accepts. It is called on a zero value.
	StrictSchema(g *Generator) map[string]any
}

// ruleDecoder is a type of this package that applies the tags of its field: Text or Value.
type ruleDecoder interface {
	decodeWithRules(c *Context, node *yaml.Node, r rules)
	schemaWithRules(g *Generator, r rules) map[string]any
}

// Context is the state of Decode: the file, and the problems that were found so far.
type Context struct {
	file     string
	problems Problems
	layouts  map[reflect.Type]layout // a cache of layoutOf
	kinds    []Kind
}

// Decode decodes a document into target, a pointer, and returns all errors. If there are some, the target is
// incomplete. Decode panics if the target's Go type can't be decoded, as Schema does. The argument kinds is only passed
// on: a Decoder can get it from Context.Kinds.
func Decode(document *Document, target any, kinds ...Kind) Problems {
	c := &Context{file: document.file, layouts: map[reflect.Type]layout{}, kinds: kinds}
	c.Decode(document.root, target)
	return c.problems.Sorted()
}

// Kinds returns the kinds passed to Decode. This lets package scenario decode steps without importing their types.
func (c *Context) Kinds() []Kind { return c.kinds }

// PositionOf returns the position of a node.
func (c *Context) PositionOf(node *yaml.Node) Position {
	return positionOf(c.file, node)
}

// Problem reports an error at a node. The message should say what to write instead.
func (c *Context) Problem(node *yaml.Node, format string, args ...any) {
	c.problems = append(c.problems, Problem{c.PositionOf(node), fmt.Sprintf(format, args...)})
}

// Decode decodes a node into target, a pointer. It returns false if it found an error.
func (c *Context) Decode(node *yaml.Node, target any) bool {
	return c.decodeWithRules(node, target, rules{})
}

func (c *Context) decodeWithRules(node *yaml.Node, target any, r rules) bool {
	before := len(c.problems)
	c.decode(node, dereference(target), r)
	return len(c.problems) == before
}

func dereference(target any) reflect.Value {
	v := reflect.ValueOf(target)
	if v.Kind() != reflect.Pointer || v.IsNil() {
		panic(fmt.Sprintf("yaml: the target of a decoding must be a pointer, not %T", target))
	}
	return v.Elem()
}

func (c *Context) decode(node *yaml.Node, v reflect.Value, r rules) {
	switch target := v.Addr().Interface().(type) {
	case ruleDecoder:
		target.decodeWithRules(c, node, r)
		return
	case Decoder:
		target.DecodeStrict(c, node)
		return
	}
	if isMap(v.Type()) {
		c.decodeMap(node, v, r)
		return
	}
	if v.Type() == durationType {
		if duration, ok := c.duration(node); ok && c.inRange(node, int64(duration), r, formatDuration) {
			v.SetInt(int64(duration))
		}
		return
	}
	if v.Type() == dateType {
		v.Set(reflect.ValueOf(c.date(node)))
		return
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		c.decode(node, v.Elem(), r)
	case reflect.Struct:
		c.decodeStruct(node, v)
	case reflect.Slice:
		c.decodeSlice(node, v, r)
	default:
		c.decodeScalar(node, v, r)
	}
}

func (c *Context) decodeScalar(node *yaml.Node, v reflect.Value, r rules) {
	switch v.Kind() {
	case reflect.String:
		if text, ok := c.text(node); ok {
			c.checkText(node, text, r)
			v.SetString(text) // even a refused text: otherwise it would also be reported as missing
		}
	case reflect.Bool:
		if value, ok := c.bool(node); ok {
			v.SetBool(value)
		}
	case reflect.Int, reflect.Int64:
		if number, ok := c.integer(node); ok && c.inRange(node, number, r, formatNumber) {
			v.SetInt(number)
		}
	default:
		panic(fmt.Sprintf("yaml: can't decode into the Go type %s", v.Type()))
	}
}

func (c *Context) decodeSlice(node *yaml.Node, v reflect.Value, r rules) {
	if node.Kind != yaml.SequenceNode {
		c.expected(node, "a list", "")
		return
	}
	if !c.inRange(node, int64(len(node.Content)), r, entryCount) {
		return
	}
	slice := reflect.MakeSlice(v.Type(), len(node.Content), len(node.Content))
	for i, item := range node.Content {
		c.decode(item, slice.Index(i), r.elements())
	}
	v.Set(slice)
}

// pair is a key and its value in a mapping.
type pair struct{ key, value *yaml.Node }

// entries returns the pairs of a mapping, except those with an invalid key. It returns false if the node is not a
// mapping, or has too few or too many entries.
func (c *Context) entries(node *yaml.Node, r rules) ([]pair, bool) {
	if node.Kind != yaml.MappingNode {
		c.expected(node, "a mapping", "")
		return nil, false
	}
	if !c.inRange(node, int64(len(node.Content)/2), r, entryCount) {
		return nil, false
	}
	var pairs []pair
	for i := 0; i+1 < len(node.Content); i += 2 {
		if message := keyProblem(node.Content[i]); message != "" {
			c.Problem(node.Content[i], "%s", message)
			continue
		}
		if r.names && !namePattern.MatchString(node.Content[i].Value) {
			c.Problem(node.Content[i], "%s can't be a name in %s: use letters, digits, _ and -",
				quote(node.Content[i].Value), r.name)
		}
		pairs = append(pairs, pair{node.Content[i], node.Content[i+1]})
	}
	return pairs, true
}

func (c *Context) decodeStruct(node *yaml.Node, v reflect.Value) {
	l, cached := c.layouts[v.Type()]
	if !cached {
		l = layoutOf(v.Type())
		c.layouts[v.Type()] = l
	}
	for _, index := range l.positions {
		v.FieldByIndex(index).Set(reflect.ValueOf(c.PositionOf(node)))
	}
	pairs, ok := c.entries(node, rules{})
	if !ok {
		return
	}
	given := map[string]bool{}
	wasFragment := false
	for i, p := range pairs {
		f, ok := l.find(p.key.Value)
		// YAML reads {title: one, two, three} as three keys. The last two are fragments of the title.
		isFragment := !ok && i > 0 && pairs[i-1].value.Kind == yaml.ScalarNode &&
			node.Style&yaml.FlowStyle != 0 && kindOf(p.value) == emptyScalar
		if isFragment && !wasFragment {
			c.Problem(p.key, "a comma ends the value of %s, so %s looks like a key: quote the whole value",
				pairs[i-1].key.Value, quote(p.key.Value))
		}
		if wasFragment = isFragment; isFragment {
			continue
		}
		if !ok {
			prefix := "unknown key " + quote(p.key.Value)
			c.Problem(p.key, "%s", unknown(prefix, "valid here", p.key.Value, l.keys()))
			if f, ok = l.nearestField(p.key.Value, pairs); !ok {
				continue
			}
			p.key.Value = f.key
		}
		given[f.key] = true
		target := v.FieldByIndex(f.index)
		if !f.inMap {
			c.decode(p.value, target, f.rules)
			continue
		}
		if target.IsNil() {
			target.Set(reflect.MakeMap(target.Type()))
		}
		entry := reflect.New(target.Type().Elem()).Elem()
		c.decode(p.value, entry, f.rules)
		target.SetMapIndex(reflect.ValueOf(f.key), entry)
	}
	for _, f := range l.fields {
		if f.required && !given[f.key] {
			c.Problem(node, "missing key %q%s", f.key, f.hint())
		}
	}
	for _, g := range l.groups() {
		c.checkGroup(node, g)
	}
}

// checkGroup checks that a mapping has exactly one, or at most one, of a group's keys.
func (c *Context) checkGroup(node *yaml.Node, g group) {
	var found []*yaml.Node
	for i := 0; i+1 < len(node.Content); i += 2 {
		if slices.Contains(g.keys, node.Content[i].Value) {
			found = append(found, node.Content[i])
		}
	}
	quantity := "at most"
	if g.required {
		quantity = "exactly"
	}
	wanted := fmt.Sprintf("%s one of %s as the %s", quantity, strings.Join(g.keys, ", "), g.name)
	if len(found) == 0 && g.required {
		c.Problem(node, "missing key: give %s", wanted)
	}
	for _, key := range found {
		if key.Value != found[0].Value {
			c.Problem(key, "%q can't be combined with %q: give %s", key.Value, found[0].Value, wanted)
		}
	}
}

// Kind is one alternative of a tagged union, written in YAML as a mapping with a single key, such as {run: {…}}.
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
				name = nearest // to find further errors in the value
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
