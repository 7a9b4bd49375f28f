// Package entity folds the effects of a run into entities: each row, key, message, call or file with its successive
// states. The checks of a scenario read them, and so does `init`.
package entity

import (
	"fmt"
	"reflect"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Entity is one thing that a run changed, with every state that it went through: a row, a key, an element of a list or
// hash, a message, a service call that took effect, or a file.
type Entity struct {
	// Group identifies the entities that are compared with each other: main.orders, stripe.pay, redis.balances[ann]. It
	// consists of Place (the store or service) and Object (the table, key or call). In key and file names, # replaces
	// an id. ID identifies the entity within its group, such as by primary key.
	Group, Place, Object, ID string
	Kind                     history.EffectKind
	// Added is true if the run created the entity. Otherwise States[0] is its state before the run.
	Added  bool
	States []State
	// Dates and Transactions give the commit time and transaction number of each state. Unknown dates are zero.
	Dates        []time.Time
	Transactions []int
	Call         *history.Operation // set only for a service call
}

// State maps an entity's field names to their values as text. Nested fields are named a.b, and null or empty values are
// omitted. A nil State means that the entity was deleted.
type State map[string]string

// Pseudo-fields for the path and body of a call.
const (
	PathField = "(path)"
	BodyField = "(body)"
)

// Whole is used in place of a field name to mean the entity itself, such as the existence of a row.
const Whole = ""

// Final returns the entity's state at the end of the run, or nil if it was deleted.
func (f *Entity) Final() State { return f.States[len(f.States)-1] }

// With returns a shallow copy of f with its States replaced.
func (f *Entity) With(states ...State) *Entity {
	changed := *f
	changed.States = states
	return &changed
}

// Name returns the name of a field as used in messages, such as orders.status, or orders for Whole.
func (f *Entity) Name(field string) string {
	name := f.Object
	if f.Call != nil {
		name = f.Group
	}
	if field == Whole || field == history.ValueField && f.Kind == history.KeyEffect {
		return name
	}
	return name + "." + field
}

// IsTransient reports whether the run both added and removed f, like a job that passed through a queue.
func (f *Entity) IsTransient() bool { return f.Added && f.Final() == nil }

// Fields returns the sorted names of the fields in all states of f.
func (f *Entity) Fields() []string { return items.Keys(f.States...) }

// ChangeCount returns how many times the value of a field changed.
func (f *Entity) ChangeCount(field string) (count int) {
	for i, state := range f.States[1:] {
		if state != nil && state[field] != f.States[i][field] {
			count++
		}
	}
	return count
}

// Since returns f as if the run had started at the step mark, or nil if f did not change afterwards. An order inserted
// before the mark and paid after it becomes a pre-existing row. The zero mark returns f itself.
func (f *Entity) Since(mark history.Step) *Entity {
	if mark.Kind == "" {
		return f
	}
	before := 0 // the number of states before the mark
	for before < len(f.States) && f.IsBefore(before, mark) {
		before++
	}
	if before == len(f.States) {
		return nil
	}
	rest, from := *f, before
	if rest.Added = before == 0 || f.States[before-1] == nil; !rest.Added {
		from--
	}
	rest.States, rest.Dates, rest.Transactions = f.States[from:], f.Dates[from:], f.Transactions[from:]
	return &rest
}

// IsBefore reports whether f.States[i] was written before the step mark.
func (f *Entity) IsBefore(i int, mark history.Step) bool {
	if f.Call != nil {
		return f.Call.Reply.Sequence <= mark.After
	}
	return i >= len(f.Transactions) || f.Transactions[i] <= mark.Transactions[f.Place]
}

// Changed returns the sorted names of the fields that were updated at least once.
func (f *Entity) Changed() []string {
	return items.Filter(f.Fields(), func(name string) bool { return f.ChangeCount(name) > 0 })
}

// AllIn folds the effects in a history into one Entity per row, key, message, call or file. Read-only calls are
// omitted.
func AllIn(h history.History) []*Entity {
	b, calls := builder{open: map[string][]*Entity{}}, map[int]*history.Operation{}
	for _, op := range h.Operations {
		calls[op.ID] = op
	}
	for _, e := range h.Effects {
		op := calls[e.Operation]
		if op != nil && e.Committed.IsZero() && !h.Start.IsZero() {
			e.Committed = h.Start.Add(op.Request.Time)
		}
		switch content, _ := e.After.(map[string]any); {
		case e.Kind == history.CallEffect && op != nil && op.MayChange():
			sent := map[string]any{PathField: content["path"], BodyField: content["body"]}
			f := b.add(e, e.Object, fmt.Sprint(len(b.entities)), nil, sent)
			history.Flatten(f.Final(), "", content["fields"])
			f.Call, f.ID = op, op.Call.ID
		case e.Kind == history.KeyEffect:
			b.addKey(e, history.WithoutIDs(e.Object))
		case e.Kind == history.FileEffect:
			b.add(e, history.WithoutIDs(e.Object), e.Object, e.Before, e.After)
		case e.Kind != history.CallEffect:
			b.add(e, e.Object, e.ID, e.Before, e.After)
		}
	}
	return b.entities
}

// builder merges successive effects on the same row, key or message into one Entity.
type builder struct {
	entities []*Entity
	open     map[string][]*Entity // keyed by id, or by current value if there is no id
}

func (b *builder) add(e history.Effect, object, id string, before, after any) (f *Entity) {
	keyOf := func(value any) string {
		if id == "" {
			return fmt.Sprint(e.Place, e.Object, value)
		}
		return e.Place + " " + e.Object + " " + id
	}
	if key := keyOf(before); len(b.open[key]) > 0 && (id != "" || before != nil) {
		f, b.open[key] = b.open[key][0], b.open[key][1:]
	} else {
		f = &Entity{
			Group:  e.Place + "." + object,
			Kind:   e.Kind,
			Place:  e.Place,
			Object: object,
			ID:     id,
			Added:  before == nil,
		}
		if b.entities = append(b.entities, f); before != nil {
			f.States, f.Dates, f.Transactions = []State{StateOf(before)}, []time.Time{{}}, []int{0}
		}
	}
	f.States = append(f.States, StateOf(after))
	f.Dates = append(f.Dates, e.Committed)
	f.Transactions = append(f.Transactions, e.Transaction)
	b.open[keyOf(after)] = append(b.open[keyOf(after)], f)
	return f
}

// addKey records a change to a key: one entity per changed hash field or list element, or one for a scalar.
func (b *builder) addKey(e history.Effect, key string) {
	oldFields, _ := e.Before.(map[string]any)
	newFields, _ := e.After.(map[string]any)
	oldItems, _ := e.Before.([]any)
	newItems, _ := e.After.([]any)
	for _, name := range items.Keys(oldFields, newFields) {
		if !reflect.DeepEqual(oldFields[name], newFields[name]) {
			b.add(e, key+"["+history.WithoutIDs(name)+"]", e.Object+" "+name, oldFields[name], newFields[name])
		}
	}
	gone, come := items.Unmatched(oldItems, newItems, func(a, b any) bool { return reflect.DeepEqual(a, b) })
	for _, item := range gone {
		b.add(e, key, "", item, nil)
	}
	for _, item := range come {
		b.add(e, key, "", nil, item)
	}
	isHash := oldFields != nil || newFields != nil
	isList := oldItems != nil || newItems != nil
	if !isHash && !isList {
		b.add(e, key, e.Object, e.Before, e.After)
	}
}

// StateOf flattens a decoded JSON value. It returns nil for nil.
func StateOf(value any) (state State) {
	if value != nil {
		state = State{}
		history.Flatten(state, "", value)
	}
	return state
}
