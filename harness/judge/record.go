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
	object string // the group without its place
	id     string
	added  bool    // it did not exist before the run
	states []State // if it was not added, the first is the state before the run
	call   *history.Operation
	// dates has, for each state, when the record got it. It is zero if that is not known.
	dates []time.Time
	// For a field of a hash, beside counts for each change the other fields that changed with it, and key counts all
	// changes of the hash.
	beside []int
	key    *int
}

// State has the fields of a record as texts. Nested fields are named a.b. A null or an empty text is left out. The
// state of a record that was removed is nil.
type State map[string]string

// Final returns the state at the end of the run.
func (r *Record) Final() State { return r.states[len(r.states)-1] }

// IsCall reports whether the record is a call.
func (r *Record) IsCall() bool { return r.call != nil }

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

// steps returns how far a number has moved each time.
func (r *Record) steps(field string) (steps []float64) {
	for i, state := range r.states[1:] {
		from, was := number(r.states[i][field])
		if to, is := number(state[field]); was && is && to != from {
			steps = append(steps, math.Round((to-from)/precision)*precision)
		}
	}
	return steps
}

// precision is finer than any amount, and coarser than the errors of floating-point numbers.
const precision = 1e-6

func near(a, b float64) bool { return math.Abs(a-b) < precision }

// in returns the same row or key in another run; nil if it is not there at the end.
func (r *Record) in(other groups) *Record {
	return firstOf(other[r.Group], func(each *Record) bool {
		return r.id != "" && each.id == r.id && each.added == r.added && each.Final() != nil
	})
}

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
	b := builder{
		byID: map[string]*Record{}, byState: map[string][]*Record{}, lastWrite: map[string]string{}, keys: map[string]*int{},
	}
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

// builder joins the effects on one target to a record.
type builder struct {
	records   []*Record
	byID      map[string]*Record
	byState   map[string][]*Record // for targets without an id: those that are in a state now
	lastWrite map[string]string    // by URL, the last call that changed it
	keys      map[string]*int      // see Record.key
}

func (b *builder) add(e history.Effect, object, id string, before, after any) *Record {
	target := e.Place + "\x00" + e.Object + "\x00"
	record := b.byID[target+id]
	if same := b.byState[target+asJSON(before)]; id == "" && before != nil && len(same) > 0 {
		record, b.byState[target+asJSON(before)] = same[0], same[1:]
	}
	if record == nil {
		record = &Record{Group: e.Place + "." + object, kind: e.Kind, object: object, id: id, added: before == nil}
		if b.records = append(b.records, record); before != nil {
			record.states, record.dates = []State{stateOf(before)}, []time.Time{{}}
		}
	}
	record.states, record.dates = append(record.states, stateOf(after)), append(record.dates, e.Committed)
	if id != "" {
		b.byID[target+id] = record
	} else if after != nil {
		b.byState[target+asJSON(after)] = append(b.byState[target+asJSON(after)], record)
	}
	return record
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
		if b.keys[e.Object] == nil {
			b.keys[e.Object] = new(int)
		}
		*b.keys[e.Object]++
		for _, name := range changed {
			r := b.add(e, key+"["+withoutIDs(name)+"]", e.Object+" "+name, oldFields[name], newFields[name])
			r.beside, r.key = append(r.beside, len(changed)-1), b.keys[e.Object]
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
		return
	}
	state := State{}
	state.add("", content["fields"])
	state.add(pathField, content["path"])
	state.add(bodyField, content["body"])
	b.records = append(b.records, &Record{
		Group: e.Place + "." + e.Object, kind: e.Kind, object: e.Object, added: true, states: []State{state},
		dates: []time.Time{e.Committed}, call: op,
	})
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

// Expectation says how many records of a group must be left at the end of a run, with certain values.
type Expectation struct {
	Group string
	// With has the values. An empty one means that the field must have none.
	With  State
	Count int
	// OrMore allows more records than Count.
	OrMore bool
	// Expired counts the rows that have expired too, with their last values.
	Expired bool
}

// Matching returns the records that the expectation counts.
func (e Expectation) Matching(records []*Record) []*Record {
	return slices.DeleteFunc(withExpired(records, map[string]bool{e.Group: e.Expired}), func(r *Record) bool {
		return r.Group != e.Group || r.Final() == nil || slices.ContainsFunc(keysOf(e.With), func(field string) bool {
			return r.Final()[field] != e.With[field]
		})
	})
}

func (e Expectation) holds(records []*Record) bool {
	count := len(e.Matching(records))
	return count == e.Count || e.OrMore && count > e.Count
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
