package judge

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// This file guesses which facts are results. A wrong guess turns a finding into a question, or the reverse.

// measures is what the experiments show about roles.
type measures struct {
	amounts map[float64]bool
	own     map[string]bool // the groups in which the job was added
	states  map[field]bool  // the job's own state
	only    field           // the one thing that the job changes, if there is just one. The name is empty for a new record
	// hasDeclaredParts is true if the user has given a role to a table, a key or a call of the job.
	hasDeclaredParts bool
}

// smallestAmount keeps counts and flags from being amounts: smaller whole numbers are everywhere.
const smallestAmount = 10

// amountIn returns what a field may say about money: its value, or how far it has moved. It is 0 for anything else.
func (b *Model) amountIn(r *core.Fact, name string) float64 {
	if r.Final() == nil {
		r = r.With(r.States[0])
	}
	value, isNumber := core.Number(r.Final()[name])
	if r.Moves(name) > 0 {
		first, _ := core.Number(r.States[0][name])
		value -= first
	}
	value = math.Round(math.Abs(value)*1e6) / 1e6
	if !isNumber || b.IsGenerated(r.Group, name) || r.Final()[name] == r.ID || strings.HasSuffix(name, "length") ||
		value < smallestAmount && value == math.Trunc(value) {
		return 0
	}
	return value
}

// isAmount reports whether a text is one of the job's amounts, in the same unit or in hundredths.
func (b *Model) isAmount(text string) bool {
	value, _ := core.Number(strings.TrimPrefix(text, "-"))
	for amount := range b.amounts {
		if sameAmount(amount, value) {
			return true
		}
	}
	return false
}

func sameAmount(a, b float64) bool {
	return a != 0 && (a == b || math.Round(a*100) == b || math.Round(b*100) == a)
}

// isAmountField reports whether a fact was added with one of the job's amounts in a field, or has moved by one.
func (b *Model) isAmountField(r *core.Fact, name string) bool {
	amount := b.amountIn(r, name)
	return amount != 0 && r.Final() != nil && (r.Added || r.Moves(name) > 0) && b.isAmount(core.NumberText(amount))
}

func (b *Model) amountFields(r *core.Fact) []string {
	return filter(keysOf(r.Final()), func(name string) bool { return b.isAmountField(r, name) })
}

// HoldsAmounts reports whether the baseline has an amount in this field of a group. Another job has its own there.
func (b *Model) HoldsAmounts(group, name string) bool {
	return slices.ContainsFunc(b.Usual.Groups[group], func(r *core.Fact) bool { return b.isAmountField(r, name) })
}

// HasAmounts reports whether the baseline has an amount in a group.
func (b *Model) HasAmounts(group string) bool {
	return slices.ContainsFunc(b.Usual.Groups[group], b.hasAmount)
}

// MayBeResult reports whether a group has the job's state or an amount, or is all that the job changes.
func (b *Model) MayBeResult(group string) bool {
	return b.own[group] || b.only.group == group || b.HasAmounts(group) ||
		slices.ContainsFunc(slices.Collect(maps.Keys(b.states)), func(f field) bool { return f.group == group })
}

func (b *Model) hasAmount(r *core.Fact) bool { return r != nil && len(b.amountFields(r)) > 0 }

// followsAmount reports whether a field has the job's amount, and is absent if a service refuses the call with that
// amount. A log of attempts is there in that run too. An amount that lies unchanged in a row's document does not count:
// that row only carries a request or a message.
func (b *Model) followsAmount(r *core.Fact, name string) bool {
	if !b.isAmountField(r, name) || r.Kind == history.RowEffect && strings.Contains(name, ".") && r.Moves(name) == 0 {
		return false
	}
	for _, call := range b.callsOf(b.Usual) {
		if slices.ContainsFunc(b.amountFields(call), func(sent string) bool {
			return sameAmount(b.amountIn(call, sent), b.amountIn(r, name))
		}) {
			refused := b.lab(Experiment{Refuse: call.Group})
			return len(refused.Operations) > 0 &&
				!slices.ContainsFunc(b.EndOf(refused).Groups[r.Group], func(other *core.Fact) bool {
					return other.Final() != nil && b.amountIn(other, name) != 0 &&
						(other.Moves(name) > 0 || other.Added && r.Moves(name) == 0)
				})
		}
	}
	return true
}

// followsBill reports whether the job is a renewal that moves a number, which stays as it is if the card is declined.
func (b *Model) followsBill(group, name string) bool {
	sum := func(e *core.End) (total float64) {
		for _, f := range e.Groups[group] {
			total += f.Distance(name)
		}
		return total
	}
	bills := filter(b.Usual.All, isBill)
	if len(bills) <= len(filter(b.Idle.All, isBill)) || sum(b.Usual) == sum(b.Idle) || b.IsGenerated(group, name) {
		return false
	}
	declined := b.lab(Experiment{Refuse: bills[0].Group})
	return len(declined.Operations) > 0 && sum(b.EndOf(declined)) == sum(b.Idle)
}

func isBill(f *core.Fact) bool { return f.Call != nil && f.Call.Call.ByService }

// roleOfField returns the role of a field that ends with another value. For the job's state, see wordField.
func (b *Model) roleOfField(want, got *core.Fact, name string) core.Role {
	if role := b.Role(want, name); role != "" {
		return role
	}
	if b.only == (field{want.Group, name}) || b.only == (field{want.Group, ""}) && want.Name(name) == want.Name("") ||
		!got.Added && b.followsAmount(got, name) || b.followsBill(want.Group, name) ||
		slices.ContainsFunc(
			b.Usual.Groups[want.Group],
			func(baseline *core.Fact) bool { return b.followsAmount(baseline, name) },
		) {
		return core.Result
	}
	return ""
}

// learnAmounts finds the numbers that the job passes on: those in a call, and those in two of the job's text, tables and keys.
func (b *Model) learnAmounts() {
	places, facts, words := map[float64]string{}, b.OfJob(b.Usual), history.WordsOf(b.Job)
	b.amounts, facts = map[float64]bool{}, append(facts, filter(b.Usual.All, isBill)...)
	for _, f := range filter(facts, func(f *core.Fact) bool { return !slices.Contains(b.Known.Listing, f.Group) }) {
		for _, name := range f.Fields() {
			value := b.amountIn(f, name)
			if places[value] = cmp.Or(
				places[value],
				tableOf(f),
			); value != 0 &&
				(f.Call != nil || places[value] != tableOf(f) || slices.Contains(words, core.NumberText(value))) {
				b.amounts[value] = true
			}
		}
	}
	for _, f := range filter(facts, func(f *core.Fact) bool { return f.Kind == history.RowEffect }) {
		id, _ := core.Number(f.ID)
		delete(b.amounts, id)
	}
}

// learnJob finds the job's own state, and the one thing that it changes.
//
// A state is a word that the job changes, such as due to paid. It is in the job's own rows, or in rows that were there before.
// If the job's own row has no such word, its state is whatever its last change sets, such as sent_at.
func (b *Model) learnJob() {
	b.own, b.states = map[string]bool{}, map[field]bool{}
	things := map[field]bool{}
	for _, f := range b.OfJob(b.Usual) {
		isOwn := f.Call == nil && b.Added != nil && f.Transactions[map[bool]int{false: 1}[f.Added]] <= b.Added[f.Place]
		b.own[f.Group] = b.own[f.Group] || isOwn
		if f.Added != (f.Final() == nil) {
			things[field{f.Group, ""}] = true
		}
		if f.Final() == nil || len(f.States) < 2 {
			continue
		}
		changed := filter(
			f.Fields(),
			func(name string) bool { return b.last(f.With(f.States[0]), name) != b.last(f, name) },
		)
		for _, name := range filter(changed, func(string) bool { return !f.Added }) {
			things[field{f.Group, name}] = true
		}
		states := filter(
			changed,
			func(name string) bool { return !b.IsGenerated(f.Group, name) && core.IsWord(f.Final()[name]) },
		)
		if len(states) == 0 && isOwn {
			states = filter(
				changed,
				func(name string) bool { return f.States[len(f.States)-2][name] != f.Final()[name] },
			)
		}
		for _, name := range filter(states, func(string) bool { return isOwn || !f.Added || b.Added == nil }) {
			b.states[field{f.Group, name}] = true
		}
	}
	b.hasDeclaredParts = slices.ContainsFunc(
		b.Usual.All,
		func(f *core.Fact) bool { return f.Lasts() && !b.IsBackground(f, "") && b.Declared(f, "") != "" },
	)
	if len(things) == 1 {
		b.only = slices.Collect(maps.Keys(things))[0]
	}
}

// IsState reports whether a field of a group is the job's own state, or is in its own row and is not generated.
func (b *Model) IsState(group, name string) bool {
	return b.states[field{group, name}] || b.own[group] && !b.IsGenerated(group, name)
}

// givenToFact is the role of a fact that is missing, or is too much, as far as one is given. So are its columns then.
func (b *Model) givenToFact(f *core.Fact) core.Role {
	if b.HasResultField(f) {
		return core.Result
	}
	return b.Role(f, "")
}

// roleOfFact returns the role of a fact that is missing, or is too much. A call is a result, unless it may only read, comes without
// the job too, or only adds to a catalogue. So is a message to a queue that none of the programs reads.
func (b *Model) roleOfFact(f *core.Fact) core.Role {
	usual := b.Usual.Lasting(f.Group)
	switch role := b.givenToFact(f); {
	case role != "" || slices.Contains(b.Known.MayRead, f.Group) || slices.Contains(b.Known.Listing, f.Group) || b.IsUneven(f.Group) ||
		f.Call != nil && !b.Seeded && len(b.Idle.Groups[f.Group]) >= max(1, len(usual)) && !b.HasAmounts(f.Group) &&
			!slices.ContainsFunc(usual, b.IsMarked):
		return role
	case f.Call != nil || f.Kind == history.MessageEffect && len(usual) > 0 || b.only == (field{f.Group, ""}) || slices.ContainsFunc(usual, func(like *core.Fact) bool {
		return slices.ContainsFunc(b.amountFields(f), func(name string) bool { return b.followsAmount(like, name) })
	}):
		return core.Result
	}
	return ""
}

// UnusedRoles returns the names of the roles that match nothing in any of the runs.
func UnusedRoles(roles core.Roles, runs ...history.History) []string {
	names := map[string]bool{}
	for _, h := range runs {
		for _, op := range h.Where(func(op *history.Operation) bool { return op.Sending > 0 }).Operations {
			names[history.WithoutIDs(op.Object)] = true
		}
		for _, f := range core.Facts(h) {
			for _, field := range append(f.Fields(), "") {
				for _, name := range f.Names(field) {
					names[name], names[f.Place+"."+name] = true, true
				}
			}
		}
	}
	known := keysOf(names)
	return filter(keysOf(roles), func(pattern string) bool {
		stem := pattern[:max(0, strings.LastIndex(pattern, ":"))]
		return !slices.ContainsFunc(known, func(name string) bool {
			return core.Matches(pattern, name) || core.Matches(stem, name) ||
				name[0] == '/' && strings.HasPrefix(pattern, name+".")
		})
	})
}
