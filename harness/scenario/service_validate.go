package scenario

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// ValidateService returns the mistakes of a service that the decoder can't find.
func ValidateService(service Service) yaml.Problems {
	var problems problemList
	if service.Log != "" {
		problems.validatePath(service.At, service.Log)
	}
	if service.Key != nil {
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
			if call.With.Len() == 0 {
				taken[endpoint] = entry.Name
			}
		}
		problems.validateCall(&call)
	}
	return problems.list
}

func (p *problemList) validateCall(call *Call) {
	for _, header := range call.Headers {
		p.validateHeader(call.At, header)
	}
	if call.Key != nil {
		p.validateHeader(call.Key.At, call.Key.Header)
	}
	if call.Answer != nil && call.Answer.NoReply == "" {
		p.validateAnswer(call.Answer, answerPlaceholders())
	}
}

func (p *problemList) validateHeader(at yaml.Position, name string) {
	if !isToken(name) {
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

// answerPlaceholders returns the placeholders of an answer, except those that begin with FieldPrefix. See Answer.
func answerPlaceholders() []string { return []string{"id", "replayed", "ref", "count", "ids"} }

// validateAnswer reports the mistakes of an answer that is not Hang or Reset. The argument names lists the placeholders
// that the answer may use.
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
		case !isToken(header.Name):
			p.addf(header.At, "answer: %q is not a valid header name", header.Name)
		case canonical == "Content-Length" || canonical == "Transfer-Encoding":
			p.addf(header.At, "answer: header %s is set by the fake; to cut the body short, use truncate or stall", canonical)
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

// isToken returns true if a text can be the name of a header: a token (RFC 9110, section 5.6.2).
func isToken(text string) bool {
	for _, character := range text {
		alphanumeric := character >= '0' && character <= '9' ||
			character >= 'A' && character <= 'Z' || character >= 'a' && character <= 'z'
		if !alphanumeric && !strings.ContainsRune("!#$%&'*+-.^_`|~", character) {
			return false
		}
	}
	return text != ""
}
