package render

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
	"lostreply/harness/internal/report"
	"lostreply/harness/internal/try/verdict"
)

// Question is a difference from the baseline that only the user can classify as a bug or as harmless.
type Question struct {
	// Number is the question's position in the report, from 1. Questions are sorted by Severity; 1 is the most severe.
	Number   int               `json:"number"`
	Severity classify.Severity `json:"severity"`
	// Name and Headline are what the finding would be called if the answer is yes. `judge --yes` and `judge --no`
	// accept the name.
	Name     string `json:"name"`
	Headline string `json:"headline"`
	// Summary describes the difference in the run that Story shows.
	Summary string   `json:"summary"`
	Story   []string `json:"story"`
	// Advice applies if the difference is a bug.
	Advice
	// Subjects lists the tables, columns, keys and calls that the question asks about.
	Subjects []Subject `json:"subjects"`
	Faults   int       `json:"faults"` // number of faults that raise the question; 0 if none is needed
	// NeedsTime is true if the job was unfinished after one simulated day, and --time did not allow a longer run. Such
	// a question is resolved by that run, not by an answer.
	NeedsTime bool `json:"needs_time,omitempty"`
	Where

	run      report.TrialRun
	addLines func() // see renderer.deferLines
}

// Unfinished describes a job that was incomplete after one simulated day, but might complete later.
const Unfinished = "unfinished after a day"

// Subject is the smallest part of a question that can be answered, such as "accounts.credits is too low".
type Subject struct {
	// Number selects the subject in `judge --yes` and `judge --no`: "3", or "3.2" if question 3 has several.
	Number string `json:"number"`
	Name   string `json:"name"` // the key under `roles`, such as "accounts.credits: lower"
	Text   string `json:"text"` // accounts.credits is 98 instead of 99
	// Topic is the kind of question.
	Topic oracle.Topic `json:"topic"`
	// Answers contains the answer "yes, a bug" at index 0, and "no" at index 1.
	Answers [2]oracle.Answer `json:"answers"`
}

// Roles returns the entries to save under `roles` in system.yaml if the user gives one answer to every part of q. It is
// empty if only a longer run can resolve the question.
func (q Question) Roles(isBug bool) compare.Roles {
	roles := compare.Roles{}
	for _, s := range q.Subjects {
		if !q.NeedsTime {
			maps.Copy(roles, s.Roles(isBug))
		}
	}
	return roles
}

// Roles returns the roles to save in system.yaml for the given answer.
func (s Subject) Roles(isBug bool) compare.Roles {
	answer := s.Answers[1]
	if isBug {
		answer = s.Answers[0]
	}
	roles := compare.Roles{s.Name: answer.Role}
	maps.Copy(roles, answer.Also)
	return roles
}

// Text formats the question's headline and the timeline of its run, preceded by an empty line.
func (q Question) Text() string {
	return strings.Join(slices.Concat([]string{""}, headlineOf("UNSURE", q.Summary, ""), indented(q.Story)), "\n")
}

// SubjectsOf renders the separately answerable parts of a question, such as "accounts.credits is 98 instead of 99".
// hide masks secrets.
func SubjectsOf(q verdict.Question, hide func(string) string) (subjects []Subject) {
	for _, d := range q.Subjects {
		s := Subject{Name: hide(d.AnswerKey()), Text: hide(d.Text()), Topic: d.Topic, Answers: oracle.Answers(d)}
		for i, implied := range d.Implies {
			s.Answers[i].Also = compare.Roles{}
			for name, role := range implied {
				s.Answers[i].Also[hide(name)] = role
			}
		}
		subjects = append(subjects, s)
	}
	return subjects
}

func (r *renderer) question(q verdict.Question) Question {
	o, subjects := r.outcomeOf(q.Run), q.Subjects
	at, run := r.locatedStory(o, subjects, r.suspectsOf(o, subjects[0])), r.drawRun(o, subjects, true)
	run.Source = at.excerpt
	summary := r.System.Conceal(subjects[0].Text())
	if q.NeedsTime() {
		summary = Unfinished + ": " + summary
	}
	return Question{
		Name:      q.Name,
		Advice:    r.adviceOf(o, summary, at.story),
		Headline:  subjects[0].Headline(),
		Summary:   summary,
		Story:     at.story,
		Where:     at.Where,
		Subjects:  SubjectsOf(q, r.System.Conceal),
		Faults:    q.Faults,
		run:       run,
		Severity:  q.Stake(),
		NeedsTime: q.NeedsTime(),
	}
}

// joinQuestions adds q, from another job or shard, to asked. It drops the subjects that are already asked about.
func joinQuestions(asked []Question, q Question) []Question {
	for i, other := range asked {
		isAsked := func(s Subject) bool {
			hasIt := slices.ContainsFunc(other.Subjects, func(each Subject) bool { return each.Name == s.Name })
			return hasIt && other.NeedsTime == q.NeedsTime
		}
		if slices.ContainsFunc(q.Subjects, isAsked) {
			asked[i].Faults += q.Faults
			q.Subjects = items.Without(q.Subjects, isAsked)
		}
	}
	if len(q.Subjects) == 0 {
		return asked
	}
	return append(asked, q)
}

// numberQuestions sorts questions by severity, and numbers them and their subjects.
func numberQuestions(asked []Question) {
	slices.SortStableFunc(asked, func(a, b Question) int { return cmp.Compare(a.Severity, b.Severity) })
	for i := range asked {
		q := &asked[i]
		q.Number, q.Subjects = i+1, slices.Clone(q.Subjects)
		for j := range q.Subjects {
			q.Subjects[j].Number = strconv.Itoa(q.Number)
			if len(q.Subjects) > 1 {
				q.Subjects[j].Number = fmt.Sprintf("%d.%d", q.Number, j+1)
			}
		}
	}
}
