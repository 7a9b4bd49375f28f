package scenario

import (
	"regexp"
	"slices"

	"lostreply/harness/scenario/yaml"
)

// DropSuperseded removes the placeholder calls of each service that a service file describes. `init` writes such calls
// for an unknown host, and they would override the file that the user fills in later. Calls that the file lacks remain,
// with the file's idempotency key if it has one. So do stubbed responses, unless the file has its own.
func (s *System) DropSuperseded(files yaml.Map[Service]) {
	for _, file := range files.Entries {
		var kept []yaml.Entry[Service]
		isAtHost := func(place Place) bool { return file.Value.Host.Match(place.Host, place.Port) }
		for _, each := range s.Services.Entries {
			hasPlaceholders := slices.ContainsFunc(each.Value.Calls.Entries, func(call yaml.Entry[Call]) bool {
				return call.Value.isPlaceholder()
			})
			switch {
			case !hasPlaceholders:
			case each.Name == file.Name:
				each.Value.dropSuperseded(file.Value)
			case slices.ContainsFunc(each.Value.Host, isAtHost): // the user has renamed the file
				continue
			}
			kept = append(kept, each)
		}
		s.Services.Entries = kept
	}
}

// isPlaceholder reports whether the call has a path, but says nothing about how the real service behaves.
func (c *Call) isPlaceholder() bool {
	hasUnknownKey := c.Key != nil && c.Key.Header == AnyKey
	return (hasUnknownKey || c.IsRead()) && c.Does == "" && !c.IsModeled()
}

func (s *Service) dropSuperseded(file Service) {
	if len(file.Host) > 0 {
		s.Host = nil
	}
	var kept yaml.Map[Call]
	for _, entry := range s.Calls.Entries {
		call, described := entry.Value, file.Overlapping(entry.Value)
		if _, hasName := yaml.Get(file.Calls, entry.Name); hasName {
			described = entry.Name
		}
		inFile, _ := yaml.Get(file.Calls, described)
		switch {
		case !call.isPlaceholder():
		case described == "" && file.Key != nil:
			entry.Value.Key = nil
		case described == "":
		case call.IsStubbed() && !inFile.IsStubbed() && !slices.Contains(yaml.Names(kept), described):
			entry.Name, entry.Value = described, Call{At: call.At, Answer: call.Answer, File: call.File, Ref: call.Ref}
		default:
			continue
		}
		kept.Entries = append(kept.Entries, entry)
	}
	s.Calls = kept
}

// IsStubbed reports whether the call has a stubbed response.
func (c *Call) IsStubbed() bool { return c.Answer != nil || c.File.Value != "" }

// Overlapping returns the name of the service's first call that shares a method and a path with other, or "".
func (s Service) Overlapping(other Call) string {
	for _, call := range s.Calls.Entries {
		if call.Value.matchesPathOf(&other) || other.matchesPathOf(&call.Value) {
			return call.Name
		}
	}
	return ""
}

func (c *Call) matchesPathOf(other *Call) bool {
	own, _ := c.Method()
	method, paths := other.Method()
	return own == method && slices.ContainsFunc(c.Patterns(), func(pattern *regexp.Regexp) bool {
		return slices.ContainsFunc(paths, pattern.MatchString)
	})
}
