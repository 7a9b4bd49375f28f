package fakes

import (
	"maps"
	"slices"

	"lostreply/harness/scenario"
)

// Script says what happens to a service's calls in one scenario. Its keys are the names of the calls in system.yaml. A
// call that matches no entry is accepted, and gets its usual answer.
type Script map[string][]scenario.ScriptEntry

// selection stands for the calls that an entry of a script counts: all calls with a name, or only those with a key, a
// ref or both.
type selection struct {
	name string
	key  string // empty for any
	ref  string // empty for any
}

// countForScript counts a call in each selection that it belongs to. The caller holds the mutex.
func (s *Service) countForScript(call call) {
	for _, key := range slices.Compact([]string{"", call.Key}) {
		for _, ref := range slices.Compact([]string{"", call.Ref}) {
			s.countsForScript[selection{call.Name, key, ref}]++
		}
	}
}

// findEntry returns the first entry of the script that fits a call, or nil. The caller holds the mutex.
func (s *Service) findEntry(call call) *scenario.ScriptEntry {
	script := s.script[call.Name]
	for i := range script {
		entry := &script[i]
		matches := (entry.Key == "" || entry.Key == call.Key) && (entry.Ref == "" || entry.Ref == call.Ref)
		if matches && (entry.Request == 0 || entry.Request == s.countsForScript[selection{call.Name, entry.Key, entry.Ref}]) {
			return entry
		}
	}
	return nil
}

// Unused returns the entries of the script that have matched no call so far.
func (s *Service) Unused() []scenario.ScriptEntry {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var unused []scenario.ScriptEntry
	for _, call := range slices.Sorted(maps.Keys(s.script)) {
		for i := range s.script[call] {
			if entry := &s.script[call][i]; !s.used[entry] {
				unused = append(unused, *entry)
			}
		}
	}
	return unused
}
