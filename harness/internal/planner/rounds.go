package planner

import (
	"cmp"
	"fmt"
	"slices"
)

// This file orders the rows of the fault table, so that those which find most bugs come first.

// Round is the priority of a fault across all jobs. Lower rounds run first; within a round, the jobs take turns.
type Round int

// The rounds, in order. The regular ones are numbered from 1.
const (
	AtChange     Round = iota - 1 // at a point that the pull request changed
	FailedBefore                  // caused an anomaly in the previous try session
	FirstRound
	SecondRound
	ThirdRound
	LastRound
	Extra // injected only with --all
)

// String returns a label such as "round 1".
func (r Round) String() string {
	if r == Extra {
		return "only with --all"
	}
	return fmt.Sprint("round ", int(r))
}

// rounds groups the faults by priority, in the order of their injection. The first round tests each call and write
// once. The others are sorted by how many bugs they find in the benchmark: see
// harness/selftest/recorded/testdata/yield.txt.
var rounds = [...][]FaultID{
	FirstRound: {
		"late-sender-commit", "commit-after-delivery", // these apply only if the baseline already shows the mistake
		"crash-after-call", "crash-after-commit",
		"transient-error", "error-in-batch", "deadlock", "reset-before-commit",
		ConcurrentRequest, "concurrent-webhook",
		"job-during-job", "follower-during-task", "request-during-task", "task-during-request",
		"job-during-timer", "timer-during-job", "race-two-workers", SideDuringSide,
		"reversed-webhooks", "swapped-webhook", "reversed-messages",
	},
	SecondRound: {
		"permanent-error",
		"buyer-never-returns",
		"subscription-billed",
		"subscription-recovered",
		"reset-after-call",
		"reset-webhook",
		"crash-before-commit",
		"partial-batch-failure",
		"call-timeout",
		"next-webhook-before-reply",
		"crash-at-startup",
		"concurrent-redelivery",
		"stored-error",
		"second-card",
		"webhooks-after-commit",
		"lock-timeout",
		"subscription-replaced",
		"slow-connect",
		"broker-restart",
		"late-row-commit", RowAfterRow,
		"declined-call",
		"crash-after-response",
		"reset-first-of-two",
		"duplicate-request",
		"reply-after-lease",
		"late-checkout",
		"disconnect-during-call",
		"late-webhooks",
		"network-outage",
		"race-after-claim-one-worker",
		"webhooks-before-reply",
		"expired-lock",
		"reset-after-commit",
		"process-pause",
		"pause-after-call",
		"pause-before-change",
		"plain-hold",
		"brief-network-outage", "deployment-in-flight", IdleConnectionsClose,
		"call-fails-for-hours", "lost-reply-for-hours", "poison-job", "replica-lag",
		// Crashes before a call and declines have a high yield on the programs of cmd/seeds.
		"crash-before-call",
		"expired-checkout",
		"unpaid-return",
		"declined-buyer",
	},
	ThirdRound: {
		"second-worker-at-call", "caller-timeout", "service-outage", "rate-limit", "slow-commit",
		// These apply so rarely that their yield is unknown, but they cost few runs.
		"late-payment", "client-stops", "sender-crash", "swapped-request", "duplicate-webhooks",
		"subscription-cancelled", "overlapping-webhook", "overlapping-request", "second-card-reordered", "rebalance",
		"subscription-unpaid", "return-during-webhook", "redelivery",
		"brief-service-outage", "deployment-just-in-time",
	},
	LastRound: {
		"store-outage", "failed-read", "second-worker-at-write", "deployment", "late-job-commit",
		"gateway-timeout", "race-one-worker", "reset-before-call", "next-job",
	},
	// These are variations of a failed write. A low yield alone is no reason to be here: if no other row causes the
	// same event, such as a late decline, then a program that mishandles only that event would pass.
	Extra: {"disconnect-before-commit", "read-only-store"},
}

// Position returns the priority group in rounds that lists the fault, and its index in that group. An unlisted fault
// gets LastRound and -1.
func (f Fault) Position() (_ Round, index int) {
	for round, rows := range rounds {
		if index := slices.Index(rows, f.FaultID); index >= 0 {
			return Round(round), index
		}
	}
	return LastRound, -1
}

// IsInFirstRound reports whether the fault's table row belongs to the first round.
func (id FaultID) IsInFirstRound() bool { return slices.Contains(rounds[FirstRound], id) }

// ByPosition compares two faults by the order in which their rows are injected.
func ByPosition(a, b Fault) int {
	roundA, indexA := a.Position()
	roundB, indexB := b.Position()
	return cmp.Or(cmp.Compare(roundA, roundB), indexA-indexB)
}
