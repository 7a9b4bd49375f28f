package tell

import (
	"slices"
	"strings"

	"lostreply/harness/judge"
	"lostreply/harness/propose"
	"lostreply/harness/report"
	"lostreply/harness/report/story"
	"lostreply/harness/try/plan"
)

// Question is a table, a key or a call that differs after a fault. No experiment can tell whether that does harm.
type Question struct {
	// Name is the table, the key or the call.
	Name string `json:"name"`
	// Summary says how it differs in the run that Story tells.
	Summary string   `json:"summary"`
	Story   []string `json:"story"`
	// Subjects are the names that need a role, such as the columns of the table.
	Subjects []Subject `json:"subjects"`
	Faults   int       `json:"faults"` // how many faults raise it; 0 if it needs none

	run report.TrialRun
}

// Subject is a name that needs a role.
type Subject struct {
	Name string `json:"name"` // accounts.credits
	Text string `json:"text"` // accounts.credits is 98, and not 99
	// Answers has first the one that makes it a finding.
	Answers [2]propose.Answer `json:"answers"`
}

// Options returns a line for each of the two answers: when it is right, and the flags for `judge` that give it.
func (q Question) Options() (when, flags [2]string) {
	for i := range when {
		when[i] = "If " + q.Subjects[0].Answers[i].If
		var each []string
		for _, s := range q.Subjects {
			each = append(each, "--role "+report.ShellWord(s.Name+"="+string(s.Answers[i].Role)))
		}
		if q.Subjects[0].Answers[i].Likely {
			when[i] += " (likely)"
		}
		flags[i] = strings.Join(each, " ")
	}
	return when, flags
}

// Ask adds the questions of a run. There is one for each table, key or call, with the story of the first run that raises
// it.
func (r *Teller) Ask(o *Outcome) {
	hide, raised := r.System.Conceal, map[string]bool{}
	for _, d := range o.Questions {
		if slices.Contains(r.harmed, d.Table) { // it is asked once that is fixed
			continue
		}
		at := slices.IndexFunc(r.Questions, func(q Question) bool { return q.Name == hide(d.Table) })
		if at < 0 {
			at, r.Questions = len(r.Questions), append(r.Questions, Question{
				Name: hide(d.Table), Summary: hide(d.Text), Story: story.Text(r.storyOf(o, []judge.Difference{d})),
				run: r.drawRun(o, []judge.Difference{d}, true),
			})
		}
		q := &r.Questions[at]
		if !raised[d.Table] && o.FaultName != plan.NoFault.FaultName {
			q.Faults++
		}
		raised[d.Table] = true
		q.add(Subject{Name: hide(d.Name), Text: hide(d.Text), Answers: propose.Answers(d)})
	}
}

func (q *Question) add(s Subject) {
	if !slices.ContainsFunc(q.Subjects, func(other Subject) bool { return other.Name == s.Name }) {
		q.Subjects = append(q.Subjects, s)
	}
}
