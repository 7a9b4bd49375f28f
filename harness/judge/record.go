package judge

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
)

// Record is one thing that a run has changed, with each state that it went through: a row, a key, an element of a
// key's list or hash, a message, a call that took effect, or a file.
type Record struct {
	// Group is the same for records that are compared with each other: main.orders, stripe.pay, redis.balances[ann]. In
	// the names of keys and files, # stands for an id.
	Group string

	kind   history.EffectKind
	place  string // the store or the service
	object string // the group without its place
	id     string
	added  bool    // it did not exist before the run
	states []State // if it was not added, the first is the state before the run
	call   *history.Operation
	// dates has, for each state, when the record got it. It is zero if that is not known.
	dates []time.Time
	// transaction is that of its first effect.
	transaction int
	// transactions has, for each state, the one that has made it.
	transactions []int
	repeats      int // of a PUT or a DELETE, with the same content
}

// State has the fields of a record as texts. Nested fields are named a.b. A null or an empty text is left out. The
// state of a record that was removed is nil.
type State map[string]string

// Final returns the state at the end of the run.
func (r *Record) Final() State { return r.states[len(r.states)-1] }

// IsCall reports whether the record is a call.
func (r *Record) IsCall() bool { return r.call != nil }

// IsFile reports whether the record is a file.
func (r *Record) IsFile() bool { return r.kind == history.FileEffect }

// Changed returns the fields that have got another value.
func (r *Record) Changed() []string {
	return filter(fieldsOf(r), func(name string) bool { return r.moves(name) > 0 })
}

// Name is what roles and messages call the record's group: orders, balances[ann], stripe.pay.
func (r *Record) Name() string {
	if r.call != nil {
		return r.Group
	}
	return r.object
}

// table is Name without the field of a hash.
func (r *Record) table() string {
	name, _, _ := strings.Cut(r.Name(), "[")
	return name
}

// nameOf names a field: orders.status. The value of a key has the name of the key.
func (r *Record) nameOf(field string) string {
	if field == "" || field == valueField && r.kind == history.KeyEffect {
		return r.Name()
	}
	return r.Name() + "." + field
}

// with returns a copy of the record that has other states.
func (r *Record) with(states ...State) *Record {
	changed := *r
	changed.states = states
	return &changed
}

// timestamp matches a date, or a number as large as a Unix time.
var timestamp = regexp.MustCompile(`^(\d{4}-\d\d-\d\d|\d{10})`)

// Lasts reports whether the record ends otherwise than it began, apart from times.
func (r *Record) Lasts() bool {
	first, last := r.states[0], r.Final()
	if r.added || last == nil {
		return !r.isTransient()
	}
	return slices.ContainsFunc(keysOf(first, last), func(name string) bool {
		return first[name] != last[name] && !(timestamp.MatchString(first[name]) && timestamp.MatchString(last[name]))
	})
}

// isTransient reports whether the run has left nothing of the record, like a job that passed through a queue.
func (r *Record) isTransient() bool { return r.added && r.Final() == nil }

// moves counts how often a field got another value.
func (r *Record) moves(field string) (count int) {
	for i, state := range r.states[1:] {
		if state != nil && state[field] != r.states[i][field] {
			count++
		}
	}
	return count
}

// distance returns how far a number has moved in all; for a record that was added, from 0.
func (r *Record) distance(field string) float64 {
	last, _ := number(r.Final()[field])
	if first, _ := number(r.states[0][field]); !r.added {
		return last - first
	}
	return last
}

// isStamp reports whether a field ends with the time of one of the record's own changes, as updated_at does.
func (r *Record) isStamp(field string) bool {
	value := dateOf(r.Final()[field])
	return !value.IsZero() && slices.ContainsFunc(r.dates, func(date time.Time) bool { return value.Sub(date).Abs() < commitSlack })
}

// stepTo returns how far a number has moved from one state to the ith. It is 0 for the first state, and for any other value.
func (r *Record) stepTo(i int, field string) float64 {
	from, was := number(r.states[max(0, i-1)][field])
	if to, is := number(r.states[i][field]); was && is {
		return rounded(to - from)
	}
	return 0
}

var plainNumber = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

// number returns the value of a number. It returns false for any other text.
func number(text string) (float64, bool) {
	value, err := strconv.ParseFloat(text, 64)
	return value, err == nil && plainNumber.MatchString(text)
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// precision is finer than any amount, and coarser than the errors of floating-point numbers.
const precision = 1e-6

func rounded(value float64) float64 { return math.Round(value/precision) / (1 / precision) }

// firstOf returns the first record that matches, or nil.
func firstOf(records []*Record, match func(*Record) bool) *Record {
	if at := slices.IndexFunc(records, match); at >= 0 {
		return records[at]
	}
	return nil
}

// The fields of a call beside those that it was sent with, and the only field of a plain value.
const (
	pathField  = "(path)"
	bodyField  = "(body)"
	valueField = "value"
)

// Records returns what a run has changed. Calls that only read are left out, and so is a PUT or DELETE that repeats
// the one before it.
func Records(h history.History) []*Record {
	b := builder{byID: map[string]*Record{}, byState: map[string][]*Record{}, lastWrite: map[string]string{}}
	operations := map[int]*history.Operation{}
	for _, op := range h.Operations {
		operations[op.ID] = op
	}
	for _, e := range h.Effects {
		if op := operations[e.Operation]; op != nil && e.Committed.IsZero() && !h.Start.IsZero() {
			e.Committed = h.Start.Add(op.Request.Time)
		}
		switch e.Kind {
		case history.CallEffect:
			b.addCall(e, operations[e.Operation])
		case history.KeyEffect:
			b.addKey(e)
		case history.FileEffect:
			b.add(e, withoutIDs(e.Object), e.Object, e.Before, e.After)
		default:
			b.add(e, e.Object, e.ID, e.Before, e.After)
		}
	}
	return b.records
}

// GroupOf returns the group of the record of a row or a key, without the field of a hash.
func GroupOf(e history.Effect) string {
	if e.Kind == history.KeyEffect {
		return e.Place + "." + withoutIDs(e.Object)
	}
	return e.Place + "." + e.Object
}

// builder joins the effects on one target to a record.
type builder struct {
	records   []*Record
	byID      map[string]*Record
	byState   map[string][]*Record // for targets without an id: those that are in a state now
	lastWrite map[string]string    // by URL, the last call that changed it
}

func (b *builder) add(e history.Effect, object, id string, before, after any) {
	target := e.Place + "\x00" + e.Object + "\x00"
	record := b.byID[target+id]
	if same := b.byState[target+asJSON(before)]; id == "" && before != nil && len(same) > 0 {
		record, b.byState[target+asJSON(before)] = same[0], same[1:]
	}
	if record == nil {
		record = &Record{
			Group: e.Place + "." + object, kind: e.Kind, place: e.Place, object: object, id: id, added: before == nil,
			transaction: e.Transaction,
		}
		b.records = append(b.records, record)
		if before != nil {
			record.states, record.dates, record.transactions = []State{stateOf(before)}, []time.Time{{}}, []int{0}
		}
	}
	record.states, record.dates = append(record.states, stateOf(after)), append(record.dates, e.Committed)
	record.transactions = append(record.transactions, e.Transaction)
	if id != "" {
		b.byID[target+id] = record
	} else if after != nil {
		b.byState[target+asJSON(after)] = append(b.byState[target+asJSON(after)], record)
	}
}

// addKey adds a record for each element of a collection that has changed, or one for a key with a plain value.
func (b *builder) addKey(e history.Effect) {
	key := withoutIDs(e.Object)
	oldFields, wasMap := e.Before.(map[string]any)
	newFields, isMap := e.After.(map[string]any)
	oldItems, wasList := e.Before.([]any)
	newItems, isList := e.After.([]any)
	switch {
	case wasMap || isMap:
		changed := slices.DeleteFunc(keysOf(oldFields, newFields), func(name string) bool {
			return asJSON(oldFields[name]) == asJSON(newFields[name])
		})
		for _, name := range changed {
			b.add(e, key+"["+withoutIDs(name)+"]", e.Object+" "+name, oldFields[name], newFields[name])
		}
	case wasList || isList:
		for _, item := range without(oldItems, newItems) {
			b.add(e, key, "", item, nil)
		}
		for _, item := range without(newItems, oldItems) {
			b.add(e, key, "", nil, item)
		}
	default:
		b.add(e, key, e.Object, e.Before, e.After)
	}
}

// without returns the items that are left if each of the others takes one equal item away.
func without(items, others []any) (left []any) {
	counts := map[string]int{}
	for _, other := range others {
		counts[asJSON(other)]++
	}
	for _, item := range items {
		if counts[asJSON(item)]--; counts[asJSON(item)] < 0 {
			left = append(left, item)
		}
	}
	return left
}

func (b *builder) addCall(e history.Effect, op *history.Operation) {
	content, _ := e.After.(map[string]any)
	if op == nil || !op.MayChange() {
		return
	}
	url, whole := fmt.Sprint(e.Place, " ", content["path"]), asJSON(content)
	repeats := b.lastWrite[url] == whole && (op.Verb == http.MethodPut || op.Verb == http.MethodDelete) // RFC 9110, 9.2.2
	if b.lastWrite[url] = whole; repeats {
		b.byID[url].repeats++
		return
	}
	state := State{}
	state.add("", content["fields"])
	state.add(pathField, content["path"])
	state.add(bodyField, content["body"])
	b.records = append(b.records, &Record{
		Group: e.Place + "." + e.Object, kind: e.Kind, place: e.Place, object: e.Object, added: true, states: []State{state},
		dates: []time.Time{e.Committed}, call: op,
	})
	b.byID[url] = b.records[len(b.records)-1]
}

func stateOf(value any) State {
	if value == nil {
		return nil
	}
	state := State{}
	state.add("", value)
	return state
}

// lengthField follows the name of a list, for the number of its items.
const lengthField = ".length"

// add adds a plain JSON value. A text that holds JSON counts as that JSON.
func (s State) add(name string, value any) {
	inner := func(part string) string { return strings.TrimPrefix(name+"."+part, ".") }
	if text, ok := value.(string); ok && (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) {
		if parsed, err := history.Plain(json.RawMessage(text)); err == nil {
			value = parsed
		}
	}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for key, field := range value {
			s.add(inner(key), field)
		}
	case []any:
		s[inner(lengthField[1:])] = strconv.Itoa(len(value))
		for i, item := range value {
			s.add(inner(strconv.Itoa(i)), item)
		}
	default:
		if name == "" {
			name = valueField
		}
		if text := fmt.Sprint(value); text != "" {
			s[name] = text
		}
	}
}

func asJSON(plain any) string {
	text, _ := json.Marshal(plain) // a plain value is always valid
	return string(text)
}

// keysOf returns the keys of all the maps, sorted.
func keysOf[M ~map[string]V, V any](all ...M) []string {
	var keys []string
	for _, each := range all {
		keys = slices.AppendSeq(keys, maps.Keys(each))
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// idInName matches a UUID, or words with a digit in them.
var idInName = regexp.MustCompile(
	`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[a-z]*\d[a-z\d]*([-.][a-z]*\d[a-z\d]*)*`)

// withoutIDs turns job:17 into job:#.
func withoutIDs(name string) string { return idInName.ReplaceAllString(name, "#") }

// groups has records by their Group.
type groups map[string][]*Record

func grouped(records []*Record) groups {
	all := groups{}
	for _, r := range records {
		all[r.Group] = append(all[r.Group], r)
	}
	return all
}

// lasting returns the records of which something is left at the end.
func lasting(records []*Record) []*Record {
	return slices.DeleteFunc(slices.Clone(records), (*Record).isTransient)
}

// filter returns the items that match.
func filter[T any](items []T, match func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(item T) bool { return !match(item) })
}

// fieldsOf returns the names of all fields that the records have had.
func fieldsOf(records ...*Record) []string {
	var states []State
	for _, r := range records {
		states = append(states, r.states...)
	}
	return keysOf(states...)
}

// valuesOf returns all values that a field has had. That includes the empty one.
func valuesOf(records []*Record, field string) map[string]bool {
	values := map[string]bool{}
	for _, r := range records {
		for _, state := range r.states {
			if state != nil {
				values[state[field]] = true
			}
		}
	}
	return values
}

// unmatched removes pairs that match from two lists, and returns what is left. It calls onPair, if given, for each.
func unmatched(wanted, got []*Record, match func(want, got *Record) bool, onPair func(want, got *Record)) (
	wantedLeft, gotLeft []*Record,
) {
	gotLeft = slices.Clone(got)
	for _, want := range wanted {
		at := slices.IndexFunc(gotLeft, func(got *Record) bool { return match(want, got) })
		if at < 0 {
			wantedLeft = append(wantedLeft, want)
			continue
		}
		if onPair != nil {
			onPair(want, gotLeft[at])
		}
		gotLeft = slices.Delete(gotLeft, at, at+1)
	}
	return wantedLeft, gotLeft
}

// String lists the fields: amount 4900, currency eur.
func (s State) String() string {
	var parts []string
	for _, field := range keysOf(s) {
		parts = append(parts, field+" "+shown(s[field]))
	}
	return strings.Join(parts, ", ")
}

// shown is a value in a message.
func shown(value string) string {
	if value == "" {
		return "empty"
	}
	return history.Truncate(strings.Join(strings.Fields(value), " "), 60)
}
