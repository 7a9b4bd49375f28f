package tell

import (
	"maps"
	"slices"
	"strings"

	"lostreply/harness/judge"
	"lostreply/harness/judge/core"
	"lostreply/harness/report"
	"lostreply/harness/try/plan"
	"lostreply/harness/try/project"
	"lostreply/harness/try/verdict"
)

// Question is a mistake of which no experiment can tell whether it does harm.
type Question struct {
	// Name and Headline are those of the finding that it would be. `judge --yes` and `judge --no` take the name.
	Name     string `json:"name"`
	Headline string `json:"headline"`
	// Summary says how it differs in the run that Story tells.
	Summary string   `json:"summary"`
	Story   []string `json:"story"`
	// Advice holds if it is a bug.
	Advice
	// Subjects are the tables, columns, keys and calls that would make it a finding.
	Subjects []Subject `json:"subjects"`
	Faults   int       `json:"faults"` // how many faults raise it; 0 if it needs none
	// NeedsTime is true if the work was unfinished after a day, and --time has left no room for more. No role can
	// answer that.
	NeedsTime bool `json:"needs_time,omitempty"`
	Where

	run   report.TrialRun
	cause verdict.Cause
}

// Unfinished says what is known about work that may yet be done.
const Unfinished = "unfinished after a day"

// Subject is a name that needs a role.
type Subject struct {
	Name string `json:"name"` // accounts.credits
	Text string `json:"text"` // accounts.credits is 98, and not 99
	// Answers has first the one that makes it a finding.
	Answers [2]judge.Answer `json:"answers"`
	// Guess is nil if nothing speaks for either answer.
	Guess *Guess `json:"guess,omitempty"`
}

// Guess is the answer that is likelier. Only the user can agree with it.
type Guess struct {
	IsBug bool   `json:"is_bug"`
	Why   string `json:"why"`
}

// Roles returns what an answer declares. "No" holds for all subjects. "Yes" leaves out those that are likely harmless,
// such as a count of attempts beside a balance: they would still be findings after the fix. If all are, it holds for
// the first.
func (q Question) Roles(isBug bool) core.Roles {
	if q.NeedsTime {
		return nil
	}
	choice, subjects := 1, q.Subjects
	if isBug {
		isLikelyHarmless := func(s Subject) bool { return s.Answers[1].Likely }
		choice = 0
		subjects = slices.DeleteFunc(slices.Clone(subjects), isLikelyHarmless)
	}
	if len(subjects) == 0 {
		subjects = q.Subjects[:1]
	}
	roles := core.Roles{}
	for _, s := range subjects {
		maps.Copy(roles, s.Roles(choice))
	}
	return roles
}

// Roles returns what the first or the second answer declares, for the choice 0 or 1.
func (s Subject) Roles(choice int) core.Roles {
	roles := core.Roles{s.Name: s.Answers[choice].Role}
	maps.Copy(roles, s.Answers[choice].Also)
	return roles
}

// Text is the headline of a question and its story, after an empty line.
func (q Question) Text() string {
	return strings.Join(slices.Concat([]string{""}, headlineOf("UNSURE", q.Summary, ""), indented(q.Story)), "\n")
}

// SubjectsOf returns the subjects of a question, with hide applied to their texts.
func SubjectsOf(q verdict.Question, hide func(string) string) (subjects []Subject) {
	for _, d := range q.Subjects {
		if d.Topic == judge.AboutTime && q.Subjects[0].Topic != judge.AboutTime { // the answer would give it a role
			continue
		}
		s := Subject{Name: hide(d.Name), Text: hide(d.Text), Answers: judge.Answers(d)}
		if choice, why, isKnown := judge.Guess(d); isKnown {
			s.Guess = &Guess{IsBug: choice == 0, Why: why}
		}
		for i, implied := range d.Implies {
			s.Answers[i].Also = core.Roles{}
			for name, role := range implied {
				s.Answers[i].Also[hide(name)] = role
			}
		}
		subjects = append(subjects, s)
	}
	return subjects
}

func (r *teller) question(q verdict.Question) Question {
	o, told := r.outcomeOf(q.Run), q.Subjects[:1]
	at, run := r.locatedStory(o, told, r.suspectsOf(o, told[0])), r.drawRun(o, told, true)
	run.Source = at.excerpt
	summary := r.System.Conceal(told[0].Text)
	if told[0].Topic == judge.AboutTime {
		summary = Unfinished + ": " + summary
	}
	return Question{
		Name:      q.Name,
		Advice:    r.adviceOf(o, summary, at.story),
		Headline:  told[0].Headline(),
		Summary:   summary,
		Story:     at.story,
		Where:     at.Where,
		Subjects:  SubjectsOf(q, r.System.Conceal),
		Faults:    q.Faults,
		run:       run,
		cause:     q.Cause,
		NeedsTime: told[0].Topic == judge.AboutTime,
	}
}

// FindLines makes the located run that a question will need.
func FindLines(q verdict.Question, v verdict.Verdict, pl *plan.Plan, system *project.System, locate Locate) {
	(&teller{Plan: pl, Model: v.Model(), System: system, locate: locate}).question(q)
}

func (q *Question) add(s Subject) {
	if !slices.ContainsFunc(q.Subjects, func(other Subject) bool { return other.Name == s.Name }) {
		q.Subjects = append(q.Subjects, s)
	}
}
