package stripe

import (
	"maps"
	"slices"
	"strings"
)

// API versions that changed the shape of objects (https://docs.stripe.com/changelog). Versions compare as strings.
const (
	deferredIntent = "2022-08-01" // a Checkout session gets its intent only when it is paid
	withoutCharges = "2022-11-15" // an intent no longer has its charges, and a charge not its refunds
	olderVersion   = "2025-02-24.acacia"
	basil          = "2025-03-31" // periods move to a subscription's items, and an invoice gets a parent and payments
)

// changes lists the fields that each API version removed from or added to an object type.
var changes = []struct{ version, kind, removed, added string }{
	{withoutCharges, "payment_intent", "charges", ""},
	{withoutCharges, "charge", "refunds", ""},
	{basil, "payment_intent", "invoice", ""},
	{basil, "charge", "invoice", ""},
	{basil, "subscription", "current_period_start current_period_end discount", ""},
	{basil, "subscription_item", "", "current_period_start current_period_end"},
	{
		basil,
		"invoice",
		"application_fee_amount charge discount paid paid_out_of_band payment_intent quote subscription subscription_details tax " +
			"total_tax_amounts transfer_data",
		"amount_overpaid parent total_taxes",
	},
	{basil, "invoiceitem", "price subscription", "pricing"},
	{
		basil,
		"line_item",
		"invoice_item plan price proration subscription subscription_item tax_amounts tax_rates type",
		"parent pricing taxes",
	},
}

// show renders an object in an API version, with the given fields expanded.
func (a *Account) show(o object, expand []string, version string) map[string]any {
	view := a.view(o)
	for _, path := range expand {
		a.expand(view, strings.Split(path, "."))
	}
	return shaped(view, version).(map[string]any)
}

// view returns a copy of o with its embedded objects filled in, such as a subscription's items. The copy contains the
// fields of all API versions.
func (a *Account) view(o object) object {
	if o.is("deleted") {
		return o.pick("id", "object", "deleted")
	}
	view := o.clone()
	switch o.kind() {
	case "list", "search_result":
		view["data"] = a.views(o.children("data"))
	case "subscription":
		items := a.views(a.itemsOf(o))
		if view.set(object{"items": embedded(items), "plan": nil, "quantity": nil}); len(items) == 1 {
			view.set(view.child("items.data.0").pick("plan", "quantity"))
		}
	case "subscription_item":
		price := a.get("price", o.text("price"))
		view.set(a.find(o.text("subscription")).pick("current_period_start", "current_period_end")).
			set(object{"price": price.clone(), "plan": planOf(price)})
	case "invoice":
		view["lines"] = embedded(listOf(view.children(lines)))
	case "payment_intent":
		view["charges"] = embedded(a.views(newestFirst(a.all("charge", "payment_intent", o.id()))))
	case "charge":
		view["refunds"] = embedded(a.views(newestFirst(a.all("refund", "charge", o.id()))))
	}
	return view.set(o.pick(o.texts(keptFields)...))
}

func (a *Account) views(all []object) []any {
	list := make([]any, len(all))
	for i, o := range all {
		list[i] = a.view(o)
	}
	return list
}

// firstOf returns the first of some objects, or nil.
func firstOf(all []object) object {
	if len(all) == 0 {
		return nil
	}
	return all[0]
}

func newestFirst(all []object) []object {
	slices.Reverse(all)
	return all
}

// embedded wraps items in a Stripe list object, for use as a field.
func embedded(items []any) object {
	return object{"object": "list", "data": items, "has_more": false, "total_count": len(items), "url": ""}
}

// kindsByField maps an ID field to the type of object that it references, where the two names differ.
var kindsByField = map[string]string{
	"default_payment_method": "payment_method",
	"default_price":          "price",
	"latest_charge":          "charge",
	"latest_invoice":         "invoice",
	"pending_setup_intent":   "setup_intent",
	"discounts":              "discount",
}

// expand replaces the id at a path with its object, in each item of each list on the way:
// https://docs.stripe.com/expand.
func (a *Account) expand(view object, path []string) {
	if len(path) == 0 || view == nil {
		return
	}
	name := path[0]
	if view[name] == nil {
		if value := a.included(view, name); value != nil {
			view[name] = value
		}
	}
	if name == "refunds" { // it is still there for those who ask
		view[keptFields] = listOf(append(view.texts(keptFields), name))
	}
	var expanded func(value any) any
	expanded = func(value any) any {
		switch inner := value.(type) {
		case string:
			o := a.find(inner)
			if kind, isAlias := kindsByField[name]; o == nil && isAlias {
				o = a.get(kind, inner)
			} else if usualFields()[name] != nil {
				o = a.get(name, inner)
			}
			if o != nil {
				return expanded(a.view(o))
			}
		case []any:
			for i := range inner {
				inner[i] = expanded(inner[i])
			}
		case object:
			a.expand(inner, path[1:])
		}
		return value
	}
	if view[name] != nil {
		view[name] = expanded(view[name])
	}
}

// included returns a field that an object has only if it is expanded, or nil.
func (a *Account) included(o object, name string) any {
	switch o.kind() + " " + name {
	case "checkout.session line_items":
		return embedded(listOf(o.children(lines)))
	case "customer subscriptions":
		return embedded(a.views(slices.DeleteFunc(newestFirst(a.all("subscription", "customer", o.id())), hasEnded)))
	case "customer tax":
		return object{"automatic_tax": "unrecognized_location", "ip_address": nil, "location": nil}
	case "customer invoice_credit_balance":
		return object{}
	case "customer sources", "customer tax_ids":
		return embedded([]any{})
	case "invoice payments":
		return embedded(a.views(a.all("invoice_payment", "invoice", o.id())))
	case "invoice confirmation_secret":
		if intent := a.find(o.text("payment_intent")); intent != nil {
			return object{"type": "payment_intent", "client_secret": intent["client_secret"]}
		}
	}
	return nil
}

// shaped converts value to plain JSON for an API version, omitting internal fields and fields that the version lacks.
// An empty version means olderVersion.
func shaped(value any, version string) any {
	if version == "" {
		version = olderVersion
	}
	switch value := value.(type) {
	case []any:
		list := make([]any, len(value))
		for i, item := range value {
			list[i] = shaped(item, version)
		}
		return list
	case object:
		fields := map[string]any{}
		for name, inner := range value {
			fields[name] = shaped(inner, version)
		}
		if value["object"] == nil { // such as metadata, whose names are the program's
			return fields
		}
		for _, each := range changes {
			absent := each.added
			if version >= each.version {
				absent = each.removed
			}
			for name := range strings.FieldsSeq(absent) {
				if each.kind == value.kind() && !slices.Contains(value.texts(keptFields), name) {
					delete(fields, name)
				}
			}
		}
		maps.DeleteFunc(fields, func(name string, _ any) bool { return strings.HasPrefix(name, "_") })
		return fields
	}
	return value
}
