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
)

var (
	positionType = reflect.TypeFor[Position]()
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
}

// layout describes what a struct accepts.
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

// find is the field for a key.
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

// keys returns the valid keys, sorted.
func (l layout) keys() []string {
	keys := make([]string, 0, len(l.fields))
	for _, f := range l.fields {
		keys = append(keys, f.key)
	}
	slices.Sort(keys)
	return keys
}

// group is a set of keys that exclude one another: the tags one and most.
type group struct {
	name     string
	keys     []string
	required bool // one of them must be there: the tag one
}

// groups returns the struct's groups, in the order of their first fields.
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

// hint is the first sentence of a field's doc, in parentheses, for the end of a message.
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
