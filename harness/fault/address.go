package fault

import "fmt"

// Address says which event a breakpoint waits for, such as the reply to the second "stripe.pay" of worker a.
type Address struct {
	Worker      string
	Incarnation int
	Event       string // one of Event.Names
	Nth         int
	Phase       Phase
	// Empty selects an empty write (see Event.EmptyWrite). These have no numbers, so Nth is 0, and the first one is held.
	Empty bool `json:",omitempty"`
}

// String writes an address as it appears in output: "a.1 stripe.pay#2 reply".
func (a Address) String() string {
	if a.Nth == 0 {
		why := "idle: not counted"
		if a.Empty {
			why = "empty: it matched no row"
		}
		return fmt.Sprintf("%s.%d %s %s (%s)", a.Worker, a.Incarnation, a.Event, a.Phase, why)
	}
	return fmt.Sprintf("%s.%d %s#%d %s", a.Worker, a.Incarnation, a.Event, a.Nth, a.Phase)
}

// Addresses returns the event's addresses, one for each of its names.
func (e Event) Addresses() []Address {
	addresses := make([]Address, 0, len(e.Names))
	for _, name := range e.Names {
		addresses = append(addresses, Address{
			Worker: e.Worker, Incarnation: e.Incarnation, Event: name, Nth: e.Nth.Of(name), Phase: e.Phase,
			Empty: e.EmptyWrite,
		})
	}
	return addresses
}

// isAddressable reports whether a `breakpoint` step can select the event: by its number, or as an empty write.
func (e Event) isAddressable() bool { return !e.Idle || e.EmptyWrite }
