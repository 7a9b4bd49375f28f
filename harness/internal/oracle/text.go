package oracle

import (
	"cmp"
	"fmt"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// This file turns anomalies into English. Its functions are pure, and no classification depends on their results.

// Headline returns the anomaly's title in the report, such as CHARGED TWICE.
func (d Anomaly) Headline() string {
	switch {
	case d.IsNoRepeat:
		return "WRONG"
	case d.Kind == Twice && d.Call != nil && d.Call.Call.Done != "":
		return strings.ToUpper(d.Call.Call.Done) + " TWICE"
	case d.Kind == Twice:
		return "DONE TWICE"
	case d.Kind == WontStart:
		return "WON'T START"
	}
	return strings.ToUpper(d.Kind.String())
}

// Text describes the anomaly in one line, such as "1 order, 2 charges of 49.00 EUR at Stripe".
func (d Anomaly) Text() string { return textOf(d.Detail) }

// Note describes the Caveat of a tolerated anomaly, or returns "" if there is none.
func (d Anomaly) Note() string { return textOf(d.Caveat) }

// Text describes the outcome of a serial order, such as "POST /orders/1/cancel gets 409, concerts.free_seats is 0".
func (s Serial) Text() string {
	var parts []string
	for _, d := range s.Details {
		parts = append(parts, d.String())
	}
	return strings.Join(parts, ", ")
}

func textOf(d Detail) string {
	if d == nil {
		return ""
	}
	return d.String()
}

const exactlyOnceHint = " (--exactly-once makes this a finding)"

func (d recordCount) String() string {
	text := fmt.Sprintf("%s instead of %d", d.of.count(d.got), d.want)
	switch {
	case d.got == d.want:
		text = duplicateAndMissing{d.of}.String()
	case d.got == 0 && d.want == 1:
		text = d.of.count(0)
	case d.want == 0:
		text = "it leaves " + d.of.count(d.got)
	}
	return text
}

func (d duplicateAndMissing) String() string {
	return fmt.Sprintf("one %s is duplicated, and another is missing", d.of)
}

func (d removed) String() string { return fmt.Sprintf("1 %s is removed", d.of) }

func (d notRemoved) String() string { return fmt.Sprintf("1 %s is not removed", d.of) }

func (d leaked) String() string { return fmt.Sprintf("1 %s is never removed", d.of) }

func (d stillQueued) String() string { return "the job stays in " + d.queue }

func (d deadLettered) String() string { return "its message is dead-lettered to " + d.queue }

func (d changeCount) String() string {
	if d.countsRows {
		return fmt.Sprintf("%s rows in %s instead of %s", d.got, d.name, d.want)
	}
	return fmt.Sprintf("%s changes %s times instead of %s", d.name, d.got, d.want)
}

func (d wrongValue) String() string {
	if d.isExample {
		return fmt.Sprintf("%s is %s instead of a text like %s", d.name, d.got, d.want)
	}
	return fmt.Sprintf("%s is %s instead of %s", d.name, d.got, d.want)
}

func (d wrongDelta) String() string {
	return fmt.Sprintf("the %s moves %s by %.10g instead of %.10g", d.job, d.name, d.got, d.want)
}

func (d fieldValue) String() string { return fmt.Sprintf("%s is %s", d.name, d.value) }

func (d stuckValue) String() string { return fmt.Sprintf("%s stays %s", d.name, d.value) }

func (d wrongRow) String() string {
	return fmt.Sprintf("%s is %s, which refers to another row", d.name, d.value)
}

func (d unchanged) String() string { return d.name + " stays as it was" }

func (d notUnique) String() string {
	return fmt.Sprintf("%s have the same %s, %s", d.of.count(2), d.field, d.value)
}

func (d idMismatch) String() string {
	return fmt.Sprintf("%s does not match the id in %s", d.name, d.target)
}

func (d wrongSum) String() string {
	text, separator := fmt.Sprintf("%s adds up to %.10g instead of %.10g", d.name, d.got, d.want), ", for "
	for _, column := range keysOf(d.account) {
		text += fmt.Sprintf("%s%s %s", separator, column, excerptOf(d.account[column]))
		separator = ", "
	}
	return text
}

func (d equalSum) String() string {
	text := fmt.Sprintf("%s has other rows, but %s adds up to the same", d.table, d.column)
	if len(d.ignored) > 0 {
		text += ", if it ignores " + strings.Join(d.ignored, ", ")
	}
	return text
}

func (d entityCount) String() string { return d.of.count(d.count) }

func (d violatedInvariant) String() string { return d.name }

func (crashLoop) String() string { return "every later start fails with an error" }

func (d hang) String() string { return fmt.Sprintf("the %s hangs and never exits", d.program) }

func (d callCount) String() string {
	var text string
	switch {
	case d.gotTotal != d.wantTotal:
		text = fmt.Sprintf("%s is %s instead of %s", d.gotTotal, d.call.done, d.wantTotal)
	case d.got == d.want:
		text = fmt.Sprintf("one %s is made twice, and another never", d.call)
	case d.want == 0:
		text = d.call.arrived(d.got)
	case d.want > 1 && d.got < d.want && d.call.recipient != "":
		text = fmt.Sprintf("%s instead of %d (%s misses one)", d.call.of.count(d.got), d.want, d.call.recipient)
	case d.want > 1:
		text = fmt.Sprintf("%s instead of %d (%s)", d.call.of.count(d.got), d.want, d.call.destination())
	default:
		text = oneJob(d.job) + d.call.of.count(d.got) + d.call.qualifier()
	}
	if d.uncaptured > 0 {
		text += fmt.Sprintf(", %d not captured or cancelled", d.uncaptured)
	}
	if d.variation != nil {
		text += ", and one has " + d.variation.String()
	}
	return text
}

func (d argument) String() string {
	name := d.field
	if d.field == compare.PathField { // a URL's path, or an email's recipient
		name = "the destination"
	}
	return name + " " + d.value.String()
}

func (d unsavedValue) String() string { return "a value that is not saved in " + d.table }

func (d wrongArgument) String() string {
	return fmt.Sprintf("the %s to %s has %s instead of %s", d.of, d.server, d.got, d.want)
}

func (d reusedKey) String() string {
	return fmt.Sprintf("%s gets %s again, with the same key", d.server, d.request)
}

func (d wrongLastWrite) String() string {
	return fmt.Sprintf("%s gets another %s last", d.server, d.request)
}

func (d unexpectedCall) String() string {
	return fmt.Sprintf("only after a fault, it calls %s at %s", d.request, d.server)
}

func (d undoneCall) String() string {
	return fmt.Sprintf("1 %s, and its %s is undone by a %s", d.job, d.call, d.by)
}

func (d failover) String() string {
	return fmt.Sprintf("%s gets the %s instead of %s", d.got, d.of, d.want)
}

func (d twoProviders) String() string {
	return fmt.Sprintf("%s%s at %s and one at %s", oneJob(d.job), d.of.count(d.count), d.first, d.second)
}

func (d baselineDuplicate) String() string {
	return fmt.Sprintf("the %s sends the same %s to %s twice, even without a fault", d.job, d.of, d.server)
}

func (d failedJob) String() string {
	return fmt.Sprintf("%s, and %s", d.call.arrived(d.count), d.state)
}

// String describes the read, or says how to supply its real response.
func (d InventedResponse) String() string {
	if d.Remedy != "" {
		return "an invented response matters, so try again with " + d.Remedy
	}
	return fmt.Sprintf("the response to %s at %s is invented", d.Request, d.Server)
}

func (d response) String() string { return d.request + " gets " + d.status }

func (d wrongStatus) String() string {
	if d.want == "" {
		return fmt.Sprintf("%s gets %d, although it has no effect", d.request, d.got)
	}
	return fmt.Sprintf("%s gets %d instead of %s", d.request, d.got, d.want)
}

func (d statusAndLoss) String() string { return fmt.Sprintf("%s, %s", d.status, d.missing) }

func (d concurrencyError) String() string {
	return fmt.Sprintf("%s gets %d, only because of a concurrent request", d.request, d.status)
}

func (d unexpectedRequest) String() string {
	return "only after a fault, the client sends " + d.request
}

func (d wrongRoute) String() string {
	return fmt.Sprintf("%s, where %s should get %s", d.got, d.want.request, d.want.status)
}

func (d rejectedButDone) String() string {
	return fmt.Sprintf("the client gets %s, but %s is done", d.got.status, d.got.request)
}

func (d rejectedWithEffect) String() string {
	if calls, isCount := withoutJob(d.effect); isCount && d.isDuplicate {
		return fmt.Sprintf("the client gets %s, but there are %s", d.status, calls)
	}
	return fmt.Sprintf("the client gets %s, but %s", d.status, d.effect)
}

func (d discardedResult) String() string {
	return fmt.Sprintf("%s can never succeed, and its %s is deleted", d.request, d.of)
}

func (d wrongBody) String() string {
	switch {
	case d.stored != nil:
		return fmt.Sprintf("the response to %s has %s %s, but %s", d.request, d.field, d.got, d.stored)
	case d.got == "":
		return fmt.Sprintf("the response to %s lacks %s %s", d.request, d.field, d.want)
	}
	return fmt.Sprintf("the response to %s has %s %s instead of %s", d.request, d.field, d.got, d.want)
}

func (d conditional) String() string {
	switch d.topic {
	case AboutOrder:
		return fmt.Sprintf("if two %s are swapped, %s", d.request, d.anomaly)
	case AboutReturn, AboutAbandoned:
		return fmt.Sprintf("without %s, %s", d.request, d.anomaly)
	case AboutExpiry:
		return fmt.Sprintf("after a downtime, %s", d.anomaly)
	case AboutSharedKey:
		return fmt.Sprintf("with one idempotency key for both, %s", d.anomaly)
	}
	return d.anomaly.String()
}

func (d twoJobCount) String() string {
	jobs := counted(2, d.job)
	if d.equalAmounts {
		jobs += " with equal amounts"
	}
	return jobs + ", " + d.of.count(d.got)
}

func (d carriedOver) String() string {
	return fmt.Sprintf("with %s, %s", counted(2, d.job), d.anomaly)
}

func (d missingRejection) String() string {
	if d.sameJob {
		return fmt.Sprintf("both %s succeed, but run serially, one gets %s", d.want.request, d.want.status)
	}
	return fmt.Sprintf("both succeed; run serially, %s", d.want)
}

func (d bothSucceed) String() string {
	calls, _ := withoutJob(d.calls)
	return fmt.Sprintf("both jobs succeed, with %s; run serially, one gets %s", calls, d.status)
}

func (d blockedJob) String() string {
	return fmt.Sprintf("the next %s is never done: %s", d.job, d.missing)
}

func (d missingEffect) String() string {
	return fmt.Sprintf("it gets no %s", d.of)
}

func (d wrongNextAmount) String() string {
	return fmt.Sprintf("after a refused %s, the next one gets %.10g in %s instead of %.10g",
		d.job, d.got, d.name, d.want)
}

func (d ignoredError) String() string {
	return fmt.Sprintf("%s rejects the call permanently, but %s", d.server, d.result)
}

func (d unpaidResult) String() string { return "nothing is paid, but " + d.result.String() }

func (d exists) String() string { return "there is " + withArticle(d.of.String()) }

func (d updatedAsPaid) String() string {
	return withArticle(d.of.String()) + " changes as after a payment"
}

func (d endsAsPaid) String() string {
	return fmt.Sprintf("the %s ends as if it were paid", d.job)
}

func (d unearnedPayment) String() string {
	paid := cmp.Or(d.amount.String(), "the card") + " is charged"
	if d.byBuyer {
		paid = strings.TrimSpace("the buyer has paid " + d.amount.String())
	}
	if d.missing == nil {
		return fmt.Sprintf("%s, but there is nothing for it in %s", paid, d.table)
	}
	if records, isCount := d.missing.(recordCount); isCount && records.got == 0 && records.want > 0 {
		return fmt.Sprintf("%s, but there is %s", paid, records)
	}
	return fmt.Sprintf("%s, but %s", paid, d.missing)
}

func (pageNotReached) String() string {
	return "the buyer never gets to the payment page, and pays nothing"
}

func (d doubleSubscription) String() string {
	return d.server + " bills one customer for two equal subscriptions"
}

func (d orphanedBill) String() string {
	return fmt.Sprintf("%s goes on billing a customer or subscription that the %s has removed from %s",
		d.server, d.job, d.table)
}

func (d keptPlan) String() string {
	return fmt.Sprintf("the subscription has ended, but %s is still %s", d.name, d.value)
}

func (d lostPlan) String() string {
	if d.isRenewal {
		return "the renewal is paid in the end, but " + d.loss.String()
	}
	return "the new subscription is paid, but " + d.loss.String()
}

func (d fallsBehind) String() string { return d.name + " falls behind" }

func (d inFlightDuplicate) String() string {
	return fmt.Sprintf("%s that was in flight is repeated; %s offers no way to avoid that%s",
		withArticle(d.of.String()), d.server, exactlyOnceHint)
}

func (d duplicateMessage) String() string {
	return d.queue + " gets the same message again, which its consumer must ignore" + exactlyOnceHint
}

func (d compensation) String() string { return "after a fault, it undoes a call to " + d.server }

func (d allowedByRole) String() string {
	return fmt.Sprintf("%s has the role %s: %s", d.name, d.role, d.anomaly)
}

func (d parkedJob) String() string { return "a job may stop where " + d.state.String() }

func (d unresolvedPayment) String() string {
	return "while the service repeats a stored error for the key, " + d.anomaly.String() +
		". No retry can resolve that: look such payments up at the service"
}

func (fullRefund) String() string {
	return "it refunds a charge, and ends as after a declined card"
}

// oneJob returns a prefix such as "1 order, ", or "" if job is empty.
func oneJob(job string) string {
	if job == "" {
		return ""
	}
	return "1 " + job + ", "
}

// withoutJob removes a prefix such as "1 order, " from the description of a call count, for use in a sentence about two
// jobs. It reports whether d had that prefix.
func withoutJob(d Detail) (Detail, bool) {
	switch d := d.(type) {
	case callCount:
		d.job = ""
		return d, d.want == 1 && d.got != 1
	case twoProviders:
		d.job = ""
		return d, true
	}
	return d, false
}

func (e excerpt) String() string { return cmp.Or(string(e), "empty") }

// String returns the name of one entity, such as "charge" or "row in orders".
func (t entityType) String() string { return t.noun() + t.location() }

// count returns a text such as "2 charges" or "no row in orders".
func (t entityType) count(n int) string { return counted(n, t.noun()) + t.location() }

func (t entityType) noun() string {
	switch t.kind {
	case history.CallEffect:
		words := strings.Fields(cmp.Or(t.name, "calls"))
		return strings.TrimSuffix(words[len(words)-1], "s")
	case history.KeyEffect:
		return "item"
	case history.MessageEffect:
		return "message"
	case history.ObjectEffect:
		return "object"
	case history.FileEffect:
		return "file"
	}
	return "row"
}

func (t entityType) location() string {
	if t.kind == history.CallEffect {
		return ""
	}
	return " in " + t.name
}

func (c callRef) String() string { return c.of.String() + c.qualifier() }

// qualifier returns the words after a call's noun, such as " of 49.00 EUR at Stripe" or " to ann@example.com".
func (c callRef) qualifier() string {
	switch {
	case c.request != "":
		return fmt.Sprintf(" to %s (%s)", c.server, c.request)
	case c.amount.Amount != 0:
		return fmt.Sprintf(" of %s at %s", c.amount, c.server)
	case c.recipient != "":
		return " to " + c.recipient
	}
	return " at " + c.server
}

// arrived returns a text such as "1 charge of 49.00 EUR arrived at Stripe".
func (c callRef) arrived(count int) string {
	calls := c.of.count(count)
	switch {
	case c.request != "":
		return fmt.Sprintf("%s arrived at %s (%s)", calls, c.server, c.request)
	case c.amount.Amount != 0:
		return fmt.Sprintf("%s of %s arrived at %s", calls, c.amount, c.server)
	case c.recipient != "":
		return fmt.Sprintf("%s to %s arrived", calls, c.recipient)
	}
	return calls + " arrived at " + c.server
}

func (c callRef) destination() string {
	if c.recipient != "" {
		return "to " + c.recipient
	}
	return c.request + " at " + c.server
}

// counted returns a text such as "2 charges".
func counted(count int, noun string) string {
	switch count {
	case 0:
		return "no " + noun
	case 1:
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", count, noun)
}

// withArticle returns "a row" or "an item".
func withArticle(noun string) string {
	if strings.ContainsAny(noun[:1], "aeiou") {
		return "an " + noun
	}
	return "a " + noun
}
