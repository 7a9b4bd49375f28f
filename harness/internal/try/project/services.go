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
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
	"lostreply/harness/internal/runner/route"
	"lostreply/harness/internal/try/plan"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// AddCalls adds to the description the stores, services and calls that a run used and that are not listed yet.
// hasTables means that the setup created tables in the main database, which confirms its kind. isDiscovering is true
// during a job's first fault-free runs.
func (s *System) AddCalls(
	h history.History,
	refused []route.RefusedConnection,
	hasTables, isDiscovering bool,
	say func(string, ...any),
) error {
	var warnings []string
	err := s.change(func() error {
		if err := s.checkHTTPDatabases(h); err != nil {
			return err
		}
		usesMain := func(op *history.Operation) bool { return op.To == plan.MainDatabase }
		s.isMainUsed = s.isMainUsed || hasTables || h.Any(usesMain)
		hasRequest := func(call route.RefusedConnection) bool { return call.Request.Verb != "" }
		for _, call := range withoutPortChecks(refused) {
			if err := s.addRefused(call, slices.ContainsFunc(refused, hasRequest), isDiscovering); err != nil {
				return err
			}
			if name := call.NeedsSidecar(); name != "" {
				place := scenario.Place{Host: call.Host, Port: call.Port}
				warning := fmt.Sprintf("your worker connects to %s at %s, which `try` can't run.\n"+
					"If the job needs it: %s", name, place, route.SidecarAdvice)
				warnings, s.LastAdvice = append(warnings, warning), "\nBut "+warning
			}
		}
		for _, op := range h.Operations {
			if !slices.Contains(s.called, op.To) {
				s.called = append(s.called, op.To)
			}
			if err := s.addReceived(op, isDiscovering); err != nil {
				return err
			}
		}
		s.addRefs(h)
		return nil
	})
	for _, each := range warnings {
		say("%s", strings.ReplaceAll(each, "\n", "\n       "))
	}
	return err
}

// addRefused adds the store or fake that a refused connection was meant for, or else adds its address to `ignore`.
// startsOver means that the run was aborted at a call without a fake, and will be repeated.
func (s *System) addRefused(call route.RefusedConnection, startsOver, isDiscovering bool) error {
	place := scenario.Place{Host: call.Host, Port: call.Port}
	switch {
	case call.Distrust != "":
		return NeedsInputf("TLS to %s failed; the worker probably rejects lostreply's certificate: %s\n"+
			"If the job does not need it, add:  --ignore %[1]s", place, call.Distrust)
	case call.Installs() != "":
		s.LastAdvice = fmt.Sprintf("\nYour worker can't reach %s here. If it needs packages from there, "+
			"run `%s` first", call.Host, call.Installs())
		if !s.described.Ignore.Match(call.Host, call.Port) { // the program may only be checking for updates
			s.described.Ignore = append(s.described.Ignore, place)
		}
	case call.Store != nil:
		s.addStore(call, isDiscovering)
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
			return err
		}
		s.addCall(s.serviceAt(call), call.Request)
		s.usedStubs[s.stubKeyFor(call.Request)] = true // no run sees the call if only the setup makes it
	case startsOver:
		// Aborting the run may have closed this connection, such as a retry or an alert, before its request was sent.
		// The next run shows whether the address matters.
	case !s.described.Ignore.Match(call.Host, call.Port): // not HTTP, so no fake can be generated
		s.described.Ignore = append(s.described.Ignore, place)
	}
	return nil
}

// addReceived adds a definition for a call that a fake received, if the call is still unnamed or lacks its --answer
// stub.
func (s *System) addReceived(op *history.Operation, isDiscovering bool) error {
	if op.Call == nil || op.Call.Outcome == history.Incomplete || op.Verb == "" {
		return nil
	}
	s.usedStubs[s.stubKeyFor(op.Command)] = true
	hasAnswer := s.stubFor(op.Command) != ""
	needsName := len(op.Names) == 0 && isDiscovering // faults can only target named calls
	switch kind := op.Call.Kind; {
	case hasAnswer && (kind == history.RequestCall || s.isInServiceFile(op) || s.isListed(op)):
		s.overrideResponse(op)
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
	nameOf := func(text string) string { return plan.NameFrom(s.secrets.Redact(text), "_") }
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
	label, pattern := request.Label(), request.Verb+" "+planner.PathPattern(request.Object)
	for _, key := range sortedSet(yaml.Names(s.described.Try.Answers)) {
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
	body, _ := yaml.Get(s.described.Try.Answers, s.stubKeyFor(request))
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

// Stubs returns the keys of the --answer stubs that a call has matched, and of the others.
func (s *System) Stubs() (used, unused []string) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, key := range sortedSet(yaml.Names(s.described.Try.Answers)) {
		if s.usedStubs[key] {
			used = append(used, key)
		} else {
			unused = append(unused, key)
		}
	}
	return used, unused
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
func (s *System) overrideResponse(op *history.Operation) {
	service, _ := yaml.Get(s.described.Services, op.To)
	if !s.isListed(op) {
		yaml.Set(&service.Calls, op.Call.Name, scenario.Call{})
		yaml.Set(&s.described.Services, op.To, service)
	}
	s.restub(op.To, slices.Index(yaml.Names(service.Calls), op.Call.Name), op.Command)
}

// restub gives the nth call of a service the --answer stub that matches request, if any. Only a flag replaces a
// response that the call has, and only once, since the requests of one call may match different stubs.
func (s *System) restub(name string, nth int, request history.Command) {
	service, _ := yaml.Get(s.described.Services, name)
	call, key := &service.Calls.Entries[nth], s.stubKeyFor(request)
	full := scenario.CallName(name, call.Name)
	mayReplace := slices.Contains(s.givenStubs, key) && !slices.Contains(s.restubbed, full)
	if key != "" && (mayReplace || !call.Value.IsStubbed()) {
		s.applyStub(&call.Value, request)
		s.usedStubs[key], s.restubbed = true, append(s.restubbed, full)
	}
}

// addCall defines a call for request in the named service, unless one already matches.
func (s *System) addCall(name string, request history.Command) {
	path := planner.PathPattern(request.Object)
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
	if !call.IsRead() && !plan.IsBuiltIn(name) {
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
	if !plan.IsBuiltIn(service) {
		return yaml.Names(file.Calls)
	}
	return append(yaml.Names(file.Calls), yaml.Names(scenario.BuiltIn(service).Calls)...)
}

// findCall returns the index of the call in service that matches request, or -1.
func findCall(service scenario.Service, request history.Command) int {
	return slices.IndexFunc(service.Calls.Entries, func(each yaml.Entry[scenario.Call]) bool {
		method, paths := each.Value.Method()
		hasSamePattern := method == request.Verb && planner.PathPattern(paths[0]) == planner.PathPattern(request.Object)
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

// IsAbout reports whether read looks up the effect of call. Either the paths match (GET /charges and POST /charges), or
// the two share a field (GET /sent?tag=receipt-7 and a POST with Tag: receipt-7). For built-in services only the path
// counts, because unrelated calls often share a field such as the customer.
func IsAbout(read, call *history.Operation) bool {
	readField, _ := sharedField(read, call)
	sharesPath := read.Object == call.Object || strings.HasPrefix(read.Object, call.Object+"/")
	return sharesPath || readField != "" && !plan.IsBuiltIn(call.To)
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
	if asksModel(op) { // the response format is known, but not the model's output
		return !s.IsStubbed(op)
	}
	return call.Answer == nil && call.File.Value == "" && !call.IsBuiltIn && !call.IsModeled()
}

func asksModel(op *history.Operation) bool { return op.To == "openai" || op.To == "anthropic" }

// IsInventedRead reports whether op is, or may be, a read whose response was invented: neither stubbed by the user nor
// derived from earlier calls.
func (s *System) IsInventedRead(op *history.Operation) bool {
	if op.Call == nil || op.To == scenario.MailName || op.Call.Recalled || s.IsStubbed(op) {
		return false
	}
	call, _ := s.Loaded().Call(scenario.CallName(op.To, op.Call.Name))
	if call.IsBuiltIn || call.IsModeled() || asksModel(op) {
		return op.Call.Kind == history.ReadCall || s.InventsResponse(op)
	}
	soundsLikeRead := call.Does == "" && classify.MayRead(op.Object)
	mayRead := op.Call.Kind == history.ReadCall || op.Access == history.Reads || soundsLikeRead
	return mayRead && s.InventsResponse(op)
}
