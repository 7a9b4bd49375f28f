package fakes

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"lostreply/harness/history"
)

// listed is an object in a collection. Its fields are in Service.objects.
type listed struct {
	id      string
	created int64 // Unix time
}

// remember keeps what a call has made or changed, for later reads and lists. A POST that makes a new id adds it to the
// collection at its path. The caller holds the mutex.
func (s *Service) remember(call call, id string, fields map[string]any, values placeholders) {
	s.objects[id] = fields
	if call.method == http.MethodDelete {
		for path, items := range s.collections {
			s.collections[path] = slices.DeleteFunc(items, func(item listed) bool { return item.id == id })
		}
	} else if call.method == http.MethodPost && idOf(call) == "" {
		s.addTo(call.path, id)
	}
	for _, further := range call.definition.Makes.Entries {
		made := maps.Clone(fields)
		for _, own := range further.Value.Entries {
			made[own.Name] = values.fillAll(own.Value.Plain())
		}
		madeID := fmt.Sprint(made["id"])
		s.objects[madeID] = made
		s.addTo(further.Name, madeID)
	}
}

func (s *Service) addTo(path, id string) {
	if !slices.ContainsFunc(s.collections[path], func(item listed) bool { return item.id == id }) {
		s.collections[path] = append(s.collections[path], listed{id, s.gate.Date().Unix()})
	}
}

// recall returns the fields with which a call that `lists` is answered. It also reports whether the reply to a read is
// what the service holds, and not a guess.
func (s *Service) recall(call call) (page map[string]any, recalled bool) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if call.definition.Lists == "" {
		return nil, call.Kind == history.ReadCall && call.Name != "" && s.objects[idOf(call)] != nil
	}
	path, searches := strings.CutSuffix(call.path, "/search")
	var all []map[string]any
	for _, item := range slices.Backward(s.collections[path]) {
		object := map[string]any{"created": item.created, "metadata": map[string]any{}}
		maps.Copy(object, s.objects[item.id])
		all = append(all, object)
	}
	wanted, recalled := filterOf(call.parameters), true
	if searches {
		wanted, recalled = parseSearch(fmt.Sprint(call.parameters["query"]))
	}
	if !recalled || !wanted.appliesTo(all) {
		return pageOf(nil, call), false
	}
	all = slices.DeleteFunc(all, func(object map[string]any) bool { return !wanted.matches(object) })
	for i, object := range all {
		all[i] = s.completed(path, object)
	}
	return pageOf(all, call), true
}

// defaultLimit is the length of a page (https://docs.stripe.com/api/pagination).
const defaultLimit = 10

// pageOf returns the fields of the page that a call asks for. A page of a search is named by the id before it.
func pageOf(objects []map[string]any, call call) map[string]any {
	indexOf := func(id any) int {
		return slices.IndexFunc(objects, func(object map[string]any) bool { return object["id"] == id })
	}
	limit, err := strconv.Atoi(fmt.Sprint(call.parameters["limit"]))
	if err != nil || limit < 1 {
		limit = defaultLimit
	}
	from := max(indexOf(call.parameters["starting_after"]), indexOf(call.parameters["page"])) + 1
	to := min(from+limit, len(objects))
	hasMore := to < len(objects)
	if end := indexOf(call.parameters["ending_before"]); end >= 0 {
		from, to, hasMore = max(0, end-limit), end, end > limit
	}
	page := map[string]any{
		call.definition.Lists: append([]map[string]any{}, objects[from:to]...),
		"has_more":            hasMore, "next_page": nil, "url": call.path,
	}
	if hasMore {
		page["next_page"] = objects[to-1]["id"]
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
	operator string // = exactly; : in any case; ~ a part; or one of < <= > >=
	value    string
	negated  bool
}

var rangeOperators = map[string]string{"gt": ">", "gte": ">=", "lt": "<", "lte": "<="}

// filterOf returns the filter that the parameters of a list stand for: customer=cus_1, created[gte]=17.
func filterOf(parameters map[string]any) filter {
	var f filter
	for name, value := range parameters {
		inner, nested := value.(map[string]any)
		switch {
		case slices.Contains([]string{"limit", "starting_after", "ending_before", "expand"}, name):
		case name == "status" && value == "all":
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

// appliesTo is false if the filter asks for a field that none of the objects has. The real service may derive that
// field, as it knows the charge of a refund. Then the fake can't tell which objects match.
func (f filter) appliesTo(objects []map[string]any) bool {
	return len(objects) == 0 || !slices.ContainsFunc(f.conditions, func(c condition) bool {
		top, _, _ := strings.Cut(c.field, ".")
		return !slices.ContainsFunc(objects, func(object map[string]any) bool { return object[top] != nil })
	})
}

func (f filter) matches(object map[string]any) bool {
	for _, c := range f.conditions {
		if met := c.holdsFor(object) != c.negated; met == f.any {
			return met
		}
	}
	return !f.any
}

func (c condition) holdsFor(object map[string]any) bool {
	text := ""
	if value := field(object, c.field); value != nil {
		text = fmt.Sprint(value)
	}
	switch c.operator {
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
