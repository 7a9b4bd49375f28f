package yaml

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

var (
	positionType = reflect.TypeFor[Position]()
	dateType     = reflect.TypeFor[time.Time]()
	durationType = reflect.TypeFor[time.Duration]()
)

// field is a key that a struct accepts. The package's comment explains the tags.
type field struct {
	index      []int // for reflect.Value.FieldByIndex
	key        string
	doc        string
	required   bool
	group      string // the value of the tag `one` or `most`
	exactlyOne bool   // the group comes from the tag `one`, not from `most`
	rules      rules
	inMap      bool // the value is an entry of the map at index: see Inline
}

// Inline is a map whose entries appear in YAML as keys of the enclosing struct. Keys returns the valid keys, with their
// descriptions.
type Inline interface{ Keys() []Entry[string] }

// Enum is a string type with a fixed set of valid values, like a field with the tag enum.
type Enum interface{ Valid() []string }

// layout describes the YAML keys that a struct accepts.
type layout struct {
	fields    []field
	positions [][]int // the indexes of the fields of type Position
}

// layoutOf reads the tags of a struct.
func layoutOf(t reflect.Type) layout {
	var l layout
	for i := range t.NumField() {
		f := t.Field(i)
		tag, tagged := f.Tag.Lookup("key")
		switch {
		case f.Type == positionType && f.IsExported():
			l.positions = append(l.positions, f.Index)
		case f.Anonymous && !tagged && f.Type.Kind() == reflect.Struct:
			l.embed(layoutOf(f.Type), i)
		case f.Type.Implements(reflect.TypeFor[Inline]()):
			for _, key := range reflect.Zero(f.Type).Interface().(Inline).Keys() {
				l.fields = append(l.fields,
					field{index: f.Index, key: key.Name, doc: key.Value, inMap: true, rules: rules{name: key.Name}})
			}
		case tagged && tag != "-":
			l.fields = append(l.fields, fieldOf(f, tag))
		}
	}
	return l
}

func (l *layout) embed(inner layout, i int) {
	for _, f := range inner.fields {
		f.index = append([]int{i}, f.index...)
		l.fields = append(l.fields, f)
	}
	for _, index := range inner.positions {
		l.positions = append(l.positions, append([]int{i}, index...))
	}
}

func fieldOf(f reflect.StructField, tag string) field {
	key, option, _ := strings.Cut(tag, ",")
	result := field{
		index: f.Index, key: key, doc: f.Tag.Get("doc"), required: option == "required",
		group: cmp.Or(f.Tag.Get("one"), f.Tag.Get("most")), exactlyOne: f.Tag.Get("one") != "",
		rules: rules{name: key},
	}
	if enum, ok := f.Tag.Lookup("enum"); ok {
		result.rules.enum = strings.Split(enum, ",")
	}
	if enum, ok := reflect.Zero(f.Type).Interface().(Enum); ok {
		result.rules.enum = enum.Valid()
	}
	if pattern, ok := f.Tag.Lookup("pattern"); ok {
		result.rules.pattern = regexp.MustCompile(pattern)
	}
	result.rules.names = f.Tag.Get("keys") == "names"
	result.rules.min, result.rules.max = boundOf(f, "min"), boundOf(f, "max")
	return result
}

// boundOf reads the tag min or max. It is nil without the tag.
func boundOf(f reflect.StructField, tag string) *int64 {
	text, given := f.Tag.Lookup(tag)
	if !given {
		return nil
	}
	number, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		panic(fmt.Sprintf("yaml: field %s: tag %s: %v", f.Name, tag, err))
	}
	return &number
}

// find returns the field for a key.
func (l layout) find(key string) (field, bool) {
	i := slices.IndexFunc(l.fields, func(f field) bool { return f.key == key })
	if i < 0 {
		return field{}, false
	}
	return l.fields[i], true
}

// nearestField returns the field that a misspelt key probably means. It returns false if the mapping already has a key
// for that field. The caller decodes the value into the field, so that the field is not also reported as missing.
func (l layout) nearestField(word string, pairs []pair) (field, bool) {
	nearest, near := Nearest(word, l.keys())
	taken := slices.ContainsFunc(pairs, func(p pair) bool { return p.key.Value == nearest })
	if !near || taken {
		return field{}, false
	}
	return l.find(nearest)
}

// KeysOf returns the keys that a struct accepts, sorted.
func KeysOf[T any]() []string { return layoutOf(reflect.TypeFor[T]()).keys() }

// keys returns the valid keys, sorted.
func (l layout) keys() []string {
	keys := make([]string, 0, len(l.fields))
	for _, f := range l.fields {
		keys = append(keys, f.key)
	}
	slices.Sort(keys)
	return keys
}

// group is a set of mutually exclusive YAML keys, declared with the struct tag `one` (exactly one) or `most` (at most
// one).
type group struct {
	name     string
	keys     []string
	required bool // one of them must be there: the tag one
}

// groups returns the struct's sets of mutually exclusive YAML keys, in field order.
func (l layout) groups() []group {
	var groups []group
	for _, f := range l.fields {
		if i := slices.IndexFunc(groups, func(g group) bool { return g.name == f.group }); i >= 0 {
			groups[i].keys = append(groups[i].keys, f.key)
		} else if f.group != "" {
			groups = append(groups, group{name: f.group, keys: []string{f.key}, required: f.exactlyOne})
		}
	}
	return groups
}

// sentenceEnd matches a full stop before a capital letter, and so not the one in "e.g. in".
var sentenceEnd = regexp.MustCompile(`\. \p{Lu}`)

// hint returns the first sentence of a field's doc, in parentheses, for the end of a message.
func (f field) hint() string {
	sentence := f.doc
	if end := sentenceEnd.FindStringIndex(sentence); end != nil {
		sentence = sentence[:end[0]]
	}
	sentence = strings.TrimSuffix(sentence, ".")
	if sentence == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(sentence)
	second, _ := utf8.DecodeRuneInString(sentence[size:])
	if !unicode.IsUpper(second) { // keep an acronym such as HTTP
		sentence = string(unicode.ToLower(first)) + sentence[size:]
	}
	return " (" + sentence + ")"
}

// rules are the tags that limit a field's value.
type rules struct {
	name    string // the key, for messages
	enum    []string
	pattern *regexp.Regexp
	names   bool // the tag keys:"names"
	min     *int64
	max     *int64
}

// elements returns the rules for the elements of a list or map. Min and max are for the list or map itself.
func (r rules) elements() rules {
	return rules{name: r.name, enum: r.enum, pattern: r.pattern}
}

// namePattern matches a name that can be part of a path, of a URL, and of ${NAME.url}.
var namePattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]*$`)

// checkText checks a string against enum, pattern, min and max.
func (c *Context) checkText(node *yaml.Node, text string, r rules) bool {
	if r.enum != nil && !slices.Contains(r.enum, text) {
		prefix := fmt.Sprintf("unknown value %s%s", quote(text), forName(r.name))
		c.Problem(node, "%s", unknown(prefix, "valid", text, r.enum))
		return false
	}
	if r.pattern != nil && !r.pattern.MatchString(text) {
		c.Problem(node, "expected text of the form %s%s, got %s", r.pattern, forName(r.name), quote(text))
		return false
	}
	count := int64(utf8.RuneCountInString(text))
	if count == 0 && r.min != nil && *r.min > 0 {
		c.Problem(node, "expected text%s, got none", forName(r.name))
		return false
	}
	return c.inRange(node, count, r, quantity("character", "characters"))
}

// inRange checks a number against min and max. The function format prints the numbers in the message.
func (c *Context) inRange(node *yaml.Node, number int64, r rules, format func(int64) string) bool {
	switch {
	case r.min != nil && number < *r.min:
		c.Problem(node, "expected at least %s%s, got %s", format(*r.min), forName(r.name), format(number))
		return false
	case r.max != nil && number > *r.max:
		c.Problem(node, "expected at most %s%s, got %s", format(*r.max), forName(r.name), format(number))
		return false
	}
	return true
}

var entryCount = quantity("entry", "entries")

func formatNumber(number int64) string { return fmt.Sprint(number) }

func formatDuration(nanoseconds int64) string { return time.Duration(nanoseconds).String() }

// quantity writes a number with the name of what it counts: "1 entry", "2 entries".
func quantity(one, many string) func(int64) string {
	return func(number int64) string {
		if number == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%d %s", number, many)
	}
}

func forName(name string) string {
	if name == "" {
		return ""
	}
	return " for " + name
}
