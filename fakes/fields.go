package fakes

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// fieldsOf returns the fields of a call: the parameters of its URL, and the fields of its body, if that is a JSON
// object or a form. The second result says whether it is.
func fieldsOf(r *http.Request, body string) (fields map[string]any, structured bool) {
	fields = formFields(r.URL.RawQuery)
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	if strings.TrimSpace(mediaType) == "application/x-www-form-urlencoded" {
		maps.Copy(fields, formFields(body))
		return fields, true
	}
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber() // a float64 would change long numbers
	var object map[string]any
	if decoder.Decode(&object) != nil {
		return fields, false
	}
	maps.Copy(fields, object)
	return fields, !decoder.More()
}

// field returns the field with a name, or nil. The name a.b stands for the field b of the object a.
func field(fields map[string]any, name string) any {
	if value, ok := fields[name]; ok {
		return value
	}
	first, rest, nested := strings.Cut(name, ".")
	if object, ok := fields[first].(map[string]any); nested && ok {
		return field(object, rest)
	}
	return nil
}

// formFields reads a form. Names with brackets make objects and lists: metadata[order]=7, items[0][price]=p.
func formFields(form string) map[string]any {
	values, _ := url.ParseQuery(form) // which skips invalid parts
	fields := map[string]any{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		parts := strings.FieldsFunc(name, func(r rune) bool { return r == '[' || r == ']' })
		switch {
		case len(parts) == 0:
		case strings.HasSuffix(name, "[]"):
			setField(fields, parts, anyList(values[name]))
		case len(parts) == 1:
			setField(fields, parts, parseScalar(values[name][0]))
		default:
			setField(fields, parts, values[name][0])
		}
	}
	for name, value := range fields {
		fields[name] = convertLists(value)
	}
	return fields
}

func anyList(values []string) []any {
	list := make([]any, len(values))
	for i, value := range values {
		list[i] = value
	}
	return list
}

// setField sets a nested field, and creates missing objects on the way.
func setField(object map[string]any, path []string, value any) {
	for _, part := range path[:len(path)-1] {
		inner, ok := object[part].(map[string]any)
		if !ok {
			inner = map[string]any{}
			object[part] = inner
		}
		object = inner
	}
	object[path[len(path)-1]] = value
}

// convertLists turns objects whose fields are 0, 1, 2 … into lists.
func convertLists(value any) any {
	object, ok := value.(map[string]any)
	if !ok {
		return value
	}
	list := make([]any, 0, len(object))
	for i := range len(object) {
		item, numbered := object[strconv.Itoa(i)]
		if !numbered {
			break
		}
		list = append(list, convertLists(item))
	}
	if len(list) == len(object) {
		return list
	}
	for name, inner := range object {
		object[name] = convertLists(inner)
	}
	return object
}

var plainNumber = regexp.MustCompile(`^(0|-?[1-9][0-9]{0,14})$`)

// parseScalar returns the number or boolean that a form's text stands for, because SDKs expect amount=4900 to come back
// as a number. That is only for fields at the top: inner fields, such as those of metadata, are free texts.
func parseScalar(text string) any {
	switch {
	case strings.EqualFold(text, "true") || strings.EqualFold(text, "false"): // Python writes True
		return strings.EqualFold(text, "true")
	case plainNumber.MatchString(text):
		return json.Number(text)
	default:
		return text
	}
}
