package judge

import (
	"fmt"
	"strings"
)

// Rule is the name of a reason for which a difference is neither a finding nor a question.
type Rule string

// The names of the rules. [Rules] explains each.
const (
	AllOrNothing   Rule = "all-or-nothing"
	EitherOrder    Rule = "either-order"
	RefusedSwap    Rule = "refused-swap"
	MoreTime       Rule = "more-time"
	Ignored        Rule = "ignore"
	MayRepeat      Rule = "at-least-once"
	SameSum        Rule = "sum"
	Parked         Rule = "parked"
	Accepted       Rule = "accepted"
	SameKey        Rule = "same-key"
	SamePut        Rule = "idempotent-method"
	InFlight       Rule = "in-flight"
	SameMessage    Rule = "same-message"
	Compensated    Rule = "compensated"
	Declined       Rule = "declined"
	StoredError    Rule = "stored-error"
	Background     Rule = "background"
	Generated      Rule = "generated"
	VaryingCount   Rule = "varying-count"
	ExpiredRequest Rule = "expired-request"
	Consequence    Rule = "consequence"
	InFile         Rule = "file"
	RealClock      Rule = "real-clock"
)

// The sources from which a rule has its knowledge.
const (
	byAllowedRun = "another run ends like this"
	byUser       = "you have said so"
	byProtocol   = "the service or the protocol says so"
	byExperiment = "an experiment shows it"
	byOther      = "it is reported in another way"
)

// Rules are all that can excuse a difference. docs/RULES.md is generated from them.
var Rules = []struct {
	Name                      Rule
	Source, Sentence, Example string
}{
	{AllOrNothing, byAllowedRun,
		"A request that never hears of a success may have all its effects or none. One that is refused with a 4xx must have none.",
		"A checkout gets 500 at each attempt, and there is no order and no charge. That is how the job ends without this request. " +
			"A charge without an order would be reported. The same holds for a `--job` command that is killed."},
	{EitherOrder, byAllowedRun,
		"Two jobs or requests that overlap may end like the two in either order.",
		"Ann and Bob race for the last seat, and Bob gets it. He also gets it if his request simply comes first. " +
			"Webhooks and messages are stricter: in any order, they must end like the baseline."},
	{MoreTime, byAllowedRun,
		"Work that looks unfinished after a day is no finding if the same fault ends well with more time.",
		"An order still says `paying` after 23 hours. The run is repeated for up to 32 days, and a weekly sweep finishes the order. " +
			"Likewise, a slow call is repeated with time in which the worker can renew its lease."},
	{Ignored, byUser,
		"What has the role `ignore` may differ in any way. The bookkeeping of well-known queue libraries has that role already.",
		"With `orders.attempts: ignore`, 2 attempts are as good as 1."},
	{MayRepeat, byUser,
		"What has the role `at-least-once` may be repeated, but must not be lost.",
		"With `crm.contacts: at-least-once`, 2 calls are as good as 1. No call is LOST."},
	{SameSum, byUser,
		"A ledger with the role `sum` may have other rows, if each account has the right sum. A sum of 0 excuses nothing.",
		"With `ledger.credits: sum`, the rows -50, +50 and -50 are as good as -50. Rows belong to one account if all their other " +
			"columns agree. Left out are generated values, a running balance, and one column with a new text, such as " +
			"`kind: reversal`. If that column names the account, give it the role `result`."},
	{Parked, byUser,
		"A job may stop in a state that somebody looks after. It must not have done anything twice.",
		"With `orders.status:review: ignore`, an order may end as `review`, without its charge and its mail."},
	{Accepted, byUser,
		"A finding under `accept` in system.yaml is only a note. That covers nothing else that the same run does wrong.",
		"With `accept: {smtp-send-blind-retry: REASON}`, 2 mails pass. If the same crash also takes 10 credits instead of 5, that is reported."},
	{SameKey, byProtocol,
		"A service that is known to honour idempotency keys ignores a repeat with the same key.",
		"Stripe gets the charge with the key `order-1` twice, and charges once. At an unknown service, this is a question."},
	{SamePut, byProtocol,
		"A PUT or DELETE may be repeated, if the last one for its URL is the right one (RFC 9110, 9.2.2). In a race, both jobs may send that last one.",
		"`PUT /users/7` with `plan=pro` arrives twice."},
	{InFlight, byProtocol,
		"At a service that is known to have no idempotency keys, a call may be repeated once if it was in flight at the fault.",
		"A worker sends a mail, and is killed before its next write or call. No program can know whether that mail has arrived, " +
			"so 2 mails pass. `--exactly-once` turns this rule off. At an unknown service, it is a question, or a finding if the call has an amount."},
	{SameMessage, byProtocol,
		"A queue that none of your programs reads may get the same message twice, since each broker may deliver it twice anyway.",
		"An outbox publishes `{\"order\": 1}` again after a crash. `--exactly-once` turns this rule off."},
	{Compensated, byProtocol,
		"A call does not count if a later one is known to undo all of it.",
		"Stripe gets 2 charges of 49.00 and a refund of 49.00. That counts as 1 charge."},
	{Declined, byProtocol,
		"After a declined card, the job may end in any way that shows it. What it has in common with a paid job is reported.",
		"Stripe replies with 402. The order is `declined` instead of `paid`, and the buyer gets another mail. If the order is shipped all the same, `try` asks."},
	{StoredError, byProtocol,
		"While a service repeats a stored error for the job's key, the job may stay unfinished or be parked. It must count neither as failed nor as done.",
		"Stripe charges the card, but replies with 500, and again for each retry. The order stays `paying`."},
	{RefusedSwap, byProtocol,
		"If your program refuses a request because a later one has overtaken it, its work may be missing. This does not hold for webhooks.",
		"`action=cancel` overtakes `action=pay`. That then gets 409, so nothing is charged."},
	{Background, byExperiment,
		"What also changes in the run without a job may differ. The job's own part of it is still compared.",
		"A wallet pays 3 cents an hour, and ends with 104931 instead of 104934. But the job must have added 5000, and only once."},
	{Generated, byExperiment,
		"A value that is another one at another date, or with other sequence numbers, may differ. " +
			"All that those runs agree on must still hold: that it is set, its other words, how far the job moves it, and that a call has it too.",
		"`paid_at` is 00:05 instead of 23:50, and the payment has the id 2 instead of 1. But `expires_at` must move by one month, and not by two."},
	{VaryingCount, byExperiment,
		"If two runs without a fault leave a different number of rows, each number between the two may occur.",
		"A table of samples gets 3 rows in one run and 5 in another. 4 rows pass, and 6 are a question."},
	{ExpiredRequest, byExperiment,
		"If your program refuses an old copy of a request even without a fault, and without looking anything up, that request's work may be missing.",
		"A webhook's signature is valid for 5 minutes, and its copy gets 400 after a downtime of 15. A real sender would sign it anew. " +
			"So the fault is also tried without the downtime."},
	{Consequence, byOther,
		"What follows from a finding or a question in the same run is not reported by itself. It comes back if you accept that finding.",
		"An order stays `due`, which is STUCK. Its missing charge is no second finding."},
	{InFile, byOther,
		"Files are not compared. The summary lists those that the job writes.",
		"`worker.log` has two more lines."},
	{RealClock, byOther,
		"Without the virtual clock, a run lasts only seconds. Unfinished work is then listed under \"Not tested\".",
		"An order stays `taken`, and its lease of 5 minutes has not expired yet."},
}

// RulesInMarkdown returns a section for each source of knowledge, with its rules.
func RulesInMarkdown() string {
	var text strings.Builder
	for i, each := range Rules {
		if i == 0 || Rules[i-1].Source != each.Source {
			fmt.Fprintf(&text, "\n## Excused because %s\n", each.Source)
		}
		fmt.Fprintf(&text, "\n### %s\n\n%s\n\n*Example:* %s\n", each.Name, each.Sentence, each.Example)
	}
	return text.String()
}
