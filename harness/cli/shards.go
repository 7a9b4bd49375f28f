package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"lostreply"
	"lostreply/harness/internal/input"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/search"
	"lostreply/harness/scenario"
)

// This file saves the results of `run --shard`, and merges them for `join`.

// shardFile is the name of a shard's file in the directory of --out.
const shardFile = "run-shard-%v-of-%v.json"

// shardResults is the content of a shardFile.
type shardResults struct {
	search.Shard
	// Build is the lostreply.Build that has run the shard.
	Build string
	// Subject is equal for the shards of one run, because it has their flags and the project's commit.
	Subject string
	// Variant is the value of --variant.
	Variant string
	// Scenarios has the key of each scenario of all shards, in order.
	Scenarios []string
	// Searches and Others have the results of this shard by those keys.
	Searches map[string]*search.State
	Others   map[string]report.Result
	// Error is an error of lostreply itself.
	Error string
	Took  time.Duration

	mutex sync.Mutex
}

func keyOf(file, name string) string { return file + " " + name }

// newShardResults deletes the file of an earlier run from dir, so that `join` can't take it for this one's.
func newShardResults(dir string, shard search.Shard, subject string, all []*scenario.Scenario) (*shardResults, error) {
	results := &shardResults{
		Shard: shard, Build: lostreply.Build(), Subject: subject,
		Searches: map[string]*search.State{}, Others: map[string]report.Result{},
	}
	for _, s := range all {
		results.Scenarios = append(results.Scenarios, keyOf(s.File, s.Name()))
	}
	if err := os.Remove(results.pathIn(dir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, usageError{err}
	}
	return results, nil
}

func (s *shardResults) pathIn(dir string) string {
	return filepath.Join(dir, fmt.Sprintf(shardFile, s.Index, s.Count))
}

func (s *shardResults) addState(state *search.State) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.Searches[keyOf(state.Header.File, state.Header.Scenario)] = state
}

func (s *shardResults) addResult(result report.Result) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if key := keyOf(result.File, result.Scenario); s.Searches[key] == nil {
		s.Others[key] = result
	}
}

func (s *shardResults) save(dir string, end report.End) error {
	s.Error, s.Took = end.Error, end.Took
	data, err := json.Marshal(s)
	if err == nil {
		err = replaceFile(s.pathIn(dir), data)
	}
	if err != nil {
		return fmt.Errorf("save the shard's results: %w", err)
	}
	return nil
}

// isValid reports whether the content of a file is one that save can have written.
func (s *shardResults) isValid() bool {
	for _, state := range s.Searches {
		if state == nil || !state.IsValid() {
			return false
		}
	}
	return 1 <= s.Index && s.Index <= s.Count && len(s.Scenarios) > 0
}

// readShard compares the build first, since the file of another one may look damaged.
func readShard(path string) (*shardResults, error) {
	data, err := input.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var header struct {
		search.Shard
		Build string
	}
	if json.Unmarshal(data, &header) == nil && header.Count > 0 {
		if err := checkBuild(header.Build, path, "run all shards and `join` with the same one"); err != nil {
			return nil, err
		}
	}
	shard := &shardResults{}
	if json.Unmarshal(data, shard) != nil || !shard.isValid() {
		return nil, fmt.Errorf("%s is damaged: run that shard again", path)
	}
	return shard, nil
}

// readShards returns the shard files below a directory, sorted. If there are any, they must be all shards of one run.
func readShards(dir string) (all []*shardResults, err error) {
	err = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if is, _ := filepath.Match(fmt.Sprintf(shardFile, "*", "*"), filepath.Base(path)); err != nil || !is {
			return err
		}
		each, err := readShard(path)
		all = append(all, each)
		return err
	})
	if err != nil || len(all) == 0 {
		return nil, err
	}
	slices.SortFunc(all, func(a, b *shardResults) int { return a.Index - b.Index })
	for i, each := range all {
		switch {
		case each.Count != all[0].Count || i > 0 && each.Index == all[i-1].Index:
			return nil, fmt.Errorf("%s contains shards of more than one run: delete the older ones", dir)
		case each.Subject != all[0].Subject || !slices.Equal(each.Scenarios, all[0].Scenarios):
			return nil, fmt.Errorf("shards %d and %d in %s differ in their scenarios, their flags or their commit: "+
				"run them again with the same ones", all[0].Index, each.Index, dir)
		}
	}
	for index := 1; index <= all[0].Count; index++ {
		if !slices.ContainsFunc(all, func(each *shardResults) bool { return each.Index == index }) {
			return nil, fmt.Errorf("%s lacks the result of --shard %d/%d, so there is no verdict", dir, index, all[0].Count)
		}
	}
	return all, nil
}

// joinShards returns the results that one run without shards would have had.
func joinShards(all []*shardResults) (results []report.Result, end report.End, _ error) {
	for _, key := range all[0].Scenarios {
		var states []*search.State
		count := len(results)
		for _, each := range all {
			if state := each.Searches[key]; state != nil {
				states = append(states, state)
			} else if result, has := each.Others[key]; has && len(results) == count {
				results = append(results, result)
			}
		}
		if len(states) == len(all) {
			merged, err := search.Merge(states)
			if err != nil {
				return nil, end, err
			}
			results = append(results, merged.Result())
		}
		if len(results) == count {
			end.NotRun++
		}
	}
	for _, each := range all {
		if end.Took = max(end.Took, each.Took); each.Error != "" {
			end.Error = fmt.Sprintf("in shard %d: %s", each.Index, each.Error)
		}
	}
	return results, end, nil
}

// commitOf returns the project's git commit, on which all shards must agree.
func commitOf(ctx context.Context) string {
	commit, _ := exec.CommandContext(ctx, "git", "rev-parse", "HEAD").Output()
	return string(commit)
}
