package stripe

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// list handles a list or search request. The newest object comes first.
func (a *Account) list(c call) (object, *Error) {
	wanted, isKnown := filterOf(c.params), c.action == ""
	if c.id == "search" {
		wanted, isKnown = parseSearch(c.params.text("query"))
	}
	found, isKnown := a.matching(c, wanted, isKnown)
	if len(found) == 0 && isKnown && c.id == "" && a.seedCatalog(c) {
		found, _ = a.matching(c, wanted, true)
		isKnown = false
	}
	page := pageOfList(found, c).set(object{isGuess: !isKnown})
	if c.id == "search" {
		page["object"] = "search_result"
	}
	return page, nil
}

func (a *Account) matching(c call, wanted filter, isKnown bool) (found []object, _ bool) {
	var views []object
	all := newestFirst(a.all(c.kind))
	for _, o := range all {
		views = append(views, a.view(o).set(filteredBy(a.view(o))))
	}
	if !isKnown || !wanted.appliesTo(views) {
		return nil, false
	}
	for i, o := range all {
		isHidden := c.kind == "subscription" && c.id == "" && c.params["status"] == nil && o.isIn("canceled")
		if wanted.matches(views[i]) && !isHidden {
			found = append(found, o)
		}
	}
	return found, true
}

// filteredBy returns o's values for the list filters that are not named after one of its fields, such as lookup_keys.
func filteredBy(o object) object {
	extra := object{"ids": o["id"], "lookup_keys": o["lookup_key"], "types": o["type"]}
	if o.kind() == "subscription" {
		extra["price"] = o.at("items.data.0.price.id")
	}
	return extra
}

// seedCatalog creates the dashboard prices or product that a list request expects, and reports whether it did. It does
// nothing for a program that has created its own catalog, unless the request has a lookup key.
func (a *Account) seedCatalog(c call) bool {
	keys := c.params.texts("lookup_keys")
	if c.kind != "price" && c.kind != "product" ||
		len(keys) == 0 && slices.ContainsFunc(a.all(c.kind), func(o object) bool { return !o.is(isPreexisting) }) {
		return false
	}
	product := a.get("product", cmp.Or(c.params.text("product"), c.params.text("ids.0"), "prod_dashboard"))
	if c.kind == "product" || !product.is(isPreexisting) && len(keys) == 0 {
		return c.kind == "product"
	}
	prices := []object{a.get("price", product.text("default_price"))}
	if len(keys) > 0 {
		prices = nil
	}
	for _, key := range keys {
		prices = append(prices,
			a.get("price", "price_"+key).set(c.params.pick("product")).set(object{"lookup_key": key}))
	}
	for _, price := range prices {
		price.set(c.params.pick("currency", "type")).merge(c.params.pick("recurring"))
		if price.text("type") == "one_time" {
			price["recurring"] = nil
		}
	}
	return true
}

// defaultLimit is the length of a page (https://docs.stripe.com/api/pagination).
const defaultLimit = 10

// pageOfList returns the requested page. A search's page cursor is the ID of the preceding object.
func pageOfList(objects []object, c call) object {
	indexOf := func(parameter string) int {
		return slices.IndexFunc(objects, func(o object) bool { return o.id() == c.params.text(parameter) })
	}
	limit := int(c.params.number("limit"))
	if limit < 1 {
		limit = defaultLimit
	}
	from := max(indexOf("starting_after"), indexOf("page")) + 1
	to := min(from+limit, len(objects))
	hasMore := to < len(objects)
	if end := indexOf("ending_before"); end >= 0 {
		from, to, hasMore = max(0, end-limit), end, end > limit
	}
	page := object{"object": "list", "data": listOf(objects[from:to]), "has_more": hasMore, "url": c.path}
	if c.id == "search" {
		if page["next_page"] = nil; hasMore {
			page["next_page"] = objects[to-1].id()
		}
	}
	return page
}

// filter selects the objects that meet all its conditions, or any.
type filter struct {
	conditions []condition
	any        bool
}

// condition compares a field with a value. The field a.b is nested.
type condition struct {
	field    string
	operator string // = exactly; in one of some lines; : in any case; ~ a part; or one of < <= > >=
	value    string
	negated  bool
}

var rangeOperators = map[string]string{"gt": ">", "gte": ">=", "lt": "<", "lte": "<="}

// filterOf returns the filter that the parameters of a list stand for: customer=cus_1, created[gte]=17.
func filterOf(parameters object) filter {
	var f filter
	for name, value := range parameters {
		inner, nested := value.(object)
		switch {
		case slices.Contains([]string{"limit", "starting_after", "ending_before", "expand"}, name):
		case name == "status" && value == "all":
		case name == "status" && value == "ended":
			f.conditions = append(f.conditions,
				condition{field: name, operator: "in", value: "canceled\nincomplete_expired"})
		case len(parameters.texts(name)) > 0:
			f.conditions = append(f.conditions,
				condition{field: name, operator: "in", value: strings.Join(parameters.texts(name), "\n")})
		case value == nil:
		case !nested:
			f.conditions = append(f.conditions, condition{field: name, operator: "=", value: fmt.Sprint(value)})
		}
		for part, value := range inner {
			next := condition{field: name, operator: rangeOperators[part], value: fmt.Sprint(value)}
			if next.operator == "" {
				next.field, next.operator = name+"."+part, "="
			}
			f.conditions = append(f.conditions, next)
		}
	}
	return f
}

// searchClause matches the first clause of a search, and the word that joins it to the next
// (https://docs.stripe.com/search#search-query-language).
var searchClause = regexp.MustCompile(`^\s*(-?)([\w.]+)(?:\[['"]([^\]]*)['"]\])?(:|~|[<>]=?)\s*` +
	`(?:'((?:\\.|[^'\\])*)'|"((?:\\.|[^"\\])*)"|([^\s'"]+))(?:\s+(?i:(AND|OR))\s)?\s*`)

var escaped = regexp.MustCompile(`\\(.)`)

// parseSearch reads a search such as: metadata['order']:'7' AND -status:'canceled'.
func parseSearch(query string) (f filter, ok bool) {
	for query != "" {
		parts := searchClause.FindStringSubmatch(query)
		if parts == nil {
			return filter{}, false
		}
		next := condition{
			field: strings.TrimSuffix(parts[2]+"."+parts[3], "."), operator: parts[4], negated: parts[1] != "",
			value: escaped.ReplaceAllString(parts[5]+parts[6]+parts[7], "$1"),
		}
		if strings.EqualFold(parts[7], "null") {
			next.value = ""
		}
		f.conditions, f.any = append(f.conditions, next), f.any || strings.EqualFold(parts[8], "OR")
		query = query[len(parts[0]):]
	}
	return f, len(f.conditions) > 0
}

// appliesTo reports whether the filter can be evaluated on objects. It can't if it uses a field that they all lack,
// which the real Stripe may derive from related objects.
func (f filter) appliesTo(objects []object) bool {
	return len(objects) == 0 || !slices.ContainsFunc(f.conditions, func(c condition) bool {
		top, _, _ := strings.Cut(c.field, ".")
		return !slices.ContainsFunc(objects, func(o object) bool { return o.has(top) })
	})
}

func (f filter) matches(o object) bool {
	for _, c := range f.conditions {
		if met := c.holdsFor(o) != c.negated; met == f.any {
			return met
		}
	}
	return !f.any
}

func (c condition) holdsFor(o object) bool {
	text := o.text(c.field)
	switch c.operator {
	case "in":
		return slices.Contains(strings.Split(c.value, "\n"), text)
	case "=":
		return text == c.value
	case ":":
		return strings.EqualFold(text, c.value)
	case "~":
		return strings.Contains(strings.ToLower(text), strings.ToLower(c.value))
	}
	number, err := strconv.ParseFloat(text, 64)
	bound, boundErr := strconv.ParseFloat(c.value, 64)
	sign := "<=>"[cmp.Compare(number, bound)+1]
	return err == nil && boundErr == nil && strings.ContainsRune(c.operator, rune(sign))
}
