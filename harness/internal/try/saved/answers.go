package saved

import (
	"path/filepath"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/try/project"
	"lostreply/harness/internal/try/render"
	"lostreply/harness/scenario"
)

// Answer converts the question numbers given to --yes and --no into the entries to save under `roles`.
// It returns a NeedsInput error for an invalid number.
func (l *Session) Answer(yes, no []string) (compare.Roles, error) {
	questions := l.jobs[0].Index.Questions
	if len(questions) == 0 && len(yes)+len(no) > 0 {
		const format = "the last try session has no open question. To change an answer, edit `roles` in %s, " +
			"and run `judge` without flags. For a finding, use the command `accept`"
		return nil, project.NeedsInputf(format, filepath.Join(l.Options.Folder, scenario.StateFile))
	}
	roles, err := render.Answer(questions, yes, no)
	if err != nil {
		return nil, project.NeedsInput{Reason: err}
	}
	return roles, nil
}

// Declare saves roles in the state file, and returns its path. If a role matches nothing in the saved runs, it saves
// none and returns a NeedsInput error.
func (l *Session) Declare(roles compare.Roles) (file string, _ error) {
	if len(roles) == 0 {
		return "", nil
	}
	unused, err := UnusedRoles(l.jobs, roles)
	if err != nil {
		return "", err
	}
	if len(unused) > 0 {
		return "", project.NeedsInputf("--role %s: %s", unused[0], MatchesNothing)
	}
	_, system, err := l.Open()
	if err != nil {
		return "", err
	}
	return system.Dir.StateFile(), system.SaveRoles(roles)
}

// MatchesNothing is the error message for an entry under `roles` in system.yaml whose name occurs in no run.
const MatchesNothing = "no run uses a call, table, key or column with this name. Write it as a question does, " +
	"such as orders, orders.status or stripe.pay"

// UnusedRoles returns the names in roles that match no call, table, key or column in any run of the jobs.
func UnusedRoles(jobs []*Job, roles compare.Roles) ([]string, error) {
	var runs []history.History
	for _, s := range jobs {
		runs = append(runs, s.Index.Input.Calibration.Baseline, s.Index.Input.Calibration.Restart)
	}
	if unused := oracle.UnusedRoles(roles, runs...); len(unused) == 0 {
		return nil, nil
	}
	for _, s := range jobs {
		all, err := s.verdictInput()
		if err != nil {
			return nil, err
		}
		for _, each := range all.Runs {
			runs = append(runs, each.History)
		}
	}
	return oracle.UnusedRoles(roles, runs...), nil
}
