package fakes

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
)

// ErrClosed means that the service has been closed, so no worker can call it any more.
var ErrClosed = errors.New("the service is closed")

// Service is the fake of one service in one run. All its methods are safe for concurrent use.
type Service struct {
	name        string
	displayName string
	logPath     string
	endpoints   []endpoint
	procedures  []protoreflect.MethodDescriptor
	script      Script
	gate        *fault.Gate

	mutex             sync.Mutex // guards the fields below
	arrivals, effects int
	arrivalsByKind    map[history.CallKind]int
	countsForScript   map[selection]int
	used              map[*scenario.ScriptEntry]bool // entries of the script that matched a call
	lastIDs           map[string]int                 // the number in the last new id, by its prefix
	acceptances       map[string]acceptance          // by idempotency key
	idsByRef          map[string][]string
	objects           map[string]map[string]any // the fields of the last reply, by id
	servers           map[history.WorkerID]*Server
	closed            bool
}

// endpoint is a call of system.yaml, prepared for matching.
type endpoint struct {
	name     string
	call     scenario.Call
	method   string
	patterns []*regexp.Regexp
}

// New makes a service that replies as system.yaml and the script say, and whose calls pass the gate. The definition and
// the script must be valid: see scenario.ValidateService and scenario.ValidateScript. The service must be closed.
func New(name string, definition scenario.Service, script Script, gate *fault.Gate) *Service {
	s := &Service{
		name: name, displayName: definition.DisplayName(name), logPath: definition.Log,
		procedures: definition.Proto.Methods, script: script, gate: gate,
		arrivalsByKind: map[history.CallKind]int{}, countsForScript: map[selection]int{}, used: map[*scenario.ScriptEntry]bool{},
		lastIDs: map[string]int{}, acceptances: map[string]acceptance{}, idsByRef: map[string][]string{},
		objects: map[string]map[string]any{}, servers: map[history.WorkerID]*Server{},
	}
	for _, entry := range definition.Calls.Entries {
		method, _ := entry.Value.Method()
		s.endpoints = append(s.endpoints, endpoint{entry.Name, entry.Value, method, entry.Value.Patterns()})
	}
	return s
}

// Close closes the servers of all workers.
func (s *Service) Close() {
	s.mutex.Lock()
	s.closed = true
	servers := slices.Collect(maps.Values(s.servers))
	s.mutex.Unlock()
	for _, server := range servers {
		server.Close()
	}
}
