package plan

import (
	"maps"
	"slices"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario/yaml"
)

// This file defines the faults that last until another worker has taken over the held job. That worker has done so when
// it makes the job's next call or write, with the same values.

var (
	takeover        = action{awaitTakeover, runningWorker.and(traits{passesTime: true})}
	leaseExpires    = action{outliveLease, takeover.traits}
	frozen          = action{freeze, takeover.traits}
	frozenWhileHeld = action{freezeWhileHeld, takeover.traits}
)

// lookAhead sets p.nextChange from the worker's later changes.
func (p *Point) lookAhead(later []*Point) {
	if p.isCall() {
		p.nextChange = p
		return
	}
	if at := slices.IndexFunc(later, (*Point).isCall); at >= 0 {
		p.nextChange = later[at]
		return
	}
	later = items.Without(later, func(other *Point) bool { return other.Observed })
	if len(later) > 0 { // all commits look alike
		p.nextChange = later[max(0, slices.IndexFunc(later, func(other *Point) bool { return !other.isCommit() }))]
	}
}

// withTakeoverAtItself is like withTakeover for a request that is held. That is the job's next change itself, whereas the
// one after it may be of another job.
func withTakeoverAtItself(pl *Plan, p Point) Point {
	if !p.isCommit() {
		p.nextChange = &p
	}
	return withTakeover(pl, p)
}

// withTakeover adjusts p with the step that waits for its takeover.
func withTakeover(pl *Plan, p Point) Point {
	next := p.nextChange
	hasEvent := pl.matcherOf(*next)
	var others []map[string]string
	for _, op := range pl.History.Operations {
		if op.ID != next.ID && hasEvent(op) && !op.Reply.Idle {
			others = append(others, op.RequestValues())
		}
	}
	values := next.RequestValues()
	fields, isDistinct := distinguishingFields(values, others)
	wait := step.Takeover{}
	switch {
	case !isDistinct: // only time ends the hold
	case next.ID == p.ID: // the values of the fault's own run are better, as some are generated anew
		wait.Until = text(next.Event)
		wait.Same = fields
	default:
		wait.Until = text(next.Event)
		for _, name := range fields {
			yaml.Set(&wait.With, name, values[name])
		}
	}
	p.Params.Takeover = wait
	return p
}

// distinguishingFields returns the names of the values that tell a request from the others of its name, sorted. It
// returns false if one of those has the same values.
func distinguishingFields(own map[string]string, others []map[string]string) (_ []string, isDistinct bool) {
	fields := map[string]bool{}
	for _, other := range others {
		differences := items.Filter(slices.Collect(maps.Keys(own)), func(name string) bool { return other[name] != own[name] })
		if len(differences) == 0 {
			return nil, false
		}
		if slices.Contains(differences, history.StatementField) {
			differences = []string{history.StatementField}
		}
		for _, name := range differences {
			fields[name] = true
		}
	}
	return slices.Sorted(maps.Keys(fields)), true
}

// awaitTakeover advances time until a second worker takes over the held worker's job.
func awaitTakeover(s *script, p Point) {
	wait := p.Params.Takeover
	wait.Worker = s.rivalsAt(p)
	s.add("takeover", &wait)
}

// outliveLease is like awaitTakeover, but a worker that renews its lease keeps it.
func outliveLease(s *script, p Point) {
	p.Params.Takeover.Renews = true
	awaitTakeover(s, p)
}

func freeze(s *script, p Point) {
	s.add("stop", &step.Stop{Target: p.Target()})
	awaitTakeover(s, p)
	s.add("continue", &step.Continue{Target: p.Target()})
}

// freezeWhileHeld is like freeze, but the server gets the held request only afterwards.
func freezeWhileHeld(s *script, p Point) {
	s.add("stop", &step.Stop{Target: p.Target(), Holds: true})
	awaitTakeover(s, p)
	s.add("continue", &step.Continue{Target: p.Target()})
}
