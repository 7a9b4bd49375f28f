package try

import (
	"errors"
	"slices"
	"strings"

	"lostreply/harness/internal/try/baseline"
	"lostreply/harness/internal/try/inject"
	"lostreply/harness/internal/try/regression"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/internal/try/saved"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// report renders the verdicts, writes the output files, and saves the session for `judge` and `accept`.
func (s *session) report(results []inject.Result) (render.Report, error) {
	isNewAndWhole := !s.setting.IsRejudging && !results[0].IsCutShort
	var names []string
	var tested []baseline.Job
	for _, each := range results {
		names, tested = append(names, each.Plan.Job.Name), append(tested, each.Job)
	}
	if err := s.saveSystem(tested); err != nil {
		return render.Report{}, err
	}
	system := s.setting.System
	var parts []render.Part
	var jobs []*saved.Job
	for i, each := range results {
		job := s.savedJob(i, each)
		part, err := finishJob(each, job, names)
		if err != nil {
			return render.Report{}, each.Job.Setting.WrapError(err)
		}
		job.Index.Count = len(results)
		parts, jobs = append(parts, part), append(jobs, job)
	}
	err := errors.Join(system.SaveNeedsOfTests(), s.reportUnused(jobs, parts, results[0].IsCutShort))
	if !system.CanSaveTests() {
		const warning = "no test is saved, because it would run what system.yaml says, and this session ran something else"
		parts[0].Report.Warnings = append(parts[0].Report.Warnings, warning)
	}
	parts[0].Report.NotTested = append(parts[0].Report.NotTested, s.setting.System.UntestedServices()...)
	if slices.ContainsFunc(parts, func(p render.Part) bool { return len(p.Report.Findings) > 0 }) {
		// Beside findings, inconclusive results are only counted.
		parts[0].Report.Warnings = slices.Concat(parts[0].Report.Warnings, s.skipped)
	}
	result, writeErr := s.setting.Options.Publish(parts)

	index := &jobs[0].Index
	index.Questions = result.Questions
	index.Locatable = s.runner.Measured().Locatable
	index.Includes = map[string][]string{}
	for _, f := range result.Findings {
		index.Includes[f.Name] = f.Includes
	}
	if !s.setting.IsRejudging {
		index.System = system.Description()
		index.Answered, _ = system.Stubs()
	}
	if isNewAndWhole {
		index.Stamp = s.stamp // lets the next session reuse the calibration runs
		s.shared.SaveClassArchives(jobs[0].Cache.Path())
	}
	index.Stamp.ServiceFiles = s.setting.System.ServiceFilesChecksum() // Judge needs it even without the other parts
	for _, each := range jobs {
		err = errors.Join(err, each.Close())
	}
	return result, errors.Join(err, writeErr)
}

// saveSystem writes system.yaml if there is none. Otherwise it prints the lines that the file lacks.
func (s *session) saveSystem(jobs []baseline.Job) error {
	system, options := s.setting.System, s.setting.Options
	for _, job := range jobs {
		for _, each := range append(slices.Clone(job.Setting.Job.After), job.Setting.Job) {
			system.NoteJob(each)
		}
	}
	s.hasCreatedSystem = !system.HasFile()
	if err := system.CreateFile(); err != nil {
		return err
	}
	s.stamp.System = system.Checksum()
	if lines := system.MissingLines(); lines != "" {
		options.Log(
			"this session has used the lines below. To keep them, add or change them in " + system.Dir.SystemFile(),
		)
		options.Show("\n    " + strings.ReplaceAll(strings.TrimSpace(lines), "\n", "\n    "))
	}
	return nil
}

// savedJob returns the on-disk record for the nth job (zero-based): the existing one when re-judging, otherwise a new
// one.
func (s *session) savedJob(nth int, r inject.Result) *saved.Job {
	if s.setting.IsRejudging {
		return s.last.Job(nth)
	}
	return saved.NewJob(r, s.runner.Measured().Needs, r.FailedBefore)
}

// finishJob writes a job's regression tests and injection points, and renders its section of the report.
func finishJob(r inject.Result, job *saved.Job, allJobs []string) (render.Part, error) {
	s := r.Job.Setting
	files, err := regression.Save(regression.Job{
		Setting: s, Plan: r.Plan, Input: r.VerdictInput, Verdict: r.Verdict, AllJobs: allJobs,
	})
	// Saving changed but untested points would let the next session pass.
	if err == nil && !r.LacksChanges && s.System.CanSaveTests() {
		err = baseline.SavePoints(s, r.Plan, r.Changes, r.Verdict)
	}
	if err != nil {
		return render.Part{}, err
	}
	job.SetVerdict(r)
	return s.Options.Render(r.Verdict, r.Plan, s.System, r.Remarks, files, r.Lines), nil
}

// reportUnused adds unused configuration to parts[0]: --answer stubs that no call matched, `roles` entries that match
// nothing, and accepted findings that no longer occur.
//
// Only an unused role prevents a pass. It is probably a typo, so the oracle did not check what the user intended. A
// mistyped stub makes the fake invent a response, which the verdict already accounts for.
func (s *session) reportUnused(jobs []*saved.Job, parts []render.Part, isCutShort bool) error {
	options, system, index := s.setting.Options, s.setting.System, &jobs[0].Index
	hasAllJobs := !isCutShort && len(jobs) >= len(options.Jobs.Entries) && options.HasAllJobs()
	lacksFaults := slices.ContainsFunc(parts, func(p render.Part) bool { return p.Report.Tried < p.Report.Planned })
	isDone := options.Shards == 0 && hasAllJobs && !lacksFaults
	isLimited := slices.ContainsFunc(parts, func(p render.Part) bool { return p.Report.BeyondLimit > 0 })
	hasTriedDefault := isDone && !isLimited && len(options.Only)+len(options.Skip) == 0
	hasMore := slices.ContainsFunc(parts, func(p render.Part) bool { return p.Report.Extra > 0 })

	if isDone && !s.setting.IsRejudging {
		index.Unused = append(index.Unused, s.unusedAnswers()...)
	}
	var mistakes, notes []string
	unused, err := saved.UnusedRoles(jobs, index.Input.Calibration.Known.Declared)
	for _, name := range unused {
		if hasTriedDefault && !hasMore {
			mistakes = append(mistakes,
				"the role of "+name+" in "+fileOf(system.Loaded().Roles, name)+": "+saved.MatchesNothing)
		} else if options.HasAllJobs() { // the role may match in a fault that was skipped
			notes = append(notes, "the role of "+name+" matches nothing in the faults that were tried")
		}
	}
	var gone []string
	for _, each := range system.Loaded().Accept.Entries {
		hasShownIt := func(job *saved.Job) bool { return slices.Contains(job.Index.Accepted, each.Name) }
		if !slices.ContainsFunc(jobs, hasShownIt) {
			gone = append(gone, each.Name)
		}
	}
	if len(gone) > 0 && hasTriedDefault {
		note := "no longer reproduced, so remove from `accept` in " + fileOf(system.Loaded().Accept, gone[0]) + ": " +
			strings.Join(gone, ", ")
		if hasMore {
			note += ". Try --all first"
		}
		notes = append(notes, note)
		parts[0].Report.Gone = gone
	}
	parts[0].Remark(system, mistakes, index.Unused, notes)
	return err
}

// unusedAnswers returns a warning for each --answer stub that no call matched.
func (s *session) unusedAnswers() (lines []string) {
	_, unused := s.setting.System.Stubs()
	for _, name := range unused {
		lines = append(lines, "--answer '"+name+"': no run made this call. Write its method and its path "+
			"without the host; * stands for any text")
	}
	return lines
}

// fileOf returns the path of the file that has the named entry.
func fileOf[T any](entries yaml.Map[T], name string) string {
	if at := slices.Index(yaml.Names(entries), name); at >= 0 {
		return entries.Entries[at].At.File
	}
	return scenario.SystemFile
}
