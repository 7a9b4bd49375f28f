package compare

import (
	"slices"
	"strings"
)

// Harmless is the name of the rule that tolerates a [Class] which the user has declared harmless.
const Harmless = "harmless"

var harmless = Rule{
	Name: Harmless,
	Text: "Answering \"no\" to a question about a table, column, key or duplicate call tolerates differences " +
		"with that name and direction, after any fault and in any number. The rule applies only to questions, " +
		"so it never hides a finding.",
	Example: "With `'invite_codes: more': ignore`, extra rows in that table pass. A missing row or a wrong value " +
		"does not. `'invite_codes: more x2'` allows at most two.",
	Broken: "trust/spare-token-hides-the-lost-one",
	tolerates: func(c *Comparison, d Difference) bool {
		return c.IsQuestion != nil && c.AnswerTo(d) == Ignore && c.IsQuestion(c, d)
	},
}

// IsClass reports whether a key of [Roles] is a [Class], such as "orders: more", rather than a plain name.
func IsClass(key string) bool {
	_, isClass := ParseException(key)
	return isClass
}

// AnswerTo returns the user's answer for the class of a difference: Result for "yes, a bug", Ignore for "no", or the
// empty role.
func (m *Model) AnswerTo(d Difference) Role {
	covers := func(answer Exception) bool { return answer.Covers(m.ClassOf(d), d.Times) }
	for _, role := range []Role{Result, Ignore} {
		if slices.ContainsFunc(m.answers[role], covers) {
			return role
		}
	}
	return ""
}

// answers returns the keys that are classes, by role. Unlike an accepted bug, an answer has no limit unless it gives
// one.
func (all Roles) answers() map[Role][]Exception {
	answers := map[Role][]Exception{}
	for key, role := range all {
		if answer, isClass := ParseException(key); isClass {
			if strings.HasSuffix(key, string(answer.Direction)) {
				answer.Limit = 0
			}
			answers[role] = append(answers[role], answer)
		}
	}
	return answers
}
