package draft

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
)

// run is a run without a fault, or its beginning.
type run struct {
	history.History
	entities []*entity.Entity
	// groups has the same entities by their group, such as main.orders.
	groups map[string][]*entity.Entity
}

func newRun(h history.History) *run {
	r := &run{History: h, entities: entity.AllIn(h), groups: map[string][]*entity.Entity{}}
	for _, e := range r.entities {
		r.groups[e.Group] = append(r.groups[e.Group], e)
	}
	return r
}

// until returns the run up to a mark. For the zero mark, that is an empty run.
func (r *run) until(mark history.Step) *run {
	h := r.Where(func(op *history.Operation) bool { return op.Request.Sequence <= mark.After })
	isEarly := map[int]bool{}
	for _, op := range h.Operations {
		isEarly[op.ID] = true
	}
	h.Effects = items.Filter(r.Effects, func(e history.Effect) bool {
		if e.Kind == history.CallEffect {
			return isEarly[e.Operation]
		}
		return e.Transaction <= mark.Transactions[e.Place]
	})
	return newRun(h)
}

// prepared returns the run of the job's predecessors.
func (r *run) prepared() *run { return r.until(r.Marked(PreparedMark)) }

// markBefore returns a mark for the moment before an operation.
func (r *run) markBefore(op *history.Operation) history.Step {
	mark := history.Step{Kind: history.MarkStep, After: op.Request.Sequence - 1, Transactions: map[string]int{}}
	for _, earlier := range []string{submittedMark, PreparedMark} { // these also know the transactions of `sql` steps
		maps.Copy(mark.Transactions, r.Marked(earlier).Transactions)
	}
	commits := r.Commits()
	for _, e := range r.Effects {
		if commit := commits.Of(e.Place, e.Transaction); commit.Operation != nil && commit.Request.Sequence <= mark.After {
			mark.Transactions[e.Place] = max(mark.Transactions[e.Place], e.Transaction)
		}
	}
	return mark
}

// selected returns the entities of a group that end with some values, or all that still exist.
func (r *run) selected(group string, state entity.State) []*entity.Entity {
	return entity.Selection{Group: group, With: state}.In(r.groups[group])
}

// effectsOf returns the calls of one name that took effect.
func (r *run) effectsOf(call string) []*history.Operation {
	return items.Filter(r.Calls(call), func(op *history.Operation) bool { return op.Call.Accepted && !op.Call.Replayed })
}

// measure is a way to count the effects of a group.
type measure int

const (
	calls    measure = iota // the calls that took effect
	refs                    // their different refs, such as recipients
	messages                // the messages that are left in a queue or a list
	inState                 // the records that end with some values
	records                 // the records that the run has added or changed
	deleted                 // the rows that it has deleted
	updated                 // its updates of rows
	amount                  // the sum of its changes of a number
	days                    // the sum of its changes of a date
)

// quantity is a number that a check can restate.
type quantity struct {
	measure measure
	// group is a call, table, key or queue, such as stripe.pay or main.orders. table is its name in `changes`.
	group, table string
	// state is for inState, and column for amount and days.
	state  entity.State
	column string
	// mayCountAttempts is true for a small number, which may be a state just as well.
	mayCountAttempts bool
	// isOnTheWay is true for a state through which a new record only passes, such as pending.
	isOnTheWay bool
}

func (q quantity) equals(other quantity) bool {
	return q.measure == other.measure && q.group == other.group && q.column == other.column && maps.Equal(q.state, other.state)
}

// columns returns the columns that the quantity reads.
func (q quantity) columns() []string {
	if q.column != "" {
		return []string{q.column}
	}
	return slices.Sorted(maps.Keys(q.state))
}

// withQuantity appends a quantity, unless the list has it.
func withQuantity(list []quantity, q quantity) []quantity {
	if slices.ContainsFunc(list, q.equals) {
		return list
	}
	return append(list, q)
}

// value returns the quantity in this run, as its check would read it.
func (r *run) value(q quantity) (sum float64) {
	switch q.measure {
	case calls:
		return float64(len(r.effectsOf(q.group)))
	case refs:
		different := map[string]bool{}
		for _, op := range r.effectsOf(q.group) {
			different[op.Call.Ref] = true
		}
		delete(different, "")
		return float64(len(different))
	case messages, inState, records:
		return float64(len(r.selected(q.group, q.state)))
	}
	for _, e := range r.groups[q.group] {
		for i, after := range e.States[1:] {
			sum += q.change(e.States[i], after)
		}
	}
	return sum
}

// change returns what one change of a row adds to the quantity.
func (q quantity) change(before, after entity.State) float64 {
	switch isUpdate := before != nil && after != nil; {
	case q.measure == deleted && after == nil, q.measure == updated && isUpdate:
		return 1
	case q.measure == amount && isNumber(before[q.column]) && isNumber(after[q.column]):
		return number(after[q.column]) - number(before[q.column])
	case q.measure == days && isDate(before[q.column]) && isDate(after[q.column]):
		return dayOf(after[q.column]).Sub(dayOf(before[q.column])).Hours() / 24
	}
	return 0
}

func number(value string) float64 {
	parsed, _ := strconv.ParseFloat(value, 64) // the caller has checked isNumber
	return parsed
}

// dayOf returns the day with which a date or a timestamp begins, or the zero time.
func dayOf(value string) time.Time {
	day, _ := time.Parse(time.DateOnly, value[:min(len(value), len(time.DateOnly))])
	return day
}

func isDate(value string) bool { return !dayOf(value).IsZero() }

// quantities returns what the job has changed in a run after a mark: first the calls, and then the data.
func (d *drafter) quantities(r *run, since history.Step) (all []quantity) {
	before := r.until(since)
	for _, e := range r.Effects {
		q := quantity{measure: calls, group: e.Place + "." + e.Object}
		call, isNamed := d.System.Call(q.group)
		if e.Kind == history.CallEffect && isNamed && !call.IsRead() && d.isOwnCall(r, before, q) {
			all = withQuantity(all, q)
		}
	}
	input := d.job.input(r.History)
	for _, e := range r.entities {
		own := e.Since(since)
		isRoutine := d.job.IsAdded() && changesIn(r.groups[e.Group]) <= changesIn(d.start.groups[e.Group])
		if own != nil && e.Call == nil && !isRoutine {
			for _, q := range d.quantitiesOf(r, e, own, input) {
				all = withQuantity(all, q)
			}
		}
	}
	// Each group's checks stay together, in the order of the group's first change.
	groups := make([]string, len(all))
	for i, q := range all {
		groups[i] = q.group
	}
	slices.SortStableFunc(all, func(a, b quantity) int {
		if a.group != b.group {
			return slices.Index(groups, a.group) - slices.Index(groups, b.group)
		}
		return int(a.measure - b.measure)
	})
	return all
}

// isOwnCall reports whether the job makes some calls in a run, of which before is the beginning.
func (d *drafter) isOwnCall(r, before *run, q quantity) bool {
	isOfStart := d.job.IsAdded() && r.value(q) <= d.start.value(q)
	return r.value(q) != before.value(q) && !isOfStart
}

func changesIn(entities []*entity.Entity) (count int) {
	for _, e := range entities {
		if count += len(e.States); !e.Added {
			count--
		}
	}
	return count
}

// own returns what the job has changed in a run, after its predecessors.
func (d *drafter) own(r *run) []quantity { return d.quantities(r, r.Marked(PreparedMark)) }

// isDoneAtEnd reports whether the job's work is done after its last step, so that no later timer has a part in it.
func (d *drafter) isDoneAtEnd(r *run) bool {
	early := r.until(r.Marked(endMark))
	for group, entities := range r.groups {
		isLate := changesIn(early.groups[group]) != changesIn(entities) && entities[0].Kind != history.FileEffect
		if isLate && len(d.restart.groups[group]) == 0 {
			return false
		}
	}
	return true
}

// isRoutine reports whether the programs also change a quantity without a job, at each start or on a timer. Its value
// then depends on the number of crashes, and on the length of the run.
func (d *drafter) isRoutine(q quantity) bool {
	idle := d.restart
	if q.measure != inState && q.column == "" {
		return len(idle.groups[q.group]) > 0
	}
	changesColumn := func(e *entity.Entity) bool {
		return slices.ContainsFunc(q.columns(), func(column string) bool { return e.ChangeCount(column) > 0 })
	}
	return idle.value(q) != 0 || slices.ContainsFunc(idle.groups[q.group], changesColumn)
}

// variation is what differs between two runs of the same steps: a group if the number of its effects does, and
// GROUP.COLUMN if the final values of a column do.
type variation map[string]bool

func variationBetween(first, second *run) variation {
	v := variation{}
	for _, group := range items.Keys(first.groups, second.groups) {
		one, other := first.selected(group, nil), second.selected(group, nil)
		v[group] = len(one) != len(other)
		var states []entity.State
		for _, e := range one {
			states = append(states, e.Final())
		}
		for _, column := range items.Keys(states...) {
			values, others := finalValues(one, column), finalValues(other, column)
			if v[group] { // a log may have one row more, and still only constant values
				values, others = slices.Compact(values), slices.Compact(others)
			}
			v[group+"."+column] = !slices.Equal(values, others)
		}
	}
	return v
}

// finalValues returns the values of a column, sorted. A timestamp counts by its day.
func finalValues(entities []*entity.Entity, column string) (values []string) {
	for _, e := range entities {
		value := e.Final()[column]
		if isDate(value) {
			value = fmt.Sprint(dayOf(value))
		}
		values = append(values, value)
	}
	slices.Sort(values)
	return values
}

// isPartOfKey reports whether an entity is a field of a hash.
func isPartOfKey(e *entity.Entity) bool {
	return e.Kind == history.KeyEffect && strings.Contains(e.Object, "[")
}

// isMessage reports whether an entity is a message, or an item of a list.
func isMessage(e *entity.Entity) bool {
	return e.Kind == history.MessageEffect || e.Kind == history.KeyEffect && e.ID == ""
}
