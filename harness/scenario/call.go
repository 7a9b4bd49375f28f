package scenario

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/fault"
	"lostreply/harness/yaml"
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
	switch {
	case service == MailName:
		return "the mail server"
	case slices.Contains(ReadyMadeNames(), service):
		return strings.ToUpper(service[:1]) + service[1:]
	case len(found.Host) > 0 && strings.Contains(found.Host[0].Host, "."):
		return found.Host[0].Host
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

// eventNames returns the names of events that the system defines. A breakpoint can also name a label, such as "update
// orders".
func (s *System) eventNames() []string {
	return slices.Concat([]string{fault.CommitName, fault.ExitName}, s.CallNames(), s.Events.Names(), s.Programs.Names())
}

// KeepsConnection returns true if a worker can keep the connection of an event. It can't after its exit, and after
// a mail.
func (s *System) KeepsConnection(event string) bool {
	return event != fault.ExitName && !strings.HasPrefix(event, MailName+".")
}

// IsStatementLabel returns true if an event's name is the label of a statement, such as "update orders" or "do".
// Other names have no space.
func IsStatementLabel(event string) bool {
	return event != fault.CommitName && (strings.Contains(event, " ") || slices.Contains(sqlCommands, event))
}

// isLabel returns true if an event's name is the label of a statement, such as "update orders", or of a query to
// another server, such as "lpush".
func (s *System) isLabel(event string) bool {
	return IsStatementLabel(event) ||
		s.hasOtherServers() && !strings.Contains(event, ".") && !slices.Contains(s.eventNames(), event)
}

// hasOtherServers returns true if workers may talk to a server other than PostgreSQL. Each protocol has labels of its
// own, so their form can't be checked.
func (s *System) hasOtherServers() bool {
	return s.Redis != nil || slices.ContainsFunc(s.Programs.Entries, func(program yaml.Entry[Program]) bool {
		return program.Value.Sidecar && len(program.Value.Host) > 0
	})
}

// validateEventName returns an error if no event can have the name.
func (s *System) validateEventName(name string) error {
	switch {
	case slices.Contains(s.eventNames(), name):
		return nil
	case IsStatementLabel(name) && !s.hasOtherServers():
		return ValidateLabel(name)
	case s.isLabel(name):
		return nil
	}
	return errors.New(s.unknownEvent(name))
}

// unknownEvent returns the message for an unknown event. If the name is that of a service, it lists the service's
// calls.
func (s *System) unknownEvent(name string) string {
	if service, known := s.Services.Get(name); known && service.Calls.Len() > 0 {
		calls := make([]string, 0, service.Calls.Len())
		for _, call := range service.Calls.Names() {
			calls = append(calls, CallName(name, call))
		}
		return "which call of " + name + "? " + strings.Join(calls, ", ")
	}
	return yaml.Unknown("event", name, s.eventNames())
}
