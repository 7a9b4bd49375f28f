package saved

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"

	"lostreply/harness/internal/try/runs"
	"lostreply/harness/internal/try/verdict"
	"lostreply/harness/scenario"
)

// A session on a large application can take 15 minutes. Replaying its recording shows in seconds what the current
// oracle would report, without the application or a database.

// Recording is a portable copy of a finished session, as a map from file name to content. It contains system.yaml, the
// service files, and a directory of JSON files per job: "0/try" is the first job's Index, and every other file there is
// a run. It lacks the files that those refer to, such as OpenAPI descriptions, and may contain secrets.
type Recording map[string][]byte

// Record exports the session with all its runs. It includes source file names and line numbers, but no source code.
func (l *Session) Record() (Recording, error) {
	_, system, err := l.Open()
	if err != nil {
		return nil, err
	}
	r := Recording{scenario.SystemFile: []byte(system.Description())}
	services, problems := scenario.ServiceFiles(l.Options.Folder)
	if len(problems) > 0 {
		return nil, problems
	}
	for _, each := range services.Entries {
		name := path.Join(scenario.ServicesFolder, filepath.Base(each.At.File))
		if r[name], err = os.ReadFile(each.At.File); err != nil {
			return nil, err
		}
	}
	for i, s := range l.jobs {
		files, err := s.export()
		if err != nil {
			return nil, fmt.Errorf("read the last try session: %w", err)
		}
		for name, text := range files {
			r[fmt.Sprint(i, "/", name)] = text
		}
	}
	return r, nil
}

// describesSystem reports whether a file of a Recording belongs in the output directory, and not in the cache.
func describesSystem(name string) bool {
	return name == scenario.SystemFile || path.Dir(name) == scenario.ServicesFolder
}

// export returns the job's index and runs as JSON, keyed by file name.
func (s *Job) export() (map[string][]byte, error) {
	files, err := s.Cache.Export()
	if err != nil {
		return nil, err
	}
	index := s.Index
	index.Stamp = Stamp{ServiceFiles: index.Stamp.ServiceFiles} // the rest is specific to this machine
	index.System = ""
	files[indexFile], err = json.Marshal(index)
	return files, err
}

// WithoutRuns returns a copy that contains only the system and the job indexes. That is enough to replay the plan and
// the dry run, but not the verdicts.
func (r Recording) WithoutRuns() (Recording, error) {
	kept := Recording{}
	for name, text := range r {
		if describesSystem(name) {
			kept[name] = text
		}
		if path.Base(name) != indexFile {
			continue
		}
		var index Index
		err := json.Unmarshal(text, &index)
		if err == nil {
			index.Runs, index.Questions, index.Input.Faults = nil, nil, nil
			kept[name], err = json.Marshal(index)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return kept, nil
}

// Restore installs the recording as the last session of an output directory, replacing its system.yaml, service files
// and cached runs.
func (r Recording) Restore(dir string) (*Session, error) {
	if err := runs.RemoveCaches(dir); err != nil {
		return nil, err
	}
	first, err := runs.CacheAt(dir, 0)
	if err != nil {
		return nil, err
	}
	for name, text := range r {
		file := filepath.Join(dir, name)
		if !describesSystem(name) {
			file, text = filepath.Join(filepath.Dir(first.Path()), name), runs.Compress(text)
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return nil, err
		}
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return nil, err
		}
	}
	return Load(dir)
}

// firstJob is the directory of the first job in a Recording.
const firstJob = "0/"

// RecordingOf returns a recording that contains only the input of one job's verdict. It has no system.yaml, so it can
// be judged, but not restored.
func RecordingOf(input verdict.Input) (_ Recording, err error) {
	r := Recording{}
	for key, run := range input.Runs {
		if r[firstJob+runs.FileName(key)], err = json.Marshal(run); err != nil {
			return nil, err
		}
	}
	index := Index{Count: 1, Input: input, Runs: slices.Sorted(maps.Keys(input.Runs))}
	index.Input.Runs = nil
	r[firstJob+indexFile], err = json.Marshal(index)
	return r, err
}

// VerdictInput returns the recorded faults and runs of the first job.
func (r Recording) VerdictInput() (verdict.Input, error) {
	var index Index
	if err := json.Unmarshal(r[firstJob+indexFile], &index); err != nil {
		return verdict.Input{}, fmt.Errorf("read the index: %w", err)
	}
	input := index.Input
	input.Runs = map[string]verdict.Observation{}
	for _, key := range index.Runs {
		var run verdict.Observation
		if err := json.Unmarshal(r[firstJob+runs.FileName(key)], &run); err != nil {
			return verdict.Input{}, fmt.Errorf("read the run %q: %w", key, err)
		}
		input.Runs[key] = run
	}
	return input, nil
}
