package judge

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
)

// Experiments are the runs without a fault, and what else is known about the programs.
type Experiments struct {
	// Start and Restart are the halves of a run without a job. In the first, the programs do all that they do only once.
	// In the second, they start again. So what happens there happens anyway: it is the background.
	Start, Restart history.History
	// Clean are two runs with one job, at different dates.
	Clean [2]history.History
	// Noun is what messages call a job, such as "order".
	Noun string
	// Senders are the programs that add the job. They are not under test.
	Senders []string
	// Seeded is true if the programs have their job anyway, so that Start has it too.
	Seeded bool
	// Unavoidable are the calls whose service offers no way to avoid a repeat, such as smtp.send.
	Unavoidable []string
	// MadeUp are the services of which lostreply knows nothing but the calls that it has seen.
	MadeUp []string
}

// Norm is what the experiments have taught: how a run ends if nothing goes wrong.
type Norm struct {
	Experiments
	reference history.History // the run with which others are compared
	clean     groups          // its records, without the background
	once      groups          // the records that a run without a job has too, such as those of a migration

	background background
	views      map[field]view
	unstable   map[string]bool // groups whose size differs between the clean runs
	amounts    map[float64]bool
	recipients map[string]bool
	meters     []meter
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

// Learn finds out from the experiments what is a result of the job, and what is noise.
func Learn(e Experiments) *Norm {
	n := &Norm{
		Experiments: e, reference: e.Clean[0], background: learnBackground(Records(e.Start), Records(e.Restart)),
		views: map[field]view{}, unstable: map[string]bool{}, amounts: map[float64]bool{}, recipients: map[string]bool{},
	}
	if n.clean = n.results(e.Clean[0]); !e.Seeded {
		n.once = n.results(e.Start)
	}
	other := n.results(e.Clean[1])
	for _, group := range keysOf(n.clean, other) {
		n.unstable[group] = len(lasting(n.clean[group])) != len(lasting(other[group]))
	}
	n.learnViews(other, presence)
	n.learnValues()
	n.learnViews(other, mentions) // which needs the amounts
	n.learnMeters()
	return n
}

// Against returns the norm for runs that are to end like another run, such as one with two jobs.
func (n *Norm) Against(reference history.History) *Norm {
	changed := *n
	changed.reference, changed.clean = reference, n.results(reference)
	return &changed
}

// results returns the records of a run without the background.
func (n *Norm) results(h history.History) groups {
	return grouped(slices.DeleteFunc(Records(h), n.background.has))
}

// learnViews gives each field the widest view in which the two clean runs agree. A field that is not whole gets the
// view first, or a later one.
func (n *Norm) learnViews(other groups, first view) {
	for group, records := range n.clean {
		for _, name := range fieldsOf(slices.Concat(records, other[group])) {
			f := field{group, name}
			n.views[f] = whole
			for next := first; next <= nothing && !slices.Equal(n.seen(records, name), n.seen(other[group], name)); next++ {
				n.views[f] = next
			}
		}
	}
}

// seen returns all values that a field has had, as far as they are compared.
func (n *Norm) seen(records []*Record, name string) []string {
	values := map[string]bool{}
	for _, r := range records {
		for _, state := range r.states {
			values[n.value(r, state, name)] = true
		}
	}
	return keysOf(values)
}

func fieldsOf(records []*Record) []string {
	var states []State
	for _, r := range records {
		states = append(states, r.states...)
	}
	return keysOf(states...)
}

// isSet is the value of a field that has one, if that is all that is compared.
const isSet = "set"

var numberInText = regexp.MustCompile(`\b\d+(\.\d+)?\b`)

// value returns as much of a field's value as is compared.
func (n *Norm) value(r *Record, state State, name string) string {
	text, view := state[name], n.views[field{r.Group, name}]
	switch {
	case text == "" || view == nothing || n.background.moves(r, name):
		return ""
	case view == whole:
		return text
	case view == presence:
		return isSet
	}
	const shortest = 4 // a part of a date has fewer digits
	found := slices.DeleteFunc(numberInText.FindAllString(text, -1), func(text string) bool {
		return len(text) < shortest || !n.isAmount(text)
	})
	return strings.Join(append([]string{isSet}, found...), " with ")
}

// equal reports whether two records end with the same values, apart from their own ids. For a record that existed
// before, only those fields count that one of the runs has changed.
func (n *Norm) equal(want, got *Record) bool {
	if want.Group != got.Group || want.added != got.added || (want.Final() == nil) != (got.Final() == nil) {
		return false
	}
	for _, state := range []State{want.Final(), got.Final()} {
		for name := range state {
			if n.value(want, want.Final(), name) != n.value(got, got.Final(), name) && !isOwnID(want, got, name) &&
				(want.added || want.moves(name)+got.moves(name) > 0) {
				return false
			}
		}
	}
	return true
}

func isOwnID(want, got *Record, name string) bool {
	return want.id != "" && want.Final()[name] == want.id && got.Final()[name] == got.id
}

// copied returns the record of the clean run that another is equal to, or nil.
func (n *Norm) copied(got *Record) *Record {
	at := slices.IndexFunc(n.clean[got.Group], func(want *Record) bool { return n.equal(want, got) })
	if at < 0 {
		return nil
	}
	return n.clean[got.Group][at]
}

var digits = regexp.MustCompile(`\d+`)

// agree reports whether the last values of a field mean the same. After a fault, a sequence may have skipped numbers,
// and a call may say which attempt it is: ch_2 agrees with ch_1.
func (n *Norm) agree(want, got *Record, name string) bool {
	const largestGap = 3
	wanted, value, full := n.value(want, want.Final(), name), n.value(got, got.Final(), name), nameOf(want, name)
	a, aIsNumber := number(wanted)
	b, bIsNumber := number(value)
	switch {
	case wanted == value || isOwnID(want, got, name):
		return true
	case aIsNumber && bIsNumber:
		counts := want.call != nil && (counterWords.ends(full) || timeWords.ends(full))
		return a == b || counts ||
			b > a && idWords.ends(full) && !stateWords.ends(full) && got.moves(name) <= want.moves(name)
	case digits.ReplaceAllString(wanted, "#") != digits.ReplaceAllString(value, "#"):
		return false
	}
	wantedNumbers, numbers := digits.FindAllString(wanted, -1), digits.FindAllString(value, -1)
	return slices.EqualFunc(wantedNumbers, numbers, func(want, got string) bool {
		a, _ := number(want)
		b, _ := number(got)
		return a == b || a < b && b <= a+largestGap && a > 0 && !n.isAmount(want)
	})
}

// isWhole reports whether a field has the same value in each clean run.
func (n *Norm) isWhole(r *Record, name string) bool {
	return n.views[field{r.Group, name}] == whole && !n.background.moves(r, name)
}

var (
	plainNumber = regexp.MustCompile(`^-?\d+(\.\d+)?$`)
	address     = regexp.MustCompile(`^[^@\s]+@[^@\s]+$|^\+\d{6,}$`)
)

// number returns the value of a number. It returns false for any other text.
func number(text string) (float64, bool) {
	value, err := strconv.ParseFloat(text, 64)
	return value, err == nil && plainNumber.MatchString(text)
}

// learnValues finds the amounts and the recipients of the job.
func (n *Norm) learnValues() {
	for _, records := range n.clean {
		for _, r := range records {
			for _, amount := range n.amountsOf(r) {
				const smallest = 10 // smaller whole numbers are everywhere
				if amount >= smallest || amount != math.Trunc(amount) {
					n.amounts[amount] = true
				}
			}
			for name, value := range r.Final() {
				if r.call != nil && n.isWhole(r, name) && address.MatchString(value) && !senderWords.in(name) {
					n.recipients[value] = true
				}
			}
		}
	}
}

// amountsOf returns the numbers that a record was added with, or by which it has moved. Ids, times and counters are
// left out.
func (n *Norm) amountsOf(r *Record) (amounts []float64) {
	last := r.Final()
	if last == nil {
		last = r.states[0]
	}
	for name, text := range last {
		value, ok := number(text)
		if before, _ := number(r.states[0][name]); !r.added {
			value -= before
		}
		if ok && n.isWhole(r, name) && mayBeAmount(r, name, text, value) {
			amounts = append(amounts, math.Abs(value))
		}
	}
	return amounts
}

// mayBeAmount reports whether a field may have an amount, if it was added with a value or has moved by that.
func mayBeAmount(r *Record, name, text string, value float64) bool {
	full := nameOf(r, name)
	return value != 0 && math.Abs(value) != 1 && !isID(r, name, text) && !timeWords.ends(full) &&
		!counterWords.ends(full) && !strings.HasSuffix(name, lengthField)
}

// isAmountField reports whether a field of a record that lasts is among those of amountsOf.
func (n *Norm) isAmountField(r *Record, name string) bool {
	_, isNumber := number(r.Final()[name])
	return isNumber && n.isWhole(r, name) && mayBeAmount(r, name, r.Final()[name], r.distance(name))
}

// isCarried reports whether the clean run adds a record with this amount.
func (n *Norm) isCarried(amount float64) bool {
	return slices.ContainsFunc(keysOf(n.clean), func(group string) bool {
		return slices.ContainsFunc(n.clean[group], func(r *Record) bool {
			return r.added && slices.ContainsFunc(n.amountsOf(r), func(own float64) bool { return near(own, math.Abs(amount)) })
		})
	})
}

// nameOf is the name of a field. The value of a key has the name of the key.
func nameOf(r *Record, name string) string {
	if r.kind == history.KeyEffect && name == valueField {
		return r.object
	}
	return name
}

func isID(r *Record, name, value string) bool { return value == r.id || idWords.ends(nameOf(r, name)) }

// isAmount reports whether a text is one of the job's amounts, in the same unit or in hundredths.
func (n *Norm) isAmount(text string) bool {
	value, ok := number(strings.TrimPrefix(text, "-"))
	units := value / 100 // a small whole number of these is everywhere, but 9.99 is not
	return ok && (n.amounts[value] || n.amounts[math.Round(value*100)] ||
		(value >= 1000 || units != math.Trunc(units)) && n.amounts[units])
}

// carriesAmount reports whether a record was added with one of the job's amounts.
func (n *Norm) carriesAmount(r *Record) bool {
	return r.added && slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
		return n.isAmount(r.Final()[name]) && !isID(r, name, r.Final()[name]) && !timeWords.ends(nameOf(r, name))
	})
}

// carriesJob reports whether a call has one of the job's amounts or recipients.
func (n *Norm) carriesJob(r *Record) bool {
	return n.carriesAmount(r) || slices.ContainsFunc(keysOf(r.Final()), func(name string) bool {
		return n.recipients[r.Final()[name]] && !senderWords.in(name)
	})
}

// isLog reports whether the records only tell what was attempted.
func (n *Norm) isLog(records []*Record) bool {
	r := records[0]
	key, _, _ := strings.Cut(r.object, "[")
	named := logWords.ends(key) || r.kind == history.KeyEffect && streamWords.in(key)
	return named && !slices.ContainsFunc(records, func(r *Record) bool { return len(n.amountsOf(r)) > 0 })
}

// background is what changes without a job.
type background struct {
	// added has, by group, the values that the fields of added records have. A nil set allows any value.
	added map[string]map[string]map[string]bool
	// changed has the fields that change in records that exist. The name is empty for the removal of a record.
	changed map[change]bool
}

type change struct{ group, id, name string }

func changeOf(r *Record, name string) change {
	const longest = 12 // a longer id may be random, and so differ between runs
	if len(r.id) > longest || r.kind != history.RowEffect {
		return change{r.Group, "", name}
	}
	return change{r.Group, r.id, name}
}

// learnBackground describes the records of a restart. The description must be narrow, because the job's own records may
// be in the same table or go to the same service. So a field keeps its values if the first start had the same ones.
func learnBackground(start, restart []*Record) background {
	b := background{added: map[string]map[string]map[string]bool{}, changed: map[change]bool{}}
	earlier := grouped(start)
	for group, records := range grouped(restart) {
		added := slices.DeleteFunc(slices.Clone(records), func(r *Record) bool { return !r.added })
		for _, r := range records {
			for _, name := range fieldsOf([]*Record{r}) {
				b.changed[changeOf(r, name)] = b.changed[changeOf(r, name)] || !r.added && r.moves(name) > 0
			}
			b.changed[changeOf(r, "")] = b.changed[changeOf(r, "")] || !r.added && r.Final() == nil
		}
		if len(added) == 0 {
			continue
		}
		b.added[group] = map[string]map[string]bool{}
		for _, name := range fieldsOf(added) {
			values, before := valuesOf(added, name), valuesOf(earlier[group], name)
			all := keysOf(values)
			counts := len(all) > 1 && slices.ContainsFunc(all, numberInText.MatchString)
			if counts || slices.ContainsFunc(all, func(value string) bool { return !before[value] }) {
				values = nil
			}
			b.added[group][name] = values
		}
	}
	return b
}

func valuesOf(records []*Record, name string) map[string]bool {
	values := map[string]bool{}
	for _, r := range records {
		for _, state := range r.states {
			if state[name] != "" {
				values[state[name]] = true
			}
		}
	}
	return values
}

// moves reports whether a field of this record changes anyway.
func (b background) moves(r *Record, name string) bool { return b.changed[changeOf(r, name)] }

// has reports whether a whole record is part of the background.
func (b background) has(r *Record) bool {
	if !r.added && r.Final() == nil && !b.moves(r, "") {
		return false
	}
	if !r.added {
		return !slices.ContainsFunc(fieldsOf([]*Record{r}), func(name string) bool {
			return r.moves(name) > 0 && !b.moves(r, name)
		})
	}
	fields := b.added[r.Group]
	for name, value := range r.states[0] { // a fault may give it other states later
		if values, known := fields[name]; !known || values != nil && !values[value] {
			return false
		}
	}
	return fields != nil
}

// Compared lists what runs with a fault are compared by.
func (n *Norm) Compared() []string {
	var calls, others []string
	for _, group := range keysOf(n.clean) {
		switch r := n.clean[group][0]; {
		case n.unstable[group] || r.kind == history.FileEffect:
		case r.call != nil:
			calls = append(calls, describeCall(r.call))
		case !n.isLog(n.clean[group]):
			key, _, _ := strings.Cut(r.object, "[")
			others = append(others, key)
		}
	}
	for _, m := range n.meters {
		if !slices.Contains(others, m.object) {
			others = append(others, m.object)
		}
	}
	return append(calls, slices.Compact(others)...)
}

func describeCall(op *history.Operation) string {
	if op.Story != "" { // it has no method and path
		return "each " + nounOf(op)
	}
	return op.Label() + " at " + op.Server
}

// SetAside lists what is not compared, each with the reason.
func (n *Norm) SetAside() []string {
	var anyway, varying, logs, uneven []string
	name := func(group string) string { // for a store, the table or the key is enough
		isCall := func(op *history.Operation) bool { return op.Has(group) }
		if place, object, _ := strings.Cut(group, "."); place != "/" && !n.reference.Any(isCall) && !n.Restart.Any(isCall) {
			return object
		}
		return group
	}
	for _, group := range keysOf(n.background.added) {
		anyway = append(anyway, name(group))
	}
	for each, changes := range n.background.changed {
		isMeter := func(m meter) bool { return changeOf(m.Record, m.name) == each }
		if changes && !slices.ContainsFunc(n.meters, isMeter) {
			anyway = append(anyway, fieldName(name(each.group), each.name))
		}
	}
	for _, group := range keysOf(n.clean) {
		records := n.clean[group]
		switch {
		case records[0].kind == history.FileEffect:
		case n.unstable[group]:
			uneven = append(uneven, name(group))
		case records[0].call == nil && n.isLog(records):
			key, _, _ := strings.Cut(name(group), "[")
			logs = append(logs, key)
		default:
			for _, each := range fieldsOf(lasting(records)) {
				if n.views[field{group, each}] != whole {
					varying = append(varying, fieldName(name(group), each))
				}
			}
		}
	}
	anyway = slices.DeleteFunc(anyway, func(name string) bool { return strings.HasPrefix(name, "/") }) // files
	var lines []string
	for _, each := range []struct {
		names []string
		why   string
	}{
		{anyway, "what also changes without a job"}, {varying, "values that differ in each run"},
		{uneven, "what has another size in each run"}, {logs, "logs"},
	} {
		if slices.Sort(each.names); len(each.names) > 0 {
			lines = append(lines, each.why+": "+strings.Join(slices.Compact(each.names), ", "))
		}
	}
	return lines
}

func fieldName(object, field string) string {
	if field == "" || field == valueField {
		return object
	}
	return object + "." + field
}

// UnevenCalls returns the calls that two clean runs made a different number of times. No fault can be judged by them.
func (n *Norm) UnevenCalls() []string {
	return slices.DeleteFunc(keysOf(n.clean), func(group string) bool {
		return n.clean[group][0].call == nil || !n.unstable[group]
	})
}

// Failed says how the clean run shows that its job has failed, such as "sets jobs.state to FAILED". It is empty if it
// does not.
func (n *Norm) Failed() string {
	for _, group := range keysOf(n.clean) {
		records := lasting(n.clean[group])
		if len(records) == 0 || records[0].call != nil || records[0].kind == history.FileEffect {
			continue
		}
		once := valuesOfAll(n.once[group])
		for _, r := range records {
			for _, name := range keysOf(r.Final()) {
				value := r.Final()[name]
				if isWord(value) && brokenWords.in(value) && !once[value] && r.moves(name) > 0 {
					return fmt.Sprintf("sets %s to %s", describe(r, name), value)
				}
			}
			key, _, _ := strings.Cut(r.object, "[")
			if r.added && brokenWords.in(key) && !logWords.ends(key) && len(records) > len(lasting(n.once[group])) {
				return "puts the job into " + key
			}
		}
	}
	return ""
}

func valuesOfAll(records []*Record) map[string]bool {
	values := map[string]bool{}
	for _, name := range fieldsOf(records) {
		maps.Copy(values, valuesOf(records, name))
	}
	return values
}

var stateWord = regexp.MustCompile(`^([A-Za-z][A-Za-z_ -]{0,30}|\d)$`)

// isWord reports whether a value may name a state.
func isWord(value string) bool { return stateWord.MatchString(value) }

// describe names a field in a message: orders.status.
func describe(r *Record, name string) string { return fieldName(r.object, name) }
