package project

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/publicsuffix"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// AddCalls adds to the description the stores, services and calls that a run used and that are not listed yet.
// hasTables means that the setup created tables in the main database, which confirms its kind. It returns the refused
// addresses that can't be faked.
func (s *System) AddCalls(
	h history.History, refused []route.RefusedConnection, hasTables bool, say func(string, ...any),
) (unfaked scenario.Places, _ error) {
	var warnings []string
	err := s.change(func() error {
		if err := s.checkHTTPDatabases(h); err != nil {
			return err
		}
		usesMain := func(op *history.Operation) bool { return op.To == mainDatabase }
		s.isMainUsed = s.isMainUsed || hasTables || h.Any(usesMain)
		hasRequest := func(call route.RefusedConnection) bool { return call.Request.Verb != "" }
		for _, call := range withoutPortChecks(refused) {
			place := scenario.Place{Host: call.Host, Port: call.Port}
			if isUnfaked, err := s.addRefused(call, slices.ContainsFunc(refused, hasRequest)); err != nil {
				return err
			} else if isUnfaked {
				unfaked = union(unfaked, scenario.Places{place})
				s.unidentified = items.Without(s.unidentified, func(each scenario.Place) bool { return each == place })
			}
			if name := call.NeedsSidecar(); name != "" {
				warning := fmt.Sprintf("your worker connects to %s at %s, which lostreply can't run.\n"+
					"If the job needs it: %s", name, place, route.SidecarAdvice)
				warnings, s.advice = append(warnings, warning), "\nBut "+warning
			}
		}
		for _, op := range h.Operations {
			if !slices.Contains(s.called, op.To) {
				s.called = append(s.called, op.To)
			}
			if err := s.addReceived(op); err != nil {
				return err
			}
		}
		s.addRefs(h)
		return nil
	})
	for _, each := range warnings {
		say("%s", each)
	}
	return unfaked, err
}

// addRefused adds the store or fake that a refused connection was meant for, and reports if there can be none.
// startsOver means that the run was aborted at a call without a fake, and will be repeated.
func (s *System) addRefused(call route.RefusedConnection, startsOver bool) (isUnfaked bool, _ error) {
	place := scenario.Place{Host: call.Host, Port: call.Port}
	switch {
	case call.Distrust != "":
		return false, NeedsInputf("TLS to %s failed; the worker probably rejects lostreply's certificate: %s\n"+
			"If the job does not need it, add:  --ignore %[1]s", place, call.Distrust)
	case call.Installs() != "":
		s.advice = fmt.Sprintf("\nYour worker can't reach %s here. If it needs packages from there, "+
			"run `%s` first", call.Host, call.Installs())
		return true, nil // the program may only be checking for updates
	case call.Store != nil:
		s.addStore(call)
		if slices.Contains(s.probed, place) && !s.hasStoreAt(place) {
			s.addStoreAddress(call.Store.StoreKind, place)
		}
	case call.MayBeStore() && !slices.Contains(s.probed, place): // the next run reads the client's first bytes
		s.probed, s.unidentified = append(s.probed, place), append(s.unidentified, place)
	case call.IsUnread && slices.Contains(s.unidentified, place),
		call.Request.Verb == "" && slices.Contains(s.probed, place) && s.hasStoreAt(place):
		// Another connection has already changed the system, so this run is repeated.
	case call.Request.Verb != "":
		if err := checkHTTPDatabase(place, call.Request.Object, ""); err != nil {
			return false, err
		}
		s.addCall(s.serviceAt(call), call.Request)
		s.usedStubs[s.stubKeyFor(call.Request)] = true // no run sees the call if only the setup makes it
	case startsOver:
		// Aborting the run may have closed this connection, such as a retry or an alert, before its request was sent.
		// The next run shows whether the address matters.
	default: // not HTTP, so no fake can be generated
		return true, nil
	}
	return false, nil
}

// addReceived adds a definition for a call that a fake received, if the call is still unnamed or lacks its --answer
// stub.
func (s *System) addReceived(op *history.Operation) error {
	if op.Call == nil || op.Call.Outcome == history.Incomplete || op.Verb == "" {
		return nil
	}
	s.usedStubs[s.stubKeyFor(op.Command)] = true
	hasAnswer := s.stubFor(op.Command) != ""
	needsName := len(op.Names) == 0 // faults can only target named calls
	switch kind := op.Call.Kind; {
	case hasAnswer && (kind == history.RequestCall || s.isInServiceFile(op) || s.isListed(op)):
		s.overrideResponse(op.To, op.Call.Name, op.Command)
	case kind == history.StrayCall, kind == history.ReadCall && (needsName || hasAnswer):
		if err := s.checkStray(op); err != nil {
			return err
		}
		s.addCall(op.To, op.Command)
	}
	return nil
}

// serviceAt returns the name of the service at the host of a call, and adds it if it is new.
func (s *System) serviceAt(call route.RefusedConnection) string {
	place := scenario.Place{Host: call.Host}
	if call.Port != 80 && call.Port != 443 {
		place.Port = call.Port
	}
	for _, each := range s.described.Services.Entries {
		if slices.Contains(each.Value.Host, place) {
			return each.Name
		}
	}
	name := s.nameFor(place)
	yaml.Set(&s.described.Services, name, scenario.Service{Host: scenario.Places{place}})
	return name
}

// nameFor returns an unused name for a new service, such as partner for api.partner.co.uk.
func (s *System) nameFor(place scenario.Place) string {
	taken := slices.Concat(
		yaml.Names(s.described.Services),
		yaml.Names(s.described.Programs),
		yaml.Names(s.described.Databases),
	)
	taken = append(taken, yaml.Names(s.files.services)...)
	nameOf := func(text string) string { return nameFrom(s.secrets.Redact(text), "_") }
	if domain, err := publicsuffix.EffectiveTLDPlusOne(place.Host); err == nil && net.ParseIP(place.Host) == nil {
		if owner, _, _ := strings.Cut(domain, "."); !slices.Contains(taken, nameOf(owner)) {
			return nameOf(owner)
		}
	}
	name := nameOf(place.String())
	for number := 2; slices.Contains(taken, name); number++ {
		name = fmt.Sprint(nameOf(place.String()), "_", number)
	}
	return name
}

// addOpenAPIService adds a service from an --openapi argument, which is FILE or HOST=FILE.
func (s *System) addOpenAPIService(argument string) error {
	host, file, hasHost := strings.Cut(argument, "=")
	if !hasHost {
		file = argument
	}
	var service scenario.Service
	hosts, err := scenario.DescribedHosts(file)
	if err == nil && hasHost {
		hosts = make(scenario.Places, 1)
		hosts[0], err = scenario.ParsePlace(host)
		service.Host = hosts
	}
	if err == nil && len(hosts) == 0 {
		err = fmt.Errorf("it names no server. Say where your worker calls it:  --openapi api.example.com=%s", file)
	}
	if err == nil {
		file, err = relativeTo(s.Dir.home, file)
	}
	if err != nil {
		return fmt.Errorf("--openapi %s: %w", argument, err)
	}
	const httpsPort = 443 // a port must be given, or the mail server would match
	name := cmp.Or(scenario.BuiltInAt(hosts[0].Host, httpsPort), s.nameFor(hosts[0]))
	for _, each := range s.described.Services.Entries {
		if each.Value.OpenAPI.Value == file {
			return nil
		}
		if each.Value.Host.Match(hosts[0].Host, cmp.Or(hosts[0].Port, httpsPort)) {
			name = each.Name
		}
	}
	service.OpenAPI = text(file)
	yaml.Set(&s.described.Services, name, service)
	return nil
}

// stubKeyFor returns the key of the --answer stub that matches request, or "". An exact match wins, then the longest
// pattern.
func (s *System) stubKeyFor(request history.Command) (best string) {
	label, pattern := request.Label(), request.Verb+" "+history.PathPattern(request.Object)
	for _, key := range sortedSet(yaml.Names(s.answers)) {
		fits := entity.Matches(key, label) || entity.Matches(key, pattern)
		isBetter := key == label || best != label && len(key) > len(best)
		if fits && isBetter {
			best = key
		}
	}
	return best
}

// stubFor returns the response body that --answer configures for request, or "" if there is none.
func (s *System) stubFor(request history.Command) string {
	body, _ := yaml.Get(s.answers, s.stubKeyFor(request))
	return body
}

// IsStubbed reports whether the user has stubbed the response to op, with --answer or in system.yaml.
func (s *System) IsStubbed(op *history.Operation) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.isStubbed(op)
}

func (s *System) isStubbed(op *history.Operation) bool {
	service, _ := yaml.Get(s.described.Services, op.To)
	call, _ := yaml.Get(service.Calls, op.Call.Name)
	return call.IsStubbed() || s.stubFor(op.Command) != ""
}

// isListed reports whether the description itself has an entry for the call that op matched.
func (s *System) isListed(op *history.Operation) bool {
	service, _ := yaml.Get(s.described.Services, op.To)
	return slices.Contains(yaml.Names(service.Calls), op.Call.Name)
}

// applyStub sets the response of call to the --answer stub that matches request, if any.
func (s *System) applyStub(call *scenario.Call, request history.Command) {
	body := s.stubFor(request)
	if file, isFile := strings.CutPrefix(body, "@"); isFile {
		call.Answer, call.File = nil, text(file)
	} else if body != "" && (call.Answer == nil || call.Answer.Body.Data != body) {
		call.Answer, call.File = &scenario.Answer{Body: yaml.Value{Data: body}}, yaml.Text{}
		if !LooksLikeJSON(body) {
			yaml.Set(&call.Answer.Headers, "Content-Type", scenario.ContentType(request.Object, []byte(body)))
		}
	}
}

// LooksLikeJSON reports whether a stubbed response starts like a JSON object or array. It can't be validated until its
// placeholders are expanded.
func LooksLikeJSON(body string) bool { return strings.IndexAny(strings.TrimSpace(body), "{[") == 0 }

// overrideResponse applies an --answer stub to a named call. The call keeps its name and idempotency behavior.
func (s *System) overrideResponse(name, call string, request history.Command) {
	service, _ := yaml.Get(s.described.Services, name)
	if !slices.Contains(yaml.Names(service.Calls), call) {
		yaml.Set(&service.Calls, call, scenario.Call{})
		yaml.Set(&s.described.Services, name, service)
	}
	s.restub(name, slices.Index(yaml.Names(service.Calls), call), request)
}

// AddUnusedAnswers adds a call for each --answer that no run has needed, such as a lookup that only follows a lost
// reply. It returns a note for each.
func (s *System) AddUnusedAnswers() (notes []string, _ error) {
	err := s.change(func() error {
		for _, key := range yaml.Names(s.answers) {
			if s.usedStubs[key] {
				continue
			}
			note := "no run made the call of --answer '" + key + "'"
			if service := s.addAnswer(key); service != "" {
				notes = append(notes, note+", so it is assumed to go to the service "+service)
			} else {
				notes = append(notes, note+", so it is dropped. Write its method and its path without the host. "+
					"If only a fault leads to it, add it to the calls of its service in "+scenario.SystemFile)
			}
		}
		return nil
	})
	return notes, err
}

// addAnswer gives the response of an --answer to the service that it is most likely for, and returns the name of that
// service. It returns "" if several are as likely.
func (s *System) addAnswer(key string) string {
	method, path, _ := strings.Cut(key, " ")
	request := commandOf(method, path)
	called := items.Filter(s.current.Services.Entries, func(each serviceEntry) bool {
		return each.Name != scenario.MailName && slices.Contains(s.called, each.Name)
	})
	if !new(scenario.Call).SetMethod(method, scenario.Strings{path}) || !strings.HasPrefix(path, "/") {
		return ""
	}
	for _, isLikely := range []func(serviceEntry) bool{
		func(each serviceEntry) bool { return findCall(each.Value, request) >= 0 },
		func(each serviceEntry) bool { return hasFirstSegment(each.Value, path) },
		func(each serviceEntry) bool { return !IsBuiltIn(each.Name) },
		func(serviceEntry) bool { return true },
	} {
		likely := items.Filter(called, isLikely)
		if len(likely) != 1 {
			continue
		}
		if at := findCall(likely[0].Value, request); at >= 0 {
			s.overrideResponse(likely[0].Name, likely[0].Value.Calls.Entries[at].Name, request)
		} else {
			s.addCallAt(likely[0].Name, request, path)
		}
		return likely[0].Name
	}
	return ""
}

// hasFirstSegment reports whether the path of one of a service's calls begins with the same segment as path.
func hasFirstSegment(service scenario.Service, path string) bool {
	first := func(path string) string {
		segment, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
		return segment
	}
	return slices.ContainsFunc(service.Calls.Entries, func(call yaml.Entry[scenario.Call]) bool {
		_, paths := call.Value.Method()
		return len(paths) > 0 && first(paths[0]) == first(path)
	})
}

// restub gives the nth call of a service the --answer stub that matches request, if any. It replaces a response
// only once, since the requests of one call may match different stubs.
func (s *System) restub(name string, nth int, request history.Command) {
	service, _ := yaml.Get(s.described.Services, name)
	call, key := &service.Calls.Entries[nth], s.stubKeyFor(request)
	full := scenario.CallName(name, call.Name)
	if key != "" && !slices.Contains(s.restubbed, full) {
		s.applyStub(&call.Value, request)
		s.usedStubs[key], s.restubbed = true, append(s.restubbed, full)
	}
}

// addCall defines a call for request in the named service, unless one already matches.
func (s *System) addCall(name string, request history.Command) {
	path := history.PathPattern(request.Object)
	if s.secrets.Redact(request.Object) != request.Object {
		path = request.Object // keep the secret intact, so that it is replaced by a placeholder
	}
	s.addCallAt(name, request, path)
}

// addCallAt is like addCall, with an explicit path pattern.
func (s *System) addCallAt(name string, request history.Command, path string) {
	service, _ := yaml.Get(s.described.Services, name)
	if findCall(service, request) >= 0 {
		return
	}
	var call scenario.Call
	if !call.SetMethod(request.Verb, scenario.Strings{path}) { // HEAD requests need no definition
		return
	}
	s.applyStub(&call, request)
	if !call.IsRead() && !IsBuiltIn(name) {
		// It is unknown how this provider treats an idempotency key reused with a different body, so assume that it
		// succeeds.
		call.Key = &scenario.Key{Header: scenario.AnyKey, Reused: http.StatusOK}
	}
	withoutID := strings.TrimSuffix(strings.TrimSuffix(path, "/{id}"), "/{path_id}")
	base := strings.TrimLeft(fakes.CallNameFor(withoutID), "_")
	if base == "NAME" || base == "" || !strings.Contains(strings.ToLower(s.secrets.Redact(path)), base) {
		base = strings.ToLower(request.Verb)
	}
	callName, taken := base, slices.Concat(yaml.Names(service.Calls), s.inheritedCalls(name))
	for number := 2; slices.Contains(taken, callName); number++ {
		callName = fmt.Sprint(base, "_", number)
	}
	if call.IsStubbed() {
		s.restubbed = append(s.restubbed, scenario.CallName(name, callName))
	}
	yaml.Set(&service.Calls, callName, call)
	yaml.Set(&s.described.Services, name, service)
}

// inheritedCalls returns the names of the calls in a service's files. A generated call of the same name would replace
// one.
func (s *System) inheritedCalls(service string) []string {
	file, _ := yaml.Get(s.files.services, service)
	if !IsBuiltIn(service) {
		return yaml.Names(file.Calls)
	}
	return append(yaml.Names(file.Calls), yaml.Names(scenario.BuiltIn(service).Calls)...)
}

// findCall returns the index of the call in service that matches request, or -1.
func findCall(service scenario.Service, request history.Command) int {
	return slices.IndexFunc(service.Calls.Entries, func(each yaml.Entry[scenario.Call]) bool {
		method, paths := each.Value.Method()
		hasSamePattern := method == request.Verb && history.PathPattern(paths[0]) == history.PathPattern(request.Object)
		return hasSamePattern || matchesCall(each.Value, request)
	})
}

// addRefs links each read that --answer stubs to the mutating call that it looks up, through a shared field: for
// example, GET /sent?tag=receipt-7 to a POST with that tag. The fake then replaces ${count} in the stub with the number
// of matching calls.
func (s *System) addRefs(h history.History) {
	for _, read := range h.Operations {
		if read.Call == nil || read.Call.Kind != history.ReadCall || !s.isStubbed(read) {
			continue
		}
		service, _ := yaml.Get(s.described.Services, read.To)
		for _, write := range h.Calls(read.To) {
			if write.Call.Kind != history.RequestCall {
				continue
			}
			readField, writeField := sharedField(read, write)
			r, w := findCall(service, read.Command), findCall(service, write.Command)
			if readField != "" && r >= 0 && w >= 0 {
				calls := service.Calls.Entries
				calls[r].Value.Ref = cmp.Or(calls[r].Value.Ref, readField)
				calls[w].Value.Ref = cmp.Or(calls[w].Value.Ref, writeField)
			}
		}
	}
}

// commonValue matches values that many fields have: small numbers, and words such as "paid".
var commonValue = regexp.MustCompile(`^(\d{0,5}|[A-Za-z]*)$`)

// sharedField finds a value in a read's query string that is also a field of the call. For a common value, the names
// must match too. It returns the value's name in the read and in the call; both are empty if there is none.
func sharedField(read, call *history.Operation) (readField, callField string) {
	for _, readField := range sortedKeys(read.Call.Fields) {
		value := fmt.Sprint(read.Call.Fields[readField])
		if slices.Contains(strings.Split(read.Object, "/"), value) { // GET /customers/c-7 is about the customer
			continue
		}
		for _, callField := range sortedKeys(call.Call.Fields) {
			isEqual := fmt.Sprint(call.Call.Fields[callField]) == value
			if isEqual && (strings.EqualFold(readField, callField) || !commonValue.MatchString(value)) {
				return readField, callField
			}
		}
	}
	return "", ""
}

// InventsResponse reports whether the fake invents its response to op, because no stub or built-in behavior defines
// one.
func (s *System) InventsResponse(op *history.Operation) bool {
	call, _ := s.Loaded().Call(scenario.CallName(op.To, op.Call.Name))
	if op.Generates() { // the response format is known, but not the model's output
		return !s.IsStubbed(op)
	}
	return call.Answer == nil && call.File.Value == "" && !call.IsBuiltIn && !call.IsModeled()
}
