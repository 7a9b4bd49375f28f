package saved

import (
	"maps"
	"path/filepath"
	"slices"
	"strconv"

	"lostreply/harness/history"
	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
	"lostreply/harness/try/project"
	"lostreply/harness/try/tell"
)

// AsGuessed returns the roles that agree with each guess. A question without one stays open.
func (l *Last) AsGuessed() core.Roles {
	roles := core.Roles{}
	for _, row := range slices.Backward(tell.Rows(l.jobs[0].Index.Questions)) {
		maps.Copy(roles, row.Guessed())
	}
	return roles
}

// Answer returns the roles that answer a question. It takes the number of a row in the table, or a name from the JSON.
// Its error is NeedsInput if the try has no such question.
func (l *Last) Answer(name string, isBug bool) (core.Roles, error) {
	if number, err := strconv.Atoi(name); err == nil {
		return l.answerRow(number, isBug)
	}
	var names []string
	for _, q := range l.jobs[0].Index.Questions {
		names = append(names, q.Name)
		if q.Name == name && q.NeedsTime {
			return nil, project.NeedsInputf("%s needs no answer, but more time: run `judge` without flags", name)
		} else if q.Name == name {
			return q.Roles(isBug), nil
		}
	}
	if len(names) == 0 {
		return nil, project.NeedsInputf(
			"%s: the last try has no open question. To change an answer, edit `roles` in %s, "+
				"and run `judge` without flags. For a finding, use the command `accept`",
			name,
			filepath.Join(l.Options.Folder, scenario.SystemFile),
		)
	}
	return nil, project.NeedsInputf("%s", yaml.Unknown("question", name, names))
}

// answerRow is Answer for the row with a number.
func (l *Last) answerRow(number int, isBug bool) (core.Roles, error) {
	switch rows := tell.Rows(l.jobs[0].Index.Questions); {
	case number < 1 || number > len(rows):
		return nil, project.NeedsInputf(
			"%d: the last try has %s. `judge` without flags lists them",
			number,
			tell.Questions(len(rows)),
		)
	case rows[number-1].NeedsTime:
		return nil, project.NeedsInputf("%d needs no answer, but more time: run `judge` without flags", number)
	case isBug:
		return rows[number-1].Roles(0), nil
	default:
		return rows[number-1].Roles(1), nil
	}
}

// Declare saves roles in system.yaml. Its error is NeedsInput if one matches nothing, and it then saves none.
func (l *Last) Declare(roles core.Roles) error {
	if len(roles) == 0 {
		return nil
	}
	unused, err := UnusedRoles(l.jobs, roles)
	if err != nil {
		return err
	}
	if len(unused) > 0 {
		return project.NeedsInputf("--role %s: %s", unused[0], MatchesNothing)
	}
	return project.SaveRoles(filepath.Join(l.Options.Folder, scenario.SystemFile), roles)
}

// MatchesNothing is what the user is told about one of UnusedRoles.
const MatchesNothing = "no run has a call, a table, a key or a column of this name. Write it as a question does, " +
	"such as orders, orders.status or stripe.pay"

// UnusedRoles returns the names of the roles that match nothing in any run of some jobs.
func UnusedRoles(jobs []*Job, roles core.Roles) ([]string, error) {
	var runs []history.History
	for _, s := range jobs {
		runs = append(runs, s.Index.Facts.Experiments.Baseline, s.Index.Facts.Experiments.Restart)
	}
	if unused := judge.UnusedRoles(roles, runs...); len(unused) == 0 {
		return nil, nil
	}
	for _, s := range jobs {
		all, err := s.facts()
		if err != nil {
			return nil, err
		}
		for _, each := range all.Runs {
			runs = append(runs, each.History)
		}
	}
	return judge.UnusedRoles(roles, runs...), nil
}
