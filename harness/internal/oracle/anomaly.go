package oracle

import (
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/oracle/compare"
)

// Anomaly is a classified compare.Difference: what went wrong, where, and how severe it is. It is a finding, a question
// for the user (see IsQuestion), or tolerated by a Rule. [Anomaly.Text] describes it in English.
type Anomaly struct {
	Kind  Kind
	Shape Shape
	// Severity is classify.Unknown for a question. A root cause inherits the worst severity of its consequences.
	Severity classify.Severity
	// IsCause is true for the state or response that shows which of two concurrent jobs won.
	IsCause bool `json:",omitempty"`
	// IsNoRepeat is true for an extra effect that repeats no work. Two jobs each made it, although one should have been
	// rejected, or should have had other values.
	IsNoRepeat bool `json:",omitempty"`
	// IsInternal is true for a key of a job queue library. It says little to the user, so any other anomaly comes
	// first.
	IsInternal bool `json:",omitempty"`
	// Subject is the affected group, such as main.orders, or a program. Field is the differing field, or compare.Whole.
	Subject, Field string
	// Detail contains the observed and expected counts or values.
	Detail Detail `json:"-"`
	// Call is an example of the affected service call, or nil if Subject is not a call.
	Call *history.Operation
	// Money is true if the affected entity contains a monetary amount.
	Money bool
	// IsStoredMoney is as in classify.Rating. It is also set for a headline about a record that a debit paid for.
	IsStoredMoney bool `json:",omitempty"`
	// IsDeclared is true if the user declared the subject significant, with an answer or the role `result`.
	IsDeclared bool `json:"-"`
	// Stake estimates the severity if a question turns out to be a bug. Questions are sorted by it.
	Stake classify.Severity `json:"-"`
	// Name is the role key that applies, such as accounts.credits. Table is the table, key or call, such as accounts.
	Name, Table string
	// Topic says what the user is asked. It is zero for a finding.
	Topic Topic
	// Implies lists additional roles that each answer declares, in the order of [Answers].
	Implies [2]compare.Roles
	// Check names the check that found the anomaly, such as compare.Unpaid. It is empty for a plain comparison.
	Check string `json:"-"`
	// Class identifies the anomaly across runs, and Times is how often it occurs in this one.
	Class compare.Class `json:"-"`
	Times int           `json:"-"`
	// hasAspect is true if Name has a suffix that identifies the question, as in partner.pay:key.
	hasAspect bool
	// Rule names the compare.Rule that tolerates the anomaly, or is empty.
	Rule string
	// Caveat is what the user should know about a tolerated anomaly, or nil if it is not worth mentioning.
	Caveat Detail `json:"-"`
	// AcceptedAs names the `accept` entry that covers the anomaly, if Rule is compare.Accepted.
	AcceptedAs string `json:",omitempty"`
	// IsConsequence is true if another anomaly of the run explains this one, which is then not reported separately.
	IsConsequence bool
	// Expectation is an assertion that holds for the expected state but not for the run. Its Group is empty if no
	// assertion on effects can detect the anomaly.
	Expectation Expectation
	// Response replaces Expectation if the anomaly is visible only in a response body.
	Response *WrongResponse `json:",omitempty"`
}

// Kind is the category of an anomaly. It determines the headline, such as LOST.
type Kind int

// The kinds of anomalies. At equal severity, they are reported in this order.
const (
	Twice     Kind = iota + 1 // an effect is duplicated, or a number has overshot
	Lost                      // an effect is missing or undone, or the job has failed
	Wrong                     // a value occurs in no valid outcome
	WontStart                 // a program fails at every start
	Stuck                     // the job remains in an intermediate state
	Violated                  // a user-declared invariant does not hold
)

// String returns the kind as used in file names, such as "wont-start".
func (k Kind) String() string {
	return [...]string{"", "twice", "lost", "wrong", "wont-start", "stuck", "violated"}[k]
}

// Shape refines an anomaly's Kind with a pattern that a diagnosis can match on.
type Shape int

// The shapes of anomalies. General means that no specific pattern applies.
const (
	General          Shape = iota
	Elsewhere              // a second provider performed the call too
	Failed                 // the job ended in a failure state
	Midway                 // the job is between its initial and final states
	Hangs                  // a program that exits in the baseline keeps running
	Merged                 // two jobs produced only one effect
	Carried                // one job's amount leaked into the next job
	Refused                // the client got a rejection, but the request took effect
	Undone                 // a later call compensated the effect
	Shared                 // two records share a value that should be unique
	ConcurrencyError       // a request got a 5xx only because of a concurrent request
	Discarded              // a request took effect, so its retries failed, and the result was deleted
	Varies                 // a call was repeated with different content
	Unreached              // the buyer never reached the payment page
	Blocks                 // a later job is never processed
	Mismatched             // an id or a code refers to the wrong thing
	Unpaid                 // a result exists although the payment failed
	Unearned               // a charge buys nothing, even in some serial order of the requests
	Revoked                // a paying customer lost an entitlement
)

// Topic identifies what a question asks the user. The answer is saved as a [compare.Role].
type Topic int

// The topics of questions.
const (
	AboutValue     Topic = iota + 1 // does this table, key or column matter?
	AboutCall                       // does this missing or extra call matter?
	AboutRepeat                     // is a duplicate of this call harmless?
	AboutKey                        // does this service honour idempotency keys?
	AboutInstead                    // is this call a substitute for the missing one?
	AboutParking                    // does somebody handle jobs that stop in this state?
	AboutEquals                     // are two identical calls in one job intentional?
	AboutBatch                      // does this call serve both jobs?
	AboutInFlight                   // is this duplicate unavoidable at this service?
	AboutSum                        // do only the sums of this ledger matter?
	AboutStatus                     // does this status below 400 mean a rejection?
	AboutOrder                      // can these requests arrive out of order?
	AboutExpiry                     // would a real client retry with a fresh token or signature?
	AboutUnpaid                     // is this result valid without a payment?
	AboutChance                     // may the content of this call vary?
	AboutUnreached                  // is it harmless if the buyer never reaches the payment page?
	AboutReturn                     // does this request complete the purchase?
	AboutBill                       // should the service keep billing this subscription?
	AboutEnding                     // does the program learn in another way that a subscription has ended?
	AboutPlan                       // does the customer's plan depend on this value?
	AboutTime                       // would the job finish if it had more than a day?
	AboutSharedKey                  // is the shared idempotency key meant to reject the second job?
	AboutResponse                   // may the response of this route differ?
	AboutInvented                   // does the job depend on this stubbed response?
	AboutAbandoned                  // must the job finish if the client never sends this request?
)

// InventedAspect is appended to a call's name to form a key under `roles` in system.yaml, as in rates.latest:invented.
// That key stores whether the job depends on the response that lostreply made up for the call.
const InventedAspect = ":invented"

// Compare orders anomalies from most to least severe, for slices.SortFunc. Both a run's anomalies and a session's
// findings are sorted with it.
func Compare(a, b Anomaly) int { return slices.Compare(a.sortKey(), b.sortKey()) }

func (d Anomaly) sortKey() []int {
	if d.IsInternal && !d.IsQuestion() {
		return []int{int(classify.Unknown), -1, int(d.Kind)}
	}
	return []int{int(d.Severity), d.precedence(), int(d.Kind)}
}

// precedence breaks ties between anomalies of equal severity; lower comes first.
func (d Anomaly) precedence() int {
	isCall := d.Call != nil && d.Kind != Wrong // a wrong argument may just result from a duplicated row
	switch {
	case isCall && d.Money:
		return 0
	case d.IsCause:
		return 1
	case d.Money && d.Call == nil:
		return 2
	case isCall:
		return 3
	}
	return 4
}

// ForOrder returns a copy with only the fields used for sorting. It contains no secrets, so it is safe to serialize.
func (d Anomaly) ForOrder() Anomaly {
	bare := Anomaly{Kind: d.Kind, Shape: d.Shape, Severity: d.Severity, IsCause: d.IsCause, Money: d.Money}
	bare.IsStoredMoney, bare.IsInternal = d.IsStoredMoney, d.IsInternal
	if d.Call != nil {
		bare.Call = &history.Operation{}
	}
	return bare
}

// rate sets the severity. Any severity other than classify.Unknown turns a question into a finding.
func (d *Anomaly) rate(severity classify.Severity) {
	if d.Severity = severity; severity < classify.Unknown {
		d.Topic = 0
	}
}

// Exception returns the narrowest exception that covers the anomaly.
func (d Anomaly) Exception() compare.Exception {
	return compare.Exception{Class: d.Class, Limit: d.Times}
}

// IsQuestion reports whether the user must decide if the anomaly is a bug.
func (d Anomaly) IsQuestion() bool { return d.Topic != 0 }

// AsQuestion returns a copy of the anomaly that is a question about topic.
func (d Anomaly) AsQuestion(topic Topic) Anomaly {
	d.Topic, d.Severity = topic, classify.Unknown
	d.hasAspect = d.hasAspect || topic != AboutChance && topic != AboutTime
	return d
}

// duplicates reports whether other is an untolerated anomaly with the same subject, detail and classification as d.
func (d Anomaly) duplicates(other Anomaly) bool {
	if other.Rule != "" {
		return false
	}
	sameContent := d.Name == other.Name && d.Times == other.Times && d.SameDetail(other)
	sameClassification := d.Class == other.Class && d.Topic == other.Topic && d.IsConsequence == other.IsConsequence
	return sameContent && sameClassification
}

// GroupOf returns the compare.Entity.Group of an effect on a row or key, such as main.orders, without any hash field.
func GroupOf(e history.Effect) string {
	if e.Kind == history.KeyEffect {
		return e.Place + "." + history.WithoutIDs(e.Object)
	}
	return e.Place + "." + e.Object
}

// firstOf returns the first entity that matches, or nil.
func firstOf(records []*compare.Entity, match func(*compare.Entity) bool) *compare.Entity {
	if at := slices.IndexFunc(records, match); at >= 0 {
		return records[at]
	}
	return nil
}

// keysOf returns the keys of all the maps, sorted.
func keysOf[M ~map[string]V, V any](all ...M) []string {
	var keys []string
	for _, each := range all {
		keys = slices.AppendSeq(keys, maps.Keys(each))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// IsWording reports whether the anomaly is only a different non-monetary argument of a call, such as an email's text.
// That may be due to the time of day, or to randomness.
func (d Anomaly) IsWording() bool {
	isFieldOfCall := d.Call != nil && d.Field != compare.Whole
	isPlainlyWrong := d.Kind == Wrong && d.Shape == General
	return isFieldOfCall && isPlainlyWrong && !d.Money
}
