package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"lostreply/harness/history"
)

// Item is a call, a table, a key or a column that the job changes. Its Text says how.
type Item struct {
	Difference
	// Role is empty if a difference in it would be a question.
	Role Role
}

// Inventory lists what the baseline changes. It makes no experiment, so it takes for granted that a refused call books no amount.
func (b *Model) Inventory() (items []Item) {
	b = b.With(func(Experiment) history.History { return history.History{Operations: b.Baseline.Operations} })
	add := func(d Difference, topic Topic, role Role) {
		if d.Topic = topic; !slices.ContainsFunc(items, func(other Item) bool { return other.Name == d.Name }) {
			items = append(items, Item{d, role})
		}
	}
	for _, group := range keysOf(b.baseline) {
		for _, r := range b.baseline[group] {
			switch {
			case r.call != nil:
				key := map[bool]string{true: ", with an idempotency key"}[r.call.Call.Key != ""]
				if more := len(b.baseline[group]) - 1; more > 0 {
					key += fmt.Sprintf(", and %d more", more)
				}
				add(about(Lost, r, "", "%s at %s%s", r.call.Label(), r.call.Server, key), AboutCall, b.roleOfCall(r))
			case r.Final() == nil:
			case r.added && !b.own[group]:
				add(about(Lost, r, "", "%d new", len(filter(b.baseline[group], func(other *Record) bool { return other.added }))), AboutValue, b.roleOfRecord(r))
			default:
				for _, name := range r.Changed() {
					role := cmp.Or(b.given(r, name), b.roleOfField(r, r, name), map[bool]Role{true: Result}[b.states[field{group, name}]])
					var values []string
					for _, state := range r.states {
						values = append(values, shown(state[name]))
					}
					add(about(Lost, r, name, "%s", strings.Join(slices.Compact(values), " → ")), AboutValue, role)
				}
			}
		}
	}
	for _, r := range filter(Records(b.Baseline), func(r *Record) bool { return b.declared(r, "") == Ignore }) {
		add(about(Lost, r, "", "not compared"), AboutValue, Ignore)
	}
	return items
}
