package core

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"lostreply/harness/history"
)

// background is what changes without a job. The job's own rows may be in the same table, so it must be described narrowly.
type background struct {
	// added has, by group and field, the values of the facts that it adds. A nil set allows any value.
	added map[string]map[string]map[string]bool
	// moved has the fields that it changes, or an empty name for a removal. Each has the words by which those facts stand out.
	moved map[change][]State
	// own has what only the job has there: a value of a new fact, or a step or a statement that moves a number. With an empty
	// text, it says that the job has some.
	own map[mark]bool
	// counted has what the job changes too, although nothing tells its part from the rest. An end has the number of changes.
	counted map[field]*Fact
}

type change struct {
	field
	id string
}

type mark struct {
	field
	text string
}

func changeOf(f *Fact, name string) change {
	if _, isNumber := Number(
		f.ID,
	); f.Kind != history.RowEffect ||
		!isNumber && history.HasDigit(f.ID) { // it may be random
		return change{field{f.Group, name}, ""}
	}
	return change{field{f.Group, name}, f.ID}
}

// IsBackground reports whether a field of a fact changes without a job too. For an empty name, it reports whether a fact like
// this one is added or removed then.
func (m *Model) IsBackground(f *Fact, name string) bool {
	if name != "" || !f.Added {
		return (name != "" || f.Final() == nil) &&
			slices.ContainsFunc(m.background.moved[changeOf(f, name)], func(words State) bool {
				return !slices.ContainsFunc(
					keysOf(words),
					func(other string) bool { return !valuesOf(other, f)[words[other]] },
				)
			})
	}
	fields := m.background.added[f.Group]
	return fields != nil &&
		!slices.ContainsFunc(keysOf(f.States[0]), func(name string) bool { // a fault may give it other states later
			values, isKnown := fields[name]
			return !isKnown || values != nil && !values[f.States[0][name]] ||
				f.States[0][name] != "" && m.background.own[mark{field{f.Group, name}, f.States[0][name]}]
		})
}

// HasBackground reports whether the programs add facts to a group without a job.
func (m *Model) HasBackground(group string) bool { return m.background.added[group] != nil }

// withoutNoise removes the fields that change anyway or are ignored. Of a number such as a balance with an hourly fee, the
// job's own steps stay.
func (m *Model) withoutNoise(f *Fact, commits func() history.Commits) *Fact {
	result := f.With(slices.Clone(f.States)...)
	for _, name := range filter(f.Fields(), func(name string) bool { return m.IsBackground(f, name) || m.Ignores(f, name) }) {
		isOwn := func(text string) bool { return m.background.own[mark{field{f.Group, name}, text}] }
		sum, _ := Number(f.States[0][name])
		for i := range f.States {
			result.States[i] = maps.Clone(result.States[i])
			if delete(result.States[i], name); f.States[i] != nil && isOwn("") && !m.Ignores(f, name) {
				if slices.ContainsFunc(m.marksAt(f, i, name, commits), isOwn) {
					sum += f.stepTo(i, name)
				}
				result.States[i][name] = NumberText(sum)
			}
		}
	}
	return result
}

// marksAt returns how a number has got its ith value: the size of the step, and the shapes of the statements.
func (m *Model) marksAt(f *Fact, i int, name string, commits func() history.Commits) []string {
	if f.stepTo(i, name) == 0 || !DateOf(f.States[i][name]).IsZero() {
		return nil
	}
	marks := []string{NumberText(math.Abs(f.stepTo(i, name)))}
	for _, op := range commits().Of(f.Place, f.Transactions[i]).Statements {
		if slices.Contains(op.Writes, f.Object) || len(op.Writes) == 0 && !op.Has(history.CommitName) {
			marks = append(marks, op.Shape())
		}
	}
	return marks
}

// marksIn returns the marks of some runs where the background is at work: those of marksAt, and the values of new facts.
func (m *Model) marksIn(runs ...history.History) map[mark]bool {
	marks := map[mark]bool{}
	for _, h := range runs {
		commits := sync.OnceValue(h.Commits)
		for _, f := range Facts(h) {
			for _, name := range f.Fields() {
				if value := f.States[0][name]; f.Added && m.HasBackground(f.Group) && value != f.ID && value != "" {
					marks[mark{field{f.Group, name}, value}] = true
				}
				for i := 1; i < len(f.States) && m.IsBackground(f, name); i++ {
					for _, text := range m.marksAt(f, i, name, commits) {
						marks[mark{field{f.Group, name}, text}] = true
					}
				}
			}
		}
	}
	return marks
}

// learnBackground describes the facts of a restart. A new one keeps the values that the first start and the baseline have too.
func (m *Model) learnBackground() {
	b := background{map[string]map[string]map[string]bool{}, map[change][]State{}, map[mark]bool{}, map[field]*Fact{}}
	m.background = b
	start, baseline := groupsOf(Facts(m.Start)), groupsOf(Facts(m.Baseline))
	for group, facts := range groupsOf(Facts(m.Restart)) {
		for _, f := range filter(facts, func(f *Fact) bool { return !f.Added }) {
			words := maps.Clone(f.States[0])
			maps.DeleteFunc(words, func(name, value string) bool { return !IsWord(value) || f.Moves(name) > 0 })
			for _, name := range filter(append(f.Changed(), ""), func(name string) bool { return name != "" || f.Final() == nil }) {
				b.moved[changeOf(f, name)] = append(b.moved[changeOf(f, name)], words)
			}
		}
		if facts = filter(facts, func(f *Fact) bool { return f.Added }); len(facts) > 0 {
			b.added[group] = map[string]map[string]bool{}
		}
		for _, name := range fieldsOf(facts) {
			values, before, beside := valuesOf(
				name,
				facts...), valuesOf(
				name,
				start[group]...), valuesOf(
				name,
				baseline[group]...)
			if slices.ContainsFunc(keysOf(values), func(v string) bool {
				return v != "" && (!before[v] || !beside[v] || len(values) > 1 && history.HasDigit(v))
			}) {
				values = nil
			}
			b.added[group][name] = values
		}
	}
	idle := []history.History{m.Restart, m.Start}
	if m.Seeded {
		start, idle = nil, idle[:1]
	}
	m.learnOwn(baseline, m.marksIn(idle...))
	later, two := groupsOf(Facts(m.Later)), groupsOf(Facts(m.Two))
	for group, facts := range baseline {
		for _, name := range append(fieldsOf(facts), "") {
			count, f := m.countOf(facts, name), facts[0]
			more := count - m.countOf(start[group], name)
			growsWithJobs := more > 0 && m.countOf(later[group], name) == count &&
				m.countOf(two[group], name) == count+more &&
				DateOf(f.Final()[name]).IsZero()
			if count > 0 && f.Kind != history.FileEffect && !m.Ignores(f, name) &&
				(growsWithJobs || m.Declared(f, name) == Result && (name != "" || count == len(facts))) {
				b.counted[field{group, name}] = f
			}
		}
	}
}

// learnOwn finds what the job does in the midst of the background, such as a payment in a ledger that gets interest too. That is a mark
// which both dates have, and no run without a job. So that a heartbeat's counter is none, it must differ from those by more
// than numbers, be a step beyond all of theirs together, or occur in the job's text or in its other facts.
func (m *Model) learnOwn(baseline map[string][]*Fact, anyway map[mark]bool) {
	words, again := history.WordsOf(m.Job), m.marksIn(m.Later)
	for _, f := range m.EndOf(m.Baseline).Facts() {
		words = append(words, history.WordsOf(strings.Join(slices.Collect(maps.Values(f.States[0])), " "))...)
	}
	drift := map[field]float64{} // how far the background's steps move a number, one of each
	for each := range maps.Clone(anyway) {
		size, _ := Number(each.text)
		anyway[mark{each.field, history.WithoutIDs(each.text)}], drift[each.field] = true, drift[each.field]+size
	}
	for each := range m.marksIn(m.Baseline) {
		isNamed := slices.ContainsFunc(
			words,
			func(word string) bool { return canonical(word) == canonical(strings.TrimPrefix(each.text, "-")) },
		)
		size, _ := Number(each.text)
		isMoved := slices.ContainsFunc(baseline[each.group], func(f *Fact) bool { return m.IsBackground(f, each.name) })
		if again[each] && !anyway[each] &&
			(isNamed || isMoved && size > drift[each.field] || !anyway[mark{each.field, history.WithoutIDs(each.text)}]) {
			m.background.own[each], m.background.own[mark{each.field, ""}] = true, isMoved
		}
	}
}

// countOf returns how often the background changes a field of some facts, or how many it adds if the name is empty.
func (m *Model) countOf(facts []*Fact, name string) (count int) {
	for _, f := range facts {
		switch {
		case f.IsTransient() || !m.IsBackground(f, name) || m.background.own[mark{field{f.Group, name}, ""}]:
		case name == "":
			count++
		default:
			count += f.Moves(name)
		}
	}
	return count
}

// addCounts adds a fact to an end for each thing that is counted.
func (m *Model) addCounts(e *End) {
	for at, like := range m.background.counted {
		count := m.countOf(filter(e.All, func(f *Fact) bool { return f.Group == at.group }), at.name)
		f := like.With(State{CountField: "0"}, State{CountField: strconv.Itoa(count)})
		f.Group, f.Object, f.ID, f.Call, f.Added, f.Dates, f.Transactions = at.group+" "+at.name, like.Name(
			at.name,
		), at.name, nil, false, make(
			[]time.Time,
			2,
		), []int{
			0,
			math.MaxInt,
		}
		e.Groups[f.Group] = []*Fact{f}
	}
}

func groupsOf(facts []*Fact) map[string][]*Fact {
	groups := map[string][]*Fact{}
	for _, f := range facts {
		groups[f.Group] = append(groups[f.Group], f)
	}
	return groups
}

func fieldsOf(facts []*Fact) []string {
	var states []State
	for _, f := range facts {
		states = append(states, f.States...)
	}
	return keysOf(states...)
}

// valuesOf returns all values that a field has had. That includes the empty one.
func valuesOf(name string, facts ...*Fact) map[string]bool {
	values := map[string]bool{}
	for _, f := range facts {
		for _, state := range filter(f.States, func(s State) bool { return s != nil }) {
			values[state[name]] = true
		}
	}
	return values
}
