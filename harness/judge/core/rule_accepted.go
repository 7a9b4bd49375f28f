package core

// Accepted is the name of the rule for known bugs.
const Accepted = "accepted"

var accepted = Rule{
	Name: Accepted,
	Text: "A difference under `accept` in system.yaml is only a note. It must follow the same sort of fault at the same store or service, and go " +
		"the same way.",
	Example: "With `error at smtp: [\"smtp.send: fewer\"]`, a mail may be lost when the mail server fails. If it is lost when the database fails, or is" +
		" sent twice, that is new.",
	Broken: "verdict/accepted-mail-hides-debit",
	excuses: func(c *Comparison, d Difference) bool {
		return c.Run.Accepted[d.Summary()] != ""
	},
}
