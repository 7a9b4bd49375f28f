package judge

import (
	"fmt"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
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
	// Two is a run with two different jobs; empty if there can be none. Marks are the words that only the first job has.
	Two   history.History
	Marks []string
	// Noun is what messages call a job, such as "order".
	Noun string
	// Senders are the programs that add the job. They are not under test.
	Senders []string
	// Seeded is true if the programs have their job anyway, so that Start has it too.
	Seeded bool
	// Unavoidable are the calls whose service offers no way to avoid a repeat, such as smtp.send, and the brokers.
	Unavoidable []string
	// MadeUp are the services of which lostreply knows nothing but the calls that it has seen.
	MadeUp []string
}

// Norm is what the experiments have taught: how a run ends if nothing goes wrong.
type Norm struct {
	Experiments
	reference history.History // the run with which others are compared
	whole     []*Record       // all its records
	clean     groups          // its records, without the background
	once      groups          // the records that a run without a job has too, such as those of a migration

	lens
	unstable map[string]bool // groups whose size differs between the clean runs
	expiring map[string]bool // groups whose rows are deleted when they are old: see expiry.go
	meters   []meter
}

// Learn finds out from the experiments what is a result of the job, and what is noise.
func Learn(e Experiments) *Norm {
	n := learn(e, nil)
	if expiring := n.findExpiring(); len(expiring) > 0 {
		return learn(e, expiring)
	}
	return n
}

func learn(e Experiments, expiring map[string]bool) *Norm {
	n := &Norm{Experiments: e, reference: e.Clean[0], expiring: expiring, unstable: map[string]bool{}, lens: lens{
		background: learnBackground(Records(e.Start), Records(e.Restart)),
		views:      map[field]view{}, amounts: map[float64]bool{}, recipients: map[string]bool{},
	}}
	n.whole = n.records(e.Clean[0])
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
	n.learnReports()
	n.learnMeters()
	return n
}

// learnReports adds those calls to the background that the programs make anyway, although the job changes what they say.
// Telemetry with "customers: 1-100" is one. Unlike a batch, such a call is the same for two jobs, and names neither.
func (n *Norm) learnReports() {
	without, all, two := grouped(n.records(n.Start)), grouped(n.records(n.Clean[0])), n.results(n.Two)
	for group, records := range n.clean {
		missing, extra := unmatched(records, two[group], n.equal, nil)
		namesJob := func(r *Record) bool { // what it says without a job too, such as a size of memory, is no amount
			news, part := maps.Clone(r.Final()), *r
			maps.DeleteFunc(news, func(name, value string) bool { return valuesOf(without[group], name)[value] })
			part.states = []State{news}
			return n.carriesJob(&part) || mentionsAny(&part, n.Marks)
		}
		if n.Seeded || records[0].call == nil || len(all[group]) > len(without[group]) || len(missing)+len(extra) > 0 ||
			slices.ContainsFunc(records, namesJob) {
			continue
		}
		n.background.added[group] = map[string]map[string]bool{}
		for _, name := range fieldsOf(slices.Concat(without[group], all[group])) {
			n.background.added[group][name] = nil
		}
		delete(n.clean, group)
		delete(n.once, group)
		clear(n.amounts)
		n.learnValues()
	}
}

// Against returns the norm for runs that are to end like another run, such as one with two jobs.
func (n *Norm) Against(reference history.History) *Norm {
	changed := *n
	changed.reference, changed.whole, changed.clean = reference, n.records(reference), n.results(reference)
	return &changed
}

// results returns the records of a run without the background.
func (n *Norm) results(h history.History) groups {
	return grouped(slices.DeleteFunc(n.records(h), n.background.has))
}

// learnViews gives each field the widest view in which the two clean runs agree. A field that is not whole gets the
// view first, or a later one.
func (n *Norm) learnViews(other groups, first view) {
	for group, records := range n.clean {
		for _, name := range fieldsOf(slices.Concat(records, other[group])) {
			f := field{group, name}
			n.views[f] = whole
			for next := first; next <= nothing && !n.areAlike(records, other[group], name); next++ {
				n.views[f] = next
			}
		}
	}
}

// areAlike reports whether a field has had the same values in both clean runs. Where writes are only observed, one run
// may not show a value that did not last.
func (n *Norm) areAlike(first, second []*Record, name string) bool {
	a, b := n.seen(first, name), n.seen(second, name)
	if slices.Equal(a, b) || !n.Clean[0].Any(func(op *history.Operation) bool {
		return op.Observed && op.To+"."+op.Object == first[0].Group
	}) {
		return slices.Equal(a, b)
	}
	ends := func(records []*Record) (last []*Record) {
		for _, r := range records {
			ended := *r
			ended.states = []State{r.Final()}
			last = append(last, &ended)
		}
		return last
	}
	return len(n.seen(slices.Concat(first, second), name)) == max(len(a), len(b)) &&
		slices.Equal(n.seen(ends(first), name), n.seen(ends(second), name))
}

// copied returns the record of the clean run that another is equal to, or nil.
func (n *Norm) copied(got *Record) *Record {
	return firstOf(n.clean[got.Group], func(want *Record) bool { return n.equal(want, got) })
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

// isCarried reports whether the clean run adds a record with this amount.
func (n *Norm) isCarried(amount float64) bool {
	return slices.ContainsFunc(keysOf(n.clean), func(group string) bool {
		return slices.ContainsFunc(n.clean[group], func(r *Record) bool {
			return r.added && slices.ContainsFunc(n.amountsOf(r), func(own float64) bool { return near(own, math.Abs(amount)) })
		})
	})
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
	var anyway, varying, logs, uneven, files []string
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
			anyway = append(anyway, fieldName(name(each.group), outline(each.name)))
		}
	}
	for _, group := range keysOf(n.clean) {
		records := n.clean[group]
		switch {
		case records[0].kind == history.FileEffect:
			if len(lasting(records)) > 0 {
				files = append(files, path.Base(records[0].object))
			}
		case n.unstable[group]:
			uneven = append(uneven, name(group))
		case records[0].call == nil && n.isLog(records):
			key, _, _ := strings.Cut(name(group), "[")
			logs = append(logs, key)
		default:
			for _, each := range fieldsOf(lasting(records)) {
				if n.views[field{group, each}] != whole {
					varying = append(varying, fieldName(name(group), outline(each)))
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
		{uneven, "what has another size in each run"}, {logs, "logs"}, {files, "files, which give only notes"},
	} {
		if slices.Sort(each.names); len(each.names) > 0 {
			lines = append(lines, each.why+": "+strings.Join(slices.Compact(each.names), ", "))
		}
	}
	return lines
}

// outline shortens the name of a field that lies deep in JSON. One document can have hundreds.
func outline(field string) string {
	if parts := strings.Split(field, "."); len(parts) > 2 {
		return parts[0] + " (in part)"
	}
	return field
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
			isDead := r.kind == history.MessageEffect && r.Final()[history.DeadField] != ""
			if r.added && (isDead || brokenWords.in(key) && !logWords.ends(key)) && len(records) > len(lasting(n.once[group])) {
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
