package judge

import (
	"strings"

	"lostreply/harness/judge/core"
	"lostreply/harness/propose"
)

// Answer is one way to answer a question.
type Answer struct {
	// If says when it is right: "it is a balance".
	If   string    `json:"if"`
	Role core.Role `json:"role"`
	// Also has the roles that it gives to other names.
	Also core.Roles `json:"also,omitempty"`
	// Likely is true if the name speaks for it.
	Likely bool `json:"likely,omitempty"`
}

// Answers returns the two answers to a question: first the one that makes it a finding.
func Answers(d Harm) [2]Answer {
	bug, fine := Answer{Role: core.Result}, Answer{Role: core.Ignore}
	switch d.Topic {
	case AboutCall:
		bug.If, fine.If = "it changes something that matters", "it only reads or reports"
		fine.Likely = d.Call != nil && propose.MayRead(d.Call.Object)
	case AboutRepeat:
		bug.If = "a repeat does harm"
		fine.If = "it only reads, sets the same again, or leaves a spare that nobody uses"
		fine.Role, fine.Likely = core.AtLeastOnce, true
	case AboutKey:
		bug.If, fine.If, fine.Likely = "the service does not know such keys", "it ignores the repeat", true
	case AboutInstead:
		bug.If, fine.If = "that is only a message", "that does the same work"
	case AboutParking:
		bug.If, fine.If = "nothing takes it up again", "somebody looks after such jobs"
		state := d.Name[strings.LastIndex(d.Name, ".")+1:]
		fine.Likely = propose.SoundsParked(state) && !strings.HasSuffix(d.Name, ":parked")
	case AboutEquals:
		bug.If, fine.If = "once is enough", "both are meant"
	case AboutBatch:
		bug.If, fine.If = "each job needs its own", "one call serves both"
	case AboutSharedKey:
		bug.If, fine.If = "each job needs its own call", "both want the same thing, and only one may get it"
	case AboutInFlight:
		bug.If = "the service takes idempotency keys, or twice is worse than never"
		fine.If = "nothing can avoid this repeat"
	case AboutSum:
		bug.If, fine.If, fine.Role, fine.Likely = "each row matters", "only each account's sum matters", core.Sum, true
	case AboutStatus:
		bug.If, fine.If = "a client takes this for a success", "it tells the client that nothing was done"
	case AboutOrder:
		bug.If, fine.If = "these requests can overtake each other, as webhooks do", "their client waits for each reply"
	case AboutUnpaid:
		bug.If, fine.If = "this needs the payment", "this is right without a payment too"
	case AboutReturn:
		bug.If = "the buyer's browser sends this request to complete the purchase"
		fine.If = "it is another matter, such as a refund"
	case AboutBill:
		bug.If, fine.If = "the customer gets nothing more for this charge", "the customer still has what this pays for"
	case AboutEnding:
		bug.If, fine.If = "your program goes by its own data", "it asks Stripe each time, or goes by a date"
	case AboutPlan:
		bug.If, fine.If = "the customer needs it for the plan", "it is only a note"
	case AboutTime:
		bug.If, fine.If = "it is still unfinished after 32 days", "your programs finish it later"
	case AboutChance:
		bug.If, fine.If = "the call must always say the same", "it may say either"
	case AboutUnreached:
		bug.If = "the buyer believes that the purchase is done, or can't try again"
		fine.If = "the last page lets the buyer try again"
		fine.Likely = true
	case AboutExpiry:
		bug.If, fine.If = "a real client's repeat would be refused too", "it would have a new signature or token"
	default:
		bug.If, fine.If = "it is a result of the job", "it is only a log or a counter"
		if d.Field != core.Whole && d.Kind == Twice {
			bug.If, fine.If = "it is a balance", "it only counts attempts"
		}
		bug.Likely, fine.Likely = propose.SoundsLikeMoney(d.Name), propose.SoundsLikeBookkeeping(d.Name)
	}
	return [2]Answer{bug, fine}
}

// Guess returns the index of the answer in [Answers] that is likelier, and why. It is not known if nothing speaks for
// either.
func Guess(d Harm) (choice int, why string, isKnown bool) {
	switch answers := Answers(d); {
	case answers[1].Likely:
		return 1, answers[1].If, true
	case answers[0].Likely:
		return 0, answers[0].If, true
	case d.IsApart && (d.Topic == AboutValue || d.Topic == AboutUnpaid):
		return 1, "no result depends on it", true
	}
	return 0, "", false
}
