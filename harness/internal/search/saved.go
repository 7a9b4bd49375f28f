package search

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"lostreply/harness/internal/cache"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/known"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/prepare"
	"lostreply/harness/realtime"
)

// This file keeps two things in the cache from one search to the next. The checkpoint has its outcomes, which only
// --continue reads. The memory has the faults that failed, and only changes the order of runs.

// checkpoint is what --continue needs.
type checkpoint struct {
	Build string    // see Options.Build
	Day   known.Day // see report.Result
	Stamp prepare.Stamp
	// Version and System are checksums of the scenario and of system.yaml, which the stamp leaves out.
	Version, System string
	Trials          map[string]*Trial // those that have run, by their ID
	Began           time.Time         // the real time at which the first part of the search began
}

// ErrChanged is wrapped by the error of [Runner.Resume].
var ErrChanged = errors.New("can't continue")

// checkpointInterval limits how much work is lost if lostreply itself is killed.
const checkpointInterval = 5 * time.Second

// fileFor returns the path of a file in the cache for this scenario and some further keys.
func (x *search) fileFor(keys ...any) string {
	file, _ := filepath.Abs(x.scenario.File)
	return cache.FileFor(x.executor.CacheDir(), "searches", file, x.scenario.Name(), keys)
}

func (x *search) checkpointFile() string {
	return x.fileFor(x.executor.VariantOf(x.scenario), x.options.Only, x.options.Skip, x.options.Shard)
}

// newCheckpoint returns an empty checkpoint for the files as they are now, without a stamp.
func (x *search) newCheckpoint() checkpoint {
	system, _ := input.ReadFile(x.scenario.System.File) // it has just been loaded
	return checkpoint{
		Version: fmt.Sprint(x.scenario.Version, len(x.state.Checks)), System: fmt.Sprintf("%x", sha256.Sum256(system)),
		Build: x.options.Build, Day: x.state.Header.Day, Trials: map[string]*Trial{}, Began: realtime.Now(),
	}
}

// readCheckpoint returns the checkpoint of the last search with these options, or one without Trials if there is none.
func (x *search) readCheckpoint(ctx context.Context) (checkpoint, error) {
	if isOfOtherBuild(x.checkpointFile(), x.options.Build) {
		return checkpoint{}, fmt.Errorf("%w %s, because another build of lostreply has begun it: run it without --continue",
			ErrChanged, x.scenario.Name())
	}
	var saved checkpoint
	if !cache.ReadJSON(x.checkpointFile(), &saved) {
		return checkpoint{}, nil
	}
	now, changed := x.newCheckpoint(), x.executor.WhatChanged(ctx, saved.Stamp, x.scenario.System)
	if saved.System != now.System {
		changed = "the file " + x.scenario.System.File
	} else if saved.Version != now.Version {
		changed = "the file " + x.scenario.File
	}
	if changed != "" {
		return checkpoint{}, fmt.Errorf("%w %s, because %s has been modified: run it without --continue", ErrChanged,
			x.scenario.Name(), changed)
	}
	return saved, nil
}

// isOfOtherBuild reads only the Build of a checkpoint, since another build may save the rest in another form.
func isOfOtherBuild(file, build string) bool {
	var header struct{ Build string }
	return cache.ReadJSON(file, &header) && header.Build != build
}

// resume gives the trials the outcomes that an earlier part of the search has saved. A saved failure always counts, even
// if its fault has passed since, or if chance has left it out of this plan. It returns how many it has taken over.
func (s *State) resume(saved map[string]*Trial) (kept int) {
	for _, id := range slices.Sorted(maps.Keys(saved)) {
		earlier := saved[id]
		if !s.isValidTrial(earlier) || !earlier.isFinal() || s.needsTimersNow(earlier) {
			continue
		}
		at := slices.IndexFunc(s.Trials, func(t *Trial) bool { return t.ID == id })
		switch hasFailed := earlier.Outcome == report.FaultFailed; {
		case at < 0 && hasFailed:
			s.Trials = append(s.Trials, earlier)
			kept++
		case at < 0:
		case s.Trials[at].Outcome == report.FaultFailed:
			s.Trials[at].Judgment, _ = s.combine(s.Trials[at], s.Trials[at].Judgment, earlier.Judgment)
		case s.Trials[at].lacksVerdict() && !s.hasNewFailure(s.Trials[at], earlier.Judgment):
			// Planning has run it again without a verdict, so this plan lacks the faults that follow it.
		case hasFailed, s.Trials[at].Outcome == report.FaultNotRun:
			s.Trials[at].Judgment = earlier.Judgment
			kept++
		}
	}
	return kept
}

func (r Judgment) lacksVerdict() bool {
	return r.Outcome == report.FaultInconclusive || r.Outcome == report.FaultNotInjected
}

// saveCheckpoint needs x.mutex while runs are in progress.
func (x *search) saveCheckpoint() {
	if !x.options.SavesCheckpoints {
		return
	}
	for _, t := range x.state.Trials {
		if t.Outcome != report.FaultNotRun {
			x.checkpoint.Trials[t.ID] = t
		}
	}
	x.savedAt = realtime.Now()
	cache.WriteJSON(x.checkpointFile(), x.checkpoint)
}

// remembered is a fault that has failed.
type remembered struct{ ID, Group string }

// failuresFirst moves the faults that failed last time to the front of an order. After a fix, a statement often has
// another address, so the faults of the same group follow.
func (x *search) failuresFirst(order []*Trial) []*Trial {
	var memory []remembered
	cache.ReadJSON(x.fileFor("failures"), &memory)
	rank := func(t *Trial) int {
		if at := slices.IndexFunc(memory, func(r remembered) bool { return r.ID == t.ID }); at >= 0 {
			return at
		}
		at := slices.IndexFunc(memory, func(r remembered) bool { return r.Group == t.Group })
		isGone := at >= 0 && !slices.ContainsFunc(order, func(other *Trial) bool { return other.ID == memory[at].ID })
		if isGone {
			return at
		}
		return len(memory)
	}
	ranks := map[*Trial]int{}
	for _, t := range order {
		ranks[t] = rank(t)
	}
	return slices.SortedStableFunc(slices.Values(order), func(a, b *Trial) int { return ranks[a] - ranks[b] })
}

// rememberFailures saves the faults that have failed, beginning with one of each distinct failure. It keeps the
// earlier ones that have not run this time.
func (x *search) rememberFailures() {
	var earlier, first, others []remembered
	for _, failure := range x.state.failures() {
		first = append(first, remembered{failure.trials[0].ID, failure.trials[0].Group})
		for _, t := range failure.trials[1:] {
			others = append(others, remembered{t.ID, t.Group})
		}
	}
	cache.ReadJSON(x.fileFor("failures"), &earlier)
	earlier = slices.DeleteFunc(earlier, func(r remembered) bool {
		hasRun := func(t *Trial) bool { return t.ID == r.ID && t.Outcome != report.FaultNotRun }
		return x.state.isComplete() && !x.state.IsQuick || slices.ContainsFunc(x.state.Trials, hasRun)
	})
	cache.WriteJSON(x.fileFor("failures"), slices.Concat(first, earlier, others))
}
