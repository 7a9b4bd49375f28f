package fakes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/scenario"
	"lostreply/harness/scenario/yaml"
)

// This file applies what system.yaml says about a service's objects: their usual fields, and the rules for their states.

// refuseByState returns the reply to a call that the state of an object forbids, or nil. The caller holds the mutex.
func (s *Service) refuseByState(call call) *reply {
	object := s.objects[idOf(call)]
	for _, rule := range call.definition.Rules {
		if rule.Refuse != "" && object != nil && holds(rule.If, object) {
			shown := s.completed(call.path, object)
			return stateRefusal(rule.Refuse, "the state of "+idOf(call)+" does not allow this call", shown)
		}
	}
	takes := call.definition.Takes
	if takes == nil {
		return nil
	}
	id, left, isKnown := s.leftOf(call)
	switch amount, isGiven := amountOf(call.Fields); {
	case isKnown && left == 0:
		return stateRefusal(takes.NoneLeft, "nothing is left of "+id, nil)
	case isKnown && isGiven && amount > left:
		return stateRefusal(takes.TooMuch, fmt.Sprintf("%d is more than the %d that are left of %s", amount, left, id), nil)
	}
	return nil
}

// stateRefusal has the form of Stripe's errors (https://docs.stripe.com/api/errors). The object may be nil.
func stateRefusal(code, explanation string, object map[string]any) *reply {
	details := map[string]any{"type": "invalid_request_error", "code": code, "message": explanation}
	if kind, isNamed := object["object"].(string); isNamed {
		details[kind] = object
	}
	return &reply{status: http.StatusBadRequest, body: append(mustMarshal(map[string]any{"error": details}), '\n')}
}

func holds(conditions yaml.Map[scenario.Strings], fields map[string]any) bool {
	for _, wanted := range conditions.Entries {
		if !slices.Contains(wanted.Value, textOf(field(fields, wanted.Name))) {
			return false
		}
	}
	return true
}

// applyRules sets the fields of a reply that depend on others.
func applyRules(call call, fields map[string]any, values placeholders) {
	for _, rule := range call.definition.Rules {
		if rule.Refuse == "" && holds(rule.If, fields) {
			for _, each := range rule.Set.Entries {
				if value := filled(values.fillAll(each.Value.Plain()), fields); value != nil || each.Value.Plain() == nil {
					fields[each.Name] = value
				}
			}
		}
	}
}

func amountOf(fields map[string]any) (amount int64, isGiven bool) {
	amount, err := strconv.ParseInt(fmt.Sprint(fields["amount"]), 10, 64)
	return amount, err == nil
}

// taken is what calls have taken from an object so far.
type taken struct {
	amount int64
	isAll  bool
}

// leftOf returns the object from which a call takes, and what is left of its amount. That is not known for an object
// which was made before the run, until a call has taken all. The caller holds the mutex.
func (s *Service) leftOf(call call) (id string, left int64, isKnown bool) {
	for _, name := range call.definition.Takes.From {
		named, _ := call.Fields[name].(string)
		id = cmp.Or(id, named)
	}
	if other, _ := s.objects[id][call.definition.Takes.Via].(string); other != "" {
		id = other
	}
	if s.taken[id].isAll {
		return id, 0, true
	}
	total, isKnown := amountOf(s.objects[id])
	return id, total - s.taken[id].amount, isKnown
}

// take carries out the Takes of a call that is accepted. It returns the amount; 0 if that is not known. The caller holds
// the mutex.
func (s *Service) take(call call) int64 {
	takes := call.definition.Takes
	if takes == nil {
		return 0
	}
	id, left, isKnown := s.leftOf(call)
	amount, isGiven := amountOf(call.Fields)
	if !isGiven && isKnown {
		amount = left
	}
	if id == "" {
		return amount
	}
	s.taken[id] = taken{s.taken[id].amount + amount, !isGiven || isKnown && amount == left}
	if object := maps.Clone(s.objects[id]); object != nil {
		object[takes.Sum], object[takes.All] = json.Number(fmt.Sprint(s.taken[id].amount)), s.taken[id].isAll
		s.objects[id] = object
	}
	return amount
}

// completed returns an object with the usual fields of the collection that a path leads to, or to one of its objects.
func (s *Service) completed(path string, fields map[string]any) map[string]any {
	for _, usual := range s.usual.Entries {
		rest, isBelow := strings.CutPrefix(path+"/", usual.Name+"/")
		// Below an object lie its actions, such as /capture, but also other collections. Only an action gives its id back.
		if id, below, _ := strings.Cut(rest, "/"); isBelow && (below == "" || id == fields["id"]) {
			return fitted(usual.Value.Plain(), fields).(map[string]any)
		}
	}
	return fields
}

// whole returns the object with an id, with the usual fields of its collection. The caller holds the mutex.
func (s *Service) whole(id string) map[string]any {
	for path, items := range s.collections {
		if slices.ContainsFunc(items, func(item listed) bool { return item.id == id }) {
			return s.completed(path, s.objects[id])
		}
	}
	return s.objects[id]
}

// expanded replaces the ids in the fields that a call names with their objects (https://docs.stripe.com/api/expanding_objects).
func (s *Service) expanded(call call, fields map[string]any) map[string]any {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	var expand func(object map[string]any, path string) map[string]any
	expand = func(object map[string]any, path string) map[string]any {
		name, rest, _ := strings.Cut(path, ".")
		inner, _ := object[name].(map[string]any)
		if id, isID := object[name].(string); isID {
			inner = s.whole(id)
		}
		if inner != nil {
			object = maps.Clone(object)
			object[name] = expand(inner, rest)
		}
		return object
	}
	paths, _ := call.Fields["expand"].([]any)
	for _, path := range paths {
		fields = expand(fields, textOf(path))
	}
	return fields
}

// addTotals carries out a call's Totals. A price that was made before the run has the usual fields.
func (s *Service) addTotals(call call, fields map[string]any) {
	name := call.definition.Totals
	if name == "" {
		return
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	items, _ := field(s.completed(call.path, fields), name+".data").([]any)
	var total int64
	var priced []any
	for _, each := range items {
		item, _ := each.(map[string]any)
		usual, _ := item["price"].(map[string]any)
		if usual == nil {
			continue
		}
		own, _ := item["price_data"].(map[string]any)
		price := merge(merge(usual, s.objects[textOf(usual["id"])]), own)
		unit, _ := strconv.ParseInt(textOf(price["unit_amount"]), 10, 64)
		quantity, _ := strconv.ParseInt(textOf(item["quantity"]), 10, 64)
		price["unit_amount"], fields["currency"], total = numberOf(unit), price["currency"], total+unit*quantity
		priced = append(priced, merge(item, map[string]any{
			"price": price, "quantity": numberOf(quantity), "currency": price["currency"], "amount_total": numberOf(unit * quantity),
			"amount_subtotal": numberOf(unit * quantity), "description": cmp.Or(textOf(field(own, "product_data.name")), textOf(item["description"])),
		}))
	}
	fields[name], fields["amount_total"], fields["amount_subtotal"] = priced, numberOf(total), numberOf(total)
}

// fitted returns a value with all that its example has beside it. Requests give lists and references in a short form:
// items[0][price]=price_1 comes back as {object: list, data: [{price: {id: price_1, …}, …}]}.
func fitted(example, value any) any {
	usual, isObject := example.(map[string]any)
	if !isObject {
		return value
	}
	usual = maps.Clone(usual)
	switch value := value.(type) {
	case map[string]any:
		for name, inner := range value {
			usual[name] = fitted(usual[name], inner)
		}
		return usual
	case string:
		if usual["id"] != nil {
			usual["id"] = value
			return usual
		}
	case []any:
		if items, _ := usual["data"].([]any); len(items) > 0 {
			data := make([]any, len(value))
			for i, item := range value {
				data[i] = fitted(items[0], item)
			}
			usual["data"] = data
			return usual
		}
	}
	return value
}
