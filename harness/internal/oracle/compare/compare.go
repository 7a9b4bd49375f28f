package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/items"
)

// Difference is one mismatch between a run's final state and the expected one. Callers must not modify it.
type Difference struct {
	// Want is the expected entity, and Got the actual one. Got is nil for a missing entity, and Want for an extra one.
	Want, Got *Entity
	// Field names the field that differs. It is Whole for a missing or extra entity.
	Field string
	// Link is set if the field contains a generated id that refers to the wrong thing. It is the entity that should
	// share the id but does not, or that shares it but should not.
	Link *Entity
	// InResponse is true if Field belongs to a response body. If the response contradicts the stored data, Stored and
	// Column identify the stored value.
	InResponse bool
	Stored     *Entity
	Column     string
	// Incomplete is true if stopping early explains the difference: an entity is missing or not yet deleted, or a field
	// still has an earlier value.
	Incomplete bool
	// Check names the check that reported the difference (see Checks). It is empty for a plain comparison.
	Check string
	// Charge is the charge that bought nothing, if Check is Unearned. Want is then its first missing result.
	Charge *Entity
	// Rule names the rule that tolerates the difference, or is empty.
	Rule string
	// Which distinguishes calls with the same name, for example by an email's subject. Times is the number of
	// equivalent differences in the run, or the number of surplus updates to a numeric field.
	Which string
	Times int
}

// Entity returns Want, or Got if Want is nil.
func (d Difference) Entity() *Entity { return cmp.Or(d.Want, d.Got) }

// Name returns the key in Roles that applies to d, such as accounts.credits. For a path inside a JSON document, it
// names the column.
func (d Difference) Name() string {
	column, _, _ := strings.Cut(d.Field, ".")
	if d.InResponse && d.Stored == nil {
		return d.Entity().Name(Whole) + ":response"
	}
	if d.Check != "" {
		return d.Entity().Name(column) + ":" + d.Check
	}
	return d.Entity().Name(strings.TrimPrefix(column, CountField))
}

// IsHigher reports whether the actual value is a greater number or a later date than the expected one.
func (d Difference) IsHigher() bool {
	a, b := d.Want.Final()[d.Field], d.Got.Final()[d.Field]
	want, isNumber := history.Number(a)
	got, isAlsoNumber := history.Number(b)
	isGreater := isNumber && isAlsoNumber && got > want
	return isGreater || isDate(a) && history.DateOf(b).After(history.DateOf(a))
}

// Compare lists the differences between a run and one valid outcome, and applies the Rules to them.
func (m *Model) Compare(run Run, allowed *FinalState) *Comparison {
	c, p := Comparison{Model: m, Run: run, Expected: allowed}, m.pair(allowed, run.FinalState)
	var all []Difference
	for _, group := range items.Keys(allowed.Groups, run.Groups) {
		wanted := items.Filter(allowed.Remaining(group), func(f *Entity) bool { return p.partners[f] == nil })
		got := items.Filter(run.Remaining(group), func(f *Entity) bool { return !p.taken[f] })
		for _, want := range wanted {
			partner := c.nearest(want, got)
			if partner == nil && want.Added {
				all = append(all, Difference{Want: want, Incomplete: true})
				continue
			}
			got = items.Filter(got, func(f *Entity) bool { return f != partner })
			untouched := want.With(want.States[0])
			p.partners[want] = cmp.Or(partner, untouched)
			all = append(all, m.differences(want, p.partners[want])...)
		}
		for _, f := range got {
			if !f.Added {
				all = append(all, m.differences(f.With(f.States[0]), f)...)
				continue
			}
			isNotYetRemoved := c.CopyOf(f) == nil && slices.ContainsFunc(allowed.Groups[group], (*Entity).IsTransient)
			all = append(all, Difference{Got: f, Incomplete: isNotYetRemoved})
		}
	}
	all = append(all, c.compareReplies(p)...)
	all = slices.Concat(all, p.conflicts(all), c.compareExpiries(p), c.comparePrograms(), c.checkCharges(all))
	return c.applyRules(all)
}

// CopyOf returns an expected entity that equals got, or nil.
func (c *Comparison) CopyOf(got *Entity) *Entity {
	return first(c.Expected.Groups[got.Group], func(want *Entity) bool {
		return c.Equal(withoutFlags(want), withoutFlags(got))
	})
}

// withoutFlags returns the call f without the synthetic fields that mark it as the last write to its URL or as undone.
// Both depend on later calls, not on the content of f.
func withoutFlags(f *Entity) *Entity {
	if f.Final()[LastField]+f.Final()[UndoneField] == "" {
		return f
	}
	state := maps.Clone(f.Final())
	delete(state, LastField)
	delete(state, UndoneField)
	return f.With(state)
}

// nearest picks a counterpart among others for an expected entity that has no exact match: the same row, or else the
// new entity with the fewest differing fields. It returns nil if there is none.
func (c *Comparison) nearest(want *Entity, others []*Entity) *Entity {
	if !want.Added {
		return first(others, func(f *Entity) bool {
			isIdentified := f.ID != "" || f.Final()[CountField] != ""
			return !f.Added && f.ID == want.ID && isIdentified
		})
	}
	others = items.Filter(others, func(f *Entity) bool {
		if !f.Added {
			return false
		}
		isSameRow := f.Kind == history.RowEffect && f.ID == want.ID && f.ID != ""
		if isSameRow || c.Equal(withoutFlags(want), withoutFlags(f)) {
			return true
		}
		// If the run sends the receipt twice and no welcome email, the second receipt is a duplicate, not a welcome
		// email with the wrong text.
		return c.CopyOf(f) == nil && !c.isRepeat(f)
	})
	if len(others) == 0 {
		return nil
	}
	return slices.MinFunc(others, func(a, b *Entity) int {
		return len(c.Differing(want, a)) - len(c.Differing(want, b))
	})
}

// differences compares an expected entity with its counterpart, field by field.
func (m *Model) differences(want, got *Entity) (all []Difference) {
	if (want.Final() == nil) != (got.Final() == nil) {
		return []Difference{{Want: want, Got: got, Incomplete: want.Final() == nil}}
	}
	for _, name := range m.Differing(want, got) {
		isEarlierValue := want.ChangeCount(name) > 0 && m.GoesThrough(want, got, name)
		lacks := isEarlierValue || name == UndoneField
		all = append(all, Difference{Want: want, Got: got, Field: name, Incomplete: lacks})
	}
	return all
}

// GoesThrough reports whether want ever held, in the named field, the value that got ends with.
func (m *Model) GoesThrough(want, got *Entity, name string) bool {
	value := got.Final()[name]
	// A generated value differs in each run and can't be looked up in want. It may be an earlier one if want ends
	// empty, or if got has had fewer updates.
	isCleared := want.Final()[name] == ""
	isBehind := isCleared || got.ChangeCount(name) < want.ChangeCount(name)
	mayBeEarlier := m.IsGenerated(want.Group, name) && value != "" && isBehind
	// A lock token or a retry time with jitter can have any value. A grace period that is declared a result can't.
	anyValueCounts := (isCleared || !want.Added) && m.Declared(want, name) != Result
	for i, state := range want.States {
		if state != nil && canonical(state[name]) == canonical(value) {
			return true
		}
		if !mayBeEarlier || state[name] == "" {
			continue
		}
		if anyValueCounts || m.equalsEarlier(want.With(want.States[:i+1]...), got, name) {
			return true
		}
	}
	return false
}

// equalsEarlier is EqualField for an intermediate state. What the samples show about a date concerns its final value,
// so its tolerances don't apply.
func (m *Model) equalsEarlier(earlier, got *Entity, name string) bool {
	want, change := dateChangeOf(earlier, name), dateChangeOf(got, name)
	if !isDate(earlier.Final()[name]) || !change.lead.isKnown() {
		return m.EqualField(earlier, got, name)
	}
	return change.hasLeadOf(want) || change.hasStepOf(want)
}

// compareExpiries finds rows that expire in the expected run, but that this run kept for more than twice as long.
func (c *Comparison) compareExpiries(p *pairing) (all []Difference) {
	for _, want := range items.Filter(c.Expected.Entities(), func(f *Entity) bool { return len(f.Dates) > len(f.States) }) {
		got, life := p.partners[want], want.Dates[len(want.Dates)-1].Sub(want.Dates[0])
		if got != nil && len(got.Dates) == len(got.States) && c.History.Any(func(op *history.Operation) bool {
			return c.History.Start.Add(op.Reply.Time).Sub(got.Dates[len(got.Dates)-1]) > 2*life
		}) {
			all = append(all, Difference{Want: want.With(nil), Got: got, Incomplete: true})
		}
	}
	return all
}

// ProgramKind is the Kind of a synthetic entity for a broken program. Its ValueField is [fails] or [Hangs].
const ProgramKind history.EffectKind = "program"

// The values of an entity of ProgramKind.
const (
	fails = "fails at every start"
	Hangs = "never exits"
)

// comparePrograms looks for a program that fails at every start, or that no longer exits.
func (c *Comparison) comparePrograms() (all []Difference) {
	for _, w := range c.Baseline.Workers {
		if w.Incarnation != 1 || slices.Contains(c.Senders, w.Program) {
			continue
		}
		if trouble := c.troubleOf(w.Worker); trouble != "" {
			states := []State{{ValueField: trouble}}
			program := &Entity{Kind: ProgramKind, Group: w.Worker, Object: w.Worker, Added: true, States: states}
			all = append(all, Difference{Got: program})
		}
	}
	return all
}

// troubleOf returns [fails] or [Hangs] if the worker behaves that way only after the fault, and "" otherwise.
func (c *Comparison) troubleOf(worker string) string {
	startsIn := func(h history.History) []history.Worker { // latest first
		starts := items.Filter(h.Workers, func(w history.Worker) bool { return w.Worker == worker })
		slices.SortFunc(starts, func(a, b history.Worker) int { return b.Incarnation - a.Incarnation })
		return starts
	}
	runs := func(w history.Worker) bool { return !w.Crashed() && !w.Succeeded() }
	got, usual := startsIn(c.History), startsIn(c.Baseline)
	keepsCrashing := len(got) > 2 && got[0].Crashed() && got[1].Crashed()
	switch {
	case keepsCrashing && !slices.ContainsFunc(append(startsIn(c.Restart), usual...), history.Worker.Crashed):
		return fails
	case len(got) > 0 && runs(got[0]) && !slices.ContainsFunc(usual, runs):
		return Hangs
	}
	return ""
}
