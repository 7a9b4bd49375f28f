package scenario

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// CallName returns the full name of a service's call, such as stripe.pay.
func CallName(service, call string) string { return service + "." + call }

// Call finds a call by its full name, such as stripe.pay.
func (s *System) Call(name string) (Call, bool) {
	service, call, _ := strings.Cut(name, ".")
	found, _ := s.Services.Get(service)
	return found.Calls.Get(call)
}

// ServiceName returns what people call a service: Stripe, or its host, or else its name in system.yaml.
func (s *System) ServiceName(service string) string {
	found, _ := s.Services.Get(service)
	return found.DisplayName(service)
}

// DisplayName is System.ServiceName for the service that system.yaml lists under this name.
func (s Service) DisplayName(service string) string {
	switch {
	case service == MailName:
		return "the mail server"
	case slices.Contains(ReadyMadeNames(), service):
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
		for _, call := range service.Value.Calls.Names() {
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

// IsRead returns true if the call changes nothing, because it is a GET (RFC 9110, section 9.2.1).
func (c *Call) IsRead() bool { return len(c.Get) > 0 }

// quotedPathWildcard matches {NAME} and * in a path, after regexp.QuoteMeta.
var quotedPathWildcard = regexp.MustCompile(`\\\{([A-Za-z][A-Za-z0-9_]*)\\\}|\\\*`)

// Patterns returns a regular expression for each path of the call. Its groups are named as the path's {NAME} parts.
func (c *Call) Patterns() []*regexp.Regexp {
	_, paths := c.Method()
	patterns := make([]*regexp.Regexp, len(paths))
	for i, path := range paths {
		pattern := quotedPathWildcard.ReplaceAllStringFunc(regexp.QuoteMeta(path), func(part string) string {
			if part == `\*` {
				return ".*"
			}
			return "(?P<" + part[2:len(part)-2] + ">[^/]+)"
		})
		patterns[i] = regexp.MustCompile("^" + pattern + "$")
	}
	return patterns
}
