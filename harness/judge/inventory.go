package judge

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/judge/core"
)

// This file lists what is compared, and what is not.

// Item is a call, a table, a key or a column that the job changes. Its Text says how.
type Item struct {
	Harm
	// Role is empty if a difference in it would be a question.
	Role core.Role
}

// Inventory lists what the baseline changes. It makes no experiment, so it takes for granted that a refused call books no amount.
func (b *Model) Inventory() (items []Item) {
	b = b.With(func(Experiment) history.History { return history.History{Operations: b.Baseline.Operations} })
	add := func(f *core.Fact, name, text string, role core.Role) {
		h := Harm{
			Kind:    Lost,
			Subject: f.Group,
			Field:   name,
			Call:    f.Call,
			Name:    core.Difference{Want: f, Field: name}.Name(),
			Text:    text,
		}
		if h.Topic = map[bool]Topic{true: AboutCall, false: AboutValue}[f.Call != nil]; !slices.ContainsFunc(
			items,
			func(other Item) bool { return other.Name == h.Name },
		) {
			items = append(items, Item{h, role})
		}
	}
	for _, f := range b.Usual.Facts() {
		switch count := countNew(b.Usual, f.Group); {
		case f.Call != nil:
			add(
				f,
				"",
				f.Call.Label()+" at "+f.Call.Server+map[bool]string{true: ", with an idempotency key"}[f.Call.Call.Key != ""]+
					map[bool]string{true: fmt.Sprintf(", and %d more", count-1)}[count > 1],
				b.roleOfFact(f),
			)
		case f.Final() == nil:
		case f.Added && !b.own[f.Group]:
			add(f, "", fmt.Sprint(count, " new"), b.roleOfFact(f))
		default:
			for _, name := range f.Changed() {
				var values []string
				for _, state := range f.States {
					values = append(values, shown(state[name]))
				}
				add(
					f,
					name,
					strings.Join(slices.Compact(values), " → "),
					cmp.Or(
						b.roleOfField(f, f, name),
						map[bool]core.Role{true: core.Result}[b.states[field{f.Group, name}]],
					),
				)
			}
		}
	}
	for _, f := range filter(b.Usual.All, func(f *core.Fact) bool { return b.Declared(f, "") == core.Ignore }) {
		add(f, "", "not compared", core.Ignore)
	}
	return items
}

// Compared lists the calls, tables and keys by which runs are compared.
func (b *Model) Compared() []string {
	var calls, others []string
	for _, group := range keysOf(b.Usual.Groups) {
		switch r := b.Usual.Groups[group][0]; {
		case b.IsUneven(group):
		case r.Call == nil:
			others = append(others, tableOf(r))
		case r.Call.Story != "": // it has no method and path
			calls = append(calls, "each "+nounOf(r))
		default:
			calls = append(calls, r.Call.Label()+" at "+r.Call.Server)
		}
	}
	return append(calls, slices.Compact(others)...)
}

// SetAside lists what is not compared, each with the reason.
func (b *Model) SetAside() []string {
	var anyway, generated, uneven, ignored, files []string
	idle := slices.Concat(b.Idle.All, core.Facts(b.Restart))
	for _, r := range slices.Concat(core.Facts(b.Restart), b.Usual.All) {
		switch {
		case r.Kind == history.FileEffect:
			if r.Lasts() && !slices.ContainsFunc(idle, func(other *core.Fact) bool { return other.Group == r.Group }) {
				files = append(files, path.Base(r.Object))
			}
		case b.Ignores(r, ""):
			ignored = append(ignored, tableOf(r))
		case b.IsBackground(r, ""):
			anyway = append(anyway, r.Name(""))
		case b.IsUneven(r.Group):
			uneven = append(uneven, r.Name(""))
		default:
			for _, name := range r.Fields() {
				column, _, _ := strings.Cut(name, ".") // one document can have hundreds of fields
				switch {
				case b.Ignores(r, name):
					ignored = append(ignored, r.Name(column))
				case b.IsBackground(r, name) && b.Usual.Groups[r.Group+" "+name] == nil && !slices.Contains(fieldsIn(b.Usual.Groups[r.Group]), name):
					anyway = append(anyway, r.Name(column))
				case b.IsGenerated(r.Group, name) && !r.IsTransient() && !b.MovesByStep(r.Group, name):
					generated = append(generated, r.Name(column))
				}
			}
		}
	}
	var lines []string
	add := func(why string, names []string) {
		if len(names) > 0 {
			lines = append(lines, why+": "+strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
		}
	}
	add("what also changes without a job", anyway)
	add("generated values, such as ids and times", generated)
	add("what has another size in each run", uneven)
	add("what has the role ignore", ignored)
	add("files", files)
	return lines
}

// Uneven returns the calls and the results of which two runs without a fault have a different number. No fault can be
// judged by them.
func (b *Model) Uneven() []string {
	return filter(keysOf(b.Usual.Groups), func(group string) bool {
		r := b.Usual.Groups[group][0]
		return b.IsUneven(group) &&
			(r.Call != nil || b.Role(r, "") == core.Result || slices.ContainsFunc(b.Usual.Groups[group], b.hasAmount))
	})
}

// DatedNumbers returns the names of the job's numbers that depend on the date and are no dates, such as a prorated amount.
// They can be compared only on the baseline's day.
func (b *Model) DatedNumbers() (names []string) {
	for _, f := range b.OfJob(b.Usual) {
		for _, name := range keysOf(f.Final()) {
			_, isNumber := core.Number(f.Final()[name])
			if isNumber && b.IsDated(f.Group, name) && !b.MovesByStep(f.Group, name) &&
				core.DateOf(f.Final()[name]).IsZero() &&
				(f.Added || f.Moves(name) > 0) {
				names = append(names, f.Name(name))
			}
		}
	}
	return names
}
