package draft

import (
	"fmt"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/currency"

	"lostreply/harness/history"
	"lostreply/harness/internal/property"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// bounds are the values that a check allows, including both.
type bounds struct{ min, max float64 }

func exactly(value float64) bounds { return bounds{value, value} }
func atLeast(value float64) bounds { return bounds{value, math.Inf(1)} }
func atMost(value float64) bounds  { return bounds{0, value} }

// count returns the bounds as a value of the key `count`.
func (b bounds) count() any {
	if b.min == b.max {
		return int(b.min)
	}
	var limits yaml.Map[int]
	if b.min > 0 {
		yaml.Set(&limits, "min", int(b.min))
	}
	if !math.IsInf(b.max, 1) {
		yaml.Set(&limits, "max", int(b.max))
	}
	return limits
}

// violatedBy returns the SQL condition that a column is out of bounds.
func (b bounds) violatedBy(column string) string {
	low, high := strconv.FormatFloat(b.min, 'f', -1, 64), strconv.FormatFloat(b.max, 'f', -1, 64)
	switch {
	case b.min == b.max:
		return column + " <> " + low
	case math.IsInf(b.max, 1):
		return column + " < " + low
	}
	return fmt.Sprintf("%s not between %s and %s", column, low, high)
}

// check returns the check that a quantity is within bounds. It is disabled if its value does not depend on the job
// alone.
func (d *drafter) check(q quantity, b bounds, comment string) check {
	c := check{Comment: comment}
	ofTable := "from changes where name = " + property.Literal(q.table)
	switch q.measure {
	case calls:
		var counts yaml.Map[any]
		yaml.Set(&counts, "effects", b.count())
		c.Journal, c.Count = q.group, counts
	case messages, inState, records:
		c.Effects, c.Count = q.group, b.count()
		for _, column := range q.columns() {
			yaml.Set(&c.With, column, q.state[column])
		}
	case refs:
		c.Title, c.Of = q.group+" reaches everyone", "calls"
		c.Never = fmt.Sprintf("select count(distinct ref) as reached from calls where call = %s and effect having %s",
			property.Literal(q.group), b.violatedBy("reached"))
	case deleted, updated:
		action := map[measure]string{deleted: "delete", updated: "update"}[q.measure]
		c.Title, c.Of = fmt.Sprintf("%ss in %s", action, q.table), "changes"
		c.Never = fmt.Sprintf("select count(*) as %sd %s and action = '%[1]s' having %[3]s", action, ofTable, b.violatedBy(action+"d"))
	case amount:
		c.Title, c.Of = fmt.Sprintf("change of %s.%s", q.table, q.column), "changes"
		c.Never = fmt.Sprintf("select round(total(new ->> %[1]s - old ->> %[1]s), 4) as moved\n%s having %s",
			property.Literal(q.column), ofTable, bounds{rounded(b.min), rounded(b.max)}.violatedBy("moved"))
	case days:
		tolerance := dateTolerance.Hours() / 24
		c.Title, c.Of = fmt.Sprintf("days by which %s.%s moves", q.table, q.column), "changes"
		c.Never = fmt.Sprintf(
			"select total(julianday(substr(new ->> %[1]s, 1, 10)) - julianday(substr(old ->> %[1]s, 1, 10))) as days\n%s having %s",
			property.Literal(q.column), ofTable, bounds{b.min - tolerance, b.max + tolerance}.violatedBy("days"))
	}
	switch {
	case d.isRoutine(q):
		c.IsDisabled, c.Comment = true, "your programs also change this without a job"
	case q.mayCountAttempts:
		c.IsDisabled, c.Comment = true, "enable this, unless it counts attempts"
	}
	return c
}

func rounded(value float64) float64 { return math.Round(value*1e4) / 1e4 }

// done returns the checks that a run ends like r.
func (d *drafter) done(r *run, mayCrash bool) (checks []check) {
	for _, q := range d.own(r) {
		checks = append(checks, d.restate(r, q, r.value(q), mayCrash)...)
	}
	return checks
}

// restate returns the checks that a quantity of a run has a value, apart from what a correct program may repeat.
// mayCrash is false if the search has only races.
func (d *drafter) restate(r *run, q quantity, value float64, mayCrash bool) []check {
	b, comment := exactly(value), ""
	switch {
	case q.measure == calls:
		return d.restateCalls(r, q, value, mayCrash)
	case d.varying()[q.group] && q.measure != days:
		b, comment = atLeast(min(value, 1)), "the number varies without a fault"
	case r.copiesWebhooks(q.group):
		b, comment = atLeast(value), "a webhook may be delivered again"
	case q.measure == messages && mayCrash:
		b, comment = atLeast(value), "a crash can repeat a message, so its consumer must deduplicate"
	case q.measure == updated:
		b, comment = atLeast(min(value, 1)), "its new values are no states or amounts, so say which ones matter"
	case q.measure == deleted:
		b = atLeast(value)
	case q.measure == records && mayCrash:
		comment = "delete this if it only logs attempts"
	}
	if b == atLeast(0) {
		return nil
	}
	return []check{d.check(q, b, comment)}
}

func (d *drafter) restateCalls(r *run, q quantity, value float64, mayCrash bool) []check {
	call, _ := d.System.Call(q.group)
	method, _ := call.Method()
	lacksKey := call.Key == nil ||
		slices.ContainsFunc(r.Calls(q.group), func(op *history.Operation) bool { return op.Call.Key == "" })
	var checks []check
	switch {
	case value == 0 && call.Does.MayBeSpare():
		return nil
	case value == 0:
		return []check{d.check(q, exactly(0), "")}
	case d.varying()[q.group]:
		return []check{d.check(q, atLeast(1), "the number varies without a fault")}
	case call.Does == scenario.DoesGenerate:
		return []check{d.check(q, atLeast(value), "a repeat only costs tokens: docs/guides/MODELS.md shows how to check the billing")}
	case call.Does.MayBeSpare():
		checks = []check{d.check(q, atLeast(value), "no money moves, so a spare one is harmless")}
	case call.Does.IsPayment():
		return []check{d.check(q, exactly(value), "")}
	case call.Does == "" && slices.ContainsFunc(r.effectsOf(q.group), sendsMoney):
		const comment = "its amount and currency suggest a payment: if a repeat is harmless, write {min: %v}"
		return []check{d.check(q, exactly(value), fmt.Sprintf(comment, value))}
	case method == http.MethodPut || method == http.MethodDelete:
		checks = []check{d.check(q, atLeast(value), "a repeated "+method+" is harmless")}
	case lacksKey && mayCrash:
		checks = []check{d.check(q, atLeast(value), "if a crash may lose it instead of repeating it, write max"), d.noNeedlessRepeat(q, value)}
	case lacksKey: // a call that is held for a race may time out
		checks = []check{d.check(q, atLeast(value), ""), d.noNeedlessRepeat(q, value)}
	default:
		return []check{d.check(q, exactly(value), "")}
	}
	if reached := (quantity{measure: refs, group: q.group}); r.value(reached) > 1 && !call.Does.MayBeSpare() {
		checks = append(checks, d.check(reached, atLeast(r.value(reached)), "a duplicate must not hide a loss"))
	}
	return checks
}

// noNeedlessRepeat returns the upper bound of a call without an idempotency key.
func (d *drafter) noNeedlessRepeat(q quantity, value float64) check {
	return check{
		Title: q.group + " has no needless duplicate", Of: "calls",
		Never: fmt.Sprintf("select count(*) as made from calls where call = %s and effect\n"+
			"having made > %v + (select total(repeats) from fault)", property.Literal(q.group), value),
		Comment: "it has no idempotency key, so some faults force a repeat", IsDisabled: d.isRoutine(q),
	}
}

// sendsMoney reports whether a call has an amount, and a currency code of ISO 4217.
func sendsMoney(op *history.Operation) bool {
	fields := map[string]string{}
	history.Flatten(fields, "", op.Call.Fields)
	var hasAmount, hasCurrency bool
	for name, value := range fields {
		name = strings.ToLower(name)
		if _, isNumber := history.Number(value); isNumber && amountField.MatchString(name) {
			hasAmount = true
		}
		if _, err := currency.ParseISO(value); err == nil && strings.Contains(name, "currency") {
			hasCurrency = true
		}
	}
	return hasAmount && hasCurrency
}

var amountField = regexp.MustCompile(`amount|total|cents|price|value`)

// undone returns the enabled checks that none of some traces is left, which a run has after a mark. What precedes the
// mark may have been done or not, except that no money has moved.
func (d *drafter) undone(r *run, since history.Step, traces []quantity) (checks []check) {
	prepared, before := r.prepared(), r.until(since)
	for _, q := range traces {
		call, _ := d.System.Call(q.group)
		from, to := prepared.value(q), before.value(q)
		b := atMost(max(from, to))
		switch {
		case q.measure == calls && call.Does.MayBeSpare():
			continue
		case q.measure == calls && call.Does.IsPayment():
			b = exactly(from)
		case q.measure == amount || q.measure == days:
			b = bounds{min(from, to), max(from, to)}
		}
		if c := d.check(q, b, ""); !c.IsDisabled {
			checks = append(checks, c)
		}
	}
	return checks
}

// faultIs returns the check that a run has a fault of one of some kinds.
func faultIs(title string, kinds ...string) check {
	return check{
		Title: title, Of: "select 1",
		Never: fmt.Sprintf("select count(*) as faults from fault where %s having faults = 0", isOneOf("kind", kinds)),
	}
}
