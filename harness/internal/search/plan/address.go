package plan

import (
	"slices"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/runner/step"
	"lostreply/harness/scenario"
)

// This file gives an operation of the baseline an address that finds it again in another run: its step, its statement,
// and its number among the executions of that statement. For a commit, the statement is what it writes.

// addressBook has what the addresses of a baseline need.
type addressBook struct {
	events []history.Event
	// committed has the statements of each commit, and fingerprints caches the fingerprint of each event. The keys are
	// sequence numbers.
	committed    map[int][]*history.Operation
	fingerprints map[int]string
}

// newAddressBook needs the history as the gate has recorded it, since the gate will apply the same rules.
func newAddressBook(baseline history.History) *addressBook {
	book := &addressBook{
		events: baseline.Events(), committed: map[int][]*history.Operation{}, fingerprints: map[int]string{},
	}
	var transactions history.Transactions
	for _, e := range book.events {
		if e.Has(history.CommitName) {
			book.committed[e.Sequence] = transactions.StatementsOf(e.Operation)
		}
		transactions.Observe(e)
	}
	return book
}

func (b *addressBook) statementsOf(e history.Event) []*history.Operation {
	if statements, isCommit := b.committed[e.Sequence]; isCommit {
		return statements
	}
	return []*history.Operation{e.Operation}
}

func (b *addressBook) fingerprintOf(e history.Event) string {
	fingerprint, isCached := b.fingerprints[e.Sequence]
	if !isCached {
		fingerprint = history.Fingerprint(b.statementsOf(e))
		b.fingerprints[e.Sequence] = fingerprint
	}
	return fingerprint
}

// address is where a breakpoint finds an operation at one phase.
type address struct {
	fault.Address
	// isHidden is true if the breakpoint would hold an earlier query, which finds nothing and so has the same number.
	isHidden bool
}

// anchorOf returns the last step up to index that begins at the same event in each run, because no program is at work.
func (pl *Plan) anchorOf(index int) int {
	for ; index > 0 && slices.ContainsFunc(pl.steps[:index], isStart); index-- {
		if wait, isWait := pl.steps[index-1].Action.(*step.Wait); isWait && wait.Rest && len(wait.Worker) == 0 {
			break
		}
	}
	return index
}

func isStart(s scenario.Step) bool { return s.Kind == "start" }

// addressOf returns the address of p's operation at a phase.
func (pl *Plan) addressOf(p Point, phase history.Phase) address {
	own := p.At(phase)
	anchor := pl.anchorOf(pl.stepOf(min(own.Sequence, beginOf(p.Operation))))
	if p.IsMadeElsewhere {
		anchor = pl.anchorOf(pl.begins)
	}
	after := pl.History.Steps[anchor].After
	from := anchor + 1
	if after < pl.firstFaultEnd { // chance may have decided what came before
		after = pl.firstFaultEnd
		from = fault.AfterFirstFault
	}
	instances := pl.instancesOf(p)
	hasEvent := pl.matcherOf(p)
	earlier := items.Filter(pl.book.events[min(after, own.Sequence):own.Sequence], func(e history.Event) bool {
		isOfWorker := e.Incarnation == p.Incarnation && slices.Contains(instances, e.Worker)
		return isOfWorker && hasEvent(e.Operation) && !slices.Contains(p.Postponed, e.ID)
	})
	a := address{Address: fault.Address{Event: p.Event, Phase: phase, Step: from}}
	isUnknown := func(e history.Event) bool { return pl.book.fingerprintOf(e) == "" }
	if !p.IsMadeElsewhere && !slices.ContainsFunc(earlier, isUnknown) {
		a.Statement = pl.book.fingerprintOf(own)
		earlier = items.Filter(earlier, func(e history.Event) bool { return pl.book.fingerprintOf(e) == a.Statement })
		a.Contains = pl.textOf(p, phase, instances)
	}
	counter := fault.Counter{Phase: phase, After: after}
	numbers := []int{}
	for _, e := range earlier {
		if (fault.Address{Contains: a.Contains}).Selects(pl.book.statementsOf(e)) {
			a.Nth = counter.Number(e)
			numbers = append(numbers, a.Nth)
		}
	}
	a.isHidden = slices.Index(numbers, a.Nth) < len(numbers)-1
	return a
}

// textOf returns the state that p writes, if that tells it from other executions of its statement. One statement often
// makes all transitions of a row, such as to running and to completed, and those of several threads interleave.
func (pl *Plan) textOf(p Point, phase history.Phase, instances []string) string {
	own := p.At(phase)
	wanted := fault.Address{Contains: p.Place.state}
	if wanted.Contains == "" || !wanted.Selects(pl.book.statementsOf(own)) {
		return ""
	}
	hasEvent := pl.matcherOf(p)
	for _, e := range pl.book.events {
		isSameEvent := e.Phase == phase && slices.Contains(instances, e.Worker) && hasEvent(e.Operation)
		if !isSameEvent {
			continue
		}
		if pl.book.fingerprintOf(e) == pl.book.fingerprintOf(own) && !wanted.Selects(pl.book.statementsOf(e)) {
			return wanted.Contains
		}
	}
	return ""
}

// instancesOf returns the workers of which chance decides which one gets to p. The first stands for them all.
func (pl *Plan) instancesOf(p Point) []string {
	isNamed := pl.after != nil && slices.Contains(pl.after.instances, p.Worker) // by the first fault, which has held one of them
	isAnyOfThem := !isNamed && p.Incarnation == 1 && !p.isCalled()
	if instances := pl.rivalsOf(p.Worker); instances != nil && isAnyOfThem {
		return instances
	}
	return []string{p.Worker}
}

// locate sets the address at which a fault holds p, and reports whether a breakpoint can hold it there.
func (pl *Plan) locate(p *Point, f Fault) bool {
	phase := f.Phase
	hasNoReplyToHold := !p.Replied() || p.Reply.Idle || p.Reply.AwaitsSync
	switch {
	case phase == "" || p.WorkerID == history.TestClient || p.PointKind == atBuyer:
		return true
	case phase == history.Request && pl.stepOf(p.Request.Sequence) < pl.begins:
		return false
	case phase == history.Reply && hasNoReplyToHold:
		return false
	case !p.isOperation(): // a client sends its requests in order
		return true
	}
	a := pl.addressOf(*p, phase)
	// In a race, holding the empty query lets the other side run just as well.
	if a.isHidden && !f.holdsSide() {
		pl.reasons[p.ID] = followsEmptyQuery
		return false
	}
	p.address = a.Address
	p.instances = pl.instancesOf(*p)
	p.address.InStream = f.inStream
	if plain := *p; a.Contains != "" {
		plain.Place.state = ""
		if a := pl.addressOf(plain, phase); !a.isHidden {
			p.plainAddress = a.Address
		}
	}
	return a.Nth > 0
}

// breakpoint returns the step that holds p at a phase.
func (p Point) breakpoint(phase history.Phase) *step.Breakpoint {
	a := p.address
	if a.Step == 0 { // a client's request, or the buyer's payment
		a = fault.Address{Event: p.Event, Phase: phase, Nth: p.Nth}
	}
	breakpoint := &step.Breakpoint{
		Worker: scenario.Names{text(p.Worker)}, Event: text(a.Event), Phase: string(a.Phase),
		Step: a.Step, Statement: a.Statement, Contains: a.Contains,
	}
	if a.InStream {
		breakpoint.Phase = fault.StreamPhase
	}
	if a.Nth > 1 {
		breakpoint.Nth = a.Nth
	}
	for _, name := range p.instances {
		if name != p.Worker {
			breakpoint.Worker = append(breakpoint.Worker, text(name))
		}
	}
	return breakpoint
}
