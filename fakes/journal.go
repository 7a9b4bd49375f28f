package fakes

import (
	"net/http"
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

// Table returns the journal as a table for checks. It has only the calls with the given name, or all if that is empty.
func (s *Service) Table(call string) check.Table {
	records := s.Journal()
	if call != "" {
		records = slices.DeleteFunc(records, func(r Record) bool { return r.Call != call })
	}
	return TableOf(records)
}

// writeJournal replies to a program that reads the journal, at the path that `log` in system.yaml names. The JSON is
// {"service": NAME, "records": [{COLUMN: VALUE, …}, …]}, with the columns of JournalColumns.
func (s *Service) writeJournal(w http.ResponseWriter) {
	table := s.Table("")
	records := make([]map[string]any, len(table.Rows))
	for i, row := range table.Rows {
		records[i] = make(map[string]any, len(row))
		for j, column := range table.Columns {
			records[i][column] = row[j]
		}
	}
	w.Header()["Date"] = nil
	w.Header().Set("Content-Type", "application/json")
	_, _ = w.Write(mustMarshal(map[string]any{"service": s.name, "records": records}))
}

// record writes a call into the journal. It returns the number of the new record, and the entry of the script that
// matches the call, or nil. One lock covers both, so that the journal and the script count calls in the same order.
func (s *Service) record(caller fault.WorkerID, call call) (int, *scenario.ScriptEntry) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.countsByKind[call.kind]++
	record := Record{
		Number: len(s.journal) + 1, Kind: call.kind, Nth: s.countsByKind[call.kind], Call: call.name,
		Worker: caller.Worker, Incarnation: caller.Incarnation, Method: call.method, Path: call.path,
		Key: call.key, Ref: call.ref, Body: call.body, Fields: call.fields,
		Outcome: OutcomePending, Violation: call.violation, KeyHeader: call.keyHeader,
	}
	if call.incomplete {
		record.Outcome = OutcomeIncomplete
	}
	s.journal = append(s.journal, record)
	s.countForScript(call)
	entry := s.findEntry(call)
	if entry == nil || call.incomplete || call.violation != "" {
		return record.Number, nil
	}
	s.used[entry] = true
	return record.Number, entry
}

// recordRefusal records that net/http could not read what the worker sent, and is about to reply with this status
// line. Incomplete headers are not a violation: the worker may have been killed while it was writing.
func (s *Service) recordRefusal(caller fault.WorkerID, line string, incomplete bool) {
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

func (s *Service) updateRecord(number int, change func(*Record)) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	change(&s.journal[number-1])
}
