package draft

import (
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
)

// This file chooses the values of a row or a key that a draft restates. It looks at the values and at how they change,
// and never at the name of a table: only one that looks like a log may show that the work was done twice.

var (
	// stateWord matches values such as paid or NOT_SENT, but no ID, token or date.
	stateWord = regexp.MustCompile(`^([a-z]+([_-][a-z]+)*|[A-Z]+(_[A-Z]+)*)$`)
	// decimal matches a balance or a stock, but no generated ID of 64 bits.
	decimal = regexp.MustCompile(`^-?\d{1,15}(\.\d+)?$`)
	// timestamp matches the seconds or milliseconds since 1970, from 2020 to 2039.
	timestamp = regexp.MustCompile(`^(1[6-9]|2[01])\d{8}(\d{3})?(\.\d+)?$`)
)

func isNumber(value string) bool { return decimal.MatchString(value) && !timestamp.MatchString(value) }

// A fault delays a job by up to a day, and so moves each date that is computed from the current time.
const dateTolerance = 2 * 24 * time.Hour

// quantitiesOf returns the quantities that describe how an entity of a run ends. own is its part that the job has
// changed, and input is the result of Job.input.
func (d *drafter) quantitiesOf(r *run, whole, own *entity.Entity, input []string) (all []quantity) {
	base := quantity{group: whole.Group, table: whole.Object}
	add := func(m measure, change func(*quantity)) {
		q := base
		if q.measure = m; change != nil {
			change(&q)
		}
		all = append(all, q)
	}
	isRow := whole.Kind == history.RowEffect
	isGiven := !own.Added || whole.IsBefore(0, r.Marked(submittedMark))
	switch {
	case whole.Kind == history.FileEffect:
		return nil
	case own.Final() == nil:
		if isRow && isGiven {
			add(deleted, nil)
		}
		return all
	case isMessage(whole):
		add(messages, nil)
		return all
	}
	sure, inDoubt, dates := d.finalState(r, whole, own, isGiven, input)
	if len(sure) > 0 {
		add(inState, func(q *quantity) { q.state = sure })
	}
	if len(inDoubt) > 0 {
		add(inState, func(q *quantity) { q.state, q.mayCountAttempts = inDoubt, true })
	}
	if kept := d.keptStatus(whole, own); isRow && !own.Added && len(kept) > 0 {
		add(inState, func(q *quantity) { q.state = kept })
	}
	for _, column := range dates {
		add(days, func(q *quantity) { q.column = column })
	}
	if !isGiven && !isPartOfKey(whole) {
		add(records, nil)
	} else if isRow && len(sure)+len(inDoubt)+len(dates) == 0 && len(own.Changed()) > 0 {
		add(updated, nil)
	}
	return all
}

// finalState returns the final values of the columns that the job has set. It is sure of states, flags, amounts and
// the job's own input. Another number in a new row is as likely to count attempts, so that is in doubt. dates lists
// the columns that it has moved to a later day, such as the end of a subscription.
func (d *drafter) finalState(
	r *run, whole, own *entity.Entity, isGiven bool, input []string,
) (sure, inDoubt entity.State, dates []string) {
	sure, inDoubt = entity.State{}, entity.State{}
	for _, column := range own.Fields() {
		first, last := own.States[0][column], own.Final()[column]
		// A single digit would match a generated ID by chance.
		isInput := len(last) > 1 && slices.Contains(input, last)
		areNumbers := isNumber(first) && isNumber(last)
		switch {
		case last == "" || d.Parameterize(last) != last || d.varying()[whole.Group+"."+column]:
		case !isGiven && (isInput && isNumber(last) || isStatus(column, last)):
			sure[column] = last
		case own.ChangeCount(column) == 0:
		case stateWord.MatchString(last), isInput, areNumbers && (!whole.Added || !isSmallStep(first, last)):
			sure[column] = last
		case areNumbers:
			inDoubt[column] = last
		case whole.Kind == history.RowEffect && isTerm(r, first, last) && !strings.Contains(column, "."):
			dates = append(dates, column)
		}
	}
	return sure, inDoubt, dates
}

// keptStatus returns the status that an existing row keeps while the job changes its other columns. A member who cancels
// must stay active until the new end date.
func (d *drafter) keptStatus(whole, own *entity.Entity) entity.State {
	kept := entity.State{}
	if !slices.ContainsFunc(own.Fields(), func(column string) bool { return own.ChangeCount(column) > 0 }) {
		return kept
	}
	for column, value := range own.Final() {
		isColumn := !strings.Contains(column, ".") && !d.varying()[whole.Group+"."+column]
		if isColumn && isStatus(column, value) && own.ChangeCount(column) == 0 && d.Parameterize(value) == value {
			kept[column] = value
		}
	}
	return kept
}

// isTerm reports whether a date has been set so far ahead that it can't be the time of an attempt, or a lease.
func isTerm(r *run, before, after string) bool {
	isAhead := dayOf(after).Sub(r.Start) > 2*dateTolerance
	return isDate(after) && isAhead && (!isDate(before) || dayOf(after).Sub(dayOf(before)) > dateTolerance)
}

// isStatus reports whether a column of a new row holds an outcome, such as paid. Another word may be a random code.
func isStatus(column, value string) bool {
	column = strings.ToLower(column)
	return (strings.HasSuffix(column, "status") || strings.HasSuffix(column, "state")) && stateWord.MatchString(value)
}

// isSmallStep reports whether two numbers differ by less than 10, as those of a counter or an enumeration do.
func isSmallStep(before, after string) bool { return math.Abs(number(after)-number(before)) < 10 }

// traces returns the quantities that show whether any of the job's work after a mark has been done. Unlike the final
// states, they have one column each, and include the states on the way, so that half of the work shows too.
func (d *drafter) traces(r *run, since history.Step) (all []quantity) {
	final := d.quantities(r, since)
	for _, q := range final {
		hasState := func(other quantity) bool {
			return other.group == q.group && other.measure == inState && !other.mayCountAttempts
		}
		switch {
		case q.mayCountAttempts, q.measure == days && r.value(q) == 0:
		case q.measure == records && slices.ContainsFunc(final, hasState): // a row in another state, such as failed, may stay
		case q.measure != inState:
			all = withQuantity(all, q)
		default:
			for _, e := range r.selected(q.group, q.state) {
				for _, trace := range tracesOf(q, e.Since(since)) {
					all = withQuantity(all, trace)
				}
			}
		}
	}
	return all
}

// tracesOf returns the traces of the changes by which an entity has reached the state of q. own may be nil.
func tracesOf(q quantity, own *entity.Entity) (all []quantity) {
	if own == nil {
		return nil
	}
	hasWord := slices.ContainsFunc(q.columns(), func(column string) bool { return !isNumber(q.state[column]) })
	if own.Added && !hasWord {
		return []quantity{q}
	}
	for _, column := range onePerDocument(q.state) {
		isAmount := isNumber(q.state[column])
		if isAmount && own.Added {
			continue
		}
		if isAmount && own.Kind == history.RowEffect && !strings.Contains(column, ".") {
			all = append(all, quantity{measure: amount, group: q.group, table: q.table, column: column})
			continue
		}
		for _, state := range own.States {
			if value := state[column]; value != "" && (own.Added || value != own.States[0][column]) &&
				(value == q.state[column] || stateWord.MatchString(value)) {
				trace := quantity{measure: inState, group: q.group, state: entity.State{column: value}}
				trace.isOnTheWay = own.Added && value != q.state[column]
				all = append(all, trace)
			}
		}
	}
	return all
}

// onePerDocument returns the columns of a state, with only one field of each JSON document: its status if it has one.
func onePerDocument(state entity.State) (columns []string) {
	for _, column := range slices.Sorted(maps.Keys(state)) {
		document, _, _ := strings.Cut(column, ".")
		switch last := len(columns) - 1; {
		case last < 0 || !strings.HasPrefix(columns[last], document+"."):
			columns = append(columns, column)
		case isStatus(column, state[column]):
			columns[last] = column
		}
	}
	return columns
}
