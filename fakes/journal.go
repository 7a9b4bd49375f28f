package fakes

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/scenario"
)

// Journal returns a copy of the records of all calls so far, in the order of arrival.
func (s *Service) Journal() []Record {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	records := slices.Clone(s.journal)
	for i := range records {
		r := &records[i]
		current := s.gate.WithCurrentName(fault.Event{Worker: r.Worker, Incarnation: r.Incarnation})
		r.Worker, r.Incarnation = current.Worker, current.Incarnation
	}
	return records
}

// Table returns the journal as a table for checks. It has the calls with a name, or all calls if the name is empty.
func (s *Service) Table(call string) check.Table {
	records := s.Journal()
	if call != "" {
		records = slices.DeleteFunc(records, func(r Record) bool { return r.Call != call })
	}
	return TableOf(records)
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

// record writes a call into the journal. It returns the number of the new record, and the entry of the script that
// matches the call, or nil. One lock covers both, so that the journal and the script count calls in the same order.
func (s *Service) record(caller workerID, call call) (int, *scenario.ScriptEntry) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.kinds[call.kind]++
	record := Record{
		Number: len(s.journal) + 1, Kind: call.kind, Nth: s.kinds[call.kind], Call: call.name,
		Worker: caller.worker, Incarnation: caller.incarnation, Method: call.method, Path: call.path,
		Key: call.key, Ref: call.ref, Body: call.body, Fields: call.fields,
		Outcome: OutcomePending, Violation: call.violation,
	}
	if call.incomplete {
		record.Outcome = OutcomeIncomplete
	}
	entry := s.findEntry(call)
	if call.incomplete || call.violation != "" {
		entry = nil
	}
	if entry != nil {
		s.used[entry] = true
	}
	s.journal = append(s.journal, record)
	s.notify()
	return record.Number, entry
}

// recordRefusal records that net/http could not read what the worker sent, and is about to answer with the given status
// line. If the connection ended in the middle of the headers, the worker may have been killed, so that is not a
// violation.
func (s *Service) recordRefusal(caller workerID, line string, incomplete bool) {
	if incomplete {
		s.record(caller, call{kind: StrayRecord, incomplete: true})
		return
	}
	stray := call{kind: StrayRecord, violation: "the request is not valid HTTP/1.1; replied: " + line}
	number, _ := s.record(caller, stray)
	status := 0
	if words := strings.Fields(line); len(words) > 1 {
		status, _ = strconv.Atoi(words[1])
	}
	s.updateRecord(number, func(record *Record) { record.Outcome, record.Status = OutcomeReplied, status })
}

// updateRecord changes a record of the journal.
func (s *Service) updateRecord(number int, change func(*Record)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.journal[number-1])
	s.notify()
}
