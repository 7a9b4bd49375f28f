package scenario

import (
	"slices"

	"lostreply/harness/fault"
	"lostreply/harness/history"
	"lostreply/harness/scenario/yaml"
)

// Breakpoint is an event that a step holds. All breakpoints are set before the first worker starts.
type Breakpoint struct {
	At      yaml.Position
	Address fault.Address
	// Rivals are the addresses of the same event for the other workers in a race. The event that comes first is held.
	// If it is a rival's, that worker swaps names with the worker in Address.
	Rivals []fault.Address
}

// AddBreakpoint adds a breakpoint for an event of a started worker. With several names, the workers race for it. The
// address needs no worker: AddBreakpoint fills that in. After a mistake, such as a second breakpoint for the same
// event, it reports the mistake and returns nil.
func (p *Plan) AddBreakpoint(at yaml.Position, names Names, address fault.Address) *Breakpoint {
	if len(names) > 1 && !p.markRace(names) {
		return nil
	}
	breakpoint := &Breakpoint{At: at}
	for _, name := range names {
		worker := p.startedWorker(name)
		if worker == nil {
			return nil
		}
		address.Worker, address.Incarnation = name.Value, worker.Incarnation
		breakpoint.Rivals = append(breakpoint.Rivals, address)
	}
	breakpoint.Address, breakpoint.Rivals = breakpoint.Rivals[0], breakpoint.Rivals[1:]
	worker := p.workers[names[0].Value]
	if p.held[breakpoint.Address] {
		remedy := "give nth"
		if address.Empty {
			remedy = "one breakpoint is enough"
		}
		p.Problemf(at, "%s is held twice: %s", breakpoint.Address, remedy)
		return nil
	}
	p.held[breakpoint.Address] = true
	p.result.breakpoints = append(p.result.breakpoints, breakpoint)
	worker.Held = append(worker.Held, breakpoint)
	worker.breakpoints++
	if address.Event != history.ExitName {
		worker.explained = true
	}
	return breakpoint
}

// markRace lets workers race for a breakpoint. It reports workers that can't swap names, and then returns false.
func (p *Plan) markRace(names Names) bool {
	first := p.workers[names[0].Value]
	for i, name := range names {
		worker := p.workers[name.Value]
		switch {
		case worker == nil:
			p.startedWorker(name) // reports it
			return false
		case slices.Contains(names[:i].Values(), name.Value):
			p.Problemf(name.At, "worker %s is named twice", name.Value)
			return false
		case worker.at != first.at:
			p.Problemf(name.At, "workers %s and %s may differ, so they can't swap names: start them in one "+
				"step, with as: [%[1]s, %[2]s]", names[0].Value, name.Value)
			return false
		case worker.actedOn:
			p.Problemf(name.At, "this breakpoint decides which worker is %[1]s, but an earlier step names "+
				"%[1]s already: put this breakpoint first, or hold one worker by its name", name.Value)
			return false
		}
		worker.raced = true
	}
	return true
}

// IsHeld returns true if an event of a worker is held, and no step has released or dropped it yet.
func (p *Plan) IsHeld(name, event yaml.Text) bool {
	worker := p.workers[name.Value]
	return worker != nil && slices.ContainsFunc(worker.Held, func(breakpoint *Breakpoint) bool {
		return breakpoint.Address.Event == event.Value
	})
}

// TakeBreakpoint returns the breakpoint that a step applies to, and removes it from the worker's Held: only one step
// can apply to a breakpoint. If event is empty, the worker must have exactly one. If no breakpoint fits, or several do,
// TakeBreakpoint reports that and returns nil.
func (p *Plan) TakeBreakpoint(at yaml.Position, name, event yaml.Text) *Breakpoint {
	worker := p.startedWorker(name)
	if worker == nil {
		return nil
	}
	var matching []int
	for i, breakpoint := range worker.Held {
		if event.Value == "" || event.Value == breakpoint.Address.Event {
			matching = append(matching, i)
		}
	}
	switch {
	case len(matching) == 0 && event.Value != "":
		p.Problemf(at, "worker %s is not held at %s: put a breakpoint before this fault", name.Value, event.Value)
		return nil
	case len(matching) == 0:
		p.Problemf(at, "worker %s is not held: put a breakpoint before this fault", name.Value)
		return nil
	case len(matching) > 1:
		p.Problemf(at, "worker %s is held %d times: choose one with event", name.Value, len(matching))
		return nil
	}
	breakpoint := worker.Held[matching[0]]
	worker.Held = slices.Delete(worker.Held, matching[0], matching[0]+1)
	return breakpoint
}
