package compare

// Accepted is the name of the rule that tolerates the known bugs under `accept` in system.yaml.
const Accepted = "accepted"

var accepted = Rule{
	Name: Accepted,
	Text: "A known bug that is listed under `accept` is reported only as a note. The difference " +
		"must follow the same kind of fault at the same store or service, affect the same call, have the same " +
		"direction, and occur no more often than listed. An entry that does not identify a call covers only " +
		"the job's last call with that name.",
	Example: "With `error at smtp: [\"smtp.send (Some tips): fewer\"]`, the email with that subject may be lost " +
		"when the mail server fails. Losing another email, or losing this one after a database error, is a " +
		"new finding. `stripe.pay: more` covers a second charge, and `stripe.pay: more x2` also a third.",
	Broken:    "verdict/accepted-mail-hides-debit",
	tolerates: func(c *Comparison, d Difference) bool { return c.AcceptedAs(d) != "" },
}

// AcceptedAs returns the name of the `accept` entry that covers d, or "".
func (c *Comparison) AcceptedAs(d Difference) string {
	if len(c.Run.Accepted) == 0 {
		return ""
	}
	class, calls := c.ClassOf(d), c.BaselineState.Groups[d.Entity().Group]
	isLast := len(calls) > 0 && c.which(calls[len(calls)-1]) == d.Which
	for _, known := range c.Run.Accepted {
		if known.Scope == "" && isLast {
			known.Scope = class.Scope
		}
		if known.Covers(class, d.Times) {
			return known.Entry
		}
	}
	return ""
}
