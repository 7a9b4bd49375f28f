package fakes

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/fakes/provider"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// MaxBodyBytes bounds the body of a call. A call with a longer body is refused.
const MaxBodyBytes = 1 << 20

// call is a parsed request, together with the call definition in system.yaml that it matches.
type call struct {
	history.Call
	definition scenario.Call // in system.yaml
	method     string        // of HTTP, or the command of SMTP
	path       string        // of HTTP, or the address in the command of SMTP
	route      string        // the path, with %2F for each slash that is part of a segment; empty if it has none
	mail       bool
	grpc       bool
	procedure  protoreflect.MethodDescriptor // of a gRPC call; nil if no .proto file has it
	raw        history.RawText
	parameters map[string]any // of the URL
	sent       map[string]any // its fields without the parts of the path
	version    string         // of Stripe's API
	structured bool           // the body was fully parsed into fields
	rejection  int            // the status of the reply to a violation
}

// isIncomplete reports whether the connection ended in the middle of the call. That is not a violation: the worker may
// have been killed while it was writing. The service ignores the call, but has a record of it.
func (c *call) isIncomplete() bool { return c.Outcome == history.Incomplete }

// newCall returns a call that counts as unlisted (a "stray") until it is matched with a definition.
func newCall(method, path string) call {
	return call{Call: history.Call{Kind: history.StrayCall, Outcome: history.Pending}, method: method, path: path}
}

// reject records what is wrong with the call. If several things are wrong, the first counts.
func (c *call) reject(status int, format string, arguments ...any) {
	if c.Violation == "" {
		c.rejection, c.Violation = status, fmt.Sprintf(format, arguments...)
	}
}

var escapedSlash = regexp.MustCompile(`%2[fF]`)

// read reads a call to its end, and matches it with the calls in system.yaml.
func (s *Service) read(r *http.Request) call {
	call := newCall(r.Method, r.URL.Path)
	if parts := escapedSlash.Split(r.URL.EscapedPath(), -1); len(parts) > 1 {
		call.route, _ = url.PathUnescape(strings.Join(parts, "%252F")) // EscapedPath is valid
	}
	call.grpc, call.procedure = IsGRPC(r), s.procedure(call.path)
	if call.grpc && call.procedure != nil && call.procedure.IsStreamingClient() {
		r.Body = http.NoBody // a stream of messages may have no end; unpack rejects it
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, MaxBodyBytes+1))
	call.Body = string(body[:min(len(body), MaxBodyBytes)])
	if isDisconnect(err) || err != nil && r.ProtoMajor > 1 { // HTTP/2 gives other errors for that
		call.Outcome = history.Incomplete
	}
	if call.grpc && err == nil && len(body) <= MaxBodyBytes {
		call.Body, err = call.unpack(body, r.Header.Get("Grpc-Encoding"))
	}
	call.raw = rawRequest(r, []byte(call.Body))
	if call.isIncomplete() {
		return call
	}
	call.Fields, call.structured = fieldsOf(r, call.Body)
	call.parameters = formFields(r.URL.RawQuery)
	call.sent, call.version = maps.Clone(call.Fields), r.Header.Get("Stripe-Version")
	s.match(&call)
	if len(body) > MaxBodyBytes || errors.Is(err, errLongMessage) {
		s.reportLimit(fmt.Sprintf("a body of more than %d MiB", MaxBodyBytes>>20))
	}
	switch {
	case err != nil:
		call.reject(http.StatusBadRequest, "the body can't be read: %v", err)
	case len(body) > MaxBodyBytes:
		call.reject(http.StatusRequestEntityTooLarge, "the body is longer than %d bytes", MaxBodyBytes)
	case call.Name == "":
		s.handleUnlisted(&call, r)
	default:
		call.readHeaders(r)
	}
	return call
}

func (s *Service) reportLimit(excess string) {
	if s.OnLimit != nil {
		s.OnLimit(fmt.Sprintf("a request to %s has %s", s.name, excess))
	}
}

// isDisconnect reports whether a body can't be read because the connection ended. Other errors mean that the body is
// not valid HTTP.
func isDisconnect(err error) bool {
	var netErr net.Error
	return errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &netErr)
}

// match finds the first call in system.yaml that fits, if any.
func (s *Service) match(call *call) {
	for _, endpoint := range s.endpoints {
		params, ok := endpoint.match(call)
		if !ok || !call.hasAny(endpoint.call.Has) {
			continue
		}
		id := provider.Text(params["id"])
		if endpoint.call.Object.Value != "" {
			id = provider.Text(provider.Field(merge(call.Fields, params), refField(endpoint.call)))
		}
		if !s.hasFields(endpoint.call.With, call, id) {
			continue
		}
		call.Name, call.definition, call.Kind = endpoint.name, endpoint.call, history.RequestCall
		if endpoint.call.IsRead() {
			call.Kind = history.ReadCall
		}
		maps.Copy(call.Fields, params)
		return
	}
}

// hasAny reports whether the call has one of these fields, or none is wanted.
func (c *call) hasAny(names []string) bool {
	has := func(name string) bool { return provider.Field(c.Fields, name) != nil }
	return len(names) == 0 || slices.ContainsFunc(names, has)
}

// hasFields reports whether the wanted values occur in the call's fields or else in the stored object with this ID.
func (s *Service) hasFields(wanted yaml.Map[yaml.Value], call *call, id string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return !slices.ContainsFunc(wanted.Entries, func(each yaml.Entry[yaml.Value]) bool {
		known := cmp.Or(s.account.Field(id, each.Name), provider.Text(provider.Field(s.objects[id], each.Name)))
		return cmp.Or(provider.Text(provider.Field(call.Fields, each.Name)), known) != provider.Text(each.Value.Plain())
	})
}

// match reports whether a call goes to the endpoint. If so, it also returns the value of each {NAME} in the path.
func (e *endpoint) match(call *call) (params map[string]any, ok bool) {
	if e.method != call.method {
		return nil, false
	}
	for _, pattern := range e.patterns {
		match := pattern.FindStringSubmatch(call.path)
		if match == nil && call.route != "" {
			match = pattern.FindStringSubmatch(call.route)
		}
		if match == nil {
			continue
		}
		params = map[string]any{}
		for i, name := range pattern.SubexpNames() {
			if name != "" {
				params[name] = strings.ReplaceAll(match[i], "%2F", "/")
			}
		}
		return params, true
	}
	return nil, false
}

// handleUnlisted handles a call that system.yaml does not list. A GET or HEAD changes nothing, so it gets a default
// reply. Any other call is a stray, and is rejected. If it were accepted, checks would miss its effect, and could pass
// wrongly.
func (s *Service) handleUnlisted(call *call, r *http.Request) {
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		call.Kind = history.ReadCall
		if last := path.Base(call.path); call.Fields["id"] == nil && last != "/" {
			call.Fields["id"] = last
		}
		return
	}
	call.KeyHeader = KeyHeader(r)
	call.reject(http.StatusNotFound, "%s has no such call: add it to its calls in system.yaml, "+
		"such as `%s`", s.name, SuggestCallLine(r.Method, r.URL.Path, call.KeyHeader))
}

// SuggestCallLine returns the line to add to system.yaml to declare a call with this method and path. keyHeader names
// the idempotency key header, and may be empty.
func SuggestCallLine(method, urlPath, keyHeader string) string {
	key := ""
	if keyHeader != "" {
		key = ", key: " + keyHeader
	}
	return fmt.Sprintf("%s: {%s: %s%s}", CallNameFor(urlPath), strings.ToLower(method), urlPath, key)
}

// KeyHeader returns the name of the request header that looks like an idempotency key, or "" if there is none.
func KeyHeader(r *http.Request) string {
	for _, header := range slices.Sorted(maps.Keys(r.Header)) {
		if scenario.KeyHeader.MatchString(header) {
			return header
		}
	}
	return ""
}

// anyKey returns the idempotency key of a call, wherever it is; empty if there is none.
func anyKey(r *http.Request, fields map[string]any) string {
	if header := KeyHeader(r); header != "" {
		return r.Header.Get(header)
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		switch value := fields[name].(type) {
		case string, json.Number:
			if scenario.KeyField.MatchString(name) {
				return fmt.Sprint(value)
			}
		case map[string]any:
			if key := anyKey(r, value); key != "" {
				return key
			}
		}
	}
	return ""
}

// onlyReads reports whether the call has no side effects, regardless of its HTTP method.
func (c *call) onlyReads() bool {
	document, _ := c.Fields["query"].(string)
	return c.definition.Does.IsSafe() || graphQLQuery.MatchString(document) && !graphQLMutation.MatchString(document)
}

// CallNameFor proposes a name for the calls to a path: the last part of the path, or "NAME" if that is not a word.
func CallNameFor(urlPath string) string {
	name := strings.ToLower(path.Base(urlPath))
	if strings.Trim(name, "abcdefghijklmnopqrstuvwxyz_") != "" {
		return "NAME"
	}
	return name
}

// readHeaders checks the required headers, and extracts the idempotency key and the ref (the field or header that
// identifies the call's subject, such as order_id).
func (c *call) readHeaders(r *http.Request) {
	for _, header := range c.definition.Headers {
		if len(r.Header.Values(header)) == 0 {
			c.reject(http.StatusBadRequest, "header %s is missing", header)
		}
	}
	if key := c.definition.Key; key != nil && key.Header == scenario.AnyKey {
		c.Key = anyKey(r, c.Fields)
	} else if key != nil && key.Field != "" {
		c.Key = provider.Text(provider.Field(c.Fields, key.Field))
	} else if key != nil {
		c.Key = r.Header.Get(key.Header)
	}
	c.Recipient = listed(provider.Field(c.Fields, c.definition.Recipient))
	name := refField(c.definition)
	if value := provider.Field(c.Fields, name); value != nil {
		c.Ref = fmt.Sprint(value)
	} else {
		c.Ref = r.Header.Get(name)
	}
}

// listed formats a value, or the items of a list with commas between them.
func listed(value any) string {
	items, isList := value.([]any)
	if !isList {
		return provider.Text(value)
	}
	texts := make([]string, len(items))
	for i, item := range items {
		texts[i] = provider.Text(item)
	}
	return strings.Join(texts, ", ")
}

// fieldsOf returns a request's URL parameters and body fields. structured is true if the body is a JSON object or a
// form. A JSON list or several JSON values become the itemsField, and other bodies contribute no fields.
func fieldsOf(r *http.Request, body string) (fields map[string]any, structured bool) {
	fields = formFields(r.URL.RawQuery)
	mediaType, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	if strings.TrimSpace(mediaType) == "application/x-www-form-urlencoded" {
		maps.Copy(fields, formFields(body))
		return fields, true
	}
	// A PUT stores its body verbatim: see keepDocument.
	if parts := multipartFields(r.Header.Get("Content-Type"), body); parts != nil && r.Method == http.MethodPost {
		maps.Copy(fields, parts)
		return fields, true
	}
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber() // a float64 would change long numbers
	var values []any
	for decoder.More() {
		var value any
		if decoder.Decode(&value) != nil {
			return fields, false
		}
		values = append(values, value)
	}
	if len(values) > 1 {
		fields[itemsField] = values
	} else if len(values) == 1 {
		switch value := values[0].(type) {
		case map[string]any:
			maps.Copy(fields, value)
			return fields, true
		case []any:
			fields[itemsField] = value
		}
	}
	return fields, false
}

// itemsField is the field with the items of a JSON list, or with the lines of NDJSON.
const itemsField = "items"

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

// parseScalar converts a form value to a number or boolean if it looks like one, because SDKs expect amount=4900 to
// come back as a number. Use it only for top-level fields: nested ones, such as metadata, stay strings.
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
