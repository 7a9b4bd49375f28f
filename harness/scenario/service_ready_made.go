package scenario

import (
	"cmp"
	"embed"
	"path"
	"slices"
	"strings"

	"lostreply/harness/scenario/yaml"
)

// readyMade has a file for each ready-made service, in the same form as in system.yaml.
//
//go:embed services/*.yaml
var readyMade embed.FS

// MailName is the service of the mail server, which speaks SMTP. All others speak HTTP.
const MailName = "smtp"

// ReadyMadeNames returns the names of the ready-made services.
func ReadyMadeNames() []string {
	files, err := readyMade.ReadDir("services")
	if err != nil {
		panic(err) // can't happen: the files are embedded
	}
	names := make([]string, len(files))
	for i, file := range files {
		names[i] = strings.TrimSuffix(file.Name(), ".yaml")
	}
	return names
}

// ReadyMade returns a ready-made service. It panics if there is none of this name.
func ReadyMade(name string) Service {
	var service Service
	file := path.Join("services", name+".yaml")
	source, err := readyMade.ReadFile(file)
	if err != nil {
		panic(err)
	}
	if problems := yaml.Load(file, source, &service); len(problems) > 0 {
		panic(problems)
	}
	return service
}

// ReadyMadeAt returns the name of the ready-made service at a host and port, or an empty string.
func ReadyMadeAt(host string, port uint16) string {
	for _, name := range ReadyMadeNames() {
		if ReadyMade(name).Host.Match(host, port) {
			return name
		}
	}
	return ""
}

// completeServices adds what system.yaml may leave out. A service that is named like a ready-made one gets the
// ready-made calls. A gRPC service gets a call for each method. Each call without a key, except a GET, gets the
// service's key.
func (s *System) completeServices(problems *problemList) {
	for i := range s.Services.Entries {
		service := &s.Services.Entries[i]
		if slices.Contains(ReadyMadeNames(), service.Name) {
			service.Value.inherit(ReadyMade(service.Name))
		}
		if proto := &service.Value.Proto; proto.File != "" {
			if err := proto.read(s.Folder); err != nil {
				problems.addf(proto.At, "proto of service %s: %v", service.Name, err)
			}
			service.Value.addMethods()
		}
		service.Value.shareKey()
	}
}

// inherit completes the service from a ready-made service. The service's own calls come first.
func (s *Service) inherit(base Service) {
	if len(s.Host) == 0 {
		s.Host = base.Host
	}
	base.shareKey()
	for _, call := range base.Calls.Entries {
		s.addCall(call)
	}
	if s.Key == nil {
		s.Key = base.Key
	}
}

// addCall adds a ready-made call. If the service has a call of the same name without a path, the two are merged,
// and the service's values win. If the service's call has a path, it replaces the ready-made one.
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
	merged := base.Value
	merged.At, merged.Key, merged.Answer = custom.At, cmp.Or(custom.Key, merged.Key), cmp.Or(custom.Answer, merged.Answer)
	merged.Ref, merged.ID = cmp.Or(custom.Ref, merged.Ref), cmp.Or(custom.ID, merged.ID)
	if len(custom.Headers) > 0 {
		merged.Headers = custom.Headers
	}
	if len(custom.Says) > 0 {
		merged.Says = custom.Says
	}
	if custom.With.Len() > 0 {
		merged.With = custom.With
	}
	*custom = merged
}

// shareKey gives the service's key to each call that has none. Reads need no key.
func (s *Service) shareKey() {
	for i := range s.Calls.Entries {
		if call := &s.Calls.Entries[i].Value; call.Key == nil && !call.IsRead() {
			call.Key = s.Key
		}
	}
}
