package plan

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
)

// This file orders the faults breadth first, because a time limit may cut the list short. Every write gets a crash
// before any operation gets its tenth fault, so a wrong severity costs little.

// Round is the priority of a fault across all jobs. Lower rounds run first; within a round, the jobs take turns.
type Round int

// The rounds, in order. The regular ones are numbered from 1.
const (
	AtChange     Round = iota - 1 // at a point that the pull request changed: see ChangedFirst
	FailedBefore                  // caused an anomaly in the previous try session
	FirstRound
	secondRound
	thirdRound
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
		concurrentRequest, "concurrent-webhook",
		"job-during-job", "follower-during-task", "request-during-task", "task-during-request",
		"job-during-timer", "timer-during-job", "race-two-workers", sideDuringSideID,
		"reversed-webhooks", "swapped-webhook", "reversed-messages",
	},
	secondRound: {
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
		"late-row-commit",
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
		"plain-hold",
		// Crashes before a call and declines have a high yield on the programs of cmd/seeds.
		"crash-before-call",
		"expired-checkout",
		"unpaid-return",
		"declined-buyer",
	},
	thirdRound: {
		"second-worker-at-call", "caller-timeout", "service-outage", "rate-limit", "slow-commit",
		// These apply so rarely that their yield is unknown, but they cost few runs.
		"late-payment", "client-stops", "sender-crash", "swapped-request", "duplicate-webhooks",
		"subscription-cancelled", overlappingWebhook, "overlapping-request", "second-card-reordered", "rebalance",
		"subscription-unpaid", "return-during-webhook", "redelivery",
	},
	LastRound: {
		"store-outage", "failed-read", "second-worker-at-write", "deployment", "late-job-commit",
		"gateway-timeout", "race-one-worker", "reset-before-call", "next-job",
	},
	// These are variations of a failed write. A low yield alone is no reason to be here: if no other row causes the
	// same event, such as a late decline, then a program that mishandles only that event would pass.
	Extra: {"disconnect-before-commit", "read-only-store"},
}

// position returns the priority group in rounds that lists the fault, and its index in that group. An unlisted fault
// gets LastRound and -1.
func (f Fault) position() (_ Round, index int) {
	for round, rows := range rounds {
		if index := slices.Index(rows, f.FaultID); index >= 0 {
			return Round(round), index
		}
	}
	return LastRound, -1
}

// IsInFirstRound reports whether the fault's table row belongs to the first round.
func (id FaultID) IsInFirstRound() bool { return slices.Contains(rounds[FirstRound], id) }

func byPosition(a, b Planned) int {
	roundA, indexA := a.position()
	roundB, indexB := b.position()
	return cmp.Or(cmp.Compare(roundA, roundB), indexA-indexB)
}

// earliestRound returns the highest priority that p can get: the round that lists its fault, but never the first round
// for a read. postponeRepeats may move p to a later round.
func (p Planned) earliestRound() Round {
	round, _ := p.position()
	if p.isRead() {
		return max(round, secondRound)
	}
	return round
}

// coverage identifies what a fault tests. Faults with equal values tend to reveal the same bug, even in different jobs.
type coverage struct{ fault, target string }

// coverageOf returns what p tests: a pair of jobs in one direction, a route, a call, or a commit.
func (pl *Plan) coverageOf(p Planned) coverage {
	fault := string(p.FaultID)
	switch {
	case p.Family == Race, p.at&atWholeJob != 0, p.PointKind == atRequest && p.RunKind == oracle.AnyOrder:
		return coverage{fault, fmt.Sprintln(pl.Job.Name, p.participants, p.Worker)}
	case p.PointKind == atRequest, p.Family == DuplicateWork && p.InRequest:
		r := p.JobRequest
		return coverage{fault, fmt.Sprintln(r.To, LabelOf(r.Operation), r.Sent.Document)}
	case p.Family == DuplicateWork && p.inDelivery:
		return coverage{fault, p.Delivery.Webhook.Type}
	case p.FaultID.IsInFirstRound(): // one error is enough: a deadlock if the store has those, or else a reset
		fault = p.Family.Trigger()
	}
	return coverage{fault, fmt.Sprintln(p.Worker, p.priority.severity, p.PointKind == AtBatch, pl.effectOf(p.Point))}
}

// effectOf describes what a call or a transaction does, without IDs and amounts. The statement is not enough, because
// an ORM sends the same UPDATE for an upgrade as for a cancellation.
func (pl *Plan) effectOf(p Point) string {
	if p.Kind != history.Query || len(pl.written()[p.ID]) == 0 {
		return p.Shape()
	}
	changes := map[string]bool{}
	for _, w := range pl.written()[p.ID] {
		if !pl.model().IsState(w.record.Group, w.field) {
			w.value = ""
		}
		changes[fmt.Sprintln(w.record.Group, w.field, w.value, w.isDelete)] = true
	}
	return fmt.Sprint(sortedKeys(changes))
}

// postponeRepeats lowers the priority of a fault by one round for every preceding fault that tests the same thing, such
// as a crash at the same call, in this job or an earlier one. The placements of each fault must be sorted by bestFirst.
func (pl *Plan) postponeRepeats(all []Planned) {
	repeats := map[coverage]Round{}
	for _, other := range pl.earlier {
		for _, p := range other.applicable() {
			repeats[p.covers]++
		}
	}
	slices.SortStableFunc(all, byPosition)
	for i, p := range all {
		if p.Round != Extra {
			covers := pl.coverageOf(p)
			all[i].covers, all[i].Round = covers, min(p.Round+repeats[covers], LastRound)
			repeats[covers]++
		}
	}
}

// breadthFirst sorts faults by priority (Round), and then by severity. At equal severity, it alternates between fault
// types, workers and pairs of jobs, so that a time limit starves none of them.
func breadthFirst(all []Planned) []Planned {
	type lane struct {
		round                Round
		severity             classify.Severity
		fault                FaultID
		worker, participants string
	}
	counts := map[lane]int{}
	for i, p := range all {
		own := lane{p.Round, p.priority.severity, p.FaultID, p.Worker, p.participants}
		all[i].Rank = counts[own]
		counts[own]++
	}
	slices.SortStableFunc(all, func(a, b Planned) int {
		return cmp.Or(int(a.Round-b.Round), cmp.Compare(a.priority.severity, b.priority.severity), a.Rank-b.Rank)
	})
	return all
}
