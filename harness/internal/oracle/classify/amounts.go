package classify

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/internal/entity"
	"lostreply/harness/internal/items"
	"lostreply/harness/internal/oracle/compare"
)

// Amounts recognizes a job's monetary amounts. A number is an amount if it is sent in a service call or occurs in two
// places, such as the job's input and a table. For a charge of 4900, both 4900 and 49.00 match.
type Amounts struct {
	model  *compare.Model
	values map[float64]bool
}

func amountsOf(m *compare.Model) Amounts {
	a := Amounts{model: m, values: map[float64]bool{}}
	entities := slices.Concat(m.OfJob(m.BaselineState), items.Filter(m.BaselineState.All, isBill))
	firstTables, words := map[float64]string{}, history.WordsOf(m.Job)
	for _, f := range entities {
		if amount := a.declaredIn(f); amount != 0 {
			a.values[float64(amount)] = true
		}
		for _, name := range f.Fields() {
			value := a.AmountIn(f, name)
			if value == 0 || slices.Contains(m.Known.Listing, f.Group) {
				continue
			}
			firstTables[value] = cmp.Or(firstTables[value], f.Table())
			isInTwoTables := firstTables[value] != f.Table()
			if f.Call != nil || isInTwoTables || slices.Contains(words, entity.NumberText(value)) {
				a.values[value] = true
			}
		}
	}
	for _, f := range entities {
		if id, isNumber := history.Number(f.ID); isNumber && f.Kind == history.RowEffect {
			delete(a.values, id)
		}
	}
	return a
}

// declaredIn returns the amount that a service file locates in the payment call f, in minor units, or 0.
func (a Amounts) declaredIn(f *compare.Entity) int64 {
	if f.Call == nil || slices.Contains(a.model.Known.Listing, f.Group) {
		return 0
	}
	return f.Call.Call.Sum.Amount
}

// isBill reports whether f is a charge that the service initiated, such as a subscription renewal.
func isBill(f *compare.Entity) bool { return f.Call != nil && f.Call.Call.ByService }

// AmountIn returns the candidate amount in a field: its absolute value or, if it was updated, its absolute change. It
// returns 0 for ids, small counts and non-numbers.
func (a Amounts) AmountIn(f *compare.Entity, name string) float64 {
	if f.Final() == nil {
		f = f.With(f.States[0])
	}
	value, isNumber := history.Number(f.Final()[name])
	if f.ChangeCount(name) > 0 {
		first, _ := history.Number(f.States[0][name])
		value -= first
	}
	value = math.Round(math.Abs(value)*1e6) / 1e6
	isID := a.model.IsGenerated(f.Group, name) || f.Final()[name] == f.ID
	if !isNumber || isID || history.IsCount(name, value) {
		return 0
	}
	return value
}

// IsAmount reports whether text is one of the job's amounts, in major or minor units (49.00 or 4900).
func (a Amounts) IsAmount(text string) bool {
	value, _ := history.Number(strings.TrimPrefix(text, "-"))
	for amount := range a.values {
		if IsSameAmount(amount, value) {
			return true
		}
	}
	return false
}

// IsSameAmount reports whether a and b are nonzero and equal, allowing for one of them to be in cents.
func IsSameAmount(a, b float64) bool {
	return a != 0 && (a == b || math.Round(a*100) == b || math.Round(b*100) == a)
}

// IsAmountField reports whether a field was inserted with one of the job's amounts, or changed by one of them.
func (a Amounts) IsAmountField(f *compare.Entity, name string) bool {
	if f.Final() == nil || !f.Added && f.ChangeCount(name) == 0 {
		return false
	}
	amount := a.AmountIn(f, name)
	return amount != 0 && a.IsAmount(entity.NumberText(amount))
}

// AmountFields returns the sorted names of the fields of f that satisfy IsAmountField.
func (a Amounts) AmountFields(f *compare.Entity) []string {
	return items.Filter(f.Fields(), func(name string) bool { return a.IsAmountField(f, name) })
}

// HasAmount reports whether f has a declared amount, or a field with one of the job's amounts. f may be nil.
func (a Amounts) HasAmount(f *compare.Entity) bool {
	return f != nil && (a.declaredIn(f) != 0 || len(a.AmountFields(f)) > 0)
}

// HoldsAmounts reports whether a column or call argument contains an amount in the baseline. Unlike IsAmountField, it
// also applies to other jobs, whose amounts differ.
func (a Amounts) HoldsAmounts(group, name string) bool {
	hasAmount := func(f *compare.Entity) bool { return a.IsAmountField(f, name) }
	return slices.ContainsFunc(a.model.BaselineState.Groups[group], hasAmount)
}

// HasAmounts reports whether any entity of a group, such as main.orders, contains an amount in the baseline.
func (a Amounts) HasAmounts(group string) bool {
	return slices.ContainsFunc(a.model.BaselineState.Groups[group], a.HasAmount)
}

// HasAnyAmount reports whether the job involves at least one amount.
func (a Amounts) HasAnyAmount() bool { return len(a.values) > 0 }

// movesMoney reports whether a call is a known charge or refund, or carries an amount. Calls that only create a payment
// page or a price are excluded.
func (a Amounts) movesMoney(call *compare.Entity) bool {
	known := a.model.Known
	if known.MovesMoney(call.Group) {
		return true
	}
	isOffer := known.BuiltIn.Of("", call.Group) == compare.AtLeastOnce || slices.Contains(known.Listing, call.Group)
	return !isOffer && (a.HasAmount(call) || a.HasAmounts(call.Group))
}

// PaymentOf returns the name of the job's payment call, such as stripe.pay, or "". A calibration run rejects that call
// to reveal which writes depend on the payment.
func PaymentOf(m *compare.Model) string {
	if bills := items.Filter(m.BaselineState.All, isBill); len(bills) > len(items.Filter(m.IdleState.All, isBill)) {
		return bills[0].Group
	}
	a := amountsOf(m)
	isPayment := func(call *compare.Entity) bool { return a.HasAmount(call) && a.movesMoney(call) }
	if payment := m.Payment(isPayment); payment != nil {
		return payment.Group
	}
	return ""
}
