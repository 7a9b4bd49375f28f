package judge

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"lostreply/harness/history"
)

// Experiments are the runs without a fault, and what else is known about the programs.
type Experiments struct {
	// Start and Restart are the halves of a run without a job. In the first, the programs do all that they do only once.
	// In the second, they start again. So what happens there happens anyway: it is the background.
	Start, Restart history.History
	// Baseline is the baseline: a run with one job. Later is the same at another date. In Renumbered, each sequence of ids
	// starts elsewhere; it may be empty.
	Baseline          history.History
	Later, Renumbered history.History
	// OneSetup is true if Later had no setup of its own. What that makes up by chance is then the same in all runs.
	OneSetup bool `json:",omitempty"`
	// Two is a run with two jobs; empty if there can be none. Marks are the words that only the first job has.
	Two   history.History
	Marks []string
	// Job is the text of the job: its SQL, its command and its requests. Noun is what messages call it, such as "order".
	Job, Noun string
	// Added has, by store, the last transaction of Baseline with which the job was added. It is nil if the job has no
	// records of its own before the workers get it, as with a request.
	Added map[string]int
	// Senders are the programs that add the job. They are not under test.
	Senders []string
	// Seeded is true if the programs have their job anyway, so that Start has it too.
	Seeded bool
	Known  Knowledge
}

// Model is what the experiments have taught: how a run ends if nothing goes wrong.
type Model struct {
	Experiments
	lab   Lab
	roles *sync.Map // the results of given, by field: a document has hundreds, and each is asked about in each run

	background background
	expiring   map[string]bool // groups whose rows are deleted when they are old
	uneven     map[string]bool // groups whose size differs between Baseline and Later
	views      map[field]view
	numbered   map[field]bool // fields that derive from a sequence
	dated      map[field]bool // fields that depend on the date, and on nothing else
	motions    map[field]motion
	notID      map[field]bool // fields that differ from the id of their record in some experiment
	measures
}

// field is a field of the records of a group.
type field struct{ group, name string }

// view is how much of a field's value is compared.
type view int

const (
	whole    view = iota
	mentions      // whether it has a value, and which amounts that mentions
	presence      // whether it has a value
	nothing
)

// Learn finds out from the experiments what belongs to the end of a run, and which roles can be measured.
func Learn(e Experiments) *Model {
	b := &Model{Experiments: e, roles: &sync.Map{}, uneven: map[string]bool{}, views: map[field]view{}, numbered: map[field]bool{}}
	b.dated, b.lab = map[field]bool{}, func(Experiment) history.History { return history.History{} }
	b.learnIDs()
	b.learnBackground()
	b.learnExpiring()
	baseline, later := b.end(e.Baseline), b.end(e.Later)
	for _, group := range keysOf(baseline, later) {
		b.uneven[group] = len(lasting(baseline[group])) != len(lasting(later[group]))
	}
	b.learnViews(baseline, later, presence)
	b.learnAmounts(baseline)
	b.learnViews(baseline, later, mentions) // which needs the amounts
	b.learnReports(baseline)
	b.learnJob(b.end(e.Baseline))
	b.later = b.end(e.Later)
	b.learnMotions()
	b.learnMixed()
	return b
}

// With returns a model that gets further runs without a fault from a lab. Without one, each of them has failed.
func (b *Model) With(lab Lab) *Model {
	asking := *b
	asking.lab = lab
	return &asking
}

// end returns the records of a run without the background, files, and what has the role Ignore.
func (b *Model) end(h history.History) groups { return b.endOf(h, Records(h)) }

func (b *Model) endOf(h history.History, records []*Record) groups {
	end, commits := groups{}, sync.OnceValue(h.Commits)
	for _, r := range withExpired(records, b.expiring) {
		if r.IsFile() || b.background.adds(r) || b.isIgnored(r, "") {
			continue
		}
		r = b.withoutNoise(r, commits)
		if r.added || r.Final() == nil || len(r.Changed()) > 0 {
			end[r.Group] = append(end[r.Group], r)
		}
	}
	return end
}

// withoutNoise removes the fields that change anyway or are ignored. Of a number such as a balance with an hourly fee,
// the job's own steps stay.
func (b *Model) withoutNoise(r *Record, commits func() history.Commits) *Record {
	noisy := filter(fieldsOf(r), func(name string) bool { return b.background.moves(r, name) || b.isIgnored(r, name) })
	if len(noisy) == 0 {
		return r
	}
	var states []State
	for _, state := range r.states {
		states = append(states, maps.Clone(state))
	}
	for _, name := range noisy {
		hasOwn := b.background.hasOwnSteps(r, name) && !b.isIgnored(r, name)
		sum, _ := number(r.states[0][name])
		for i, state := range states {
			delete(state, name)
			if state != nil && hasOwn {
				sum += b.background.ownStepTo(i, r, name, commits)
				state[name] = numberText(rounded(sum))
			}
		}
	}
	return r.with(states...)
}

// learnViews gives each field the widest view in which the runs without a fault agree: whole, or else first or later.
func (b *Model) learnViews(baseline, later groups, first view) {
	renumbered := b.end(b.Renumbered)
	isIntact := endsAlike(baseline, renumbered, b.uneven)
	for group, records := range baseline {
		same, other := records, renumbered[group]
		if !isIntact { // the job names an id, and has failed halfway. Its records still began as they should
			same, other = beginnings(same), beginnings(other)
		}
		for _, name := range fieldsOf(slices.Concat(records, later[group])...) {
			f := field{group, name}
			b.views[f] = whole
			isDated := !b.areAlike(records, later[group], name)
			b.numbered[f] = !isDated && len(same) == len(other) && !b.areAlike(same, other, name)
			b.dated[f] = isDated && b.areAlike(same, other, name)
			for next := first; next <= nothing; next++ {
				if !b.areAlike(records, later[group], name) || b.numbered[f] && !b.areAlike(same, other, name) {
					b.views[f] = next
				}
			}
		}
	}
}

// endsAlike reports whether two ends have as many records, which end in the same words after as many changes.
func endsAlike(a, b groups, uneven map[string]bool) bool {
	outline := func(records []*Record) (all []string) {
		for _, r := range records {
			all = append(all, strconv.Itoa(len(r.states))+" "+strings.Join(keysOf(r.Final()), " "))
		}
		return slices.Sorted(slices.Values(all))
	}
	return !slices.ContainsFunc(keysOf(a), func(group string) bool {
		return !uneven[group] && !slices.Equal(outline(a[group]), outline(b[group]))
	})
}

// beginnings returns the records that were added, each as it was added.
func beginnings(records []*Record) (first []*Record) {
	for _, r := range filter(records, func(r *Record) bool { return r.added }) {
		first = append(first, r.with(r.states[0]))
	}
	return first
}

// areAlike reports whether a field has had the same values in two runs. One may have skipped a value that did not last.
func (b *Model) areAlike(first, second []*Record, name string) bool {
	seen := func(records []*Record, onlyLast bool) map[string]bool {
		values := map[string]bool{}
		for _, r := range records {
			for i, state := range r.states {
				if !onlyLast || i == len(r.states)-1 {
					values[b.value(r, state, name)] = true
				}
			}
		}
		return values
	}
	one, other := seen(first, false), seen(second, false)
	return len(keysOf(one, other)) == max(len(one), len(other)) && maps.Equal(seen(first, true), seen(second, true))
}

// isSet is the value of a field that has one, if that is all that is compared.
const isSet = "set"

// longNumber matches a number in a text that is too long to be a part of a date or a time, apart from the year. One
// that begins with 0 is an id.
var longNumber = regexp.MustCompile(`\b(\d+\.\d+|[1-9]\d{3,})\b`)

// timeOfDay matches 10:23:49.001, whose seconds would otherwise pass for the amount 4900.
var timeOfDay = regexp.MustCompile(`\d\d:\d\d:\d\d\.\d+`)

// value returns as much of a field's value as is compared.
func (b *Model) value(r *Record, state State, name string) string {
	text, view := state[name], b.views[field{r.Group, name}]
	switch {
	case text == "" || view == nothing:
		return ""
	case view == whole:
		return text
	case view == presence:
		return isSet
	}
	numbers := longNumber.FindAllString(timeOfDay.ReplaceAllString(text, ""), -1)
	return strings.Join(append([]string{isSet}, filter(numbers, b.isAmount)...), " with ")
}

func (b *Model) last(r *Record, name string) string { return b.value(r, r.Final(), name) }

func (b *Model) isWhole(r *Record, name string) bool {
	return b.views[field{r.Group, name}] == whole
}

func (b *Model) learnIDs() {
	b.notID = map[field]bool{}
	for _, r := range slices.Concat(Records(b.Baseline), Records(b.Renumbered), Records(b.Two)) {
		for name, value := range r.Final() {
			if value != r.id {
				b.notID[field{r.Group, name}] = true
			}
		}
	}
}

// isID reports whether a field is the id of a new record. A quantity of 1 in row 1 is not.
func (b *Model) isID(r *Record, name string) bool {
	return r.added && r.Final()[name] == r.id && !b.notID[field{r.Group, name}]
}

// differing returns the fields in which two records end differently. The number of a new row does not count: a table
// without a sequence may still count its rows up. Of a row that existed before, only what a run has changed counts.
func (b *Model) differing(want, got *Record) []string {
	return filter(keysOf(want.Final(), got.Final()), func(name string) bool {
		one, other := b.last(want, name), b.last(got, name)
		if one == other || !want.added && want.moves(name)+got.moves(name) == 0 {
			return false
		}
		first, isNumber := number(one)
		second, isAlsoNumber := number(other)
		isID := b.isID(want, name) && b.isID(got, name)
		return !isNumber || !isAlsoNumber || first != second && !isID
	})
}

// equal reports whether two records end alike.
func (b *Model) equal(want, got *Record) bool {
	return want.Group == got.Group && want.added == got.added && (want.Final() == nil) == (got.Final() == nil) &&
		len(b.differing(want, got)) == 0
}

// shortestLife is how long a row must have rested before its removal is an expiry. It is longer than a program works on
// a job after its last new effect, and shorter than any time for which results are kept.
const shortestLife = time.Minute

// mayHaveExpired reports whether a row was added, and was removed long after its last write.
func (r *Record) mayHaveExpired() bool {
	last := len(r.dates) - 1
	return r.kind == history.RowEffect && r.isTransient() && last > 0 && !r.dates[last-1].IsZero() &&
		r.dates[last].Sub(r.dates[last-1]) >= shortestLife
}

// withExpired returns the records, but in some groups as they were before they expired.
func withExpired(records []*Record, expiring map[string]bool) []*Record {
	records = slices.Clone(records)
	for i, r := range records {
		if expiring[r.Group] && r.mayHaveExpired() {
			records[i] = r.with(r.states[:len(r.states)-1]...)
		}
	}
	return records
}

// learnExpiring finds the rows that the baseline deletes long after the job. A day later, a run that has lost such a row
// would look like one that has not. A job that waits in a queue is also removed late, but something else comes of that.
func (b *Model) learnExpiring() {
	var lastEffect time.Time
	records := slices.Concat(slices.Collect(maps.Values(b.end(b.Baseline)))...)
	for _, r := range filter(records, (*Record).Lasts) {
		for i, date := range r.dates {
			if date.After(lastEffect) && (i == 0 || !maps.Equal(r.states[i], r.states[i-1])) {
				lastEffect = date
			}
		}
	}
	b.expiring = map[string]bool{}
	for _, r := range filter(records, (*Record).mayHaveExpired) {
		b.expiring[r.Group] = b.expiring[r.Group] || r.dates[len(r.dates)-1].Sub(lastEffect) >= shortestLife
	}
}

// Compared lists the calls, tables and keys by which runs are compared.
func (b *Model) Compared() []string {
	var calls, others []string
	for _, group := range keysOf(b.baseline) {
		switch r := b.baseline[group][0]; {
		case b.uneven[group]:
		case r.call == nil:
			others = append(others, r.table())
		case r.call.Story != "": // it has no method and path
			calls = append(calls, "each "+nounOf(r))
		default:
			calls = append(calls, r.call.Label()+" at "+r.call.Server)
		}
	}
	return append(calls, slices.Compact(others)...)
}

// SetAside lists what is not compared, each with the reason.
func (b *Model) SetAside() []string {
	var anyway, generated, uneven, ignored, files []string
	idle := slices.Concat(Records(b.Start), Records(b.Restart))
	for _, r := range slices.Concat(Records(b.Restart), Records(b.Baseline)) {
		switch {
		case r.IsFile():
			if r.Lasts() && !slices.ContainsFunc(idle, func(other *Record) bool { return other.Group == r.Group }) {
				files = append(files, path.Base(r.object))
			}
		case b.isIgnored(r, ""):
			ignored = append(ignored, r.table())
		case b.background.adds(r):
			anyway = append(anyway, r.Name())
		case b.uneven[r.Group]:
			uneven = append(uneven, r.Name())
		default:
			for _, name := range fieldsOf(r) {
				column, _, _ := strings.Cut(name, ".") // one document can have hundreds of fields
				switch {
				case b.isIgnored(r, name):
					ignored = append(ignored, r.nameOf(column))
				case b.background.moves(r, name) && !b.background.hasOwnSteps(r, name) && !b.background.mixed[field{r.Group, name}]:
					anyway = append(anyway, r.nameOf(column))
				case !b.isWhole(r, name) && !r.isTransient() && b.motions[field{r.Group, name}] == irregular:
					generated = append(generated, r.nameOf(column))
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
	return filter(keysOf(b.baseline), func(group string) bool {
		r := b.baseline[group][0]
		return b.uneven[group] && (r.call != nil || b.given(r, "") == Result || slices.ContainsFunc(b.baseline[group], b.hasAmount))
	})
}
