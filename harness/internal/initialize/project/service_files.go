package project

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/items"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file handles the user's service files, and writes a stub of one for each unknown host. A stub has only comments,
// so it has no effect until the user fills it in.

// serviceFiles is a snapshot of the service files that have content.
type serviceFiles struct {
	services yaml.Map[scenario.Service]
	checksum string // covers the files that they refer to; empty if there are no services
}

func readServiceFiles(dir string) (serviceFiles, error) {
	services, problems := scenario.ServiceFiles(dir)
	if len(problems) > 0 {
		return serviceFiles{}, problems
	}
	files, system := serviceFiles{services: services}, scenario.System{Folder: dir}
	for _, each := range services.Entries {
		paths := []string{each.At.File, system.Path(each.Value.OpenAPI.Value)}
		for _, call := range each.Value.Calls.Entries {
			paths = append(paths, system.Path(call.Value.File.Value))
		}
		for _, path := range paths {
			content, _ := input.ReadFile(path) // loading the system reports a missing file
			files.checksum = Checksum(files.checksum + each.Name + string(content))
		}
	}
	return files, nil
}

// requireSameServiceFiles returns a NeedsInput error if reloading the system would change a fake between two runs that
// a draft compares.
func (s *System) requireSameServiceFiles() error {
	if now, err := readServiceFiles(s.Dir.home); err == nil && now.checksum == s.files.checksum {
		return nil
	}
	return NeedsInputf("a file in %s was edited meanwhile: run the command again to use your edit",
		filepath.Join(s.Dir.home, scenario.ServicesFolder))
}

// isInServiceFile reports whether one of the user's service files defines the call that op matched.
func (s *System) isInServiceFile(op *history.Operation) bool {
	service, _ := yaml.Get(s.files.services, op.To)
	return slices.Contains(yaml.Names(service.Calls), op.Call.Name)
}

// checkStray returns a NeedsInput error if op matches no call of a service file, but a generated call for it would hide
// one of them.
func (s *System) checkStray(op *history.Operation) error {
	var generated scenario.Call
	generated.SetMethod(op.Verb, scenario.Strings{history.PathPattern(op.Object)})
	for _, file := range s.files.services.Entries {
		if name := file.Value.Overlapping(generated); file.Name == op.To && name != "" {
			return NeedsInputf(
				"%s: no call matches %s. Correct the path, `with` or `has` of %s, or add a call after it",
				file.At.File,
				s.secrets.Redact(op.Label()),
				name,
			)
		}
	}
	return nil
}

// unknownServices returns the services that are known only from their requests. The caller holds the mutex.
func (s *System) unknownServices() []serviceEntry {
	return items.Filter(s.current.Services.Entries, func(each serviceEntry) bool {
		hasKnownKey := slices.ContainsFunc(each.Value.Calls.Entries, func(call yaml.Entry[scenario.Call]) bool {
			return call.Value.Key != nil && call.Value.Key.Header != scenario.AnyKey // written by the user
		})
		return !each.Value.IsDescribed && each.Value.OpenAPI.Value == "" && len(each.Value.Host) != 0 && !hasKnownKey
	})
}

func (f *Dir) serviceFile(name string) string {
	return filepath.Join(f.home, scenario.ServicesFolder, name+".yaml")
}

// UndescribedCalls returns a note for each provider with payments or keys that gets writes which its file
// lacks. The user would otherwise assume that a built-in service knows them.
func (s *System) UndescribedCalls() (lines []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, each := range s.current.Services.Entries {
		service := each.Value
		if !service.IsDescribed || service.OpenAPI.Value != "" || !service.TakesPayments() && service.Key == nil {
			continue
		}
		var names []string
		described := s.inheritedCalls(each.Name)
		for _, call := range service.Calls.Entries {
			if !call.Value.IsRead() && !slices.Contains(described, call.Name) {
				names = append(names, scenario.CallName(each.Name, call.Name))
			}
		}
		if len(names) > 0 {
			lines = append(lines, fmt.Sprintf("the fake does not know the meaning, states and webhooks of %s (describe them in %s)",
				strings.Join(names, ", "), filepath.Join(scenario.ServicesFolder, each.Name+".yaml")))
		}
	}
	return lines
}

// WriteServiceStubs creates a service file for each unknown service that has none, and reports each one through log. It
// never touches an existing file. Nothing depends on a stub, so a failure is only logged.
func (s *System) WriteServiceStubs(log func(string)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, each := range s.unknownServices() {
		file, host := s.Dir.serviceFile(each.Name), s.secrets.Redact(each.Value.Host[0].String())
		switch err := createFile(file, s.serviceStub(each.Value)); {
		case err == nil:
			log(fmt.Sprintf("%s is unknown. To test its key expiry, states and webhooks, fill in %s", host, file))
		case !errors.Is(err, fs.ErrExist):
			log(fmt.Sprintf("no stub was written for %s: %v", host, err))
		}
	}
}

// createFile writes a new file. It returns fs.ErrExist if anything is at the path, even a dangling symlink.
func createFile(path, content string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(content)
	return errors.Join(err, file.Close())
}

// The fixed parts of a stub, as they read once it is uncommented. Whatever would be a guess remains a comment then.
const (
	stubHeader = `# lostreply has seen the calls below, but does not know what they mean. Until you describe them, it invents the
# responses, and can't tell a charge from a payment link or a refund. It does not test this service's own declines,
# expired idempotency keys, calls in a wrong state, its payment page, or its webhooks.
#
# Remove the first "# " from each line, and fill in what applies. lostreply never changes this file.
# See docs/guides/PROVIDERS.md, and "lostreply services mollie --yaml" for a complete example.

host: %q
# key: {header: Idempotency-Key, expires: 24h} # without this, the service has no idempotency keys
# unit: minor # of amounts: minor for 4900, major for 49.00
# decline: {status: 402, body: {error: declined}}

`
	stubOfRead = `    # object: payment # returns its current state
`
	stubOfWrite = `    # does: charge # one of: %s
    # amount: FIELD # likewise currency and recipient
    # creates: {payment: paid} # or change one, with object, from and to
`
	stubOfCheckout = `  # # For a hosted checkout, describe your call like the first of these, and add the second.
  # example_offer:
  #   post: /example/sessions
  #   does: offer # no money moves yet
  #   creates: {session: open}
  # example_page:
  #   get: "/pay/{id}" # any path, as long as the session's url has it
  #   buyer: {redirect: "${session.return_url}"} # a field of your request
  #   does: charge
  #   object: session
  #   from: open
  #   to: complete
  #   creates: {payment: paid} # its fields can use ${session.metadata}
`
	stubFooter = `
# objects:
#   session:
#     fields: {id: "${id}", url: "https://%s/pay/${id}"}
#     states: {open: {}, complete: {}}
#   payment:
#     fields: {id: "${id}", status: "${state}"}
#     states: {paid: {event: payment.succeeded}}
# webhooks:
#   body: {type: "${event.type}", data: "${object}"}
#   sign: standard
#   secret: WEBHOOK_SECRET # the name of your program's variable
`
)

var secretPlaceholder = regexp.MustCompile(`\$\{[^}]*\}`)

// serviceStub returns the commented-out service file for a generated service. Of the requests, it has only the methods
// and paths, with a wildcard for each secret.
func (s *System) serviceStub(service scenario.Service) string {
	host := s.secrets.Redact(service.Host[0].String())
	stub := fmt.Sprintf(stubHeader, host)
	if len(service.Calls.Entries) > 0 {
		stub += "calls:\n"
	}
	for _, call := range service.Calls.Entries {
		method, paths := call.Value.Method()
		path := secretPlaceholder.ReplaceAllString(s.secrets.Parameterize(paths[0]), "*")
		stub += fmt.Sprintf("  %s:\n    %s: %q\n", call.Name, strings.ToLower(method), path)
		if call.Value.IsRead() {
			stub += stubOfRead
		} else {
			stub += fmt.Sprintf(stubOfWrite, strings.Join(call.Value.Does.Valid(), ", "))
		}
	}
	if len(service.Calls.Entries) > 0 {
		stub += stubOfCheckout
	}
	var commented strings.Builder
	for line := range strings.Lines(stub + fmt.Sprintf(stubFooter, host)) {
		if line != "\n" {
			commented.WriteString("# ")
		}
		commented.WriteString(line)
	}
	return commented.String()
}
