package oracle

import (
	"fmt"
	"reflect"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle/compare"
)

// Detail is the evidence for an anomaly, such as "got 2 charges, want 1", as data. Each kind of evidence is a struct in
// this file. Their String methods, in text.go, are for display only.
//
// A Detail contains only what identifies the evidence, so two anomalies with equal Details are reported once.
type Detail interface{ fmt.Stringer }

// SameDetail reports whether two anomalies have equal evidence. Use it instead of ==: a Detail may contain maps.
func (d Anomaly) SameDetail(other Anomaly) bool { return reflect.DeepEqual(d.Detail, other.Detail) }

// Details about stored data and programs.
type (
	// recordCount is a wrong number of rows, keys or messages.
	recordCount struct {
		of        entityType
		got, want int
	}
	// duplicateAndMissing is a duplicate record in place of an expected one.
	duplicateAndMissing struct{ of entityType }
	// removed is a record that should still exist.
	removed struct{ of entityType }
	// notRemoved is a pre-existing record that the job should have deleted.
	notRemoved struct{ of entityType }
	// leaked is a temporary record that is never cleaned up.
	leaked struct{ of entityType }
	// stillQueued is a job that never leaves its queue or table.
	stillQueued struct{ queue string }
	// deadLettered is a job whose message ended in a dead-letter queue.
	deadLettered struct{ queue string }
	// changeCount is a wrong number of updates, or of inserts, to data that also changes in the background.
	changeCount struct {
		name, got, want string
		countsRows      bool
	}
	// wrongValue is a field with an unexpected final value.
	wrongValue struct {
		name      string
		got, want excerpt
		isExample bool // want contains generated words
	}
	// wrongDelta is a number that the job changed by the wrong amount.
	wrongDelta struct {
		job, name string
		got, want float64
	}
	// fieldValue is the final value of a field, such as orders.status.
	fieldValue struct {
		name  string
		value excerpt
	}
	// stuckValue is a field that keeps an intermediate value.
	stuckValue struct {
		name  string
		value excerpt
	}
	// wrongRow is an id that has the expected value, but identifies a different row in this run.
	wrongRow struct {
		name  string
		value excerpt
	}
	// unchanged is a field that should have been updated.
	unchanged struct{ name string }
	// notUnique is a value that two entities share.
	notUnique struct {
		of    entityType
		field string
		value excerpt
	}
	// idMismatch is a field or response whose id differs from the one in target: a table, a call or a route.
	idMismatch struct{ name, target string }
	// wrongSum is a ledger account with the wrong balance.
	wrongSum struct {
		name      string
		got, want float64
		account   compare.State // the columns that identify the account
	}
	// equalSum is a table whose rows differ, but have the expected sum if some columns are ignored.
	equalSum struct {
		table, column string
		ignored       []string
	}
	// entityCount is the number of entities in a valid outcome.
	entityCount struct {
		of    entityType
		count int
	}
	// violatedInvariant is a user-declared invariant that does not hold.
	violatedInvariant struct{ name string }
	// crashLoop is a program that fails at every start.
	crashLoop struct{}
	// hang is a program that no longer exits.
	hang struct{ program string }
)

// Details about service calls.
type (
	// callCount is a duplicated or missing call. If got equals want, a duplicate replaces another call.
	callCount struct {
		job                 string
		call                callRef
		got, want           int
		gotTotal, wantTotal history.Money // set if the count is right, but the total amount is not
		uncaptured          int           // authorizations that were neither captured nor cancelled
		variation           Detail        // how a duplicate differs from the original, or nil
	}
	// argument is the value of one field of a call.
	argument struct {
		field string
		value excerpt
	}
	// unsavedValue is a generated value that was sent out, but never stored.
	unsavedValue struct{ table string }
	// wrongArgument is a call with an unexpected value in one field.
	wrongArgument struct {
		of     entityType
		server string
		got    argument
		want   excerpt
	}
	// reusedKey is a retry with the same idempotency key, at a service that may not honour it.
	reusedKey struct{ server, request string }
	// wrongLastWrite is a URL whose last PUT or DELETE is not the expected one.
	wrongLastWrite struct{ server, request string }
	// unexpectedCall is a call that the job makes only after a fault.
	unexpectedCall struct{ server, request string }
	// undoneCall is an expected call that a later one compensated.
	undoneCall struct {
		job  string
		call callRef
		by   entityType
	}
	// failover is a call that went to another provider instead of the expected one.
	failover struct {
		of        entityType
		got, want string
	}
	// twoProviders is a call that went to a second provider as well.
	twoProviders struct {
		job           string
		of            entityType
		count         int // at the first provider
		first, second string
	}
	// baselineDuplicate is an identical call that the job makes twice without any fault.
	baselineDuplicate struct {
		job    string
		of     entityType
		server string
	}
	// failedJob is a job in a failure state, with the number of its calls that took effect.
	failedJob struct {
		call  callRef
		count int
		state Detail
	}
	// InventedResponse is a read for which lostreply made up the response. Remedy is set once the user has said that
	// the response matters, and gives the flag that supplies a real one.
	InventedResponse struct{ Server, Request, Remedy string }
)

// Details about client requests. A request is given by its method and path, such as "POST /orders".
type (
	// response is the status that a request got.
	response struct{ request, status string }
	// wrongStatus is a success status of an unexpected class. If want is empty, the request had no effect.
	wrongStatus struct {
		request string
		got     int
		want    string
	}
	// statusAndLoss is an unexpected status together with the work that is missing.
	statusAndLoss struct{ status, missing Detail }
	// concurrencyError is a 5xx that occurs in no serial order.
	concurrencyError struct {
		request string
		status  int
	}
	// unexpectedRequest is a request that the client sends only after a fault.
	unexpectedRequest struct{ request string }
	// wrongRoute is a rejected request whose path differs from the expected one.
	wrongRoute struct{ got, want response }
	// rejectedButDone is a request that was rejected, but took full effect.
	rejectedButDone struct{ got response }
	// rejectedWithEffect is an effect that a rejected request left behind.
	rejectedWithEffect struct {
		status      string
		effect      Detail
		isDuplicate bool
	}
	// discardedResult is a result that the program deleted because the retries of its request failed.
	discardedResult struct {
		request string
		of      entityType
	}
	// wrongBody is a response field with an unexpected value.
	wrongBody struct {
		request, field string
		got, want      excerpt
		stored         Detail // the stored value that got contradicts, or nil
	}
	// conditional is an anomaly that is a bug only if the situation that topic asks about can occur.
	conditional struct {
		topic   Topic
		request string
		anomaly Detail
	}
)

// Details about runs with two jobs.
type (
	// twoJobCount is a wrong number of effects after two fault-free jobs.
	twoJobCount struct {
		job          string
		equalAmounts bool
		of           entityType
		got          int
	}
	// carriedOver is an anomaly that occurs only if one process handles both jobs.
	carriedOver struct {
		job     string
		anomaly Detail
	}
	// missingRejection is a request that succeeded in a race, but is rejected in a serial order.
	missingRejection struct {
		want    response
		sameJob bool // both clients sent the same kind of request
	}
	// bothSucceed is a call that both jobs made, although a serial order rejects one job with status.
	bothSucceed struct {
		calls  Detail
		status string
	}
	// blockedJob is work that the job after a fault never gets.
	blockedJob struct {
		job     string
		missing Detail
	}
	// missingEffect is an insert or call that a blocked job, or a paid renewal, lacks.
	missingEffect struct{ of entityType }
	// wrongNextAmount is a wrong amount in the job that follows a rejected one.
	wrongNextAmount struct {
		job, name string
		got, want float64
	}
	// ignoredError is a result that exists although its call got a permanent error.
	ignoredError struct {
		server string
		result Detail
	}
)

// Details about payments and subscriptions.
type (
	// unpaidResult is a result that exists although the card was declined.
	unpaidResult struct{ result Detail }
	// exists is an entity that should not have been created.
	exists struct{ of entityType }
	// updatedAsPaid is a record that is updated just as after a successful payment.
	updatedAsPaid struct{ of entityType }
	// endsAsPaid is a job whose final state shows no trace of the decline.
	endsAsPaid struct{ job string }
	// unearnedPayment is a charge without the result that it pays for.
	unearnedPayment struct {
		amount  history.Money
		byBuyer bool
		table   string
		missing Detail // nil if the expected state lacks the result too
	}
	// pageNotReached is a buyer who never reaches the payment page.
	pageNotReached struct{}
	// doubleSubscription is a customer who is billed for two equal subscriptions.
	doubleSubscription struct{ server string }
	// orphanedBill is a recurring charge for a customer or subscription that the job deleted from table.
	orphanedBill struct{ server, job, table string }
	// keptPlan is a field that still grants a plan after the subscription ended.
	keptPlan struct {
		name  string
		value excerpt
	}
	// lostPlan is an entitlement that is missing although a renewal or a new subscription is paid.
	lostPlan struct {
		isRenewal bool
		loss      Detail
	}
	// fallsBehind is a generated date or number that is lower than the customer paid for.
	fallsBehind struct{ name string }
)

// Details about tolerated anomalies that the user should still know about. They are the values of Anomaly.Caveat.
type (
	// inFlightDuplicate is an unavoidable duplicate at a service without idempotency keys.
	inFlightDuplicate struct {
		of     entityType
		server string
	}
	// duplicateMessage is a message that an external consumer must deduplicate.
	duplicateMessage struct{ queue string }
	// compensation is an extra call that the program undid.
	compensation struct{ server string }
	// allowedByRole is a duplicate or loss that a role permits.
	allowedByRole struct {
		name, role string
		anomaly    Detail
	}
	// parkedJob is a job that stopped in a state which the user has allowed.
	parkedJob struct{ state Detail }
	// unresolvedPayment is a charge whose success is hidden by a cached error.
	unresolvedPayment struct{ anomaly Detail }
	// fullRefund is a job that was abandoned and refunded.
	fullRefund struct{}
)

// entityType identifies what is counted: calls by their verb, such as "charges", and stored data by its table or key.
type entityType struct {
	kind history.EffectKind
	name string
}

func typeOf(f *compare.Entity) entityType {
	if f.Call != nil {
		return entityType{history.CallEffect, f.Call.Call.Does}
	}
	return entityType{f.Kind, f.Object}
}

// callRef identifies a service call by at most one of request, amount and recipient.
type callRef struct {
	of        entityType
	server    string
	done      string // see history.Call.Done
	request   string
	amount    history.Money
	recipient string
}

// refToService identifies only the kind of the call f and its service.
func refToService(f *compare.Entity) callRef {
	return callRef{of: typeOf(f), server: f.Call.Server, done: f.Call.Call.Done}
}

// refToCall identifies a call with known semantics by its amount or recipient, and any other by its method and path.
func refToCall(f *compare.Entity) callRef {
	ref := refToService(f)
	switch amount := f.Call.Call.Money(); {
	case f.Call.Call.Does == "":
		ref.request = f.Call.Label()
	case amount.Amount != 0:
		ref.amount = amount
	default:
		ref.recipient = recipientOf(f)
	}
	return ref
}

// refToEndpoint identifies all calls with the same recipient as f, or else with the same method and path.
func refToEndpoint(f *compare.Entity) callRef {
	ref := refToService(f)
	if ref.recipient = recipientOf(f); ref.recipient == "" {
		ref.request = f.Call.Label()
	}
	return ref
}

// recipientOf returns the address of an SMTP message, or the recipient that a service file locates, or "".
func recipientOf(call *compare.Entity) string {
	if recipient.MatchString(call.Call.Object) {
		return call.Call.Object
	}
	return call.Call.Call.Recipient
}

func valueOf(f *compare.Entity, field string) fieldValue {
	return fieldValue{f.Name(field), excerptOf(f.Final()[field])}
}

func responseOf(reply *compare.Entity) response {
	return response{reply.Last().Label(), reply.Last().StatusText()}
}

// excerpt is a value from the program under test, with its whitespace collapsed and cut after maxExcerpt bytes.
type excerpt string

const maxExcerpt = 60

func excerptOf(value string) excerpt {
	return excerpt(history.Truncate(strings.Join(strings.Fields(value), " "), maxExcerpt))
}

func isLong(value string) bool { return len(strings.Join(strings.Fields(value), " ")) > maxExcerpt }

// differingExcerpt is like excerptOf, but a long value starts a few words before its first difference from other.
func differingExcerpt(value, other string) excerpt {
	words, others, same := strings.Fields(value), strings.Fields(other), 0
	for same < min(len(words), len(others)) && words[same] == others[same] {
		same++
	}
	const context = 3
	if same > context && isLong(value) {
		return excerptOf("… " + strings.Join(words[same-context:], " "))
	}
	return excerptOf(value)
}
