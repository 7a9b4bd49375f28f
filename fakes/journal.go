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
func (c *Service) Journal() []Record {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	records := slices.Clone(c.journal)
	for i := range records {
		r := &records[i]
		by := c.gate.WithCurrentName(fault.Event{Worker: r.Worker, Incarnation: r.Incarnation})
		r.Worker, r.Incarnation = by.Worker, by.Incarnation
	}
	return records
}

// Table returns the journal as a table for checks. It has the calls with a name, or all calls if the name is empty.
func (c *Service) Table(call string) check.Table {
	records := c.Journal()
	if call != "" {
		records = slices.DeleteFunc(records, func(r Record) bool { return r.Call != call })
	}
	return TableOf(records)
}

// Unused returns the entries of the script that have matched no call so far.
func (c *Service) Unused() []scenario.Entry {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	var unused []scenario.Entry
	for _, call := range slices.Sorted(maps.Keys(c.script)) {
		for i := range c.script[call] {
			if entry := &c.script[call][i]; !c.used[entry] {
				unused = append(unused, *entry)
			}
		}
	}
	return unused
}

// record writes a call into the journal. It returns the number of the new record, and the entry of the script that
// matches the call, or nil. One lock covers both, so that the journal and the script count calls in the same order.
func (c *Service) record(by workerID, call call) (int, *scenario.Entry) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.kinds[call.kind]++
	record := Record{
		Number: len(c.journal) + 1, Kind: call.kind, Nth: c.kinds[call.kind], Call: call.name,
		Worker: by.worker, Incarnation: by.incarnation, Method: call.method, Path: call.path,
		Key: call.key, Ref: call.ref, Body: call.body, Fields: call.fields,
		Outcome: OutcomePending, Violation: call.violation,
	}
	if call.incomplete {
		record.Outcome = OutcomeIncomplete
	}
	entry, number := c.findEntry(call)
	if call.incomplete || call.violation != "" {
		entry = nil
	}
	if entry != nil {
		c.used[entry] = true
		record.Entry = number
	}
	c.journal = append(c.journal, record)
	c.notify()
	return record.Number, entry
}

// noteRefusal records that net/http could not read what the worker sent, and is about to answer with the given status
// line. If the connection ended in the middle of the headers, the worker may have been killed, so that is not a
// violation.
func (c *Service) noteRefusal(by workerID, line string, incomplete bool) {
	if incomplete {
		c.record(by, call{kind: StrayRecord, incomplete: true})
		return
	}
	stray := call{kind: StrayRecord, violation: "the request is not valid HTTP/1.1; replied: " + line}
	number, _ := c.record(by, stray)
	status := 0
	if words := strings.Fields(line); len(words) > 1 {
		status, _ = strconv.Atoi(words[1])
	}
	c.note(number, func(record *Record) { record.Outcome, record.Status = OutcomeAnswered, status })
}

// note changes a record of the journal.
func (c *Service) note(number int, change func(*Record)) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	change(&c.journal[number-1])
	c.notify()
}
