package judge

import (
	"cmp"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"

	"lostreply/harness/history"
)

// background is what changes without a job.
type background struct {
	// added has, by group, the values that the fields of added records have. A nil set allows any value.
	added map[string]map[string]map[string]bool
	// changed has the fields that change in records that exist. The name is empty for the removal of a record.
	// Each has the words by which those records stand out, as their ids may be random.
	changed map[change][]State
	// ownValues are those by which the job's records stand out in a group to which the background adds too.
	ownValues map[field]map[string]bool
	// ownSteps has, for a number that moves anyway, the steps by which only the job moves it.
	ownSteps map[change]map[float64]bool
	// ownShapes has, for such a number, the statements with which only the job moves it: see ShapeOf.
	ownShapes map[field]map[string]bool
	// mixed has what the job changes too, although nothing tells its part from the rest. The name is empty for new records.
	mixed map[field]bool
}

type change struct{ group, id, name string }

func changeOf(r *Record, name string) change {
	if _, isNumber := number(r.id); r.kind != history.RowEffect || !isNumber && hasDigit(r.id) { // it may be random
		return change{r.Group, "", name}
	}
	return change{r.Group, r.id, name}
}

// moves reports whether a field of this record changes anyway.
func (b background) moves(r *Record, name string) bool {
	return slices.ContainsFunc(b.changed[changeOf(r, name)], func(words State) bool {
		return !slices.ContainsFunc(keysOf(words), func(other string) bool { return !valuesOf([]*Record{r}, other)[words[other]] })
	})
}

// noteChange adds the change of a field, or the removal of a record.
func (b background) noteChange(r *Record, name string) {
	words := maps.Clone(r.states[0])
	maps.DeleteFunc(words, func(other, value string) bool { return !isWord(value) || r.moves(other) > 0 })
	b.changed[changeOf(r, name)] = append(b.changed[changeOf(r, name)], words)
}

// adds reports whether the background adds or removes a record like this one.
func (b background) adds(r *Record) bool {
	if !r.added {
		return r.Final() == nil && b.moves(r, "")
	}
	fields := b.added[r.Group]
	for name, value := range r.states[0] { // a fault may give it other states later
		values, known := fields[name]
		if !known || values != nil && !values[value] || b.ownValues[field{r.Group, name}][value] {
			return false
		}
	}
	return fields != nil
}

// learnBackground describes the records of a restart. The description must be narrow, because the job's own records may
// be in the same table or go to the same service. So a field keeps its values if the first start had the same ones,
// and the baseline has them too. Otherwise they are generated, as is an id that the first start saves and the next one uses.
func (b *Model) learnBackground() {
	b.background = background{
		added: map[string]map[string]map[string]bool{}, changed: map[change][]State{},
		ownValues: map[field]map[string]bool{}, ownSteps: map[change]map[float64]bool{},
		ownShapes: map[field]map[string]bool{}, mixed: map[field]bool{},
	}
	start, restart, baseline := grouped(Records(b.Start)), grouped(Records(b.Restart)), grouped(Records(b.Baseline))
	for group, records := range restart {
		for _, r := range filter(records, func(r *Record) bool { return !r.added }) {
			for _, name := range r.Changed() {
				b.background.noteChange(r, name)
			}
			if r.Final() == nil {
				b.background.noteChange(r, "")
			}
		}
		added := filter(records, func(r *Record) bool { return r.added })
		if len(added) > 0 {
			b.background.added[group] = map[string]map[string]bool{}
		}
		for _, name := range fieldsOf(added...) {
			values, before, elsewhere := valuesOf(added, name), valuesOf(start[group], name), valuesOf(baseline[group], name)
			all := filter(keysOf(values), func(value string) bool { return value != "" })
			counts := len(all) > 1 && slices.ContainsFunc(all, hasDigit)
			if counts || slices.ContainsFunc(all, func(value string) bool { return !before[value] || !elsewhere[value] }) {
				values = nil
			}
			b.background.added[group][name] = values
		}
	}
	if b.Seeded {
		start = nil
	}
	b.learnOwnChanges(start, restart)
	b.learnOwnStatements()
}

var word = regexp.MustCompile(`[\w@+][\w@.+-]*`)

// WordsOf returns the words and numbers of a text.
func WordsOf(text string) []string { return word.FindAllString(text, -1) }

// learnOwnChanges finds what the job does in the midst of the background, such as a payment in a ledger that gets
// interest too. That is a value or a step that no run without a job has, that is the same at another date, and that the
// job's own text, statements or other records have. So a heartbeat's counter is none. A text also counts if it differs
// from the background's by more than numbers, and a step if the run without a job has no counterpart for it.
func (b *Model) learnOwnChanges(start, restart groups) {
	words, heartbeats := map[string]bool{}, Heartbeats(b.Restart)
	texts := []string{b.Job}
	for _, op := range b.Baseline.Operations {
		if text, _ := op.Request.Content(); op.Kind == history.Query && op.MayChange() && !heartbeats[ShapeOf(op)] {
			texts = append(texts, text)
		}
	}
	for _, r := range filter(Records(b.Baseline), func(r *Record) bool { return restart[r.Group] == nil }) {
		texts = slices.AppendSeq(texts, maps.Values(r.states[0]))
	}
	plain := func(text string) string { // the same for -49.00 and 49
		if value, isNumber := number(text); isNumber {
			return numberText(math.Abs(value))
		}
		return text
	}
	for _, each := range WordsOf(strings.Join(texts, " ")) {
		words[plain(each)] = true
	}
	later := grouped(Records(b.Later))
	for _, r := range Records(b.Baseline) {
		idle := slices.Concat(start[r.Group], restart[r.Group])
		for _, name := range fieldsOf(r) {
			f, value := field{r.Group, name}, r.states[0][name]
			isAlike := func(other string) bool { return withoutIDs(other) == withoutIDs(value) }
			if b.background.added[r.Group] != nil && r.added && value != r.id && valuesOf(later[r.Group], name)[value] &&
				!valuesOf(idle, name)[value] && (words[plain(value)] || !slices.ContainsFunc(keysOf(valuesOf(idle, name)), isAlike)) {
				b.background.ownValues[f] = with(b.background.ownValues[f], value)
			}
			if !b.background.moves(r, name) {
				continue
			}
			same := filter(idle, func(other *Record) bool { return changeOf(other, name) == changeOf(r, name) })
			anyway, again, steps := stepsOf(idle, name), stepsOf(later[r.Group], name), stepsOf([]*Record{r}, name)
			further := withoutNearest(steps, stepsOf(same[:min(1, len(same))], name))
			for _, step := range steps {
				size := math.Abs(step)
				if !slices.Contains(anyway, step) && slices.Contains(again, step) && !isTime(b.Baseline, value) &&
					(slices.Contains(further, step) || words[numberText(size)]) {
					b.background.ownSteps[changeOf(r, name)] = with(b.background.ownSteps[changeOf(r, name)], step)
					if !slices.Contains(anyway, -step) { // a fault may lead the job to take it back
						b.background.ownSteps[changeOf(r, name)][-step] = true
					}
				}
			}
		}
	}
}

// with adds an item to a set, which may be nil.
func with[T comparable](set map[T]bool, item T) map[T]bool {
	if set == nil {
		set = map[T]bool{}
	}
	set[item] = true
	return set
}

func stepsOf(records []*Record, name string) (steps []float64) {
	for _, r := range records {
		for i := range r.states {
			if step := r.stepTo(i, name); step != 0 {
				steps = append(steps, step)
			}
		}
	}
	return steps
}

// withoutNearest returns the steps that are left if each of the others takes the nearest one away.
func withoutNearest(steps, others []float64) []float64 {
	steps = slices.Clone(steps)
	for _, other := range others[:min(len(others), len(steps))] {
		nearest := slices.MinFunc(steps, func(a, b float64) int { return cmp.Compare(math.Abs(a-other), math.Abs(b-other)) })
		at := slices.Index(steps, nearest)
		steps = slices.Delete(steps, at, at+1)
	}
	return steps
}

// learnOwnStatements finds the statements that move a number of the background, and that come only with a job.
func (b *Model) learnOwnStatements() {
	anyway := Heartbeats(b.Restart)
	if !b.Seeded {
		maps.Copy(anyway, Heartbeats(b.Start))
	}
	again := Heartbeats(b.Later)
	for _, h := range []history.History{b.Baseline, b.Two} {
		commits := sync.OnceValue(h.Commits)
		for _, r := range Records(h) {
			for _, name := range filter(r.Changed(), func(name string) bool { return b.background.moves(r, name) && !isTime(h, r.Final()[name]) }) {
				for i := range r.states {
					f, shapes := field{r.Group, name}, r.shapesAt(i, commits())
					if r.stepTo(i, name) == 0 || slices.ContainsFunc(shapes, func(shape string) bool { return anyway[shape] }) {
						continue
					}
					// A statement with a random word has another shape in each run. So may that of the second job.
					for _, shape := range filter(shapes, func(shape string) bool { return again[shape] || b.background.ownShapes[f] != nil }) {
						b.background.ownShapes[f] = with(b.background.ownShapes[f], shape)
					}
				}
			}
		}
	}
}

// shapesAt returns the shapes of the statements that may have given a record its ith state.
func (r *Record) shapesAt(i int, commits history.Commits) (shapes []string) {
	for _, op := range commits.Of(r.place, r.transactions[i]).Statements {
		if slices.Contains(op.Writes, r.object) || len(op.Writes) == 0 && !op.Has(history.CommitName) {
			shapes = append(shapes, ShapeOf(op))
		}
	}
	return shapes
}

func (b background) hasOwnSteps(r *Record, name string) bool {
	return b.ownSteps[changeOf(r, name)] != nil || b.ownShapes[field{r.Group, name}] != nil
}

// ownStepTo is Record.stepTo if the job has made that step, and otherwise 0.
func (b background) ownStepTo(i int, r *Record, name string, commits func() history.Commits) float64 {
	step, shapes := r.stepTo(i, name), b.ownShapes[field{r.Group, name}]
	if step == 0 || b.ownSteps[changeOf(r, name)][step] ||
		shapes != nil && slices.ContainsFunc(r.shapesAt(i, commits()), func(shape string) bool { return shapes[shape] }) {
		return step
	}
	return 0
}

// count returns how often the background changes a field of some records, or how many it adds if the name is empty.
func (b background) count(records []*Record, name string) (count int) {
	for _, r := range lasting(records) {
		if name == "" && b.adds(r) {
			count++
		} else if name != "" && b.moves(r, name) && !b.hasOwnSteps(r, name) {
			count += r.moves(name)
		}
	}
	return count
}

// learnMixed finds what looks like the background, although each job adds the same number of changes to it. If the user has
// declared a result of which the end has nothing, that counts too.
func (b *Model) learnMixed() {
	start, later, two := grouped(Records(b.Start)), grouped(Records(b.Later)), grouped(Records(b.Two))
	for group, records := range grouped(Records(b.Baseline)) {
		for _, name := range append(fieldsOf(records...), "") {
			r, count := records[0], b.background.count(records, name)
			if count == 0 || r.IsFile() {
				continue
			}
			added := count - b.background.count(start[group], name)
			growsWithJobs := added > 0 && b.background.count(later[group], name) == count &&
				b.background.count(two[group], name) == count+added && dateOf(r.Final()[name]).IsZero()
			b.background.mixed[field{group, name}] = growsWithJobs || b.declared(r, name) == Result && (name != "" || len(b.baseline[group]) == 0)
		}
	}
}

// learnReports adds those calls to the background that the programs make anyway, although the job changes what they say.
// Telemetry with "customers: 1-100" is one. Unlike a batch, such a call is the same for two jobs, and names neither.
func (b *Model) learnReports(baseline groups) {
	without, all, two := grouped(Records(b.Start)), grouped(Records(b.Baseline)), b.end(b.Two)
	words := WordsOf(b.Job)
	for group, records := range baseline {
		missing, extra := unmatched(records, two[group], b.equal, nil)
		namesJob := func(r *Record) bool {
			return slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
				value := r.Final()[name]
				return !valuesOf(without[group], name)[value] && (b.isAmount(value) || slices.Contains(words, value))
			})
		}
		if b.Seeded || records[0].call == nil || len(all[group]) > len(without[group]) || len(missing)+len(extra) > 0 ||
			slices.ContainsFunc(records, namesJob) {
			continue
		}
		b.background.added[group] = map[string]map[string]bool{}
		for _, name := range fieldsOf(slices.Concat(without[group], all[group])...) {
			delete(b.background.ownValues, field{group, name})
			b.background.added[group][name] = nil
		}
	}
}

// ShapeOf is the same for requests that differ only in ids, numbers and times.
func ShapeOf(op *history.Operation) string {
	text, _ := op.Request.Content()
	if op.Kind != history.Query {
		text = ""
	}
	for _, command := range op.Commands() {
		text = command.Verb + " " + command.Object + " " + text
	}
	return op.To + " " + withoutIDs(text)
}

// Heartbeats returns the shapes of the requests that may have changed something in a run without a job.
func Heartbeats(restart history.History) map[string]bool {
	shapes := map[string]bool{}
	for _, op := range restart.Operations {
		onlyCommits := op.Has(history.CommitName) && len(op.Then) == 0 // all COMMITs look alike
		gotNothing := op.Reply.Idle || (op.Blocking || op.Handling == history.Receives) && !op.Replied()
		if op.MayChange() && !gotNothing && !onlyCommits {
			shapes[ShapeOf(op)] = true
		}
	}
	return shapes
}
