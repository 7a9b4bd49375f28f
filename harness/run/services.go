package run

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/store"
)

// Notes returns what a reader should know, although it fails no check.
func (fx *Fixture) Notes() []string {
	var notes []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(fx.Files.unchanged))) {
		notes = append(notes, "no program of this run has changed "+name)
	}
	return append(notes, guessedReplies(fx.History(), fx.system)...)
}

// guessedReplies returns a note for each read whose reply a fake had to guess, because system.yaml has no such call.
func guessedReplies(h history.History, system *scenario.System) []string {
	var notes []string
	for _, name := range slices.Sorted(slices.Values(system.Services.Names())) {
		for _, op := range h.Calls(name) {
			if op.Call.Kind != history.ReadCall || op.Call.Name != "" {
				continue
			}
			prefix := fmt.Sprintf("%s replied to %s with ", name, op.Label())
			isNoted := func(note string) bool { return strings.HasPrefix(note, prefix) }
			if !slices.ContainsFunc(notes, isNoted) {
				notes = append(notes, prefix+check.Shorten(op.Call.Reply)+": this is a guess. If the worker needs "+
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
	calls := requestNames(fx.History().Where(func(op *history.Operation) bool { return op.Kind == history.ServiceCall }))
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

// SkipIDs moves each sequence of ids on by count, in the stores and in the fakes.
func SkipIDs(ctx context.Context, fx *Fixture, count int) (err error) {
	for _, service := range fx.services {
		service.SkipIDs(count)
	}
	fx.Time.During(ctx, func(during context.Context) {
		for name, each := range fx.Stores.byName {
			if sequences, has := each.(store.Sequences); has && err == nil {
				if err = sequences.SkipIDs(during, count); err != nil {
					err = fmt.Errorf("move the sequences of %s: %w", name, err)
				}
			}
		}
	})
	return err
}

// Waits returns fakes.Service.Waits for all services.
func Waits(fx *Fixture) (all []time.Duration) {
	for _, service := range fx.services {
		all = append(all, service.Waits()...)
	}
	return all
}
