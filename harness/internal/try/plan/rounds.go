package plan

import (
	"cmp"
	"fmt"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/oracle"
	"lostreply/harness/internal/oracle/classify"
	"lostreply/harness/internal/planner"
)

// This file orders the faults breadth first, because a time limit may cut the list short. Every write gets a crash
// before any operation gets its tenth fault, so a wrong severity costs little.

// earliestRound returns the highest priority that p can get: the round that lists its fault, but never the first round
// for a read. postponeRepeats may move p to a later round.
func (p Planned) earliestRound() planner.Round {
	round, _ := p.Position()
	if p.IsRead() {
		return max(round, planner.SecondRound)
	}
	return round
}

// coverage identifies what a fault tests. Faults with equal values tend to reveal the same bug, even in different jobs.
type coverage struct{ fault, target string }

// coverageOf returns what p tests: a pair of jobs in one direction, a route, a call, or a commit.
func (pl *Plan) coverageOf(p Planned) coverage {
	fault := string(p.FaultID)
	switch {
	case p.Family == planner.Race, p.IsAtWholeJob(), p.PointKind == planner.AtRequest && p.RunKind == oracle.AnyOrder:
		return coverage{fault, fmt.Sprintln(pl.Job.Name, p.participants, p.Worker)}
	case p.PointKind == planner.AtRequest, p.Family == planner.DuplicateWork && p.InRequest:
		r := p.ClientRequest
		return coverage{fault, fmt.Sprintln(r.To, planner.LabelOf(r.Operation), r.Sent.Document)}
	case p.Family == planner.DuplicateWork && p.InDelivery:
		return coverage{fault, p.Delivery.Webhook.Type}
	case p.FaultID.IsInFirstRound(): // one error is enough: a deadlock if the store has those, or else a reset
		fault = p.Family.Trigger()
	}
	return coverage{fault, fmt.Sprintln(p.Worker, p.priority.severity, p.PointKind == planner.AtBatch, pl.effectOf(p.Point))}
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
	repeats := map[coverage]planner.Round{}
	for _, other := range pl.earlier {
		for _, p := range other.applicable() {
			repeats[p.covers]++
		}
	}
	slices.SortStableFunc(all, func(a, b Planned) int { return planner.ByPosition(a.Fault, b.Fault) })
	for i, p := range all {
		if p.Round != planner.Extra {
			covers := pl.coverageOf(p)
			all[i].covers, all[i].Round = covers, min(p.Round+repeats[covers], planner.LastRound)
			repeats[covers]++
		}
	}
}

// breadthFirst sorts faults by priority (Round), and then by severity. At equal severity, it alternates between fault
// types, workers and pairs of jobs, so that a time limit starves none of them.
func breadthFirst(all []Planned) []Planned {
	type lane struct {
		round                planner.Round
		severity             classify.Severity
		fault                planner.FaultID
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
