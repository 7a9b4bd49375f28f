package dispatcher

import "slices"

// State is the state of a delivery task.
type State string

// The six states of a task; the schema allows no other.
const (
	Pending    State = "PENDING"    // certainly not accepted so far; to be sent
	Sending    State = "SENDING"    // held by a worker under a lease and a token
	Unknown    State = "UNKNOWN"    // may have been accepted
	Sent       State = "SENT"       // accepted by the channel, but not necessarily delivered
	Failed     State = "FAILED"     // certainly not accepted, and given up
	Suppressed State = "SUPPRESSED" // certainly not accepted: the user had switched the channel off
)

// Action is the kind of call that follows a claim.
type Action string

// The actions of an attempt.
const (
	Send  Action = "SEND"
	Query Action = "QUERY"
	None  Action = "NONE" // the claim ends without a call
)

// Outcome is the recorded result of one attempt.
type Outcome string

// The outcomes of a call.
const (
	Accepted       Outcome = "ACCEPTED"
	AcceptedReplay Outcome = "ACCEPTED_REPLAY" // the channel knew the key and sent nothing new
	QueryFound     Outcome = "QUERY_FOUND"
	QueryNotFound  Outcome = "QUERY_NOT_FOUND"
	QueryFailed    Outcome = "QUERY_FAILED" // a query timed out or got no usable reply
	Timeout        Outcome = "TIMEOUT"
	IOError        Outcome = "IO_ERROR"
	HTTP5xx        Outcome = "HTTP_5XX"   // not accepted, per the contract; retryable
	Throttled      Outcome = "THROTTLED"  // the same, with status 429
	Rejected       Outcome = "REJECTED"   // not accepted, per the contract; permanent
	Unpromised     Outcome = "UNPROMISED" // a reply that the contract doesn't cover
)

// The outcomes that a claim records without making a call. The suffix _UNCERTAIN means that an earlier attempt may have
// been accepted, so the task is parked.
const (
	LeaseExpired Outcome = "LEASE_EXPIRED" // the worker didn't finish in time
	PrefDisabled Outcome = "PREF_DISABLED"
	TTLExpired   Outcome = "TTL_EXPIRED"
	BudgetSpent  Outcome = "BUDGET_SPENT"
	// NoSafeAction means that the task may have been accepted, and its channel supports neither queries nor keys.
	NoSafeAction Outcome = "NO_SAFE_ACTION"
	LateAccepted Outcome = "LATE_ACCEPTED"
)

const uncertainSuffix = "_UNCERTAIN"

// Result is the result of RunOnce: the task's new state, NOTHING or STALE.
type Result string

// The results that are not task states.
const (
	Nothing Result = "NOTHING" // no task was due
	Stale   Result = "STALE"   // the attempt had been superseded; only its late outcome was written
)

func (o Outcome) acceptance() bool {
	return slices.Contains([]Outcome{Accepted, AcceptedReplay, QueryFound}, o)
}
