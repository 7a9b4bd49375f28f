package stripe

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

// call is a request with the parts of its path: /v1/payment_intents/pi_1/capture has the kind payment_intent, an id and an action.
type call struct {
	kind, id, action string
	path, version    string
	params           object
}

// route is what a call does.
type route struct {
	do func(*Account, call) (object, *Error)
	// onlySets is true if a repeat of the call does nothing new, unless its object has changed meanwhile.
	onlySets bool
}

// routes are keyed by the method, the kind, and * for an id. harness/scenario/services/stripe.yaml gives the calls their names.
var routes = map[string]route{
	"POST customer":                     {do: (*Account).createCustomer},
	"POST customer *":                   {(*Account).updateCustomer, true},
	"DELETE customer *":                 {do: (*Account).deleteCustomer},
	"GET customer * payment_methods":    {do: (*Account).listCards},
	"POST payment_method * attach":      {(*Account).attachCard, true},
	"POST payment_method * detach":      {do: (*Account).detachCard},
	"POST payment_method *":             {(*Account).update, true},
	"POST setup_intent":                 {do: (*Account).createSetup},
	"POST setup_intent * confirm":       {do: (*Account).confirmSetup},
	"POST product":                      {do: (*Account).createProduct},
	"POST product *":                    {(*Account).update, true},
	"POST price":                        {do: (*Account).createPrice},
	"POST price *":                      {(*Account).update, true},
	"POST plan":                         {do: (*Account).createPlan},
	"GET plan *":                        {do: (*Account).readPlan},
	"POST payment_intent":               {do: (*Account).createIntent},
	"POST payment_intent *":             {(*Account).updateIntent, true},
	"POST payment_intent * confirm":     {do: (*Account).confirmIntent},
	"POST payment_intent * capture":     {do: (*Account).captureIntent},
	"POST payment_intent * cancel":      {do: (*Account).cancelIntent},
	"POST charge":                       {do: (*Account).createCharge},
	"POST charge *":                     {(*Account).update, true},
	"POST charge * capture":             {do: (*Account).captureCharge},
	"POST charge * refunds":             {do: (*Account).createRefund},
	"POST refund":                       {do: (*Account).createRefund},
	"POST refund *":                     {(*Account).update, true},
	"POST checkout.session":             {do: (*Account).createSession},
	"POST checkout.session * expire":    {do: (*Account).expireSession},
	"GET checkout.session * line_items": {do: (*Account).listLineItems},
	"POST billing_portal.session":       {do: (*Account).createPortal},
	"POST subscription":                 {do: (*Account).createSubscription},
	"POST subscription *":               {(*Account).updateSubscription, true},
	"DELETE subscription *":             {do: (*Account).cancelSubscription},
	"POST subscription_item":            {do: (*Account).changeItem},
	"POST subscription_item *":          {(*Account).changeItem, true},
	"DELETE subscription_item *":        {do: (*Account).deleteItem},
	"POST invoiceitem":                  {do: (*Account).createInvoiceItem},
	"POST invoice":                      {do: (*Account).createInvoice},
	"POST invoice *":                    {(*Account).update, true},
	"POST invoice * finalize":           {do: (*Account).finalizeInvoice},
	"POST invoice * send":               {do: (*Account).sendInvoice},
	"POST invoice * pay":                {do: (*Account).payInvoice},
	"POST invoice * void":               {do: (*Account).voidInvoice},
	"GET invoice * lines":               {do: (*Account).listLines},
	"GET invoice upcoming":              {do: (*Account).previewInvoice},
	"POST invoice create_preview":       {do: (*Account).previewInvoice},
	"POST webhook_endpoint *":           {(*Account).update, true},
}

// namespaces are the first parts of paths that name no kind by themselves, as in /v1/checkout/sessions.
var namespaces = strings.Fields(
	"apps billing billing_portal checkout climate entitlements financial_connections identity issuing radar reporting " +
		"tax terminal test_helpers treasury",
)

// find returns the route of a request. Any kind without functions of its own can be made, changed, read and listed.
func find(method, path string) (route, call) {
	parts := strings.Split(strings.Trim(path, "/"), "/")[1:]
	if len(parts) > 1 && slices.Contains(namespaces, parts[0]) {
		parts = append([]string{parts[0] + "." + parts[1]}, parts[2:]...)
	}
	parts = append(parts, "", "", "")
	c := call{kind: strings.TrimSuffix(parts[0], "s"), id: parts[1], action: parts[2], path: path}
	if strings.HasPrefix(path, portalPath) {
		return route{do: (*Account).readPortal}, call{id: strings.TrimPrefix(path, portalPath)}
	}
	if r, found := routes[strings.TrimSpace(method+" "+c.kind+" "+c.id)]; found {
		c.id = ""
		return r, c
	} else if r, found := routes[strings.TrimSpace(method+" "+c.kind+" * "+c.action)]; found && c.id != "" {
		return r, c
	}
	switch {
	case method == http.MethodDelete:
		return route{do: (*Account).delete}, c
	case method != http.MethodGet && c.id == "":
		return route{do: (*Account).create}, c
	case method != http.MethodGet:
		return route{do: (*Account).update}, c
	case c.id == "search" || c.id == "" && c.kind != parts[0] || c.action != "":
		return route{do: (*Account).list}, c
	}
	c.id = cmp.Or(c.id, prefixes[c.kind]+"_own") // there is only one, as at /v1/account
	return route{do: (*Account).read}, c
}

func (a *Account) create(c call) (object, *Error) {
	o := a.add(c.kind, c.params.id()).adopt(c.params)
	if c.kind == "coupon" || c.kind == "transfer" || c.kind == "payout" {
		a.emit(c.kind+".created", o)
	}
	return o, nil
}

func (a *Account) read(c call) (object, *Error) {
	o := a.get(c.kind, c.id)
	if o.is("deleted") && c.kind != "customer" { // only a customer can still be read
		return nil, missing(c.kind, c.id)
	}
	return o, nil
}

// existing returns the object of a call, unless that is deleted.
func (a *Account) existing(kind, id string) (object, *Error) {
	o := a.get(kind, id)
	if o.is("deleted") {
		return nil, missing(kind, id)
	}
	return o, nil
}

func (a *Account) update(c call) (object, *Error) {
	o, err := a.existing(c.kind, c.id)
	switch {
	case err != nil:
	case c.action != "": // such as /v1/customers/cus_1/tax_ids, which makes another kind of object
		if strings.HasSuffix(c.action, "s") {
			return a.add(strings.TrimSuffix(c.action, "s"), "").adopt(c.params).set(object{c.kind: c.id}), nil
		}
		o.adopt(c.params)
	default:
		a.change(o, func() { o.adopt(c.params) })
	}
	return o, err
}

func (a *Account) delete(c call) (object, *Error) {
	if c.action != "" {
		return object{"id": c.path[strings.LastIndex(c.path, "/")+1:], "deleted": true}, nil
	}
	o, err := a.existing(c.kind, c.id)
	if err == nil {
		o["deleted"] = true
	}
	return o, err
}
