// Package openapi reads what a fake needs from the description of a service (https://spec.openapis.org/oas/v3.1.0).
package openapi

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/getkin/kin-openapi/openapi3"

	"lostreply/harness/internal/input"
)

// Description is a parsed OpenAPI document. It is shared, and must not be modified.
type Description struct {
	// Hosts lists the hosts of the document's servers, with a port if one is given.
	Hosts []string
	// Operations lists the endpoints in matching order: fewest path parameters first.
	Operations []Operation
}

// Operation is an API endpoint, with an example of a successful response.
type Operation struct {
	ID, Method string
	// Paths lists the endpoint's full path for each server URL.
	Paths []string
	// Headers and Fields name the request's headers, and its query and body parameters.
	Headers, Fields []string

	Status      int
	ContentType string // empty if the reply has no body
	Body        []byte
}

// descriptions caches a func() (*Description, error) for each OpenAPI file. Parsing a large one takes seconds, and
// `init` reloads system.yaml many times.
var descriptions sync.Map

// Read reads a description in JSON or YAML. It reads each file only once.
func Read(file string) (*Description, error) {
	file, err := filepath.Abs(file)
	if err != nil {
		return nil, err
	}
	once, _ := descriptions.LoadOrStore(file, sync.OnceValues(func() (*Description, error) { return read(file) }))
	return once.(func() (*Description, error))()
}

func read(file string) (*Description, error) {
	loader := openapi3.NewLoader()
	loader.ReadFromURIFunc = func(_ *openapi3.Loader, location *url.URL) ([]byte, error) {
		if location.Host != "" {
			return nil, fmt.Errorf("%s is not a file, and lostreply downloads nothing", location)
		}
		return input.ReadFile(location.Path)
	}
	document, err := loader.LoadFromFile(file)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(document.OpenAPI, "3.") {
		return nil, errors.New("it is not OpenAPI 3. If it is Swagger 2, convert it, for example with swagger2openapi")
	}
	d := &Description{}
	for _, path := range document.Paths.InMatchingOrder() {
		item := document.Paths.Value(path)
		operations := item.Operations()
		for _, method := range slices.Sorted(maps.Keys(operations)) {
			each, servers := operations[method], document.Servers
			if each.Servers != nil && len(*each.Servers) > 0 {
				servers = *each.Servers
			} else if len(item.Servers) > 0 {
				servers = item.Servers
			}
			op := Operation{ID: each.OperationID, Method: method, Paths: d.addServers(servers, path)}
			op.readRequest(slices.Concat(item.Parameters, each.Parameters), each.RequestBody)
			op.readReply(each.Responses)
			d.Operations = append(d.Operations, op)
		}
	}
	return d, nil
}

// addServers records the hosts of the OpenAPI servers, and returns the full path on each of them.
func (d *Description) addServers(servers openapi3.Servers, path string) (paths []string) {
	for _, server := range servers {
		address := server.URL
		for name, variable := range server.Variables {
			address = strings.ReplaceAll(address, "{"+name+"}", variable.Default)
		}
		parsed, err := url.Parse(address)
		if err != nil {
			continue
		}
		if parsed.Host != "" && !slices.Contains(d.Hosts, parsed.Host) {
			d.Hosts = append(d.Hosts, parsed.Host)
		}
		if whole := strings.TrimSuffix(parsed.Path, "/") + path; !slices.Contains(paths, whole) {
			paths = append(paths, whole)
		}
	}
	if len(paths) == 0 {
		return []string{path}
	}
	return paths
}

func (op *Operation) readRequest(parameters openapi3.Parameters, body *openapi3.RequestBodyRef) {
	for _, parameter := range parameters {
		switch each := parameter.Value; each.In {
		case openapi3.ParameterInHeader:
			op.Headers = append(op.Headers, each.Name)
		case openapi3.ParameterInQuery:
			op.Fields = append(op.Fields, each.Name)
		}
	}
	if body == nil {
		return
	}
	if _, media := preferred(body.Value.Content); media != nil && media.Schema != nil {
		for _, part := range append(openapi3.SchemaRefs{media.Schema}, media.Schema.Value.AllOf...) {
			op.Fields = append(op.Fields, slices.Sorted(maps.Keys(part.Value.Properties))...)
		}
	}
}

// readReply reads the example of the response with the lowest 2xx status.
func (op *Operation) readReply(responses *openapi3.Responses) {
	op.Status = http.StatusOK
	if responses == nil {
		return
	}
	statuses := slices.Sorted(maps.Keys(responses.Map()))
	at := slices.IndexFunc(statuses, func(status string) bool { return strings.HasPrefix(status, "2") })
	response := responses.Default()
	if at >= 0 {
		number, _ := strconv.Atoi(statuses[at]) // 0 for 2XX
		op.Status, response = cmp.Or(number, op.Status), responses.Value(statuses[at])
	}
	if response == nil {
		return
	}
	contentType, media := preferred(response.Value.Content)
	if media == nil {
		return
	}
	example := exampleOf(media)
	if text, isText := example.(string); isText && !strings.Contains(contentType, "json") {
		op.ContentType, op.Body = strings.Replace(contentType, "*/*", "text/plain", 1), []byte(text)
		return
	}
	if op.ContentType = contentType; !strings.Contains(contentType, "json") {
		op.ContentType = jsonType
	}
	op.Body, _ = json.Marshal(example) // it was read from JSON
}

const jsonType = "application/json"

// preferred returns JSON if that is among the media types, and otherwise any.
func preferred(content openapi3.Content) (contentType string, media *openapi3.MediaType) {
	types := slices.Sorted(maps.Keys(content))
	if len(types) == 0 {
		return "", nil
	}
	at := max(0, slices.IndexFunc(types, func(each string) bool { return strings.Contains(each, "json") }))
	return types[at], content[types[at]]
}

func exampleOf(media *openapi3.MediaType) any {
	if media.Example != nil {
		return media.Example
	}
	// The library does not keep their order. Special cases tend to have the longer names.
	names := slices.SortedFunc(maps.Keys(media.Examples), func(a, b string) int {
		return cmp.Or(len(a)-len(b), cmp.Compare(a, b))
	})
	for _, name := range append([]string{"default"}, names...) {
		if each := media.Examples[name]; each != nil && each.Value != nil && each.Value.Value != nil {
			return each.Value.Value
		}
	}
	if media.Schema == nil {
		return map[string]any{}
	}
	return sample(media.Schema.Value, nil)
}

// Nesting limits for generated example values: from optionalDepth on, only required fields are included, and beyond
// maxDepth none. In some APIs, nearly every object can contain every other.
const optionalDepth, maxDepth = 2, 6

// formats maps OpenAPI string formats to valid sample values, because clients may parse them.
var formats = map[string]string{
	"date-time": "2026-01-01T00:00:00Z",
	"date":      "2026-01-01",
	"email":     "ann@example.com",
	"uri":       "https://example.com/",
	"url":       "https://example.com/",
	"uuid":      "00000000-0000-4000-8000-000000000000",
	"byte":      "dGV4dA==",
}

// sample generates an example value for a schema. above lists the enclosing object schemas.
func sample(schema *openapi3.Schema, above []*openapi3.Schema) any {
	given := slices.Concat([]any{schema.Example, schema.Const}, schema.Examples, []any{schema.Default}, schema.Enum)
	if at := slices.IndexFunc(given, func(each any) bool { return each != nil }); at >= 0 {
		return given[at]
	}
	if slices.Contains(above, schema) || len(above) > maxDepth {
		return nil
	}
	switch types := schema.Type; {
	case types.Includes(openapi3.TypeString):
		return cmp.Or(formats[schema.Format], "text")
	case types.Includes(openapi3.TypeInteger), types.Includes(openapi3.TypeNumber):
		return *cmp.Or(schema.Min, new(1.0))
	case types.Includes(openapi3.TypeBoolean):
		return false
	case types.Includes(openapi3.TypeArray):
		return []any{} // a made-up item could be taken for work, or for work that is done
	}
	return sampleObject(schema, append(slices.Clone(above), schema), len(above) < optionalDepth)
}

// sampleObject generates an example value for a schema with properties, allOf, oneOf or anyOf.
func sampleObject(schema *openapi3.Schema, above []*openapi3.Schema, withOptional bool) any {
	choices := slices.Concat(schema.OneOf, schema.AnyOf)
	object := map[string]any{}
	for _, part := range slices.Concat(schema.AllOf, choices[:min(len(choices), 1)]) {
		switch value := sample(part.Value, above).(type) {
		case map[string]any:
			maps.Copy(object, value)
		case nil:
		default:
			return value
		}
	}
	for name, property := range schema.Properties {
		// An optional field that may be null is often one for an error, or for a next page.
		mayBeNull := property.Value.Nullable || property.Value.Type.IncludesNull()
		if slices.Contains(schema.Required, name) || withOptional && !mayBeNull && !property.Value.WriteOnly {
			object[name] = sample(property.Value, above)
		}
	}
	return object
}
