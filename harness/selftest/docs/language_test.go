package docs

import (
	"bytes"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"text/template"
	"time"
	"unicode/utf8"

	"lostreply/fakes"
	"lostreply/harness/internal/property"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// renamed overrides display names. By default they follow the Go name: NamedEvent is "named event".
var renamed = map[reflect.Type]string{
	reflect.TypeFor[scenario.System]():   "system file",
	reflect.TypeFor[scenario.Scenario](): "scenario file",
	reflect.TypeFor[scenario.Mutation](): "mutation file",
	reflect.TypeFor[scenario.Unfailed](): "list of unfailed checks",
}

var innerCapital = regexp.MustCompile(`([a-z])([A-Z])`)

// wordsOf returns a type's name in tables and headings.
func wordsOf(t reflect.Type) string {
	if words, known := renamed[t]; known {
		return words
	}
	return strings.ToLower(innerCapital.ReplaceAllString(t.Name(), "$1 $2"))
}

// worded names the types that decode themselves or are described in another section.
var worded = map[reflect.Type]string{
	reflect.TypeFor[time.Time]():         "date",
	reflect.TypeFor[time.Duration]():     "duration",
	reflect.TypeFor[yaml.Text]():         "text",
	reflect.TypeFor[yaml.Value]():        "any",
	reflect.TypeFor[scenario.Names]():    "name or list",
	reflect.TypeFor[scenario.Strings]():  "text or list",
	reflect.TypeFor[scenario.Argument](): "[argument](#argument)",
	reflect.TypeFor[scenario.Answer]():   "[answer](#answer)",
	reflect.TypeFor[scenario.Proto]():    "text",
	reflect.TypeFor[scenario.Status]():   "integer or name",
	reflect.TypeFor[scenario.Count]():    "integer or mapping",
	reflect.TypeFor[scenario.Key]():      "header or [key](#key)",
	reflect.TypeFor[scenario.Step]():     "[step](#steps)",
	reflect.TypeFor[scenario.Search]():   "name, list or [search](#search)",
	reflect.TypeFor[step.Statuses]():     "integer or list",
	reflect.TypeFor[step.Order]():        "list of names or [schedule entries](#schedule-entry)",
}

// reference generates tables from the struct tags of the YAML types.
type reference struct {
	t       *testing.T
	known   map[string]reflect.Type // all YAML structs, by display name
	order   []string                // keys of known, in discovery order
	tabled  map[string]bool
	leftOut map[reflect.Type]bool
}

func TestLanguageReference(t *testing.T) {
	source, err := os.ReadFile("language.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	writer := newReference(t)
	page, err := template.New("language").Funcs(template.FuncMap{
		"table": writer.named, "steps": writer.steps, "forWorkloads": step.ForWorkloads, "forFaults": step.ForFaults,
		"rest": writer.rest, "tables": property.Reference,
		"columns":  func() string { return quoted(fakes.JournalColumns()) },
		"counts":   func() string { return quoted(journalCounts()) },
		"services": func() string { return quoted(scenario.BuiltInNames()) },
	}).Parse(string(source))
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := page.Execute(&text, nil); err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(text.String(), "\n")
	for i, line := range lines {
		lines[i] = folded(line)
	}
	generated(t, "docs/reference/LANGUAGE.md", []byte(strings.Join(lines, "\n")))
}

// unbroken matches text that must not wrap: a word, link or code span.
var unbroken = regexp.MustCompile("(?:`[^`]*`|\\[[^\\]]*\\]|[^\\s`\\[])+")

// folded wraps a long list item or paragraph.
func folded(line string) string {
	if utf8.RuneCountInString(line) <= 120 {
		return line
	}
	indent := ""
	if strings.HasPrefix(line, "- ") {
		indent = "  "
	}
	text, width := "", 0
	for _, word := range unbroken.FindAllString(line, -1) {
		length := utf8.RuneCountInString(word)
		switch {
		case text == "":
		case width+1+length > 118:
			text, width = text+"\n"+indent, len(indent)
		default:
			text, width = text+" ", width+1
		}
		text, width = text+word, width+length
	}
	return text
}

// newReference collects all structs reachable from the file types.
func newReference(t *testing.T) *reference {
	r := &reference{t: t, known: map[string]reflect.Type{}, tabled: map[string]bool{}}
	for _, root := range []reflect.Type{
		reflect.TypeFor[scenario.System](), reflect.TypeFor[scenario.Scenario](),
		reflect.TypeFor[scenario.Subject](), reflect.TypeFor[scenario.Comparison](),
		reflect.TypeFor[scenario.Mutation](),
		reflect.TypeFor[step.ScheduleEntry](), reflect.TypeFor[scenario.Unfailed](),
	} {
		r.words(root)
	}
	r.meet(reflect.TypeFor[scenario.Answer]())
	r.meet(reflect.TypeFor[scenario.Key]())
	r.meet(reflect.TypeFor[scenario.Search]())
	r.leftOut = map[reflect.Type]bool{
		reflect.TypeFor[scenario.Subject](): true, reflect.TypeFor[scenario.Comparison](): true,
	}
	return r
}

// meet registers a struct and its nested structs.
func (r *reference) meet(t reflect.Type) {
	words := wordsOf(t)
	if r.known[words] == nil {
		r.known[words] = t
		r.order = append(r.order, words)
		r.rows(t)
	} else if r.known[words] != t {
		r.t.Errorf("%s and %s are both called %q: put one into renamed", t, r.known[words], words)
	}
}

func quoted(words []string) string { return "`" + strings.Join(words, "`, `") + "`" }

func journalCounts() []string {
	var names []string
	for _, total := range fakes.Journal(nil).Counts {
		names = append(names, total.Name)
	}
	return names
}

// named returns the table for the type with this display name.
func (r *reference) named(words string) (string, error) {
	t, known := r.known[words]
	if !known {
		return "", fmt.Errorf("language.tmpl: no file holds a %q; there are: %s", words,
			strings.Join(r.order, ", "))
	}
	r.tabled[words] = true
	return r.table(t), nil
}

// rest returns a section for each type that the template leaves out.
func (r *reference) rest() string {
	var text strings.Builder
	for _, words := range r.order {
		if !r.tabled[words] {
			fmt.Fprintf(&text, "## %s\n\n%s\n\n", strings.ToUpper(words[:1])+words[1:],
				r.table(r.known[words]))
		}
	}
	if text.Len() == 0 {
		return ""
	}
	return "# Other parts\n\n" + text.String()
}

// steps returns a section for each of some kinds of step.
func (r *reference) steps(kinds []yaml.Kind) string {
	var text strings.Builder
	printed := map[string]string{} // table -> first step that has it
	for _, kind := range kinds {
		body := reflect.TypeOf(kind.New()).Elem()
		fmt.Fprintf(&text, "\n### `%s`\n\n%s\n", kind.Name, kind.Doc)
		table := r.table(body)
		if first, again := printed[table]; again {
			table = fmt.Sprintf("Its keys are those of [`%s`](#%[1]s).", first)
		} else if table != "" {
			printed[table] = kind.Name
		}
		if table != "" {
			fmt.Fprintf(&text, "\n%s\n", table)
		}
		for field := range body.Fields() {
			if r.leftOut[field.Type] {
				text.WriteString("\nAnd a [subject](#subject) and a [comparison](#comparison).\n")
				break
			}
		}
	}
	return strings.TrimSpace(text.String())
}

// table lists the keys of a struct.
func (r *reference) table(t reflect.Type) string {
	rows, groups := r.rows(t)
	if len(rows) == 0 {
		return ""
	}
	text := strings.Join(rows, "\n")
	for _, group := range groups {
		text += "\n\n" + group
	}
	return text
}

func (r *reference) rows(t reflect.Type) (rows, groups []string) {
	exclusive := map[string][]string{}
	var order []string
	for field := range t.Fields() {
		tag, tagged := field.Tag.Lookup("key")
		if field.Anonymous && !tagged && !r.leftOut[field.Type] {
			inner, more := r.rows(field.Type)
			rows, groups = append(rows, inner...), append(groups, more...)
		}
		if inline, ok := reflect.Zero(field.Type).Interface().(yaml.Inline); ok {
			for _, key := range inline.Keys() {
				rows = append(rows, fmt.Sprintf("- `%s` (%s): %s", key.Name, r.words(field.Type.Elem()), key.Value))
			}
		}
		if !tagged || tag == "-" {
			continue
		}
		key, option, _ := strings.Cut(tag, ",")
		name := "`" + key + "`"
		if option == "required" {
			name = "**" + name + "**"
		}
		if one := field.Tag.Get("one"); one != "" {
			if exclusive[one] == nil {
				order = append(order, one)
			}
			exclusive[one] = append(exclusive[one], "`"+key+"`")
		}
		if takes := r.value(field.Type, field.Tag); takes != "text" {
			name += " (" + takes + ")"
		}
		rows = append(rows, "- "+name+": "+code(field.Tag.Get("doc")))
	}
	for _, one := range order {
		if embedded, found := t.FieldByName("Subject"); found && r.leftOut[embedded.Type] && one == "subject" {
			exclusive[one] = append(exclusive[one], "or a [subject](#subject)")
		}
		groups = append(groups, "Set exactly one: "+strings.Join(exclusive[one], ", ")+".")
	}
	return rows, groups
}

// code puts placeholders in backticks.
func code(text string) string { return placeholder.ReplaceAllString(text, "`$0`") }

var placeholder = regexp.MustCompile(`\$\{[^}]*\}`)

// value describes a field's type.
func (r *reference) value(t reflect.Type, tag reflect.StructTag) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if enum := tag.Get("enum"); enum != "" {
		return "`" + strings.ReplaceAll(enum, ",", "`, `") + "`"
	}
	if enum, ok := reflect.Zero(t).Interface().(yaml.Enum); ok {
		return quoted(enum.Valid())
	}
	return r.words(t)
}

func (r *reference) words(t reflect.Type) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if words, known := worded[t]; known {
		return words
	}
	if strings.HasPrefix(t.Name(), "Map[") {
		entries, _ := t.FieldByName("Entries")
		value, _ := entries.Type.Elem().FieldByName("Value")
		return "map of " + r.words(value.Type)
	}
	switch t.Kind() {
	case reflect.String:
		return "text"
	case reflect.Bool:
		return "boolean"
	case reflect.Int:
		return "integer"
	case reflect.Slice:
		return "list of " + r.words(t.Elem())
	case reflect.Struct:
		r.meet(t)
		words := wordsOf(t)
		return fmt.Sprintf("[%s](#%s)", words, strings.ReplaceAll(words, " ", "-"))
	}
	r.t.Errorf("the reference has no words for the Go type %s: add it to worded", t)
	return t.String()
}

func TestSchemaIsUpToDate(t *testing.T) {
	schema, err := scenario.Schema("all", step.All())
	if err != nil {
		t.Fatal(err)
	}
	generated(t, "docs/schema.json", schema)
}

func TestReportSchemaIsPublished(t *testing.T) {
	generated(t, "docs/report.schema.json", report.Schema())
}
