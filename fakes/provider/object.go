package provider

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// object is a resource at the provider. It stores only facts: view renders its fields from them.
type object struct {
	definition       scenario.Object
	kind, id, state  string
	parent           *object // the object to which it belongs, or nil
	created, updated time.Time
	due              time.Time // when it leaves its state by itself; zero for never
	isAssumed        bool      // no call of the run has created it

	sent, call map[string]any // Request.Sent and Request.Fields of the call that created it, with later updates
	lastUpdate map[string]any

	price              price
	captured, refunded share
	returnURL          string // where its buyer was sent
}

func (o *object) currentState() scenario.ObjectState {
	state, _ := yaml.Get(o.definition.States, o.state)
	return state
}

func (o *object) update(fields map[string]any) {
	o.sent, o.call, o.lastUpdate = patched(o.sent, fields), patched(o.call, fields), fields
}

func (o *object) belongsTo(owner *object) bool {
	return o.parent != nil && (o.parent == owner || o.parent.belongsTo(owner))
}

// find returns the object with an id, or nil.
func (a *Account) find(id string) *object {
	for _, o := range a.objects {
		if o.id == id {
			return o
		}
	}
	return nil
}

// lookUp returns the object that a call names, or nil if it is missing. A program's database may refer to objects that
// predate the run, so an unknown one is created if the service says in which state to assume it.
func (a *Account) lookUp(kind, id string) *object {
	o := a.find(id)
	if definition, _ := yaml.Get(a.service.Objects, kind); o == nil && id != "" && definition.Assume.Value != "" {
		o = a.add(kind, id)
		o.state, o.isAssumed, o.price = definition.Assume.Value, true, a.defaultPrice(kind)
	}
	if o == nil || o.kind != kind || o.currentState().Gone {
		return nil
	}
	return o
}

func (a *Account) add(kind, id string) *object {
	definition, _ := yaml.Get(a.service.Objects, kind)
	o := &object{definition: definition, kind: kind, id: id, created: a.now, updated: a.now}
	a.objects = append(a.objects, o)
	return o
}

// create adds objects, by kind and state, each of which belongs to the one before it. It returns the last one, or the
// call's target if there are none.
func (e *execution) create(states yaml.Map[yaml.Text]) *object {
	last := e.target
	for _, each := range states.Entries {
		definition, _ := yaml.Get(e.service.Objects, each.Name)
		o := e.add(each.Name, e.newID(cmp.Or(definition.ID, each.Name+"_")))
		o.parent, o.call, o.price = last, e.Fields, e.price
		if last == e.target { // the request describes only the first
			o.sent = e.Sent
		}
		e.enter(o, each.Value.Value)
		last = o
	}
	return last
}

// newID returns an unused id: tr_1 for the pattern tr_, and SM001 for SM###.
func (a *Account) newID(pattern string) string {
	prefix := strings.TrimRight(pattern, "#")
	for {
		a.counts[pattern]++
		id := fmt.Sprintf("%s%0*d", prefix, len(pattern)-len(prefix), a.counts[pattern])
		if a.find(id) == nil {
			return id
		}
	}
}

// enter moves an object to a state.
func (a *Account) enter(o *object, name string) {
	o.state, o.updated, o.due = name, a.now, time.Time{}
	state := o.currentState()
	if state.Then.Value != "" {
		o.due = a.now.Add(state.After)
	}
	a.changes = append(a.changes, change{o, state.Event})
}

// next returns the object that changes next by itself, or nil.
func (a *Account) next() (first *object) {
	for _, o := range a.objects {
		if !o.due.IsZero() && (first == nil || o.due.Before(first.due)) {
			first = o
		}
	}
	return first
}

// Due returns the time of the next change that needs no call, such as an expiry. It returns false if there is none.
func (a *Account) Due() (time.Time, bool) {
	if o := a.next(); o != nil {
		return o.due, true
	}
	return time.Time{}, false
}

// Advance makes all changes that are due by now, each with its own timestamp.
func (a *Account) Advance(now time.Time) {
	a.emitChanges()
	for o := a.next(); o != nil && !o.due.After(now); o = a.next() {
		a.now = o.due
		a.enter(o, o.currentState().Then.Value)
		a.emitChanges()
	}
	a.now = now
}

// view returns an object's fields. withChildren says whether ${all.KIND} has a value. It is false for an object inside
// another, which keeps the two from containing each other.
func (a *Account) view(o *object, withChildren bool) map[string]any {
	values := scope{account: a, subject: o, call: o.call, isInView: true, hidesChildren: !withChildren}
	var fields any = o.sent
	for _, templates := range []yaml.Map[yaml.Value]{o.definition.Fields, o.currentState().Fields} {
		fields = overlay(fields, render(yaml.Value{Data: templates}.Plain(), values.value))
	}
	return fields.(map[string]any)
}

// Field returns a field of the object with this ID as a string, or "" if it is missing. "a.b" names a nested field.
func (a *Account) Field(id, name string) string {
	if o := a.find(id); o != nil {
		return Text(Field(a.view(o, true), name))
	}
	return ""
}
