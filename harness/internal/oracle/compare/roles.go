package compare

import (
	"cmp"
	"slices"
	"strings"

	"lostreply/harness/internal/entity"
)

// Role declares how differences in a call, table, key or column are treated. The empty Role means undeclared.
type Role string

// The roles, as spelled under `roles` in system.yaml.
const (
	Result      Role = "result"        // any difference is a finding
	AtLeastOnce Role = "at-least-once" // may be duplicated, but must not be lost
	AtMostOnce  Role = "at-most-once"  // may be lost after a fault, but must not be duplicated
	Sum         Role = "sum"           // a ledger's amount column: only each account's sum is compared
	Ignore      Role = "ignore"        // not compared
)

// Roles maps names to roles. A name denotes a call, table, key or column: stripe.pay, orders, balances[ann],
// orders.status. It may be prefixed with its store, and * matches any text. A suffix after a colon narrows it to one
// aspect, such as the state in orders.status:review. A key may also be a [Class].
type Roles map[string]Role

// Knowledge contains what runs can't reveal: the semantics of service calls, and the declared roles.
type Knowledge struct {
	// Declared contains the user's roles. They override BuiltIn, the roles for known services and libraries.
	Declared, BuiltIn Roles
	// Keyless lists the calls and brokers that offer no idempotency mechanism, such as smtp.send.
	Keyless []string
	// Undoing lists the calls that compensate an earlier call, such as stripe.refund.
	Undoing []string
	// Undoes lists the calls that each of those can compensate. Without an entry, that is any call of its service.
	Undoes map[string][]string `json:",omitempty"`
	// KeyNames maps a call to the header or field for its idempotency key, unless that is the usual Idempotency-Key.
	KeyNames map[string]string `json:",omitempty"`
	// Charging lists the calls that capture or authorize a payment. Reserving is the subset that only authorizes.
	Charging, Reserving []string `json:",omitempty"`
	// Listing lists the calls that add to a catalogue, such as stripe.price. Their amounts are not payments.
	Listing []string `json:",omitempty"`
	// MayRead lists the POST calls that are probably read-only.
	MayRead []string
	// UnknownKeys lists the calls whose fake honours idempotency keys, although the real service may not.
	UnknownKeys []string
	// MayBeKeyless lists the calls for which it is unknown whether the service offers an idempotency mechanism.
	MayBeKeyless []string
	// Conceal masks secrets, as they are masked in the user's files. It may be nil.
	Conceal func(string) string `json:"-"`
}

// MovesMoney reports whether the named call is a known charge, authorization or refund.
func (k Knowledge) MovesMoney(call string) bool {
	return slices.Contains(k.Charging, call) || slices.Contains(k.Undoing, call)
}

// Of returns the role of the first of names that has one, or "". The names belong to the store or service place. An
// exact key takes precedence, followed by the longest pattern.
func (all Roles) Of(place string, names ...string) Role {
	for _, name := range names {
		applies := func(pattern string) bool {
			return matchesIn(place, pattern, name) && !all.isOverridden(place, pattern, name)
		}
		if best := all.best(applies); best != "" {
			return all[best]
		}
	}
	return ""
}

// best returns the most specific key for which applies is true, or "".
func (all Roles) best(applies func(pattern string) bool) (best string) {
	wildness := func(pattern string) int { return min(1, strings.Count(pattern, "*")) }
	for pattern := range all {
		if !applies(pattern) {
			continue
		}
		order := cmp.Or(wildness(pattern)-wildness(best), len(best)-len(pattern), cmp.Compare(pattern, best))
		if best == "" || order < 0 {
			best = pattern
		}
	}
	return best
}

// isOverridden reports whether a more specific key overrides pattern for the table or call that name belongs to. With
// `crm.*: ignore` and `crm.add: result`, the pattern must not cover crm.add.to or crm.add:key either.
func (all Roles) isOverridden(place, pattern, name string) bool {
	for i, r := range name {
		matchesOwner := func(other string) bool { return matchesIn(place, other, name[:i]) }
		if strings.ContainsRune(".:[", r) && matchesOwner(pattern) && all[all.best(matchesOwner)] != all[pattern] {
			return true
		}
	}
	return false
}

func matchesIn(place, pattern, name string) bool {
	if pattern != "" && pattern[0] != '*' && !strings.HasPrefix(name, pattern[:1]) &&
		!strings.HasPrefix(cmp.Or(place, "."), pattern[:1]) {
		return false // a fast path: this runs for every role and every field
	}
	return entity.Matches(pattern, name) || entity.Matches(pattern, place+"."+name)
}

// Of returns the user's role for the first matching name, or else the built-in role: see Roles.Of.
func (k Knowledge) Of(place string, names ...string) Role {
	return cmp.Or(k.Declared.Of(place, names...), k.BuiltIn.Of(place, names...))
}

// Role returns the declared or built-in role of a field of f, or of f itself for Whole.
func (m *Model) Role(f *Entity, name string) Role {
	role, isKnown := m.roles.Load(field{f.Group, name}) // cached: a document can have hundreds of fields
	if !isKnown {
		role = m.Known.Of(f.Place, f.Names(name)...)
		m.roles.Store(field{f.Group, name}, role)
	}
	return role.(Role)
}

// Declared is like Role, but considers only the roles that the user declared.
func (m *Model) Declared(f *Entity, name string) Role {
	return m.Known.Declared.Of(f.Place, f.Names(name)...)
}

// HasResultField reports whether the user gave any field of f the role Result or Sum.
func (m *Model) HasResultField(f *Entity) bool {
	matters := func(name string) bool { return m.Role(f, name) == Result || m.Role(f, name) == Sum }
	return len(m.Known.Declared) > 0 && slices.ContainsFunc(f.Fields(), matters)
}

// Ignores reports whether a field of f, or f itself for Whole, has the role Ignore. A column's role overrides its
// table's.
func (m *Model) Ignores(f *Entity, name string) bool {
	return cmp.Or(m.Role(f, name), m.Role(f, Whole)) == Ignore && (name != Whole || !m.HasResultField(f))
}
