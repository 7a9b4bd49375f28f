package initialize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"lostreply/harness/check"
	"lostreply/harness/history"
	"lostreply/harness/internal/initialize/draft"
	"lostreply/harness/internal/initialize/project"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/realtime"
	"lostreply/harness/scenario"
)

// maxDraftings limits how often the drafts are written. Only a program whose calls differ in each run reaches it.
const maxDraftings = 3

// writeDrafts writes system.yaml, and then the drafts of the jobs. Their further runs may add or rename calls, which their
// checks name. It then starts over, and updates the files.
func (s *session) writeDrafts(ctx context.Context, jobs []draft.Job) error {
	for attempt := 1; ; attempt++ {
		if err := s.saveJobs(jobs); err != nil {
			return err
		}
		d := &drafting{session: s, system: s.system.Loaded(), began: realtime.Now()}
		notes := draft.All(draft.Application{
			System: d.system, Parameterize: s.system.Parameterize, Start: s.idle.start, Restart: s.idle.restart,
			Observe:  func(steps []scenario.Step) (history.History, error) { return d.observe(ctx, steps) },
			Exists:   s.Dir.HasUsers,
			Save:     func(each draft.Draft) string { return d.save(ctx, each) },
			Progress: d.showProgress,
		}, jobs)
		if err := cmp.Or(context.Cause(ctx), d.err); err != nil {
			return err
		}
		if attempt < maxDraftings {
			if err := s.learnIDs(ctx, jobs, d.runs); err != nil {
				return err
			}
		}
		if s.system.Loaded() == d.system || attempt == maxDraftings {
			s.note(notes...)
			s.result.Kept, s.result.Unchecked = slices.Sorted(slices.Values(d.kept)), slices.Sorted(slices.Values(d.unchecked))
			return nil
		}
	}
}

// saveJobs adds what their runs have shown about the jobs to the system, and saves it.
func (s *session) saveJobs(jobs []draft.Job) error {
	for _, job := range jobs {
		if err := errors.Join(s.system.NoteJob(job.Name, job.Works, job.Database), s.system.AddClient(job.Name)); err != nil {
			return err
		}
	}
	if problems := s.system.Loaded().ValidateQueries(); len(problems) > 0 { // only now are the stores known
		return project.NeedsInput{Reason: problems}
	}
	return s.saveSystem()
}

// drafting is one attempt at all drafts. The session's mutex guards the fields from runs on.
type drafting struct {
	*session
	system *scenario.System // for which the drafts are written
	began  time.Time

	runs            []furtherRun
	kept, unchecked []string // see Result
	err             error    // the first problem that ends `init`
}

// furtherRun is a run that a draft has asked for.
type furtherRun struct {
	steps []scenario.Step
	history.History
}

func (d *drafting) fail(err error) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.err = cmp.Or(d.err, err)
}

// showProgress implements draft.Application.Progress.
func (d *drafting) showProgress(done, total int) {
	status := fmt.Sprintf("drafting: %d of %d possible scenarios tried", done, total)
	if done > 0 && done < total {
		left := realtime.Since(d.began) / time.Duration(done) * time.Duration(total-done)
		status += ", about " + report.RoughDuration(left) + " left"
	}
	d.Stage(status)
}

// observe implements draft.Application.Observe.
func (d *drafting) observe(ctx context.Context, steps []scenario.Step) (history.History, error) {
	r, err := d.run(ctx, "", runSpec{steps: fixed(steps...)})
	if err == nil {
		err = d.session.system.AddIgnored(r.unfaked)
	}
	if err != nil {
		if !errors.As(err, new(project.NeedsInput)) { // otherwise the other drafts are still useful
			d.fail(err)
		}
		return history.History{}, err
	}
	if r.problem != "" {
		return history.History{}, errors.New(r.problem)
	}
	d.mutex.Lock()
	defer d.mutex.Unlock()
	d.runs = append(d.runs, furtherRun{steps, r.History})
	return r.History, nil
}

// save implements draft.Application.Save.
func (d *drafting) save(ctx context.Context, each draft.Draft) (whyNot string) {
	file := d.Dir.FileOf(each.Name)
	if each.IsKept {
		d.addTo(&d.kept, file)
		return ""
	}
	if !each.HasCheck {
		d.addTo(&d.unchecked, file)
	} else if !each.ShowsBug {
		if problem := d.problemWithoutFault(ctx, file, each.Text); problem != "" {
			return fmt.Sprintf("%s\nIf that differs from run to run, loosen or delete the check in %s, and copy it to %s",
				problem, d.keepOutput(each.Text), file)
		}
	}
	if err := cmp.Or(context.Cause(ctx), d.saveSystem()); err != nil {
		d.fail(err)
		return ""
	}
	switch isNew, err := d.Dir.Write(file, each.Text); {
	case errors.Is(err, fs.ErrExist):
		d.addTo(&d.kept, file)
	case err != nil:
		d.fail(fmt.Errorf("write a draft: %w", err))
	case isNew:
		d.noteWritten(file)
	}
	return ""
}

func (d *drafting) addTo(list *[]string, file string) {
	d.mutex.Lock()
	defer d.mutex.Unlock()
	*list = append(*list, file)
}

// problemWithoutFault runs a draft as its search would begin, and says why that does not pass. It returns "" if it does.
//
// The user's own invariants are left out. If one fails, that is a finding, which the search reports.
func (d *drafting) problemWithoutFault(ctx context.Context, file, text string) string {
	system := *d.session.system.Loaded()
	system.Invariants.Entries = nil
	s, err := scenario.LoadText(step.All(), file, []byte(text), &system)
	if err != nil {
		return "it is invalid: " + err.Error()
	}
	s.Deadline = stepDeadline
	result := d.executor.runWithoutFault(ctx, s)
	if result.Verdict == check.Pass {
		return ""
	}
	return "it does not pass without a fault: " + strings.TrimSpace(report.FirstFailure(result))
}

// learnIDs merges the calls whose paths differ only in an ID between two instances of a job. That renames calls, so the
// jobs then run again.
func (s *session) learnIDs(ctx context.Context, jobs []draft.Job, runs []furtherRun) error {
	hasIDs := false
	for _, job := range jobs {
		for _, other := range runs {
			if !submitsSecond(other.steps, job) {
				continue
			}
			found, err := s.system.LearnIDs(job.Run, other.History)
			if err != nil {
				return err
			}
			hasIDs = hasIDs || found
		}
	}
	if !hasIDs {
		return nil
	}
	s.Log("found an ID in the URL path of a call, so the runs are repeated")
	group, ctx := errgroup.WithContext(ctx)
	for i := range jobs {
		group.Go(func() error {
			r, err := s.runJob(ctx, jobs[i])
			if err == nil {
				jobs[i].Run = r.History
			}
			return err
		})
	}
	return group.Wait()
}
