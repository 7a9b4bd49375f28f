// Package faultkind lists the kinds of fault that a search can inject. It is separate from the fault table, because the
// loader of scenarios needs the list, and the table needs the loader.
package faultkind

import "slices"

// The kinds after which a correct program can still finish its work.
var (
	BrokerRestart       = transient("broker-restart")
	CallOutage          = transient("call-outage")
	ClientDisconnect    = transient("client-disconnect")
	ConcurrentDuplicate = transient("concurrent-duplicate")
	ConnectionReset     = transient("connection-reset")
	Deadlock            = transient("deadlock")
	Deployment          = transient("deployment")
	Duplicate           = transient("duplicate")
	ErrorAfter          = transient("error-after")
	Hang                = transient("hang")
	Hold                = transient("hold")
	HTMLReply           = transient("html-reply")
	IdleClosed          = transient("idle-closed")
	Killed              = transient("killed")
	LateCommit          = transient("late-commit")
	LateWebhook         = transient("late-webhook")
	LockTimeout         = transient("lock-timeout")
	LostReply           = transient("lost-reply")
	OneFails            = transient("one-fails")
	OutOfOrder          = transient("out-of-order")
	Outage              = transient("outage")
	Overlap             = transient("overlap")
	Pause               = transient("pause")
	Race                = transient("race")
	RateLimit           = transient("rate-limit")
	ReadFails           = transient("read-fails")
	ReadOnly            = transient("read-only")
	Rebalance           = transient("rebalance")
	Redelivered         = transient("redelivered")
	Reordered           = transient("reordered")
	SecondWorker        = transient("second-worker")
	SenderSlow          = transient("sender-slow")
	ServiceOutage       = transient("service-outage")
	Slow                = transient("slow")
	SlowCallee          = transient("slow-callee")
	SlowConnect         = transient("slow-connect")
	SlowRequest         = transient("slow-request")
	Timeout             = transient("timeout")
	TruncatedStream     = transient("truncated-stream")
	Unavailable         = transient("unavailable")
)

// The kinds that change what the correct outcome is, so that a scenario must name them.
var (
	Abandoned     = named("abandoned")
	Declined      = named("declined")
	EarlyWebhook  = named("early-webhook")
	KeysLost      = named("keys-lost")
	LatePayment   = named("late-payment")
	NoReturn      = named("no-return")
	Poison        = named("poison")
	Refused       = named("refused")
	ReplicaLag    = named("replica-lag")
	RetriesRunOut = named("retries-run-out")
	SecondCard    = named("second-card")
	StoredError   = named("stored-error")
	Stripe        = named("stripe")
)

var transientKinds, namedKinds []string

func transient(kind string) string {
	transientKinds = append(transientKinds, kind)
	return kind
}

func named(kind string) string {
	namedKinds = append(namedKinds, kind)
	return kind
}

// All returns all kinds, sorted.
func All() []string { return slices.Sorted(slices.Values(slices.Concat(transientKinds, namedKinds))) }

// Transient returns the kinds that `faults: transient` selects.
func Transient() []string { return slices.Clone(transientKinds) }

// IsTransient reports whether `faults: transient` selects a kind.
func IsTransient(kind string) bool { return slices.Contains(transientKinds, kind) }
