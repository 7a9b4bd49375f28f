package scenario

import (
	"context"
	"embed"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/bufbuild/protocompile"
	"golang.org/x/net/http/httpguts"
	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/harness/internal/input"
	"lostreply/harness/scenario/yaml"
)

// Service configures the fake of an external service.
type Service struct {
	At      yaml.Position  `key:"-"`
	Name    string         `key:"name" doc:"Its name in reports, such as PayPal. Default: its host."`
	Host    Places         `key:"host" doc:"The host at which programs call the service."`
	Key     *Key           `key:"key" doc:"The idempotency key of all calls except GETs."`
	Calls   yaml.Map[Call] `key:"calls" keys:"names" doc:"The calls that it accepts. The first match wins."`
	Proto   Proto          `key:"proto" doc:"The .proto file of a gRPC service."`
	OpenAPI yaml.Text      `key:"openapi" doc:"Its OpenAPI 3 description, as JSON or YAML."`
	Log     string         `key:"log" doc:"URL path at which a program can GET the journal, as JSON."`

	Unit     string           `key:"unit" enum:"major,minor" doc:"The unit of its amounts: major for 49.00, minor for 4900."`
	Decline  *Refusal         `key:"decline" doc:"How it declines a card. Default: 402."`
	Missing  *Refusal         `key:"missing" doc:"The response to a call about an unknown object. Default: 404."`
	Objects  yaml.Map[Object] `key:"objects" keys:"names" doc:"The kinds of objects that it stores, such as payment."`
	Webhooks *Delivery        `key:"webhooks" doc:"How it sends the events of its objects."`

	// IsDescribed is true if a service file, built in or the user's, describes the service.
	IsDescribed bool `key:"-"`
	// IsSpare is true for a built-in service that system.yaml does not list: see System.WithSpareServices.
	IsSpare bool `key:"-"`
	// IsStripe is true for the built-in Stripe service, which package fakes/stripe implements.
	IsStripe bool `key:"-"`
}

// Call is one endpoint of a service: the requests that it matches, and its stubbed response. A Call without a path
// overrides settings of the built-in endpoint of the same name.
type Call struct {
	At      yaml.Position        `key:"-"`
	Get     Strings              `key:"get" most:"method" doc:"Path of a GET, or several. {NAME} matches one path segment, and * the rest."`
	Post    Strings              `key:"post" most:"method" doc:"The same, for a POST."`
	Put     Strings              `key:"put" most:"method" doc:"The same, for a PUT."`
	Patch   Strings              `key:"patch" most:"method" doc:"The same, for a PATCH."`
	Delete  Strings              `key:"delete" most:"method" doc:"The same, for a DELETE."`
	With    yaml.Map[yaml.Value] `key:"with" doc:"Fields that the request or its object must have, such as {confirm: true}. a.b is a nested field."`
	Has     Strings              `key:"has" doc:"Fields of which the request must have at least one, with any value."`
	Headers Strings              `key:"headers" doc:"Required headers. A call without them gets a 400, and the scenario fails."`
	Key     *Key                 `key:"key" doc:"The header with the idempotency key. A repeated key gets the first reply again."`
	Ref     string               `key:"ref" doc:"The field or header that says what a call is about, such as order_id. Default: id."`
	ID      string               `key:"id" doc:"Prefix of the ids in its replies, such as pi_. Default: SERVICE-msg-."`
	Answer  *Answer              `key:"answer" doc:"The stubbed response. Default: the call's fields and an id, as JSON."`
	File    yaml.Text            `key:"file" doc:"A file that is sent verbatim as the response body."`
	Says    Strings              `key:"says" doc:"Its verb in reports, present and past: [charges, charged]."`
	Meaning
	Behavior

	// Example is the response from File or from the service's OpenAPI description, or nil.
	Example *Example `key:"-"`
	// IsBuiltIn is true if a built-in service file lists the call. Most of those files cover only a part of an API.
	IsBuiltIn bool `key:"-"`
}

// Key says which header or field carries the idempotency key, and how a repeated key is treated. A file gives the
// header's name, or a mapping.
type Key struct {
	At          yaml.Position `key:"-"`
	Header      string        `key:"header" one:"place" min:"1" doc:"Name of the header, or any: whichever header or field services use for a key."`
	Field       string        `key:"field" one:"place" min:"1" doc:"The field of the request that carries the key, in place of a header."`
	Replays     *bool         `key:"replays" doc:"Whether a repeated key gets the first reply again. Default: true."`
	Replayed    int           `key:"replayed" min:"200" max:"299" doc:"Status of a replay. Default: that of the first reply."`
	Reused      int           `key:"reused" min:"200" max:"499" doc:"Status for a call with a known key but a different request. With 2xx, the call is a replay. Default: 422."`
	InUse       int           `key:"in_use" min:"400" max:"499" doc:"Status for a call whose key is in use: the reply to its first call is held. Default: it is a replay."`
	ReusedBody  yaml.Value    `key:"reused_body" doc:"The body of the error for reused. Default: as at Stripe."`
	InUseBody   yaml.Value    `key:"in_use_body" doc:"The body of the error for in_use. Default: as at Stripe."`
	Expires     time.Duration `key:"expires" doc:"A key is forgotten after this time. Default: never."`
	KeepsErrors bool          `key:"keeps_errors" doc:"After fail with status 500 at a reply, each retry with that key gets 500 too."`
}

// AnyKey is the Key.Header that matches any well-known header or field for an idempotency key.
const AnyKey = "any"

// Answer is a fake's stubbed response, or the absence of one. Its headers and its body can use these placeholders:
//
//	${id}         the id of what the call did
//	${replayed}   true if the call's key was known, else false
//	${ref}        the ref
//	${count}      how many calls were accepted with this ref
//	${ids}        a JSON list of their ids
//	${call.NAME}  a field of the call
type Answer struct {
	At yaml.Position `key:"-"`
	// NoReply is Hang or Reset. It is empty if the fake replies.
	NoReply  string           `key:"-"`
	Status   Status           `key:"status" doc:"HTTP status, or gRPC status such as UNAVAILABLE. Default: 200."`
	Headers  yaml.Map[string] `key:"headers" doc:"Headers, such as Retry-After."`
	Body     yaml.Value       `key:"body" doc:"A string is the whole body. A mapping changes fields of the default response. In system.yaml, either adds its fields to an object at Stripe."`
	Truncate *int             `key:"truncate" most:"cut" min:"0" doc:"Close the connection after this many bytes of the body."`
	Stall    *int             `key:"stall" most:"cut" min:"0" doc:"Hang after this many bytes of the body."`
	Text     string           `key:"text" doc:"With does: generate, what the model says. Default: Hello from lostreply."`
	Tools    []Tool           `key:"tools" doc:"With does: generate, the tools that the model calls first, one in each reply, if the request offers them."`
}

// Tool is a language model's call of one of the program's functions.
type Tool struct {
	At        yaml.Position `key:"-"`
	Name      string        `key:"name,required" min:"1" doc:"The tool's name, as the request offers it."`
	Arguments yaml.Value    `key:"arguments" doc:"Its arguments, as a mapping."`
}

// ScriptEntry overrides how a fake handles matching requests in one scenario. The first matching entry applies. If none
// matches, the request is accepted and gets the default response.
type ScriptEntry struct {
	At      yaml.Position `key:"-"`
	Request int           `key:"request" min:"1" doc:"Only the nth matching call, from 1. Default: all."`
	Key     string        `key:"key" doc:"Only calls with this idempotency key."`
	Ref     string        `key:"ref" doc:"Only calls with this ref."`
	Accept  *bool         `key:"accept" doc:"Whether the service carries out the call. You must set it if the status is not 2xx. Otherwise the default is true."`
	Answer  *Answer       `key:"answer" doc:"The stubbed response. Default: the one in system.yaml."`
}

// CallName returns the full name of a service's call, such as stripe.pay.
func CallName(service, call string) string { return service + "." + call }

// Call finds a call by its full name, such as stripe.pay.
func (s *System) Call(name string) (Call, bool) {
	service, call, _ := strings.Cut(name, ".")
	found, _ := yaml.Get(s.Services, service)
	return yaml.Get(found.Calls, call)
}

// DisplayName returns the service's name for reports: a product name such as Stripe, its host, or else its name in
// system.yaml.
func (s Service) DisplayName(service string) string {
	switch {
	case service == MailName:
		return MailServer
	case s.Name != "":
		return s.Name
	case slices.Contains(BuiltInNames(), service):
		return strings.ToUpper(service[:1]) + service[1:]
	case len(s.Host) > 0 && strings.Contains(s.Host[0].Host, "."):
		return s.Host[0].Host
	}
	return service
}

// CallNames returns the full names of all calls, in the order of the file.
func (s *System) CallNames() []string {
	var names []string
	for _, service := range s.Services.Entries {
		for _, call := range yaml.Names(service.Value.Calls) {
			names = append(names, CallName(service.Name, call))
		}
	}
	return names
}

// Method returns the call's HTTP method and its paths.
func (c *Call) Method() (method string, paths []string) {
	for _, endpoint := range []struct {
		method string
		paths  Strings
	}{
		{http.MethodGet, c.Get}, {http.MethodPost, c.Post}, {http.MethodPut, c.Put},
		{http.MethodPatch, c.Patch}, {http.MethodDelete, c.Delete},
	} {
		if len(endpoint.paths) > 0 {
			return endpoint.method, endpoint.paths
		}
	}
	return "", nil
}

// PathWith returns the call's first path, with a value in place of each {NAME} and *.
func (c *Call) PathWith(value string) string {
	_, paths := c.Method()
	return pathWildcard.ReplaceAllLiteralString(paths[0], value)
}

// SetMethod gives the call its paths. It returns false for a method that no call can have, such as HEAD.
func (c *Call) SetMethod(method string, paths Strings) bool {
	field := map[string]*Strings{
		http.MethodGet: &c.Get, http.MethodPost: &c.Post, http.MethodPut: &c.Put, http.MethodPatch: &c.Patch,
		http.MethodDelete: &c.Delete,
	}[method]
	if field != nil {
		*field = paths
	}
	return field != nil
}

// IsRead reports whether the call changes nothing, because it is a GET (RFC 9110, section 9.2.1).
func (c *Call) IsRead() bool { return len(c.Get) > 0 && !c.IsPage() }

// quotedPathWildcard matches {NAME} and * in a path, after regexp.QuoteMeta.
var quotedPathWildcard = regexp.MustCompile(`\\\{([A-Za-z][A-Za-z0-9_]*)\\\}|\\\*`)

// patternsByPath caches the *regexp.Regexp of each URL path. Every run needs them all, and an OpenAPI description can
// have thousands.
var patternsByPath sync.Map

// Patterns returns a regular expression for each path of the call. Its groups are named as the path's {NAME} parts.
func (c *Call) Patterns() []*regexp.Regexp {
	_, paths := c.Method()
	patterns := make([]*regexp.Regexp, len(paths))
	for i, path := range paths {
		if known, ok := patternsByPath.Load(path); ok {
			patterns[i] = known.(*regexp.Regexp)
			continue
		}
		pattern := quotedPathWildcard.ReplaceAllStringFunc(regexp.QuoteMeta(path), func(part string) string {
			if part == `\*` {
				return ".*"
			}
			return "(?P<" + part[2:len(part)-2] + ">[^/]+)"
		})
		patterns[i] = regexp.MustCompile("^" + pattern + "$")
		patternsByPath.Store(path, patterns[i])
	}
	return patterns
}

// The values of Answer.NoReply.
const (
	Hang  = "hang"  // no response, until the caller disconnects
	Reset = "reset" // the connection is reset
)

// answerMapping is an Answer without its methods, so the decoder reads it as a mapping.
type answerMapping Answer

// DecodeStrict decodes a stubbed response: hang, reset, or a mapping that describes it.
func (a *Answer) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*answerMapping)(a))
		return
	}
	a.At = dec.PositionOf(node)
	words := []string{Hang, Reset}
	if !slices.Contains(words, node.Value) {
		dec.Problem(node, "%s; or a mapping such as {status: 200}",
			yaml.Unknown("answer", node.Value, words))
		return
	}
	a.NoReply = node.Value
}

// Encoded returns the YAML form: hang, reset, or the mapping.
func (a Answer) Encoded() any {
	if a.NoReply != "" {
		return a.NoReply
	}
	return answerMapping(a)
}

// StrictSchema returns the JSON Schema for a stubbed response.
func (Answer) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "string", "enum": []string{Hang, Reset}}, g.SchemaOf(answerMapping{}),
	}}
}

// keyMapping is a Key without its methods, so the decoder reads it as a mapping.
type keyMapping Key

// DecodeStrict decodes a key: the name of its header, or a mapping.
func (k *Key) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if node.Kind != yaml.ScalarNode {
		dec.Decode(node, (*keyMapping)(k))
		return
	}
	k.At = dec.PositionOf(node)
	dec.Decode(node, &k.Header)
}

// StrictSchema returns the JSON Schema for a key.
func (Key) StrictSchema(g *yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{map[string]any{"type": "string"}, g.SchemaOf(keyMapping{})}}
}

// ReplaysResponse reports whether a repeated key gets the first reply again. It is false without a key.
func (k *Key) ReplaysResponse() bool { return k != nil && (k.Replays == nil || *k.Replays) }

// IsSuccess returns true for the HTTP statuses of success, 2xx (RFC 9110, section 15.3).
func IsSuccess(status int) bool { return status >= 200 && status <= 299 }

// HasNoBody returns true for the HTTP statuses whose replies never have a body (RFC 9110, section 6.4.1).
func HasNoBody(status int) bool {
	return status == http.StatusNoContent || status == http.StatusNotModified
}

// Status is the status of a stubbed response: an HTTP status, or a gRPC code, which YAML files give by name. gRPC codes
// are below 100, so the two can't be confused.
type Status int

// grpcStatuses are the names of the gRPC statuses by number (https://grpc.io/docs/guides/status-codes).
var grpcStatuses = []string{
	"OK", "CANCELLED", "UNKNOWN", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS",
	"PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE", "UNIMPLEMENTED",
	"INTERNAL", "UNAVAILABLE", "DATA_LOSS", "UNAUTHENTICATED",
}

// grpcErrors returns the gRPC statuses that a file can give: all but OK, which is the default.
func grpcErrors() []string { return grpcStatuses[1:] }

// DecodeStrict decodes an HTTP status, or the name of a gRPC status.
func (s *Status) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	if number := slices.Index(grpcErrors(), node.Value); number >= 0 {
		*s = Status(number + 1)
		return
	}
	var number int
	if _, err := strconv.Atoi(node.Value); err != nil && node.Kind == yaml.ScalarNode {
		dec.Problem(node, "%s; or an HTTP status, such as 503", yaml.Unknown("status", node.Value, grpcErrors()))
	} else if dec.Decode(node, &number) {
		*s = Status(number)
	}
}

// Encoded returns the YAML form: the number or the name.
func (s Status) Encoded() any { return s.Value() }

// StrictSchema returns the JSON Schema for a number or a name.
func (Status) StrictSchema(*yaml.Generator) map[string]any {
	return map[string]any{"oneOf": []any{
		map[string]any{"type": "integer"},
		map[string]any{"type": "string", "enum": grpcErrors()},
	}}
}

// IsGRPC returns true for a gRPC status, and false for an HTTP status.
func (s Status) IsGRPC() bool { return s > 0 && int(s) < len(grpcStatuses) }

// Value returns the status as users write it: a name for gRPC, a number for HTTP.
func (s Status) Value() any {
	if s.IsGRPC() {
		return grpcStatuses[s]
	}
	return int(s)
}

// Refusal formats an error status, such as "503" or "UNAVAILABLE". It returns "" for any other status.
func (s Status) Refusal() string {
	if s.IsGRPC() || s >= http.StatusBadRequest {
		return fmt.Sprint(s.Value())
	}
	return ""
}

// ValidateScript checks a scenario's response overrides for one call. It returns the errors that the decoder can't
// find, such as unreachable entries and impossible responses.
func ValidateScript(call Call, script []ScriptEntry) yaml.Problems {
	var problems problemList
	for i := range script {
		entry := &script[i]
		if entry.Key != "" && call.Key == nil {
			problems.addf(entry.At, "the call has no key: give it one in system.yaml, such as key: Idempotency-Key")
		}
		if first := slices.IndexFunc(script[:i], entry.coveredBy); first >= 0 {
			problems.addf(entry.At, "no call can reach this entry: the entry at line %d matches them all",
				script[first].At.Line)
		}
		if !call.IsRead() {
			problems.validateAcceptance(entry)
		} else if entry.Accept != nil {
			problems.addf(entry.At, "this call only reads: leave accept out")
		}
		if entry.Answer != nil && entry.Answer.NoReply == "" {
			names := answerPlaceholders()
			if entry.Accept != nil && !*entry.Accept {
				names = slices.DeleteFunc(names, func(name string) bool { return name == "id" || name == "replayed" })
			}
			problems.validateAnswer(entry.Answer, names)
			problems.validateModel(&call, entry.Answer)
		}
	}
	return problems.list
}

// validateAcceptance reports an entry that does not say whether the service did what it was asked for. An error status
// alone does not say that: a service can fail before or after it does the work.
func (p *problemList) validateAcceptance(entry *ScriptEntry) {
	replies := entry.Answer == nil || entry.Answer.NoReply == ""
	status, hasBody := 0, false
	if entry.Answer != nil {
		status, hasBody = int(entry.Answer.Status), entry.Answer.Body.Given()
	}
	refuses := status != 0 && !IsSuccess(status)
	switch {
	case entry.Accept == nil && replies && refuses:
		p.addf(entry.At, "set accept: true or accept: false: status %v does not tell whether the "+
			"service carried out the call", entry.Answer.Status.Value())
	case entry.Accept != nil && !*entry.Accept && replies && !refuses && !hasBody:
		p.addf(entry.At, "accept: false needs an answer: an error status, a body, "+
			"hang or reset")
	}
}

// coveredBy reports whether earlier matches every request that e matches, which makes e unreachable.
func (e *ScriptEntry) coveredBy(earlier ScriptEntry) bool {
	if earlier.Request != 0 {
		// The number counts only calls that match key and ref. So with another key or ref, it means another call.
		return earlier.Request == e.Request && earlier.Key == e.Key && earlier.Ref == e.Ref
	}
	return (earlier.Key == "" || earlier.Key == e.Key) && (earlier.Ref == "" || earlier.Ref == e.Ref)
}

// Proto is a .proto file, which describes gRPC services.
type Proto struct {
	At   yaml.Position
	File string
	// Methods are the methods of its services, in the order of the file.
	Methods []protoreflect.MethodDescriptor
}

// DecodeStrict decodes the file's name.
func (p *Proto) DecodeStrict(dec *yaml.Context, node *yaml.Node) {
	p.At = dec.PositionOf(node)
	dec.Decode(node, &p.File)
}

// StrictSchema returns the JSON Schema for the file's name.
func (Proto) StrictSchema(*yaml.Generator) map[string]any { return map[string]any{"type": "string"} }

// read reads the methods from the file. Imported files are searched for in the file's directory and in all directories
// above, so users need not set an import path.
func (p *Proto) read(base string) error {
	path, err := filepath.Abs(filepath.Join(base, p.File))
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("no file %s (relative to %s)", p.File, base)
	}
	var folders []string
	for folder := filepath.Dir(path); ; folder = filepath.Dir(folder) {
		folders = append(folders, folder)
		if folder == filepath.Dir(folder) {
			break
		}
	}
	open := func(path string) (io.ReadCloser, error) {
		if err := input.Check(path); err != nil {
			return nil, err
		}
		return os.Open(path)
	}
	sources := protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: folders, Accessor: open})
	files, err := (&protocompile.Compiler{Resolver: sources}).Compile(context.Background(), filepath.Base(path))
	if err != nil {
		return err
	}
	services := files[0].Services()
	for i := range services.Len() {
		methods := services.Get(i).Methods()
		for j := range methods.Len() {
			p.Methods = append(p.Methods, methods.Get(j))
		}
	}
	return nil
}

// MethodPath returns the HTTP path of a gRPC method (gRPC over HTTP/2, "Requests").
func MethodPath(method protoreflect.MethodDescriptor) string {
	return "/" + string(method.Parent().FullName()) + "/" + string(method.Name())
}

// addMethods adds a call for each method whose path no call of the service has. Methods of the same name share one
// call.
func (s *Service) addMethods() {
	var calls yaml.Map[Call]
	for _, method := range s.Proto.Methods {
		path, name := MethodPath(method), string(method.Name())
		if slices.ContainsFunc(s.Calls.Entries, func(call yaml.Entry[Call]) bool {
			return slices.Contains(call.Value.Post, path)
		}) {
			continue
		}
		index := slices.Index(yaml.Names(calls), name)
		if index < 0 {
			index = len(calls.Entries)
			calls.Entries = append(calls.Entries,
				yaml.Entry[Call]{At: s.Proto.At, Name: name, Value: Call{At: s.Proto.At}})
		}
		call := &calls.Entries[index].Value
		call.Post = append(call.Post, path)
	}
	for _, call := range calls.Entries {
		s.addCall(call)
	}
}

// builtInFiles has a file for each built-in service, in the same form as in system.yaml.
//
//go:embed services/*.yaml
var builtInFiles embed.FS

// The names of the built-in Stripe service and of two of its calls: a payment on the checkout page, and a charge that
// Stripe initiates.
const (
	StripeName = "stripe"
	BuyCall    = "buy"
	BillCall   = "bill"
)

// MailName is the name of the built-in SMTP service. All other services use HTTP.
const MailName = "smtp"

// BuiltInNames returns the names of the built-in services.
func BuiltInNames() []string {
	files, err := builtInFiles.ReadDir("services")
	if err != nil {
		panic(err) // can't happen: the files are embedded
	}
	names := make([]string, len(files))
	for i, file := range files {
		names[i] = strings.TrimSuffix(file.Name(), ".yaml")
	}
	return names
}

// BuiltIn returns a built-in service. It panics if there is none of this name.
func BuiltIn(name string) Service {
	var service Service
	if problems := yaml.Load(path.Join("services", name+".yaml"), BuiltInSource(name), &service); len(problems) > 0 {
		panic(problems)
	}
	service.IsDescribed, service.IsStripe = true, name == StripeName
	for i := range service.Calls.Entries {
		service.Calls.Entries[i].Value.IsBuiltIn = true
	}
	return service
}

// BuiltInSource returns the file of a built-in service. It panics if there is none of this name.
func BuiltInSource(name string) []byte {
	source, err := builtInFiles.ReadFile(path.Join("services", name+".yaml"))
	if err != nil {
		panic(err)
	}
	return source
}

// BuiltInAt returns the name of the built-in service at a host and port, or an empty string.
func BuiltInAt(host string, port uint16) string {
	for _, name := range BuiltInNames() {
		if BuiltIn(name).Host.Match(host, port) {
			return name
		}
	}
	return ""
}

// spareServices returns all built-in services, ready to run.
var spareServices = sync.OnceValue(func() (all yaml.Map[Service]) {
	for _, name := range BuiltInNames() {
		service := Service{IsSpare: true}
		service.inherit(BuiltIn(name))
		service.shareKey()
		yaml.Set(&all, name, service)
	}
	return all
})

// WithSpareServices returns a copy of the system that also has the built-in services whose name and address it does
// not use. A fault may lead to a call that no other run makes, such as an alert to Slack.
func (s *System) WithSpareServices() *System {
	names := slices.Concat(yaml.Names(s.Services), yaml.Names(s.Programs))
	var places Places
	for _, each := range s.Stores() {
		names, places = append(names, each.Name), append(places, each.Places...)
	}
	for _, each := range s.Services.Entries {
		places = append(places, each.Value.Host...)
	}
	for _, each := range s.Programs.Entries {
		places = append(places, each.Value.Host...)
	}
	other := *s
	other.Services.Entries = slices.Clone(s.Services.Entries)
	for _, spare := range spareServices().Entries {
		isItsAddress := func(place Place) bool { return spare.Value.Host.Match(place.Host, place.Port) }
		if !slices.Contains(names, spare.Name) && !slices.ContainsFunc(places, isItsAddress) {
			other.Services.Entries = append(other.Services.Entries, spare)
		}
	}
	return &other
}

// completeServices adds what system.yaml may omit. A service that is named like a built-in one gets the built-in
// calls. A gRPC service gets a call for each method, and one with a description for each operation. Each call without a
// key, except a GET, gets the service's key.
func (s *System) completeServices(problems *problemList) {
	s.addServiceFiles(problems)
	for i := range s.Services.Entries {
		service := &s.Services.Entries[i]
		if slices.Contains(BuiltInNames(), service.Name) {
			service.Value.inherit(BuiltIn(service.Name))
		}
		if proto := &service.Value.Proto; proto.File != "" {
			if err := proto.read(s.Folder); err != nil {
				problems.addf(proto.At, "proto of service %s: %v", service.Name, err)
			}
			service.Value.addMethods()
		}
		if file := service.Value.OpenAPI; file.Value != "" {
			if err := service.Value.addOperations(s.Path(file.Value)); err != nil {
				problems.addf(file.At, "openapi of service %s: %v", service.Name, err)
			}
		}
		service.Value.readFiles(s, problems)
		service.Value.shareKey()
	}
}

// inherit completes the service from a service file. The service's own calls come first.
func (s *Service) inherit(base Service) {
	base.shareKey()
	for _, call := range base.Calls.Entries {
		s.addCall(call)
	}
	for i := range s.Objects.Entries {
		own := &s.Objects.Entries[i]
		object, _ := yaml.Get(base.Objects, own.Name)
		inheritEntries(&own.Value.Fields, object.Fields)
		inheritEntries(&own.Value.States, object.States)
	}
	inheritEntries(&s.Objects, base.Objects)
	if s.Webhooks != nil && base.Webhooks != nil {
		inheritFields(s.Webhooks, base.Webhooks)
	}
	inheritFields(s, &base)
}

// inheritFields copies each field of the struct base that is not set in own.
func inheritFields[T any](own, base *T) {
	to, from := reflect.ValueOf(own).Elem(), reflect.ValueOf(base).Elem()
	for _, field := range reflect.VisibleFields(to.Type()) {
		if value := to.FieldByIndex(field.Index); value.IsZero() {
			value.Set(from.FieldByIndex(field.Index))
		}
	}
}

// inheritEntries adds the entries of base that own lacks, and completes the others. T is a struct.
func inheritEntries[T any](own *yaml.Map[T], base yaml.Map[T]) {
	for _, entry := range base.Entries {
		if at := slices.Index(yaml.Names(*own), entry.Name); at >= 0 {
			inheritFields(&own.Entries[at].Value, &entry.Value)
		} else {
			own.Entries = append(own.Entries, entry)
		}
	}
}

// addCall adds a built-in call. If the service has a call of the same name without a path, the two are merged, and the
// service's values win. If the service's call has a path, it replaces the built-in one.
func (s *Service) addCall(base yaml.Entry[Call]) {
	index := slices.IndexFunc(s.Calls.Entries, func(call yaml.Entry[Call]) bool { return call.Name == base.Name })
	if index < 0 {
		s.Calls.Entries = append(s.Calls.Entries, base)
		return
	}
	custom := &s.Calls.Entries[index].Value
	if method, _ := custom.Method(); method != "" {
		return
	}
	if custom.File.Value != "" {
		base.Value.Answer = nil
	}
	inheritFields(custom, &base.Value)
	base.At, base.Value = s.Calls.Entries[index].At, *custom
	s.Calls.Entries = append(slices.Delete(s.Calls.Entries, index, index+1), base) // or it could hide a built-in call
}

// shareKey applies the service's idempotency key settings to each call that has none of its own, except reads.
func (s *Service) shareKey() {
	for i := range s.Calls.Entries {
		if call := &s.Calls.Entries[i].Value; call.Key == nil && !call.IsRead() {
			call.Key = s.Key
		}
	}
}

// ValidateService returns the errors of a service that the decoder can't find.
func ValidateService(service Service) yaml.Problems {
	var problems problemList
	if service.Log != "" {
		problems.validatePath(service.At, service.Log)
	}
	if service.Key != nil && service.Key.Field == "" {
		problems.validateHeader(service.Key.At, service.Key.Header)
	}
	taken := map[string]string{} // by method and path: the call that takes all such requests
	for _, entry := range service.Calls.Entries {
		call := entry.Value
		method, paths := call.Method()
		if method == "" {
			problems.addf(entry.At, "call %s has no path: give it one, such as post: /%s", entry.Name, entry.Name)
		}
		for _, path := range paths {
			problems.validatePath(call.At, path)
			endpoint := method + " " + path
			if first, ok := taken[endpoint]; ok {
				problems.addf(entry.At, "%s is unreachable: %s matches every %s", entry.Name, first, endpoint)
			}
			if len(call.With.Entries) == 0 && len(call.Has) == 0 {
				taken[endpoint] = entry.Name
			}
		}
		problems.validateCall(&call)
	}
	problems.validateProvider(service)
	return problems.list
}

func (p *problemList) validateCall(call *Call) {
	for _, header := range call.Headers {
		p.validateHeader(call.At, header)
	}
	if call.Key != nil && call.Key.Field == "" {
		p.validateHeader(call.Key.At, call.Key.Header)
	}
	if call.Answer != nil && call.Answer.NoReply == "" {
		p.validateAnswer(call.Answer, answerPlaceholders())
		p.validateModel(call, call.Answer)
	}
}

// modelPath matches the endpoints for which package fakes/model writes replies.
var modelPath = regexp.MustCompile(`/(chat/completions|responses|messages)$`)

// validateModel reports the keys of an answer that only a model's call would use.
func (p *problemList) validateModel(call *Call, answer *Answer) {
	if answer.Text == "" && answer.Tools == nil {
		return
	}
	_, paths := call.Method()
	if call.Does != DoesGenerate || !slices.ContainsFunc(paths, modelPath.MatchString) {
		p.addf(answer.At, "answer: text and tools need a call with does: generate, whose path ends in /chat/completions, "+
			"/responses or /messages. For any other call, write the body")
	}
	for _, tool := range answer.Tools {
		_, isMapping := tool.Arguments.Data.(yaml.Map[yaml.Value])
		if tool.Arguments.Given() && !isMapping {
			p.addf(tool.At, "answer: the arguments of %s must be a mapping, such as {to: ann@example.com}", tool.Name)
		}
	}
}

func (p *problemList) validateHeader(at yaml.Position, name string) {
	if !httpguts.ValidHeaderFieldName(name) {
		p.addf(at, "%q is not a valid header name", name)
	}
}

// pathWildcard matches the parts of a path that can vary: {NAME} and *.
var pathWildcard = regexp.MustCompile(`\{[^}/]*\}|\*`)

func (p *problemList) validatePath(at yaml.Position, path string) {
	plain := pathWildcard.ReplaceAllString(path, "x")
	parsed, err := url.ParseRequestURI(plain)
	if !strings.HasPrefix(path, "/") || err != nil || parsed.Path != plain {
		p.addf(at, "path %q must begin with / and be a plain path, without ?, # or %%", path)
		return
	}
	seen := map[string]bool{}
	for _, part := range pathWildcard.FindAllString(path, -1) {
		if name := strings.Trim(part, "{}"); part != "*" && (!wildcardName.MatchString(name) || seen[name]) {
			p.addf(at, "path %q: %s must be a unique name, such as {id}", path, part)
		} else {
			seen[name] = true
		}
	}
}

var wildcardName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]*$`)

// FieldPrefix begins the placeholders for fields of the call, such as ${call.amount}.
const FieldPrefix = "call."

// answerPlaceholders returns the placeholders of a stubbed response, except those that begin with FieldPrefix. See
// Answer.
func answerPlaceholders() []string { return []string{"id", "replayed", "ref", "count", "ids"} }

// CheckAnswerBody returns an error if the body of a stubbed response contains an unknown placeholder.
func CheckAnswerBody(body string) error {
	for _, name := range Placeholders(variablePlaceholder.ReplaceAllString(body, "")) {
		if !slices.Contains(answerPlaceholders(), name) && !strings.HasPrefix(name, FieldPrefix) {
			return fmt.Errorf("an answer can't have ${%s}, only %s and ${%sFIELD}",
				name, strings.Join(placeholdersOf(answerPlaceholders()), ", "), FieldPrefix)
		}
	}
	return nil
}

// validateAnswer reports the errors of a stubbed response that is not Hang or Reset. The argument names lists the
// placeholders that the answer may use.
func (p *problemList) validateAnswer(answer *Answer, names []string) {
	at := answer.At
	status := int(answer.Status)
	if status != 0 && !answer.Status.IsGRPC() && (status < 200 || status > 599) { // 1xx is not a final reply
		p.addf(at, "answer: status %d is not between 200 and 599", status)
	}
	p.validateHeaders(answer, names)
	body, isString := answer.Body.Data.(string)
	if HasNoBody(status) && answer.Body.Given() && (!isString || body != "") {
		p.addf(at, "answer: status %d never has a body", status)
	}
	p.validateBodyPlaceholders(answer.Body, names)
	for _, part := range []struct {
		name  string
		bytes *int
	}{{"truncate", answer.Truncate}, {"stall", answer.Stall}} {
		switch {
		case part.bytes == nil:
		case HasNoBody(status):
			p.addf(at, "answer: status %d never has a body, so %s has nothing to cut", status, part.name)
		case isString && len(Placeholders(body)) == 0 && *part.bytes > len(body):
			p.addf(at, "answer: %s %d is beyond the body, which has %d bytes", part.name, *part.bytes, len(body))
		}
	}
}

func (p *problemList) validateHeaders(answer *Answer, names []string) {
	for _, header := range answer.Headers.Entries {
		switch canonical := http.CanonicalHeaderKey(header.Name); {
		case !httpguts.ValidHeaderFieldName(header.Name):
			p.addf(header.At, "answer: %q is not a valid header name", header.Name)
		case canonical == "Content-Length" || canonical == "Transfer-Encoding":
			p.addf(header.At,
				"answer: header %s is set by the fake; to cut the body short, use truncate or stall", canonical)
		case strings.ContainsAny(header.Value, "\r\n\x00"):
			p.addf(header.At, "answer: header %s contains a line break", header.Name)
		}
		p.validateBodyPlaceholders(yaml.Value{At: header.At, Data: header.Value}, names)
	}
}

// validateBodyPlaceholders reports unknown placeholders in a body.
func (p *problemList) validateBodyPlaceholders(body yaml.Value, names []string) {
	switch data := body.Data.(type) {
	case string:
		for _, name := range Placeholders(data) {
			if !slices.Contains(names, name) && !strings.HasPrefix(name, FieldPrefix) {
				p.addf(body.At, "%s", yaml.Unknown("name", "${"+name+"}", placeholdersOf(names)))
			}
		}
	case []yaml.Value:
		for _, item := range data {
			p.validateBodyPlaceholders(item, names)
		}
	case yaml.Map[yaml.Value]:
		for _, field := range data.Entries {
			p.validateBodyPlaceholders(field.Value, names)
		}
	}
}

// placeholdersOf writes each name as ${NAME}.
func placeholdersOf(names []string) []string {
	all := make([]string, len(names))
	for i, name := range names {
		all[i] = "${" + name + "}"
	}
	return all
}

// MailServer is the display name of every SMTP service.
const MailServer = "the mail server"
