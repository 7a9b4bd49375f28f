package scenario

import (
	"cmp"
	"embed"
	"path"
	"slices"
	"strings"

	"lostreply/harness/yaml"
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

// completeServices adds what system.yaml may leave out. A service with the name of a ready-made service gets its
// calls. A gRPC service gets a call for each method. Each call gets the service's key.
func (s *System) completeServices(problems *problemList) {
	for i := range s.Services.Entries {
		own := &s.Services.Entries[i]
		if slices.Contains(ReadyMadeNames(), own.Name) {
			own.Value.add(ReadyMade(own.Name))
		}
		if proto := &own.Value.Proto; proto.File != "" {
			if err := proto.read(s.Folder); err != nil {
				problems.addf(proto.At, "proto of service %s: %v", own.Name, err)
			}
			own.Value.addMethods()
		}
		own.Value.shareKey()
	}
}

// add completes the service from a ready-made service. The service's own calls come first.
func (c *Service) add(known Service) {
	if len(c.Host) == 0 {
		c.Host = known.Host
	}
	known.shareKey()
	for _, call := range known.Calls.Entries {
		c.addCall(call)
	}
	if c.Key == nil {
		c.Key = known.Key
	}
}

// addCall adds a ready-made call. If the service has a call of the same name without a path, the two are merged,
// and the service's values count. If the service's call has a path, it replaces the ready-made one.
func (c *Service) addCall(known yaml.Entry[Call]) {
	same := slices.IndexFunc(c.Calls.Entries, func(own yaml.Entry[Call]) bool { return own.Name == known.Name })
	if same < 0 {
		c.Calls.Entries = append(c.Calls.Entries, known)
		return
	}
	own := &c.Calls.Entries[same].Value
	if method, _ := own.Method(); method != "" {
		return
	}
	merged := known.Value
	merged.At, merged.Key, merged.Answer = own.At, cmp.Or(own.Key, merged.Key), cmp.Or(own.Answer, merged.Answer)
	merged.Ref, merged.ID = cmp.Or(own.Ref, merged.Ref), cmp.Or(own.ID, merged.ID)
	if len(own.Headers) > 0 {
		merged.Headers = own.Headers
	}
	if len(own.Says) > 0 {
		merged.Says = own.Says
	}
	if own.With.Len() > 0 {
		merged.With = own.With
	}
	*own = merged
}

// shareKey gives the service's key to each call that has none. Reads need no key.
func (c *Service) shareKey() {
	for i := range c.Calls.Entries {
		if call := &c.Calls.Entries[i].Value; call.Key == nil && !call.Reads() {
			call.Key = c.Key
		}
	}
}
