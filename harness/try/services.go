package try

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/fakes"
	"lostreply/harness/history"
	"lostreply/harness/run"
	"lostreply/harness/sandbox/secret"
	"lostreply/harness/scenario"
	"lostreply/harness/store/redis"
)

// addNewServices adds the services and calls that a run used, and that system.yaml does not list yet. If anything
// changes, loadedSystem returns a new pointer, so callers can tell. Several runs may call this at the same time.
func (t *trial) addNewServices(r *observation) error {
	t.mutex.Lock()
	defer t.mutex.Unlock()
	old := t.system.text()
	for _, call := range r.refusedCalls {
		address := net.JoinHostPort(call.Host, strconv.Itoa(int(call.Port)))
		t.warnUnsupported(call, address)
		readyMade := scenario.ReadyMadeAt(call.Host, call.Port)
		switch {
		case readyMade != "" && call.Distrust == "":
			t.serviceNamed(readyMade, "")
		case call.Store == redis.Kind:
			t.system.redis = true
		case call.Distrust != "":
			return needsInputf("TLS to %s failed; the worker probably rejects lostreply's certificate: %s",
				address, call.Distrust)
		case call.Installs() != "":
			return needsInputf("the worker tries to download packages from %s, which it can't reach here.\n"+
				"Run `%s` first, and try again", call.Host, call.Installs())
		case call.Request.Verb == "": // it does not speak HTTP
			if !slices.Contains(t.system.ignored, address) { // it was refused, and will be again
				t.system.ignored = append(t.system.ignored, address)
			}
		default:
			s := t.serviceNamed(nameFrom(t.secrets.Conceal(serviceNameOf(call)), "_"), hostOf(call))
			s.add(call.Request.Verb, call.Request.Object, call.Key, t.Answers, t.secrets)
		}
	}
	for i := range t.system.services {
		s := &t.system.services[i]
		for _, record := range r.calls[s.name] {
			if isUnknown(record) || t.Answers[readLabel(record)] != "" {
				s.add(record.Verb, record.Object, record.Call.KeyHeader, t.Answers, t.secrets)
			}
		}
		s.findRefs(r.calls[s.name])
	}
	if t.system.text() == old {
		return nil
	}
	var err error
	t.loaded, err = t.system.save(t.Folder, t.secrets)
	return err
}

// unsupported lists queues and databases that try can't run, by their usual port or the first part of their host.
var unsupported = map[string]string{
	"5671": "RabbitMQ", "5672": "RabbitMQ", "9092": "Kafka", "4222": "NATS", "1883": "MQTT", "7233": "Temporal",
	"3306": "MySQL", "27017": "MongoDB", "sqs": "Amazon SQS", "pubsub": "Google Pub/Sub",
}

// warnUnsupported warns if a worker connects to an unsupported server. The worker may not need it, so try goes on.
func (t *trial) warnUnsupported(call run.RefusedConnection, address string) {
	first, _, _ := strings.Cut(call.Host, ".")
	name := cmp.Or(unsupported[strconv.Itoa(int(call.Port))], unsupported[first])
	if name != "" && !slices.Contains(t.system.ignored, address) {
		t.say("your worker connects to %s at %s, which `try` can't run.\n"+
			"       If its jobs come from there, write a scenario: see \"Other protocols\" in docs/LIMITS.md", name, address)
	}
}

// serviceNamed returns the service with a name, and adds it if it is new.
func (t *trial) serviceNamed(name, host string) *service {
	at := slices.IndexFunc(t.system.services, func(s service) bool { return s.name == name })
	if at < 0 {
		at = len(t.system.services)
		t.system.services = append(t.system.services, service{name: name, host: host})
	}
	return &t.system.services[at]
}

// idInPath matches an id in a path: it differs from call to call.
var idInPath = regexp.MustCompile(`/(\d+|[0-9a-fA-F]{8}-[0-9a-fA-F-]{27}|[A-Za-z]+[_-][A-Za-z0-9]{6,})(/|$)`)

// pathPattern turns /charges/17 into /charges/{id}.
func pathPattern(path string) string { return idInPath.ReplaceAllString(path, "/{id}$2") }

// serviceOf returns stripe for the call stripe.pay.
func serviceOf(call string) string {
	service, _, _ := strings.Cut(call, ".")
	return service
}

func isReadyMade(service string) bool { return slices.Contains(scenario.ReadyMadeNames(), service) }

// defaultKeyHeader is the header in which most services expect an idempotency key:
// https://datatracker.ietf.org/doc/draft-ietf-httpapi-idempotency-key-header.
const defaultKeyHeader = "Idempotency-Key"

// add adds a call to a service, unless the service has it.
func (s *service) add(method, path, key string, answers map[string]string, secrets *secret.Set) {
	if s.find(method, path) != nil {
		return
	}
	if key == "" && method != http.MethodGet && method != http.MethodHead {
		key = defaultKeyHeader // the worker may send a key in later calls
	}
	name := fakes.CallNameFor(path)
	if last := path[strings.LastIndex(path, "/")+1:]; !strings.HasSuffix(secrets.Conceal(path), last) {
		name = strings.ToLower(method) // the path ends with a secret
	}
	added := call{name: name, method: method, path: pathPattern(path), key: key}
	added.answer = cmp.Or(answers[method+" "+added.path], answers[method+" "+path])
	for number := 2; slices.ContainsFunc(s.calls, func(c call) bool { return c.name == added.name }); number++ {
		added.name = fmt.Sprintf("%s_%d", name, number)
	}
	s.calls = append(s.calls, added)
}

// find returns a call of the service, or nil.
func (s *service) find(method, path string) *call {
	path = pathPattern(path)
	at := slices.IndexFunc(s.calls, func(c call) bool { return c.method == method && c.path == path })
	if at < 0 {
		return nil
	}
	return &s.calls[at]
}

// findRefs finds the field that links reads to calls, so that the fake can count the matching effects for ${count}.
func (s *service) findRefs(records []*history.Operation) {
	isRead := func(r *history.Operation) bool { return r.Call.Kind == history.ReadCall }
	others := slices.DeleteFunc(slices.Clone(records), isRead) // few, even if the worker polls
	for _, read := range records {
		for _, record := range others {
			readField, callField := sharedField(read, record)
			readCall, writeCall := s.find(read.Verb, read.Object), s.find(record.Verb, record.Object)
			if isRead(read) && readField != "" && readCall != nil && writeCall != nil {
				readCall.ref, writeCall.ref = cmp.Or(readCall.ref, readField), cmp.Or(writeCall.ref, callField)
			}
		}
	}
}

func hostOf(call run.RefusedConnection) string {
	if call.Port == 80 || call.Port == 443 {
		return call.Host
	}
	return net.JoinHostPort(call.Host, strconv.Itoa(int(call.Port)))
}

// serviceNameOf is the word that names a service in system.yaml: partner for api.partner.example.
func serviceNameOf(call run.RefusedConnection) string {
	parts := strings.Split(call.Host, ".")
	if net.ParseIP(call.Host) != nil || len(parts) == 1 {
		return hostOf(call)
	}
	return parts[len(parts)-2]
}

// isUnknown reports whether a fake did not know a call. A call that was cut off by a crash does not count.
func isUnknown(call *history.Operation) bool {
	return call.Call.Kind == history.StrayCall && call.Call.Outcome != history.Incomplete
}
