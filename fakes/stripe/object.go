package stripe

import (
	"cmp"
	_ "embed" // objects.yaml
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

// object is one of Stripe's objects, a part of one, or the parameters of a call. Its values are texts, numbers,
// booleans, nil, []any and objects. A field whose name begins with _ is never shown. A nil object has no fields.
type object map[string]any

// Keys of internal fields that any object may have. API responses omit them.
const (
	isGuess       = "_guess"    // pre-existing and not yet modified, so its values are invented
	isPreexisting = "_old"      // assumed to predate the run, so its state is unknown
	location      = "_location" // see Reply.Location
	keptFields    = "_kept"     // the names of the fields that a user has added
)

// at returns a field. The name a.b is nested, and a.0 is the first item of a list.
func (o object) at(name string) any {
	var value any = o
	for part := range strings.SplitSeq(name, ".") {
		inner, _ := value.(object)
		list, _ := value.([]any)
		if i, err := strconv.Atoi(part); err == nil && i >= 0 && i < len(list) {
			value = list[i]
		} else {
			value = inner[part]
		}
	}
	return value
}

func (o object) text(name string) string {
	if value := o.at(name); value != nil {
		return fmt.Sprint(value)
	}
	return ""
}

// number returns an integer field, or 0 if the field is not an integer.
func (o object) number(name string) int64 {
	value, _ := strconv.ParseInt(o.text(name), 10, 64)
	return value
}

func (o object) is(name string) bool { return o.at(name) == true }

func (o object) has(name string) bool {
	_, found := o[name]
	return found
}

func (o object) id() string   { return o.text("id") }
func (o object) kind() string { return o.text("object") }

// isIn reports whether the object's status is one of statuses.
func (o object) isIn(statuses ...string) bool { return slices.Contains(statuses, o.text("status")) }

func (o object) child(name string) object {
	inner, _ := o.at(name).(object)
	return inner
}

func (o object) children(name string) (all []object) {
	list, _ := o.at(name).([]any)
	for _, item := range list {
		if inner, isObject := item.(object); isObject {
			all = append(all, inner)
		}
	}
	return all
}

func (o object) texts(name string) (all []string) {
	list, _ := o.at(name).([]any)
	for _, item := range list {
		all = append(all, fmt.Sprint(item))
	}
	return all
}

func listOf[T any](items []T) []any {
	list := make([]any, len(items))
	for i, item := range items {
		list[i] = item
	}
	return list
}

// set replaces fields, and returns the object.
func (o object) set(fields object) object {
	maps.Copy(o, fields)
	return o
}

// merge is like set, but merges nested objects instead of replacing them.
func (o object) merge(fields object) {
	for name, value := range fields {
		if inner, isObject := value.(object); isObject && o.child(name) != nil {
			o.child(name).merge(inner)
		} else {
			o[name] = value
		}
	}
}

// pick returns a copy of the named fields, omitting unset ones.
func (o object) pick(names ...string) object {
	picked := object{}
	for _, name := range names {
		if o[name] != nil {
			picked[name] = o[name]
		}
	}
	return picked.clone()
}

func (o object) clone() object { return cloned(o).(object) }

func cloned(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return cloned(object(value))
	case object:
		c := make(object, len(value))
		for name, inner := range value {
			c[name] = cloned(inner)
		}
		return c
	case []any:
		c := make([]any, len(value))
		for i, item := range value {
			c[i] = cloned(item)
		}
		return c
	}
	return value
}

// numeric matches the names of numeric parameters. Form values are all strings, but a statically typed SDK needs
// amount: 4900 and description: "4900" in the response.
var numeric = regexp.MustCompile(
	`^(amount(_\w+)?|\w+_amount|balance|quantity|interval_count|exp_(month|year)|\w+_(at|days|percent|months|date)|` +
		`trial_end|billing_cycle_anchor|days_until_due|percent_off|max_redemptions|redeem_by|start|end)$`,
)

var number = regexp.MustCompile(`^-?(0|[1-9]\d*)(\.\d+)?$`)

// typedParams converts form parameters from strings to their API types. An empty string unsets a field, so it becomes
// nil.
func typedParams(fields map[string]any) object { return typed("", cloned(fields), false).(object) }

func typed(name string, value any, isFree bool) any {
	switch value := value.(type) {
	case nil:
		return nil
	case object:
		for inner := range value {
			value[inner] = typed(inner, value[inner], isFree || name == "metadata")
		}
		return value
	case []any:
		for i := range value {
			value[i] = typed(name, value[i], isFree)
		}
		return value
	}
	switch text := fmt.Sprint(value); {
	case text == "":
		return nil
	case !isFree && (strings.EqualFold(text, "true") || strings.EqualFold(text, "false")): // Python writes True
		return strings.EqualFold(text, "true")
	case !isFree && numeric.MatchString(name) && number.MatchString(text):
		return json.Number(text)
	default:
		return text
	}
}

//go:embed objects.yaml
var objectsFile []byte

var usualFields = sync.OnceValue(func() (all map[string]map[string]any) {
	if err := yaml.Unmarshal(objectsFile, &all); err != nil {
		panic(err) // the file is embedded
	}
	return all
})

// adopt copies the parameters that are fields of the object's type. If objects.yaml does not list the type, it copies
// all.
func (o object) adopt(params object) object {
	usual := usualFields()[o.kind()]
	for name, value := range params.clone() {
		empty, isField := usual[name]
		if value == nil {
			value = cloned(empty)
		}
		if name == "metadata" && value == nil {
			o[name] = object{}
		} else if isField || name == "metadata" || usual == nil && name != "expand" && name != "id" {
			o.merge(object{name: value})
		}
	}
	maps.DeleteFunc(o.child("metadata"), func(_ string, value any) bool { return value == nil })
	return o
}

// prefixes maps each object type to its ID prefix. The default is "obj".
var prefixes = map[string]string{
	"account":                      "acct",
	"balance_transaction":          "txn",
	"billing_portal.configuration": "bpc",
	"billing_portal.session":       "bps",
	"charge":                       "ch",
	"checkout.session":             "cs",
	"coupon":                       "coupon",
	"customer":                     "cus",
	"discount":                     "di",
	"event":                        "evt",
	"invoice":                      "in",
	"invoice_payment":              "inpay",
	"invoiceitem":                  "ii",
	"item":                         "li",
	"line_item":                    "il",
	"payment_intent":               "pi",
	"payment_method":               "pm",
	"payout":                       "po",
	"price":                        "price",
	"product":                      "prod",
	"refund":                       "re",
	"setup_intent":                 "seti",
	"subscription":                 "sub",
	"subscription_item":            "si",
	"token":                        "tok",
	"transfer":                     "tr",
	"webhook_endpoint":             "we",
}

// newID returns an id such as pi_1.
func (a *Account) newID(kind string) (id string) {
	for prefix := cmp.Or(prefixes[kind], "obj"); id == "" || a.find(id) != nil; {
		a.counts[prefix]++
		id = fmt.Sprint(prefix, "_", a.counts[prefix])
	}
	return id
}

// blank returns an object with default fields, without storing it.
func (a *Account) blank(kind, id string) object {
	defaults := object(usualFields()[kind]).clone()
	return defaults.set(object{"id": id, "object": kind, "created": a.now, "livemode": false, "metadata": object{}})
}

// add creates and stores an object. If id is empty, it generates one.
func (a *Account) add(kind, id string) object {
	if id == "" {
		id = a.newID(kind)
	}
	if a.objects[id] == nil {
		a.ids = append(a.ids, id)
	}
	a.objects[id] = a.blank(kind, id)
	return a.objects[id]
}

// find returns the object with an id, or nil.
func (a *Account) find(id string) object { return a.objects[cmp.Or(a.aliases[id], id)] }

// get returns the object with this ID, or nil for "". An unknown ID is assumed to predate the run, and its object is
// created on demand.
func (a *Account) get(kind, id string) object {
	if o := a.find(id); id == "" || o != nil && o.kind() == kind {
		return o
	} else if o != nil { // a test's data may give two things the same id, such as 7
		id, a.aliases[kind+" "+id] = kind+" "+id, kind+" "+id
		if a.objects[id] != nil {
			return a.objects[id]
		}
	}
	o := a.add(kind, id).set(object{"id": strings.TrimPrefix(id, kind+" "), isGuess: true, isPreexisting: true})
	switch kind {
	case "price":
		a.guessPrice(o)
	case "product":
		a.guessProduct(o)
	case "coupon":
		o["percent_off"] = 10
	case "payment_intent":
		o.set(object{"status": "succeeded", "amount_received": o["amount"], "client_secret": secretOf(o)})
	case "charge":
		o.set(
			object{
				"captured":               true,
				"amount_captured":        o["amount"],
				"payment_method_details": detailsOf(a.blank("payment_method", "")),
			},
		)
	case "subscription":
		a.guessSubscription(o)
	}
	return o
}

// all returns the undeleted objects of a type, oldest first. pairs are alternating field names and values to filter by.
func (a *Account) all(kind string, pairs ...string) (found []object) {
	for _, id := range a.ids {
		o := a.objects[id]
		matches := o.kind() == kind && !o.is("deleted")
		for i := 0; i < len(pairs); i += 2 {
			matches = matches && o.text(pairs[i]) == pairs[i+1]
		}
		if matches {
			found = append(found, o)
		}
	}
	return found
}
