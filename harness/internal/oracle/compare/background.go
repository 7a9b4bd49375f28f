package compare

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// background describes the changes that the programs make without any job, such as heartbeats. They are excluded from
// comparisons. The job may write to the same tables, so the description must be narrow.
type background struct {
	// added contains the values of entities inserted in the background, by group and field. A nil set matches any
	// value.
	added map[string]map[string]map[string]bool
	// moved lists the fields that are updated in the background, and removed the entities that are deleted. The map
	// values identify the affected entities by their constant fields, such as kind=session.
	moved   map[change][]State
	removed map[target][]State
	// own contains the traits that distinguish the job's writes. If the job pays 49 into a ledger that also gets hourly
	// interest, the amount 49 is such a trait.
	own map[trait]bool
	// hasOwnSteps marks numbers that both the job and the background update, where the job's increments are
	// distinguishable. For example, a wallet pays 3 cents an hour, and the job adds 5000.
	hasOwnSteps map[field]bool
	// counted lists fields where the job's writes are indistinguishable from background writes, such as a counter that
	// each startup and each job increments. Only the number of changes is compared: see addCounts.
	counted map[field]*Entity
}

// target identifies a row across runs. An empty id matches any entity of the group.
type target struct{ group, id string }

// change identifies one field of a row or key across runs, such as the balance of account 1.
type change struct {
	target
	name string
}

// trait is a property of a write that may distinguish the job from background activity: an inserted value, the size of
// an increment, or the normalized statement that updates a number.
type trait struct {
	field
	text string
}

func rowTargetOf(f *Entity) target {
	_, isNumber := history.Number(f.ID)
	mayBeRandom := !isNumber && history.HasDigit(f.ID)
	if f.Kind != history.RowEffect || mayBeRandom {
		return target{group: f.Group}
	}
	return target{f.Group, f.ID}
}

// ChangesWithoutJob reports whether the programs update this field of f even when they have no job.
func (m *Model) ChangesWithoutJob(f *Entity, name string) bool {
	return hasHadAny(f, m.background.moved[change{rowTargetOf(f), name}])
}

// IsBackground reports whether the programs insert or delete entities like f even when they have no job.
func (m *Model) IsBackground(f *Entity) bool {
	if f.Added {
		return m.background.adds(f)
	}
	return f.Final() == nil && hasHadAny(f, m.background.removed[rowTargetOf(f)])
}

// hasHadAny reports whether f has held, each at some time, all field values of one of the states.
func hasHadAny(f *Entity, states []State) bool {
	return slices.ContainsFunc(states, func(values State) bool {
		return every(items.Keys(values), func(name string) bool { return valuesOf(name, f)[values[name]] })
	})
}

// adds reports whether the new entity f looks like a background insert. Only its initial state is checked, because a
// fault may affect later ones.
func (b background) adds(f *Entity) bool {
	fields := b.added[f.Group]
	return fields != nil && every(items.Keys(f.States[0]), func(name string) bool {
		value := f.States[0][name]
		values, isKnown := fields[name]
		isAllowed := values == nil || values[value]
		return isKnown && isAllowed && !b.own[trait{field{f.Group, name}, value}]
	})
}

// HasBackground reports whether the programs add entities to a group even when they have no job.
func (m *Model) HasBackground(group string) bool { return m.background.added[group] != nil }

// withoutNoise returns a copy of f without the fields that are ignored or change in the background. For a number such
// as a balance with an hourly fee, it keeps the job's own increments.
func (m *Model) withoutNoise(f *Entity, commits func() history.Commits) *Entity {
	result := f.With(slices.Clone(f.States)...)
	isNoise := func(name string) bool { return m.ChangesWithoutJob(f, name) || m.Ignores(f, name) }
	for _, name := range items.Filter(f.Fields(), isNoise) {
		at := field{f.Group, name}
		isOwn := func(text string) bool { return m.background.own[trait{at, text}] }
		keepsOwnSteps := m.background.hasOwnSteps[at] && !m.Ignores(f, name)
		sum, _ := history.Number(f.States[0][name])
		for i := range f.States {
			result.States[i] = maps.Clone(result.States[i])
			delete(result.States[i], name)
			if f.States[i] == nil || !keepsOwnSteps {
				continue
			}
			if slices.ContainsFunc(m.traitsAt(f, i, name, commits), isOwn) {
				sum += f.StepTo(i, name)
			}
			result.States[i][name] = entity.NumberText(sum)
		}
	}
	return result
}

// traitsAt describes the update that gave a numeric field its ith value: the size of the change, and the normalized
// statements of the transaction.
func (m *Model) traitsAt(f *Entity, i int, name string, commits func() history.Commits) []string {
	if f.StepTo(i, name) == 0 || !history.DateOf(f.States[i][name]).IsZero() {
		return nil
	}
	traits := []string{entity.NumberText(math.Abs(f.StepTo(i, name)))}
	for _, op := range commits().Of(f.Place, f.Transactions[i]).Statements {
		if slices.Contains(op.Writes, f.Object) || len(op.Writes) == 0 && !op.Has(history.CommitName) {
			traits = append(traits, op.Shape())
		}
	}
	return traits
}

// traitsIn collects the traits of all writes in the given runs to fields that also change in the background.
func (m *Model) traitsIn(runs ...history.History) map[trait]bool {
	traits := map[trait]bool{}
	for _, h := range runs {
		commits := sync.OnceValue(h.Commits)
		for _, f := range entity.AllIn(h) {
			for _, name := range f.Fields() {
				value := f.States[0][name]
				isTelling := value != "" && value != f.ID
				if f.Added && m.HasBackground(f.Group) && isTelling {
					traits[trait{field{f.Group, name}, value}] = true
				}
				for i := 1; i < len(f.States) && m.ChangesWithoutJob(f, name); i++ {
					for _, text := range m.traitsAt(f, i, name, commits) {
						traits[trait{field{f.Group, name}, text}] = true
					}
				}
			}
		}
	}
	return traits
}

// learnBackground learns which writes the programs make on their own, such as heartbeats, from the run in which they
// are only restarted (m.Restart). It also learns how the job's writes differ from those.
func (m *Model) learnBackground() {
	m.background = background{
		added:       map[string]map[string]map[string]bool{},
		moved:       map[change][]State{},
		removed:     map[target][]State{},
		own:         map[trait]bool{},
		hasOwnSteps: map[field]bool{},
		counted:     map[field]*Entity{},
	}
	start, baseline := groupsOf(entity.AllIn(m.Start)), groupsOf(entity.AllIn(m.Baseline))
	for group, entities := range groupsOf(entity.AllIn(m.Restart)) {
		for _, f := range items.Filter(entities, func(f *Entity) bool { return !f.Added }) {
			m.background.learnChanges(f)
		}
		if added := items.Filter(entities, func(f *Entity) bool { return f.Added }); len(added) > 0 {
			m.background.added[group] = steadyValues(added, start[group], baseline[group])
		}
	}
	idle := []history.History{m.Restart, m.Start}
	if m.Seeded {
		start, idle = nil, idle[:1]
	}
	m.learnOwn(baseline, m.traitsIn(idle...))
	m.learnCounted(start, baseline)
}

// learnChanges records the background updates or deletion of the pre-existing entity f.
func (b background) learnChanges(f *Entity) {
	words := maps.Clone(f.States[0])
	maps.DeleteFunc(words, func(name, value string) bool { return !IsWord(value) || f.ChangeCount(name) > 0 })
	for _, name := range f.Changed() {
		at := change{rowTargetOf(f), name}
		b.moved[at] = append(b.moved[at], words)
	}
	if f.Final() == nil {
		b.removed[rowTargetOf(f)] = append(b.removed[rowTargetOf(f)], words)
	}
}

// steadyValues returns the values by which background inserts, such as heartbeat rows, can be recognized, keyed by
// field. The parameter added lists the inserts of programs that were restarted without a job. A field maps to nil,
// meaning any value, unless its values also occur in both start and baseline.
func steadyValues(added, start, baseline []*Entity) map[string]map[string]bool {
	fields := map[string]map[string]bool{}
	for _, name := range fieldsOf(added) {
		values := valuesOf(name, added...)
		before, beside := valuesOf(name, start...), valuesOf(name, baseline...)
		isSteady := func(value string) bool {
			mayCount := len(values) > 1 && history.HasDigit(value)
			isInAllRuns := before[value] && beside[value]
			return value == "" || isInAllRuns && !mayCount
		}
		if !every(items.Keys(values), isSteady) {
			values = nil
		}
		fields[name] = values
	}
	return fields
}

// learnCounted finds data in which the job's writes can't be told apart from background writes, such as a counter that
// each startup and each job increments. If the number of writes grows with each job, or the user declared the data a
// result, that number is compared between runs.
func (m *Model) learnCounted(start, baseline map[string][]*Entity) {
	later, two := groupsOf(entity.AllIn(m.Later)), groupsOf(entity.AllIn(m.Two))
	for group, entities := range baseline {
		for _, name := range append(fieldsOf(entities), Whole) {
			count, f := m.countOf(entities, name), entities[0]
			if count == 0 || f.Kind == history.FileEffect || m.Ignores(f, name) {
				continue
			}
			perJob := count - m.countOf(start[group], name)
			isSteady := m.countOf(later[group], name) == count
			growsWithJobs := perJob > 0 && isSteady && m.countOf(two[group], name) == count+perJob
			isDeclared := m.Declared(f, name) == Result && (name != Whole || count == len(entities))
			if isDeclared || growsWithJobs && !isDate(f.Final()[name]) {
				m.background.counted[field{group, name}] = f
			}
		}
	}
}

// learnOwn finds the traits that distinguish the job's writes in fields that also change in the background. The
// parameter anyway contains the traits of the runs without a job.
//
// Suppose that the job pays 49 into a ledger that also gets interest. The amount 49 belongs to the job, because it
// occurs in Baseline and Later but in no run without a job. The same may be true of heartbeat number 17, though. So a
// trait that differs from a background trait only in its digits needs more evidence: it must occur in the job's input
// or other entities, or exceed the sum of the distinct background increments.
func (m *Model) learnOwn(baseline map[string][]*Entity, anyway map[trait]bool) {
	words, again := history.WordsOf(m.Job), m.traitsIn(m.Later)
	for _, f := range m.FinalStateOf(m.Baseline).Entities() {
		words = append(words, history.WordsOf(strings.Join(slices.Collect(maps.Values(f.States[0])), " "))...)
	}
	drift := map[field]float64{} // the sum of the distinct background increments
	for each := range maps.Clone(anyway) {
		size, _ := history.Number(each.text)
		anyway[each.withoutIDs()] = true
		drift[each.field] += size
	}
	for each := range m.traitsIn(m.Baseline) {
		if !again[each] || anyway[each] {
			continue
		}
		unsigned := canonical(strings.TrimPrefix(each.text, "-"))
		isNamed := slices.ContainsFunc(words, func(word string) bool { return canonical(word) == unsigned })
		size, _ := history.Number(each.text)
		changesAnyway := func(f *Entity) bool { return m.ChangesWithoutJob(f, each.name) }
		isMoved := slices.ContainsFunc(baseline[each.group], changesAnyway)
		isBeyondDrift := isMoved && size > drift[each.field]
		if isNamed || isBeyondDrift || !anyway[each.withoutIDs()] {
			m.background.own[each] = true
			m.background.hasOwnSteps[each.field] = isMoved
		}
	}
}

func (t trait) withoutIDs() trait { return trait{t.field, history.WithoutIDs(t.text)} }

// countOf counts the updates to the named field of entities, if the programs also update that field without a job. If
// name is Whole, it counts such inserts and deletes instead.
func (m *Model) countOf(entities []*Entity, name string) (count int) {
	for _, f := range entities {
		switch {
		case f.IsTransient() || m.background.hasOwnSteps[field{f.Group, name}]:
		case name == Whole:
			if m.IsBackground(f) {
				count++
			}
		case m.ChangesWithoutJob(f, name):
			count += f.ChangeCount(name)
		}
	}
	return count
}

// addCounts adds a synthetic entity to e for each table or field of which only the number of writes is compared (see
// background.counted). The entity's CountField contains that number.
func (m *Model) addCounts(e *FinalState) {
	for at, like := range m.background.counted {
		count := m.countOf(items.Filter(e.All, func(f *Entity) bool { return f.Group == at.group }), at.name)
		f := like.With(State{CountField: "0"}, State{CountField: strconv.Itoa(count)})
		f.Group, f.Object, f.ID = at.group+" "+at.name, like.Name(at.name), at.name
		f.Call, f.Added = nil, false
		f.Dates, f.Transactions = make([]time.Time, 2), []int{0, math.MaxInt}
		e.Groups[f.Group] = []*Entity{f}
	}
}

func groupsOf(entities []*Entity) map[string][]*Entity {
	groups := map[string][]*Entity{}
	for _, f := range entities {
		groups[f.Group] = append(groups[f.Group], f)
	}
	return groups
}

func fieldsOf(entities []*Entity) []string {
	var states []State
	for _, f := range entities {
		states = append(states, f.States...)
	}
	return items.Keys(states...)
}

// valuesOf returns all values that a field has had. That includes the empty one.
func valuesOf(name string, entities ...*Entity) map[string]bool {
	values := map[string]bool{}
	for _, f := range entities {
		for _, state := range items.Filter(f.States, func(s State) bool { return s != nil }) {
			values[state[name]] = true
		}
	}
	return values
}
