package judge

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
)

// Role says what a difference in a call, a table, a key or a column means. The empty role is none.
type Role string

// The roles.
const (
	Result      Role = "result"        // any difference is a finding
	AtLeastOnce Role = "at-least-once" // it may be repeated, but must not be lost
	Sum         Role = "sum"           // it is a ledger, or its column of amounts: each account's sum is a result
	Ignore      Role = "ignore"        // it does not matter
)

// Roles has roles by name. A name is that of a call, a table, a key or a column: stripe.pay, orders, balances[ann],
// orders.status. It may begin with the name of its store, and * in it stands for any text. A question may add a part
// after a colon, such as the state in orders.status:review.
type Roles map[string]Role

// Knowledge is what is known about services and libraries, and what the user has declared.
type Knowledge struct {
	// Declared roles win over the Given ones, which come with ready-made services and libraries.
	Declared, Given Roles
	// Keyless are the calls whose service offers no way to avoid a repeat, such as smtp.send, and the brokers.
	Keyless []string
	// Undoing are the calls that undo an earlier one, such as stripe.refund.
	Undoing []string
	// Charging are the calls that are known to take money or to reserve it, and Reserving those that only reserve it.
	Charging, Reserving []string `json:",omitempty"`
	// Listing are the calls that add to a catalogue, such as stripe.price. Their amounts are no payments.
	Listing []string `json:",omitempty"`
	// MayRead are the calls that may only read, although their method is POST.
	MayRead []string
	// UnknownKeys are the calls whose fake honours idempotency keys, although nobody knows whether the service does.
	UnknownKeys []string
	// MayBeKeyless are the calls of which nobody knows whether their service offers a way to avoid a repeat.
	MayBeKeyless []string
}

// of returns the role of the first name that has one. For each name, the longest pattern wins.
func (all Roles) of(place string, names ...string) Role {
	for _, name := range names {
		best := ""
		for pattern := range all {
			isBetter := len(pattern) > len(best) || len(pattern) == len(best) && pattern < best
			if isBetter && (Matches(pattern, name) || Matches(pattern, place+"."+name)) {
				best = pattern
			}
		}
		if best != "" {
			return all[best]
		}
	}
	return ""
}

// Matches reports whether a text fits a pattern in which * stands for any text.
func Matches(pattern, text string) bool {
	before, after, hasStar := strings.Cut(pattern, "*")
	rest, begins := strings.CutPrefix(text, before)
	for i := 0; begins && hasStar && i <= len(rest); i++ {
		if Matches(after, rest[i:]) {
			return true
		}
	}
	return pattern == text
}

func (k Knowledge) of(place string, names ...string) Role {
	if role := k.Declared.of(place, names...); role != "" {
		return role
	}
	return k.Given.of(place, names...)
}

// namesOf returns the names that give a record or one of its fields a role, the most exact first.
func namesOf(r *Record, field string) []string {
	if r.nameOf(field) == r.Name() {
		return []string{r.Name(), r.table()}
	}
	names := []string{r.nameOf(field)}
	for at := strings.LastIndex(field, "."); at > 0; at = strings.LastIndex(field[:at], ".") {
		names = append(names, r.nameOf(field[:at]))
	}
	return names
}

// given returns the role that is declared or known for a field, or for the record itself if the name is empty.
func (b *Model) given(r *Record, name string) Role {
	role, isKnown := b.roles.Load(field{r.Group, name})
	if !isKnown {
		role = b.Known.of(r.place, namesOf(r, name)...)
		b.roles.Store(field{r.Group, name}, role)
	}
	return role.(Role)
}

// declared is given for the user's own roles.
func (b *Model) declared(r *Record, name string) Role {
	return b.Known.Declared.of(r.place, namesOf(r, name)...)
}

// hasDeclaredResult reports whether the user has said that a field of a record matters.
func (b *Model) hasDeclaredResult(r *Record) bool {
	return len(b.Known.Declared) > 0 && slices.ContainsFunc(fieldsOf(r), func(name string) bool {
		return b.given(r, name) == Result || b.given(r, name) == Sum
	})
}

// isIgnored reports whether a field has the role Ignore, or a whole record if the name is empty. The role of a column wins
// over that of its table.
func (b *Model) isIgnored(r *Record, name string) bool {
	return cmp.Or(b.given(r, name), b.given(r, "")) == Ignore && (name != "" || !b.hasDeclaredResult(r))
}

// Unused returns the names of the roles that match nothing in any of the runs.
func (all Roles) Unused(runs ...history.History) []string {
	names := map[string]bool{}
	var routes []string // see requestName
	for _, h := range runs {
		for _, op := range h.Where(func(op *history.Operation) bool { return op.Sending > 0 }).Operations {
			routes = append(routes, withoutIDs(op.Object))
		}
		for _, r := range Records(h) {
			for _, field := range append(fieldsOf(r), "") {
				for _, name := range namesOf(r, field) {
					names[name], names[r.place+"."+name] = true, true
				}
			}
		}
	}
	known := keysOf(names)
	return filter(keysOf(all), func(pattern string) bool {
		stem := pattern[:max(0, strings.LastIndex(pattern, ":"))]
		return !slices.ContainsFunc(known, func(name string) bool { return Matches(pattern, name) || Matches(stem, name) }) &&
			!slices.ContainsFunc(routes, func(route string) bool { return Matches(stem, route) })
	})
}

// measures is what the experiments show about roles.
type measures struct {
	baseline groups // the end of Baseline
	later    groups
	amounts  map[float64]bool
	own      map[string]bool // the groups in which the job was added
	states   map[field]bool  // the job's own state
	only     field           // the one thing that the job changes, if there is just one. The name is empty for a new record
	// hasDeclaredParts is true if the user has given a role to a table, a key or a call of the job.
	hasDeclaredParts bool
}

// ofJob returns the records of Baseline that a run without a job lacks.
func (b *Model) ofJob(baseline groups) (records []*Record) {
	once := b.end(b.Start)
	for _, group := range keysOf(baseline) {
		own := baseline[group]
		if !b.Seeded {
			own, _ = unmatched(own, once[group], b.equal, nil)
		}
		records = append(records, own...)
	}
	return records
}

// smallestAmount keeps counts and flags from being amounts: smaller whole numbers are everywhere.
const smallestAmount = 10

func numberText(value float64) string { return strconv.FormatFloat(value, 'f', -1, 64) }

// amountIn returns what a field may say about money: its value, or how far it has moved. It is 0 for anything else.
func (b *Model) amountIn(r *Record, name string) float64 {
	if r.Final() == nil {
		r = r.with(r.states[0])
	}
	value, isNumber := number(r.Final()[name])
	if r.moves(name) > 0 {
		first, _ := number(r.states[0][name])
		value -= first
	}
	value = math.Round(math.Abs(value)*1e6) / 1e6
	if !isNumber || !b.isWhole(r, name) || r.Final()[name] == r.id || strings.HasSuffix(name, lengthField) ||
		value < smallestAmount && value == math.Trunc(value) {
		return 0
	}
	return value
}

// learnAmounts finds the numbers that the job passes on: those in a call, and those in two of the job's text, tables
// and keys.
func (b *Model) learnAmounts(baseline groups) {
	places, records, words := map[float64]map[string]bool{}, b.ofJob(baseline), WordsOf(b.Job)
	b.amounts = map[float64]bool{}
	for _, r := range filter(records, func(r *Record) bool { return !slices.Contains(b.Known.Listing, r.Group) }) {
		for _, name := range fieldsOf(r) {
			value := b.amountIn(r, name)
			places[value] = with(places[value], r.table())
			if r.call != nil || slices.Contains(words, numberText(value)) {
				b.amounts[value] = true
			}
		}
	}
	for value, where := range places {
		if len(where) > 1 {
			b.amounts[value] = true
		}
	}
	delete(b.amounts, 0)
	for _, r := range filter(records, func(r *Record) bool { return r.kind == history.RowEffect }) {
		if id, isNumber := number(r.id); isNumber {
			delete(b.amounts, id)
		}
	}
}

// isAmount reports whether a text is one of the job's amounts, in the same unit or in hundredths.
func (b *Model) isAmount(text string) bool {
	value, _ := number(strings.TrimPrefix(text, "-"))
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

// isAmountField reports whether a record was added with one of the job's amounts in a field, or has moved by one.
func (b *Model) isAmountField(r *Record, name string) bool {
	amount := b.amountIn(r, name)
	return amount != 0 && r.Final() != nil && (r.added || r.moves(name) > 0) && b.isAmount(numberText(amount))
}

func (b *Model) amountFields(r *Record) []string {
	return filter(keysOf(r.Final()), func(name string) bool { return b.isAmountField(r, name) })
}

// HoldsAmounts reports whether the baseline has an amount in this field of a group. Another job has its own there.
func (b *Model) HoldsAmounts(group, name string) bool {
	return slices.ContainsFunc(b.baseline[group], func(r *Record) bool { return b.isAmountField(r, name) })
}

// HasAmounts reports whether the baseline has an amount in a group.
func (b *Model) HasAmounts(group string) bool {
	return slices.ContainsFunc(b.baseline[group], b.hasAmount)
}

// MayBeResult reports whether a group has the job's state or an amount, or is all that the job changes.
func (b *Model) MayBeResult(group string) bool {
	return b.own[group] || b.only.group == group || b.HasAmounts(group) ||
		slices.ContainsFunc(b.statesOfJob(), func(f field) bool { return f.group == group })
}

func (b *Model) hasAmount(r *Record) bool { return r != nil && len(b.amountFields(r)) > 0 }

// followsAmount reports whether a field has the job's amount, and is absent if a service refuses the call with that
// amount. A log of attempts is there in that run too. An amount that lies unchanged in a row's document does not count:
// that row only carries a request or a message.
func (b *Model) followsAmount(r *Record, name string) bool {
	if !b.isAmountField(r, name) || r.kind == history.RowEffect && strings.Contains(name, ".") && r.moves(name) == 0 {
		return false
	}
	for _, call := range b.callsOf(b.baseline) {
		if slices.ContainsFunc(b.amountFields(call), func(sent string) bool {
			return sameAmount(b.amountIn(call, sent), b.amountIn(r, name))
		}) {
			refused := b.lab(Experiment{Refuse: call.Group})
			return len(refused.Operations) > 0 && !slices.ContainsFunc(b.end(refused)[r.Group], func(other *Record) bool {
				return other.Final() != nil && b.amountIn(other, name) != 0 && (other.moves(name) > 0 || other.added && r.moves(name) == 0)
			})
		}
	}
	return true
}

// isWord reports whether a value may name a state. One with a digit is a number, an id or a time.
func isWord(value string) bool {
	return value != "" && !hasDigit(value) && !strings.Contains(value, "\n")
}

// learnJob finds the job's own state, and the one thing that it changes.
//
// A state is a word that the job changes, such as due to paid. It is in the job's own records, or in rows that were
// there before. If the job's own record has no such word, its state is whatever its last change sets, such as sent_at.
func (b *Model) learnJob(baseline groups) {
	b.baseline, b.own, b.states = baseline, map[string]bool{}, map[field]bool{}
	things := map[field]bool{}
	for _, r := range b.ofJob(baseline) {
		isOwn := r.call == nil && r.transaction <= b.Added[r.place] && b.Added != nil
		b.own[r.Group] = b.own[r.Group] || isOwn
		if r.added && !r.isTransient() || !r.added && r.Final() == nil {
			things[field{r.Group, ""}] = true
		}
		if r.Final() == nil || len(r.states) < 2 {
			continue
		}
		first := r.states[0]
		changed := filter(fieldsOf(r), func(name string) bool { return b.value(r, first, name) != b.last(r, name) })
		for _, name := range filter(changed, func(string) bool { return !r.added }) {
			things[field{r.Group, name}] = true
		}
		states := filter(changed, func(name string) bool { return b.isWhole(r, name) && isWord(r.Final()[name]) })
		if len(states) == 0 && isOwn {
			states = filter(changed, func(name string) bool { return r.states[len(r.states)-2][name] != r.Final()[name] })
		}
		for _, name := range states {
			if isOwn || !r.added || b.Added == nil {
				b.states[field{r.Group, name}] = true
			}
		}
	}
	b.hasDeclaredParts = slices.ContainsFunc(Records(b.Baseline), func(r *Record) bool {
		return r.Lasts() && !b.background.adds(r) && b.declared(r, "") != ""
	})
	if len(things) == 1 {
		b.only = slices.Collect(maps.Keys(things))[0]
	}
}

// IsState reports whether a field of a group is the job's own state, or is in its own record and is not generated.
func (b *Model) IsState(group, name string) bool {
	return b.states[field{group, name}] || b.own[group] && b.views[field{group, name}] == whole
}

// givenToRecord is given for a record that is missing, or is too much. So are its columns then.
func (b *Model) givenToRecord(r *Record) Role {
	if role := b.given(r, ""); role == AtLeastOnce || !b.hasDeclaredResult(r) {
		return role
	}
	return Result
}

// roleOfRecord returns the role of a record that is missing, or is too much.
func (b *Model) roleOfRecord(r *Record) Role {
	if role := b.givenToRecord(r); role != "" {
		return role
	}
	baseline := lasting(b.baseline[r.Group])
	isAccepted := r.kind == history.MessageEffect && len(baseline) > 0 // a queue that none of the programs reads
	if isAccepted || b.only == (field{r.Group, ""}) || slices.ContainsFunc(baseline, func(like *Record) bool {
		return slices.ContainsFunc(b.amountFields(r), func(name string) bool { return b.followsAmount(like, name) })
	}) {
		return Result
	}
	return ""
}

// roleOfField returns the role of a field that ends with another value. For the job's state, see compareField.
func (b *Model) roleOfField(want, got *Record, name string) Role {
	if role := b.given(want, name); role != "" {
		return role
	}
	if b.only == (field{want.Group, name}) || b.only == (field{want.Group, ""}) && want.nameOf(name) == want.Name() ||
		!got.added && b.followsAmount(got, name) ||
		slices.ContainsFunc(b.baseline[want.Group], func(baseline *Record) bool { return b.followsAmount(baseline, name) }) {
		return Result
	}
	return ""
}
