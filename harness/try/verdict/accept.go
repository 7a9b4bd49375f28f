package verdict

import (
	"maps"
	"slices"

	"lostreply/harness/judge"
)

// withoutAccepted excuses each difference whose own name the user has accepted. What is left may then show another
// mistake, and so gets other names.
func (d *decider) withoutAccepted(o Outcome) Outcome {
	if len(d.Accept) == 0 {
		return o
	}
	before := len(o.Accepted)
	for _, b := range d.openBlames(o) {
		for _, each := range b.Caused {
			name := d.nameOf(b.Cause, each)
			if _, isAccepted := d.Accept[name]; !isAccepted {
				continue
			}
			o.Judgement = o.Excusing(judge.Accepted, func(other judge.Difference) bool { return other.Kind == each.Kind && d.nameOf(b.Cause, other) == name })
			o.Accepted = append(slices.Clone(o.Accepted), Accepted{name, each})
		}
	}
	if len(o.Accepted) == before {
		return o
	}
	return d.withoutAccepted(o)
}

// Accepted is a difference with the name under which the user accepts it.
type Accepted struct {
	Name string
	Harm judge.Difference
}

// openBlames returns the causes of a run's findings, or else of its questions.
func (d *decider) openBlames(o Outcome) (blames []Blame) {
	if findings := o.Findings(); len(findings) > 0 {
		return d.blamesOf(o, findings)
	}
	for _, each := range o.Questions() { // each is asked under its own name
		blames = append(blames, d.blamesOf(o, []judge.Difference{each})...)
	}
	return blames
}

// Parts returns all that `accept` needs for the findings and questions that match. One name covers only one mistake and one
// subject, so a finding that harms three tables needs three. The result has for each name that of its finding or question.
func Parts(facts Facts, matches func(name string) bool) map[string]string {
	d := &decider{Facts: facts, cache: &Cache{}}
	v, parts := Decide(facts, d.cache), map[string]string{}
	d.Accept = map[string]string{}
	maps.Copy(d.Accept, facts.Accept)
	add := func(whole string, b Blame) {
		for _, each := range b.Caused {
			if name := d.nameOf(b.Cause, each); parts[name] == "" || name == whole {
				parts[name], d.Accept[name] = whole, ""
			}
		}
	}
	findings := slices.DeleteFunc(v.Findings(), func(f Finding) bool { return !matches(f.Name) })
	for _, f := range findings {
		for _, o := range f.Runs {
			add(f.Name, o.Blame)
		}
	}
	// What has only followed from the accepted harm now stands for itself.
	addRest := func(whole string, o Outcome) {
		before := o.Open()
		for o = d.withoutAccepted(o); len(o.Open()) > 0; o = d.withoutAccepted(o) {
			if slices.ContainsFunc(before, func(old judge.Difference) bool {
				isSame := func(left judge.Difference) bool { return left.Name == old.Name && left.Text == old.Text }
				return slices.ContainsFunc(o.Findings(), isSame) || len(o.Blames) == 0 && slices.ContainsFunc(o.Questions(), isSame)
			}) {
				return // the run has another finding or question too
			}
			for _, b := range d.openBlames(o) {
				add(whole, b)
			}
		}
	}
	for _, q := range d.questionsOf(v.outcomes) {
		for _, o := range v.outcomes {
			if !matches(q.Name) || o.Doubt != "" || len(o.Blames) > 0 || !slices.ContainsFunc(o.Questions(), q.Asks) {
				continue
			}
			for _, b := range slices.DeleteFunc(d.openBlames(o), func(b Blame) bool { return !q.Asks(b.Caused[0]) }) {
				add(q.Name, b)
			}
			addRest(q.Name, o)
		}
	}
	for _, f := range findings {
		for _, o := range f.Runs {
			addRest(f.Name, o)
		}
	}
	return parts
}
