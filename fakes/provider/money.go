package provider

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// price is the amount of a call or an object.
type price struct {
	history.Money
	isKnown bool // false if it is invented
}

// defaultPrice returns the price of an object for which no request has named one.
func (a *Account) defaultPrice(kind string) price {
	definition, _ := yaml.Get(a.service.Objects, kind)
	currency := cmp.Or(definition.Currency, "USD")
	if sum, isValid := a.service.ParseAmount(definition.Amount.Source, currency); isValid {
		return price{sum, true}
	}
	return price{Money: history.Money{Amount: 1000, Currency: currency}}
}

// readAmount sets the price of the call: what its request says, or else what its object is worth.
func (e *execution) readAmount() error {
	if e.target == nil {
		e.price = e.defaultPrice(cmp.Or(yaml.Names(e.Call.Creates)...))
	} else if e.price = e.target.price; e.share() != nil {
		e.price.Amount = e.target.remaining(*e.share())
	}
	e.price.Currency = cmp.Or(Text(Field(e.Fields, e.Call.Currency)), e.price.Currency)
	given := Field(e.Fields, e.Call.Amount)
	if given == nil && (e.Call.Amount == "" || e.target != nil || e.price.isKnown) {
		return nil
	}
	sum, isValid := e.service.ParseAmount(Text(given), e.price.Currency)
	if !isValid {
		return fmt.Errorf("%s must be an amount in %s units, not %q", e.Call.Amount, e.service.Unit, Text(given))
	}
	e.price = price{sum, true}
	return nil
}

// CheckAmountField returns an error if a call's `amount` may name the wrong field: the request lacks it, but has
// another number. A partial refund would then count as a full one, and the refusal of its duplicate would hide a bug.
// Only the service's author can tell. sent is as in Request.
func CheckAmountField(call scenario.Call, sent map[string]any) error {
	if call.IsBuiltIn || call.Object.Value == "" || call.Amount == "" || Field(sent, call.Amount) != nil {
		return nil
	}
	isRef := func(name string) bool { return name == cmp.Or(call.Ref, "id") }
	others := slices.DeleteFunc(numberFields(sent, ""), isRef)
	if len(others) == 0 {
		return nil
	}
	return fmt.Errorf("the service's `amount` names the field %s, but the request has numbers only in %s. "+
		"Correct the name or, if this request is for the whole amount, match it with a call that has no `amount`",
		call.Amount, strings.Join(others, ", "))
}

// numberFields returns the names of the numbers and numeric strings in a JSON value, such as items.0.amount. prefix is
// the value's own name with a final dot, or "".
func numberFields(value any, prefix string) (names []string) {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			names = append(names, numberFields(value[name], prefix+name+".")...)
		}
	case []any:
		for i, item := range value {
			names = append(names, numberFields(item, prefix+strconv.Itoa(i)+".")...)
		}
	default:
		if jsonNumber.MatchString(Text(value)) {
			names = []string{strings.TrimSuffix(prefix, ".")}
		}
	}
	return names
}

// share is the part of an object's price that has been refunded, or captured.
type share struct {
	amount int64 // in minor units
	isAll  bool
	// unavailable is the part of the price that can't be taken: for refunds, what a partial capture has left.
	unavailable int64
}

func (o *object) remaining(taken share) int64 {
	return max(0, o.price.Amount-taken.unavailable-taken.amount)
}

// share returns the share to which the call adds its amount, or nil if there is none.
func (e *execution) share() *share {
	switch {
	case e.target == nil:
	case e.Call.Does == scenario.DoesRefund:
		return &e.target.refunded
	case e.Call.Partly.Value != "":
		return &e.target.captured
	}
	return nil
}

// takesTooMuch reports whether the call refunds or captures more than is left. An invented price sets no limit: the
// refusal could hide a duplicate that the real provider would carry out.
func (e *execution) takesTooMuch() bool {
	taken := e.share()
	return taken != nil && (taken.isAll || e.target.price.isKnown && e.price.Amount > e.target.remaining(*taken))
}

// book adds the call's amount to its share, and returns the next state of its object, or "".
func (e *execution) book() string {
	if e.Call.Does == scenario.DoesCharge && e.Call.To.Value != "" {
		uncaptured := max(0, e.target.remaining(e.target.captured)-e.price.Amount)
		e.target.refunded.unavailable, e.target.refunded.isAll = uncaptured, false
	}
	if taken := e.share(); taken != nil {
		taken.amount += e.price.Amount
		taken.isAll = Field(e.Fields, e.Call.Amount) == nil || e.target.price.isKnown && e.target.remaining(*taken) == 0
		if !taken.isAll {
			return e.Call.Partly.Value
		}
	}
	return e.Call.To.Value
}

// formatAmount writes an amount as providers usually do: "49.00" in major units, and 4900 in minor units.
func (a *Account) formatAmount(amount int64, currency string) any {
	if a.service.Unit == scenario.MajorUnit {
		return history.Money{Amount: amount, Currency: currency}.Major()
	}
	return json.Number(strconv.FormatInt(amount, 10))
}
