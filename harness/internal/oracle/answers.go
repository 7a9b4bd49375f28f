package oracle

import (
	"slices"

	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// Answer is one of the user's two possible answers to a question, with the role that it saves in system.yaml.
type Answer struct {
	// If describes when this answer is the right one, such as "it only reads or reports".
	If   string       `json:"if"`
	Role compare.Role `json:"role"`
	// Also lists roles that the answer assigns to other names.
	Also compare.Roles `json:"also,omitempty"`
}

// Answers returns the two answers to the question d: first "yes, this is a bug", then "no, this is harmless".
func Answers(d Anomaly) [2]Answer {
	bug, fine := Answer{Role: compare.Result}, Answer{Role: compare.Ignore}
	switch d.Topic {
	case AboutCall:
		bug.If, fine.If = "it changes something that matters", "it only reads or reports"
	case AboutRepeat:
		bug.If = "a duplicate causes damage"
		fine.If = "it is read-only or idempotent, or only creates an unused object"
	case AboutKey:
		bug.If, fine.If = "the service ignores idempotency keys", "it deduplicates requests by that key"
	case AboutInstead:
		bug.If, fine.If = "that call is only a notification", "that call does the same work"
	case AboutParking:
		bug.If, fine.If = "nothing resumes the job", "somebody reviews such jobs"
	case AboutEquals:
		bug.If, fine.If = "once is enough", "both calls are intended"
	case AboutBatch:
		bug.If, fine.If = "each job needs its own", "one call serves both"
	case AboutSharedKey:
		bug.If, fine.If = "each job needs its own call", "both want the same thing, and only one may get it"
	case AboutInFlight:
		bug.If = "the service supports idempotency keys, or a duplicate is worse than a loss"
		fine.If = "the duplicate is unavoidable"
	case AboutSum:
		bug.If, fine.If, fine.Role = "each row matters", "only each account's sum matters", compare.Sum
	case AboutStatus:
		bug.If, fine.If = "a client takes this for a success", "it tells the client that nothing was done"
	case AboutResponse:
		bug.If, fine.If = "a client relies on that field", "either response will do"
	case AboutInvented:
		bug.If, fine.If = "what the job does depends on that response", "any response will do"
	case AboutOrder:
		bug.If = "these requests can arrive out of order, as webhooks do"
		fine.If = "their client waits for each response"
	case AboutUnpaid:
		bug.If, fine.If = "this needs the payment", "this is right without a payment too"
	case AboutReturn:
		bug.If = "the buyer's browser sends this request to complete the purchase"
		fine.If = "it is a separate action, such as a refund"
	case AboutAbandoned:
		bug.If = "one user action sends both this request and the previous one"
		fine.If = "the user may decide not to send this request"
	case AboutBill:
		bug.If, fine.If = "the customer gets nothing more for this charge", "the customer still has what this pays for"
	case AboutEnding:
		bug.If, fine.If = "your program relies on its own data", "it queries Stripe each time, or checks an expiry date"
	case AboutPlan:
		bug.If, fine.If = "the customer needs it for the plan", "it is only informational"
	case AboutTime:
		bug.If, fine.If = "it is still unfinished after 32 days", "your programs finish it later"
	case AboutChance:
		bug.If, fine.If = "the call's content must not vary", "either content is fine"
	case AboutUnreached:
		bug.If = "the buyer believes that the purchase is done, or can't try again"
		fine.If = "the last page lets the buyer try again"
	case AboutExpiry:
		bug.If, fine.If = "a real client's retry would be rejected too", "it would have a new signature or token"
	default:
		bug.If, fine.If = "a customer or your code depends on it", "nothing depends on it"
	}
	return [2]Answer{bug, fine}
}

// AnswerKey returns the key under `roles` in system.yaml that stores the answer to this question. Questions with the
// same key are asked once. The key is a name with a direction, such as "invite_codes: more", or with an aspect, such as
// partner.pay:key.
func (d Anomaly) AnswerKey() string {
	if d.hasAspect || d.Class.Direction == "" {
		return d.Name
	}
	return d.Class.String()
}

// stakeOf estimates how severe d would be if the user confirmed it as a bug. The estimate only orders the questions.
func (c *comparison) stakeOf(d compare.Difference) classify.Severity {
	if f := d.Entity(); f.IsRecord() && c.HoldsAmounts(f.Group, d.Field) {
		return classify.Money
	}
	return c.AsResult(d.Entity())
}

// withStop keeps an earlier "harmless" answer from hiding where a failed job stopped. If it does, withStop repeats the
// comparison without that answer. Otherwise it returns result.
//
// Suppose that the user called an extra row in dead_letters harmless, after a retry that succeeded. In a run that also
// lacks the job's result, that row shows that the job was abandoned. The answer was not about that case.
func (b *Model) withStop(run JudgedRun, result *compare.Comparison) *compare.Comparison {
	isAnswered := func(d compare.Difference) bool { return d.Rule == compare.Harmless }
	if result.Passes() || !slices.ContainsFunc(result.Differences, isAnswered) {
		return result
	}
	c := b.comparisonOf(run, result)
	for _, d := range result.Differences {
		if d.Rule == "" || isAnswered(d) {
			c.found = append(c.found, c.classifyDifference(d))
		}
	}
	at, stop := c.findStop()
	if at < 0 || !isAnswered(stop.d) {
		return result
	}
	stricter := result.Run
	stricter.IsQuestion = func(c *compare.Comparison, d compare.Difference) bool {
		return c.ClassOf(d) != stop.Class && result.IsQuestion(c, d)
	}
	return b.Compare(stricter, result.Expected)
}
