package fakes

import "lostreply/harness/scenario"

// selection stands for the calls that an entry of a script counts: all calls with a name, or only those with a key, a
// ref or both.
type selection struct {
	name string
	key  string // empty for any
	ref  string // empty for any
}

// selections returns all selections that a call belongs to.
func (c call) selections() []selection {
	all := []selection{{name: c.name}}
	if c.key != "" {
		all = append(all, selection{name: c.name, key: c.key})
	}
	if c.ref != "" {
		all = append(all, selection{name: c.name, ref: c.ref})
	}
	if c.key != "" && c.ref != "" {
		all = append(all, selection{name: c.name, key: c.key, ref: c.ref})
	}
	return all
}

// findEntry counts a call, and returns the first entry of the script that fits. It returns nil
// if none fits. The caller holds the mutex.
func (s *Service) findEntry(call call) *scenario.ScriptEntry {
	for _, selection := range call.selections() {
		s.counts[selection]++
	}
	script := s.script[call.name]
	for i := range script {
		entry := &script[i]
		matches := (entry.Key == "" || entry.Key == call.key) && (entry.Ref == "" || entry.Ref == call.ref)
		if matches && (entry.Request == 0 ||
			s.counts[selection{name: call.name, key: entry.Key, ref: entry.Ref}] == entry.Request) {
			return entry
		}
	}
	return nil
}
