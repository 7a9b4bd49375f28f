package fakes

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"path"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/harness/fault"
	"lostreply/harness/scenario"
)

// MaxBodyBytes bounds the body of a call. A call with a longer body is refused.
const MaxBodyBytes = 1 << 20

// call is a call that was read, and matched with the calls in system.yaml.
type call struct {
	kind       RecordKind
	name       string        // in system.yaml; empty if the call is not listed there
	definition scenario.Call // in system.yaml
	method     string
	path       string
	key        string // the idempotency key; empty for none
	keyHeader  string // see Record.KeyHeader
	ref        string // what the call is about; empty if unknown
	body       string
	raw        fault.RawText
	grpc       bool
	procedure  protoreflect.MethodDescriptor // of a gRPC call; nil if no .proto file has it
	fields     map[string]any                // from the URL and the body
	violation  string                        // what is wrong with the call; empty if nothing is
	status     int                           // of the reply to a violation
	// incomplete is true if the connection ended in the middle of the call. That is not a violation: the worker may have
	// been killed while it was writing. The service ignores the call, but has a record of it.
	incomplete bool
}

// reject notes what is wrong with the call. If several things are wrong, the first counts.
func (c *call) reject(status int, format string, arguments ...any) {
	if c.violation == "" {
		c.status, c.violation = status, fmt.Sprintf(format, arguments...)
	}
}

// read reads a call to its end, and matches it with the calls in system.yaml.
func (s *Service) read(r *http.Request) call {
	call := call{kind: StrayRecord, method: r.Method, path: r.URL.Path, grpc: IsGRPC(r)}
	call.procedure = s.procedure(call.path)
	if call.grpc && call.procedure != nil && call.procedure.IsStreamingClient() {
		r.Body = http.NoBody // a stream of messages may have no end; unpack rejects it
	}
	body, err := io.ReadAll(io.LimitReader(r.Body, MaxBodyBytes+1))
	call.body = string(body[:min(len(body), MaxBodyBytes)])
	call.incomplete = isDisconnect(err) || err != nil && r.ProtoMajor > 1 // HTTP/2 gives other errors for that
	if call.grpc && err == nil {
		call.body, err = call.unpack(body, r.Header.Get("Grpc-Encoding"))
	}
	call.raw = rawRequest(r, []byte(call.body))
	if call.incomplete {
		return call
	}
	call.fields = fieldsOf(r, call.body)
	s.match(&call)
	switch {
	case err != nil:
		call.reject(http.StatusBadRequest, "the body can't be read: %v", err)
	case len(body) > MaxBodyBytes:
		call.reject(http.StatusRequestEntityTooLarge, "the body is longer than %d bytes", MaxBodyBytes)
	case call.name == "":
		s.handleUnlisted(&call, r)
	default:
		call.readHeaders(r)
	}
	return call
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
		if !ok {
			continue
		}
		call.name, call.definition, call.kind = endpoint.name, endpoint.call, RequestRecord
		if endpoint.call.IsRead() {
			call.kind = ReadRecord
		}
		maps.Copy(call.fields, params)
		return
	}
}

// match reports whether a call goes to the endpoint. If so, it also returns the value of each {NAME} in the path.
func (e *endpoint) match(call *call) (params map[string]any, ok bool) {
	if e.method != call.method {
		return nil, false
	}
	for _, wanted := range e.call.With.Entries {
		if fmt.Sprint(field(call.fields, wanted.Name)) != fmt.Sprint(wanted.Value.Plain()) {
			return nil, false
		}
	}
	for _, pattern := range e.patterns {
		match := pattern.FindStringSubmatch(call.path)
		if match == nil {
			continue
		}
		params = map[string]any{}
		for i, name := range pattern.SubexpNames() {
			if name != "" {
				params[name] = match[i]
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
		call.kind = ReadRecord
		if last := path.Base(call.path); call.fields["id"] == nil && last != "/" {
			call.fields["id"] = last
		}
		return
	}
	call.keyHeader = KeyHeader(r)
	call.reject(http.StatusNotFound, "%s has no such call: add it to its calls in system.yaml, "+
		"such as `%s`", s.name, suggestCallLine(r))
}

// suggestCallLine returns a line for system.yaml that lists the call.
func suggestCallLine(r *http.Request) string {
	key := ""
	if header := KeyHeader(r); header != "" {
		key = ", key: " + header
	}
	return fmt.Sprintf("%s: {%s: %s%s}", CallNameFor(r.URL.Path), strings.ToLower(r.Method), r.URL.Path, key)
}

// KeyHeader guesses which header of a request has the idempotency key. It returns "" if none seems to.
func KeyHeader(r *http.Request) string {
	for _, header := range slices.Sorted(maps.Keys(r.Header)) {
		if strings.Contains(strings.ToLower(header), "idempotency") {
			return header
		}
	}
	return ""
}

// CallNameFor proposes a name for the calls to a path: the last part of the path, or "NAME" if that is not a word.
func CallNameFor(urlPath string) string {
	name := strings.ToLower(path.Base(urlPath))
	if strings.Trim(name, "abcdefghijklmnopqrstuvwxyz_") != "" {
		return "NAME"
	}
	return name
}

// readHeaders checks the required headers, and reads the key and the ref. The ref is a field, or else a header.
func (c *call) readHeaders(r *http.Request) {
	for _, header := range c.definition.Headers {
		if len(r.Header.Values(header)) == 0 {
			c.reject(http.StatusBadRequest, "header %s is missing", header)
		}
	}
	if key := c.definition.Key; key != nil {
		c.key = r.Header.Get(key.Header)
	}
	name := cmp.Or(c.definition.Ref, "id")
	if value := field(c.fields, name); value != nil {
		c.ref = fmt.Sprint(value)
	} else {
		c.ref = r.Header.Get(name)
	}
}
