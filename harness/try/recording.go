package try

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/source"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
	"lostreply/harness/try/verdict"
)

// Suppose that a try of a whole shop has taken 15 minutes, and that the judge has changed since. A recording of that
// try shows in seconds what it would print today, on a machine that has neither the shop nor a database.

// Recording is a finished try as files, by their names. One is system.yaml. The others are JSON, in a folder for each
// job: "0/try" has what the experiments of the first job have taught, and each other file has a run. It may have
// secrets.
type Recording map[string][]byte

// Record returns the try with all its runs. Of the programs' source, it has only the files and the numbers of lines.
func (l *Last) Record() (Recording, error) {
	system, err := os.ReadFile(filepath.Join(l.Options.Folder, scenario.SystemFile))
	if err != nil {
		return nil, err
	}
	r := Recording{scenario.SystemFile: system}
	for i, s := range l.saved {
		for _, name := range s.files() {
			if r[fmt.Sprint(i, "/", name)], err = s.export(name); err != nil {
				return nil, fmt.Errorf("read the last try: %w", err)
			}
		}
	}
	return r, nil
}

// files returns the names of its index, its runs and its located runs.
func (s *saved) files() []string {
	names := []string{indexFile}
	for _, key := range s.index.Runs {
		names = append(names, project.Checksum(key))
	}
	located, _ := fs.Glob(os.DirFS(s.path), locatedPrefix+"*") // the pattern is valid
	return append(names, located...)
}

// export returns the JSON in one of its files.
func (s *saved) export(name string) (text json.RawMessage, err error) {
	switch {
	case name == indexFile:
		index := s.index
		index.Stamp = stamp{} // it describes this machine
		return json.Marshal(index)
	case strings.HasPrefix(name, locatedPrefix):
		var run source.Run
		if err := s.read(name, &run); err != nil {
			return nil, err
		}
		for _, each := range run.Lines {
			if each != nil {
				each.Text = ""
			}
		}
		return json.Marshal(run)
	}
	err = s.read(name, &text)
	return text, err
}

// WithoutRuns returns what the plan and the dry run need. Its Replay has no verdict on any fault.
func (r Recording) WithoutRuns() (Recording, error) {
	kept := Recording{scenario.SystemFile: r[scenario.SystemFile]}
	for name, text := range r {
		if path.Base(name) != indexFile {
			continue
		}
		var index savedIndex
		err := json.Unmarshal(text, &index)
		if err == nil {
			index.Runs, index.Questions, index.Facts.Faults = nil, nil, nil
			kept[name], err = json.Marshal(index)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	return kept, nil
}

// Restore makes it the last try of a folder, and replaces system.yaml there.
func (r Recording) Restore(folder string) (*Last, error) {
	if err := removeSaved(folder); err != nil {
		return nil, err
	}
	first, err := savedAt(folder, 0)
	if err != nil {
		return nil, err
	}
	for name, text := range r {
		file := filepath.Join(folder, name)
		if name != scenario.SystemFile {
			file, text = filepath.Join(filepath.Dir(first.path), name), packer.EncodeAll(text, nil)
		}
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return nil, err
		}
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return nil, err
		}
	}
	return LastIn(folder)
}

// Replay goes through the stages of a saved try with today's code. It makes no run, and so needs no sandbox.
type Replay struct {
	session *session
	jobs    []learnt
}

// replayCores is how many cores the estimates of a replay assume. So they are the same on each machine.
const replayCores = 2

// Replay begins a replay, with the roles that system.yaml has now.
func (l *Last) Replay() (*Replay, error) {
	options, system, err := l.open()
	if err != nil {
		return nil, err
	}
	options.Parallel, options.Say = replayCores, func(string) {}
	s := &session{runner: newRunner(system, options)}
	s.isRepeat, s.meter.cores = true, replayCores
	jobs, err := l.jobs(s.runner)
	return &Replay{s, jobs}, err
}

// Plans returns the plan of each job, with Stripe's own jobs last.
func (r *Replay) Plans() []*plan.Plan { return plansOf(r.jobs) }

// DryRun returns what a dry run with the same baselines shows.
func (r *Replay) DryRun() []tell.Preview {
	return previewsOf(r.jobs[:len(r.session.options.JobNames())])
}

// Report judges the saved runs, and writes the tests and the page. It also returns the runs that the verdict wishes
// for in vain. The report is then that of an interrupted try.
func (r *Replay) Report(ctx context.Context) (_ tell.Report, lacking []verdict.Wish, _ error) {
	withoutRuns, cancel := context.WithCancel(ctx) // a story would otherwise make the run for its lines
	cancel()
	q := &queue{options: r.session.options}
	if err := q.replan(withoutRuns, r.jobs); err != nil {
		return tell.Report{}, nil, err
	}
	for _, j := range q.trials {
		j.facts.HasNoWeeks = j.saved.index.Facts.HasNoWeeks
	}
	report, err := r.session.report(q)
	for _, j := range q.trials {
		lacking = append(lacking, j.verdict.Wishes()...)
	}
	return report, lacking, err
}
