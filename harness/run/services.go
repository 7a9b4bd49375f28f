package run

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"lostreply/fakes"
	"lostreply/harness/check"
	"lostreply/harness/fault"
	"lostreply/harness/report/story"
	"lostreply/harness/scenario"
)

// Service returns a service of the system. Its name must be valid: the loader has checked that.
func (fx *Fixture) Service(name string) *fakes.Service { return fx.services[name] }

// Journal returns the calls that a service received. The name is a service's or a call's, such as stripe or stripe.pay.
func (fx *Fixture) Journal(name string) check.Table {
	service, call, _ := strings.Cut(name, ".")
	return fx.services[service].Table(call)
}

// Journals returns the journal of each service, by its name.
func (fx *Fixture) Journals() map[string][]fakes.Record {
	journals := map[string][]fakes.Record{}
	for name, service := range fx.services {
		journals[name] = service.Journal()
	}
	return journals
}

// lostReplyOutcomes has the outcomes of calls whose reply did not arrive because of the service's script.
var lostReplyOutcomes = map[string]bool{
	fakes.OutcomeTruncated: true, fakes.OutcomeStalled: true, fakes.OutcomeHung: true, fakes.OutcomeReset: true,
}

// StoryCalls returns the calls that arrived at services, in the form that stories use.
func (fx *Fixture) StoryCalls() []story.Call {
	var calls []story.Call
	for _, service := range slices.Sorted(maps.Keys(fx.services)) {
		displayName := fx.system.ServiceName(service)
		for _, record := range fx.services[service].Journal() {
			call := story.Call{
				Worker: record.Worker, Incarnation: record.Incarnation, Service: displayName, Key: record.Key,
				Accepted: record.Accepted, Replayed: record.Replayed, Request: record.Ref + "\n" + record.Body,
				Refused: scenario.Status(record.Status).Refusal(), Reply: record.Reply,
				ReplyLost: lostReplyOutcomes[record.Outcome],
			}
			if record.Call != "" {
				call.Name = scenario.CallName(service, record.Call)
			}
			if definition, _ := fx.system.Call(call.Name); len(definition.Says) == 2 {
				call.Does, call.Done = definition.Says[0], definition.Says[1]
			}
			calls = append(calls, call)
		}
	}
	return calls
}

// Notes returns a note for each read whose reply a fake had to guess, because system.yaml has no such call.
func (fx *Fixture) Notes() []string {
	var notes []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(fx.unchangedFiles))) {
		notes = append(notes, "no program of this run has changed "+name)
	}
	for _, name := range slices.Sorted(maps.Keys(fx.services)) {
		for _, record := range fx.services[name].Journal() {
			if record.Kind != fakes.ReadRecord || record.Call != "" {
				continue
			}
			prefix := fmt.Sprintf("%s replied to %s %s with ", name, record.Method, record.Path)
			isNoted := func(note string) bool { return strings.HasPrefix(note, prefix) }
			if !slices.ContainsFunc(notes, isNoted) {
				notes = append(notes, prefix+check.Shorten(record.Reply)+": this is a guess. If the worker needs "+
					"more, add the call to the service's calls")
			}
		}
	}
	return notes
}

// UnusedScriptEntries returns a line for each script entry that no call has used. It helps to explain why a step timed
// out: the worker's call may not match the entry.
func (fx *Fixture) UnusedScriptEntries() []string {
	var lines []string
	for _, why := range fx.unusedScriptEntries() {
		lines = append(lines, fmt.Sprintf("%s:%d: %s", why.At.File, why.At.Line, why.Reason))
	}
	return lines
}

func (fx *Fixture) unusedScriptEntries() []Inconclusive {
	var reasons []Inconclusive
	calls := fx.requestNames(func(e fault.Event) bool { return e.Kind == fault.Call })
	for _, script := range fx.scenario.Services.Entries {
		service, _, _ := strings.Cut(script.Name, ".")
		unused := fx.services[service].Unused()
		for _, entry := range script.Value {
			if slices.ContainsFunc(unused, func(other scenario.ScriptEntry) bool { return other.At == entry.At }) {
				reasons = append(reasons, Inconclusive{At: entry.At, Reason: fmt.Sprintf(
					"no call matched this entry of %s; calls received: %s", script.Name, calls)})
			}
		}
	}
	return reasons
}
